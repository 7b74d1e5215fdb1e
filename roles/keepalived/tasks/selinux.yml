---
# On Enterprise Linux, SELinux forbids keepalived to write to the consumer's FIFO and to ask systemd about the consumer. Health checks may need
# anything. So SELinux logs what keepalived does against its policy, but permits it. All other programs stay confined.
- name: SELinux | Do not confine keepalived
  ansible.builtin.shell:
    cmd: >-
      directory=$(mktemp --directory) && trap 'rm -r "$directory"' EXIT
      && echo '(optional cloudvip_keepalived_optional (typepermissive keepalived_t))' > "$directory/cloudvip_keepalived.cil"
      && semodule --install="$directory/cloudvip_keepalived.cil"
    removes: /etc/selinux/config
    creates: "{{ __keepalived_selinux }}"
