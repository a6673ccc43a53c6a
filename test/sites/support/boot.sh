#!/usr/bin/env bash
# Becomes the container $1, with the root file system $2 and the network namespace $3. Run it in a mount namespace of its own.
set -euo pipefail
name=$1 system=$2 namespace=$3
echo $$ >"$name.pid"

# Without a control group of its own, each systemd would take the services of the other machines for its own.
for hierarchy in /sys/fs/cgroup /sys/fs/cgroup/{systemd,unified}; do
  [[ -e $hierarchy/cgroup.procs ]] || continue
  mkdir -p "$hierarchy/$namespace"
  echo $$ >"$hierarchy/$namespace/cgroup.procs"
done

mkdir -p "$name"/{changes,work,root}
# The host's kernel outlives a machine's power cut, so the disk need not sync, and is sound at the next boot.
rm -rf "$name/work/work/incompat/volatile"
mount -t overlay overlay -o "volatile,lowerdir=$system,upperdir=$name/changes,workdir=$name/work" "$name/root"
echo "$name" >"$name/root/etc/hostname"
[[ -e $name/changes/etc/hosts ]] || printf '%s\n' '127.0.0.1 localhost' "127.0.1.1 $name" >"$name/root/etc/hosts"

# The machines share the clock of the host, so they lack the right to set it, and chronyd only measures.
mkdir -p "$name/root/etc/systemd/system/chrony.service.d"
printf '%s\n' '[Unit]' 'ConditionCapability=' '[Service]' 'ExecStart=' 'ExecStart=!/usr/sbin/chronyd -x' \
  >"$name/root/etc/systemd/system/chrony.service.d/container.conf"

# The medium for the machine's safe, and the storage of all off-site backups. Both outlive the machine.
mkdir -p "$name.safe" offsite
media=(--bind="$PWD/$name.safe:/mnt/safe" --bind="$PWD/offsite:/mnt/offsite")

# The settings under /proc/sys/net belong to the network namespace of this machine alone.
export SYSTEMD_NSPAWN_API_VFS_WRITABLE=network
exec systemd-nspawn --directory="$name/root" --machine="$name" --boot --register=no --keep-unit --console=pipe --resolv-conf=off \
  "${media[@]}" --link-journal=no --drop-capability=CAP_SYS_TIME --network-namespace-path="/run/netns/$namespace"
