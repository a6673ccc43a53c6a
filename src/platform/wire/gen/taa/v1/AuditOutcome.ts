// Original file: proto/taa/v1/time.proto

import type { Verdict as _taa_v1_Verdict, Verdict__Output as _taa_v1_Verdict__Output } from '../../taa/v1/Verdict.js';
import type { Long } from '@grpc/proto-loader';

/**
 * The outcome of an audit. That of a pass is sent only once the record of its certificate is committed and published.
 */
export interface AuditOutcome {
  /**
   * Number of the audit request.
   */
  'request'?: (number | string | Long);
  /**
   * Sequence number of the audit: 1, 2, 3 … for each device, without a gap except at a recovery. 0 if it has none: nothing was
   * measured, or a failure is reported before it is recorded.
   */
  'sequence'?: (number | string | Long);
  /**
   * The verdict on the interval of TSA − UTC(NICT) alone. The audit is passed only if there is a `receipt`: a measurement that says
   * PASS can still be voided.
   */
  'verdict'?: (_taa_v1_Verdict);
  /**
   * Why there is no certificate, from the closed list of error reasons (docs/reference/error-reasons.md); empty if there is one.
   */
  'reason'?: (string);
  /**
   * TSA − UTC(NICT) lies in [low, high]. Unit: ns; both 0 if nothing was measured.
   */
  'lowNs'?: (number | string | Long);
  /**
   * Upper end of that interval. Unit: ns.
   */
  'highNs'?: (number | string | Long);
  /**
   * Receipt bundle: leaf, proof, checkpoint, certificate, chain, policy version (docs/reference/formats.md, Receipt bundle).
   * Empty unless the audit passed.
   */
  'receipt'?: (Buffer | Uint8Array | string);
  /**
   * How long the device may issue, on its monotonic clock from when it first sent this request number. Who repeats a request, or
   * fetches its outcome, gets no new lease. Unit: ns; 0 unless the audit passed.
   */
  'leaseNs'?: (number | string | Long);
  /**
   * The measurement was committed, but will not be certified; `reason` says why.
   */
  'voided'?: (boolean);
  /**
   * What exactly is wrong, in English, for the developer of a client. Empty if `reason` says all.
   */
  'detail'?: (string);
}

/**
 * The outcome of an audit. That of a pass is sent only once the record of its certificate is committed and published.
 */
export interface AuditOutcome__Output {
  /**
   * Number of the audit request.
   */
  'request': (string);
  /**
   * Sequence number of the audit: 1, 2, 3 … for each device, without a gap except at a recovery. 0 if it has none: nothing was
   * measured, or a failure is reported before it is recorded.
   */
  'sequence': (string);
  /**
   * The verdict on the interval of TSA − UTC(NICT) alone. The audit is passed only if there is a `receipt`: a measurement that says
   * PASS can still be voided.
   */
  'verdict': (_taa_v1_Verdict__Output);
  /**
   * Why there is no certificate, from the closed list of error reasons (docs/reference/error-reasons.md); empty if there is one.
   */
  'reason': (string);
  /**
   * TSA − UTC(NICT) lies in [low, high]. Unit: ns; both 0 if nothing was measured.
   */
  'lowNs': (string);
  /**
   * Upper end of that interval. Unit: ns.
   */
  'highNs': (string);
  /**
   * Receipt bundle: leaf, proof, checkpoint, certificate, chain, policy version (docs/reference/formats.md, Receipt bundle).
   * Empty unless the audit passed.
   */
  'receipt': (Buffer);
  /**
   * How long the device may issue, on its monotonic clock from when it first sent this request number. Who repeats a request, or
   * fetches its outcome, gets no new lease. Unit: ns; 0 unless the audit passed.
   */
  'leaseNs': (string);
  /**
   * The measurement was committed, but will not be certified; `reason` says why.
   */
  'voided': (boolean);
  /**
   * What exactly is wrong, in English, for the developer of a client. Empty if `reason` says all.
   */
  'detail': (string);
}
