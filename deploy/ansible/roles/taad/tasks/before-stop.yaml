# Fails unless this site is safe to restart. The hosts in taad_broken need not be ready.

- ansible.builtin.import_tasks: wait.yaml
  vars: { taad_awaited: ['{{ inventory_hostname }}'] }

# The leader would never call a site critical whose name is only in the inventory.
- name: Take the name of the site from its node
  ansible.builtin.set_fact:
    taad_member_site: '{{ taad_reports[0].site or taad_site }}'
    taad_rounds: 0

# The survivor of a recovery certifies nobody while it is alone, so its restart stops no service. Its replacement would lose the log.
- ansible.builtin.include_tasks: ask-leader.yaml
  when: not taad_reports[0].is_alone or taad_is_retiring is defined
