# What the operator of a TAA cluster must know, as rules for Prometheus. To use them:
#
#   rule_files: [taa.rules.yml]
#   scrape_configs:
#     - job_name: taa # or taa-SOMETHING: one job for each cluster
#       static_configs: # "instance" is what the alerts call the node
#         - { targets: ['192.0.2.1:7404'], labels: { instance: tokyo } }
#         - { targets: ['198.51.100.1:7404'], labels: { instance: osaka } }
#         - { targets: ['203.0.113.1:7404'], labels: { instance: fukuoka } }
#     - job_name: coverage-taa # "coverage-" and the cluster's job; needed once a TSA has public evidence
#       scheme: https
#       metrics_path: /evidence/metrics.txt # where the web server has the files of taactl coverage publish
#       static_configs: [{ targets: [www.example.jp] }]
#
# A cluster's targets are "listen.metrics" of each node (taad.yaml), which must be an address that Prometheus reaches.
# Severity "critical" wakes somebody up; "warning" can wait for the morning. Nobody is woken for a single node that serves again within
# five minutes, as after a reboot: such alerts wait seven minutes, which allows for the scrapes.
#
# The delay of an alert ("for") starts again whenever its condition pauses. TaaFaultRecurs reports a fault that hides behind such pauses.
# An alert that waits for an hour or longer asks all nodes, or the last ten minutes of one node, so that a missed scrape is no pause.
#
# After a change: promtool test rules taa.test.yml
groups:
  - name: taa
    rules:
      # Part of the way to the limit beyond which a node measures nothing.
      - record: instance:taa_clock_uncertainty:ratio_of_stop
        expr: taa_clock_uncertainty_seconds / ignoring (limit) taa_clock_limit_seconds{limit="stop"}
      # Only the leader surely knows the newest audits.
      - record: job_state:taa_audit_devices:leader
        expr: max by (job, state) (taa_audit_devices and on (job, instance) taa_raft_role{role="leader"} == 1)
      - record: job:taa_audit_shut_down_devices:leader
        expr: max by (job) (taa_audit_shut_down_devices and on (job, instance) taa_raft_role{role="leader"} == 1)
      # While another node is healthy, an impairment counts only once it has lasted.
      - record: instance_reason:taa_node_impairment:pressing
        expr: taa_node_impairment == 1 and (taa_node_impairment offset 6m or taa_node_impairment unless on (job) taa_node_impairments == 0)
      # The bound of a starting clock is wide. With abs, a start under a wrong date of the host does not count.
      - record: instance:taa_node:starting
        expr: abs(time() - process_start_time_seconds{job=~"taa.*"}) < 360

      - alert: TaaNotWatched
        expr: absent(up{job=~"taa.*"})
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Prometheus watches no node of a TAA cluster. Its configuration needs a job whose name begins with taa.
          runbook: docs/reference/findings.md#other-codes-and-alerts
      - alert: TaaNodeDown
        expr: up{job=~"taa.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not answer. Start it, or repair its power or network.'
          runbook: docs/reference/findings.md#the-cluster
      # Each restart resets the delay of TaaNodeDown. An upgrade with a reboot and a step back makes three restarts.
      - alert: TaaNodeRestartsOften
        expr: changes(process_start_time_seconds{job=~"taa.*"}[1h]) > 3
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has restarted {{ $value }} times within an hour. journalctl -u taad there says why it ended.'
          runbook: docs/reference/findings.md#the-cluster
      # Prometheus keeps in ALERTS_FOR_STATE when the condition of each alert began, so each change is a new beginning. A rolling upgrade
      # makes fewer than ten. Waiting orders are no fault. A sound clock far from NICT has short holdovers, so the two alerts about those
      # count only if their condition held for an hour of the three. TaaTsaWithoutCertificate and TaaTsaClosed begin anew with each TSA
      # that restarts, and TaaPublicEvidenceStale with each missed scrape of the web server, although no fault recurs.
      - alert: TaaFaultRecurs
        expr: >-
          label_replace(
            1 + changes(ALERTS_FOR_STATE{alertname=~"Taa.+",alertname!~"TaaAgent.+|TaaFaultRecurs|TaaOrderWaits|TaaTsaWithoutCertificate|TaaTsaClosed|TaaPublicEvidenceStale"}[3h]) >= 10
            and last_over_time(ALERTS_FOR_STATE{alertname=~"Taa.+"}[30m])
            unless count_over_time(ALERTS_FOR_STATE{alertname=~"TaaClockInHoldover|TaaClockBeyondAlarmLimit"}[3h:1m]) < 60,
            "fault", "$1", "alertname", "(.+)")
        labels: { severity: warning }
        annotations:
          summary: 'The fault that {{ $labels.fault }} watches comes and goes: it began {{ $value }} times in three hours. The labels say where; read the journals there.'
          runbook: docs/reference/findings.md#other-codes-and-alerts
      - alert: TaaNoLeader
        expr: max by (job) (taa_raft_has_leader) == 0 or max by (job) (up{job=~"taa.*"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} has no leader: nothing is certified. Bring back any node or link.'
          runbook: docs/reference/findings.md#the-cluster
      - alert: TaaServiceLost
        expr: max by (job) (taa_node_findings{code="SERVICE_LOST"}) > 0
        labels: { severity: critical }
        annotations:
          summary: 'Most TSAs of {{ $labels.job }} have lost their leases, and may not issue. Run taactl doctor.'
          runbook: docs/guides/troubleshooting.md#the-tsas-are-not-served
      # Not for a site that is critical even while every member works, as in a cluster with two sites.
      - alert: TaaOneMoreLossStopsService
        expr: max by (job, site) (taa_raft_critical_site) == 1 unless on (job, site) taa_raft_critical_site_by_design
        for: 7m
        labels: { severity: critical }
        annotations:
          summary: 'A node, clock or link does not work, so the service now depends on {{ $labels.site }}. Run taactl doctor to see what to repair.'
          runbook: docs/reference/findings.md#the-cluster
      - alert: TaaLinkBroken
        expr: max by (job, from, to) (taa_link_broken) == 1
        for: 7m
        labels: { severity: critical }
        annotations:
          summary: 'Log entries cannot travel from {{ $labels.from }} to {{ $labels.to }}. Run taactl doctor to see what passes.'
          runbook: docs/reference/findings.md#links
      - alert: TaaNotPublished
        expr: max by (job) (instance_reason:taa_node_impairment:pressing{reason="NOT_PUBLISHED"}) == 1
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: 'The cluster {{ $labels.job }} publishes nothing, so no audit ends. Too few nodes sign its log. Run taactl doctor to see which ones.'
          runbook: docs/reference/findings.md#the-cluster
      - alert: TaaNodeStalled
        expr: instance_reason:taa_node_impairment:pressing{reason=~".+_STALLED"}
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The work of {{ $labels.instance }} does not advance ({{ $labels.reason }}). Run taactl doctor.'
          runbook: docs/reference/findings.md#disks
      # The node calls these alarms off when their checks pass.
      - alert: TaaCheckFails
        expr: taa_node_alarm_age_seconds{code=~"DISK_SLOW|STORAGE_TOO_SMALL|NTP_FAILED"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} reports {{ $labels.code }}. taactl status says what to do.'
          runbook: docs/reference/findings.md#disks
      # The finding outlasts a flood by up to ten minutes, so a short flood raises no alert.
      - alert: TaaDeviceFillsLedger
        expr: max by (job) (taa_node_findings{code="DEVICE_FILLS_LEDGER"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'A TSA fills the ledgers of {{ $labels.job }}. taactl doctor names the TSA, and the bytes that a year would take.'
          runbook: docs/reference/findings.md#tsas
      - alert: TaaUnitRevoked
        expr: max by (job) (taa_node_findings{code="UNIT_REVOKED"}) > 0
        labels: { severity: critical }
        annotations:
          summary: 'A CA has revoked a time-stamping unit of {{ $labels.job }}, whose key may be stolen. taactl doctor names the TSA.'
          runbook: docs/reference/findings.md#tsas
      # Whatever else a node knows to be wrong. The codes that are left out have alerts of their own.
      - alert: TaaFindingStands
        expr: taa_node_findings{level="problem",code!~"backup|certificate|index|link|notice|DEVICE_FILLS_LEDGER|SERVICE_LOST|TSA_ACCESS_CERTIFICATE_EXPIRED|UNIT_REVOKED"}
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has a finding ({{ $labels.code }}). taactl doctor gives its cause and remedy.'
          runbook: docs/guides/troubleshooting.md#findings
      # An upgrade of one node after another takes a few hours.
      - alert: TaaMixedVersions
        expr: count by (job) (count by (job, version) (last_over_time(taa_node_info[10m]))) > 1
        for: 6h
        labels: { severity: warning }
        annotations:
          summary: 'The nodes of {{ $labels.job }} run different programs. Finish the upgrade, one node at a time.'
          runbook: docs/reference/findings.md#versions
      - alert: TaaIndexIncomplete
        expr: taa_storage_unindexed_records > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} answers no queries about past audits until its index is built. Upgrade no other node.'
          runbook: docs/reference/findings.md#service
      # By the number of failures too: a token that is overloaded fails and recovers in turn.
      - alert: TaaSignerUnavailable
        expr: taa_node_signer_available == 0 or increase(taa_node_signer_failures_total[2m]) > 2
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.key }} key of {{ $labels.instance }} does not sign on its token; taactl status says why.'
          runbook: docs/reference/findings.md#signing-keys
      - alert: TaaNodeImpaired
        expr: taa_node_impairment{reason!~"CLOCK_.+|.+_STALLED|NOT_PUBLISHED|SIGNER_UNAVAILABLE"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not do all of its work: {{ $labels.reason }}.'
          runbook: docs/guides/troubleshooting.md#findings

      - alert: TaaClockDoesNotServe
        expr: taa_node_impairment{reason=~"CLOCK_.+"} == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.instance }} does not serve ({{ $labels.reason }}): the node measures nothing. taactl clock status says whether it recovers by itself.'
          runbook: docs/guides/troubleshooting.md#the-clock
      - alert: TaaClockInHoldover
        expr: taa_clock_state{state="holdover"} == 1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.instance }} is in holdover: it hears no reference, or only over a long way, and becomes less certain. taactl clock status says how long it lasts; raise taaStop before it stops.'
          runbook: docs/guides/time-sources.md#when-nict-is-silent
      # Half of the holdover is spent: 40 minutes are left of 80, or 36 hours of 72. Subscribers are told at the same time.
      - alert: TaaHoldoverRunsOut
        expr: (taa_clock_holdover_left_seconds > 0) <= taa_clock_reference_age_seconds and ignoring (state) taa_clock_state{state="holdover"} == 1 unless instance:taa_node:starting
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The clock of {{ $labels.instance }} stops in {{ $value | humanizeDuration }} unless its reference answers again. To gain time, raise taaStop before it stops.'
          runbook: docs/guides/time-sources.md#when-nict-is-silent
      - alert: TaaClockBeyondAlarmLimit
        expr: taa_clock_uncertainty_seconds >= ignoring (limit) taa_clock_limit_seconds{limit="alarm"}
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The clock of {{ $labels.instance }} is only certain to {{ $value | humanizeDuration }}, the alarm limit of the policy. taactl clock status says how long it lasts.'
          runbook: docs/reference/findings.md#clocks
      - alert: TaaClockNearStopLimit
        expr: instance:taa_clock_uncertainty:ratio_of_stop >= 0.8 unless instance:taa_node:starting
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'The uncertainty of the clock of {{ $labels.instance }} is at {{ $value | humanizePercentage }} of the limit beyond which it measures nothing. To gain time, raise taaStop before the clock stops.'
          runbook: docs/reference/findings.md#clocks
      - alert: TaaClocksContradict
        expr: taa_clock_peer_verdict{verdict="disagree"} == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: 'The clocks of {{ $labels.instance }} and {{ $labels.peer }} contradict each other. Compare their references.'
          runbook: docs/reference/findings.md#clocks
      - alert: TaaLeapTableEnds
        expr: last_over_time(taa_clock_leap_table_left_days[10m]) < 60
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The leap-seconds.list of {{ $labels.instance }} ends in {{ $value }} days. Approve a new one.'
          runbook: docs/reference/findings.md#clocks

      # For a day, because what happened once is not over.
      - alert: TaaMembersContradict
        expr: taa_node_alarm_age_seconds{code=~"MEMBER_CONTRADICTS|FORGED_MEASUREMENT|MEMBERSHIP_ANOMALY|MEMBER_SUSPECT|NAME_SHARED"} < 86400
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} saw a member break the rules ({{ $labels.code }}). Its journal says which one.'
          runbook: docs/reference/findings.md#the-cluster
      # Not for a TSA that its owner shut down less than three days ago.
      - alert: TaaTsaWithoutCertificate
        expr: >-
          (job_state:taa_audit_devices:leader{state="expired"} - on (job) group_left () job:taa_audit_shut_down_devices:leader
            or job_state:taa_audit_devices:leader{state="failed"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'TSAs of {{ $labels.job }} without a certificate in force, which may not issue: {{ $value }} ({{ $labels.state }}). Run taactl doctor.'
          runbook: docs/reference/findings.md#tsas
      # Such a TSA passes its audits, so nothing else shows that it refuses its customers.
      - alert: TaaTsaClosed
        expr: job_state:taa_audit_devices:leader{state="closed"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'TSAs of {{ $labels.job }} that have a lease, but say that they refuse their customers: {{ $value }}. taactl client list names them, and says who must act.'
          runbook: docs/reference/findings.md#tsas
      # Other sites take the audits over, so TaaTsaWithoutCertificate stays silent about a firewall or a password at one site.
      - alert: TaaTokenAuditsFail
        expr: increase(taa_audit_by_token_total{outcome=~"TSA_.*"}[1h]) > 2.5 or increase(taa_audit_by_token_total{outcome=~"TSA_WRONG_SIGNER|TSA_REPLAYED"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} got no usable token from a TSA within the last hour ({{ $labels.outcome }}). Its journal says from which one.'
          runbook: docs/reference/findings.md#service

      - alert: TaaAnchorOverdue
        expr: max by (job) (taa_node_anchors_overdue) > 0
        labels: { severity: warning }
        annotations:
          summary: 'Outside services that have not time-stamped a checkpoint of {{ $labels.job }} for 30 hours: {{ $value }}. After 48 hours, tokens lose their outside date. Run taactl doctor.'
          runbook: docs/reference/findings.md#service

      - alert: TaaOrderWaits
        expr: max by (job) (taa_node_waiting_orders) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'Orders of {{ $labels.job }} that wait for another signature: {{ $value }}. See taactl approval list.'
          runbook: docs/reference/findings.md#other-codes-and-alerts

      # Every node knows the age, so this also fires if the leader does not even try.
      - alert: TaaNoticeWaits
        expr: max by (job) (taa_node_oldest_waiting_notice_age_seconds) > 3600
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A notice of {{ $labels.job }} has not reached a subscriber for {{ $value | humanizeDuration }}. taactl status says why.'
          runbook: docs/reference/findings.md#service
      # The node calls this alarm off when the notices leave.
      - alert: TaaNoticesBlocked
        expr: taa_node_alarm_age_seconds{code="NOTICES_WAIT"}
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot send notices until somebody acts. taactl status says why.'
          runbook: docs/reference/findings.md#service
      # For a day: a refused notice waits no longer, so no other alert shows it.
      - alert: TaaNoticeRefused
        expr: taa_node_alarm_age_seconds{code="NOTICE_REFUSED"} < 86400
        labels: { severity: warning }
        annotations:
          summary: 'A contact of a subscriber has refused a notice. The journal of {{ $labels.instance }} says which one.'
          runbook: docs/reference/findings.md#service

      # One alert, not eighty on the first day.
      - alert: TaaCriteriaNotMet
        expr: max by (job) (taa_compliance_rows{colour="red"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'Criteria for which {{ $labels.job }} has no evidence: {{ $value }}. See taactl compliance status.'
          runbook: docs/reference/findings.md#service
      # Route it by its label "responsible".
      - alert: TaaEntryDue
        expr: max by (job, entry, kind, responsible, colour) (taa_compliance_due_entry) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'Entry {{ $labels.entry }} of the register ({{ $labels.kind }}) is {{ $labels.colour }}. See taactl register show {{ $labels.entry }}.'
          runbook: docs/reference/findings.md#service

      # The limits at which the node itself begins to warn, and to raise alarms.
      - alert: TaaCertificateEnds
        expr: 30 <= last_over_time(taa_node_certificate_left_days[10m]) < 60
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value }} days. Renew it.'
          runbook: docs/reference/findings.md#expiry
      - alert: TaaCertificateEndsSoon
        expr: taa_node_certificate_left_days < 30
        labels: { severity: critical }
        annotations:
          summary: 'The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value }} days. Renew it now.'
          runbook: docs/reference/findings.md#expiry
      # The node warns in the last sixth of the certificate's lifetime, and at most 30 days ahead.
      - alert: TaaTsaAccessCertificateEnds
        expr: taa_node_findings{code="TSA_ACCESS_CERTIFICATE_ENDS"} > 0
        labels: { severity: warning }
        annotations:
          summary: 'A client certificate in tsaAccess of {{ $labels.instance }} ends soon. taactl status names the file.'
          runbook: docs/reference/findings.md#expiry
      # TaaTokenAuditsFail and TaaAnchorOverdue tell whether the TSA minds.
      - alert: TaaTsaAccessCertificateExpired
        expr: taa_node_findings{code="TSA_ACCESS_CERTIFICATE_EXPIRED"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'A client certificate in tsaAccess of {{ $labels.instance }} has expired, or is not valid yet. taactl status names the file.'
          runbook: docs/reference/findings.md#expiry
      # A renewal that has not taken over. The hour leaves time to copy a certificate and its key one after the other.
      - alert: TaaFilesNotInUse
        expr: last_over_time(taa_node_findings{code=~"TSA_ACCESS_CERTIFICATE_UNUSABLE|FILE_UNUSABLE"}[10m]) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} cannot use the file of a certificate, password or CA. Correct that file before the next restart; taactl status names it.'
          runbook: docs/reference/findings.md#expiry
      - alert: TaaExpiryDue
        expr: max by (job, kind) (taa_compliance_expiry_entries{urgency="soon"}) > 0
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'Entries of the kind {{ $labels.kind }} end or fill up soon. taactl expiry says what to do.'
          runbook: docs/reference/findings.md#expiry
      - alert: TaaExpiryUrgent
        expr: max by (job, kind) (taa_compliance_expiry_entries{urgency=~"urgent|over"}) > 0
        for: 1h
        labels: { severity: critical }
        annotations:
          summary: 'Entries of the kind {{ $labels.kind }} are at or near their end. Run taactl expiry now.'
          runbook: docs/reference/findings.md#expiry
      - alert: TaaDiskNearlyFull
        expr: taa_storage_data_directory_free_bytes < 4 * 2^30 or taa_storage_data_directory_free_bytes < 0.1 * taa_storage_data_directory_size_bytes
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Only {{ $value | humanize1024 }}B are free for the data of {{ $labels.instance }}. Enlarge the volume, because a node that cannot write exits. The disks of the other nodes fill alike.'
          runbook: docs/reference/findings.md#disks
      - alert: TaaStorageDamaged
        expr: taa_storage_damage_age_seconds < 86400
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has found damage in its stored data. Check its disk; taactl status says whether the repair is done.'
          runbook: docs/guides/troubleshooting.md#damaged-data
      - alert: TaaScrubOverdue
        expr: taa_storage_scrub_age_seconds > 33 * 86400
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} has not finished the monthly reading of its stored data. Look at taactl status and its journal.'
          runbook: docs/guides/troubleshooting.md#damaged-data

      - alert: TaaBackupFailed
        expr: taa_storage_backup_failed == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The last {{ $labels.kind }} backup of {{ $labels.instance }} failed. taactl status says why.'
          runbook: docs/reference/findings.md#backups
      # Only while every node answers, because the one that is down may have the backup.
      - alert: TaaNoBackup
        expr: min by (job) (max_over_time(up{job=~"taa.*"}[10m])) == 1 unless on (job) last_over_time(taa_storage_backup_age_seconds{kind="local"}[10m])
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'No node of {{ $labels.job }} has made a backup. Make one at each site, and enable taad-backup.timer.'
          runbook: docs/reference/findings.md#backups
      # Also if nothing fails, because nothing runs.
      - alert: TaaBackupOverdue
        expr: taa_storage_backup_age_seconds > 2 * 86400
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The last {{ $labels.kind }} backup of {{ $labels.instance }} is more than two days old. Check taad-backup.timer there.'
          runbook: docs/reference/findings.md#backups

      # The timer publishes in full every four hours, so one run may fail. A publication that nobody watches counts as out of date.
      - alert: TaaPublicEvidenceStale
        expr: >-
          max by (job) (taa_audit_public_devices) > 0 unless on (job) label_replace(
            time() - taa_coverage_published_timestamp_seconds < 8 * 3600 and taa_coverage_overdue_devices == 0,
            "job", "$1", "job", "coverage-(.+)")
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: 'The public evidence is out of date, or the job coverage-{{ $labels.job }} does not fetch its metrics.txt. Check taa-coverage.service and the web server.'
          runbook: docs/reference/findings.md#other-codes-and-alerts
