# Everything that does not interrupt a member of the cluster. update.yaml does the rest.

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

- ansible.builtin.include_tasks: retire.yaml
  when: taad_replaces != '' and taad_present_settings.node | default('') == taad_replaces

- ansible.builtin.import_tasks: check.yaml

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
