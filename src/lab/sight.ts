/** What is seen of a laboratory at one moment: by asking its nodes, and by listening to its TSAs. All that it tells is made from this. */

import type { TaiNs } from '../time/types.js';

/** The node that a lever stops. */
export const STOPPED_NODE = 'tokyo';
/** The line that a lever cuts: with both levers pulled, no two nodes reach each other. */
export const CUT_LINK = ['osaka', 'fukuoka'] as const;

export interface NodeAnswer {
  /** Empty while it knows none. */
  readonly leader: string;
  readonly term: number;
  readonly records: number;
  /** It could audit a TSA. */
  readonly isWell: boolean;
  /** `held`: it serves no time until an administrator releases it. */
  readonly clock: 'serving' | 'searching' | 'held';
  readonly epoch: number;
  /** Of the reference, accepted since its start. */
  readonly samples: number;
  /** Null unless the clock serves. */
  readonly time: { readonly tai: TaiNs; readonly taiMinusUtc: number } | null;
  /** Check word of its list of leap seconds. */
  readonly leapList: string;
  /** Nodes that answer when it compares clocks. */
  readonly hears: readonly string[];
}

export interface NodeSight {
  readonly name: string;
  readonly isRunning: boolean;
  readonly answer: NodeAnswer | null;
}

/** An audit that passed or failed. TSA − reference lies in [low, high] ns. */
export interface Decided {
  readonly passed: boolean;
  readonly low: bigint;
  readonly high: bigint;
}

export interface SeenCertificate {
  readonly sequence: number;
  /** Place of its measurement in the log. */
  readonly serial: number;
  readonly node: string;
  readonly measuredAt: TaiNs;
  /** As it states; null if it does not verify. */
  readonly taiMinusUtc: number | null;
  /** By `performance.now()`. */
  readonly receivedMs: number;
}

export interface TsaSight {
  readonly name: string;
  readonly mayIssue: boolean;
  /** By an order, which somebody gave with taactl or on another page. */
  readonly isStopped: boolean;
  /** How often it has lost the permission to issue. */
  readonly interruptions: number;
  readonly certificates: number;
  readonly certificate: SeenCertificate | null;
  readonly decisions: number;
  readonly decided: Decided | null;
}

/** Which levers are pulled. */
export interface Positions {
  readonly isNodeStopped: boolean;
  readonly isLinkCut: boolean;
  readonly isTsaRight: boolean;
  readonly isReferenceMoved: boolean;
}

export interface Sight {
  readonly positions: Positions;
  readonly nodes: readonly NodeSight[];
  /** Takes its time from the cluster. */
  readonly honest: TsaSight;
  /** Has a clock of its own. */
  readonly wrong: TsaSight;
}

export type Answering = NodeAnswer & { readonly name: string };

export const answering = ({ nodes }: Sight): readonly Answering[] =>
  nodes.flatMap(({ name, answer }) => (answer === null ? [] : [{ name, ...answer }]));

export const answerOf = ({ nodes }: Sight, node: string): NodeAnswer | null =>
  nodes.find(({ name }) => name === node)?.answer ?? null;

/** Whether every node that runs has answered, and so. */
export const allRunning = ({ nodes }: Sight, holds: (node: Answering) => boolean): boolean =>
  nodes.every(({ name, isRunning, answer }) => !isRunning || (answer !== null && holds({ name, ...answer })));

/** One that was cut off believes for a moment that it still leads, in an older term. */
export function leaderIn(sight: Sight): string | null {
  const nodes = answering(sight);
  const newest = Math.max(...nodes.map(({ term }) => term));
  return nodes.find(({ name, leader, term }) => leader === name && term === newest)?.name ?? null;
}

export const recordsIn = (sight: Sight): number =>
  Math.max(0, ...answering(sight).map(({ records }) => records));

export const heldClocks = (sight: Sight): readonly string[] =>
  answering(sight).flatMap(({ name, clock }) => (clock === 'held' ? [name] : []));

/** Its newest certificate, if that was measured after `earlier` was seen. */
export const certificateSince = (earlier: Sight, { certificate }: TsaSight): SeenCertificate | null =>
  certificate !== null && certificate.serial >= recordsIn(earlier) ? certificate : null;

/** Its newest decided audit, if that began after `earlier` was seen: the one that was under way then does not count. */
export const decidedSince = (earlier: TsaSight, { decisions, decided }: TsaSight): Decided | null =>
  decisions >= earlier.decisions + 2 ? decided : null;

export const offsetMsOf = ({ low, high }: Decided): number => Number(low + high) / 2e6;
