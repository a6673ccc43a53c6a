// Original file: proto/taa/v1/admin.proto

import type { SourceRejection as _taa_v1_SourceRejection, SourceRejection__Output as _taa_v1_SourceRejection__Output } from '../../taa/v1/SourceRejection.js';
import type { SourceRefusal as _taa_v1_SourceRefusal, SourceRefusal__Output as _taa_v1_SourceRefusal__Output } from '../../taa/v1/SourceRefusal.js';
import type { Long } from '@grpc/proto-loader';

export interface ClockSource {
  /**
   * Name of the source in the node's configuration.
   */
  'name'?: (string);
  /**
   * Its addresses, separated by a comma and a space; empty while none is known.
   */
  'address'?: (string);
  /**
   * `reference`: disciplines the clock; `monitor`: only checks the references; `standard`: a frequency standard.
   */
  'role'?: (string);
  /**
   * Samples that were accepted since start.
   */
  'accepted'?: (number | string | Long);
  /**
   * Samples since start that failed a test.
   */
  'rejected'?: (number | string | Long);
  /**
   * Node − source by the last accepted sample. Unit: ns; 0 before the first.
   */
  'lastOffsetNs'?: (number | string | Long);
  /**
   * Uncertainty (±) of that offset. Unit: ns.
   */
  'lastUncertaintyNs'?: (number | string | Long);
  /**
   * Round trip of that sample. Unit: ns.
   */
  'lastDelayNs'?: (number | string | Long);
  /**
   * Age of the last accepted sample. Unit: ns; −1 if there was none.
   */
  'lastAgeNs'?: (number | string | Long);
  /**
   * That sample was authenticated.
   */
  'authenticated'?: (boolean);
  /**
   * Queries since start that were not answered in time.
   */
  'unanswered'?: (number | string | Long);
  /**
   * Rejected samples by test; the test `answered` counts the queries without an answer.
   */
  'rejections'?: (_taa_v1_SourceRejection)[];
  /**
   * Queries left in the polling budget.
   */
  'questionsLeft'?: (number | string | Long);
  /**
   * The last eight queries, newest in bit 0: 1 if the sample was used.
   */
  'reach'?: (number);
  /**
   * What the source provides: frequency, phase, or phase and label (which second it is).
   */
  'gives'?: (string);
  /**
   * By which factor it is queried less often than usual, because it asked for that (kiss code RATE). 1: as usual.
   */
  'pollFactor'?: (number);
  /**
   * Addresses that are not queried for now: they refused service (DENY, RSTR), or were contradicted by most others.
   */
  'refusals'?: (_taa_v1_SourceRefusal)[];
  /**
   * Who runs the source, if that is configured. Monitors of one operator have one vote.
   */
  'operator'?: (string);
  /**
   * Who reads the clock when a packet leaves and arrives: `kernel` or `program`.
   */
  'timeStamps'?: (string);
  /**
   * Why the kernel does not stamp both directions, although the configuration asks for that; otherwise empty.
   */
  'timeStampsNote'?: (string);
}

export interface ClockSource__Output {
  /**
   * Name of the source in the node's configuration.
   */
  'name': (string);
  /**
   * Its addresses, separated by a comma and a space; empty while none is known.
   */
  'address': (string);
  /**
   * `reference`: disciplines the clock; `monitor`: only checks the references; `standard`: a frequency standard.
   */
  'role': (string);
  /**
   * Samples that were accepted since start.
   */
  'accepted': (string);
  /**
   * Samples since start that failed a test.
   */
  'rejected': (string);
  /**
   * Node − source by the last accepted sample. Unit: ns; 0 before the first.
   */
  'lastOffsetNs': (string);
  /**
   * Uncertainty (±) of that offset. Unit: ns.
   */
  'lastUncertaintyNs': (string);
  /**
   * Round trip of that sample. Unit: ns.
   */
  'lastDelayNs': (string);
  /**
   * Age of the last accepted sample. Unit: ns; −1 if there was none.
   */
  'lastAgeNs': (string);
  /**
   * That sample was authenticated.
   */
  'authenticated': (boolean);
  /**
   * Queries since start that were not answered in time.
   */
  'unanswered': (string);
  /**
   * Rejected samples by test; the test `answered` counts the queries without an answer.
   */
  'rejections': (_taa_v1_SourceRejection__Output)[];
  /**
   * Queries left in the polling budget.
   */
  'questionsLeft': (string);
  /**
   * The last eight queries, newest in bit 0: 1 if the sample was used.
   */
  'reach': (number);
  /**
   * What the source provides: frequency, phase, or phase and label (which second it is).
   */
  'gives': (string);
  /**
   * By which factor it is queried less often than usual, because it asked for that (kiss code RATE). 1: as usual.
   */
  'pollFactor': (number);
  /**
   * Addresses that are not queried for now: they refused service (DENY, RSTR), or were contradicted by most others.
   */
  'refusals': (_taa_v1_SourceRefusal__Output)[];
  /**
   * Who runs the source, if that is configured. Monitors of one operator have one vote.
   */
  'operator': (string);
  /**
   * Who reads the clock when a packet leaves and arrives: `kernel` or `program`.
   */
  'timeStamps': (string);
  /**
   * Why the kernel does not stamp both directions, although the configuration asks for that; otherwise empty.
   */
  'timeStampsNote': (string);
}
