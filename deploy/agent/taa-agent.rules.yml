# What the operator of a TSA must know about taa-agent, as rules for Prometheus. To use them:
#
#   rule_files: [taa-agent.rules.yml]
#   scrape_configs:
#     - job_name: tsa-agent # the rules of the TAA's nodes take every job whose name begins with taa for theirs
#       static_configs: [{ targets: ['127.0.0.1:7410'] }] # "status" in agent.yaml
#
# Severity "critical" wakes somebody up; "warning" can wait for the morning. After a change: promtool test rules taa-agent.test.yml
groups:
  - name: taa-agent
    rules:
      - alert: TaaAgentDown
        expr: up{job="tsa-agent"} == 0 or absent(up{job="tsa-agent"})
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The agent does not answer, so its TSA is closed. See systemctl status taa-agent.
      # Each restart resets the delays and the counters of the other alerts. An upgrade with a reboot and a step back makes three restarts.
      - alert: TaaAgentRestartsOften
        expr: changes(process_start_time_seconds{job="tsa-agent"}[1h]) > 3
        labels: { severity: warning }
        annotations:
          summary: The agent keeps restarting. journalctl -u taa-agent says why it ended.
      # The delay of an alert ("for") starts again whenever its condition pauses. Prometheus keeps in ALERTS_FOR_STATE when each condition
      # began, so each change is a new beginning.
      - alert: TaaAgentFaultRecurs
        expr: >-
          label_replace(
            1 + changes(ALERTS_FOR_STATE{alertname=~"TaaAgent.+",alertname!="TaaAgentFaultRecurs"}[3h]) >= 10
            and last_over_time(ALERTS_FOR_STATE{alertname=~"TaaAgent.+"}[30m]),
            "fault", "$1", "alertname", "(.+)")
        labels: { severity: warning }
        annotations:
          summary: A fault comes and goes, and began ten times in three hours. The label fault names its alert. Read the log of the agent.
      - alert: TaaAgentClosed
        expr: taa_agent_open == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The TSA must not issue. The path /status of the agent gives code, reason and remedy.
      - alert: TaaAgentClosesOften
        expr: increase(taa_agent_closings_total[15m]) > 3
        labels: { severity: warning }
        annotations:
          summary: The agent keeps closing and opening. Its log gives the code of each closure.
      # A slow path makes a few audits inconclusive, and needs nobody once an audit passes again. The limit means three,
      # because increase() extrapolates.
      - alert: TaaAgentAuditsNotPassed
        expr: >-
          sum without (verdict) (increase(taa_agent_audits_total{verdict="fail"}[15m])) > 2.5
          or sum without (verdict) (increase(taa_agent_audits_total{verdict!="pass"}[5m])) > 2.5
            unless ignoring (verdict) increase(taa_agent_audits_total{verdict="pass"}[5m]) > 0
        for: 3m
        labels: { severity: warning }
        annotations:
          summary: Audits end without a certificate. The log of the agent gives their reasons.
      - alert: TaaAgentClockNearLimit
        expr: taa_agent_clock_error_seconds > taa_agent_clock_limit_seconds / 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The audited clock has used half of its limit. See chronyc tracking.
      - alert: TaaAgentTokensWithheld
        expr: increase(taa_agent_gate_requests_total{outcome=~"wrongTime|unreadable"}[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: The gate withholds tokens whose time is wrong or cannot be read. Check which clock the TSA reads.
      - alert: TaaAgentTokensWithoutEvidence
        expr: taa_agent_finding{level="problem"} == 1
        labels: { severity: critical }
        annotations:
          summary: Tokens that the TSA signs now would get no Yes, or may be wrong. Run taa-agent check.
      - alert: TaaAgentCannotRecord
        expr: increase(taa_agent_gate_requests_total{outcome=~"overQuota|notRecorded"}[5m]) > 0
        labels: { severity: critical }
        annotations:
          summary: The gate rejects requests, because the quota is used up or the disk fails. The label says which.
      - alert: TaaAgentTokensExpired
        expr: time() - taa_agent_last_error_timestamp_seconds{code=~"TOKENS_EXPIRED|TOKENS_UNLISTED"} < 3600
        labels: { severity: critical }
        annotations:
          summary: Tokens were refuted, did not reach the log of the TAA in time or lost their record, and will never get a Yes. Run taa-agent check.
      - alert: TaaAgentLogConflict
        expr: taa_agent_log_conflicts > 0
        labels: { severity: critical }
        annotations:
          summary: The log of the TAA was rewritten, so tokens may have lost their records. Run taa-agent check.
      # Over five minutes, so that a missed scrape or a short pause does not start the hour again.
      - alert: TaaAgentFinding
        expr: last_over_time(taa_agent_finding{level="note"}[5m]) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: A time-stamping unit, the probes or the connection to the TAA needs attention. Run taa-agent check.
      - alert: TaaAgentTsaDown
        expr: taa_agent_tsa_down == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The TSA behind the gate gives no tokens, so a load balancer avoids this host. Run taa-agent check.
      # A load balancer sends no clients to such a host, so the alerts on rejected requests would end while the fault lasts.
      - alert: TaaAgentGateFault
        expr: taa_agent_gate_fault == 1 and ignoring (code) taa_agent_open == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The gate lets no token out, so a load balancer avoids this host. Run taa-agent check.
      - alert: TaaAgentTsaFails
        expr: increase(taa_agent_gate_requests_total{outcome="tsaFailed"}[5m]) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: The TSA behind the gate is down, slow or failing. The log of the agent says which.
      - alert: TaaAgentOutputFails
        expr: taa_agent_output_failing == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The agent may be unable to stop the TSA. See OUTPUT_FAILED in its log.
      - alert: TaaAgentError
        expr: time() - taa_agent_last_error_timestamp_seconds{code=~"VERIFICATION_FAILED|CERTIFICATE_SHARED|ROOT_DISTRUSTED|CERTIFICATE_NOT_STORED|STOP_NOT_STORED|STORE_UNUSABLE|CLOCK_JUMPED|TSA_CLOCK_WRONG|NODE_OUTVOTED|LOG_UNCHECKED|STOP_NOT_ON_RECORD|UNIT_INVALID|INBOX_FAILED|PRUNING_FAILED"} < 900
        labels: { severity: warning }
        annotations:
          summary: The agent has logged an error that somebody must look at. The label gives its code.
      - alert: TaaAgentCredentialExpires
        expr: taa_agent_credential_expiry_timestamp_seconds - time() < 30 * 86400
        labels: { severity: warning }
        annotations:
          summary: The certificate of the agent expires within 30 days. Enrol it again.
      # The agent warns in the last sixth of the certificate's lifetime, and at most 30 days ahead.
      - alert: TaaAgentCertificateEnds
        expr: taa_agent_certificate_state{state="ending"} == 1
        labels: { severity: warning }
        annotations:
          summary: The certificate of the gate or for SignServer ends soon. Run taa-agent check, which names the file.
      # A renewal replaces its files one after the other, and a new certificate may begin a little after this host's time.
      - alert: TaaAgentCertificateNotRenewed
        expr: last_over_time(taa_agent_certificate_not_renewed[5m]) == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: The agent has refused the files of a certificate, or cannot read them. Run taa-agent check before the next restart.
      # A new certificate may begin a moment after this host's time.
      - alert: TaaAgentCertificateExpired
        expr: taa_agent_certificate_state{state="invalid"} == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: The certificate of the gate or for SignServer has expired or is not valid yet, so clients may get no tokens. Run taa-agent check.
