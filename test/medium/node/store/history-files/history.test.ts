/** Tests that the history, an index of the records in files beside the ledger, is kept, is rebuilt when damaged, and never gives an incomplete result. */

import fs, { readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { encodeLabItems } from '#state-machine/records.js';
import { resultOf, type AuditRow } from '#reporting/history/audit-row.js';
import { queryAudits } from '#reporting/history/past-audits.js';
import { GROUP_SEGMENTS, segmentsIn } from '#reporting/history/segment-group.js';
import { History } from '#node/store/history-files/history.js';
import { leafHash } from '#evidence/log/merkle.js';
import { taiNs } from '#base/time/types.js';
import { S } from '../../../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { harms } from '../../../../support/node/store/bit-flips.js';
import { temporaryDirectory } from '../../../../support/node/store/harness.js';
import { systemError, withReplacedFs } from '../../../../support/replaced-fs.js';

const BUNDLE = 256;
const STRETCH = 2 * BUNDLE;

/** An audit at the end of the first stretch, whose certificate stands in the second one; two more in the third. */
function longLog(): { readonly device: string; readonly leaves: readonly Uint8Array[] } {
  const story = new AuditedDevice();
  story.audit();
  story.wait(60n * S);
  story.audit();
  story.wait(60n * S);
  story.audit();
  const { leaves } = story.cluster;
  const cut = leaves.length - 7;
  const item = Uint8Array.of(1);
  const lab = (count: number): readonly Uint8Array[] =>
    encodeLabItems(
      { time: taiNs(1n), index: 1, node: 'n1' },
      new Uint8Array(32),
      0,
      Array.from({ length: count }, () => item),
    );
  const first = [...lab(STRETCH - cut), ...leaves.slice(0, cut)];
  return { device: story.device, leaves: [...first, ...lab(STRETCH), ...leaves.slice(cut)] };
}

const { device, leaves } = longLog();

/** Gives it what it wants, as a node does. @returns how many leaves it took */
function follow(history: History): number {
  let taken = 0;
  while (history.wanted + BUNDLE <= leaves.length) {
    history.add(leaves.slice(history.wanted, history.wanted + BUNDLE));
    taken += BUNDLE;
  }
  return taken;
}

const ask = (history: History): readonly AuditRow[] | null =>
  history.query(leaves.slice(history.wanted), (stretches) => {
    const period = { from: 0n, to: 1n << 62n };
    return queryAudits(stretches, { device, period, from: 0, failed: false, limit: 100 }).audits;
  });

const results = (rows: readonly AuditRow[] | null): string | undefined => rows?.map(resultOf).join(' ');

test('the history is kept in files, found again, and made again where one is missing or damaged', (t) => {
  const directory = join(temporaryDirectory(), 'history');
  const history = new History(directory, STRETCH);
  t.is(results(ask(history)), 'passed passed passed', 'from the leaves alone');
  t.is(follow(history), 2 * STRETCH);
  const rows = ask(history);
  t.is(results(rows), 'passed passed passed');
  t.deepEqual(history.newest, {
    ...history.newest,
    end: 2 * STRETCH,
    lastHash: leafHash(leaves[2 * STRETCH - 1] as Uint8Array),
  });
  history.close();

  const again = new History(directory, STRETCH);
  t.is(again.wanted, 2 * STRETCH, 'nothing is read twice');
  t.deepEqual(ask(again), rows);
  again.close();

  const [first = '', second = ''] = readdirSync(directory).sort();
  rmSync(join(directory, first));
  const without = new History(directory, STRETCH);
  t.is(ask(without), null, 'an answer without the first stretch would be short');
  t.is(follow(without), STRETCH, 'only what is missing is read');
  t.deepEqual(ask(without), rows);

  // While it runs: found by the question that needs it.
  const bytes = readFileSync(join(directory, first));
  bytes[bytes.length - 20] = (bytes[bytes.length - 20] as number) ^ 1;
  writeFileSync(join(directory, first), bytes);
  truncateSync(join(directory, second), 100);
  const damaged = new History(directory, STRETCH);
  t.is(follow(damaged), STRETCH, 'half a file counts as none');
  t.is(ask(damaged), null);
  t.is(follow(damaged), STRETCH);
  t.deepEqual(ask(damaged), rows);

  damaged.reset();
  t.deepEqual([damaged.wanted, damaged.newest, readdirSync(directory)], [0, null, []]);
});

test('each query is answered from its own leaves, independently of the previous one', (t) => {
  const history = new History(join(temporaryDirectory(), 'history'), STRETCH);
  const seen = (end: number): number | undefined =>
    history.query(leaves.slice(history.wanted, end), (stretches) =>
      [...segmentsIn(stretches, { start: 0, end })].flatMap((one) => one.leavesAbout({})),
    )?.length;
  t.deepEqual([300, 400, 280].map(seen), [300, 400, 280]);
  history.add(leaves.slice(0, BUNDLE));
  t.deepEqual([290, 600].map(seen), [290, 600]);
});

for (const [how, harm] of harms)
  test(`the history gives the right answer or none while a file is ${how}, and then the right one`, (t) => {
    for (const number of [0, 1]) {
      const directory = join(temporaryDirectory(), 'history');
      const sound = new History(directory, STRETCH);
      const rows = ask(sound);
      follow(sound);
      sound.close();
      harm(join(directory, readdirSync(directory).sort()[number] as string));
      const history = new History(directory, STRETCH);
      t.deepEqual(ask(history) ?? rows, rows);
      follow(history);
      t.deepEqual(ask(history), rows);
      history.close();
    }
  });

test('many files reach a query as a few groups, also after one of them was rebuilt', (t) => {
  const directory = join(temporaryDirectory(), 'history');
  const length = 4;
  const history = new History(directory, length);
  const catchUp = (): void => {
    while (history.wanted + length <= leaves.length)
      history.add(leaves.slice(history.wanted, history.wanted + length));
  };
  catchUp();
  t.is(results(ask(history)), 'passed passed passed');
  rmSync(join(directory, readdirSync(directory)[GROUP_SEGMENTS - 1] as string));
  t.is(ask(history), null);
  catchUp();
  t.is(results(ask(history)), 'passed passed passed');
  t.is(
    history.query([], (parts) => parts.length),
    5,
  );
  history.reset();
  t.is(
    history.query([], (parts) => parts.length),
    2,
  );
});

const failingWith = (code: string) => (): never => {
  throw systemError(code);
};

test('a stretch that could not be stored leaves no part of a file, and is begun again', (t) => {
  const directory = join(temporaryDirectory(), 'history');
  const history = new History(directory, STRETCH);
  t.teardown(() => history.close());
  const rows = ask(history);
  const write = fs.writeFileSync;
  const fillDisk = (file: string): never => {
    write(file, 'the beginning');
    throw systemError('ENOSPC');
  };
  t.throws(() => withReplacedFs('writeFileSync', fillDisk, () => follow(history)), { code: 'ENOSPC' });
  t.deepEqual(readdirSync(directory), []);
  t.is(follow(history), 2 * STRETCH);
  t.deepEqual(ask(history), rows);
});

test('a file that cannot be opened for the moment is not taken for a damaged or missing one', (t) => {
  const directory = join(temporaryDirectory(), 'history');
  const start = (): History => new History(directory, STRETCH);
  const first = start();
  follow(first);
  const rows = ask(first);
  first.close();
  for (const call of ['readdirSync', 'openSync'] as const)
    t.throws(() => withReplacedFs(call, failingWith('EMFILE'), start), { code: 'EMFILE' }, call);
  const history = start();
  t.teardown(() => history.close());
  t.throws(() => withReplacedFs('openSync', failingWith('EMFILE'), () => ask(history)), { code: 'EMFILE' });
  t.deepEqual(ask(history), rows);
});
