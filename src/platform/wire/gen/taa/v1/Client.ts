// Original file: proto/taa/v1/admin.proto

import type { AuditPolicy as _taa_v1_AuditPolicy, AuditPolicy__Output as _taa_v1_AuditPolicy__Output } from '../../taa/v1/AuditPolicy.js';
import type { Verdict as _taa_v1_Verdict, Verdict__Output as _taa_v1_Verdict__Output } from '../../taa/v1/Verdict.js';
import type { ClientKey as _taa_v1_ClientKey, ClientKey__Output as _taa_v1_ClientKey__Output } from '../../taa/v1/ClientKey.js';
import type { ReportedStop as _taa_v1_ReportedStop, ReportedStop__Output as _taa_v1_ReportedStop__Output } from '../../taa/v1/ReportedStop.js';
import type { TokenAudit as _taa_v1_TokenAudit, TokenAudit__Output as _taa_v1_TokenAudit__Output } from '../../taa/v1/TokenAudit.js';
import type { Long } from '@grpc/proto-loader';

export interface Client {
  /**
   * Opaque id of the device in the audit log.
   */
  'device'?: (string);
  /**
   * Opaque id of the subscriber to whom it belongs.
   */
  'subscriber'?: (string);
  /**
   * Identity in its TLS certificate: taa://<cluster>/client/<name>.
   */
  'identity'?: (string);
  /**
   * The policy that applies to it: that of the cluster, with its own values.
   */
  'policy'?: (_taa_v1_AuditPolicy | null);
  /**
   * A stop order stands against it.
   */
  'stopped'?: (boolean);
  /**
   * Reason given with that order; empty if none stands.
   */
  'stopReason'?: (string);
  /**
   * Leaf index of that order; 0 if none stands.
   */
  'stopOrder'?: (number | string | Long);
  /**
   * The client has confirmed, signed, that it has stopped.
   */
  'stopAcknowledged'?: (boolean);
  /**
   * Sequence number of its last audit; 0 if there was none.
   */
  'lastSequence'?: (number | string | Long);
  /**
   * It has an open session with the called node.
   */
  'connected'?: (boolean);
  /**
   * Verdict of its last audit; UNSPECIFIED if there was none.
   */
  'lastVerdict'?: (_taa_v1_Verdict);
  /**
   * TSA − UTC(NICT) of the last audit lies in [low, high]. Unit: ns.
   */
  'lastLowNs'?: (number | string | Long);
  /**
   * Upper end of that interval. Unit: ns.
   */
  'lastHighNs'?: (number | string | Long);
  /**
   * Its keys, suspended ones included, in the order in which they were registered.
   */
  'keys'?: (_taa_v1_ClientKey)[];
  /**
   * Names of the policy values that are its own (limit, interval, …): they do not change with the policy of the cluster.
   */
  'ownPolicy'?: (string)[];
  /**
   * Names the detached body with the certificates of its time-stamping units (GetBody), 32 bytes; empty if there are none.
   */
  'units'?: (Buffer | Uint8Array | string);
  /**
   * Sequence number of its newest certified audit; may be 0 if none of its last 8 was certified. While checkpoints are overdue, only
   * published certificates count, because the client gets no others.
   */
  'certifiedSequence'?: (number | string | Long);
  /**
   * Cluster time of that audit's measurement. Unit: TAI ns; 0 without one.
   */
  'certifiedTaiNs'?: (number | string | Long);
  /**
   * That time plus the audit's lease. A stop or a failed audit ends the lease earlier. Unit: TAI ns; 0 without one.
   */
  'leaseEndTaiNs'?: (number | string | Long);
  /**
   * One of its last 8 audits failed, and no later one was certified.
   */
  'failed'?: (boolean);
  /**
   * It is held since a recovery, until people release it.
   */
  'held'?: (boolean);
  /**
   * What it told the called node when it last tried to connect after a recovery; absent if it has not tried there.
   */
  'reportedStop'?: (_taa_v1_ReportedStop | null);
  /**
   * Cluster time of the measurement of its last audit, whatever the verdict. Unit: TAI ns; 0 if there was none.
   */
  'lastAuditTaiNs'?: (number | string | Long);
  /**
   * The salted hash of the certificates that it has announced as units, for GetBody; empty if there are none, or if all
   * their keys were reported as stolen.
   */
  'announcedUnits'?: (Buffer | Uint8Array | string);
  /**
   * `unregistered` or `expired` while it reports that its TSA signs with such a certificate; otherwise empty.
   */
  'signerProblem'?: (string);
  /**
   * Present if the device is audited by its time-stamp tokens. It then has no keys, no session and no interlock.
   */
  'tokenAudit'?: (_taa_v1_TokenAudit | null);
  /**
   * Why the tokens that it issues now would get no Yes: noUnit, noValidUnit, unregisteredSigner, expiredSigner, noLease,
   * stoppedPartner or notRecording. `inconclusive` says only that the last three audits decided nothing. Otherwise empty.
   */
  'evidenceGap'?: (string);
  /**
   * The other devices with which it shares a time-stamping unit.
   */
  'group'?: (string)[];
  /**
   * What it stated in its last audit to check before a token leaves: token, clock or hostClock. Empty if it stated nothing.
   */
  'checks'?: (string);
  /**
   * It stated that it samples its TSA by token.
   */
  'probed'?: (boolean);
  /**
   * It stated that it records each token.
   */
  'records'?: (boolean);
  /**
   * SHA-256 of the key of each of its units whose tokens must be recorded; 32 bytes each.
   */
  'recordingKeys'?: (Buffer | Uint8Array | string)[];
  /**
   * The number of hashes in its token lists. One that was sent again counts twice.
   */
  'recordedTokens'?: (number | string | Long);
  /**
   * Its quota on average. Unit: tokens a second; 0 if it never had a recording unit.
   */
  'tokenRate'?: (number);
  /**
   * Its quota at once. Unit: tokens.
   */
  'tokenBurst'?: (number);
  /**
   * Its subscriber agrees that its token lists are published.
   */
  'publishesLists'?: (boolean);
  /**
   * When an ordered termination ends its service, or has ended it. Unit: TAI ns; 0 if none is ordered.
   */
  'serviceEndTaiNs'?: (number | string | Long);
  /**
   * Its service has ended, or it awaits that end with all keys suspended.
   */
  'retired'?: (boolean);
  /**
   * All of its keys are suspended, and an order that ends its service awaits approval.
   */
  'retirementProposed'?: (boolean);
  /**
   * The commands of the orders about this device that await approval, such as releaseClient. Only ListClients of AdminService sets this.
   */
  'waitingCommands'?: (string)[];
  /**
   * Its stop comes from an interruption of the service. The stop ends with the interruption, and releaseClient is refused.
   */
  'stoppedByInterruption'?: (boolean);
  /**
   * The code with which it tells a node that it refuses its customers for a cause of its own, such as CHRONY_SLEW; otherwise empty. It is
   * the device's own word, some seconds old, and no record holds it.
   */
  'closure'?: (string);
}

export interface Client__Output {
  /**
   * Opaque id of the device in the audit log.
   */
  'device': (string);
  /**
   * Opaque id of the subscriber to whom it belongs.
   */
  'subscriber': (string);
  /**
   * Identity in its TLS certificate: taa://<cluster>/client/<name>.
   */
  'identity': (string);
  /**
   * The policy that applies to it: that of the cluster, with its own values.
   */
  'policy': (_taa_v1_AuditPolicy__Output | null);
  /**
   * A stop order stands against it.
   */
  'stopped': (boolean);
  /**
   * Reason given with that order; empty if none stands.
   */
  'stopReason': (string);
  /**
   * Leaf index of that order; 0 if none stands.
   */
  'stopOrder': (string);
  /**
   * The client has confirmed, signed, that it has stopped.
   */
  'stopAcknowledged': (boolean);
  /**
   * Sequence number of its last audit; 0 if there was none.
   */
  'lastSequence': (string);
  /**
   * It has an open session with the called node.
   */
  'connected': (boolean);
  /**
   * Verdict of its last audit; UNSPECIFIED if there was none.
   */
  'lastVerdict': (_taa_v1_Verdict__Output);
  /**
   * TSA − UTC(NICT) of the last audit lies in [low, high]. Unit: ns.
   */
  'lastLowNs': (string);
  /**
   * Upper end of that interval. Unit: ns.
   */
  'lastHighNs': (string);
  /**
   * Its keys, suspended ones included, in the order in which they were registered.
   */
  'keys': (_taa_v1_ClientKey__Output)[];
  /**
   * Names of the policy values that are its own (limit, interval, …): they do not change with the policy of the cluster.
   */
  'ownPolicy': (string)[];
  /**
   * Names the detached body with the certificates of its time-stamping units (GetBody), 32 bytes; empty if there are none.
   */
  'units': (Buffer);
  /**
   * Sequence number of its newest certified audit; may be 0 if none of its last 8 was certified. While checkpoints are overdue, only
   * published certificates count, because the client gets no others.
   */
  'certifiedSequence': (string);
  /**
   * Cluster time of that audit's measurement. Unit: TAI ns; 0 without one.
   */
  'certifiedTaiNs': (string);
  /**
   * That time plus the audit's lease. A stop or a failed audit ends the lease earlier. Unit: TAI ns; 0 without one.
   */
  'leaseEndTaiNs': (string);
  /**
   * One of its last 8 audits failed, and no later one was certified.
   */
  'failed': (boolean);
  /**
   * It is held since a recovery, until people release it.
   */
  'held': (boolean);
  /**
   * What it told the called node when it last tried to connect after a recovery; absent if it has not tried there.
   */
  'reportedStop': (_taa_v1_ReportedStop__Output | null);
  /**
   * Cluster time of the measurement of its last audit, whatever the verdict. Unit: TAI ns; 0 if there was none.
   */
  'lastAuditTaiNs': (string);
  /**
   * The salted hash of the certificates that it has announced as units, for GetBody; empty if there are none, or if all
   * their keys were reported as stolen.
   */
  'announcedUnits': (Buffer);
  /**
   * `unregistered` or `expired` while it reports that its TSA signs with such a certificate; otherwise empty.
   */
  'signerProblem': (string);
  /**
   * Present if the device is audited by its time-stamp tokens. It then has no keys, no session and no interlock.
   */
  'tokenAudit': (_taa_v1_TokenAudit__Output | null);
  /**
   * Why the tokens that it issues now would get no Yes: noUnit, noValidUnit, unregisteredSigner, expiredSigner, noLease,
   * stoppedPartner or notRecording. `inconclusive` says only that the last three audits decided nothing. Otherwise empty.
   */
  'evidenceGap': (string);
  /**
   * The other devices with which it shares a time-stamping unit.
   */
  'group': (string)[];
  /**
   * What it stated in its last audit to check before a token leaves: token, clock or hostClock. Empty if it stated nothing.
   */
  'checks': (string);
  /**
   * It stated that it samples its TSA by token.
   */
  'probed': (boolean);
  /**
   * It stated that it records each token.
   */
  'records': (boolean);
  /**
   * SHA-256 of the key of each of its units whose tokens must be recorded; 32 bytes each.
   */
  'recordingKeys': (Buffer)[];
  /**
   * The number of hashes in its token lists. One that was sent again counts twice.
   */
  'recordedTokens': (string);
  /**
   * Its quota on average. Unit: tokens a second; 0 if it never had a recording unit.
   */
  'tokenRate': (number);
  /**
   * Its quota at once. Unit: tokens.
   */
  'tokenBurst': (number);
  /**
   * Its subscriber agrees that its token lists are published.
   */
  'publishesLists': (boolean);
  /**
   * When an ordered termination ends its service, or has ended it. Unit: TAI ns; 0 if none is ordered.
   */
  'serviceEndTaiNs': (string);
  /**
   * Its service has ended, or it awaits that end with all keys suspended.
   */
  'retired': (boolean);
  /**
   * All of its keys are suspended, and an order that ends its service awaits approval.
   */
  'retirementProposed': (boolean);
  /**
   * The commands of the orders about this device that await approval, such as releaseClient. Only ListClients of AdminService sets this.
   */
  'waitingCommands': (string)[];
  /**
   * Its stop comes from an interruption of the service. The stop ends with the interruption, and releaseClient is refused.
   */
  'stoppedByInterruption': (boolean);
  /**
   * The code with which it tells a node that it refuses its customers for a cause of its own, such as CHRONY_SLEW; otherwise empty. It is
   * the device's own word, some seconds old, and no record holds it.
   */
  'closure': (string);
}
