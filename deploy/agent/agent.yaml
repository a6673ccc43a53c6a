# The configuration of taa-agent. After `taa-agent enrol` no key is needed to have the clock audited; to stop the TSA when it must not
# issue, remove the # before at least one of these lines. Then run `taa-agent check`. docs/agent-reference.md has every key.

# A reverse proxy for RFC 3161 in front of the TSA, which must listen on loopback only.
#gate: { listen: 0.0.0.0:8318, tsa: 'http://127.0.0.1:8080/tsa' }

# The time status of SignServer, set through a StatusPropertiesWorker.
#signServer: { url: 'http://127.0.0.1:8080/signserver/process', worker: StatusPropertiesWorker }

# Commands without a shell. /usr/share/polkit-1/rules.d/50-taa-agent.rules allows these two.
#onClose: [systemctl, stop, tsa]
#onOpen: [systemctl, start, tsa]

# /healthz, /auth for nginx, /status and /metrics, without authentication.
#status: 127.0.0.1:7410

# The status as a file that expires.
#statusFile: /run/taa-agent/status.json

# Without the gate, also let the agent sample the TSA's tokens.
#probe: { tsa: 'http://127.0.0.1:8080/tsa' }

# On a host that runs no TSA and only proves its clock, in the place of gate, signServer and probe.
#plainClock: true

# The agent stays closed while chrony.conf lacks "maxslewrate 500". This says that the file is a leftover, and no chronyd runs.
#chrony: { runs: false }

# NTP for programs that monitor the host's clock. chronyd must not follow it.
#ntp: 127.0.0.1:123

# Deletes older receipts from this host. One audit a minute makes about 5 GB a year.
#keepReceipts: 400d
