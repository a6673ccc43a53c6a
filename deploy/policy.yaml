# The first policy of a new cluster, for "taactl ca enrol --policy". It lists what differs from the defaults in
# docs/reference/policy.md. An order can change all of it later.
audit: { limit: 500ms, interval: 60s, maxDelay: 100ms, certificateLife: 24h, lease: 180s }
taaAlarm: 10ms
taaStop: 50ms
# Two administrators must sign whatever permits something.
approvals: { permits: 2 }
