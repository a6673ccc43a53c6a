// Original file: proto/taa/v1/admin.proto

import type { LinkCheck as _taa_v1_LinkCheck, LinkCheck__Output as _taa_v1_LinkCheck__Output } from '../../taa/v1/LinkCheck.js';

/**
 * One direction of a link: from a peer to the answering node.
 */
export interface LinkStatus {
  /**
   * Name of the member that sends.
   */
  'peer'?: (string);
  /**
   * Whether the answering node can connect to the peer's listener `peers`.
   */
  'connection'?: (_taa_v1_LinkCheck);
  /**
   * Whether messages that fill several packets arrive from the peer.
   */
  'largeMessages'?: (_taa_v1_LinkCheck);
  /**
   * Whether the peer answers the UDP datagrams with which clocks are compared.
   */
  'clockDatagrams'?: (_taa_v1_LinkCheck);
  /**
   * What failed and what to do, as a sentence; empty if nothing failed.
   */
  'problem'?: (string);
  /**
   * The same for programs: `passesNothing`, `losesLargeMessages`, `unsteady`, `sharedName` or `silentClock`. Empty if nothing failed.
   */
  'fault'?: (string);
}

/**
 * One direction of a link: from a peer to the answering node.
 */
export interface LinkStatus__Output {
  /**
   * Name of the member that sends.
   */
  'peer': (string);
  /**
   * Whether the answering node can connect to the peer's listener `peers`.
   */
  'connection': (_taa_v1_LinkCheck__Output);
  /**
   * Whether messages that fill several packets arrive from the peer.
   */
  'largeMessages': (_taa_v1_LinkCheck__Output);
  /**
   * Whether the peer answers the UDP datagrams with which clocks are compared.
   */
  'clockDatagrams': (_taa_v1_LinkCheck__Output);
  /**
   * What failed and what to do, as a sentence; empty if nothing failed.
   */
  'problem': (string);
  /**
   * The same for programs: `passesNothing`, `losesLargeMessages`, `unsteady`, `sharedName` or `silentClock`. Empty if nothing failed.
   */
  'fault': (string);
}
