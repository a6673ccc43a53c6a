/** Tests the files that the agent keeps on disk, such as notices and reports, and how the agent reads the host clock for audits. */

import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { Inbox } from '#agent/inbox.js';
import type { AgentEvent } from '#agent/log.js';
import { pruneReceipts } from '#agent/pruning.js';
import { HostClock, type Notice, type Report } from '#sdk/index.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { timeOf } from '../../support/agent/snapshots.js';
import { directoryFor } from '../../support/directory-for.js';

const notice: Notice = {
  number: 12,
  topic: 'reportMade',
  subject: '月次レポート',
  text: 'It is ready.',
  values: { month: '2026-11', number: '2' },
};
const unreachable = { report: (): Promise<Report> => Promise.reject(new Error('no node')) };

test('a notice is on disk before it is acknowledged, and its report is fetched once, also after a restart', async (t) => {
  const directory = directoryFor(t);
  const folder = join(directory, 'inbox');
  const fetching = new Inbox(folder, directory, unreachable, () => undefined).receive(notice);
  t.is(readFileSync(join(folder, 'notice-0000000012.txt'), 'utf8'), '月次レポート\n\nIt is ready.\n');
  t.deepEqual(JSON.parse(readFileSync(join(folder, 'notice-0000000012.json'), 'utf8')), notice);
  await fetching;
  rmSync(folder, { recursive: true });
  const asked: unknown[] = [];
  const report = (month: string, number = 0): Promise<Report> => {
    asked.push([month, number]);
    return Promise.resolve({
      subscriber: '',
      month,
      number,
      sha256: '',
      file: '',
      bytes: Uint8Array.of(1),
      receipt: Uint8Array.of(2),
    });
  };
  const restarted = new Inbox(folder, directory, { report }, () => undefined);
  await Promise.all([restarted.catchUp(), restarted.catchUp()]);
  t.deepEqual(asked, [['2026-11', 2]]);
  t.deepEqual(readdirSync(folder).sort(), ['report-2026-11-2.cbor', 'report-2026-11-2.cbor.receipt']);
});

test('a notice that cannot be written goes to the log, and to the folder later', async (t) => {
  const directory = directoryFor(t);
  const folder = join(directory, 'inbox');
  const events: AgentEvent[] = [];
  const inbox = new Inbox(folder, directory, unreachable, (event) => events.push(event));
  writeFileSync(folder, 'not a folder');
  await inbox.receive({ ...notice, values: { month: '../x', number: '1' } });
  t.regex(events[1]?.message ?? '', /cannot be written .* says: It is ready/);
  rmSync(folder);
  await inbox.catchUp();
  t.is(readdirSync(folder).length, 2);
  t.deepEqual(readdirSync(directory), ['inbox']);
});

test('only months that have ended are pruned', async (t) => {
  const directory = directoryFor(t);
  const months = ['d-1/2025/12', 'd-1/2026/01', 'd-1/2026/02', 'd-1/notes/01'];
  for (const month of months) {
    mkdirSync(join(directory, month), { recursive: true });
    for (const name of ['1.receipt', '1.p7m']) writeFileSync(join(directory, month, name), '');
  }
  const prune = (beforeMs: number): Promise<string[]> =>
    pruneReceipts(directory, beforeMs, new AbortController().signal);
  t.deepEqual(await pruneReceipts(directory, Infinity, AbortSignal.abort()), [], 'a stop does not wait');
  t.deepEqual(await prune(Date.UTC(2026, 1) - 1), [join(directory, 'd-1/2025/12')]);
  t.deepEqual(await prune(Date.UTC(2026, 1)), [join(directory, 'd-1/2026/01')]);
  t.is(
    readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.receipt'))
      .length,
    2,
  );
});

test.serial(
  "the audited clock follows a step of the host's clock at once, and leap seconds that only the nodes know",
  (t) => {
    const clock = new HostClock();
    const isHostPlus = (ns: bigint): boolean => {
      const before = taiFromDate(Date.now());
      const read = clock.now();
      const after = taiFromDate(Date.now());
      return before - NS_PER_MS <= read - ns && read - ns <= after + 2n * NS_PER_MS;
    };
    t.true(isHostPlus(0n));
    const now = Date.now;
    try {
      Date.now = () => now() - 700;
      t.true(isHostPlus(0n));
    } finally {
      Date.now = now;
    }
    const time = timeOf(Date.now());
    clock.learnLeapSeconds({ ...time, taiMinusUtc: time.taiMinusUtc + 1 });
    t.true(isHostPlus(NS_PER_S));
  },
);
