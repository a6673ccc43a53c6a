# Writes the wanted taad.yaml to taad_destination, which must be in /etc/taad: the paths in it are relative.

- name: Copy the files that the settings name
  ansible.builtin.copy:
    src: '{{ [inventory_dir, item] | path_join }}'
    dest: /etc/taad/
    owner: taad
    group: taad
    mode: '0600'
  loop: '{{ taad_files }}'
  diff: false

- name: Write {{ taad_destination }}
  ansible.builtin.template:
    { src: taad.yaml.j2, dest: '{{ taad_destination }}', owner: taad, group: taad, mode: '0644' }
  register: taad_written

# The check makes each key sign. A survivor that has lost its token would fail it, although only its list of peers changes.
- name: Check the configuration
  ansible.builtin.command:
    argv: '{{ taad_as_node + ["taad", "--check-config", taad_destination] }}'
    chdir: /
  when: taad_written is changed and (taad_settings_differ or not taad_state.is_running)
  changed_when: false
