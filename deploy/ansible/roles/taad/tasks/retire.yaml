- name: Make sure that the service can do without the node that is being replaced
  when: taad_state.is_running and taad_asks_leader
  block:
    - name: Note that this node is about to stop
      ansible.builtin.set_fact: { taad_is_retiring: true }

    # This play runs at all sites at once, and the leader's answer holds for one stop.
    - name: Check that no other node is about to stop
      ansible.builtin.assert:
        that: groups['taa_sites'] | map('extract', hostvars) | selectattr('taad_is_retiring', 'defined') | list | length == 1
        fail_msg: The inventory replaces several running nodes. Replace one at a time.
        quiet: true

    - ansible.builtin.include_tasks: before-stop.yaml
      vars: { taad_broken: ['{{ inventory_hostname }}'] }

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
