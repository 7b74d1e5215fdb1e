#!/bin/sh
# Makes a Debian node image look like Oracle Linux: the same Ansible facts, dnf and rpm with its repositories, and its
# package names. The packages contain Debian's files, which are absent until dnf installs them. Runs in the image's root
# file system, which must have a warm apt cache. The argument is the major version.
set -eu
el=$1

export DEBIAN_FRONTEND=noninteractive
xargs apt-get install --yes --no-install-recommends </enterprise/debian-packages
# Debian enables the services that it installs; Enterprise Linux does not.
systemctl disable chrony conntrackd corosync keepalived logd pacemaker pcsd pcsd-ruby

# Debian's rpm defaults to a database per user, so configure a system-wide one.
mkdir --parents /etc/rpm
printf '%%_dbpath /var/lib/rpm\n' >/etc/rpm/macros
rm -f /etc/pacemaker/authkey /etc/chrony/chrony.*
rpmbuild -bb --quiet --define "el $el" --define '_topdir /enterprise/rpmbuild' /enterprise/packages.spec
userdel hacluster
groupdel --force haclient

rpm --query --package --queryformat '%{GROUP} %{NAME}\n' /enterprise/rpmbuild/RPMS/*/*.rpm | while read -r repository name; do
  mkdir --parents "/srv/yum/$repository"
  mv /enterprise/rpmbuild/RPMS/*/"$name-$el-"*.rpm "/srv/yum/$repository"
done
for repository in /srv/yum/*; do
  createrepo_c --quiet "$repository"
done

# Remove apt and dpkg, so that no role can fall back on them. mmdebstrap still has to clean up /etc/apt.
rm -rf /usr/bin/apt* /usr/bin/dpkg* /usr/lib/python3/dist-packages/apt* /var/cache/apt /var/lib/apt /var/lib/dpkg
rm -f /etc/os-release /usr/lib/os-release /etc/debian_version
printf '[main]\ngpgcheck=1\ninstallonly_limit=3\nclean_requirements_on_remove=True\nbest=True\nskip_if_unavailable=False\n' \
  >/etc/dnf/dnf.conf
rpm --install "/srv/yum/ol${el}_baseos_latest/oraclelinux-release-"*.rpm
# Remove the plugin `local`, with which Debian's dnf adds a repository of its own.
rm /etc/dnf/plugins/local.conf /usr/lib/python3/dist-packages/dnf-plugins/local.py
# Install the packages that a cloud image has from the start.
dnf install --assumeyes --quiet NetworkManager ca-certificates dnf-plugins-core firewalld iproute openssl procps-ng
mkdir --parents /etc/pki/tls/certs /etc/pki/ca-trust/extracted/pem
ln -s /etc/ssl/certs/ca-certificates.crt /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem
# Enterprise Linux 10 no longer has the path ca-bundle.crt.
[ "$el" -ge 10 ] || ln -s /etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem /etc/pki/tls/certs/ca-bundle.crt
printf 'Defaults secure_path = /sbin:/bin:/usr/sbin:/usr/bin\n' >/etc/sudoers.d/secure_path

# Oracle's images restrict link-local traffic with passthrough rules. These are one or two of each kind.
chain=BareMetalInstanceServices
comment='-m comment --comment "See the Oracle-Provided Images section"'
cat >/etc/firewalld/direct.xml <<END
<?xml version="1.0" encoding="utf-8"?>
<direct>
  <passthrough ipv="ipv4">-N $chain</passthrough>
  <passthrough ipv="ipv4">-A OUTPUT -d 169.254.0.0/16 -j $chain</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.0.2/32 -p tcp -m owner --uid-owner root --dport 3260 -j ACCEPT $comment</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.169.254 -p udp --dport 53 -j ACCEPT $comment</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.169.254 -p tcp --dport 53 -j ACCEPT $comment</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.169.254 -p tcp --dport 80 -j ACCEPT $comment</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.169.254 -p udp --dport 123 -j ACCEPT $comment</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.0.0/16 -p tcp -j REJECT --reject-with tcp-reset $comment</passthrough>
  <passthrough ipv="ipv4">-A $chain -d 169.254.0.0/16 -p udp -j REJECT $comment</passthrough>
  <passthrough ipv="ipv6">-N $chain</passthrough>
  <passthrough ipv="ipv6">-A $chain -d fd00:c1::a9fe:0002/128 -p tcp --dport 80 -j ACCEPT $comment</passthrough>
</direct>
END

install -D -m 0755 /enterprise/lab-network.sh /usr/local/lib/lab/network.sh
install -m 0644 /enterprise/lab-network.service /etc/systemd/system/lab-network.service
systemctl enable NetworkManager firewalld lab-network
rm -rf /enterprise
