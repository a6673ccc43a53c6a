# Configuration of a taad node: every key, those that may be left out with their defaults ("#key"). Install it as
# /etc/taad/taad.yaml; docs/guides/operator.md says how. "taad --check-config FILE" checks it; an unknown key is an error.
# Relative paths start at the directory of this file. After a change, restart the node; a new TLS certificate needs none.
# Whatever could change a verdict or a record is policy of the whole cluster (taactl policy), and has no key here.

# The node's name in the genesis, or in the order that adds it.
node: tokyo
# True for a node that is not in the genesis and joins by an administrator's order.
#join: false

# Everything that the node must not forget. Give it a local disk of its own. Outside /var/lib/taad, the directory must belong to
# taad, and the service needs a drop-in ("sudo systemctl edit taad"): RequiresMountsFor=DIRECTORY under [Unit], and
# ReadWritePaths=DIRECTORY under [Service].
dataDirectory: /var/lib/taad

# The signed genesis, the same with which the data directory was created.
genesis: genesis

# tls.key, issuing.key and log.key, their passphrase, and the certificate of tls.key. Secrets belong to taad and are readable by
# nobody else, or they belong to root and are readable by one group (0440). They may be symbolic links, as Kubernetes
# (defaultMode: 0400) and systemd (LoadCredential=) mount them.
keys: { directory: keys, passphraseFile: keys.pass, tlsCertificate: tls.crt }
# issuing.key and log.key may refer to keys on a PKCS#11 token; docs/guides/hsm.md explains that, and these further entries of "keys":
#   pinFile: FILE    the PIN of the token, in the place of the pin-source of each URI
#   issuing: 'URI'   a PKCS#11 URI in the place of issuing.key
#   log: 'URI'       the same for log.key

# One address for each function. Bind administration and metrics to internal networks.
listen:
  peers: 192.0.2.1:7401
  clients: 192.0.2.1:7402
  administration: 192.0.2.1:7403
  metrics: 127.0.0.1:7404
  # UDP, for comparing clocks with the other nodes; by default host and port of "peers". [::] reaches IPv6 and IPv4.
  #peerClock: 192.0.2.1:7401
  # To serve time to devices by NTP (docs/guides/ntp.md), add a UDP address such as "ntp: 192.0.2.1:7405". The node then writes their
  # keys into its key directory. If that is read-only, name another file under "keys", such as "ntpFile: /var/lib/taad/keys/ntp-keys".

# The addresses that TSAs and the other nodes learn for this node, if they are not those of "listen", for example behind NAT.
#advertise: { clients: 192.0.2.1:7402, peers: 192.0.2.1:7401 }

# Where "listen.peers" of each member is reached. The node's own entry is ignored, so that all sites can have the same list. A
# member that was added later needs no entry: its address is in the order that added it. An entry here takes precedence. When an
# address fails, the one that the member has announced is tried.
peers:
  - { node: tokyo, address: 192.0.2.1:7401 }
  - { node: osaka, address: 198.51.100.1:7401 }
  # "clock" only if its UDP address differs.
  - { node: fukuoka, address: 203.0.113.1:7401, clock: 203.0.113.1:7405 }

# Timers of elections, the same on all nodes: lan, or wan between sites.
timing: wan

clock:
  # How often the source may be asked: public-nict, or leased for your own line to it. "lab" is for laboratories.
  profile: leased
  # A reference steers the clock. A monitor only detects anomalies of UTC(NICT): authenticated monitors of two named
  # operators can stop the clock; several monitors of one operator have one vote. See docs/guides/time-sources.md.
  sources:
    # With profile public-nict there is only one reference: a name ("address: ntp.nict.jp:123"), or several servers that are
    # asked in turn ("addresses: [192.0.2.1:123, 192.0.2.2:123]"). The file of a key holds 32 or 64 hexadecimal digits.
    - {
        name: UTC(NICT),
        address: 192.0.2.123:123,
        role: reference,
        refid: NICT,
        key: { id: 5, file: nict.key },
      }
    # This site's own server of UTC(NICT), whose answers may be 50 µs off. The kernel's time stamps and a faster poll narrow the bound.
    #- { name: own, role: reference, address: 192.0.2.60:123, leastErrorUs: 50, timeStamps: kernel, pollSeconds: 2 }
    # NTS is for monitors. If its authority is your own, add "ca: FILE".
    - { name: ptb, operator: PTB, role: monitor, nts: { server: ptbtime1.ptb.de, port: 4460 } }
    # This site's own free-running rubidium or caesium clock. It carries the clock while the reference is silent. Nothing may steer it.
    # "stratum" and "refid" are what it answers while it serves that clock; taactl clock status shows them.
    #- { name: rubidium, role: standard, address: 192.0.2.50:123, ratePpb: 100, stratum: 10, refid: RB, key: { id: 6, file: rubidium.key } }
    # The host's chronyd: a reference while it follows one of these, else a monitor. List a GNSS receiver or PPS only if it is tied
    # to UTC(NICT) by common view. chrony.conf needs "delay" and "combinelimit 0" then; deploy/chrony.conf says why.
    - { name: host, chronyd: { address: 127.0.0.1:323, references: [PPS0, 192.0.2.123] } }
  # Least rate error that is assumed of the oscillator, in parts per billion. It must cover "maxslewrate" in chrony.conf.
  #rhoFloorPpb: 15000
  # The leap-seconds.list for a first start, until the node has the approved one from the log; by default the built-in one.
  #leapSeconds: leap-seconds.list
  # Command port and configuration of the chronyd that disciplines the host's clock. taad must be able to read the file.
  #hostClock: { chronyd: 127.0.0.1:323, configuration: /etc/chrony/chrony.conf }
  # Other servers that keep logs and answer NTP: the daily report compares their clocks with the TAA clock.
  # Each is written { name: prometheus, address: 192.0.2.30:123 }.
  #otherServers: []

store:
  # How often the ledger is synced to disk, in seconds. The log is trimmed no further than that.
  syncSeconds: 10
  # rocksdb or leveldb; by default that of the data directory, else RocksDB where it loads, else LevelDB.
  # docs/reference/capacity.md says where RocksDB loads, and compares the engines.
  #engine: leveldb
  # The consensus log keeps this many entries, but no more than 256 MiB of them. It is trimmed when this many MiB can be freed, or
  # after this many seconds.
  #keepEntries: 10240
  #trimMiB: 64
  #trimSeconds: 3600
  # The ledger and all documents are read once in this time, to find damage.
  #scrubSeconds: 2592000
  # How fast a node that has fallen behind fetches what it lacks.
  #pullMiBPerSecond: 32

# How subscribers are told by e-mail, and whom they ask; may be left out. The same on all nodes: whichever leads sends the notices.
notices:
  contact: +81 3 0000 0000, taa@example.jp
  # Your name on the monthly reports; without it, that of the cluster.
  issuer: Example TAA
  # "tls" is starttls, implicit or none. The file of the account has two lines, name and password; without one, none is used.
  # "taactl notice test" tries these settings from every node. docs/guides/notices.md explains them, and these others:
  #   ca: FILE         a private CA of the mail server, trusted beside the public ones
  #   greeting: NAME   the name after EHLO; by default the host's name, or the sender's domain if that has no dot
  #   oauth2: { tokenUrl: URL, clientId: ID, clientSecretFile: FILE, scope: SCOPE, user: MAILBOX }   in place of accountFile
  smtp:
    {
      server: mail.example.jp:587,
      tls: starttls,
      accountFile: smtp.account,
      sender: Example TAA <taa@example.jp>,
    }
  # Webhooks use the proxy in the variable HTTPS_PROXY, except for hosts in NO_PROXY. For a private CA of a subscriber's server, or of
  # a proxy that inspects TLS, add "webhook: { ca: FILE }".
  # Each address gets the alarms of this node. It is also reminded when an entry of the register is due, by the registered name of its
  # person responsible; without a name, for all others.
  staff: [{ name: facilities, email: facilities@example.jp }, { email: office@example.jp }]

# Every hour, the node reads the CRL that the certificate of each registered time-stamping unit names. For a CA whose own certificate is
# neither registered with the unit nor published, add "issuers: FILE".
revocation:
  check: true
  #privateAddresses: false

# Passwords and TLS files for TSAs that are audited by token or give anchors; may be left out. Each entry is used for exactly its URL, as
# "taactl client show" prints it, and nothing of it goes into the log. The file of the account has two lines, name and password.
# Without clientKey, clientCertificate is a PKCS#12 file or holds the key too. "ca" is trusted beside the public roots.
#tsaAccess:
#  - url: https://tsa.example.jp/tsa
#    accountFile: tsa.account
#    headerFile: tsa.headers
#    hash: sha512
#    policy: 2.999.1.2
#    spacingSeconds: 15
#    anchorHours: 24
#    ca: tsa-ca.pem
#    clientCertificate: tsa-client.pem
#    clientKey: tsa-client.key
#    passphraseFile: tsa-client.passphrase

# True in laboratories only, as their genesis says.
#lab: false
