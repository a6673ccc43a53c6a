// Original file: proto/taa/v1/time.proto

import type { Hello as _taa_v1_Hello, Hello__Output as _taa_v1_Hello__Output } from '../../taa/v1/Hello.js';
import type { TimeQuery as _taa_v1_TimeQuery, TimeQuery__Output as _taa_v1_TimeQuery__Output } from '../../taa/v1/TimeQuery.js';
import type { AuditRequest as _taa_v1_AuditRequest, AuditRequest__Output as _taa_v1_AuditRequest__Output } from '../../taa/v1/AuditRequest.js';
import type { ProbeReply as _taa_v1_ProbeReply, ProbeReply__Output as _taa_v1_ProbeReply__Output } from '../../taa/v1/ProbeReply.js';
import type { SignedReadings as _taa_v1_SignedReadings, SignedReadings__Output as _taa_v1_SignedReadings__Output } from '../../taa/v1/SignedReadings.js';
import type { StopAcknowledgement as _taa_v1_StopAcknowledgement, StopAcknowledgement__Output as _taa_v1_StopAcknowledgement__Output } from '../../taa/v1/StopAcknowledgement.js';
import type { FetchOutcome as _taa_v1_FetchOutcome, FetchOutcome__Output as _taa_v1_FetchOutcome__Output } from '../../taa/v1/FetchOutcome.js';
import type { NoticeAcknowledgement as _taa_v1_NoticeAcknowledgement, NoticeAcknowledgement__Output as _taa_v1_NoticeAcknowledgement__Output } from '../../taa/v1/NoticeAcknowledgement.js';
import type { DeviceReport as _taa_v1_DeviceReport, DeviceReport__Output as _taa_v1_DeviceReport__Output } from '../../taa/v1/DeviceReport.js';

export interface SessionRequest {
  /**
   * Opens the session. The first message, sent once.
   */
  'hello'?: (_taa_v1_Hello | null);
  /**
   * Asks for the time; answered by `time`.
   */
  'timeQuery'?: (_taa_v1_TimeQuery | null);
  /**
   * Asks for an audit of the client's clock; answered by probes, and finally by `outcome`.
   */
  'auditRequest'?: (_taa_v1_AuditRequest | null);
  /**
   * Answers `probe`. Send it immediately: a delay widens the measured interval.
   */
  'probeReply'?: (_taa_v1_ProbeReply | null);
  /**
   * Answers `readings_request`.
   */
  'signedReadings'?: (_taa_v1_SignedReadings | null);
  /**
   * Confirms that a stop order is obeyed and stored.
   */
  'stopAcknowledgement'?: (_taa_v1_StopAcknowledgement | null);
  /**
   * Asks for the outcome of an earlier audit request; answered by `outcome`.
   */
  'fetchOutcome'?: (_taa_v1_FetchOutcome | null);
  /**
   * Confirms that a notice, and all before it, has arrived.
   */
  'noticeAcknowledgement'?: (_taa_v1_NoticeAcknowledgement | null);
  /**
   * Reports on the TSA's tokens. Send it only after a `device_state` with `takes_reports`, and again until one shows it.
   * A token list is answered by `token_list_outcome` instead; at most 16 may be unanswered.
   */
  'deviceReport'?: (_taa_v1_DeviceReport | null);
  'message'?: "hello"|"timeQuery"|"auditRequest"|"probeReply"|"signedReadings"|"stopAcknowledgement"|"fetchOutcome"|"noticeAcknowledgement"|"deviceReport";
}

export interface SessionRequest__Output {
  /**
   * Opens the session. The first message, sent once.
   */
  'hello'?: (_taa_v1_Hello__Output | null);
  /**
   * Asks for the time; answered by `time`.
   */
  'timeQuery'?: (_taa_v1_TimeQuery__Output | null);
  /**
   * Asks for an audit of the client's clock; answered by probes, and finally by `outcome`.
   */
  'auditRequest'?: (_taa_v1_AuditRequest__Output | null);
  /**
   * Answers `probe`. Send it immediately: a delay widens the measured interval.
   */
  'probeReply'?: (_taa_v1_ProbeReply__Output | null);
  /**
   * Answers `readings_request`.
   */
  'signedReadings'?: (_taa_v1_SignedReadings__Output | null);
  /**
   * Confirms that a stop order is obeyed and stored.
   */
  'stopAcknowledgement'?: (_taa_v1_StopAcknowledgement__Output | null);
  /**
   * Asks for the outcome of an earlier audit request; answered by `outcome`.
   */
  'fetchOutcome'?: (_taa_v1_FetchOutcome__Output | null);
  /**
   * Confirms that a notice, and all before it, has arrived.
   */
  'noticeAcknowledgement'?: (_taa_v1_NoticeAcknowledgement__Output | null);
  /**
   * Reports on the TSA's tokens. Send it only after a `device_state` with `takes_reports`, and again until one shows it.
   * A token list is answered by `token_list_outcome` instead; at most 16 may be unanswered.
   */
  'deviceReport'?: (_taa_v1_DeviceReport__Output | null);
  'message'?: "hello"|"timeQuery"|"auditRequest"|"probeReply"|"signedReadings"|"stopAcknowledgement"|"fetchOutcome"|"noticeAcknowledgement"|"deviceReport";
}
