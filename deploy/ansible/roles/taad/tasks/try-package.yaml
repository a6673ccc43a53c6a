# The package brings its own Node.js along. That Node must run at the site before the node is stopped for the package.

# Such as libatomic1. Otherwise apt would first look for them while the node is stopped.
- name: Install the libraries that the package needs
  ansible.builtin.shell: apt-get satisfy --yes --no-remove --no-install-recommends "$(dpkg-deb --field /var/cache/taad/taad.deb Depends)"
  environment: { DEBIAN_FRONTEND: noninteractive, LC_ALL: C.UTF-8, NEEDRESTART_SUSPEND: '1' }
  register: taad_libraries
  changed_when: "'Setting up ' in taad_libraries.stdout"

# The folder is beside the installed program, because a hardened site runs no program from /var or /tmp.
- name: Run the program of the package with the Node.js of the package
  ansible.builtin.shell: |
    trial=/usr/lib/taad.trial
    trap 'rm -rf "$trial"' EXIT
    rm -rf "$trial"
    dpkg-deb --extract /var/cache/taad/taad.deb "$trial" &&
      "$trial/usr/lib/taad/bin/node" "$trial/usr/lib/taad/dist/cmd/taad.js" --version
  register: taad_trial
  changed_when: false
  failed_when: false

- name: Check that the package runs at the site
  ansible.builtin.assert:
    that: taad_trial.rc == 0
    fail_msg: '{{ taad_package }} does not run at this site, so the node keeps its present program. {{ taad_trial.stderr }}'
    quiet: true
