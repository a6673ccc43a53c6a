/** Queries on ten years of history files. Each file repeats one segment of 100 TSAs, with its own place and period. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { MINUTE } from '#base/time/types.js';
import type { HistoryQuery } from '#node/runtime/backends/history-messages.js';
import type * as Turn from '#node/runtime/backends/history-turn.js';
import type * as Files from '#node/store/history-files/history.js';
import { writeParts } from '#node/store/history-files/parts-file.js';
import { SegmentFiles } from '#node/store/history-files/segment-files.js';
import type { RecordQuery } from '#reporting/history/past-records.js';
import { decodeContents, encodeContents } from '#reporting/history/segment-contents.js';
import { SEGMENT_LEAVES, SegmentBuilder, type Period } from '#reporting/history/segment.js';
import { MonthRecords } from '../logs/month-records.js';
import { compared, inTurns, type Build, type Figures } from '../support/builds.js';
import { BenchError } from '../support/errors.js';
import { print } from '../support/print.js';

const SEGMENTS_A_YEAR = 2_430;
const RECORDS_A_MONTH = 13_700_000;
const ROUNDS = 5;
const REPEATS = 30;

/** Only the segment in the middle is queried, so the other files hold just their table of contents. */
function writeHistory(directory: string, segments: number): Readonly<Record<string, HistoryQuery>> {
  const model = new SegmentBuilder(0);
  for (const round of new MonthRecords(RECORDS_A_MONTH, 60).rounds()) {
    for (const leaf of round.slice(0, SEGMENT_LEAVES - model.end)) model.add(leaf);
    if (model.end === SEGMENT_LEAVES) break;
  }
  const [encoded, ...parts] = model.encode();
  const contents = decodeContents(encoded as Uint8Array);
  const { from, to } = model.measured as Period;
  const middle = segments >> 1;
  const files = new SegmentFiles(directory, SEGMENT_LEAVES);
  mkdirSync(directory);
  for (let number = 0; number < segments; number++) {
    const first = number * SEGMENT_LEAVES;
    const shift = BigInt(number - middle) * (to - from + 1n);
    const own = encodeContents({
      ...contents,
      first,
      end: first + SEGMENT_LEAVES,
      measured: { from: from + shift, to: to + shift },
    });
    const name = files.nameOf(number);
    writeParts(join(directory, name), name, number === middle ? [own, ...parts] : [own]);
  }
  const device = contents.devices[0] as string;
  const period = { from, to: from + MINUTE };
  const records = (query: Partial<RecordQuery>): HistoryQuery => ({
    kind: 'records',
    records: { filter: {}, start: 0, end: segments * SEGMENT_LEAVES, limit: 8, newest: false, ...query },
  });
  return {
    auditsOfMinuteMs: { kind: 'rows', audits: { device, period, from: 0, failed: false, limit: 500 } },
    nextRecordsMs: records({
      filter: { device, types: ['measurement', 'certificate'] },
      start: middle * SEGMENT_LEAVES,
    }),
    tokenListsMs: records({ filter: { device, type: 'tokenList' }, tokens: period }),
    absentTypeMs: records({ filter: { type: 'recovery' }, newest: true }),
  };
}

export async function measureOldIndex(
  directory: string,
  builds: readonly Build[],
  years: number,
): Promise<void> {
  const segments = Math.ceil(years * SEGMENTS_A_YEAR);
  const queries = Object.entries(writeHistory(directory, segments));
  const sides: ((query: HistoryQuery) => unknown)[] = [];
  for (const build of builds) {
    const { History } = await build.import<typeof Files>('src/node/store/history-files/history.js');
    const { answerTurn } = await build.import<typeof Turn>('src/node/runtime/backends/history-turn.js');
    const history = new History(directory);
    sides.push((query) => history.query([], (all, isSpent) => answerTurn(all, query, isSpent)));
  }
  for (const [name, query] of queries) {
    const [own, other = own] = sides.map((ask) => ask(query));
    if (own === null || !isDeepStrictEqual(own, other))
      throw new BenchError(`the answer for ${name} is wrong`);
  }
  const results = await inTurns(sides, ROUNDS, (ask): Promise<Figures> => {
    const figures = queries.map(([name, query]) => {
      const before = process.cpuUsage();
      for (let n = 0; n < REPEATS; n++) ask(query);
      const { user, system } = process.cpuUsage(before);
      return [name, (user + system) / 1000 / REPEATS] as const;
    });
    return Promise.resolve(Object.fromEntries(figures));
  });
  print({ bench: 'aging', part: 'index', segments, ...compared(results) });
}
