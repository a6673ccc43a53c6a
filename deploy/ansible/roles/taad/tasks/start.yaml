- ansible.builtin.import_tasks: configure.yaml
  vars: { taad_destination: /etc/taad/taad.yaml }

- name: Start the node
  ansible.builtin.systemd: { name: taad, state: started, enabled: true }

- ansible.builtin.import_tasks: wait.yaml
  vars: { taad_awaited: ['{{ inventory_hostname }}'] }
