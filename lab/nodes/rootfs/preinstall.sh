#!/bin/sh
# Runs in a Debian node image: install the packages that the arguments name, and leave their services off.
set -eu

enabled() {
  find /etc/systemd/system -path '*.wants/*' -name '*.service' -printf '%f\n'
}

before=$(enabled)
printf '#!/bin/sh\nexit 101\n' >/usr/sbin/policy-rc.d
chmod 0755 /usr/sbin/policy-rc.d
DEBIAN_FRONTEND=noninteractive apt-get install --yes --no-install-recommends "$@"
enabled | grep --invert-match --line-regexp --fixed-strings "$before" | xargs systemctl disable
rm /usr/sbin/policy-rc.d "$0"
