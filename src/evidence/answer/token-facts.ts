/**
 * The facts that one *source* proves about a token. A source is an evidence file, or all brackets from one *history* (the log between two
 * recoveries). ./decide/sum.ts combines the facts of all sources and all TAAs.
 *
 * Facts about single audits cannot be combined across a recovery or between devices. For example, a pass of one host and a lease of another
 * make no Yes. So a source judges its own audits (../moment/rules), and states only the outcome here.
 */

import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { LeapTable } from '#base/time/leap-table.js';
import type { TaiNs } from '#base/time/types.js';
import type { Doubt } from '../doubts/doubt.js';
import type { JudgedMoment } from '../moment/index.js';
import type { Reason } from '../reasons/reason.js';
import type { UnitCertificate } from '../time-stamp-token.js';
import { doubtReasons } from './doubt-reasons.js';
import { isTheftOf } from '../moment/doubts/theft.js';

/** From the gravest to the least grave. */
export const objectionKinds = [
  /** The records prove a No. */
  'prohibition',
  /** A doubt about a clock, about the key of a device or a node, or about lost records. */
  'doubt',
  /** The key that signed the token was reported stolen. */
  'theft',
  /** The CA has revoked that key as compromised, or without a reason. */
  'compromise',
  /** Every certificate of that key was revoked by the time of the token. */
  'revocation',
  /** The records show a prohibition but not that it lasted, or the cause of a doubt but not its period. */
  'suspicion',
  /** The key records its tokens, and the source does not show the record of this one. */
  'missingRecord',
] as const;

/** What speaks against a Yes until a proof ends it. */
export interface Objection {
  readonly kind: (typeof objectionKinds)[number];
  /**
   * Against whose evidence it counts. A thief chooses the date of a token, so a theft counts `everywhere`. Audits that may be of another
   * moment count only against evidence of their `ownTaa`.
   */
  readonly counts: 'everywhere' | 'ifServed' | 'ownTaa';
  /** What the reasons of its source may leave out, because they name only the first doubt, or only a gap. */
  readonly reasons: readonly Reason[];
}

/** What a source shows about whether its TAA served the TSA at the time of the token. */
export type Service =
  | 'proven'
  /** Published periods of that day lie on both sides of the token. */
  | 'betweenPeriods'
  /** The audits prove that the lease had run out, without a failure or a stop. */
  | 'lapsed'
  | 'notShown';

export interface TokenFacts {
  /** SHA-256 of the registered key that signed the token; null if the source shows none. */
  readonly key: Uint8Array | null;
  /** The registered DER certificates of that key. A revocation counts only against these, because anybody can make others. */
  readonly certificates: readonly Uint8Array[];
  readonly service: Service;
  readonly objections: readonly Objection[];
  readonly isRecorded: boolean;
  /** The audits on which the token rests vouch for the clock, and no doubt concerns them. The record may still be missing. */
  readonly isClockVouched: boolean;
  /** The source is from so late that no stop or failure can be recorded any more. */
  readonly isSettled: boolean;
  /** How many recoveries lie before the source's history. Only separate histories are compared by it, so it is 0 otherwise. */
  readonly recoveries: number;
  /** The date of the doubts file, which would report a theft; null without one. */
  readonly doubtsAsOf: TaiNs | null;
}

export const noFacts: TokenFacts = {
  key: null,
  certificates: [],
  service: 'notShown',
  objections: [],
  isRecorded: false,
  isClockVouched: false,
  isSettled: false,
  recoveries: 0,
  doubtsAsOf: null,
};

/** The facts that can change the answer of another TAA, in a form that can be compared. */
export function weightOf({ key, service, objections, isRecorded }: TokenFacts = noFacts): string {
  const kinds = objections.filter(({ counts }) => counts !== 'ownTaa').map(({ kind }) => kind);
  return [key !== null, service, isRecorded, ...new Set(kinds.sort())].join();
}

export const objection = (
  kind: Objection['kind'],
  counts: Objection['counts'],
  reasons: readonly Reason[] = [],
): Objection => ({ kind, counts, reasons });

/**
 * A theft counts for other TAAs too, but not through this source: each TAA is asked about the key, whatever else it has about the token.
 * @param doubts those that apply to the token
 */
export function objectionsOfDoubts(
  doubts: readonly Doubt[],
  key: Uint8Array | null,
  counts: Objection['counts'],
  leapTable: LeapTable,
): readonly Objection[] {
  const thefts = doubts.filter((doubt) => key !== null && isTheftOf(doubt, key));
  const other = doubts.find((doubt) => !thefts.includes(doubt));
  return [
    ...(other === undefined ? [] : [objection('doubt', counts, doubtReasons(other, leapTable))]),
    ...(thefts.length === 0 ? [] : [objection('theft', 'ownTaa')]),
  ];
}

/** @param registered those that the same source proves */
export const certificatesOfKey = (
  unit: UnitCertificate,
  registered: readonly UnitCertificate[],
): readonly Uint8Array[] =>
  [...new Set([unit, ...registered])].filter(({ spki }) => equalBytes(spki, unit.spki)).map(({ der }) => der);

export function factsOfMoment(judged: JudgedMoment): TokenFacts {
  const { covered, missing, group, record, doubts } = judged;
  const devices = [judged, ...group.flatMap((member) => member.judged ?? [])];
  const [unit] = devices.flatMap(({ signer }) => (signer?.registered === true ? signer.unit : []));
  const key = unit === undefined ? null : sha256(unit.spki);
  const service = key === null ? 'notShown' : serviceOf(devices);
  return {
    key,
    certificates:
      unit === undefined
        ? []
        : certificatesOfKey(
            unit,
            devices.flatMap(({ units }) => units),
          ),
    service,
    objections: covered ? [] : objectionsOfMoment(judged, key, service),
    isRecorded: record?.recorded === true,
    isClockVouched: covered,
    isSettled: covered && missing.every((one) => one === 'doubts' || one === 'record'),
    recoveries: 0,
    doubtsAsOf: doubts.asOf,
  };
}

function serviceOf(devices: readonly JudgedMoment[]): Service {
  if (devices.some(({ isServed }) => isServed)) return 'proven';
  const hasLapsed = ({ answer, issuing }: JudgedMoment): boolean =>
    answer === 'no' && !issuing.permitted && issuing.because === 'LEASE_ENDED';
  return devices.every(hasLapsed) ? 'lapsed' : 'notShown';
}

function objectionsOfMoment(
  judged: JudgedMoment,
  key: Uint8Array | null,
  service: Service,
): readonly Objection[] {
  const { answer, mayBeForbidden, askAgainAt, group, record, leapTable } = judged;
  const looksLikeOwnBracket = answer === 'no' || (mayBeForbidden === true && askAgainAt === undefined);
  const counts = key !== null && (service === 'proven' || looksLikeOwnBracket) ? 'ifServed' : 'ownTaa';
  const notCleared = group.filter(({ state }) => state === 'notCleared');
  const failing = [judged, ...notCleared.flatMap((member) => member.judged ?? [])];
  const doubts = failing.flatMap((one) => one.doubts.inForce);
  const isSuspected = mayBeForbidden === true || failing.some(({ unexplained }) => unexplained !== null);
  return [
    ...(answer === 'no' ? [objection('prohibition', counts)] : []),
    ...objectionsOfDoubts(doubts, key, counts, leapTable),
    ...(isSuspected ? [objection('suspicion', counts)] : []),
    ...(record?.recorded === false ? [objection('missingRecord', counts)] : []),
  ];
}
