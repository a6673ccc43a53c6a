# What the role leaves to people, because it needs a decision or a secret. The warnings repeat at each run until the site has it.

- name: Warn that the site has no monitors
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ taad_node }} has no monitors, so it would not notice a false reference. Set taad_monitors, for example to the three that
      the role's defaults suggest, or to [] to do without.
  when:
    - taad_monitors is none
    - taad_wanted_settings.clock.sources | selectattr('role', 'defined') | selectattr('role', 'eq', 'monitor') | list == []

- name: Warn that the site mails its alarms to nobody
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ taad_node }} mails its alarms to nobody. Add notices.smtp and notices.staff to taad_settings, as
      docs/guides/notices.md says.
  when: not taad_wanted_settings.notices.staff | default([], true)

- name: Warn that the safe is not filled
  ansible.builtin.debug:
    msg: >-
      WARNING: the role fills no safe, and no backup of {{ taad_node }} can be restored without one. Mount its medium at the site, and run
      sudo taad fill-safe /mnt/safe --safe-passphrase-file safe.pass
  when: not taad_state.has_safe

- name: Warn that no backup leaves the site
  ansible.builtin.debug:
    msg: >-
      WARNING: the role sets up no off-site backup, so a fire would destroy the backup together with {{ taad_node }}. Run taad up with
      --offsite at the site, as docs/guides/backup.md says.
  when: taad_backup | bool and not taad_state.has_offsite
