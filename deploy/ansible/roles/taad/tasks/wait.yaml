# Waits until the nodes of the hosts in taad_awaited are ready and have their indexes. files/wait.py explains its flags.

- name: Read where these nodes answer
  ansible.builtin.slurp: { src: /etc/taad/taad.yaml }
  delegate_to: '{{ item }}'
  loop: '{{ taad_awaited }}'
  register: taad_configurations
  when: not ansible_check_mode

- name: Wait until these sites are ready, and for as long as an index or a clock's budget of requests grows
  ansible.builtin.script:
    executable: python3
    cmd: >-
      wait.py {{ item | quote }} {{ taad_listeners.metrics | mandatory(item ~ ' needs listen.metrics in its taad.yaml') | quote }}
      --seconds {{ taad_ready_seconds | int }}
      {{ '--stopping ' ~ taad_stopping | quote if taad_stopping is defined else '' }}
      {{ '--refilled' if taad_refilled is defined else '' }}
      {{ '--may-be-broken' if item in taad_broken | default([]) else '' }}
  vars:
    taad_listeners: '{{ (taad_configurations.results[taad_awaited.index(item)].content | b64decode | from_yaml).listen }}'
  delegate_to: '{{ item }}'
  loop: '{{ taad_awaited }}'
  register: taad_waited
  until: taad_waited.rc | default(0) != 75
  retries: 10000
  delay: 1
  changed_when: false
  when: not ansible_check_mode
