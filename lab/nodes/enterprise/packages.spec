# Stand-ins for the Oracle Linux packages that the roles install, faithful only in what the roles depend on.
#
#   %stub REPOSITORY NAME                    an empty package
#   %shaped REPOSITORY NAME [REQUIRED...]    a package with the files in NAME.list, most of which are moved out of the Debian system
%global debug_package %{nil}
%global __os_install_post %{nil}
%global _build_id_links none
%global units /usr/lib/systemd/system

%define header() %{expand:
%package -n %2
Summary: %2, as far as the roles look
Group: ol%{el}_%1
AutoReqProv: no
%{?3:Requires: %3 %{?4} %{?5}}
%description -n %2
What it does is done by Debian's.
}
%define stub() %{expand:
%header %{*}
%files -n %2
}
%define shaped() %{expand:
%header %{*}
%files -n %2 -f %2.list
}

Name: oraclelinux-release
Version: %{el}
Release: 1.shaped
Summary: What tells an Oracle Linux from others
License: GPL-3.0-or-later
Group: ol%{el}_baseos_latest
AutoReqProv: no
Provides: system-release(releasever) = %{el}
# The scriptlets of other packages require /bin/sh.
Provides: /bin/sh
%description
It is a Debian all the same.
%files -f oraclelinux-release.list

%stub baseos_latest ca-certificates
%stub baseos_latest dnf-plugins-core
%stub baseos_latest iproute
%stub baseos_latest openssl
%stub baseos_latest procps-ng
%shaped baseos_latest NetworkManager
%shaped baseos_latest chrony
%shaped baseos_latest firewalld
%shaped baseos_latest nftables
%shaped appstream conntrack-tools
%shaped appstream keepalived
%shaped addons corosync
%shaped addons pacemaker corosync pacemaker-cli resource-agents
%shaped addons pacemaker-cli pacemaker-libs
%shaped addons pacemaker-libs
%shaped addons pcs pacemaker-cli
%shaped addons resource-agents
%if %{el} < 10
%define oci_cli %[%{el} == 8 ? "python36-oci-cli" : "python39-oci-cli"]
%shaped baseos_latest oraclelinux-developer-release-el%{el}
%shaped developer %{oci_cli}
%endif

%pre -n pacemaker-libs
getent group haclient >/dev/null || groupadd --system --gid 189 haclient
getent passwd hacluster >/dev/null || useradd --system --uid 189 --gid haclient --home-dir / --shell /sbin/nologin hacluster

%install
set +x
# take NAME PACKAGE...: move the files of these Debian packages, and the directories that only they own, into the RPM
# NAME.
take() {
  name=$1
  shift
  dpkg --listfiles "$@" | sed -E 's,^/(bin|lib|sbin)(/|$),/usr&,' | sort --unique | while read -r path; do
    case $path in
      /etc/init.d/*) rm --force "$path" && continue ;;
      /etc/apparmor.d* | /etc/dhcp* | /etc/init.d | /etc/network | /etc/network/* | /etc/ppp*) continue ;;
      /etc/default/*) target=/etc/sysconfig/${path##*/} ;;
      *) target=$path ;;
    esac
    if [ -d "$path" ] && [ ! -L "$path" ]; then
      owners=$(dpkg --search "$path" 2>/dev/null | sed 's/: .*//; s/, /\n/g')
      for owner in $owners; do
        case " $* " in *" $owner "*) ;; *) continue 2 ;; esac
      done
      test -n "$owners" || continue
      mkdir --parents "%{buildroot}$target"
      chown --reference="$path" "%{buildroot}$target"
      chmod --reference="$path" "%{buildroot}$target"
      echo "%%dir $target"
    elif [ -e "$path" ] || [ -L "$path" ]; then
      mkdir --parents "$(dirname "%{buildroot}$target")"
      mv "$path" "%{buildroot}$target"
      echo "$target"
    fi
  done >"$name.list"
  sed -n 's/^%%dir //p' "$name.list" | sort --reverse | xargs --no-run-if-empty rmdir --ignore-fail-on-non-empty
}

# put NAME PATH: add a file to the RPM NAME, with the content from standard input.
put() {
  mkdir --parents "$(dirname "%{buildroot}$2")"
  cat >"%{buildroot}$2"
  grep --quiet --line-regexp --fixed-strings "$2" "$1.list" 2>/dev/null || echo "$2" >>"$1.list"
}

# rename FROM TO: rename a file in whichever RPM has it.
rename() {
  mv "%{buildroot}$1" "%{buildroot}$2"
  sed -i "s,^$1$,$2," ./*.list
}

take NetworkManager network-manager
take chrony chrony
take corosync corosync
take firewalld firewalld
take conntrack-tools conntrackd
take nftables nftables
take keepalived keepalived
take pacemaker pacemaker pacemaker-resource-agents
take pacemaker-cli pacemaker-cli-utils
take pacemaker-libs pacemaker-common
take pcs pcs
take resource-agents resource-agents
sed -i 's,/etc/default/,/etc/sysconfig/,' %{buildroot}%{units}/*.service

# As on Enterprise Linux, the package only has an example configuration, so corosync cannot start with it.
rename /etc/corosync/corosync.conf /etc/corosync/corosync.conf.example

# As on Enterprise Linux, the package's configuration is an example that has its own addresses.
rename /etc/keepalived/keepalived.conf.sample /etc/keepalived/keepalived.conf
put keepalived /etc/sysconfig/keepalived <<'END'
KEEPALIVED_OPTIONS="-D"
END
put keepalived %{units}/keepalived.service <<'END'
[Unit]
Description=LVS and VRRP High Availability Monitor
After=network-online.target syslog.target
Wants=network-online.target

[Service]
Type=%[%{el} == 8 ? "forking" : "notify"]
PIDFile=/run/keepalived.pid
KillMode=process
EnvironmentFile=-/etc/sysconfig/keepalived
ExecStart=/usr/sbin/keepalived %[%{el} == 8 ? "" : "--dont-fork"] $KEEPALIVED_OPTIONS
ExecReload=/bin/kill -HUP $MAINPID

[Install]
WantedBy=multi-user.target
END

rename %{units}/chrony.service %{units}/chronyd.service
rename /etc/sysconfig/chrony /etc/sysconfig/chronyd
put chrony %{units}/chronyd.service <<'END'
[Unit]
Description=NTP client/server
After=ntpdate.service sntp.service ntpd.service
Conflicts=ntpd.service systemd-timesyncd.service

[Service]
Type=forking
PIDFile=/run/chrony/chronyd.pid
EnvironmentFile=-/etc/sysconfig/chronyd
ExecStart=/usr/sbin/chronyd $OPTIONS

[Install]
WantedBy=multi-user.target
END
# -x: never adjust the clock, which the node shares with the lab's host.
put chrony /etc/sysconfig/chronyd <<'END'
OPTIONS="-x -f /etc/chrony.conf"
END
put chrony /etc/chrony.conf <<'END'
pool 2.pool.ntp.org iburst
driftfile /var/lib/chrony/drift
makestep 1.0 3
rtcsync
END

put NetworkManager /etc/NetworkManager/NetworkManager.conf <<'END'
[main]
plugins=keyfile
END

%define version_id %[%{el} == 8 ? "8.10" : %{el} == 9 ? "9.6" : "10.0"]
put oraclelinux-release /usr/lib/os-release <<'END'
NAME="Oracle Linux Server"
VERSION="%{version_id}"
ID="ol"
ID_LIKE="fedora"
VARIANT="Server"
VARIANT_ID="server"
VERSION_ID="%{version_id}"
PLATFORM_ID="platform:el%{el}"
PRETTY_NAME="Oracle Linux Server %{version_id} (a Debian of its shape)"
END
put oraclelinux-release /etc/oracle-release <<'END'
Oracle Linux Server release %{version_id}
END
put oraclelinux-release /etc/redhat-release <<'END'
Red Hat Enterprise Linux release %{version_id}
END
ln -s redhat-release %{buildroot}/etc/system-release
ln -s ../usr/lib/os-release %{buildroot}/etc/os-release
printf '/etc/system-release\n/etc/os-release\n' >>oraclelinux-release.list
%if %{el} < 10
mkdir --parents %{buildroot}/usr/libexec
ln -s ../bin/python3 %{buildroot}/usr/libexec/platform-python
echo /usr/libexec/platform-python >>oraclelinux-release.list
%endif
repository() {
  printf '[ol%{el}_%s]\nname=%s\nbaseurl=file:///srv/yum/ol%{el}_%s\ngpgcheck=0\nenabled=%s\n\n' "$1" "$1" "$1" "$2"
}
{
  repository baseos_latest 1
  repository appstream 1
  repository addons 0
} | put oraclelinux-release /etc/yum.repos.d/oracle-linux-ol%{el}.repo

%if %{el} < 10
repository developer 1 | put oraclelinux-developer-release-el%{el} /etc/yum.repos.d/oraclelinux-developer-ol%{el}.repo
put %{oci_cli} /usr/bin/oci <<'END'
#!/bin/sh
test "$*" = --version && exec echo 3.0.0
echo 'oci: not the CLI, but what has its name and its place' >&2
exit 1
END
chmod 0755 %{buildroot}/usr/bin/oci
%endif
