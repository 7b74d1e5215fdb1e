---
# dnf exits with 1 both if a reboot is required and if it fails, so the script has to check its output too.
- name: Check whether the node needs a reboot
  ansible.builtin.shell:
    cmd: |
      if command -v dnf >/dev/null; then
        said=$(dnf --quiet needs-restarting --reboothint 2>&1)
        case $?:$said in
          0:*'Reboot should not be necessary'*) ;;
          1:*'Reboot is required'*) echo 'dnf asks for it' ;;
          *) echo "dnf needs-restarting --reboothint does not say whether the node has to reboot: $said" >&2; exit 1 ;;
        esac
      elif test -e /run/reboot-required; then
        echo 'an update asks for it'
      else
        # The newest kernel comes last.
        for kernel in $(ls -1v /boot/vmlinuz-* 2>/dev/null); do :; done
        test "${kernel:-none}" = none || test "$kernel" = "/boot/vmlinuz-$(uname --kernel-release)" || echo 'there is a new kernel'
      fi
  environment:
    LC_ALL: C
  register: update_reboot
  changed_when: false
  check_mode: false
  # In check mode, dnf may not have its plugin yet.
  when: not (ansible_check_mode and update_plugin is changed)
