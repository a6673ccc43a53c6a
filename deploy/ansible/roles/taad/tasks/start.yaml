- ansible.builtin.import_tasks: configure.yaml
  vars: { taad_destination: /etc/taad/taad.yaml }

# Until chronyd knows the frequency of the oscillator, it changes the clock's rate by more than the node allows for. That takes about two
# hours with the public servers. Each attempt waits five minutes, so that no SSH connection is idle for long.
- name: Wait for chronyd before the first start
  ansible.builtin.command: chronyc waitsync 150 0 1 2
  register: taad_waitsync
  until: taad_waitsync.rc == 0
  retries: 72
  delay: 1
  changed_when: false
  when: not taad_state.is_enabled and not ansible_check_mode

- name: Start the node
  ansible.builtin.systemd: { name: taad, state: started, enabled: true }

- ansible.builtin.import_tasks: wait.yaml
  vars: { taad_awaited: ['{{ inventory_hostname }}'] }
