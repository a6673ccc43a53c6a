/**
 * Finds the periods in which the whole cluster recorded nothing. The search reads only the times of records, so its result is the same with or
 * without a search index.
 */

import { setImmediate as pause } from 'node:timers/promises';
import type { Concern } from '../history/concerns/concern.js';
import { NS_PER_S, type TaiNs } from '#base/time/types.js';
import type { CausedSpan, Span } from './core/format.js';
import { intersectSpans, type Spans } from './core/spans.js';
import type { ReportLog } from './derive.js';
import { firstAt, timeOfLeaf } from './scan.js';

/**
 * A cluster without any client still records a comparison of each clock with each source, at the slowest every four minutes. So only a
 * longer silence shows that the cluster was out of service.
 */
const LONGEST_IDLE_SILENCE = 300n * NS_PER_S;

type DatedLeaf = Readonly<{ index: number; time: TaiNs }>;

/**
 * The parts of the period in which the whole cluster recorded nothing. Cluster time stands still while the leader's clock serves no time,
 * so such a period is found too, although it has records. The search halves the log, and reads about 12,000 leaves for a month of any size.
 * @param period must have ended within the log
 */
export async function silencesIn(log: Pick<ReportLog, 'leaf' | 'size'>, period: Span): Promise<Spans> {
  const dated = async (index: number): Promise<DatedLeaf> => ({
    index,
    time: timeOfLeaf(await log.leaf(index)),
  });
  const silences: Span[] = [];
  const search = async (first: DatedLeaf, last: DatedLeaf): Promise<void> => {
    if (last.time - first.time <= LONGEST_IDLE_SILENCE) return;
    if (last.index - first.index > 1) {
      await pause();
      const middle = await dated(Math.floor((first.index + last.index) / 2));
      await search(first, middle);
      await search(middle, last);
      return;
    }
    const silence = intersectSpans({ from: first.time, to: last.time }, period);
    // Cluster time is zero until a clock has synchronised for the first time, and the service has not begun then.
    if (silence !== null && first.time > 0n) silences.push(silence);
  };
  const start = await firstAt(log.leaf, period.from, log.size);
  const end = await firstAt(log.leaf, period.to, log.size);
  // The genesis, at leaf 0, may have been made long before the first node started.
  if (end > 1) await search(await dated(Math.max(1, start - 1)), await dated(end));
  return silences;
}

/** Gives each silence its cause. After a recovery, the log cannot show how long the cluster had gone on before it failed. */
export function outagesOf(silences: Spans, concerns: readonly Concern[]): readonly CausedSpan[] {
  const losses = concerns.filter(({ kind }) => kind === 'recordsLost');
  return silences.map(({ from, to }) => {
    const isLoss = losses.some(({ since, until }) => (since ?? from) < to && (until ?? to) > from);
    return { from, to, cause: isLoss ? 'recordsLost' : 'outage' };
  });
}
