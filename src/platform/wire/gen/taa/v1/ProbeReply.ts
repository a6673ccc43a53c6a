// Original file: proto/taa/v1/time.proto

import type { Timescale as _taa_v1_Timescale, Timescale__Output as _taa_v1_Timescale__Output } from '../../taa/v1/Timescale.js';
import type { Long } from '@grpc/proto-loader';

export interface ProbeReply {
  /**
   * The nonce of the probe. 16 bytes.
   */
  'nonce'?: (Buffer | Uint8Array | string);
  /**
   * The audited clock when the probe arrived. Unit: TAI ns.
   */
  'receivedTaiNs'?: (number | string | Long);
  /**
   * The audited clock right before the reply was sent. Unit: TAI ns.
   */
  'transmittedTaiNs'?: (number | string | Long);
  /**
   * The timescale of the audited clock; the same in all replies of an audit.
   */
  'timescale'?: (_taa_v1_Timescale);
}

export interface ProbeReply__Output {
  /**
   * The nonce of the probe. 16 bytes.
   */
  'nonce': (Buffer);
  /**
   * The audited clock when the probe arrived. Unit: TAI ns.
   */
  'receivedTaiNs': (string);
  /**
   * The audited clock right before the reply was sent. Unit: TAI ns.
   */
  'transmittedTaiNs': (string);
  /**
   * The timescale of the audited clock; the same in all replies of an audit.
   */
  'timescale': (_taa_v1_Timescale__Output);
}
