---
# On Enterprise Linux, SELinux forbids keepalived to write to the FIFO of cloudvip-vrrp.service and to query systemd, and health checks may need any
# permission. So make keepalived_t permissive: violations are logged, but allowed. All other programs stay confined.
- name: SELinux | Make keepalived's SELinux domain permissive
  ansible.builtin.shell:
    cmd: >-
      directory=$(mktemp --directory) && trap 'rm -r "$directory"' EXIT
      && echo '(optional cloudvip_keepalived_optional (typepermissive keepalived_t))' > "$directory/cloudvip_keepalived.cil"
      && semodule --install="$directory/cloudvip_keepalived.cil"
    removes: /etc/selinux/config
    creates: "{{ __keepalived_selinux }}"
  # A keepalived that has started without the module has not opened the FIFO.
  notify: Keepalived | Reload keepalived
