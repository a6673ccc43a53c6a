# An inventory for sites.yaml. Copy it into a directory of its own, and edit it. roles/taad/defaults/main.yaml explains every variable.
taa_sites:
  vars:
    taad_package: taad_0.18.0+node26.15.1_amd64.deb
    # The nodes mail their alarms to the staff.
    #taad_settings:
    #  notices:
    #    smtp: { server: mail.example.jp:587, accountFile: smtp.account, sender: taa@example.jp }
    #    staff: [{ email: on-call@example.jp }]
    #taad_files: [smtp.account]
  hosts:
    tokyo: { ansible_host: 192.0.2.1 }
    osaka: { ansible_host: 198.51.100.1 }
    fukuoka: { ansible_host: 203.0.113.1 }
