/** The observations made during a laboratory's leap second, and pure checks that it was handled correctly. */

import { taiMinusUtcAt, type LeapEntry, type LeapTable } from '#base/time/leap-table.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import {
  answeringNodes,
  answerOf,
  offsetMsOf,
  type SeenCertificate,
  type LabObservation,
} from '../watching/observation.js';
import { listOf } from '../messages.js';
import type { Bilingual } from '#base/language.js';

/** Far above the uncertainty of a measurement, and far below one second. */
const SLIP_MS = 250;

export interface LeapPassage {
  readonly table: LeapTable;
  /** The midnight after the inserted second. */
  readonly leap: LeapEntry;
  /** An observation with a certificate and a decided audit from the last seconds of the month. */
  readonly before: LabObservation;
  /** An observation with a certificate and a decided audit from after the clocks sampled the reference again. */
  readonly after: LabObservation;
  /** The honest TSA's certificates, starting with the last one in `before`. */
  readonly certificates: readonly SeenCertificate[];
  /** Audits of that TSA that were refused because of the leap second. */
  readonly refused: number;
  /** A clock that was read within the inserted second; a busy machine may miss that. */
  readonly reading: { readonly node: string; readonly tai: TaiNs } | null;
  /** Nodes whose record of the insertion is in the log. */
  readonly recorded: readonly string[];
}

export const isInserted = ({ sinceTai }: LeapEntry, instant: TaiNs): boolean =>
  instant >= sinceTai - NS_PER_S && instant < sinceTai;

/** How far the nodes' clocks moved relative to the second TSA's clock, which ignores leap seconds. */
function slipMsOf({ before: { wrong: before }, after: { wrong: after } }: LeapPassage): number {
  if (before.decided === null || after.decided === null) return Number.NaN;
  return Math.abs(offsetMsOf(after.decided) - offsetMsOf(before.decided));
}

/** Empty if the leap second was handled correctly. */
export const faultsOf = (passage: LeapPassage): readonly Bilingual[] => [
  ...clockFaults(passage),
  ...certificateFaults(passage),
];

function clockFaults(passage: LeapPassage): readonly Bilingual[] {
  const { before, after, leap, recorded } = passage;
  const faults: Bilingual[] = [];
  const check = (
    holds: (node: string, epoch: number) => boolean,
    say: (nodes: Bilingual) => Bilingual,
  ): void => {
    const others = answeringNodes(before).flatMap(({ name, epoch }) => (holds(name, epoch) ? [] : [name]));
    if (others.length > 0) faults.push(say(listOf(others)));
  };
  check(
    (node, epoch) => answerOf(after, node)?.epoch === epoch,
    ({ en, ja }) => ({ en: `The clock of ${en} was disrupted.`, ja: `${ja}の時計が中断しました。` }),
  );
  check(
    (node) => answerOf(after, node)?.time?.taiMinusUtc === leap.taiMinusUtc,
    ({ en, ja }) => ({
      en: `The clock of ${en} does not say TAI − UTC = ${leap.taiMinusUtc} s.`,
      ja: `${ja}の時計が TAI − UTC = ${leap.taiMinusUtc} 秒を示していません。`,
    }),
  );
  check(
    (node) => recorded.includes(node),
    ({ en, ja }) => ({
      en: `The log has no record of it by ${en}.`,
      ja: `${ja}による記録がログにありません。`,
    }),
  );
  const slip = slipMsOf(passage);
  if (!(slip < SLIP_MS))
    faults.push({
      en: `The clocks slipped by ${slip.toFixed(0)} ms.`,
      ja: `時計が ${slip.toFixed(0)} ms ずれました。`,
    });
  return faults;
}

function certificateFaults({ certificates, table, leap }: LeapPassage): readonly Bilingual[] {
  return certificates.flatMap(({ sequence, dated, taiMinusUtc }) => {
    if (taiMinusUtc === null)
      return { en: `Certificate ${sequence} does not verify.`, ja: `証明書 ${sequence} は検証できません。` };
    if (!isInserted(leap, dated) && taiMinusUtc === taiMinusUtcAt(dated, table)) return [];
    return {
      en: `Certificate ${sequence} is dated wrongly.`,
      ja: `証明書 ${sequence} の日時が誤っています。`,
    };
  });
}
