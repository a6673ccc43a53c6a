import type { EvidenceGap } from '../../../state-machine/audits/conditions.js';
import type { FindingGroup } from '../../../reporting/diagnosis/finding-group.js';
import type { ServiceVerdict } from '../../../reporting/diagnosis/verdicts.js';
import { route, type EmptyQuery } from '../api.js';
import type { ClockLimits, ClockNow } from '../clock-state.js';
import type { DeviceKinds, ToldState } from '../../../operations/cluster-client/device-troubles.js';
import type { Matter } from '../matters.js';

export interface Member {
  readonly name: string;
  readonly site: string;
  /** Null: it has not answered the console. */
  readonly clock: ClockNow | null;
}

/** The link between two members; `unknown` if neither has reported on it. */
export interface Link {
  readonly between: readonly [string, string];
  readonly state: 'up' | 'down' | 'unknown';
}

/** A finding of the diagnosis, or something in the log that needs a person. */
export type Concern =
  | ({ readonly kind: 'finding' } & FindingGroup)
  /** For a subscriber, who gets no diagnosis. */
  | { readonly kind: 'silent'; readonly node: string }
  /** Within the last day. `last` is the time of the newest, and `jumpNs` the largest difference that a record names. */
  | {
      readonly kind: 'disrupted';
      readonly nodes: readonly string[];
      readonly last: string;
      /** Present if `last` is a cluster time that may have stood still. */
      readonly isFrozen?: true;
      readonly jumpNs: number | null;
    }
  | { readonly kind: 'matter'; readonly matter: Matter }
  | ({ readonly kind: 'incidents' } & Matters)
  | ({ readonly kind: 'doubts' } & DoubtsInForce)
  | ({ readonly kind: 'proposedDoubts' } & ProposedDoubts)
  /** Information that the node could not provide. */
  | {
      readonly kind: 'untold';
      readonly what: 'own' | 'incidents' | 'disruptions' | 'notKept' | 'notEntered' | 'notReviewed';
    }
  /** The register and the log could not be read. `message` is the error's own, in English. */
  | { readonly kind: 'unread'; readonly message: string }
  /** The incidents and disruptions that are shown are those of this time. */
  | { readonly kind: 'oldRecords'; readonly asOf: string }
  | ({
      readonly kind: 'devices';
      readonly state: ToldState;
      readonly kinds: DeviceKinds;
      readonly isRemedyWaiting: boolean;
      /** The cause that closed TSAs name. */
      readonly closure?: string | undefined;
    } & NamedDevices)
  | ({ readonly kind: 'evidenceGap'; readonly gap: EvidenceGap } & NamedDevices)
  | { readonly kind: 'interrupted'; readonly reason: string }
  | { readonly kind: 'orders'; readonly count: number };

export interface Matters {
  readonly count: number;
  readonly newest: readonly Matter[];
}

export interface DoubtsInForce extends Matters {
  /** One of them has no end, and so applies to tokens that are yet to be made. */
  readonly isLasting: boolean;
}

export interface ProposedDoubts extends Matters {
  /** The numbers of the open incidents that ask for the decision. */
  readonly incidents: readonly number[];
}

export interface NamedDevices {
  readonly count: number;
  readonly first: readonly { readonly id: string; readonly name: string }[];
}

/** The `own…` verdicts are for subscribers, who see only their own devices. */
export type Verdict =
  | ServiceVerdict
  | 'openMatters'
  /** The service runs, and nothing is known yet about the register and the log. */
  | 'readingRecords'
  | 'doubts'
  | 'ownNoService'
  | 'ownAttention'
  | 'ownDoubts'
  | 'ownUnknown'
  | 'ownWell';

export interface Overview {
  /** Null while no node that answers serves time. */
  readonly now: string | null;
  readonly laboratory: boolean;
  /** A leap second is less than 5 s away, before or after. */
  readonly isAtLeapSecond: boolean;
  readonly verdict: Verdict;
  /** No TSA may issue, although the verdict says that the service runs. */
  readonly isIdle: boolean;
  readonly leader: string | null;
  readonly members: readonly Member[];
  /** Null for a subscriber. */
  readonly links: readonly Link[] | null;
  readonly limits: ClockLimits | null;
  /** Those with an interlock. */
  readonly devices: { readonly all: number; readonly issuing: number };
  readonly byToken: { readonly all: number; readonly passing: number };
  /** False if the time is needed to count those that issue or pass, and is not known. */
  readonly areDevicesCountable: boolean;
  readonly records: number;
  /** The most serious first. */
  readonly concerns: readonly Concern[];
  /** Advice, which does not change the verdict. */
  readonly notes: readonly FindingGroup[];
  /** A subscriber's planned or ended matters, newest first. */
  readonly otherMatters: readonly Matter[];
}

/** For staff, it has nothing that needs the register or the log. */
export const overview = route<EmptyQuery, Overview>('overview');

/** What the register and the log add to the Overview of the staff. */
export interface OverviewRecords {
  /** The disruptions of clocks, and the open incidents other than `awaitingDecision`. */
  readonly concerns: readonly Concern[];
  /** The numbers of the open incidents that ask for a decision on a proposed doubt. */
  readonly awaitingDecision: readonly number[];
}

export const overviewRecords = route<EmptyQuery, OverviewRecords>('recorded-concerns');
