# The node makes its own keys. Only its request leaves the site, and only the answer comes back.

- name: Make the keys of the node, and its request
  ansible.builtin.command:
    argv: >-
      {{ taad_as_node + ['taactl', 'node', 'request', '--name', taad_node, '--site', taad_site, '--kind', taad_kind,
         '--address', taad_host ~ ':7401', '--output', 'json'] + taad_request_flags }}
    chdir: /
  register: taad_request
  changed_when: taad_request.rc == 0 and (taad_request.stdout | from_json).changed

- name: Fetch the request
  ansible.builtin.fetch: { src: '/etc/taad/{{ taad_node }}.csr', dest: '{{ taad_request_file }}', flat: true }

- name: Say what comes next
  ansible.builtin.debug:
    msg: >-
      {{ taad_request_file }} has the fingerprint {{ (taad_request.stdout | from_json).fingerprint }}.
      Have it certified, and run this playbook again with {{ taad_node }}.enrolment in the folder that taad_answers names,
      and with the TAA's fingerprint in taad_genesis_hash.
      A new cluster also needs the requests of its administrators and of a spare administrator, and the certificate of a second root
      from another machine.
  when: taad_answer_file is not file

- name: Enrol the node
  when: taad_answer_file is file
  block:
    - name: Check that the inventory names the TAA's fingerprint
      ansible.builtin.assert:
        that: taad_genesis_hash | default('', true) | trim != ''
        fail_msg: >-
          Set taad_genesis_hash in the inventory to the TAA's fingerprint, the 64 digits that taactl ca enrol printed as genesisHash.
          Take the published value, not one from the answers that it checks.
        quiet: true

    - name: Copy the answer to the site
      ansible.builtin.copy:
        src: '{{ taad_answer_file }}'
        dest: /etc/taad/{{ taad_node }}.enrolment
        owner: taad
        group: taad
        mode: '0644'

    - name: Install the certificate and the genesis
      ansible.builtin.command:
        argv: >-
          {{ taad_as_node + ['taactl', 'node', 'enrol', '/etc/taad/' ~ taad_node ~ '.enrolment',
             '--genesis-hash', taad_genesis_hash | trim] }}
        chdir: /

    - ansible.builtin.import_tasks: inspect.yaml
