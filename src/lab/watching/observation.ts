/** A snapshot of the laboratory's nodes and TSAs, from the nodes' status and the TSAs' events. ./narration.ts describes such snapshots to the visitor. */

import type { TaiNs } from '#base/time/types.js';

/** The node that the `stop-node` control stops. */
export const STOPPED_NODE = 'tokyo';
/** The link that `cut-link` cuts. With STOPPED_NODE stopped as well, no two nodes can reach each other. */
export const CUT_LINK = ['osaka', 'fukuoka'] as const;

export interface NodeAnswer {
  /** Empty while the node knows no leader. */
  readonly leader: string;
  readonly term: number;
  readonly records: number;
  /** True if the node could audit a TSA. */
  readonly isWell: boolean;
  /** `held`: it serves no time until an administrator releases it. */
  readonly clock: 'serving' | 'searching' | 'held';
  /** While the clock is in holdover, for how long it goes on serving; otherwise null. Unit: ns. */
  readonly holdoverLeft: bigint | null;
  readonly epoch: number;
  /** The number of reference samples accepted since the node started. */
  readonly samples: number;
  /** Null unless the clock serves. */
  readonly time: { readonly tai: TaiNs; readonly taiMinusUtc: number } | null;
  /** The hash of the node's leap-second list. */
  readonly leapList: string;
  /** Nodes that answer when it compares clocks. */
  readonly hears: readonly string[];
}

export interface NodeObservation {
  readonly name: string;
  readonly isRunning: boolean;
  readonly answer: NodeAnswer | null;
}

/** An audit that passed or failed. TSA − reference lies in [low, high] ns. */
export interface DecidedAudit {
  readonly passed: boolean;
  readonly low: bigint;
  readonly high: bigint;
}

export interface SeenCertificate {
  readonly sequence: number;
  /** The leaf index of the certificate's measurement. */
  readonly serial: number;
  readonly node: string;
  /** The instant whose UTC label the certificate states: the middle of its measurement, which may reach into a leap second. */
  readonly dated: TaiNs;
  /** The value stated in the certificate; null if the certificate does not verify. */
  readonly taiMinusUtc: number | null;
  /** By `performance.now()`. */
  readonly receivedMs: number;
}

export interface TsaObservation {
  readonly name: string;
  readonly mayIssue: boolean;
  /** True if the TSA was stopped by an order, given with taactl or on another console page. */
  readonly isStopped: boolean;
  /** How often it has lost the permission to issue. */
  readonly interruptions: number;
  readonly certificates: number;
  readonly certificate: SeenCertificate | null;
  readonly decisions: number;
  readonly decided: DecidedAudit | null;
}

/** The current settings of the controls. */
export interface ControlSettings {
  readonly isNodeStopped: boolean;
  readonly isLinkCut: boolean;
  readonly isTsaRight: boolean;
  readonly isReferenceMoved: boolean;
  readonly isReferenceSilent: boolean;
}

export interface LabObservation {
  readonly positions: ControlSettings;
  readonly nodes: readonly NodeObservation[];
  /** Takes its time from the cluster. */
  readonly honest: TsaObservation;
  /** Has a clock of its own. */
  readonly wrong: TsaObservation;
}

export type AnsweringNode = NodeAnswer & { readonly name: string };

export const answeringNodes = ({ nodes }: LabObservation): readonly AnsweringNode[] =>
  nodes.flatMap(({ name, answer }) => (answer === null ? [] : [{ name, ...answer }]));

export const answerOf = ({ nodes }: LabObservation, node: string): NodeAnswer | null =>
  nodes.find(({ name }) => name === node)?.answer ?? null;

export const isClusterStopped = ({ nodes }: LabObservation): boolean =>
  !nodes.some(({ isRunning }) => isRunning);

/** Whether every running node has answered and satisfies `holds`. */
export const allRunning = ({ nodes }: LabObservation, holds: (node: AnsweringNode) => boolean): boolean =>
  nodes.every(({ name, isRunning, answer }) => !isRunning || (answer !== null && holds({ name, ...answer })));

/** The leader of the newest term. A node that was cut off may briefly still claim to lead an older term. */
export function leaderIn(observation: LabObservation): string | null {
  const nodes = answeringNodes(observation);
  const newest = Math.max(...nodes.map(({ term }) => term));
  return nodes.find(({ name, leader, term }) => leader === name && term === newest)?.name ?? null;
}

export const recordsIn = (observation: LabObservation): number =>
  Math.max(0, ...answeringNodes(observation).map(({ records }) => records));

export const heldClocks = (observation: LabObservation): readonly string[] =>
  answeringNodes(observation).flatMap(({ name, clock }) => (clock === 'held' ? [name] : []));

/** None while most clocks still search. They would outvote a clock that is released alone, and put its last certificates in doubt. */
export function releasableClocks(observation: LabObservation): readonly string[] {
  const settled = answeringNodes(observation).filter(({ clock }) => clock !== 'searching');
  return 2 * settled.length > observation.nodes.length ? heldClocks(observation) : [];
}

/** The TSA's newest certificate, if it was measured after the observation `earlier`. */
export const certificateSince = (
  earlier: LabObservation,
  { certificate }: TsaObservation,
): SeenCertificate | null =>
  certificate !== null && certificate.serial >= recordsIn(earlier) ? certificate : null;

/** The TSA's newest decided audit, if it began after `earlier`. The audit that was in progress then does not count. */
export const decidedSince = (
  earlier: TsaObservation,
  { decisions, decided }: TsaObservation,
): DecidedAudit | null => (decisions >= earlier.decisions + 2 ? decided : null);

export const offsetMsOf = ({ low, high }: DecidedAudit): number => Number(low + high) / 2e6;
