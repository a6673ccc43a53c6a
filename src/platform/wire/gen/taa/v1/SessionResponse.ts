// Original file: proto/taa/v1/time.proto

import type { Welcome as _taa_v1_Welcome, Welcome__Output as _taa_v1_Welcome__Output } from '../../taa/v1/Welcome.js';
import type { GetTimeResponse as _taa_v1_GetTimeResponse, GetTimeResponse__Output as _taa_v1_GetTimeResponse__Output } from '../../taa/v1/GetTimeResponse.js';
import type { Probe as _taa_v1_Probe, Probe__Output as _taa_v1_Probe__Output } from '../../taa/v1/Probe.js';
import type { ReadingsRequest as _taa_v1_ReadingsRequest, ReadingsRequest__Output as _taa_v1_ReadingsRequest__Output } from '../../taa/v1/ReadingsRequest.js';
import type { AuditOutcome as _taa_v1_AuditOutcome, AuditOutcome__Output as _taa_v1_AuditOutcome__Output } from '../../taa/v1/AuditOutcome.js';
import type { StopOrder as _taa_v1_StopOrder, StopOrder__Output as _taa_v1_StopOrder__Output } from '../../taa/v1/StopOrder.js';
import type { StopRelease as _taa_v1_StopRelease, StopRelease__Output as _taa_v1_StopRelease__Output } from '../../taa/v1/StopRelease.js';
import type { GoingAway as _taa_v1_GoingAway, GoingAway__Output as _taa_v1_GoingAway__Output } from '../../taa/v1/GoingAway.js';
import type { OtherProgram as _taa_v1_OtherProgram, OtherProgram__Output as _taa_v1_OtherProgram__Output } from '../../taa/v1/OtherProgram.js';
import type { Notice as _taa_v1_Notice, Notice__Output as _taa_v1_Notice__Output } from '../../taa/v1/Notice.js';
import type { InLine as _taa_v1_InLine, InLine__Output as _taa_v1_InLine__Output } from '../../taa/v1/InLine.js';
import type { PolicyChanged as _taa_v1_PolicyChanged, PolicyChanged__Output as _taa_v1_PolicyChanged__Output } from '../../taa/v1/PolicyChanged.js';
import type { Members as _taa_v1_Members, Members__Output as _taa_v1_Members__Output } from '../../taa/v1/Members.js';
import type { RootDistrusted as _taa_v1_RootDistrusted, RootDistrusted__Output as _taa_v1_RootDistrusted__Output } from '../../taa/v1/RootDistrusted.js';
import type { DeviceState as _taa_v1_DeviceState, DeviceState__Output as _taa_v1_DeviceState__Output } from '../../taa/v1/DeviceState.js';
import type { TokenListOutcome as _taa_v1_TokenListOutcome, TokenListOutcome__Output as _taa_v1_TokenListOutcome__Output } from '../../taa/v1/TokenListOutcome.js';

/**
 * A client must ignore a message that it does not know: later nodes may send others.
 */
export interface SessionResponse {
  /**
   * Answers `hello`: the session is open.
   */
  'welcome'?: (_taa_v1_Welcome | null);
  /**
   * Answers `time_query`.
   */
  'time'?: (_taa_v1_GetTimeResponse | null);
  /**
   * Asks for a reading of the audited clock; four times in each audit.
   */
  'probe'?: (_taa_v1_Probe | null);
  /**
   * Asks for the signature over the readings of an audit.
   */
  'readingsRequest'?: (_taa_v1_ReadingsRequest | null);
  /**
   * Answers `audit_request` and `fetch_outcome`.
   */
  'outcome'?: (_taa_v1_AuditOutcome | null);
  /**
   * The client must stop issuing time-stamps immediately, store the order, and acknowledge it.
   */
  'stopOrder'?: (_taa_v1_StopOrder | null);
  /**
   * A stop order no longer stands. The client must pass an audit before it may issue again.
   */
  'stopRelease'?: (_taa_v1_StopRelease | null);
  /**
   * The node is about to end the session: connect to another one.
   */
  'goingAway'?: (_taa_v1_GoingAway | null);
  /**
   * Another program has opened a session with this client's certificate. Nothing ends, but two clocks are now audited as one.
   */
  'otherProgram'?: (_taa_v1_OtherProgram | null);
  /**
   * The time authority tells its subscriber something. Acknowledge it once it is passed on.
   */
  'notice'?: (_taa_v1_Notice | null);
  /**
   * Comes before `welcome` where many clients connect at the same time, if Hello says that the client waits.
   */
  'inLine'?: (_taa_v1_InLine | null);
  /**
   * The policy of the device has changed. Sent only if Hello says that the client follows the cluster.
   */
  'policyChanged'?: (_taa_v1_PolicyChanged | null);
  /**
   * Follows `welcome`, and comes again when it changes. Sent only if Hello says that the client follows the cluster.
   */
  'members'?: (_taa_v1_Members | null);
  /**
   * Comes in each session for each root that an order has distrusted. Sent only if Hello says that the client follows the cluster.
   */
  'rootDistrusted'?: (_taa_v1_RootDistrusted | null);
  /**
   * Follows `welcome`, and comes again when it changes. Sent only if Hello asks for it.
   */
  'deviceState'?: (_taa_v1_DeviceState | null);
  /**
   * Answers each `device_report` that is a token list.
   */
  'tokenListOutcome'?: (_taa_v1_TokenListOutcome | null);
  'message'?: "welcome"|"time"|"probe"|"readingsRequest"|"outcome"|"stopOrder"|"stopRelease"|"goingAway"|"otherProgram"|"notice"|"inLine"|"policyChanged"|"members"|"rootDistrusted"|"deviceState"|"tokenListOutcome";
}

/**
 * A client must ignore a message that it does not know: later nodes may send others.
 */
export interface SessionResponse__Output {
  /**
   * Answers `hello`: the session is open.
   */
  'welcome'?: (_taa_v1_Welcome__Output | null);
  /**
   * Answers `time_query`.
   */
  'time'?: (_taa_v1_GetTimeResponse__Output | null);
  /**
   * Asks for a reading of the audited clock; four times in each audit.
   */
  'probe'?: (_taa_v1_Probe__Output | null);
  /**
   * Asks for the signature over the readings of an audit.
   */
  'readingsRequest'?: (_taa_v1_ReadingsRequest__Output | null);
  /**
   * Answers `audit_request` and `fetch_outcome`.
   */
  'outcome'?: (_taa_v1_AuditOutcome__Output | null);
  /**
   * The client must stop issuing time-stamps immediately, store the order, and acknowledge it.
   */
  'stopOrder'?: (_taa_v1_StopOrder__Output | null);
  /**
   * A stop order no longer stands. The client must pass an audit before it may issue again.
   */
  'stopRelease'?: (_taa_v1_StopRelease__Output | null);
  /**
   * The node is about to end the session: connect to another one.
   */
  'goingAway'?: (_taa_v1_GoingAway__Output | null);
  /**
   * Another program has opened a session with this client's certificate. Nothing ends, but two clocks are now audited as one.
   */
  'otherProgram'?: (_taa_v1_OtherProgram__Output | null);
  /**
   * The time authority tells its subscriber something. Acknowledge it once it is passed on.
   */
  'notice'?: (_taa_v1_Notice__Output | null);
  /**
   * Comes before `welcome` where many clients connect at the same time, if Hello says that the client waits.
   */
  'inLine'?: (_taa_v1_InLine__Output | null);
  /**
   * The policy of the device has changed. Sent only if Hello says that the client follows the cluster.
   */
  'policyChanged'?: (_taa_v1_PolicyChanged__Output | null);
  /**
   * Follows `welcome`, and comes again when it changes. Sent only if Hello says that the client follows the cluster.
   */
  'members'?: (_taa_v1_Members__Output | null);
  /**
   * Comes in each session for each root that an order has distrusted. Sent only if Hello says that the client follows the cluster.
   */
  'rootDistrusted'?: (_taa_v1_RootDistrusted__Output | null);
  /**
   * Follows `welcome`, and comes again when it changes. Sent only if Hello asks for it.
   */
  'deviceState'?: (_taa_v1_DeviceState__Output | null);
  /**
   * Answers each `device_report` that is a token list.
   */
  'tokenListOutcome'?: (_taa_v1_TokenListOutcome__Output | null);
  'message'?: "welcome"|"time"|"probe"|"readingsRequest"|"outcome"|"stopOrder"|"stopRelease"|"goingAway"|"otherProgram"|"notice"|"inLine"|"policyChanged"|"members"|"rootDistrusted"|"deviceState"|"tokenListOutcome";
}
