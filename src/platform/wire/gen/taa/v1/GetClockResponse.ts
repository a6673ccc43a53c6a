// Original file: proto/taa/v1/admin.proto

import type { Instant as _taa_v1_Instant, Instant__Output as _taa_v1_Instant__Output } from '../../taa/v1/Instant.js';
import type { ClockState as _taa_v1_ClockState, ClockState__Output as _taa_v1_ClockState__Output } from '../../taa/v1/ClockState.js';
import type { LeapState as _taa_v1_LeapState, LeapState__Output as _taa_v1_LeapState__Output } from '../../taa/v1/LeapState.js';
import type { ClockSource as _taa_v1_ClockSource, ClockSource__Output as _taa_v1_ClockSource__Output } from '../../taa/v1/ClockSource.js';
import type { LeapStatus as _taa_v1_LeapStatus, LeapStatus__Output as _taa_v1_LeapStatus__Output } from '../../taa/v1/LeapStatus.js';
import type { ClockPeer as _taa_v1_ClockPeer, ClockPeer__Output as _taa_v1_ClockPeer__Output } from '../../taa/v1/ClockPeer.js';
import type { FrequencyStandard as _taa_v1_FrequencyStandard, FrequencyStandard__Output as _taa_v1_FrequencyStandard__Output } from '../../taa/v1/FrequencyStandard.js';
import type { Long } from '@grpc/proto-loader';

export interface GetClockResponse {
  /**
   * Name of the called node.
   */
  'node'?: (string);
  /**
   * The time when the call was answered. Only valid if `state` is SYNCHRONISED or HOLDOVER.
   */
  'now'?: (_taa_v1_Instant | null);
  /**
   * State of the clock.
   */
  'state'?: (_taa_v1_ClockState);
  /**
   * Grows by one with each disruption. Readings of different epochs must not be compared.
   */
  'epoch'?: (number | string | Long);
  /**
   * Samples of the reference that were accepted since start.
   */
  'acceptedSamples'?: (number | string | Long);
  /**
   * Assumed bound of the oscillator's rate error. Unit: parts per billion.
   */
  'rhoPpb'?: (number | string | Long);
  /**
   * What the clock knows about the next leap second.
   */
  'leap'?: (_taa_v1_LeapState);
  /**
   * No monitor source has answered recently, so that nothing confirms the reference.
   */
  'unmonitored'?: (boolean);
  /**
   * All configured sources, references and monitors.
   */
  'sources'?: (_taa_v1_ClockSource)[];
  /**
   * Name of the time scale to which the cluster's policy claims traceability, e.g. UTC(NICT).
   */
  'sourceName'?: (string);
  /**
   * Site of the called node.
   */
  'site'?: (string);
  /**
   * Uncertainty (±) above which the clock is in holdover. Unit: ns.
   */
  'syncLimitNs'?: (number | string | Long);
  /**
   * Uncertainty (±) above which it serves no time. Unit: ns.
   */
  'holdLimitNs'?: (number | string | Long);
  /**
   * The next possible leap second, and the list that the node uses.
   */
  'leapStatus'?: (_taa_v1_LeapStatus | null);
  /**
   * Result of comparing this clock with those of the other nodes: agree, disagree or unknown.
   */
  'peers'?: (string);
  /**
   * Comparison rounds since start in which a majority of the nodes agreed with this clock.
   */
  'peerRounds'?: (number | string | Long);
  /**
   * Estimated time until time is served, if the references answer every query. Unit: ns; 0 while time is served, −1 if an operator
   * must act or no source can be queried.
   */
  'toSynchronisationNs'?: (number | string | Long);
  /**
   * Sum of the absolute corrections (slews and steps) of the served time within the last 24 hours. Unit: ns.
   */
  'correctionsNs'?: (number | string | Long);
  /**
   * The clocks of the other nodes, compared with this one.
   */
  'clockPeers'?: (_taa_v1_ClockPeer)[];
  /**
   * Finding of the monitor sources about the reference: none, suspected or confirmed.
   */
  'anomaly'?: (string);
  /**
   * For how long the clock has been in holdover. Unit: ns; 0 in any other state.
   */
  'holdoverAgeNs'?: (number | string | Long);
  /**
   * For how long the clock goes on serving time if no further sample of the reference comes, with its frequency standard if that
   * keeps answering. Unit: ns; 0 while no time is served.
   */
  'holdoverLeftNs'?: (number | string | Long);
  /**
   * Time since the last accepted sample of a reference. Unit: ns; 0 if there was none.
   */
  'referenceAgeNs'?: (number | string | Long);
  /**
   * What keeps the clock right: `reference`, or during an outage of the reference `standard` or `oscillator`. Empty while no time is
   * served.
   */
  'carriedBy'?: (string);
  /**
   * The node's frequency standard; absent if it has none.
   */
  'standard'?: (_taa_v1_FrequencyStandard | null);
  /**
   * By how much the reference has jumped against the time that this clock served before, while the clock waits for that reason. Unit: ns;
   * otherwise 0. 1 if the clock waits with other voters, and does not know the size.
   */
  'referenceJumpNs'?: (number | string | Long);
}

export interface GetClockResponse__Output {
  /**
   * Name of the called node.
   */
  'node': (string);
  /**
   * The time when the call was answered. Only valid if `state` is SYNCHRONISED or HOLDOVER.
   */
  'now': (_taa_v1_Instant__Output | null);
  /**
   * State of the clock.
   */
  'state': (_taa_v1_ClockState__Output);
  /**
   * Grows by one with each disruption. Readings of different epochs must not be compared.
   */
  'epoch': (string);
  /**
   * Samples of the reference that were accepted since start.
   */
  'acceptedSamples': (string);
  /**
   * Assumed bound of the oscillator's rate error. Unit: parts per billion.
   */
  'rhoPpb': (string);
  /**
   * What the clock knows about the next leap second.
   */
  'leap': (_taa_v1_LeapState__Output);
  /**
   * No monitor source has answered recently, so that nothing confirms the reference.
   */
  'unmonitored': (boolean);
  /**
   * All configured sources, references and monitors.
   */
  'sources': (_taa_v1_ClockSource__Output)[];
  /**
   * Name of the time scale to which the cluster's policy claims traceability, e.g. UTC(NICT).
   */
  'sourceName': (string);
  /**
   * Site of the called node.
   */
  'site': (string);
  /**
   * Uncertainty (±) above which the clock is in holdover. Unit: ns.
   */
  'syncLimitNs': (string);
  /**
   * Uncertainty (±) above which it serves no time. Unit: ns.
   */
  'holdLimitNs': (string);
  /**
   * The next possible leap second, and the list that the node uses.
   */
  'leapStatus': (_taa_v1_LeapStatus__Output | null);
  /**
   * Result of comparing this clock with those of the other nodes: agree, disagree or unknown.
   */
  'peers': (string);
  /**
   * Comparison rounds since start in which a majority of the nodes agreed with this clock.
   */
  'peerRounds': (string);
  /**
   * Estimated time until time is served, if the references answer every query. Unit: ns; 0 while time is served, −1 if an operator
   * must act or no source can be queried.
   */
  'toSynchronisationNs': (string);
  /**
   * Sum of the absolute corrections (slews and steps) of the served time within the last 24 hours. Unit: ns.
   */
  'correctionsNs': (string);
  /**
   * The clocks of the other nodes, compared with this one.
   */
  'clockPeers': (_taa_v1_ClockPeer__Output)[];
  /**
   * Finding of the monitor sources about the reference: none, suspected or confirmed.
   */
  'anomaly': (string);
  /**
   * For how long the clock has been in holdover. Unit: ns; 0 in any other state.
   */
  'holdoverAgeNs': (string);
  /**
   * For how long the clock goes on serving time if no further sample of the reference comes, with its frequency standard if that
   * keeps answering. Unit: ns; 0 while no time is served.
   */
  'holdoverLeftNs': (string);
  /**
   * Time since the last accepted sample of a reference. Unit: ns; 0 if there was none.
   */
  'referenceAgeNs': (string);
  /**
   * What keeps the clock right: `reference`, or during an outage of the reference `standard` or `oscillator`. Empty while no time is
   * served.
   */
  'carriedBy': (string);
  /**
   * The node's frequency standard; absent if it has none.
   */
  'standard': (_taa_v1_FrequencyStandard__Output | null);
  /**
   * By how much the reference has jumped against the time that this clock served before, while the clock waits for that reason. Unit: ns;
   * otherwise 0. 1 if the clock waits with other voters, and does not know the size.
   */
  'referenceJumpNs': (string);
}
