# promtool test rules taa.test.yml: each alert is silent while all is well, and fires in its story.
rule_files: [taa.rules.yml]
evaluation_interval: 1m
tests:
  - name: three healthy nodes, and a TSA that was stopped by an order
    interval: 1m
    input_series:
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x120' }
      - { series: 'taa_storage_backup_failed{job="taa",instance="tokyo",kind="local"}', values: '0x120' }
      - {
          series: 'taa_storage_backup_age_seconds{job="taa",instance="tokyo",kind="local"}',
          values: '90000+60x120',
        }
      - { series: 'taa_node_waiting_orders{job="taa",instance="tokyo"}', values: '0x120' }
      - {
          series: 'taa_node_oldest_waiting_notice_age_seconds{job="taa",instance="tokyo"}',
          values: '300x120',
        }
      - { series: 'taa_compliance_rows{job="taa",instance="tokyo",colour="red"}', values: '0x120' }
      - { series: 'taa_compliance_rows{job="taa",instance="tokyo",colour="amber"}', values: '1x120' }
      - { series: 'taa_raft_has_leader{job="taa",instance="tokyo"}', values: '1x120' }
      - { series: 'taa_raft_role{job="taa",instance="tokyo",role="leader"}', values: '1x120' }
      - { series: 'taa_clock_state{job="taa",instance="tokyo",state="synchronised"}', values: '1x120' }
      - { series: 'taa_clock_state{job="taa",instance="tokyo",state="holdover"}', values: '0x120' }
      - { series: 'taa_clock_uncertainty_seconds{job="taa",instance="tokyo"}', values: '0.002x120' }
      - { series: 'taa_clock_holdover_left_seconds{job="taa",instance="tokyo"}', values: '4800x120' }
      - { series: 'taa_clock_reference_age_seconds{job="taa",instance="tokyo"}', values: '240x120' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="tokyo",limit="alarm"}', values: '0.01x120' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="tokyo",limit="stop"}', values: '0.05x120' }
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="tokyo",peer="other",verdict="agree"}',
          values: '1x120',
        }
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="tokyo",peer="other",verdict="disagree"}',
          values: '0x120',
        }
      - { series: 'taa_clock_leap_table_left_days{job="taa",instance="tokyo"}', values: '200x120' }
      - {
          series: 'taa_node_certificate_left_days{job="taa",instance="tokyo",certificate="tls"}',
          values: '400x120',
        }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="certified"}', values: '9x120' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="expired"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="closed"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="failed"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="stopped"}', values: '1x120' }
      - {
          series: 'taa_storage_data_directory_free_bytes{job="taa",instance="tokyo"}',
          values: '50000000000x120',
        }
      - {
          series: 'taa_storage_data_directory_size_bytes{job="taa",instance="tokyo"}',
          values: '200000000000x120',
        }
      - { series: 'up{job="taa",instance="osaka"}', values: '1x120' }
      - { series: 'taa_raft_has_leader{job="taa",instance="osaka"}', values: '1x120' }
      - { series: 'taa_raft_role{job="taa",instance="osaka",role="leader"}', values: '0x120' }
      - { series: 'taa_clock_state{job="taa",instance="osaka",state="synchronised"}', values: '1x120' }
      - { series: 'taa_clock_state{job="taa",instance="osaka",state="holdover"}', values: '0x120' }
      - { series: 'taa_clock_uncertainty_seconds{job="taa",instance="osaka"}', values: '0.002x120' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="osaka",limit="alarm"}', values: '0.01x120' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="osaka",limit="stop"}', values: '0.05x120' }
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="osaka",peer="other",verdict="agree"}',
          values: '1x120',
        }
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="osaka",peer="other",verdict="disagree"}',
          values: '0x120',
        }
      - { series: 'taa_clock_leap_table_left_days{job="taa",instance="osaka"}', values: '200x120' }
      - {
          series: 'taa_node_certificate_left_days{job="taa",instance="osaka",certificate="tls"}',
          values: '400x120',
        }
      - { series: 'taa_audit_devices{job="taa",instance="osaka",state="certified"}', values: '9x120' }
      - { series: 'taa_audit_devices{job="taa",instance="osaka",state="expired"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="osaka",state="closed"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="osaka",state="failed"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="osaka",state="stopped"}', values: '1x120' }
      - {
          series: 'taa_storage_data_directory_free_bytes{job="taa",instance="osaka"}',
          values: '50000000000x120',
        }
      - {
          series: 'taa_storage_data_directory_size_bytes{job="taa",instance="osaka"}',
          values: '200000000000x120',
        }
      - { series: 'up{job="taa",instance="fukuoka"}', values: '1x120' }
      - { series: 'taa_raft_has_leader{job="taa",instance="fukuoka"}', values: '1x120' }
      - { series: 'taa_raft_role{job="taa",instance="fukuoka",role="leader"}', values: '0x120' }
      - { series: 'taa_clock_state{job="taa",instance="fukuoka",state="synchronised"}', values: '1x120' }
      - { series: 'taa_clock_state{job="taa",instance="fukuoka",state="holdover"}', values: '0x120' }
      - { series: 'taa_clock_uncertainty_seconds{job="taa",instance="fukuoka"}', values: '0.002x120' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="fukuoka",limit="alarm"}', values: '0.01x120' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="fukuoka",limit="stop"}', values: '0.05x120' }
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="fukuoka",peer="other",verdict="agree"}',
          values: '1x120',
        }
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="fukuoka",peer="other",verdict="disagree"}',
          values: '0x120',
        }
      - { series: 'taa_clock_leap_table_left_days{job="taa",instance="fukuoka"}', values: '200x120' }
      - {
          series: 'taa_node_certificate_left_days{job="taa",instance="fukuoka",certificate="tls"}',
          values: '400x120',
        }
      - { series: 'taa_audit_devices{job="taa",instance="fukuoka",state="certified"}', values: '9x120' }
      - { series: 'taa_audit_devices{job="taa",instance="fukuoka",state="expired"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="fukuoka",state="closed"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="fukuoka",state="failed"}', values: '0x120' }
      - { series: 'taa_audit_devices{job="taa",instance="fukuoka",state="stopped"}', values: '1x120' }
      - {
          series: 'taa_storage_data_directory_free_bytes{job="taa",instance="fukuoka"}',
          values: '50000000000x120',
        }
      - {
          series: 'taa_storage_data_directory_size_bytes{job="taa",instance="fukuoka"}',
          values: '200000000000x120',
        }
      - { series: 'taa_audit_public_devices{job="taa"}', values: '1x120' }
      - { series: 'taa_coverage_published_timestamp_seconds{job="coverage-taa"}', values: '0x120' }
      - { series: 'taa_coverage_overdue_devices{job="coverage-taa"}', values: '0x120' }
      - { series: 'taa_audit_public_devices{job="taa-private"}', values: '0x120' }
    alert_rule_test:
      - { eval_time: 2h, alertname: TaaPublicEvidenceStale, exp_alerts: [] }
      - { alertname: TaaNotWatched, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNoBackup, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaMixedVersions, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaDeviceFillsLedger, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaUnitRevoked, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNodeDown, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNodeRestartsOften, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaFaultRecurs, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNoLeader, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaServiceLost, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaOneMoreLossStopsService, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNotPublished, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaSignerUnavailable, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNodeImpaired, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaClockDoesNotServe, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaClockInHoldover, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaHoldoverRunsOut, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaClockBeyondAlarmLimit, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaClockNearStopLimit, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaClocksContradict, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaLeapTableEnds, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaLinkBroken, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNodeStalled, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaCheckFails, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaFindingStands, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaIndexIncomplete, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaMembersContradict, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaTsaWithoutCertificate, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaTsaClosed, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaTsaAccessCertificateEnds, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaTsaAccessCertificateExpired, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaFilesNotInUse, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaTokenAuditsFail, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaAnchorOverdue, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaCertificateEnds, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaCertificateEndsSoon, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaExpiryDue, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaExpiryUrgent, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaDiskNearlyFull, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaStorageDamaged, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaScrubOverdue, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaBackupFailed, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaBackupOverdue, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaOrderWaits, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNoticeWaits, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNoticesBlocked, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaNoticeRefused, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaCriteriaNotMet, eval_time: 2h, exp_alerts: [] }
      - { alertname: TaaEntryDue, eval_time: 2h, exp_alerts: [] }

  - name: certificates of people end soon, and a cap is reached
    interval: 1m
    input_series:
      - series: 'taa_compliance_expiry_entries{job="taa",instance="tokyo",kind="person",urgency="soon"}'
        values: '3x90'
      - series: 'taa_compliance_expiry_entries{job="taa",instance="osaka",kind="person",urgency="soon"}'
        values: '3x90'
      - series: 'taa_compliance_expiry_entries{job="taa",instance="tokyo",kind="tsa",urgency="ok"}'
        values: '9x90'
      - series: 'taa_compliance_expiry_entries{job="taa",instance="tokyo",kind="tsa",urgency="urgent"}'
        values: '0x90'
      - series: 'taa_compliance_expiry_entries{job="taa",instance="tokyo",kind="cap",urgency="over"}'
        values: '1x90'
    alert_rule_test:
      - alertname: TaaExpiryDue
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, kind: person, severity: warning }
            exp_annotations:
              summary: 'Entries of the kind person end or fill up soon. taactl expiry says what to do.'
              runbook: docs/reference/findings.md#expiry
      - alertname: TaaExpiryUrgent
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, kind: cap, severity: critical }
            exp_annotations:
              summary: 'Entries of the kind cap are at or near their end. Run taactl expiry now.'
              runbook: docs/reference/findings.md#expiry

  - name: Prometheus was given no node
    interval: 1m
    input_series:
      - { series: 'up{job="other",instance="x"}', values: '1x20' }
    alert_rule_test:
      - alertname: TaaNotWatched
        eval_time: 10m
        exp_alerts:
          - exp_labels: { severity: warning }
            exp_annotations:
              summary: 'Prometheus watches no node of a TAA cluster. Its configuration needs a job whose name begins with taa.'
              runbook: docs/reference/findings.md#other-codes-and-alerts

  - name: one node is lost, and one of the two others would be one too many
    interval: 1m
    input_series:
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x20' }
      - { series: 'up{job="taa",instance="osaka"}', values: '1x5 0x15' }
      - { series: 'taa_raft_has_leader{job="taa",instance="tokyo"}', values: '1x20' }
      - { series: 'taa_raft_critical_site{job="taa",instance="tokyo",site="fukuoka"}', values: '_x5 1x15' }
    alert_rule_test:
      - { alertname: TaaNodeDown, eval_time: 7m, exp_alerts: [] }
      - alertname: TaaNodeDown
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, severity: warning }
            exp_annotations:
              summary: 'osaka does not answer. Start it, or repair its power or network.'
              runbook: docs/reference/findings.md#the-cluster
      - alertname: TaaOneMoreLossStopsService
        eval_time: 12m
        exp_alerts:
          - exp_labels: { job: taa, site: fukuoka, severity: critical }
            exp_annotations:
              summary: 'A node, clock or link does not work, so the service now depends on fukuoka. Run taactl doctor to see what to repair.'
              runbook: docs/reference/findings.md#the-cluster
      - { alertname: TaaNoLeader, eval_time: 10m, exp_alerts: [] }

  - name: for five minutes and a scrape, osaka shows all that a rebooting, hanging or cut-off node can, and nobody is woken
    interval: 1m
    input_series:
      - { series: 'taa_node_impairments{job="taa",instance="tokyo"}', values: '0x30' }
      - { series: 'taa_raft_has_leader{job="taa",instance="tokyo"}', values: '1x30' }
      - { series: 'taa_raft_has_leader{job="taa",instance="osaka"}', values: '1x9 0x5 1x14' }
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x30' }
      - { series: 'up{job="taa",instance="osaka"}', values: '1x9 0x5 1x14' }
      - { series: 'process_start_time_seconds{job="taa",instance="osaka"}', values: '-9000x9 600x20' }
      - {
          series: 'taa_raft_critical_site{job="taa",instance="tokyo",site="fukuoka"}',
          values: '_x10 1x5 stale',
        }
      - {
          series: 'taa_link_broken{job="taa",instance="tokyo",from="osaka",to="tokyo"}',
          values: '_x10 1x5 stale',
        }
      - {
          series: 'taa_node_impairment{job="taa",instance="osaka",reason="DISK_STALLED"}',
          values: '_x10 1x5 stale',
        }
      - {
          series: 'taa_node_impairment{job="taa",instance="osaka",reason="NOT_PUBLISHED"}',
          values: '_x10 1x5 stale',
        }
      - {
          series: 'taa_clock_uncertainty_seconds{job="taa",instance="osaka"}',
          values: '0.01x9 0.09x5 0.01x14',
        }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="osaka",limit="stop"}', values: '0.1x30' }
      - { series: 'taa_clock_state{job="taa",instance="osaka",state="holdover"}', values: '0x9 1x5 0x14' }
      - {
          series: 'taa_clock_holdover_left_seconds{job="taa",instance="osaka"}',
          values: '4800x9 200x5 4800x14',
        }
      - { series: 'taa_clock_reference_age_seconds{job="taa",instance="osaka"}', values: '240x30' }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing",severity="critical"}[30m])
        eval_time: 30m
        exp_samples: []

  - name: the disk of one node hangs for good, beside a healthy node
    interval: 1m
    input_series:
      - { series: 'taa_node_impairments{job="taa",instance="tokyo"}', values: '0x20' }
      - { series: 'taa_node_impairment{job="taa",instance="osaka",reason="DISK_STALLED"}', values: '1x20' }
    alert_rule_test:
      - alertname: TaaNodeStalled
        eval_time: 7m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, reason: DISK_STALLED, severity: critical }
            exp_annotations:
              summary: 'The work of osaka does not advance (DISK_STALLED). Run taactl doctor.'
              runbook: docs/reference/findings.md#disks

  - name: osaka crashes every five minutes, while tokyo is upgraded, rebooted and taken back
    interval: 1m
    input_series:
      - series: 'process_start_time_seconds{job="taa",instance="osaka"}'
        values: '0x3 stale 300x3 stale 600x3 stale 900x3 stale 1200x3 stale'
      - series: 'process_start_time_seconds{job="taa",instance="tokyo"}'
        values: '0x3 stale 300x3 stale 600x3 stale 900x9'
    alert_rule_test:
      - alertname: TaaNodeRestartsOften
        eval_time: 24m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, severity: warning }
            exp_annotations:
              summary: 'osaka has restarted 4 times within an hour. journalctl -u taad there says why it ended.'
              runbook: docs/reference/findings.md#the-cluster

  - name: the nodes do not reach each other
    interval: 1m
    input_series:
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x20' }
      - { series: 'taa_raft_has_leader{job="taa",instance="tokyo"}', values: '1x5 0x15' }
      - { series: 'taa_raft_has_leader{job="taa",instance="osaka"}', values: '0x20' }
    alert_rule_test:
      - { alertname: TaaNoLeader, eval_time: 4m, exp_alerts: [] }
      - alertname: TaaNoLeader
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: taa, severity: critical }
            exp_annotations:
              summary: 'The cluster taa has no leader: nothing is certified. Bring back any node or link.'
              runbook: docs/reference/findings.md#the-cluster

  - name: every node is down
    interval: 1m
    input_series:
      - { series: 'up{job="taa",instance="tokyo"}', values: '0x20' }
      - { series: 'up{job="taa",instance="osaka"}', values: '0x20' }
    alert_rule_test:
      - alertname: TaaNoLeader
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: taa, severity: critical }
            exp_annotations:
              summary: 'The cluster taa has no leader: nothing is certified. Bring back any node or link.'
              runbook: docs/reference/findings.md#the-cluster

  - name: too few nodes sign the log, and one lacks records
    interval: 1m
    input_series:
      - { series: 'taa_node_impairment{job="taa",instance="tokyo",reason="NOT_PUBLISHED"}', values: '1x20' }
      - { series: 'taa_node_impairment{job="taa",instance="tokyo",reason="CATCHING_UP"}', values: '1x20' }
    alert_rule_test:
      - alertname: TaaNotPublished
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: taa, severity: critical }
            exp_annotations:
              summary: 'The cluster taa publishes nothing, so no audit ends. Too few nodes sign its log. Run taactl doctor to see which ones.'
              runbook: docs/reference/findings.md#the-cluster
      - { alertname: TaaNodeImpaired, eval_time: 5m, exp_alerts: [] }
      - alertname: TaaNodeImpaired
        eval_time: 15m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, reason: CATCHING_UP, severity: warning }
            exp_annotations:
              summary: 'tokyo does not do all of its work: CATCHING_UP.'
              runbook: docs/guides/troubleshooting.md#findings

  - name: a disk hangs, NTP keys cannot be read, and an index is rebuilt
    interval: 1m
    input_series:
      - { series: 'taa_node_impairment{job="taa",instance="tokyo",reason="DISK_STALLED"}', values: '1x20' }
      - {
          series: 'taa_node_alarm_age_seconds{job="taa",instance="osaka",code="NTP_FAILED"}',
          values: '90000+60x20',
        }
      - { series: 'taa_storage_unindexed_records{job="taa",instance="osaka"}', values: '900000-1000x20' }
      - { series: 'taa_storage_unindexed_records{job="taa",instance="tokyo"}', values: '0x20' }
    alert_rule_test:
      - alertname: TaaNodeStalled
        eval_time: 2m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, reason: DISK_STALLED, severity: critical }
            exp_annotations:
              summary: 'The work of tokyo does not advance (DISK_STALLED). Run taactl doctor.'
              runbook: docs/reference/findings.md#disks
      - alertname: TaaCheckFails
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, code: NTP_FAILED, severity: warning }
            exp_annotations:
              summary: 'osaka reports NTP_FAILED. taactl status says what to do.'
              runbook: docs/reference/findings.md#disks
      - alertname: TaaIndexIncomplete
        eval_time: 11m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, severity: warning }
            exp_annotations:
              summary: 'osaka answers no queries about past audits until its index is built. Upgrade no other node.'
              runbook: docs/reference/findings.md#service

  - name: a token is unplugged for a minute, and later for good
    interval: 1m
    input_series:
      - { series: 'taa_node_signer_available{job="taa",instance="tokyo",key="log"}', values: '1 0 1x8 0x10' }
    alert_rule_test:
      - { alertname: TaaSignerUnavailable, eval_time: 5m, exp_alerts: [] }
      - alertname: TaaSignerUnavailable
        eval_time: 18m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, key: log, severity: warning }
            exp_annotations:
              summary: 'The log key of tokyo does not sign on its token; taactl status says why.'
              runbook: docs/reference/findings.md#signing-keys

  - name: half of a holdover of 80 minutes is spent, and then half of one of 72 hours
    interval: 1m
    input_series:
      - { series: 'taa_clock_state{job="taa",instance="tokyo",state="holdover"}', values: '0x11 1x67 0x9' }
      - { series: 'taa_clock_holdover_left_seconds{job="taa",instance="tokyo"}', values: '4800-60x80 0x8' }
      - { series: 'taa_clock_reference_age_seconds{job="taa",instance="tokyo"}', values: '0+60x89' }
      - { series: 'taa_clock_state{job="taa",instance="osaka",state="holdover"}', values: '1x89' }
      - { series: 'taa_clock_holdover_left_seconds{job="taa",instance="osaka"}', values: '133200-60x89' }
      - { series: 'taa_clock_reference_age_seconds{job="taa",instance="osaka"}', values: '126000+60x89' }
    alert_rule_test:
      - { alertname: TaaHoldoverRunsOut, eval_time: 39m, exp_alerts: [] }
      - alertname: TaaHoldoverRunsOut
        eval_time: 42m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, severity: critical }
            exp_annotations:
              summary: 'The clock of tokyo stops in 38m 0s unless its reference answers again. To gain time, raise taaStop before it stops.'
              runbook: docs/guides/time-sources.md#when-nict-is-silent
      - alertname: TaaHoldoverRunsOut
        eval_time: 85m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, severity: critical }
            exp_annotations:
              summary: 'The clock of osaka stops in 1d 11h 35m 0s unless its reference answers again. To gain time, raise taaStop before it stops.'
              runbook: docs/guides/time-sources.md#when-nict-is-silent

  - name: a clock loses its reference, until it does not serve any more
    interval: 1m
    input_series:
      - { series: 'taa_clock_state{job="taa",instance="tokyo",state="holdover"}', values: '0x5 1x54 0x20' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="tokyo",limit="alarm"}', values: '0.01x80' }
      - { series: 'taa_clock_limit_seconds{job="taa",instance="tokyo",limit="stop"}', values: '0.05x80' }
      - {
          series: 'taa_clock_uncertainty_seconds{job="taa",instance="tokyo"}',
          values: '0.002x5 0.003+0.001x74',
        }
      - {
          series: 'taa_node_impairment{job="taa",instance="tokyo",reason="CLOCK_OUT_OF_TOLERANCE"}',
          values: '_x59 1x20',
        }
    alert_rule_test:
      - { alertname: TaaClockInHoldover, eval_time: 15m, exp_alerts: [] }
      - alertname: TaaClockInHoldover
        eval_time: 17m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, state: holdover, severity: warning }
            exp_annotations:
              summary: 'The clock of tokyo is in holdover: it hears no reference, or only over a long way, and becomes less certain. taactl clock status says how long it lasts; raise taaStop before it stops.'
              runbook: docs/guides/time-sources.md#when-nict-is-silent
      - { alertname: TaaClockBeyondAlarmLimit, eval_time: 21m, exp_alerts: [] }
      - alertname: TaaClockBeyondAlarmLimit
        eval_time: 28m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, severity: warning }
            exp_annotations:
              summary: 'The clock of tokyo is only certain to 25ms, the alarm limit of the policy. taactl clock status says how long it lasts.'
              runbook: docs/reference/findings.md#clocks
      - { alertname: TaaClockNearStopLimit, eval_time: 40m, exp_alerts: [] }
      - alertname: TaaClockNearStopLimit
        eval_time: 48m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, severity: critical }
            exp_annotations:
              summary: 'The uncertainty of the clock of tokyo is at 90% of the limit beyond which it measures nothing. To gain time, raise taaStop before the clock stops.'
              runbook: docs/reference/findings.md#clocks
      - alertname: TaaClockDoesNotServe
        eval_time: 70m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, reason: CLOCK_OUT_OF_TOLERANCE, severity: warning }
            exp_annotations:
              summary: 'The clock of tokyo does not serve (CLOCK_OUT_OF_TOLERANCE): the node measures nothing. taactl clock status says whether it recovers by itself.'
              runbook: docs/guides/troubleshooting.md#the-clock

  - name: two clocks contradict each other, and a node writes what another one never measured
    interval: 1m
    input_series:
      - {
          series: 'taa_clock_peer_verdict{job="taa",instance="tokyo",peer="osaka",verdict="disagree"}',
          values: '0x5 1x15',
        }
      - {
          series: 'taa_node_alarm_age_seconds{job="taa",instance="tokyo",code="FORGED_MEASUREMENT"}',
          values: '80000+60x150',
        }
      - {
          series: 'taa_node_alarm_age_seconds{job="taa",instance="tokyo",code="SPOOL_FAILED"}',
          values: '80000+60x150',
        }
    alert_rule_test:
      - alertname: TaaClocksContradict
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, peer: osaka, verdict: disagree, severity: warning }
            exp_annotations:
              summary: 'The clocks of tokyo and osaka contradict each other. Compare their references.'
              runbook: docs/reference/findings.md#clocks
      - alertname: TaaMembersContradict
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, code: FORGED_MEASUREMENT, severity: critical }
            exp_annotations:
              summary: 'tokyo saw a member break the rules (FORGED_MEASUREMENT). Its journal says which one.'
              runbook: docs/reference/findings.md#the-cluster
      - { alertname: TaaMembersContradict, eval_time: 2h, exp_alerts: [] }

  - name: a cluster with two sites depends on both by design
    interval: 1m
    input_series:
      - { series: 'taa_raft_critical_site{job="taa",instance="tokyo",site="osaka"}', values: '1x10' }
      - {
          series: 'taa_raft_critical_site_by_design{job="taa",instance="tokyo",site="osaka"}',
          values: '1x10',
        }
    alert_rule_test:
      - { alertname: TaaOneMoreLossStopsService, eval_time: 5m, exp_alerts: [] }

  - name: one node could not start again, one has only a note, and a short finding passes
    interval: 1m
    input_series:
      - {
          series: 'taa_node_findings{job="taa",instance="tokyo",code="START_BLOCKED",level="problem"}',
          values: '1x20',
        }
      - { series: 'taa_node_findings{job="taa",instance="osaka",code="clock",level="note"}', values: '1x20' }
      - {
          series: 'taa_node_findings{job="taa",instance="osaka",code="backup",level="problem"}',
          values: '1x20',
        }
      - {
          series: 'taa_node_findings{job="taa",instance="osaka",code="NODE_REPORT",level="problem"}',
          values: '1x5 stale',
        }
    alert_rule_test:
      - alertname: TaaFindingStands
        eval_time: 16m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, code: START_BLOCKED, level: problem, severity: warning }
            exp_annotations:
              summary: 'tokyo has a finding (START_BLOCKED). taactl doctor gives its cause and remedy.'
              runbook: docs/guides/troubleshooting.md#findings

  - name: the lease of two TSAs has run out; a follower does not know the newest audits
    interval: 1m
    input_series:
      - { series: 'taa_raft_role{job="taa",instance="tokyo",role="leader"}', values: '1x20' }
      - { series: 'taa_raft_role{job="taa",instance="osaka",role="leader"}', values: '0x20' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="expired"}', values: '2x20' }
      - { series: 'taa_audit_devices{job="taa",instance="osaka",state="expired"}', values: '7x20' }
      - { series: 'taa_audit_shut_down_devices{job="taa",instance="tokyo"}', values: '0x20' }
    alert_rule_test:
      - alertname: TaaTsaWithoutCertificate
        eval_time: 10m
        exp_alerts:
          - exp_labels: { job: taa, state: expired, severity: warning }
            exp_annotations:
              summary: 'TSAs of taa without a certificate in force, which may not issue: 2 (expired). Run taactl doctor.'
              runbook: docs/reference/findings.md#tsas

  - name: a link between two followers is broken
    interval: 1m
    input_series:
      - { series: 'taa_link_broken{job="taa",instance="tokyo",from="osaka",to="fukuoka"}', values: '1x10' }
    alert_rule_test:
      - { eval_time: 0m, alertname: TaaLinkBroken, exp_alerts: [] }
      - eval_time: 7m
        alertname: TaaLinkBroken
        exp_alerts:
          - exp_labels: { severity: critical, job: taa, from: osaka, to: fukuoka }
            exp_annotations:
              summary: 'Log entries cannot travel from osaka to fukuoka. Run taactl doctor to see what passes.'
              runbook: docs/reference/findings.md#links
  - name: one site cannot reach a TSA, another saw a wrong signer once; a single timeout is no alert
    interval: 1m
    input_series:
      - {
          series: 'taa_audit_by_token_total{job="taa",instance="tokyo",outcome="TSA_UNREACHABLE"}',
          values: '0+1x20',
        }
      - {
          series: 'taa_audit_by_token_total{job="taa",instance="osaka",outcome="TSA_WRONG_SIGNER"}',
          values: '0x10 1x10',
        }
      - {
          series: 'taa_audit_by_token_total{job="taa",instance="osaka",outcome="TSA_TIMEOUT"}',
          values: '0x10 1x10',
        }
    alert_rule_test:
      - alertname: TaaTokenAuditsFail
        eval_time: 20m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, outcome: TSA_UNREACHABLE, severity: warning }
            exp_annotations:
              summary: 'tokyo got no usable token from a TSA within the last hour (TSA_UNREACHABLE). Its journal says from which one.'
              runbook: docs/reference/findings.md#service
          - exp_labels: { job: taa, instance: osaka, outcome: TSA_WRONG_SIGNER, severity: warning }
            exp_annotations:
              summary: 'osaka got no usable token from a TSA within the last hour (TSA_WRONG_SIGNER). Its journal says from which one.'
              runbook: docs/reference/findings.md#service

  - name: an outside service stays down
    interval: 1m
    input_series:
      - { series: 'taa_node_anchors_overdue{job="taa",instance="tokyo"}', values: '1x10' }
    alert_rule_test:
      - alertname: TaaAnchorOverdue
        eval_time: 5m
        exp_alerts:
          - exp_labels: { job: taa, severity: warning }
            exp_annotations:
              summary: 'Outside services that have not time-stamped a checkpoint of taa for 30 hours: 1. After 48 hours, tokens lose their outside date. Run taactl doctor.'
              runbook: docs/reference/findings.md#service

  - name: what ends, and what is full
    interval: 1m
    input_series:
      - { series: 'taa_clock_leap_table_left_days{job="taa",instance="tokyo"}', values: '59x90' }
      - {
          series: 'taa_node_certificate_left_days{job="taa",instance="tokyo",certificate="tls"}',
          values: '59x90',
        }
      - {
          series: 'taa_node_certificate_left_days{job="taa",instance="tokyo",certificate="issuing"}',
          values: '29x90',
        }
      - {
          series: 'taa_storage_data_directory_free_bytes{job="taa",instance="tokyo"}',
          values: '5368709120x90',
        }
      - {
          series: 'taa_storage_data_directory_size_bytes{job="taa",instance="tokyo"}',
          values: '107374182400x90',
        }
      - {
          series: 'taa_storage_data_directory_free_bytes{job="taa",instance="osaka"}',
          values: '3221225472x90',
        }
      - {
          series: 'taa_storage_data_directory_size_bytes{job="taa",instance="osaka"}',
          values: '10737418240x90',
        }
    alert_rule_test:
      - alertname: TaaLeapTableEnds
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, severity: warning }
            exp_annotations:
              summary: 'The leap-seconds.list of tokyo ends in 59 days. Approve a new one.'
              runbook: docs/reference/findings.md#clocks
      - alertname: TaaCertificateEnds
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, certificate: tls, severity: warning }
            exp_annotations:
              summary: 'The tls certificate of tokyo ends in 59 days. Renew it.'
              runbook: docs/reference/findings.md#expiry
      - alertname: TaaCertificateEndsSoon
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, instance: tokyo, certificate: issuing, severity: critical }
            exp_annotations:
              summary: 'The issuing certificate of tokyo ends in 29 days. Renew it now.'
              runbook: docs/reference/findings.md#expiry
      - alertname: TaaDiskNearlyFull
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, instance: osaka, severity: critical }
            exp_annotations:
              summary: 'Only 3GiB are free for the data of osaka. Enlarge the volume, because a node that cannot write exits. The disks of the other nodes fill alike.'
              runbook: docs/reference/findings.md#disks
          - exp_labels: { job: taa, instance: tokyo, severity: critical }
            exp_annotations:
              summary: 'Only 5GiB are free for the data of tokyo. Enlarge the volume, because a node that cannot write exits. The disks of the other nodes fill alike.'
              runbook: docs/reference/findings.md#disks

  - name: an order waits for a second signature
    interval: 1m
    input_series:
      - { series: 'taa_node_waiting_orders{job="taa",instance="tokyo"}', values: '1x90' }
    alert_rule_test:
      - { alertname: TaaOrderWaits, eval_time: 50m, exp_alerts: [] }
      - alertname: TaaOrderWaits
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, severity: warning }
            exp_annotations:
              summary: 'Orders of taa that wait for another signature: 1. See taactl approval list.'
              runbook: docs/reference/findings.md#other-codes-and-alerts

  - name: the paper of a building has expired
    interval: 1m
    input_series:
      - { series: 'taa_compliance_rows{job="taa",instance="tokyo",colour="red"}', values: '1x90' }
      - { series: 'taa_compliance_rows{job="taa",instance="tokyo",colour="amber"}', values: '5x90' }
      - series: 'taa_compliance_due_entry{job="taa",instance="tokyo",entry="7",kind="fire-alarm",responsible="facilities",colour="red"}'
        values: '1x90'
    alert_rule_test:
      - alertname: TaaCriteriaNotMet
        eval_time: 80m
        exp_alerts:
          - exp_labels: { job: taa, severity: warning }
            exp_annotations:
              summary: 'Criteria for which taa has no evidence: 1. See taactl compliance status.'
              runbook: docs/reference/findings.md#service
      - alertname: TaaEntryDue
        eval_time: 80m
        exp_alerts:
          - exp_labels:
              {
                job: taa,
                severity: warning,
                entry: '7',
                kind: fire-alarm,
                responsible: facilities,
                colour: red,
              }
            exp_annotations:
              summary: 'Entry 7 of the register (fire-alarm) is red. See taactl register show 7.'
              runbook: docs/reference/findings.md#service

  - name: the mail account is rejected for two hours, and then one address is refused
    interval: 1m
    input_series:
      - {
          series: 'taa_node_oldest_waiting_notice_age_seconds{job="taa",instance="tokyo"}',
          values: '0+60x120 0x30',
        }
      - {
          series: 'taa_node_oldest_waiting_notice_age_seconds{job="taa",instance="osaka"}',
          values: '0+60x120 0x30',
        }
      - {
          series: 'taa_node_alarm_age_seconds{job="taa",instance="tokyo",code="NOTICES_WAIT"}',
          values: '0+60x120 stale',
        }
      - {
          series: 'taa_node_alarm_age_seconds{job="taa",instance="tokyo",code="NOTICE_REFUSED"}',
          values: '_x121 0+60x30',
        }
    alert_rule_test:
      - { eval_time: 1h, alertname: TaaNoticeWaits, exp_alerts: [] }
      - eval_time: 10m
        alertname: TaaNoticesBlocked
        exp_alerts:
          - exp_labels: { severity: warning, job: taa, instance: tokyo, code: NOTICES_WAIT }
            exp_annotations:
              summary: tokyo cannot send notices until somebody acts. taactl status says why.
              runbook: docs/reference/findings.md#service
      - eval_time: 90m
        alertname: TaaNoticeWaits
        exp_alerts:
          - exp_labels: { severity: warning, job: taa }
            exp_annotations:
              summary: A notice of taa has not reached a subscriber for 1h 30m 0s. taactl status says why.
              runbook: docs/reference/findings.md#service
      - { eval_time: 130m, alertname: TaaNoticeWaits, exp_alerts: [] }
      - { eval_time: 130m, alertname: TaaNoticesBlocked, exp_alerts: [] }
      - eval_time: 130m
        alertname: TaaNoticeRefused
        exp_alerts:
          - exp_labels: { severity: warning, job: taa, instance: tokyo, code: NOTICE_REFUSED }
            exp_annotations:
              summary: A contact of a subscriber has refused a notice. The journal of tokyo says which one.
              runbook: docs/reference/findings.md#service

  - name: damage is found, and a scrub does not end
    interval: 1m
    input_series:
      - { series: 'taa_storage_damage_age_seconds{job="taa",instance="tokyo"}', values: '0+60x10' }
      - { series: 'taa_storage_damage_age_seconds{job="taa",instance="osaka"}', values: '90000+60x10' }
      - { series: 'taa_storage_scrub_age_seconds{job="taa",instance="tokyo"}', values: '2900000+60x10' }
      - { series: 'taa_storage_scrub_age_seconds{job="taa",instance="osaka"}', values: '90000+60x10' }
    alert_rule_test:
      - eval_time: 5m
        alertname: TaaStorageDamaged
        exp_alerts:
          - exp_labels: { severity: warning, job: taa, instance: tokyo }
            exp_annotations:
              summary: tokyo has found damage in its stored data. Check its disk; taactl status says whether the repair is done.
              runbook: docs/guides/troubleshooting.md#damaged-data
      - eval_time: 5m
        alertname: TaaScrubOverdue
        exp_alerts:
          - exp_labels: { severity: warning, job: taa, instance: tokyo }
            exp_annotations:
              summary: tokyo has not finished the monthly reading of its stored data. Look at taactl status and its journal.
              runbook: docs/guides/troubleshooting.md#damaged-data

  - name: an off-site backup fails until it is repaired, and the timer of another site is off
    interval: 1m
    input_series:
      - {
          series: 'taa_storage_backup_failed{job="taa",instance="tokyo",kind="offsite"}',
          values: '1x10 0x10',
        }
      - {
          series: 'taa_storage_backup_age_seconds{job="taa",instance="osaka",kind="local"}',
          values: '172200+60x20',
        }
    alert_rule_test:
      - eval_time: 8m
        alertname: TaaBackupFailed
        exp_alerts:
          - exp_labels: { severity: warning, job: taa, instance: tokyo, kind: offsite }
            exp_annotations:
              summary: The last offsite backup of tokyo failed. taactl status says why.
              runbook: docs/reference/findings.md#backups
      - { eval_time: 12m, alertname: TaaBackupFailed, exp_alerts: [] }
      - { eval_time: 10m, alertname: TaaBackupOverdue, exp_alerts: [] }
      - eval_time: 18m
        alertname: TaaBackupOverdue
        exp_alerts:
          - exp_labels: { severity: warning, job: taa, instance: osaka, kind: local }
            exp_annotations:
              summary: The last local backup of osaka is more than two days old. Check taad-backup.timer there.
              runbook: docs/reference/findings.md#backups

  - name: a TSA floods the log for half an hour
    interval: 1m
    input_series:
      - series: 'taa_node_findings{job="taa",instance="tokyo",code="DEVICE_FILLS_LEDGER",level="problem"}'
        values: '1x30 stale'
    alert_rule_test:
      - { eval_time: 12m, alertname: TaaDeviceFillsLedger, exp_alerts: [] }
      - { eval_time: 20m, alertname: TaaFindingStands, exp_alerts: [] }
      - eval_time: 20m
        alertname: TaaDeviceFillsLedger
        exp_alerts:
          - exp_labels: { severity: warning, job: taa }
            exp_annotations:
              summary: A TSA fills the ledgers of taa. taactl doctor names the TSA, and the bytes that a year would take.
              runbook: docs/reference/findings.md#tsas

  - name: a CA revokes a time-stamping unit
    interval: 1m
    input_series:
      - series: 'taa_node_findings{job="taa",instance="tokyo",code="UNIT_REVOKED",level="problem"}'
        values: '1x30'
    alert_rule_test:
      - { eval_time: 20m, alertname: TaaFindingStands, exp_alerts: [] }
      - eval_time: 1m
        alertname: TaaUnitRevoked
        exp_alerts:
          - exp_labels: { severity: critical, job: taa }
            exp_annotations:
              summary: A CA has revoked a time-stamping unit of taa, whose key may be stolen. taactl doctor names the TSA.
              runbook: docs/reference/findings.md#tsas

  - name: a firewall cuts off every TSA for ten minutes
    interval: 1m
    input_series:
      - {
          series: 'taa_node_findings{job="taa",instance="tokyo",code="SERVICE_LOST",level="problem"}',
          values: '1x10 stale',
        }
      - {
          series: 'taa_node_findings{job="taa",instance="osaka",code="SERVICE_LOST",level="problem"}',
          values: '1x10 stale',
        }
    alert_rule_test:
      - eval_time: 1m
        alertname: TaaServiceLost
        exp_alerts:
          - exp_labels: { severity: critical, job: taa }
            exp_annotations:
              summary: Most TSAs of taa have lost their leases, and may not issue. Run taactl doctor.
              runbook: docs/guides/troubleshooting.md#the-tsas-are-not-served
      - { eval_time: 12m, alertname: TaaServiceLost, exp_alerts: [] }

  - name: a cluster never made a backup and was only half upgraded, and the only node with a backup of another cluster is down
    interval: 5m
    input_series:
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x80' }
      - { series: 'up{job="taa-2",instance="tokyo"}', values: '1x80' }
      - { series: 'up{job="taa-2",instance="osaka"}', values: '0x80' }
      - { series: 'taa_node_info{job="taa",instance="tokyo",version="0.7.0"}', values: '1x80' }
      - { series: 'taa_node_info{job="taa",instance="osaka",version="0.6.0"}', values: '1x80' }
      - { series: 'taa_node_info{job="taa-2",instance="tokyo",version="0.7.0"}', values: '1x80' }
      - { series: 'taa_node_info{job="taa-2",instance="fukuoka",version="0.7.0"}', values: '1x80' }
    alert_rule_test:
      - eval_time: 65m
        alertname: TaaNoBackup
        exp_alerts:
          - exp_labels: { severity: warning, job: taa }
            exp_annotations:
              summary: No node of taa has made a backup. Make one at each site, and enable taad-backup.timer.
              runbook: docs/reference/findings.md#backups
      - { eval_time: 5h, alertname: TaaMixedVersions, exp_alerts: [] }
      - eval_time: 6h5m
        alertname: TaaMixedVersions
        exp_alerts:
          - exp_labels: { severity: warning, job: taa }
            exp_annotations:
              summary: The nodes of taa run different programs. Finish the upgrade, one node at a time.
              runbook: docs/reference/findings.md#versions

  - name: public evidence that is old, lacks a day, or is not watched
    interval: 5m
    input_series:
      - { series: 'taa_audit_public_devices{job="taa"}', values: '1x120' }
      - { series: 'taa_coverage_published_timestamp_seconds{job="coverage-taa"}', values: '0+300x120' }
      - { series: 'taa_coverage_overdue_devices{job="coverage-taa"}', values: '0x120' }
      - { series: 'taa_audit_public_devices{job="taa-old"}', values: '1x120' }
      - { series: 'taa_coverage_published_timestamp_seconds{job="coverage-taa-old"}', values: '0x120' }
      - { series: 'taa_coverage_overdue_devices{job="coverage-taa-old"}', values: '0x120' }
      - { series: 'taa_audit_public_devices{job="taa-overdue"}', values: '1x120' }
      - {
          series: 'taa_coverage_published_timestamp_seconds{job="coverage-taa-overdue"}',
          values: '0+300x120',
        }
      - { series: 'taa_coverage_overdue_devices{job="coverage-taa-overdue"}', values: '1x120' }
      - { series: 'taa_audit_public_devices{job="taa-unwatched"}', values: '1x120' }
    alert_rule_test:
      - eval_time: 9h5m
        alertname: TaaPublicEvidenceStale
        exp_alerts:
          - exp_labels: { severity: warning, job: taa-old }
            exp_annotations:
              summary: The public evidence is out of date, or the job coverage-taa-old does not fetch its metrics.txt. Check taa-coverage.service and the web server.
              runbook: docs/reference/findings.md#other-codes-and-alerts
          - exp_labels: { severity: warning, job: taa-overdue }
            exp_annotations:
              summary: The public evidence is out of date, or the job coverage-taa-overdue does not fetch its metrics.txt. Check taa-coverage.service and the web server.
              runbook: docs/reference/findings.md#other-codes-and-alerts
          - exp_labels: { severity: warning, job: taa-unwatched }
            exp_annotations:
              summary: The public evidence is out of date, or the job coverage-taa-unwatched does not fetch its metrics.txt. Check taa-coverage.service and the web server.
              runbook: docs/reference/findings.md#other-codes-and-alerts

  - name: a link is broken for five minutes of every six, until it is repaired after an hour
    interval: 1m
    input_series:
      - series: 'taa_link_broken{job="taa",instance="tokyo",from="osaka",to="tokyo"}'
        values: '1x4 stale 1x4 stale 1x4 stale 1x4 stale 1x4 stale 1x4 stale 1x4 stale 1x4 stale 1x4 stale 1x4 stale'
    alert_rule_test:
      - { alertname: TaaLinkBroken, eval_time: 58m, exp_alerts: [] }
      - { alertname: TaaFaultRecurs, eval_time: 53m, exp_alerts: [] }
      - alertname: TaaFaultRecurs
        eval_time: 59m
        exp_alerts:
          - exp_labels: { job: taa, from: osaka, to: tokyo, fault: TaaLinkBroken, severity: warning }
            exp_annotations:
              summary: 'The fault that TaaLinkBroken watches comes and goes: it began 10 times in three hours. The labels say where; read the journals there.'
              runbook: docs/reference/findings.md#other-codes-and-alerts
      - { alertname: TaaFaultRecurs, eval_time: 90m, exp_alerts: [] }

  - name: a finding pauses once in each quarter of an hour, and a clock is in holdover for nine minutes of every ten
    interval: 1m
    input_series:
      - series: 'taa_node_findings{job="taa",instance="tokyo",code="DISK_STALLED",level="problem"}'
        values: '1x13 stale 1x13 stale 1x13 stale 1x13 stale 1x13 stale 1x13 stale 1x13 stale 1x13 stale 1x13 stale 1x13 stale'
      - series: 'taa_clock_state{job="taa",instance="osaka",state="holdover"}'
        values: '1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0 1x8 0'
    alert_rule_test:
      - alertname: TaaFaultRecurs
        eval_time: 145m
        exp_alerts:
          - exp_labels:
              {
                job: taa,
                instance: tokyo,
                code: DISK_STALLED,
                level: problem,
                fault: TaaFindingStands,
                severity: warning,
              }
            exp_annotations:
              summary: 'The fault that TaaFindingStands watches comes and goes: it began 10 times in three hours. The labels say where; read the journals there.'
              runbook: docs/reference/findings.md#other-codes-and-alerts
          - exp_labels:
              { job: taa, instance: osaka, state: holdover, fault: TaaClockInHoldover, severity: warning }
            exp_annotations:
              summary: 'The fault that TaaClockInHoldover watches comes and goes: it began 15 times in three hours. The labels say where; read the journals there.'
              runbook: docs/reference/findings.md#other-codes-and-alerts

  - name: the three nodes at other sites are each upgraded, rebooted and taken back, orders are approved, and a distant clock has short holdovers
    interval: 1m
    input_series:
      - series: 'taa_raft_critical_site{job="taa",instance="tokyo",site="tokyo"}'
        values: '1x4 stale _x4 1x4 stale _x4 1x4 stale _x4 1x4 stale _x4 1x4 stale _x4 1x4 stale _x4 1x4 stale _x4 1x4 stale _x4 1x4 stale _x4'
      - series: 'taa_node_waiting_orders{job="taa",instance="tokyo"}'
        values: '1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4 1x4 0x4'
      - series: 'taa_clock_state{job="taa",instance="osaka",state="holdover"}'
        values: '1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6 1x2 0x6'
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x120' }
      - {
          series: 'taa_storage_backup_age_seconds{job="taa",instance="tokyo",kind="local"}',
          values: '60x120',
        }
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing"}[2h])
        eval_time: 2h
        exp_samples: []

  - name: one scrape of osaka fails in each hour, and hides nothing that stands for hours
    interval: 1m
    input_series:
      - { series: 'up{job="taa",instance="tokyo"}', values: '1x420' }
      - { series: 'taa_node_info{job="taa",instance="tokyo",version="0.7.0"}', values: '1x420' }
      - series: 'up{job="taa",instance="osaka"}'
        values: '1x58 0 1x58 0 1x58 0 1x58 0 1x58 0 1x58 0 1x58 0'
      - series: 'taa_node_info{job="taa",instance="osaka",version="0.6.0"}'
        values: '1x58 stale 1x58 stale 1x58 stale 1x58 stale 1x58 stale 1x58 stale 1x58 stale'
      - series: 'taa_clock_leap_table_left_days{job="taa",instance="osaka"}'
        values: '50x58 stale 50x58 stale 50x58 stale 50x58 stale 50x58 stale 50x58 stale 50x58 stale'
      - series: 'taa_node_certificate_left_days{job="taa",instance="osaka",certificate="tls"}'
        values: '50x58 stale 50x58 stale 50x58 stale 50x58 stale 50x58 stale 50x58 stale 50x58 stale'
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 400m
        exp_samples:
          - { labels: '{alertname="TaaCertificateEnds"}', value: 1 }
          - { labels: '{alertname="TaaLeapTableEnds"}', value: 1 }
          - { labels: '{alertname="TaaMixedVersions"}', value: 1 }
          - { labels: '{alertname="TaaNoBackup"}', value: 1 }

  - name: eleven TSAs reboot in turn, and eleven scrapes of the public web server fail
    interval: 1m
    input_series:
      - { series: 'taa_raft_role{job="taa",instance="tokyo",role="leader"}', values: '1x130' }
      - series: 'taa_audit_devices{job="taa",instance="tokyo",state="expired"}'
        values: '0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x7 1x1 0x20'
      - { series: 'taa_audit_shut_down_devices{job="taa",instance="tokyo"}', values: '0x130' }
      - { series: 'taa_audit_public_devices{job="taa"}', values: '1x130' }
      - series: 'taa_coverage_published_timestamp_seconds{job="coverage-taa"}'
        values: '0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x20'
      - series: 'taa_coverage_overdue_devices{job="coverage-taa"}'
        values: '0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x8 stale 0x20'
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing",alertname!="TaaNotWatched"}[130m])
        eval_time: 130m
        exp_samples: []

  - name: a TSA is shut down in order; later another one vanishes, and a third fails its audits
    interval: 1m
    input_series:
      - { series: 'taa_raft_role{job="taa",instance="tokyo",role="leader"}', values: '1x90' }
      - { series: 'taa_raft_role{job="taa",instance="osaka",role="leader"}', values: '0x90' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="expired"}', values: '1x59 2x30' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="failed"}', values: '0x59 1x30' }
      - { series: 'taa_audit_shut_down_devices{job="taa",instance="tokyo"}', values: '1x90' }
      - { series: 'taa_audit_shut_down_devices{job="taa",instance="osaka"}', values: '2x90' }
    alert_rule_test:
      - { alertname: TaaTsaWithoutCertificate, eval_time: 59m, exp_alerts: [] }
      - alertname: TaaTsaWithoutCertificate
        eval_time: 70m
        exp_alerts:
          - exp_labels: { job: taa, state: expired, severity: warning }
            exp_annotations:
              summary: 'TSAs of taa without a certificate in force, which may not issue: 1 (expired). Run taactl doctor.'
              runbook: docs/reference/findings.md#tsas
          - exp_labels: { job: taa, state: failed, severity: warning }
            exp_annotations:
              summary: 'TSAs of taa without a certificate in force, which may not issue: 1 (failed). Run taactl doctor.'
              runbook: docs/reference/findings.md#tsas

  - name: a gate that is closed for three minutes raises no alert, and one that stays closed does
    interval: 1m
    input_series:
      - { series: 'taa_raft_role{job="taa",instance="tokyo",role="leader"}', values: '1x30' }
      - { series: 'taa_audit_devices{job="taa",instance="tokyo",state="closed"}', values: '0 1x2 0x5 1x20' }
    alert_rule_test:
      - { alertname: TaaTsaClosed, eval_time: 3m, exp_alerts: [] }
      - { alertname: TaaTsaClosed, eval_time: 13m, exp_alerts: [] }
      - alertname: TaaTsaClosed
        eval_time: 18m
        exp_alerts:
          - exp_labels: { job: taa, state: closed, severity: warning }
            exp_annotations:
              summary: 'TSAs of taa that have a lease, but say that they refuse their customers: 1. taactl client list names them, and says who must act.'
              runbook: docs/reference/findings.md#tsas

  - name: a renewal that takes half an hour raises no alert, and one that never takes over does
    interval: 1m
    input_series:
      - series: 'taa_node_findings{job="taa",instance="osaka",code="TSA_ACCESS_CERTIFICATE_UNUSABLE",level="note"}'
        values: '1x30 stale'
      - series: 'taa_node_findings{job="taa",instance="tokyo",code="TSA_ACCESS_CERTIFICATE_UNUSABLE",level="note"}'
        values: '1x30 stale 1x40'
    alert_rule_test:
      - { alertname: TaaFilesNotInUse, eval_time: 55m, exp_alerts: [] }
      - alertname: TaaFilesNotInUse
        eval_time: 65m
        exp_alerts:
          - exp_labels:
              {
                job: taa,
                instance: tokyo,
                code: TSA_ACCESS_CERTIFICATE_UNUSABLE,
                level: note,
                severity: warning,
              }
            exp_annotations:
              summary: 'tokyo cannot use the file of a certificate, password or CA. Correct that file before the next restart; taactl status names it.'
              runbook: docs/reference/findings.md#expiry

  - name: a client certificate of tsaAccess nears its end, and then expires
    interval: 1m
    input_series:
      - series: 'taa_node_findings{job="taa",instance="tokyo",code="TSA_ACCESS_CERTIFICATE_ENDS",level="note"}'
        values: '1x9 stale'
      - series: 'taa_node_findings{job="taa",instance="tokyo",code="TSA_ACCESS_CERTIFICATE_EXPIRED",level="problem"}'
        values: '_x10 1x30'
    alert_rule_test:
      - alertname: TaaTsaAccessCertificateEnds
        eval_time: 5m
        exp_alerts:
          - exp_labels:
              { job: taa, instance: tokyo, code: TSA_ACCESS_CERTIFICATE_ENDS, level: note, severity: warning }
            exp_annotations:
              summary: 'A client certificate in tsaAccess of tokyo ends soon. taactl status names the file.'
              runbook: docs/reference/findings.md#expiry
      - alertname: TaaTsaAccessCertificateExpired
        eval_time: 35m
        exp_alerts:
          - exp_labels:
              {
                job: taa,
                instance: tokyo,
                code: TSA_ACCESS_CERTIFICATE_EXPIRED,
                level: problem,
                severity: warning,
              }
            exp_annotations:
              summary: 'A client certificate in tsaAccess of tokyo has expired, or is not valid yet. taactl status names the file.'
              runbook: docs/reference/findings.md#expiry
      - { alertname: TaaFindingStands, eval_time: 35m, exp_alerts: [] }
