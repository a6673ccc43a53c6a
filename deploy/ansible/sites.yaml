# Brings the sites to the state that the inventory describes: it installs, configures and upgrades them. docs/guides/ansible.md says how.

# This play never stops a node, except one that the inventory declares replaced, so it runs at all sites at once.
- name: Install the sites whose node does not run
  hosts: taa_sites
  become: true
  gather_facts: false
  vars: { ansible_pipelining: true }
  # A site that is down must not keep another one from being installed.
  roles: [taad]

- name: Upgrade and reconfigure the running nodes, one at a time
  hosts: taa_sites
  become: true
  gather_facts: false
  vars: { ansible_pipelining: true }
  serial: 1
  any_errors_fatal: true
  tasks:
    - name: Restart the node if its package or its configuration differs
      ansible.builtin.import_role: { name: taad, tasks_from: update }
