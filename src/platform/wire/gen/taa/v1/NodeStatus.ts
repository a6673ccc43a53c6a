// Original file: proto/taa/v1/admin.proto

import type { Long } from '@grpc/proto-loader';

export interface NodeStatus {
  /**
   * Name of the member.
   */
  'node'?: (string);
  /**
   * Its site.
   */
  'site'?: (string);
  /**
   * Its kind, as ordered: full, witness or standby.
   */
  'kind'?: (string);
  /**
   * Index of the last entry that it is known to have stored durably. 0 unless the called node is the leader, or this member.
   */
  'matchIndex'?: (number | string | Long);
  /**
   * It has answered within an election timeout. False unless the called node is the leader, or this member.
   */
  'recentlyActive'?: (boolean);
  /**
   * Size of the largest tree that it has cosigned, as far as the called node knows. Unit: leaves.
   */
  'cosignedSize'?: (number | string | Long);
  /**
   * Its part in Raft: voter, witness, staging, standby or outside. Empty unless the called node is the leader, or this member.
   */
  'standing'?: (string);
  /**
   * Random id of its data directory, 16 bytes; empty while it is unknown.
   */
  'incarnation'?: (Buffer | Uint8Array | string);
  /**
   * Its durable log has become shorter than it was: its votes do not count, and it has to be replaced.
   */
  'suspect'?: (boolean);
  /**
   * Address of its peers listener as ordered, host:port; empty for members of the genesis.
   */
  'address'?: (string);
  /**
   * False while its addition is ordered, but not in force yet.
   */
  'inForce'?: (boolean);
  /**
   * Version of the program with which it last started; empty if it never did.
   */
  'programVersion'?: (string);
  /**
   * The newest version of the replicated state machine that this program knows; 0 if it never started.
   */
  'supportsVersion'?: (number);
  /**
   * Its administration listener, host:port, as it told the called node. Empty for the called node itself, and while it is unknown.
   */
  'administration'?: (string);
  /**
   * Where TSAs reach it, host:port, as it told the called node; empty while that is unknown. The host of the called node itself may be a
   * wildcard address.
   */
  'clients'?: (string);
  /**
   * `complete` if its ledger has every record, `fetching` while it lacks old records; empty if that is not known. Only the leader knows
   * this of other members, and only while they answer.
   */
  'history'?: (string);
}

export interface NodeStatus__Output {
  /**
   * Name of the member.
   */
  'node': (string);
  /**
   * Its site.
   */
  'site': (string);
  /**
   * Its kind, as ordered: full, witness or standby.
   */
  'kind': (string);
  /**
   * Index of the last entry that it is known to have stored durably. 0 unless the called node is the leader, or this member.
   */
  'matchIndex': (string);
  /**
   * It has answered within an election timeout. False unless the called node is the leader, or this member.
   */
  'recentlyActive': (boolean);
  /**
   * Size of the largest tree that it has cosigned, as far as the called node knows. Unit: leaves.
   */
  'cosignedSize': (string);
  /**
   * Its part in Raft: voter, witness, staging, standby or outside. Empty unless the called node is the leader, or this member.
   */
  'standing': (string);
  /**
   * Random id of its data directory, 16 bytes; empty while it is unknown.
   */
  'incarnation': (Buffer);
  /**
   * Its durable log has become shorter than it was: its votes do not count, and it has to be replaced.
   */
  'suspect': (boolean);
  /**
   * Address of its peers listener as ordered, host:port; empty for members of the genesis.
   */
  'address': (string);
  /**
   * False while its addition is ordered, but not in force yet.
   */
  'inForce': (boolean);
  /**
   * Version of the program with which it last started; empty if it never did.
   */
  'programVersion': (string);
  /**
   * The newest version of the replicated state machine that this program knows; 0 if it never started.
   */
  'supportsVersion': (number);
  /**
   * Its administration listener, host:port, as it told the called node. Empty for the called node itself, and while it is unknown.
   */
  'administration': (string);
  /**
   * Where TSAs reach it, host:port, as it told the called node; empty while that is unknown. The host of the called node itself may be a
   * wildcard address.
   */
  'clients': (string);
  /**
   * `complete` if its ledger has every record, `fetching` while it lacks old records; empty if that is not known. Only the leader knows
   * this of other members, and only while they answer.
   */
  'history': (string);
}
