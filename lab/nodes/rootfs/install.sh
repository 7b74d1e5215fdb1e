#!/bin/sh
# Runs in a container image, before customize.sh. Installs the packages that cloud images have and container images
# lack, and leaves the rest of the release unchanged.
set -eu

if command -v apt-get >/dev/null; then
  # Docker's apt configuration would empty the package cache.
  rm -f /etc/apt/apt.conf.d/docker-clean
  # Keep services from starting during the build. Remove the file afterwards, even if the image had it: on a node they
  # must start.
  printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
  chmod 0755 /usr/sbin/policy-rc.d
  apt-get update
  DEBIAN_FRONTEND=noninteractive xargs apt-get install --yes --no-install-recommends </lab/debian-packages
  rm /usr/sbin/policy-rc.d
elif command -v dnf >/dev/null; then
  # Only install a package if its program is missing: another package, such as curl-minimal, may already provide it.
  set -- dnf-plugins-core
  while read -r program package; do
    command -v "$program" >/dev/null || set -- "$@" "$package"
  done <<'END'
/sbin/init systemd
NetworkManager NetworkManager
awk gawk
curl curl
find findutils
firewall-cmd firewalld
hostname hostname
ip iproute
kmod kmod
less less
openssl openssl
ping iputils
python3 python3
sshd openssh-server
sudo sudo
sysctl procps-ng
tar tar
udevadm systemd-udev
update-ca-trust ca-certificates
useradd shadow-utils
END
  dnf install --assumeyes --setopt=install_weak_deps=False "$@"

  # The presets enable these units too, but not if their package was installed before systemd.
  for unit in sshd NetworkManager firewalld; do
    systemctl is-enabled --quiet "$unit" || systemctl enable "$unit"
  done
  install -D -m 0755 /lab/lab-network.sh /usr/local/lib/lab/network.sh
  install -m 0644 /lab/lab-network.service /etc/systemd/system/lab-network.service
  systemctl enable lab-network.service
  # Make the journal persistent, so that it survives a power cut.
  install -d -m 2755 -g systemd-journal /var/log/journal
  # -x: never adjust the clock, which the node shares with the lab's host. Debian's chrony detects containers by itself.
  mkdir -p /etc/sysconfig
  printf 'OPTIONS="-x"\n' >/etc/sysconfig/chronyd
else
  echo 'there is neither apt-get nor dnf in this image' >&2
  exit 1
fi
