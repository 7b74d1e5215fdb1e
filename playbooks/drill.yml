---
# Make a VIP group fail over, measure the outage, and write an HTML report. A host outside the cluster (the prober) sends the pings.
# docs/maintenance.md lists the variables.
- name: Check the cloud resources
  hosts: "{{ groups | cloudvip.ha.cluster_hosts(sources=ansible_inventory_sources) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tasks:
    - name: Validate the inventory's structure
      ansible.builtin.import_tasks: tasks/inventory.yml

    - name: Read the security rules, which the nodes cannot see, and check the other cloud resources
      ansible.builtin.import_tasks: tasks/examine_cloud.yml

- name: Run a failover drill
  hosts: cloudvip
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    drill_prober: localhost
    drill_port: 7007
    drill_report: "{{ lookup('ansible.builtin.env', 'PWD') }}/drill.html"
    drill_advice: Nothing was moved. Name another host that may ping the VIPs with --extra-vars drill_prober=HOST
    drill_unseen: "{{ drill_planned.pinged | difference(drill_captured.seen) }}"
    # Maps the prober and the TCP server to whether they use sudo; the controller never does. A delegated task evaluates ansible_become with the
    # variables of its delegate, hence hostvars.
    drill_become: "{{ hostvars[ansible_play_hosts_all | first].drill_planned.become }}"
  tasks:
    - name: Lock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: taken
        lock_despite_dead_nodes: true
      any_errors_fatal: true

    - name: Read the nodes' status
      cloudvip.ha.cluster_status:
        step: read
        fresh: true
      register: drill_before
      become: true

    - name: Plan the drill, and refuse an unsafe one
      cloudvip.ha.drill:
        step: plan
        nodes: "{{ ansible_play_hosts_all }}"
        answers: drill_before
        kind: "{{ drill_kind | default('move') }}"
        group: "{{ drill_group | default('') }}"
        prober: "{{ drill_prober }}"
        flows: "{{ drill_flows | default([]) }}"
        connections: "{{ drill_connections | default(0) }}"
        server: "{{ drill_server | default('') }}"
        port: "{{ drill_port }}"
        interface: "{{ drill_interface | default('') }}"
      register: drill_planned
      run_once: true

    - name: Read the services' timeouts on the holder, and refuse a link that it might not restore
      cloudvip.ha.drill:
        step: examine_holder
        plan: "{{ drill_planned }}"
      register: drill_holder
      delegate_to: "{{ drill_planned.holder }}"
      become: true
      run_once: true

    - name: Check that the probing host is able to send pings
      cloudvip.ha.probe:
        addresses: "{{ drill_planned.pinged | list }}"
        token: "{{ drill_planned.token }}"
        dry_run: true
      delegate_to: "{{ drill_prober }}"
      vars:
        ansible_become: "{{ drill_become[drill_prober] }}"
      run_once: true

    - name: End the drill here in check mode
      ansible.builtin.meta: end_play
      when: ansible_check_mode

    - name: Test cloudvip's assumptions about the cloud's API
      when: drill_planned.kind == 'assumptions'
      block:
        - name: Gather the nodes' network interfaces
          ansible.builtin.include_role:
            name: cloudvip.ha.node
            tasks_from: preflight

        - name: Run the cloud role's tests of the API
          ansible.builtin.include_role:
            name: cloudvip.ha.{{ __cloudvip_cloud.role }}
            tasks_from: assumptions

    - name: Cause the failover, and measure the outage
      block:
        - name: Start pinging the VIPs
          ansible.builtin.import_tasks: tasks/drill_ping.yml

        - name: Ping the VIPs' public addresses if no ping reaches the private ones
          ansible.builtin.include_tasks: tasks/drill_public.yml
          when: drill_captured.seen is falsy and __cloudvip_cloud.role is truthy and drill_flows | default([]) is falsy

        - name: Check that the pings are answered, and trigger the failover
          run_once: true
          block:
            - name: Read the probe job's error if its pings do not reach the holder
              ansible.builtin.async_status:
                jid: "{{ drill_probing.ansible_job_id }}"
              register: drill_prevented
              # The job has an error message only if it could not send pings. The next task fails in either case.
              failed_when: false
              when: drill_unseen | length > 0
              delegate_to: "{{ drill_prober }}"
              vars:
                ansible_become: "{{ drill_become[drill_prober] }}"

            - name: Abort if the pings do not reach the holder, as they may be reaching a foreign host
              ansible.builtin.fail:
                msg: >-
                  {{ drill_planned.holder }} has seen no ping from {{ drill_prober }} to {{ drill_unseen | join(', ') }}:
                  {{ drill_prevented.msg | default('the pings were blocked, or took another route', true) }}. {{ drill_advice }}
              when: drill_unseen | length > 0

            - name: Signal the probe job to start measuring
              ansible.builtin.copy:
                content: seen
                dest: "{{ drill_file.path }}"
                mode: "0600"
              changed_when: false
              delegate_to: "{{ drill_prober }}"
              vars:
                ansible_become: "{{ drill_become[drill_prober] }}"

            - name: Wait until all pinged addresses reply
              ansible.builtin.wait_for:
                path: "{{ drill_file.path }}"
                search_regex: well
                timeout: 20
                msg: >-
                  {{ drill_planned.holder }} sees the pings, but {{ drill_prober }} does not get all answers.
                  {{ drill_planned.filters }} {{ drill_advice }}
              delegate_to: "{{ drill_prober }}"
              vars:
                ansible_become: "{{ drill_become[drill_prober] }}"

            - name: Check that the report file is writable
              ansible.builtin.file:
                path: "{{ drill_report }}"
                state: touch
                mode: "0644"
              changed_when: false
              delegate_to: localhost
              vars:
                ansible_become: false

            - name: Start the server for the TCP test connections
              ansible.builtin.include_tasks: tasks/drill_tcp_start.yml
              vars:
                tcp_host: "{{ drill_server }}"
              when: drill_planned.connections is defined

            - name: Open the TCP test connections from the probing host
              ansible.builtin.include_tasks: tasks/drill_tcp_start.yml
              vars:
                tcp_host: "{{ drill_prober }}"
                tcp_count: "{{ drill_planned.connections.count }}"
              when: drill_planned.connections is defined

            - name: Trigger the move or fault on the VIP group's holder
              ansible.builtin.command:
                argv: [sh, -c, "{{ drill_planned.command }}"]
              register: drill_disturbed
              changed_when: true
              # Once the command has printed its start time, a failure goes into the report, with the causes from the nodes' journals.
              failed_when: drill_disturbed.stdout | default('') is falsy
              delegate_to: "{{ drill_planned.holder }}"
              become: true

            - name: Wait until the former holder is reachable again
              ansible.builtin.wait_for_connection:
                delay: "{{ drill_planned.seconds + 5 }}"
                timeout: "{{ 600 + drill_holder.service_seconds }}"
              delegate_to: "{{ drill_planned.holder }}"
              # Continue if the node stays unreachable: the drill's report lists that as a problem.
              failed_when: false
              ignore_unreachable: true

        - name: Wait until the former holder has stopped its services, and has undone the fault
          cloudvip.ha.drill:
            step: await_node
            plan: "{{ drill_planned }}"
            service_seconds: "{{ drill_holder.service_seconds }}"
          when: inventory_hostname == drill_planned.holder
          ignore_unreachable: true
          become: true

        - name: Wait until the new holder has started the services
          cloudvip.ha.drill:
            step: await_node
            plan: "{{ drill_planned }}"
            service_seconds: "{{ drill_holder.service_seconds }}"
          when: drill_holder.service_seconds > 0
          ignore_unreachable: true
          become: true

        - name: Wait until every node is ready for a takeover again
          cloudvip.ha.cluster_status:
            step: read
            wait: 180
          register: drill_after
          become: true

        - name: Wait until all pinged addresses reply again
          ansible.builtin.wait_for:
            path: "{{ drill_file.path }}"
            search_regex: well
            timeout: 60
          # Continue after a timeout: the drill's report shows the addresses that do not reply.
          failed_when: false
          delegate_to: "{{ drill_prober }}"
          vars:
            ansible_become: "{{ drill_become[drill_prober] }}"
          run_once: true

        - name: Count the TCP connections that have survived the failover
          when: drill_planned.connections is defined
          delegate_to: "{{ drill_prober }}"
          vars:
            ansible_become: "{{ drill_become[drill_prober] }}"
          run_once: true
          block:
            - name: Signal the TCP client to count its live connections, by deleting its control file
              ansible.builtin.file:
                path: "{{ drill_ends[0].file }}"
                state: absent
              changed_when: false

            - name: Collect the number of surviving connections from the TCP client
              ansible.builtin.async_status:
                jid: "{{ drill_ends[0].job }}"
              register: drill_survival
              until: drill_survival is finished
              retries: 90
              delay: 1
      always:
        - name: Stop the TCP test client and server
          ansible.builtin.include_tasks: tasks/drill_tcp_stop.yml
          loop: "{{ drill_ends | default([]) }}"
          loop_control:
            loop_var: drill_end

        - name: Stop the probe job by deleting its control file
          ansible.builtin.file:
            path: "{{ drill_file.path }}"
            state: absent
          changed_when: false
          when: drill_file.path is defined
          delegate_to: "{{ drill_prober }}"
          vars:
            ansible_become: "{{ drill_become[drill_prober] }}"
          run_once: true

    - name: Collect the probe job's measurements
      ansible.builtin.async_status:
        jid: "{{ drill_probing.ansible_job_id }}"
      register: drill_measured
      until: drill_measured is finished
      retries: 30
      delay: 1
      delegate_to: "{{ drill_prober }}"
      vars:
        ansible_become: "{{ drill_become[drill_prober] }}"
      run_once: true

    - name: Read each node's journal since the start of the failover
      ansible.builtin.command:
        argv: [journalctl, --no-pager, --output=json, "--since=@{{ drill_disturbed.stdout_lines | first | int }}"]
      register: drill_journal
      changed_when: false
      failed_when: false
      ignore_unreachable: true
      become: true

    - name: Unlock the cluster
      ansible.builtin.import_tasks: tasks/lock.yml
      vars:
        lock_state: released

    - name: Evaluate the drill's measurements, and render the report
      cloudvip.ha.drill:
        step: judge
        nodes: "{{ ansible_play_hosts_all }}"
        answers: drill_after
        journals: drill_journal
        plan: "{{ drill_planned }}"
        measured: "{{ drill_measured }}"
        survival: "{{ drill_survival }}"
        began: "{{ drill_disturbed.stdout_lines | first }}"
        trigger: "{{ drill_disturbed }}"
        path: "{{ drill_report }}"
      register: drill_judged
      run_once: true

    - name: Write the drill's HTML report
      ansible.builtin.copy:
        content: "{{ drill_judged.page }}"
        dest: "{{ drill_report }}"
        mode: "0644"
      changed_when: false
      delegate_to: localhost
      vars:
        ansible_become: false
      run_once: true

    - name: Fail if the drill went wrong
      ansible.builtin.fail:
        msg: "{{ drill_judged.summary }}"
      when: not drill_judged.well
      run_once: true

    - name: Show the drill's summary
      ansible.builtin.debug:
        msg: "{{ drill_judged.summary }}"
      run_once: true

    - name: Report the VIPs' holders and the failover readiness
      ansible.builtin.import_tasks: tasks/verdict.yml
