# Everything that does not interrupt a member of the cluster. update.yaml does the rest.

# Ansible ignores a misspelt variable, and the default would take its place. Later tasks add names of their own, so this one comes first.
- name: Check that the role knows every variable of the inventory
  ansible.builtin.assert:
    that: taad_unknown == []
    fail_msg: 'The role has no variable {{ taad_unknown | join(" or ") }}. It knows {{ taad_known | sort | join(", ") }}.'
    quiet: true
  vars:
    taad_known: '{{ lookup("ansible.builtin.file", role_path ~ "/defaults/main.yaml") | from_yaml | list + ["taad_package"] }}'
    taad_unknown: '{{ hostvars[inventory_hostname] | select("match", "(?i)ta+d+[_-]") | reject("in", taad_known) | list }}'
  when: taad_state is not defined

- name: Check that the inventory names the package
  ansible.builtin.assert:
    that: taad_package is defined and taad_package_file is file
    fail_msg: taad_package must name the file of the Debian package, relative to the inventory.
    quiet: true

# These two run with --check as well, because the site reads the version from its copy.
- name: Make a directory for the package
  ansible.builtin.file: { path: /var/cache/taad, state: directory, mode: '0755' }
  check_mode: false

- name: Copy the package to the site
  ansible.builtin.copy: { src: '{{ taad_package_file }}', dest: /var/cache/taad/taad.deb, mode: '0644' }
  check_mode: false

- ansible.builtin.import_tasks: inspect.yaml

# Debian's /etc/hosts gives a machine's own name the address 127.0.1.1.
- name: Check that the node would not listen on loopback
  ansible.builtin.assert:
    that: taad_state.loopback == ''
    fail_msg: >-
      At this site {{ taad_address }} is the loopback address {{ taad_state.loopback }}, so nobody could reach the node.
      Set taad_address to the site's IP address, or correct its /etc/hosts.
    quiet: true
  when: taad_wanted_settings.listen.values() | select('match', taad_host | regex_escape ~ ':740[123]$') | list != []

- ansible.builtin.include_tasks: retire.yaml
  when: taad_replaces != '' and taad_present_settings.node | default('') == taad_replaces

- ansible.builtin.import_tasks: check.yaml

- ansible.builtin.include_tasks: try-package.yaml
  when: taad_state.is_running and taad_package_differs and not ansible_check_mode

- name: Let TCP find the packet size of a tunnel that silently drops large packets
  ansible.builtin.copy:
    content: "net.ipv4.tcp_mtu_probing = 1\n"
    dest: /etc/sysctl.d/50-taad.conf
    mode: '0644'

- name: Apply that setting now
  ansible.builtin.shell: grep -qx 1 /proc/sys/net/ipv4/tcp_mtu_probing || sysctl --load /etc/sysctl.d/50-taad.conf
  register: taad_sysctl
  changed_when: taad_sysctl.stdout != ''

- name: Install the site
  when: not taad_state.is_running
  block:
    - ansible.builtin.include_tasks: install.yaml
    - ansible.builtin.include_tasks: enrol.yaml
      when: not taad_state.is_enrolled and not ansible_check_mode
    - ansible.builtin.include_tasks: start.yaml
      when: taad_state.is_enrolled
