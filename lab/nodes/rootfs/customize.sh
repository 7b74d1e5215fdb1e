#!/bin/sh
# Runs in the new root file system, Debian or Enterprise Linux. Adds the user and SSH setup of a cloud image, and the
# lab's CA certificate, SSH keys and echo server.
set -eu

id opc >/dev/null 2>&1 || useradd --create-home --shell /bin/bash opc
printf 'opc ALL=(ALL) NOPASSWD: ALL\n' >/etc/sudoers.d/opc
chmod 0440 /etc/sudoers.d/opc
install -d -m 0700 -o opc -g opc /home/opc/.ssh
install -m 0600 -o opc -g opc /lab/authorized_keys /home/opc/.ssh/authorized_keys
rm -f /etc/ssh/ssh_host_*
install -m 0600 /lab/host-key /etc/ssh/ssh_host_ed25519_key
ssh-keygen -y -f /etc/ssh/ssh_host_ed25519_key >/etc/ssh/ssh_host_ed25519_key.pub
# Enterprise Linux 8 has no sshd_config.d, but its sshd does no DNS lookups anyway.
test ! -d /etc/ssh/sshd_config.d || printf 'UseDNS no\n' >/etc/ssh/sshd_config.d/lab.conf
install -D -m 0644 /lab/public.xml /etc/firewalld/zones/public.xml
if command -v update-ca-trust >/dev/null; then
  install -m 0644 /lab/ca.pem /etc/pki/ca-trust/source/anchors/cloudvip-lab.pem
  update-ca-trust
else
  install -D -m 0644 /lab/ca.pem /usr/local/share/ca-certificates/cloudvip-lab.crt
  update-ca-certificates
fi
install -D -m 0644 /lab/echo.py /usr/local/lib/lab/echo.py
install -D -m 0644 /lab/lab-echo.service /etc/systemd/system/lab-echo.service
systemctl enable lab-echo.service
# Also mask the alias udev.service, which a package upgrade restarts.
systemctl mask systemd-udevd.service udev.service
systemctl mask getty.target console-getty.service systemd-udev-trigger.service apt-daily.timer \
  apt-daily-upgrade.timer dnf-makecache.timer systemd-networkd-wait-online.service
# Nodes share the host's kernel, so they may only apply network sysctls.
install -d /etc/systemd/system/systemd-sysctl.service.d
printf '[Service]\nExecStart=\nExecStart=/lib/systemd/systemd-sysctl --prefix=net\n' \
  >/etc/systemd/system/systemd-sysctl.service.d/lab.conf
printf '127.0.0.1 localhost\n' >/etc/hosts
: >/etc/machine-id

if command -v cloud-init >/dev/null; then
  # cloud-init reads a local seed, and probes neither disks nor networks. Its usual modules would resize the host's disks.
  mkdir -p /var/lib/cloud/seed/nocloud /etc/systemd/system/cloud-.service.d
  printf 'instance-id: lab\n' >/var/lib/cloud/seed/nocloud/meta-data
  : >/var/lib/cloud/seed/nocloud/user-data
  cat >/etc/cloud/cloud.cfg.d/99-lab.cfg <<'END'
datasource_list: [NoCloud]
datasource: {NoCloud: {fs_label: null}}
network: {config: disabled}
preserve_hostname: true
cloud_init_modules: [bootcmd]
cloud_config_modules: [runcmd]
cloud_final_modules: [final_message]
END
  # Skip cloud-init after the first boot: it takes seconds and has nothing to do. Its units still affect the boot order.
  printf '[Unit]\nConditionPathExists=!/var/lib/cloud/instance/boot-finished\n' >/etc/systemd/system/cloud-.service.d/lab.conf
fi

if command -v apt-get >/dev/null; then
  # Skip dpkg's fsync of every file: it is slow, and a node need not survive a power cut of the host.
  printf 'force-unsafe-io\n' >/etc/dpkg/dpkg.cfg.d/lab
  printf 'APT::Keep-Downloaded-Packages "true";\n' >/etc/apt/apt.conf.d/90lab

  # Download the cluster's packages into apt's cache without installing them: that is the job of the roles.
  apt-get update
  xargs apt-get install --yes --download-only --no-install-recommends </lab/cached-packages
fi
rm -rf /lab
