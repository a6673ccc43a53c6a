# What the tasks derive from the inventory, and from taad_state, which inspect.yaml reads at the site.

taad_header: '# Written by Ansible from the inventory. Changes made here are overwritten.'
taad_host: '{{ "[" ~ taad_address ~ "]" if ":" in taad_address else taad_address }}'
taad_package_file: '{{ [inventory_dir, taad_package] | path_join }}'
taad_request_file: '{{ [inventory_dir, taad_requests, taad_node ~ ".csr"] | path_join }}'
taad_answer_file: '{{ [inventory_dir, taad_answers, taad_node ~ ".enrolment"] | path_join }}'
taad_as_node: [runuser, --user, taad, --]

taad_default_settings:
  node: '{{ taad_node }}'
  dataDirectory: /var/lib/taad
  genesis: genesis
  keys: { directory: keys, passphraseFile: keys.pass, tlsCertificate: tls.crt }
  listen:
    peers: '{{ taad_host }}:7401'
    clients: '{{ taad_host }}:7402'
    administration: '{{ taad_host }}:7403'
    metrics: 127.0.0.1:7404
  timing: wan
  clock:
    profile: public-nict
    sources: [{ name: UTC(NICT), address: 'ntp.nict.jp:123', role: reference }]

taad_present_yaml: '{{ taad_state.configuration | b64decode }}'
taad_present_settings: '{{ taad_state.configuration | b64decode | from_yaml or {} }}'
# Only the enrolment knows whether a node is in the genesis, so "join" stays as it is.
taad_wanted_settings: >-
  {{ taad_default_settings
     | combine(taad_present_settings | dict2items | selectattr('key', 'eq', 'join') | items2dict, taad_settings, recursive=true)
     | combine({'clock': {'sources': taad_monitors or []}}, recursive=true, list_merge='append') }}
# Running nodes learn new members and addresses by themselves, so a difference in "peers" needs no restart.
taad_settings_differ: '{{ taad_present_settings | combine({"peers": []}) != taad_wanted_settings | combine({"peers": []}) }}'

taad_present_chrony: '{{ taad_state.chrony | b64decode }}'
taad_chrony_differs: >-
  {{ taad_present_chrony.splitlines() | select('match', '\s*\w') | list
     != lookup('ansible.builtin.template', 'chrony.conf.j2').splitlines() | select('match', '\s*\w') | list }}

taad_package_differs: '{{ taad_state.installed != taad_state.wanted }}'

taad_asks_leader: '{{ not (taad_accept_outage | bool or ansible_check_mode) }}'
# What the nodes said when wait.yaml last asked them. Warnings of sudo may precede that line.
taad_reports: '{{ taad_waited.results | map(attribute="stdout_lines") | map("last") | map("from_json") | list }}'
