/**
 * Finds out from the neighbouring records whether cluster time may have been frozen when a notice was recorded. If so, a line is added to
 * the notice to say that the stated time is only a lower bound.
 */

import type { CborMap } from '#base/cbor.js';
import type { Language } from '#base/language.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { commonOf } from '#state-machine/records/index.js';
import { ClockOutages } from '../history/clock-outages.js';

/**
 * What the cluster time of a notice is worth. `notBefore`: a clock had no time, so cluster time may have stood still. `mayBeLater`: the node
 * cannot tell whether that was so.
 */
export type RecordedTime = 'exact' | 'notBefore' | 'mayBeLater';

const timeCaveats = {
  en: {
    notBefore: (at: string) =>
      `A clock of ours had no time when this was recorded, so read the time as "not before ${at}".`,
    mayBeLater: (at: string) =>
      `The true time may be later than ${at}, because we cannot tell now whether our clocks were running then.`,
  },
  ja: {
    notBefore: (at: string) =>
      `記録の時点で、当社の時計に時刻を提供できないものがありました。この日時は「${at} 以降」とお読みください。`,
    mayBeLater: (at: string) =>
      `記録の時点で当社の時計が動いていたかを現在確認できないため、実際の日時は ${at} より後の可能性があります。`,
  },
};

/**
 * Adds one line below the first line that states the notice's time, or else at the end. It is no part of a template, so that an operator's
 * own text cannot leave it out.
 * @param at the value of `{at}`
 */
export function withTimeCaveat(text: string, at: string, time: RecordedTime, language: Language): string {
  if (time === 'exact') return text;
  const caveat = timeCaveats[language][time](at);
  const lines = text.split('\n');
  const stating = lines.findIndex((line) => line.includes(at));
  return stating < 0 ? `${text}\n${caveat}\n` : lines.toSpliced(stating + 1, 0, caveat).join('\n');
}

/** The consecutive records that have one cluster time, as far as some leaves show them. */
export interface SameTimeRecords {
  readonly showsOutage: boolean;
  /** The leaves hold a record with another time before these records. */
  readonly isBeginningSeen: boolean;
  readonly isEndSeen: boolean;
}

/** @param position of the notice in `leaves` */
export function findSameTimeRecords(leaves: readonly Uint8Array[], position: number): SameTimeRecords {
  const recordAt = (index: number): CborMap => recordOf(leaves[index] ?? new Uint8Array(0)) ?? new Map();
  const { time } = commonOf(recordAt(position));
  const hasTime = (index: number): boolean => commonOf(recordAt(index)).time === time;
  let start = position;
  while (start > 0 && hasTime(start - 1)) start -= 1;
  let end = position + 1;
  while (end < leaves.length && hasTime(end)) end += 1;
  const outages = new ClockOutages();
  for (let index = start; index < end; index++) outages.add(index, recordAt(index));
  return {
    showsOutage: outages.upTo().length > 0,
    isBeginningSeen: start > 0,
    isEndSeen: end < leaves.length,
  };
}
