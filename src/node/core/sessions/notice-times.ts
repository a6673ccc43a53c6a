/**
 * Detects whether a notice was written while cluster time was frozen. The records of an outage of the clocks carry the same frozen time, so
 * this file reads only the neighbouring records that have the notice's time. A notice therefore never waits for the history index.
 *
 *   leaf     40            41               42          43       44          45
 *   record   certificate   clock fails      stopOrder   notice   stopRelease clock is back
 *   time     09:59:58      10:00:00         10:00:00    10:00:00 10:00:00    10:05:00
 *                          └──────────── read for notice 43 ───────────┘
 *
 * The record of a failure may follow the notice. So at the end of the log, a notice's time is exact only while the leader has a time.
 */

import type { Ledger } from '#audit/ledger.js';
import { findSameTimeRecords, type RecordedTime } from '#reporting/notices/recorded-time.js';
import type { NoticeRecord } from '#reporting/notices/values.js';
import type { ContainedFaults } from '../health/contained-faults.js';

export type LeafRanges = Pick<Ledger, 'size' | 'leaves'>;

/** The leaves that are read at first on each side of a notice. In a sound cluster, only the records of one entry share a time. */
const FIRST_REACH = 16;
/** Bounds the work for one notice. It is more than the records of one order that concerns every TSA of a large cluster. */
const MAX_REACH = 16_384;

const JUDGING = {
  name: 'reading the records around a notice',
  consequence: 'The notice says that its time may be later',
};

type Notice = Pick<NoticeRecord, 'leaf' | 'time'>;

export interface NoticeTimesDeps {
  readonly faults: ContainedFaults;
  readonly ledger: () => LeafRanges;
  /** Whether the leader stamps its entries now; null if this node does not know. */
  readonly leaderHasTime: () => boolean | null;
}

export class NoticeTimes {
  readonly #deps: NoticeTimesDeps;
  /** The last answer that no later record can change. A notice to all subscribers asks once for each session. */
  #settled: { readonly time: bigint; readonly answer: RecordedTime } | null = null;

  constructor(deps: NoticeTimesDeps) {
    this.#deps = deps;
  }

  judge(notice: Notice, done: (answer: RecordedTime) => void): void {
    // Cluster time is 0 until a clock has served for the first time.
    if (notice.time === 0n) done('notBefore');
    else if (this.#settled?.time === notice.time) done(this.#settled.answer);
    else this.#search(notice, FIRST_REACH, done);
  }

  #search(notice: Notice, reach: number, done: (answer: RecordedTime) => void): void {
    const { leaf, time } = notice;
    const { faults, leaderHasTime } = this.#deps;
    const settle = (answer: RecordedTime): void => {
      this.#settled = { time, answer };
      done(answer);
    };
    const ledger = this.#deps.ledger();
    const start = Math.max(0, leaf - reach);
    const end = Math.min(ledger.size, leaf + 1 + reach);
    const isAtEndOfLog = end === ledger.size;
    ledger.leaves(start, end - start, (_error, leaves) => {
      const found = leaves && faults.attempt(JUDGING, () => findSameTimeRecords(leaves, leaf - start));
      const isBeginningSeen = start === 0 || found?.isBeginningSeen === true;
      if (found === undefined || found === null) done('mayBeLater');
      else if (found.showsOutage) settle('notBefore');
      else if (isBeginningSeen && found.isEndSeen) settle('exact');
      else if (isBeginningSeen && isAtEndOfLog) done(leaderHasTime() === true ? 'exact' : 'mayBeLater');
      else if (reach >= MAX_REACH) settle('mayBeLater');
      else this.#search(notice, 4 * reach, done);
    });
  }
}
