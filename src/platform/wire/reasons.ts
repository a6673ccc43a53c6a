/**
 * The closed list of error reasons, used in google.rpc.ErrorInfo.reason, AuditOutcome.reason, GoingAway.reason and the
 * impairments of a node. docs/reference/error-reasons.md is made from it. A reason is never renamed, nor used for anything else.
 *
 * `retryable` promises: the same call may succeed later or on another node without anyone changing anything, and
 * repeating it does no harm (commands and audits are exactly-once by their nonce or request number).
 */

/** gRPC status codes by name (grpc.io/docs/guides/status-codes). */
export const statusCodes = {
  CANCELLED: 1,
  UNKNOWN: 2,
  INVALID_ARGUMENT: 3,
  DEADLINE_EXCEEDED: 4,
  NOT_FOUND: 5,
  PERMISSION_DENIED: 7,
  RESOURCE_EXHAUSTED: 8,
  FAILED_PRECONDITION: 9,
  OUT_OF_RANGE: 11,
  UNIMPLEMENTED: 12,
  INTERNAL: 13,
  UNAVAILABLE: 14,
  UNAUTHENTICATED: 16,
} as const;

export type StatusName = keyof typeof statusCodes;

export interface ReasonInfo {
  /** `call`: why a call or a stream failed. `audit`: why an audit was not passed. */
  readonly about: 'call' | 'audit';
  readonly status: StatusName;
  readonly retryable: boolean;
  /** What happened, as a sentence. */
  readonly meaning: string;
  /** What to do about it, as a sentence. */
  readonly remedy: string;
}

type Explanation = Pick<ReasonInfo, 'meaning' | 'remedy'>;

const call = (status: StatusName, retry: 'retry' | 'final', explanation: Explanation): ReasonInfo => ({
  about: 'call',
  status,
  retryable: retry === 'retry',
  ...explanation,
});

const audit = (retry: 'retry' | 'final', explanation: Explanation): ReasonInfo => ({
  about: 'audit',
  status: 'FAILED_PRECONDITION',
  retryable: retry === 'retry',
  ...explanation,
});

export const reasons = {
  // Consensus and capacity
  NOT_LEADER: call('UNAVAILABLE', 'retry', {
    meaning: 'This node is not the leader and could not forward the call.',
    remedy: 'Call the node named as leader, or any other node after a moment.',
  }),
  NO_QUORUM: call('UNAVAILABLE', 'retry', {
    meaning: 'The node is not in contact with a leader, so it can commit nothing.',
    remedy: 'Try another node; if all say so, taactl status shows which nodes or links a majority lacks.',
  }),
  CATCHING_UP: call('UNAVAILABLE', 'retry', {
    meaning: 'The node lacks what was committed while it was down, old records, or its index of them.',
    remedy:
      'Connect to another node, or wait if this one makes progress; do not restart the next node before this is over.',
  }),
  LEDGER_DAMAGED: call('UNAVAILABLE', 'retry', {
    meaning: "A part of this node's ledger or documents is damaged. The node repairs it from the others.",
    remedy: 'Ask another node, or repeat later; taactl status shows how far the repair is.',
  }),
  SECOND_MEMBER_NEEDED: call('UNAVAILABLE', 'retry', {
    meaning:
      'The node is the only voter after a recovery, so no other node can attest the time of a certificate.',
    remedy: 'Have an administrator add a second member (taactl node add).',
  }),
  LEADERSHIP_NOT_TAKEN: call('FAILED_PRECONDITION', 'final', {
    meaning: 'The node that was to become leader did not take over in time; the leader remains the same.',
    remedy: 'Check with taactl node list that it votes, is active and up to date, and try again.',
  }),
  OVERLOADED: call('RESOURCE_EXHAUSTED', 'retry', {
    meaning: 'Too many requests already wait at the node.',
    remedy:
      'Try again after a moment, with increasing pauses, or after `retryAfterMs` if the details of the error contain it.',
  }),
  OUTCOME_UNKNOWN: call('UNKNOWN', 'retry', {
    meaning: 'The leader changed or a message was lost: the command may or may not take effect.',
    remedy:
      'Check with taactl audit tail whether it is on record, and order it again if not; a signed command takes effect at most once, however often it is sent.',
  }),
  SHUTTING_DOWN: call('UNAVAILABLE', 'retry', {
    meaning: 'The node is shutting down.',
    remedy: 'Connect to another node.',
  }),
  LEDGER_DIVERGED: call('UNAVAILABLE', 'retry', {
    meaning: "This node's tree differs from the published one; it stays up for inspection only.",
    remedy: 'Connect to another node; inspect this one with taactl audit verify and replace it.',
  }),
  NOT_PUBLISHED: call('UNAVAILABLE', 'retry', {
    meaning:
      'No checkpoint has been published for 20 seconds, because too few members sign; no audit can be completed.',
    remedy: 'Check the members that taactl status names as not signing.',
  }),
  DISK_STALLED: call('UNAVAILABLE', 'retry', {
    meaning: "A write to this node's data directory has not finished for 20 seconds.",
    remedy: 'Connect to another node; check the volume of this one, which is ready again once it responds.',
  }),
  WORK_STALLED: call('UNAVAILABLE', 'retry', {
    meaning: 'Entries, commands or audits have waited at this node for 20 seconds, and none has advanced.',
    remedy: 'Run taactl doctor; the cause is often the disk of another node, or a link.',
  }),
  LOG_SUSPECT: call('UNAVAILABLE', 'retry', {
    meaning:
      "A part of this node's log is damaged or missing; until it is repaired, the node does not vote, acknowledge or serve.",
    remedy: 'Connect to another node; taactl status says what was found and what to do.',
  }),
  LEAP_TABLE_NOT_APPROVED: call('UNAVAILABLE', 'retry', {
    meaning: "This node's leap-second table is not the approved one; it neither measures nor issues.",
    remedy:
      'Connect to another node; this one takes the approved list from the log once it has caught up (taactl clock leap).',
  }),
  ISSUING_CERTIFICATE_EXPIRED: call('UNAVAILABLE', 'retry', {
    meaning:
      'The certificate with which this node signs has expired, or will expire before an audit started now is completed.',
    remedy: 'Connect to another node; renew the certificate of this one (taactl expiry).',
  }),
  SIGNER_UNAVAILABLE: call('UNAVAILABLE', 'retry', {
    meaning: 'A signing key of this node is on a PKCS#11 token that is absent, late or faulty.',
    remedy:
      'Connect to another node. `taactl status` names the cause; the node comes back by itself when the token signs again.',
  }),
  NO_ISSUING_KEY: call('UNAVAILABLE', 'retry', {
    meaning:
      'The key with which this node signs certificates was reported as compromised, or the node does not have the new one.',
    remedy:
      'Connect to another node; give this one a new key (taactl node request-issuing), or put the file that is missing into its key directory.',
  }),
  STORAGE_FAILED: call('UNAVAILABLE', 'retry', {
    meaning: 'The node could not write to its disk, or read from it.',
    remedy: 'Connect to another node; check whether this disk is full or failing, then restart the node.',
  }),
  // The clock
  CLOCK_NOT_SYNCHRONISED: call('UNAVAILABLE', 'retry', {
    meaning: "The node's clock is not yet synchronised to its reference.",
    remedy: 'Connect to another node, or wait; taactl clock status shows the sources.',
  }),
  CLOCK_OUT_OF_TOLERANCE: call('UNAVAILABLE', 'retry', {
    meaning: "The uncertainty of the node's clock exceeds the limit of the policy.",
    remedy: 'Connect to another node; check that this one can reach its reference.',
  }),
  CLOCK_DISRUPTED: call('UNAVAILABLE', 'retry', {
    meaning: "The node's clock or its reference jumped; measurements in progress were abandoned.",
    remedy: 'Connect to another node; find out what jumped (taactl clock status, audit tail).',
  }),
  CLOCK_QUARANTINED: call('UNAVAILABLE', 'retry', {
    meaning: "The node's clock disagrees with the other nodes, and serves no time until it is released.",
    remedy: 'Connect to another node; compare the references of the sites.',
  }),
  CLOCK_DISPUTED: call('UNAVAILABLE', 'retry', {
    meaning:
      "This node's clock and another node's, or an address of its reference, contradict each other, and no majority has decided yet which is wrong.",
    remedy:
      'Connect to another node; compare the references of the sites (taactl clock status); if the dispute lasts although they agree, release the clocks (taactl clock release).',
  }),
  NO_CLUSTER_TIME: call('UNAVAILABLE', 'retry', {
    meaning:
      "Cluster time stands still, because the leader's clock has no confirmed time. A change of units or a list of tokens would get too early a date, so it was not recorded.",
    remedy:
      'Run taactl clock status, and repeat the command once the clocks are synchronised; a TSA sends its list again by itself.',
  }),
  // Who may do what
  IDENTITY_NOT_ACCEPTED: call('UNAUTHENTICATED', 'final', {
    meaning: 'The certificate contains no identity of the form taa://<cluster>/<role>/<name>.',
    remedy: 'Use a certificate issued by the CA of this cluster (taactl ca issue).',
  }),
  CERTIFICATE_EXPIRED: call('UNAUTHENTICATED', 'final', {
    meaning: "The caller's certificate has expired since the connection was opened.",
    remedy: 'Have it renewed (taactl ca renew), and connect with the new one.',
  }),
  WRONG_CLUSTER: call('PERMISSION_DENIED', 'final', {
    meaning: 'The caller belongs to another cluster, or to one with the same name but another genesis.',
    remedy: 'Check addresses, certificate and genesis file: they must be of the same cluster.',
  }),
  NOT_A_MEMBER: call('PERMISSION_DENIED', 'retry', {
    meaning:
      'The node is not a member of the cluster, has not joined yet, or is a member that does not audit.',
    remedy: 'Have an administrator add it (taactl node add), or connect to another node.',
  }),
  NODE_REMOVED: call('PERMISSION_DENIED', 'final', {
    meaning: 'The node was removed from the cluster; names are not reused.',
    remedy: 'Stop it; to have a node at that site again, add one with a new name and new keys.',
  }),
  DIRECTORY_UNKNOWN: call('PERMISSION_DENIED', 'final', {
    meaning: 'The node runs with another data directory than the one that the cluster knows.',
    remedy: 'Put the old data directory back, or replace the member (taactl node replace).',
  }),
  ROLE_NOT_ALLOWED: call('PERMISSION_DENIED', 'final', {
    meaning: "The role in the caller's certificate does not allow this call on this listener.",
    remedy:
      'Use a certificate with a role that allows it (docs/reference/access.md), and the listener that serves it.',
  }),
  CLIENT_NOT_REGISTERED: call('PERMISSION_DENIED', 'final', {
    meaning: 'No device is registered for this identity.',
    remedy: 'Ask the operator to register it (taactl client register).',
  }),
  CREDENTIAL_NOT_REGISTERED: call('PERMISSION_DENIED', 'final', {
    meaning: 'The identity is registered, but with another key.',
    remedy: 'Use the registered key, or have the new one registered.',
  }),
  CREDENTIAL_SUSPENDED: call('PERMISSION_DENIED', 'final', {
    meaning: 'The key is suspended.',
    remedy: 'Ask the operator why; the key cannot be used until it is released.',
  }),
  NOT_YOUR_RECORD: call('PERMISSION_DENIED', 'final', {
    meaning: 'A client may only read the records of its own device.',
    remedy: 'Use the device id from Welcome, or ask an auditor to read it.',
  }),
  NOT_LABORATORY: call('FAILED_PRECONDITION', 'final', {
    meaning: 'This call exists only in a laboratory, and the genesis says that this cluster is not one.',
    remedy: 'Use a laboratory (taad lab).',
  }),
  NTP_KEY_NOT_ISSUED: call('FAILED_PRECONDITION', 'final', {
    meaning: 'The node could not give a device an NTP key.',
    remedy: 'Correct the problem that the message names, and repeat the command.',
  }),
  // Messages and limits
  MALFORMED_MESSAGE: call('INVALID_ARGUMENT', 'final', {
    meaning: 'A message could not be decoded, or a field is out of range.',
    remedy: 'Correct the named field; proto/ states the range of each.',
  }),
  MESSAGE_TOO_LARGE: call('RESOURCE_EXHAUSTED', 'final', {
    meaning: 'A message is larger than its receiver accepts.',
    remedy: 'Send or request less in one message.',
  }),
  UNEXPECTED_MESSAGE: call('FAILED_PRECONDITION', 'final', {
    meaning: 'The message does not fit the state of the session, e.g. it came before Hello.',
    remedy: 'Follow the order given in proto/taa/v1/time.proto.',
  }),
  SESSION_STALLED: call('DEADLINE_EXCEEDED', 'retry', {
    meaning: 'The stream was opened, but no Hello followed in time.',
    remedy: 'Send Hello immediately after opening the stream.',
  }),
  SLOW_CONSUMER: call('RESOURCE_EXHAUSTED', 'retry', {
    meaning: 'The caller does not read what the node sends.',
    remedy: 'Read the stream without blocking, then connect again.',
  }),
  SESSION_LIMIT: call('RESOURCE_EXHAUSTED', 'retry', {
    meaning: 'The identity, or all callers of the node together, have as many open streams as allowed.',
    remedy: 'Close streams that are not needed, or connect to another node.',
  }),
  RATE_LIMITED: call('RESOURCE_EXHAUSTED', 'retry', {
    meaning: 'The identity calls more often than allowed.',
    remedy: 'Call less often, with increasing pauses.',
  }),
  TOKEN_QUOTA_EXCEEDED: call('RESOURCE_EXHAUSTED', 'retry', {
    meaning: 'The device records more tokens than its quota allows.',
    remedy: 'Wait until the quota has refilled, or have it raised with taactl client quota.',
  }),
  METHOD_UNKNOWN: call('UNIMPLEMENTED', 'final', {
    meaning: 'The listener does not serve this method.',
    remedy: 'Use the address of the right listener; check that client and node have the same version.',
  }),
  NODE_TOO_OLD: call('FAILED_PRECONDITION', 'retry', {
    meaning: 'The node runs a program that is too old for this client.',
    remedy: 'Use another node, and upgrade this one (docs/guides/upgrading.md).',
  }),
  // Commands and the log
  COMMAND_REFUSED: call('FAILED_PRECONDITION', 'final', {
    meaning: 'The command was committed and refused; the refusal is on record.',
    remedy: 'Correct the problem that the message names, and sign a new command.',
  }),
  DOCUMENT_NOT_TAKEN: call('UNAVAILABLE', 'retry', {
    meaning: 'The node did not store the document, for the reason that the message names; another one may.',
    remedy: 'Remove the cause, and send the document again; the parts that have arrived are not sent twice.',
  }),
  DOCUMENT_NOT_SPREAD: call('UNAVAILABLE', 'retry', {
    meaning:
      'The command names a document that too few nodes have on disk; it was not committed, because losing a disk could lose the document.',
    remedy:
      'Bring back the nodes that are missing (taactl status), and repeat; a document that no node has must be added again.',
  }),
  CLIENT_STOPPED: call('FAILED_PRECONDITION', 'final', {
    meaning: 'A stop order stands against this device.',
    remedy:
      'Ask the operator why it stands (taactl client show). The stop at the end of the service is never lifted.',
  }),
  CLIENT_HELD: call('FAILED_PRECONDITION', 'final', {
    meaning:
      'The cluster was recovered after a loss of records, and nobody has signed for this device since.',
    remedy: 'Ask the operator to release it (taactl recovery review); the SDK connects again by itself.',
  }),
  STOP_NOT_ON_RECORD: call('FAILED_PRECONDITION', 'final', {
    meaning: 'The device obeys a stop order whose record was lost in a recovery or a rollback.',
    remedy:
      'Ask the operator to enter the stop again (taactl client stop), and to release it when its cause is resolved.',
  }),
  SERVICE_SUSPENDED: call('UNAVAILABLE', 'retry', {
    meaning: 'The service of this site is interrupted, as was announced or for an emergency.',
    remedy: 'Connect to a node at another site; taactl service list says until when.',
  }),
  NOT_FOUND: call('NOT_FOUND', 'final', {
    meaning: 'The requested item does not exist on this node.',
    remedy: 'Check the name or number.',
  }),
  BEYOND_LOG: call('OUT_OF_RANGE', 'retry', {
    meaning: "The position is beyond the end of this node's log.",
    remedy: 'Ask for a position below the size, or wait until the node has caught up.',
  }),
  NOT_YET_PUBLISHED: call('UNAVAILABLE', 'retry', {
    meaning: 'No published checkpoint covers it yet.',
    remedy: 'Try again after a moment; if it lasts, too few nodes sign checkpoints (taactl status).',
  }),
  // The connection to the node
  UNREACHABLE: call('UNAVAILABLE', 'retry', {
    meaning: 'The node could not be reached, or the TLS handshake failed.',
    remedy:
      'Check that the node runs, its address, and that this host may reach the port directly: no HTTP proxy is used. After a failed handshake, check the clocks of both hosts, and that both certificates are valid and issued by the same CA.',
  }),
  DEADLINE_EXCEEDED: call('DEADLINE_EXCEEDED', 'retry', {
    meaning: 'No answer came in time.',
    remedy: 'Try again, or try another node.',
  }),
  CANCELLED: call('CANCELLED', 'retry', {
    meaning: 'The call was cancelled.',
    remedy: 'Call again if the answer is still needed.',
  }),
  INTERNAL: call('INTERNAL', 'final', {
    meaning: 'An unexpected error occurred in the node.',
    remedy: "Look at the node's log at this time, and report the error.",
  }),
  // Why an audit was not passed
  OFFSET_OUTSIDE_LIMIT: audit('final', {
    meaning: "The device's clock is certainly outside the limit of its policy.",
    remedy: 'Correct the clock of the device; it must not issue until an audit is passed.',
  }),
  OFFSET_NOT_DECIDED: audit('retry', {
    meaning: 'The limit lies within the uncertainty of the measurement: it is neither a pass nor a fail.',
    remedy: 'Measure again; if it lasts, correct the clock, or use a nearer node.',
  }),
  TOKENS_NOT_RECORDED: audit('final', {
    meaning: 'The device has a unit whose tokens must be recorded, and did not state that it records them.',
    remedy: 'Use the gate of a current agent, record through the SDK, or have the unit removed.',
  }),
  DELAY_TOO_LONG: audit('retry', {
    meaning: 'Even the shortest round trip was longer than the policy allows.',
    remedy: 'Measure again, or use a nearer node.',
  }),
  TSA_UNREACHABLE: audit('retry', {
    meaning: 'The node could not connect to a TSA that is audited by token, or lost the connection.',
    remedy:
      'Check the URL, the firewall and the proxy of the node’s site. Name a private CA under tsaAccess in taad.yaml.',
  }),
  TSA_TIMEOUT: audit('retry', {
    meaning: 'The TSA did not answer within ten times the delay limit (1 to 15 s).',
    remedy: 'Check the TSA and the network. Give a slow TSA a longer --max-delay.',
  }),
  TSA_ACCESS_DENIED: audit('retry', {
    meaning: 'The TSA refused the node’s password or client certificate, or the node cannot read them.',
    remedy:
      'Check tsaAccess in taad.yaml on that node, whose URL must be exactly the registered one; run taad --check-config.',
  }),
  TSA_HTTP_ERROR: audit('retry', {
    meaning: 'The TSA answered with an HTTP error or with a redirect, which is never followed.',
    remedy: 'Check the URL; correct it with taactl client set-url.',
  }),
  TSA_REJECTED: audit('retry', {
    meaning: 'The TSA refused to issue a token, for example with timeNotAvailable.',
    remedy:
      'Ask the subscriber to look at the TSA’s log; taactl client show has the reason that the TSA gave.',
  }),
  TSA_BAD_RESPONSE: audit('retry', {
    meaning:
      'The response is too large, is not a time-stamp response, or has a token without a nonce or with an algorithm that is not judged.',
    remedy: 'Check that the URL is that of an RFC 3161 service; taactl client show says what was wrong.',
  }),
  TSA_REPLAYED: audit('retry', {
    meaning: 'A registered unit signed the token, but for another request.',
    remedy: 'Look for a cache or an attacker between the node and the TSA.',
  }),
  TSA_WRONG_SIGNER: audit('retry', {
    meaning: 'The token is not signed by a registered unit, or that unit’s key was reported as compromised.',
    remedy:
      'If the TSA has a new certificate, register it with taactl client add-unit. Otherwise treat it as an incident.',
  }),
  TOO_FEW_SAMPLES: audit('retry', {
    meaning: 'Too few probes were answered.',
    remedy: 'Answer probes immediately; check the connection.',
  }),
  PROBE_TIMEOUT: audit('retry', {
    meaning: 'A probe, or the request for signed readings, was not answered in time.',
    remedy: 'Answer immediately; check the connection.',
  }),
  READINGS_NOT_SIGNED: audit('final', {
    meaning:
      'The signed statement does not contain the readings that the client sent, or is for another audit, or its signature is wrong.',
    remedy:
      'Sign exactly the readings that were sent, with the key of the registered certificate (docs/reference/formats.md).',
  }),
  READINGS_INCONSISTENT: audit('final', {
    meaning: 'The readings contradict each other, or the signed statement.',
    remedy: 'Check the clock and the client software of the device.',
  }),
  NEAR_LEAP_SECOND: audit('retry', {
    meaning: 'A reading from a clock that does not keep TAI was taken within 5 s of a leap second.',
    remedy: 'Measure again after the leap second, or use a clock that keeps TAI.',
  }),
  LEAP_TABLE_STALE: audit('retry', {
    meaning: 'A possible leap second is near or has just passed, and it is in doubt whether it takes place.',
    remedy: 'Look at taactl clock leap; approve the current table, or enter what was announced.',
  }),
  AUDIT_PENDING: audit('retry', {
    meaning: 'Another node is still working on the audit.',
    remedy: 'Ask again after a moment, or request a new audit here.',
  }),
  NOT_CONFIRMED: audit('retry', {
    meaning: 'No later sample confirmed the clock that had measured.',
    remedy: 'Measure again.',
  }),
  NOT_ISSUED_IN_TIME: audit('retry', {
    meaning: 'The measurement was committed, but not certified before its deadline.',
    remedy: 'Measure again.',
  }),
} as const satisfies Record<string, ReasonInfo>;

export type ErrorReason = keyof typeof reasons;

export const isErrorReason = (text: string): text is ErrorReason => Object.hasOwn(reasons, text);

export const reasonInfo = (reason: ErrorReason): ReasonInfo => reasons[reason];

/** The sentence of `details` that begins with a node's impairment, or else its general meaning and remedy. */
export const explainReason = (reason: string, details: readonly string[]): string =>
  details.find((detail) => detail.startsWith(reason)) ??
  (isErrorReason(reason) ? `${reason}: ${reasons[reason].meaning} ${reasons[reason].remedy}` : reason);
