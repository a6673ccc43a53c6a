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
      Have it certified, and run this playbook again with {{ taad_node }}.enrolment in the folder that taad_answers names.
      A new cluster also needs the requests of its administrators and of a spare administrator, and the certificate of a second root
      from another machine.
  when: taad_answer_file is not file

- name: Enrol the node
  when: taad_answer_file is file
  block:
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
          {{ taad_as_node + ['taactl', 'node', 'enrol', '/etc/taad/' ~ taad_node ~ '.enrolment']
             + (['--genesis-hash', taad_genesis_hash | trim] if taad_genesis_hash is truthy else []) }}
        chdir: /
      register: taad_enrolment

    - name: Warn that nothing has checked the genesis
      ansible.builtin.debug:
        msg: >-
          WARNING: taad_genesis_hash is not set, so {{ taad_node }} trusts whichever genesis its answer held. Compare
          {{ taad_enrolment.stdout | regex_search('[0-9a-f]{64}') }} with the genesisHash that taactl ca enrol printed.
      when: taad_genesis_hash is falsy

    - ansible.builtin.import_tasks: inspect.yaml
