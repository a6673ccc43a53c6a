/** Converts doubts to and from the messages of proto/taa/v1/doubt.proto. */

import { taiNs } from '#base/time/types.js';
import {
  fromStored,
  isLasting,
  storedCauseOf,
  storedCauses,
  type Doubt,
  type DoubtPeriod,
} from '#evidence/doubts/doubt.js';
import type { Doubt as DoubtMessage, Doubt__Output } from './gen/taa/v1/Doubt.js';
import type { DoubtPeriod as PeriodMessage, DoubtPeriod__Output } from './gen/taa/v1/DoubtPeriod.js';
import { MalformedMessage } from './malformed.js';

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

function periodOf(period: DoubtPeriod__Output | null): DoubtPeriod {
  if (period === null) throw new MalformedMessage('period', 'a doubt has one');
  const since = taiNs(BigInt(period.sinceTaiNs));
  return { since: since === 0n ? null : since, until: taiNs(BigInt(period.untilTaiNs)) };
}

/** @throws MalformedMessage, also for a cause that only a newer program knows: leaving it out would hide a doubt */
export function doubtOf({ amendment, measured, ...message }: Doubt__Output): Doubt {
  const cause = storedCauses.find((known) => known === message.cause);
  if (cause === undefined) throw new MalformedMessage('cause', 'it is not known; use a newer program');
  return fromStored({
    id: Number(message.id),
    cause,
    devices: message.devices,
    node: message.node === '' ? null : message.node,
    key: message.keySha256.length === 0 ? null : new Uint8Array(message.keySha256),
    ...periodOf(message.period),
    reported: taiNs(BigInt(message.reportedTaiNs)),
    amendment: amendment && {
      kind: amendment.withdrawn ? 'withdrawn' : 'corrected',
      time: taiNs(BigInt(amendment.timeTaiNs)),
      leaf: Number(amendment.leafIndex),
      original: periodOf(amendment.original),
    },
    ...(measured && {
      measured: {
        low: BigInt(measured.lowNs),
        high: BigInt(measured.highNs),
        firstFailure: BigInt(measured.firstFailureTaiNs),
        lastFailure: BigInt(measured.lastFailureTaiNs),
      },
    }),
  });
}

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
