#!/usr/bin/env bash
# Makes this machine the reference clock of a staging cluster whose network has no time server (docs/guides/operator.md). Run it as root, on
# a Debian or Ubuntu machine of its own that has chrony and python3. It replaces chrony.conf.
#
# A node refuses a server that admits to having no reference, as chronyd does with "local". So a pretended receiver tells chronyd once a
# second that this machine's clock is right. That time is traceable to nothing: never give it to a production cluster.
set -euo pipefail

if [[ -e /etc/taad/taad.yaml ]]; then
  echo 'This machine runs a node, which would check its clock against itself. Use another machine.' >&2
  exit 1
fi

socket=/run/chrony/staging.sock

cat >/etc/chrony/chrony.conf <<END
refclock SOCK $socket refid TEST delay 0.0001 poll 2
allow
END

cat >/usr/local/lib/staging-receiver.py <<'END'
import socket, struct, sys, time

SOCK_MAGIC = 0x534F434B
chronyd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
while True:
    seconds, microseconds = divmod(time.time_ns() // 1000, 1_000_000)
    # chronyd's struct sock_sample: the time, an offset of zero, no pulse, no leap second, and padding.
    chronyd.sendto(struct.pack('lldiiii', seconds, microseconds, 0.0, 0, 0, 0, SOCK_MAGIC), sys.argv[1])
    time.sleep(1)
END

cat >/etc/systemd/system/staging-receiver.service <<END
[Unit]
Description=Pretended receiver of a staging cluster's reference clock
After=chrony.service

[Service]
ExecStart=/usr/bin/python3 /usr/local/lib/staging-receiver.py $socket
Restart=always
RestartSec=1s

[Install]
WantedBy=multi-user.target
END

systemctl daemon-reload
systemctl restart chrony
systemctl enable --now staging-receiver
chronyc waitsync 60 0 0 1
