# The package and chronyd. The node must not be running, because a chronyd that starts may step the clock.

- name: Install chrony, without starting it on Debian's servers
  ansible.builtin.apt:
    name: '{{ ["chrony"] + ([] if taad_state.has_leap_zone else ["tzdata-legacy"]) }}'
    update_cache: true
    install_recommends: false
    policy_rc_d: 101
  when: not (taad_state.has_chrony and taad_state.has_leap_zone)

# Stopping comes before writing, so that a run which is interrupted in between leaves no chronyd with old settings.
- name: Stop chronyd if its settings change
  ansible.builtin.systemd: { name: chrony, state: stopped }
  when: taad_chrony_differs and taad_state.has_chrony

- name: Write chrony.conf
  ansible.builtin.template: { src: chrony.conf.j2, dest: /etc/chrony/chrony.conf, mode: '0644' }

- name: Start chronyd
  ansible.builtin.systemd: { name: chrony, state: started, enabled: true }
  when: not ansible_check_mode

- name: Install the package
  ansible.builtin.apt: { deb: /var/cache/taad/taad.deb }
  when: taad_package_differs

- name: Make the directory for keys and configuration
  ansible.builtin.file: { path: /etc/taad, state: directory, owner: taad, group: taad, mode: '0700' }
