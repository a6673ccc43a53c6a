// Original file: proto/taa/v1/admin.proto

import type { NodeReach as _taa_v1_NodeReach, NodeReach__Output as _taa_v1_NodeReach__Output } from '../../taa/v1/NodeReach.js';
import type { ShutDowns as _taa_v1_ShutDowns, ShutDowns__Output as _taa_v1_ShutDowns__Output } from '../../taa/v1/ShutDowns.js';

export interface ServiceStatus {
  /**
   * Devices that should have a lease: their policy gives one, and they are not stopped, suspended or failing their audits.
   */
  'expected'?: (number);
  /**
   * Those of them that have a lease now.
   */
  'leased'?: (number);
  /**
   * TSAs with a session at the answering node, or at a member that it hears.
   */
  'connected'?: (number);
  /**
   * One for each member that audits.
   */
  'reach'?: (_taa_v1_NodeReach)[];
  /**
   * Always present.
   */
  'shutDowns'?: (_taa_v1_ShutDowns | null);
}

export interface ServiceStatus__Output {
  /**
   * Devices that should have a lease: their policy gives one, and they are not stopped, suspended or failing their audits.
   */
  'expected': (number);
  /**
   * Those of them that have a lease now.
   */
  'leased': (number);
  /**
   * TSAs with a session at the answering node, or at a member that it hears.
   */
  'connected': (number);
  /**
   * One for each member that audits.
   */
  'reach': (_taa_v1_NodeReach__Output)[];
  /**
   * Always present.
   */
  'shutDowns': (_taa_v1_ShutDowns__Output | null);
}
