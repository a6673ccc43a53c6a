# promtool test rules taa-agent.test.yml: each alert fires for the agent "ill", and is silent for the agent "well".
rule_files: [taa-agent.rules.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series:
      - series: up{job="tsa-agent",instance="well"}
        values: '1x30'
      - series: up{job="tsa-agent",instance="ill"}
        values: '0x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentDown
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical }
            exp_annotations:
              summary: The agent does not answer, so its TSA is closed. See systemctl status taa-agent.
  - interval: 1m
    input_series:
      - series: taa_agent_open{job="tsa-agent",instance="well"}
        values: '1x30'
      - series: taa_agent_open{job="tsa-agent",instance="ill"}
        values: '0x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentClosed
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical }
            exp_annotations:
              summary: The TSA must not issue. The path /status of the agent gives code, reason and remedy.
  - interval: 1m
    input_series:
      - series: taa_agent_closings_total{job="tsa-agent",instance="well"}
        values: '1x30'
      - series: taa_agent_closings_total{job="tsa-agent",instance="ill"}
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentClosesOften
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning }
            exp_annotations:
              summary: The agent keeps closing and opening. Its log gives the code of each closure.
  - interval: 1m
    input_series:
      - series: taa_agent_audits_total{job="tsa-agent",instance="well",verdict="inconclusive"}
        values: '1x30'
      - series: taa_agent_audits_total{job="tsa-agent",instance="ill",verdict="inconclusive"}
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentAuditsNotPassed
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning }
            exp_annotations:
              summary: Audits end without a certificate. The log of the agent gives their reasons.
  - interval: 1m
    input_series:
      - series: taa_agent_clock_error_seconds{job="tsa-agent",instance="well"}
        values: '0.01x30'
      - series: taa_agent_clock_error_seconds{job="tsa-agent",instance="ill"}
        values: '0.3x30'
      - series: taa_agent_clock_limit_seconds{job="tsa-agent",instance="well"}
        values: '0.5x30'
      - series: taa_agent_clock_limit_seconds{job="tsa-agent",instance="ill"}
        values: '0.5x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentClockNearLimit
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning }
            exp_annotations:
              summary: The audited clock has used half of its limit. See chronyc tracking.
  - interval: 1m
    input_series:
      - series: taa_agent_gate_requests_total{job="tsa-agent",instance="well",outcome="wrongTime"}
        values: '1x30'
      - series: taa_agent_gate_requests_total{job="tsa-agent",instance="ill",outcome="wrongTime"}
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentTokensWithheld
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical, outcome: wrongTime }
            exp_annotations:
              summary: The gate withholds tokens whose time is wrong or cannot be read. Check which clock the TSA reads.
  - interval: 1m
    input_series:
      - series: taa_agent_gate_requests_total{job="tsa-agent",instance="well",outcome="tsaFailed"}
        values: '1x30'
      - series: taa_agent_gate_requests_total{job="tsa-agent",instance="ill",outcome="tsaFailed"}
        values: '0+1x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentTsaFails
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical, outcome: tsaFailed }
            exp_annotations:
              summary: The TSA behind the gate is down, slow or failing. The log of the agent says which.
  - interval: 15s
    input_series:
      - series: taa_agent_tsa_down{job="tsa-agent",instance="well"}
        values: '0x113 1 1 1 0x3'
      - series: taa_agent_tsa_down{job="tsa-agent",instance="ill"}
        values: '1x120'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentTsaDown
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical }
            exp_annotations:
              summary: The TSA behind the gate gives no tokens, so a load balancer avoids this host. Run taa-agent check.
  - interval: 1m
    input_series:
      - series: taa_agent_output_failing{job="tsa-agent",instance="well",output="commands"}
        values: '0x30'
      - series: taa_agent_output_failing{job="tsa-agent",instance="ill",output="commands"}
        values: '1x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentOutputFails
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical, output: commands }
            exp_annotations:
              summary: The agent may be unable to stop the TSA. See OUTPUT_FAILED in its log.
  - interval: 1m
    input_series:
      - series: taa_agent_last_error_timestamp_seconds{job="tsa-agent",instance="well",code="INBOX_FAILED"}
        values: '60x30'
      - series: taa_agent_last_error_timestamp_seconds{job="tsa-agent",instance="ill",code="INBOX_FAILED"}
        values: '1500x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentError
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning, code: INBOX_FAILED }
            exp_annotations:
              summary: The agent has logged an error that somebody must look at. The label gives its code.
  - interval: 1m
    input_series:
      - series: taa_agent_credential_expiry_timestamp_seconds{job="tsa-agent",instance="well"}
        values: '9000000x30'
      - series: taa_agent_credential_expiry_timestamp_seconds{job="tsa-agent",instance="ill"}
        values: '90000x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentCredentialExpires
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning }
            exp_annotations:
              summary: The certificate of the agent expires within 30 days. Enrol it again.
  - interval: 1m
    input_series:
      - series: taa_agent_finding{job="tsa-agent",instance="ill",code="NO_VALID_UNIT",level="problem"}
        values: '1x70'
      - series: taa_agent_finding{job="tsa-agent",instance="ill",code="UNIT_EXPIRES",level="note"}
        values: '1x70'
    alert_rule_test:
      - eval_time: 1m
        alertname: TaaAgentTokensWithoutEvidence
        exp_alerts:
          - exp_labels:
              { job: tsa-agent, instance: ill, severity: critical, code: NO_VALID_UNIT, level: problem }
            exp_annotations:
              summary: Tokens that the TSA signs now would get no Yes, or may be wrong. Run taa-agent check.
      - eval_time: 65m
        alertname: TaaAgentFinding
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning, code: UNIT_EXPIRES, level: note }
            exp_annotations:
              summary: A time-stamping unit, the probes or the connection to the TAA needs attention. Run taa-agent check.
  # No target is left, as when the agent's pod is gone.
  - interval: 1m
    input_series: []
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentDown
        exp_alerts:
          - exp_labels: { job: tsa-agent, severity: critical }
            exp_annotations:
              summary: The agent does not answer, so its TSA is closed. See systemctl status taa-agent.
  - interval: 1m
    input_series:
      - series: taa_agent_gate_requests_total{job="tsa-agent",instance="well",outcome="overQuota"}
        values: '7x30'
      - series: taa_agent_gate_requests_total{job="tsa-agent",instance="ill",outcome="overQuota"}
        values: '0+1x30'
      - series: taa_agent_last_error_timestamp_seconds{job="tsa-agent",instance="well",code="UNREACHABLE"}
        values: '60x30'
      - series: taa_agent_last_error_timestamp_seconds{job="tsa-agent",instance="ill",code="TOKENS_EXPIRED"}
        values: '60x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentCannotRecord
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, outcome: overQuota, severity: critical }
            exp_annotations:
              summary: The gate rejects requests, because the quota is used up or the disk fails. The label says which.
      - eval_time: 29m
        alertname: TaaAgentTokensExpired
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, code: TOKENS_EXPIRED, severity: critical }
            exp_annotations:
              summary: Tokens were refuted, did not reach the log of the TAA in time or lost their record, and will never get a Yes. Run taa-agent check.
  - interval: 1m
    input_series:
      - series: taa_agent_log_conflicts{job="tsa-agent",instance="well"}
        values: '1x10 0x20'
      - series: taa_agent_log_conflicts{job="tsa-agent",instance="ill"}
        values: '1x30'
    alert_rule_test:
      - eval_time: 29m
        alertname: TaaAgentLogConflict
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: critical }
            exp_annotations:
              summary: The log of the TAA was rewritten, so tokens may have lost their records. Run taa-agent check.
  - name: a path that is slow for two minutes raises no alert, and failed audits do even between passes
    interval: 1m
    input_series:
      - series: taa_agent_audits_total{job="tsa-agent",instance="well",verdict="inconclusive"}
        values: '0x9 3 5 6x18'
      - series: taa_agent_audits_total{job="tsa-agent",instance="well",verdict="pass"}
        values: '0+1x9 9 9 10+1x18'
      - series: taa_agent_audits_total{job="tsa-agent",instance="ill",verdict="fail"}
        values: '0x9 1 2 3x18'
      - series: taa_agent_audits_total{job="tsa-agent",instance="ill",verdict="pass"}
        values: '0+1x30'
    promql_expr_test:
      - expr: max by (instance) (max_over_time(ALERTS{alertname="TaaAgentAuditsNotPassed",alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: [{ labels: '{instance="ill"}', value: 1 }]
  - interval: 1m
    input_series:
      - series: process_start_time_seconds{job="tsa-agent",instance="well"}
        values: '0x3 stale 300x3 stale 600x3 stale 900x9'
      - series: process_start_time_seconds{job="tsa-agent",instance="ill"}
        values: '0x3 stale 300x3 stale 600x3 stale 900x3 stale 1200x3 stale'
    alert_rule_test:
      - eval_time: 24m
        alertname: TaaAgentRestartsOften
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, severity: warning }
            exp_annotations:
              summary: The agent keeps restarting. journalctl -u taa-agent says why it ended.
  - name: a TSA is down at every second scrape, while another is restarted three times
    interval: 1m
    input_series:
      - series: taa_agent_tsa_down{job="tsa-agent",instance="well"}
        values: '0 1 0 1 0 1 0x24'
      - series: taa_agent_tsa_down{job="tsa-agent",instance="ill"}
        values: '1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0 1 0'
    alert_rule_test:
      - { eval_time: 22m, alertname: TaaAgentTsaDown, exp_alerts: [] }
      - eval_time: 22m
        alertname: TaaAgentFaultRecurs
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, fault: TaaAgentTsaDown, severity: warning }
            exp_annotations:
              summary: A fault comes and goes, and began ten times in three hours. The label fault names its alert. Read the log of the agent.
      - { eval_time: 55m, alertname: TaaAgentFaultRecurs, exp_alerts: [] }
  - name: a note that pauses once in each hour still raises its alert
    interval: 1m
    input_series:
      - series: taa_agent_finding{job="tsa-agent",instance="ill",code="NO_SECOND_SITE",level="note"}
        values: '1x50 stale 1x50'
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="TaaAgentFinding",alertstate="firing"})
        eval_time: 70m
        exp_samples: [{ labels: '{instance="ill"}', value: 1 }]
  - name: a disk hangs for good, and another only for a moment
    interval: 1m
    input_series:
      - series: taa_agent_open{job="tsa-agent",instance="well"}
        values: '1x10'
      - series: taa_agent_gate_fault{job="tsa-agent",instance="well",code="TOKEN_NOT_STORED"}
        values: '_x9 1'
      - series: taa_agent_open{job="tsa-agent",instance="ill"}
        values: '1x10'
      - series: taa_agent_gate_fault{job="tsa-agent",instance="ill",code="TOKEN_NOT_STORED"}
        values: '1x10'
    alert_rule_test:
      - eval_time: 9m
        alertname: TaaAgentGateFault
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, code: TOKEN_NOT_STORED, severity: critical }
            exp_annotations:
              summary: The gate lets no token out, so a load balancer avoids this host. Run taa-agent check.
  - name: the certificate of a gate nears its end, and then expires
    interval: 1m
    input_series:
      - series: taa_agent_certificate_state{job="tsa-agent",instance="well",certificate="gate",state="valid"}
        values: '1x20'
      - series: taa_agent_certificate_state{job="tsa-agent",instance="ill",certificate="gate",state="ending"}
        values: '1x9 stale'
      - series: taa_agent_certificate_state{job="tsa-agent",instance="ill",certificate="gate",state="invalid"}
        values: '_x10 1x10'
    alert_rule_test:
      - { eval_time: 5m, alertname: TaaAgentCertificateExpired, exp_alerts: [] }
      - eval_time: 5m
        alertname: TaaAgentCertificateEnds
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, certificate: gate, state: ending, severity: warning }
            exp_annotations:
              summary: The certificate of the gate or for SignServer ends soon. Run taa-agent check, which names the file.
      - { eval_time: 15m, alertname: TaaAgentCertificateEnds, exp_alerts: [] }
      - eval_time: 15m
        alertname: TaaAgentCertificateExpired
        exp_alerts:
          - exp_labels:
              { job: tsa-agent, instance: ill, certificate: gate, state: invalid, severity: critical }
            exp_annotations:
              summary: The certificate of the gate or for SignServer has expired or is not valid yet, so clients may get no tokens. Run taa-agent check.
  - name: one renewal stays half-finished, also across a missed scrape, and another is finished after half an hour
    interval: 1m
    input_series:
      - series: taa_agent_certificate_not_renewed{job="tsa-agent",instance="well",certificate="gate"}
        values: '1x30 0x60'
      - series: taa_agent_certificate_not_renewed{job="tsa-agent",instance="ill",certificate="gate"}
        values: '1x30 stale 1x40 0x20'
      - series: taa_agent_last_error_timestamp_seconds{job="tsa-agent",instance="ill",code="RELOAD_FAILED"}
        values: '0+60x70'
    alert_rule_test:
      - { eval_time: 59m, alertname: TaaAgentCertificateNotRenewed, exp_alerts: [] }
      - { eval_time: 59m, alertname: TaaAgentError, exp_alerts: [] }
      - eval_time: 61m
        alertname: TaaAgentCertificateNotRenewed
        exp_alerts:
          - exp_labels: { job: tsa-agent, instance: ill, certificate: gate, severity: warning }
            exp_annotations:
              summary: The agent has refused the files of a certificate, or cannot read them. Run taa-agent check before the next restart.
      - { eval_time: 75m, alertname: TaaAgentCertificateNotRenewed, exp_alerts: [] }
