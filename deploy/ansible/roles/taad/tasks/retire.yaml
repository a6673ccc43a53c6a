# The node that is being replaced is usually broken, so only the others need to be ready.
- ansible.builtin.include_tasks: wait.yaml
  vars: { taad_awaited: '{{ groups["taa_sites"] | difference([inventory_hostname]) }}' }
  when: taad_state.is_running

- name: Stop the node that is being replaced, and its backups
  ansible.builtin.systemd: { name: '{{ item }}', state: stopped, enabled: false }
  loop: [taad.service, taad-backup.timer]

# The data directory may be a mount point, so its contents are moved. /etc/taad goes last: an interrupted run then comes here again.
- name: Move its data and its keys aside
  ansible.builtin.shell: |
    set -e
    install -d -m 0700 "$OLD"
    if [ -d "$DATA" ]; then find "$DATA" -mindepth 1 -maxdepth 1 ! -name lost+found -exec mv -t "$OLD" {} +; fi
    mv -T /etc/taad "/etc/taad.$NODE"
  environment:
    NODE: '{{ taad_replaces }}'
    DATA: '{{ taad_present_settings.dataDirectory }}'
    OLD: /var/lib/taad.{{ taad_replaces }}

- ansible.builtin.import_tasks: inspect.yaml
