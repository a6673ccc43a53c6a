# Runs at one site at a time. The node is stopped before anything of it is replaced. If the run is interrupted, the next one therefore finds
# a stopped node, and main.yaml finishes the work.

- ansible.builtin.import_tasks: inspect.yaml

- name: Restart the node with what has changed
  when: taad_state.is_running and (taad_package_differs or taad_settings_differ or taad_chrony_differs)
  block:
    # The installed program cannot judge the settings for a newer one.
    - name: Try the new settings while the node still runs
      when: not taad_package_differs
      block:
        - ansible.builtin.include_tasks: configure.yaml
          vars: { taad_destination: /etc/taad/new.yaml }
      always:
        - name: Remove the file that was tried
          ansible.builtin.file: { path: /etc/taad/new.yaml, state: absent }

    - ansible.builtin.include_tasks: before-stop.yaml
      when: taad_asks_leader

    - name: Stop the node
      ansible.builtin.systemd: { name: taad, state: stopped }

    - ansible.builtin.include_tasks: install.yaml
    - ansible.builtin.include_tasks: start.yaml

    # A restart uses up requests to NICT. The run ends only when each site could be restarted again.
    - ansible.builtin.include_tasks: wait.yaml
      vars: { taad_awaited: '{{ groups["taa_sites"] }}', taad_refilled: true }
      when: taad_asks_leader and inventory_hostname == ansible_play_hosts_all | last and not taad_reports[0].is_alone

- name: Bring up to date what needs no restart
  when: taad_state.is_running
  block:
    - ansible.builtin.include_tasks: configure.yaml
      vars: { taad_destination: /etc/taad/taad.yaml }

    - name: Write the comments of chrony.conf
      ansible.builtin.template: { src: chrony.conf.j2, dest: /etc/chrony/chrony.conf, mode: '0644' }

    - name: Enable a node that was started by hand
      ansible.builtin.systemd: { name: taad, enabled: true }

    - name: Make the directory for backups
      ansible.builtin.file:
        { path: /var/backups/taad, state: directory, owner: taad, group: taad, mode: '0700' }
      when: taad_backup | bool

    - name: Enable the daily backup
      ansible.builtin.systemd: { name: taad-backup.timer, state: started, enabled: true }
      when: taad_backup | bool

    # Otherwise a wrong volume would be noticed only at night.
    - name: Make the first backup
      ansible.builtin.command:
        cmd: systemctl start taad-backup
        creates: '{{ taad_wanted_settings.dataDirectory }}/last-backups/local'
      when: taad_backup | bool

    - ansible.builtin.import_tasks: safeguards.yaml
