// Original file: proto/taa/v1/time.proto

import type { TokenLogTerms as _taa_v1_TokenLogTerms, TokenLogTerms__Output as _taa_v1_TokenLogTerms__Output } from '../../taa/v1/TokenLogTerms.js';
import type { Long } from '@grpc/proto-loader';

/**
 * What the cluster has on record about the tokens of the device's TSA. Nothing of it is signed.
 */
export interface DeviceState {
  /**
   * The certificates of the registered time-stamping units, in DER.
   */
  'registered'?: (Buffer | Uint8Array | string)[];
  /**
   * The certificates that the device announced in its last report.
   */
  'announced'?: (Buffer | Uint8Array | string)[];
  /**
   * `signerProblem` of that report; empty if it had none.
   */
  'signerProblem'?: (string);
  /**
   * `at` of the last fault that the device reported. Unit: TAI ns; 0 if there is none.
   */
  'lastFaultTaiNs'?: (number | string | Long);
  /**
   * The cluster records reports, as it does from state machine version 8 on.
   */
  'takesReports'?: (boolean);
  /**
   * The cluster records reports of withheld tokens, as it does from state machine version 9 on.
   */
  'takesWrongTokens'?: (boolean);
  /**
   * `at` of the last such report. Unit: TAI ns; 0 if there is none.
   */
  'lastWrongTokensTaiNs'?: (number | string | Long);
  /**
   * Present if the cluster takes token lists, as it does from the device's first recording unit on.
   */
  'tokenLog'?: (_taa_v1_TokenLogTerms | null);
  /**
   * A report of withheld tokens may include `clock`, as it may from state machine version 10 on.
   */
  'takesWrongClock'?: (boolean);
  /**
   * When an ordered termination ends the service for this device, which is then stopped for good. Unit: TAI ns; 0 if none is ordered.
   */
  'serviceEndTaiNs'?: (number | string | Long);
  /**
   * That termination has taken effect, so no release will follow the stop order.
   */
  'serviceEnded'?: (boolean);
  /**
   * Those of `announced` whose keys were reported as stolen, and which are therefore never registered.
   */
  'stolen'?: (Buffer | Uint8Array | string)[];
}

/**
 * What the cluster has on record about the tokens of the device's TSA. Nothing of it is signed.
 */
export interface DeviceState__Output {
  /**
   * The certificates of the registered time-stamping units, in DER.
   */
  'registered': (Buffer)[];
  /**
   * The certificates that the device announced in its last report.
   */
  'announced': (Buffer)[];
  /**
   * `signerProblem` of that report; empty if it had none.
   */
  'signerProblem': (string);
  /**
   * `at` of the last fault that the device reported. Unit: TAI ns; 0 if there is none.
   */
  'lastFaultTaiNs': (string);
  /**
   * The cluster records reports, as it does from state machine version 8 on.
   */
  'takesReports': (boolean);
  /**
   * The cluster records reports of withheld tokens, as it does from state machine version 9 on.
   */
  'takesWrongTokens': (boolean);
  /**
   * `at` of the last such report. Unit: TAI ns; 0 if there is none.
   */
  'lastWrongTokensTaiNs': (string);
  /**
   * Present if the cluster takes token lists, as it does from the device's first recording unit on.
   */
  'tokenLog': (_taa_v1_TokenLogTerms__Output | null);
  /**
   * A report of withheld tokens may include `clock`, as it may from state machine version 10 on.
   */
  'takesWrongClock': (boolean);
  /**
   * When an ordered termination ends the service for this device, which is then stopped for good. Unit: TAI ns; 0 if none is ordered.
   */
  'serviceEndTaiNs': (string);
  /**
   * That termination has taken effect, so no release will follow the stop order.
   */
  'serviceEnded': (boolean);
  /**
   * Those of `announced` whose keys were reported as stolen, and which are therefore never registered.
   */
  'stolen': (Buffer)[];
}
