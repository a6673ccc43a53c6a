/** Converts doubts to the messages of proto/taa/v1/doubt.proto, and holds the advice about doubts that nodes and `taactl` share. */

import { isLasting, storedCauseOf, type Doubt, type DoubtPeriod } from '#evidence/doubts/doubt.js';
import type { Doubt as DoubtMessage } from './gen/taa/v1/Doubt.js';
import type { DoubtPeriod as PeriodMessage } from './gen/taa/v1/DoubtPeriod.js';

const periodToProto = ({ since, until }: DoubtPeriod): PeriodMessage => ({
  sinceTaiNs: String(since ?? 0n),
  untilTaiNs: String(until),
});

export const doubtToProto = ({ amendment, measured, ...doubt }: Doubt): DoubtMessage => ({
  id: doubt.id,
  cause: storedCauseOf(doubt),
  devices: [...doubt.devices],
  node: doubt.node ?? '',
  keySha256: doubt.key ?? new Uint8Array(0),
  period: periodToProto(doubt),
  reportedTaiNs: String(doubt.reported),
  amendment: amendment && {
    withdrawn: amendment.kind === 'withdrawn',
    timeTaiNs: String(amendment.time),
    leafIndex: amendment.leaf,
    original: periodToProto(amendment.original),
  },
  ...(measured && {
    measured: {
      lowNs: String(measured.low),
      highNs: String(measured.high),
      firstFailureTaiNs: String(measured.firstFailure),
      lastFailureTaiNs: String(measured.lastFailure),
    },
  }),
});

/** Nodes and `taactl` give the same advice. */
export const AWAITS_REVIEW =
  'The recovery may have lost doubts, so verifiers answer "provisional" at best. Run taactl recovery review. If its findings are right, confirm them with taactl recovery release.';

const ENTER = 'See taactl doubt enter --dry-run. If its findings are right, run taactl doubt enter.';

export const LACKS_CLOCK_HISTORY =
  'A clock was found wrong, and the cluster does not know who held its key before state machine version 10. Tokens of that clock may still get a Yes. ' +
  ENTER;

export const DOUBTS_NOT_ENTERED =
  'Earlier doubts are unknown, so verifiers answer "provisional" at best. ' + ENTER;

export const proposedDoubtsText = (count: number): string =>
  `Proposed doubts: ${count}. They await your decision. Read taactl doubt list. Once you have decided, run taactl doubt confirm or withdraw.${count > 1 ? ' With --device, they take all proposals of one TSA.' : ''}`;

/** A TSA may pass its audits with another unit or at another URL, and still get no yes. Empty if every doubt has an end. */
export function openDoubtsAdvice(doubts: readonly Doubt[]): readonly string[] {
  const { length } = doubts.filter(isLasting);
  return length === 0
    ? []
    : [
        `Doubts without an end: ${length}. New tokens of those TSAs, and of all that share their keys, are in doubt until the clock that failed passes an audit. If that clock is out of service, find the doubt with taactl doubt list, and state when the clock stopped: taactl doubt correct NUMBER --until TIME --reason TEXT.`,
      ];
}
