# Files that the inventory names are on the machine that runs Ansible. Their relative paths start at the directory of the inventory.

# Required: the Debian package that every site shall run.
#taad_package: taad_0.18.0+node26.15.1_amd64.deb

# The names of the site and of its node, and the kind of member: full, witness or standby.
taad_site: '{{ inventory_hostname }}'
taad_node: '{{ taad_site }}'
taad_kind: full
# The node that this one replaces. If it is still installed at the site, it is stopped and its directories are moved aside.
taad_replaces: ''
# Further flags of "taactl node request", such as [--log-key, URI].
taad_request_flags: []

# The address on which the node listens, and at which the other sites and the TSAs reach it.
taad_address: '{{ ansible_host }}'

# Where the role puts the request of each new node, and where it expects the answers. Both hold only public files.
taad_requests: requests
taad_answers: answers
# The genesisHash that "taactl ca enrol" printed. The role enrols no node without it, and refuses an answer with another genesis.
taad_genesis_hash: ''

# Keys of taad.yaml that are added to those of the role, or replace them. Maps are merged, and lists are replaced.
taad_settings: {}
# Files that taad_settings names, such as the key of a time source. They are copied into /etc/taad, and only the node can read them.
taad_files: []

# Sources that are added to clock.sources. Only authenticated monitors of two named operators stop the clock if the reference is false.
# Without any, the role warns, unless you decide against them with [].
taad_monitors:
  #- { name: ptb, operator: PTB, role: monitor, nts: { server: ptbtime1.ptb.de } }
  #- { name: netnod, operator: Netnod, role: monitor, nts: { server: nts.netnod.se } }
  #- { name: cloudflare, operator: Cloudflare, role: monitor, nts: { server: time.cloudflare.com } }

# The lines that take the place of the "server" line in the supplied chrony.conf. By default that line stays.
taad_chrony_sources: []

# Set this for one run, to let the role overwrite a taad.yaml or a chrony.conf that it did not write and that has other settings.
taad_overwrite: false

# Whether the role makes a first backup into /var/backups/taad, and enables the daily one.
taad_backup: true

# How long the role waits for a node's /readyz, for the leader's consent to a stop, or for an index that does not grow.
taad_ready_seconds: 600

# Set this for one run, to stop nodes without asking the leader or the other sites. A cluster of fewer than three sites needs it.
taad_accept_outage: false
