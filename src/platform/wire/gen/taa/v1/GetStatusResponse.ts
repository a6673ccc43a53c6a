// Original file: proto/taa/v1/admin.proto

import type { RaftRole as _taa_v1_RaftRole, RaftRole__Output as _taa_v1_RaftRole__Output } from '../../taa/v1/RaftRole.js';
import type { ClockState as _taa_v1_ClockState, ClockState__Output as _taa_v1_ClockState__Output } from '../../taa/v1/ClockState.js';
import type { NodeStatus as _taa_v1_NodeStatus, NodeStatus__Output as _taa_v1_NodeStatus__Output } from '../../taa/v1/NodeStatus.js';
import type { LinkStatus as _taa_v1_LinkStatus, LinkStatus__Output as _taa_v1_LinkStatus__Output } from '../../taa/v1/LinkStatus.js';
import type { BrokenLink as _taa_v1_BrokenLink, BrokenLink__Output as _taa_v1_BrokenLink__Output } from '../../taa/v1/BrokenLink.js';
import type { BackupStatus as _taa_v1_BackupStatus, BackupStatus__Output as _taa_v1_BackupStatus__Output } from '../../taa/v1/BackupStatus.js';
import type { AlarmStatus as _taa_v1_AlarmStatus, AlarmStatus__Output as _taa_v1_AlarmStatus__Output } from '../../taa/v1/AlarmStatus.js';
import type { NodeNote as _taa_v1_NodeNote, NodeNote__Output as _taa_v1_NodeNote__Output } from '../../taa/v1/NodeNote.js';
import type { ServiceStatus as _taa_v1_ServiceStatus, ServiceStatus__Output as _taa_v1_ServiceStatus__Output } from '../../taa/v1/ServiceStatus.js';
import type { RestartObstacle as _taa_v1_RestartObstacle, RestartObstacle__Output as _taa_v1_RestartObstacle__Output } from '../../taa/v1/RestartObstacle.js';
import type { FindingFacts as _taa_v1_FindingFacts, FindingFacts__Output as _taa_v1_FindingFacts__Output } from '../../taa/v1/FindingFacts.js';
import type { Long } from '@grpc/proto-loader';

export interface GetStatusResponse {
  /**
   * Cluster id, as in the genesis.
   */
  'cluster'?: (string);
  /**
   * The genesis says that this is a laboratory: its certificates claim nothing about UTC(NICT).
   */
  'laboratory'?: (boolean);
  /**
   * Name of the answering node.
   */
  'node'?: (string);
  /**
   * Site of the answering node.
   */
  'site'?: (string);
  /**
   * Version of its program.
   */
  'version'?: (string);
  /**
   * Its current Raft role.
   */
  'role'?: (_taa_v1_RaftRole);
  /**
   * Its Raft term, which grows with each election and never falls.
   */
  'term'?: (number | string | Long);
  /**
   * Name of the leader of that term; empty while unknown.
   */
  'leader'?: (string);
  /**
   * Index of the last entry in its Raft log, counted from 1; 0 if there is none.
   */
  'lastIndex'?: (number | string | Long);
  /**
   * Index of the last entry that it knows to be committed. At most `last_index`.
   */
  'commitIndex'?: (number | string | Long);
  /**
   * Index of the last entry that it has applied to its state. At most `commit_index`.
   */
  'appliedIndex'?: (number | string | Long);
  /**
   * Size of its tree of records. Unit: leaves.
   */
  'logSize'?: (number | string | Long);
  /**
   * RFC 6962 root over those leaves, 32 bytes.
   */
  'root'?: (Buffer | Uint8Array | string);
  /**
   * Size of the newest checkpoint that it knows to be published. Unit: leaves.
   */
  'publishedSize'?: (number | string | Long);
  /**
   * Cluster time of the last applied entry. Unit: TAI ns since 1970-01-01T00:00:00 TAI; 0 before the first.
   */
  'clusterTimeTaiNs'?: (number | string | Long);
  /**
   * State of its clock.
   */
  'clockState'?: (_taa_v1_ClockState);
  /**
   * Why the node cannot do all of its work, as error reasons, e.g. LEDGER_DIVERGED; empty if it is healthy.
   */
  'impairments'?: (string)[];
  /**
   * All members in force, and those whose addition is ordered but not in force yet.
   */
  'nodes'?: (_taa_v1_NodeStatus)[];
  /**
   * Number of its open client sessions.
   */
  'sessions'?: (number | string | Long);
  /**
   * Storage engine of its data directory: rocksdb or leveldb.
   */
  'storageEngine'?: (string);
  /**
   * For some of the impairments, a sentence that begins with the reason and says what was found and what to do.
   */
  'impairmentDetails'?: (string)[];
  /**
   * Number of the membership in force; 0 for the first members.
   */
  'membershipVersion'?: (number | string | Long);
  /**
   * A change of the members is ordered, but not in force yet.
   */
  'membershipPending'?: (boolean);
  /**
   * The last change is attested by a published checkpoint, so that another one can be ordered.
   */
  'membershipAttested'?: (boolean);
  /**
   * On the leader: the newly ordered member that has not connected yet; empty if there is none.
   */
  'membershipAwaits'?: (string);
  /**
   * Sites whose loss would stop the service, because too few members would be left to commit, to publish or to measure, or they
   * could not reach each other. Only the leader takes into account which members are down already.
   */
  'criticalSites'?: (string)[];
  /**
   * Version of the replicated state machine in force, from 1.
   */
  'stateMachineVersion'?: (number);
  /**
   * The newest version of it that this node's program knows.
   */
  'supportsVersion'?: (number);
  /**
   * Site where the leader should be, whether or not a node there can lead; empty if there is no preference.
   */
  'preferredSite'?: (string);
  /**
   * Problems that will stop the node unless somebody acts, as sentences with the remedy.
   */
  'warnings'?: (string)[];
  /**
   * On the leader: why the ordered change of the members cannot be carried out; empty if it can.
   */
  'membershipProblem'?: (string);
  /**
   * What it receives from each other member.
   */
  'links'?: (_taa_v1_LinkStatus)[];
  /**
   * The links of the whole cluster that it knows to be broken, from its own checks and from the reports of the members that it hears.
   */
  'brokenLinks'?: (_taa_v1_BrokenLink)[];
  /**
   * Name of the Time Assessment Authority on monthly reports (`notices.issuer`); empty if this node has none.
   */
  'reportIssuer'?: (string);
  /**
   * Its local and its off-site backup.
   */
  'backups'?: (_taa_v1_BackupStatus)[];
  /**
   * For each of `warnings`, what it is about: its code in the journal, in capitals, or one of member, certificate, root, logKey, disk,
   * link, clock, backup, notice, register, doubt, index and ntp.
   */
  'warningSubjects'?: (string)[];
  /**
   * Free space for its data directory. Unit: bytes.
   */
  'diskFreeBytes'?: (number | string | Long);
  /**
   * Size of the volume with its data directory. Unit: bytes; 0 if the space is unknown.
   */
  'diskSizeBytes'?: (number | string | Long);
  /**
   * The alarms in its journal since its start that it has not called off.
   */
  'alarms'?: (_taa_v1_AlarmStatus)[];
  /**
   * Advice about states that are deliberate or pass by themselves.
   */
  'notes'?: (_taa_v1_NodeNote)[];
  /**
   * Sites whose loss would stop the service even if every member worked, as in a cluster with two sites.
   */
  'criticalSitesByDesign'?: (string)[];
  /**
   * The service as TSAs see it. Only the leader surely knows the newest leases.
   */
  'service'?: (_taa_v1_ServiceStatus | null);
  /**
   * The sites that are not safe to restart, once for each reason. Only the leader knows all of them.
   */
  'restartObstacles'?: (_taa_v1_RestartObstacle)[];
  /**
   * For each of `warnings`, what programs need to know of it.
   */
  'warningFacts'?: (_taa_v1_FindingFacts)[];
  /**
   * For each of `impairment_details`, the impairment that it explains.
   */
  'impairmentDetailReasons'?: (string)[];
}

export interface GetStatusResponse__Output {
  /**
   * Cluster id, as in the genesis.
   */
  'cluster': (string);
  /**
   * The genesis says that this is a laboratory: its certificates claim nothing about UTC(NICT).
   */
  'laboratory': (boolean);
  /**
   * Name of the answering node.
   */
  'node': (string);
  /**
   * Site of the answering node.
   */
  'site': (string);
  /**
   * Version of its program.
   */
  'version': (string);
  /**
   * Its current Raft role.
   */
  'role': (_taa_v1_RaftRole__Output);
  /**
   * Its Raft term, which grows with each election and never falls.
   */
  'term': (string);
  /**
   * Name of the leader of that term; empty while unknown.
   */
  'leader': (string);
  /**
   * Index of the last entry in its Raft log, counted from 1; 0 if there is none.
   */
  'lastIndex': (string);
  /**
   * Index of the last entry that it knows to be committed. At most `last_index`.
   */
  'commitIndex': (string);
  /**
   * Index of the last entry that it has applied to its state. At most `commit_index`.
   */
  'appliedIndex': (string);
  /**
   * Size of its tree of records. Unit: leaves.
   */
  'logSize': (string);
  /**
   * RFC 6962 root over those leaves, 32 bytes.
   */
  'root': (Buffer);
  /**
   * Size of the newest checkpoint that it knows to be published. Unit: leaves.
   */
  'publishedSize': (string);
  /**
   * Cluster time of the last applied entry. Unit: TAI ns since 1970-01-01T00:00:00 TAI; 0 before the first.
   */
  'clusterTimeTaiNs': (string);
  /**
   * State of its clock.
   */
  'clockState': (_taa_v1_ClockState__Output);
  /**
   * Why the node cannot do all of its work, as error reasons, e.g. LEDGER_DIVERGED; empty if it is healthy.
   */
  'impairments': (string)[];
  /**
   * All members in force, and those whose addition is ordered but not in force yet.
   */
  'nodes': (_taa_v1_NodeStatus__Output)[];
  /**
   * Number of its open client sessions.
   */
  'sessions': (string);
  /**
   * Storage engine of its data directory: rocksdb or leveldb.
   */
  'storageEngine': (string);
  /**
   * For some of the impairments, a sentence that begins with the reason and says what was found and what to do.
   */
  'impairmentDetails': (string)[];
  /**
   * Number of the membership in force; 0 for the first members.
   */
  'membershipVersion': (string);
  /**
   * A change of the members is ordered, but not in force yet.
   */
  'membershipPending': (boolean);
  /**
   * The last change is attested by a published checkpoint, so that another one can be ordered.
   */
  'membershipAttested': (boolean);
  /**
   * On the leader: the newly ordered member that has not connected yet; empty if there is none.
   */
  'membershipAwaits': (string);
  /**
   * Sites whose loss would stop the service, because too few members would be left to commit, to publish or to measure, or they
   * could not reach each other. Only the leader takes into account which members are down already.
   */
  'criticalSites': (string)[];
  /**
   * Version of the replicated state machine in force, from 1.
   */
  'stateMachineVersion': (number);
  /**
   * The newest version of it that this node's program knows.
   */
  'supportsVersion': (number);
  /**
   * Site where the leader should be, whether or not a node there can lead; empty if there is no preference.
   */
  'preferredSite': (string);
  /**
   * Problems that will stop the node unless somebody acts, as sentences with the remedy.
   */
  'warnings': (string)[];
  /**
   * On the leader: why the ordered change of the members cannot be carried out; empty if it can.
   */
  'membershipProblem': (string);
  /**
   * What it receives from each other member.
   */
  'links': (_taa_v1_LinkStatus__Output)[];
  /**
   * The links of the whole cluster that it knows to be broken, from its own checks and from the reports of the members that it hears.
   */
  'brokenLinks': (_taa_v1_BrokenLink__Output)[];
  /**
   * Name of the Time Assessment Authority on monthly reports (`notices.issuer`); empty if this node has none.
   */
  'reportIssuer': (string);
  /**
   * Its local and its off-site backup.
   */
  'backups': (_taa_v1_BackupStatus__Output)[];
  /**
   * For each of `warnings`, what it is about: its code in the journal, in capitals, or one of member, certificate, root, logKey, disk,
   * link, clock, backup, notice, register, doubt, index and ntp.
   */
  'warningSubjects': (string)[];
  /**
   * Free space for its data directory. Unit: bytes.
   */
  'diskFreeBytes': (string);
  /**
   * Size of the volume with its data directory. Unit: bytes; 0 if the space is unknown.
   */
  'diskSizeBytes': (string);
  /**
   * The alarms in its journal since its start that it has not called off.
   */
  'alarms': (_taa_v1_AlarmStatus__Output)[];
  /**
   * Advice about states that are deliberate or pass by themselves.
   */
  'notes': (_taa_v1_NodeNote__Output)[];
  /**
   * Sites whose loss would stop the service even if every member worked, as in a cluster with two sites.
   */
  'criticalSitesByDesign': (string)[];
  /**
   * The service as TSAs see it. Only the leader surely knows the newest leases.
   */
  'service': (_taa_v1_ServiceStatus__Output | null);
  /**
   * The sites that are not safe to restart, once for each reason. Only the leader knows all of them.
   */
  'restartObstacles': (_taa_v1_RestartObstacle__Output)[];
  /**
   * For each of `warnings`, what programs need to know of it.
   */
  'warningFacts': (_taa_v1_FindingFacts__Output)[];
  /**
   * For each of `impairment_details`, the impairment that it explains.
   */
  'impairmentDetailReasons': (string)[];
}
