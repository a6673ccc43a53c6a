#!/usr/bin/env bash
# Makes the Debian system that every machine of the test boots, in the directory $1. The packages come from the mirror that apt uses on
# this machine. The machines have no route to it, so what they install later is put into a repository of files.
set -euo pipefail
root=$1
suite=bookworm
installed=(ansible-core apt-utils ca-certificates curl dbus iproute2 openssh-client openssh-server openssl procps python3-apt sudo systemd-sysv tzdata)
installable=(chrony libatomic1 ntpsec ntpsec-ntpdig polkitd restic softhsm2)

mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Origin: Debian' "Codename: $suite" | head -n 1)
[[ $mirror ]] || { echo "apt knows no mirror of Debian $suite on this machine; run apt-get update" >&2 && exit 1; }
debootstrap --variant=minbase "$suite" "$root" "$mirror"

# A service that started now would run in the network of this machine.
printf '#!/bin/sh\nexit 101\n' >"$root/usr/sbin/policy-rc.d"
chmod +x "$root/usr/sbin/policy-rc.d"
DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8 chroot "$root" bash -euo pipefail <<END
apt-get update
apt-get install -y --no-install-recommends -o Dpkg::Options::=--force-unsafe-io ${installed[*]}
apt-get clean
for package in ${installable[*]}; do apt-get install -y --no-install-recommends --download-only \$package; done
mkdir /srv/packages && cd /srv/packages && mv /var/cache/apt/archives/*.deb .
apt-ftparchive packages . >Packages
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
apt-get update
systemctl mask apt-daily.timer apt-daily-upgrade.timer console-getty.service
END
rm "$root/usr/sbin/policy-rc.d"
: >"$root/etc/resolv.conf"
