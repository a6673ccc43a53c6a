/**
 * Which state machine version brings which feature. Code asks for a feature, and never compares a version with a number. Orders and
 * records state their first version in their own declarations. The rows of a released version never change.
 */

export const firstVersionWith = {
  /** The register, with its incidents, and the compliance checks that read it. */
  register: 6,
  /** Notices and alerts to subscribers. */
  notices: 6,
  monthlyReports: 6,
  /** The policy can demand several approvals for an order, and set the values of notices and reports. */
  approvals: 6,
  /** A signed order may not expire arbitrarily late. */
  orderLifetime: 6,
  /** Each stop is recorded with the time at which it took effect, also for a device that is stopped already. */
  datedStops: 6,
  /** A measurement records the device's last failure, restrictions and units. */
  standing: 6,
  /** One log entry carries several commands of a node, such as a confirmation and its certificate. */
  signedBatches: 6,
  /** Nodes record their configuration, and further events of their own. */
  nodeReports: 6,
  backupRecords: 6,
  /** Orders revoke a credential, and report a stolen key. */
  keyCompromise: 6,
  /** Imported files may be larger, and as receivers and people write them in practice. */
  tolerantParsing: 6,
  /** A snapshot's format number is the state machine version. */
  versionedSnapshots: 6,

  /** The state keeps doubts, and the log has the root of their lists. */
  doubts: 7,
  /** Subscribers are told of every record that concerns them, and their reports list it. */
  concernNotices: 7,
  /** A recovery states its time, voids waiting orders, and holds every device. */
  recoveryHolds: 7,
  tokenAudits: 7,
  anchors: 7,
  ntpService: 7,
  /** Nodes record their safeguards, and whether a backup shares a volume with the data. */
  safeguards: 7,
  distrustedRoots: 7,
  personTlsKeys: 7,

  /** Doubts about the times that a wrong clock wrote, with caps, and lists that wait for the review of a recovery. */
  wrongTimeDoubts: 8,
  /** Numbered certificates, leases, groups and `standing` records. */
  standingRecords: 8,
  /** A device reports wrong tokens and unregistered units. */
  deviceReports: 8,
  /** The state keeps only a summary of a device's recent audits. */
  auditSummaries: 8,
  /** Evidence can pass over the audits by token of other units. */
  unitRounds: 8,
  /** A token with a defect is refused, and imprints of all judged hash functions are accepted. */
  tokenRules: 8,
  /** An anchor that is dated ahead is refused. */
  anchorDates: 8,
  /** A node signs the digest of its commands. */
  signedDigests: 8,
  /** The state keeps certificates, and warns before they expire. */
  certificateRenewal: 8,
  /** A node's report includes its backups. */
  backupReports: 8,
  /** Damage is recorded. Programs that support this know `RepairMessage`. */
  ledgerRepair: 8,
  /** The state keeps every leap second that people entered, and the order may state `lastMidnight`. */
  allLeapEntries: 8,
  /** A monthly report for which the register has no room is marked, and opens an incident. */
  unregisteredReports: 8,

  /** A clock that was seen wrong stays in doubt until it is shown right. */
  lastingDoubts: 9,
  /** The lists of doubts include those that await a decision. */
  proposedDoubts: 9,
  /** A device states what it checks before a token leaves. */
  interlockReports: 9,
  /** Coverage statements say roughly how far off the audits of the day found the clock. */
  errorClasses: 9,
  /** A node's report names the operator of each time source. */
  sourceOperators: 9,
  /** Approving a unit never drops one that is in use. */
  unitRetention: 9,
  /** Devices record the hashes of their tokens. */
  tokenLog: 9,
  /** The policy can set the lifetime of keys, and the state keeps the age of NTP keys. */
  keyLife: 9,
  /** Programs that support this version check that their writes finish. The state machine is not concerned. */
  progressChecks: 9,

  /** A monthly report states when a device was not served. */
  availabilityReports: 10,
  /** A doubt about a wrong clock follows the key to every device that holds it. */
  keyDoubts: 10,
  /** A wrong clock of a device with a lease stays in doubt until it is shown right, also behind a gate, unless all its units record. */
  openLeaseRuns: 10,
  /** People state true times when they correct the doubt about a measured wrong clock. */
  trueTimeCorrections: 10,
  /** The level of a comparison follows the difference that it proves. */
  provedLevels: 10,
  /** The register has the kind `line-contract`. */
  lineContracts: 10,
  /** A node records who dismisses its findings. Programs that support this version also check that the keys were copied. */
  nodeFindings: 10,
  /** The time for the record of a token does not run while the cluster certifies no device. */
  outageGrace: 10,
  /** A device states the error that its probes found in the TSA's clock, within the limit or beyond it. */
  probedOffsets: 10,
  /** A node may have a frequency standard, which carries its clock through an outage of the reference. */
  frequencyStandards: 10,
  /** Outages of the reference are recorded, and a clock fault during an outage proposes a doubt back to the last reference sample. */
  holdoverDoubts: 10,
  /** Programs that support this version send a peer their bundles compressed. The state machine is not concerned. */
  compressedCatchUp: 10,

  /** A device marks the lists of tokens whose time two sites have confirmed. */
  confirmedTokens: 11,
  /** The lists of doubts mark each doubt about a wrong clock that no person added. */
  automaticDoubtMarkers: 11,
  /** An interval wholly outside the limit is a finding about a device's clock, and a later interval wholly inside ends the finding. */
  clockFindings: 11,
  /** Subscribers get one notice when the whole service has stopped. */
  serviceStopNotices: 11,
  /** Anchors and audits by token accept ML-DSA. A unit's certificate and a reported key may be as large as ML-DSA needs. */
  mlDsa: 11,
  /** A member may vote before its old records have arrived, and says so in its heartbeats. The state machine is not concerned. */
  earlyVoting: 11,
  /** An order closes the cluster, and its last root of the doubts is final. */
  closing: 11,
} as const;

export type Feature = keyof typeof firstVersionWith;

export const hasFeature = (version: number, feature: Feature): boolean =>
  version >= firstVersionWith[feature];

/** Whether raising the state machine to `version` switches the feature on. Versions are raised one at a time. */
export const introducesFeature = (version: unknown, feature: Feature): boolean =>
  version === firstVersionWith[feature];
