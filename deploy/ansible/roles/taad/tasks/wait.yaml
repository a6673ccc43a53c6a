# Waits until /readyz says ok at the sites in taad_awaited.
- name: Wait until these sites are ready
  ansible.builtin.shell: |
    end=$(($(date +%s) + {{ taad_ready_seconds | int }}))
    until answer=$({{ taad_as_node | join(' ') }} taad ready --config /etc/taad/taad.yaml 2>&1); do
      [ "$(date +%s)" -lt "$end" ] || { echo "{{ item }} is not ready: $answer" >&2; exit 1; }
      sleep 2
    done
  args: { chdir: / }
  delegate_to: '{{ item }}'
  loop: '{{ taad_awaited }}'
  changed_when: false
