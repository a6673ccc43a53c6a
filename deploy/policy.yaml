# The first policy of a new cluster, which "taactl ca enrol" and "taactl ca genesis" take unless --policy names another.
# It lists what differs from the defaults in docs/reference/policy.md. An order can change all of it later.
audit: { limit: 500ms, interval: 60s, maxDelay: 100ms, certificateLife: 24h, lease: 180s }
# These suit a round trip of up to 40 ms to NICT, and let a clock serve for more than an hour without NICT.
taaAlarm: 30ms
taaStop: 100ms
# Two administrators must sign whatever permits something.
approvals: { permits: 2 }
