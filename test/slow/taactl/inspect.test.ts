/** Tests the output and exit code of `taactl node inspect` for an intact, a damaged and a missing data directory. */

import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import test from 'ava';
import { journalEngine } from '#node/store/journal/journal.js';
import { openKeyValueStore } from '#node/store/engines/kv.js';
import { blockKey } from '#node/store/raft-log/outline.js';
import {
  asked,
  diskEngines,
  entries,
  hardState,
  openNode,
  persist,
  temporaryDirectory,
} from '../../support/node/store/harness.js';
import { logIndex } from '#raft/types.js';
import { asOrdinary, giveAway, ordinaryTest } from '../../support/taactl/ordinary-account.js';
import { taactl } from '../../support/taactl/run.js';

const engine = diskEngines[0] as (typeof diskEngines)[number];

async function build(): Promise<string> {
  const path = temporaryDirectory();
  const node = await openNode(path, engine);
  for (let i = 1; i <= 60; i += 3) {
    await persist(node.log, { hardState: hardState(3, 'n2', i - 1), entries: entries(i, i + 2, 3) });
  }
  await asked((done) => node.log.compact(logIndex(30), done));
  await node.close();
  return path;
}

test('a trimmed log is shown as such: intact, exit code 0', async (t) => {
  const { code, out: stdout } = await taactl([
    'node',
    'inspect',
    '--dir',
    await build(),
    '--from',
    '40',
    '--to',
    '41',
    '--output',
    'json',
  ]);
  t.is(code, 0);
  const found = JSON.parse(stdout) as Record<string, unknown>;
  t.is(found['verdict'], 'intact');
  t.is(found['trimmedTo'], '30');
  t.like(found['log'], { firstIndex: '31', lastIndex: '60', terms: [{ firstIndex: '31', term: '3' }] });
  t.like(found['hardState'], { term: '3', vote: 'n2', commit: '57' });
  t.like(found['guard'], { term: '3', vote: 'n2', lastIndex: '60' });
  t.deepEqual(
    (found['entries'] as { index: string }[]).map(({ index }) => index),
    ['40', '41'],
  );
});

test('a lost block and a lost guard are damage: exit code 4, and the rest is still shown', async (t) => {
  const path = await build();
  const store = await openKeyValueStore(journalEngine(join(path, 'raft')));
  await store.batch([{ type: 'del', key: blockKey(43) }], true);
  await store.close();
  rmSync(join(path, 'guard'));
  const { code, out: stdout } = await taactl([
    'node',
    'inspect',
    '--dir',
    path,
    '--from',
    '40',
    '--output',
    'json',
  ]);
  t.is(code, 4);
  const found = JSON.parse(stdout) as {
    findings: string[];
    log: unknown;
    guard: unknown;
    entries: unknown[];
  };
  t.regex(found.findings.join('\n'), /GUARD_DAMAGED/);
  t.regex(found.findings.join('\n'), /LOG_HOLE: after entry 42 the log continues at 46\. Start the node: /);
  t.deepEqual([found.log, found.guard], [null, null]);
  t.is(found.entries.length, 18, 'entries 40 to 42 and 46 to 60');
});

/** Entries, and a ledger of one full tile with a snapshot behind it; all of it in tables. */
async function buildWithLedger(): Promise<string> {
  const path = await build();
  const node = await openNode(path, engine);
  const leaves = Array.from({ length: 256 }, (_, i) => Uint8Array.of(i));
  const writes = {
    bundles: [{ index: 0, leaves }],
    tiles: [{ level: 0, index: 0, hashes: new Uint8Array(8192) }],
    bodies: [],
    checkpoints: [],
    snapshot: { appliedIndex: 57, appliedTime: 0n, size: 256, edge: [], tail: [], state: new Uint8Array(9) },
  };
  await asked((done) => node.ledger.write(writes, done));
  await asked((done) => node.ledger.sync(done));
  await node.close();
  await (await openNode(path, engine)).close();
  return path;
}

const inspected = async (
  path: string,
): Promise<{ readonly code: number; readonly verdict: unknown; readonly findings: string }> => {
  const ran = await taactl(['node', 'inspect', '--dir', path, '--output', 'json']);
  const { verdict, findings } = ran.json();
  return { code: ran.code, verdict, findings: (findings as readonly string[]).join('\n') };
};

const tablesIn = (directory: string): readonly string[] =>
  readdirSync(directory)
    .filter((name) => /\.(sst|ldb)$/.test(name))
    .map((name) => join(directory, name));

test('an inspection reports lost databases and lost or changed tables as damage', async (t) => {
  const whole = await buildWithLedger();
  t.deepEqual(await inspected(whole), { code: 0, verdict: 'intact', findings: '' });
  const changed = (file: string): void => {
    writeFileSync(
      file,
      readFileSync(file).map((byte) => byte ^ 0x5a),
    );
  };
  const damages: readonly (readonly [string, (path: string) => void])[] = [
    [
      'ledger',
      (path) => {
        rmSync(join(path, 'ledger'), { recursive: true });
      },
    ],
    [
      'tree',
      (path) => {
        rmSync(join(path, 'ledger', 'tree'), { recursive: true });
      },
    ],
    [
      'a table of the tree',
      (path) => {
        tablesIn(join(path, 'ledger', 'tree')).forEach((file) => {
          rmSync(file);
        });
      },
    ],
    [
      'bytes of the tree',
      (path) => {
        tablesIn(join(path, 'ledger', 'tree')).forEach(changed);
      },
    ],
    [
      'bytes of the index',
      (path) => {
        tablesIn(join(path, 'ledger', 'index')).forEach(changed);
      },
    ],
  ];
  for (const [name, damage] of damages) {
    const path = temporaryDirectory();
    cpSync(whole, path, { recursive: true });
    damage(path);
    const { code, findings } = await inspected(path);
    t.is(code, 4, name);
    t.regex(findings, /^LEDGER_VALUE_DAMAGED: .*move the directory `ledger` away/, name);
  }
});

ordinaryTest(
  'a ledger that this account may not read is reported as unreadable, not as damaged',
  async (t) => {
    const whole = await buildWithLedger();
    const tree = ['ledger', 'tree'];
    for (const closed of [['ledger'], tree, [...tree, basename(tablesIn(join(whole, ...tree))[0] ?? '')]]) {
      const path = temporaryDirectory();
      cpSync(whole, path, { recursive: true });
      giveAway(path);
      const part = join(path, ...closed);
      const { mode } = statSync(part);
      chmodSync(part, 0);
      const inspected = asOrdinary('node', 'inspect', '--dir', path);
      const read = asOrdinary('audit', 'tail', '--data-dir', path);
      const verified = asOrdinary('audit', 'verify', '--data-dir', path);
      chmodSync(part, mode);
      for (const { code, err } of [inspected, read]) {
        t.is(code, 2, err);
        t.regex(err, /DIRECTORY_UNUSABLE: .*sudo|DIRECTORY_UNUSABLE: .*belongs to/);
      }
      t.is(verified.code, 6, verified.out);
      t.regex(verified.out, /^verdict +could not be checked: no record could be read$/m);
      t.regex(verified.out, new RegExp(`^DIRECTORY_UNUSABLE .*this account may not read ${part}`, 'm'));
    }
  },
);

test('the directory of a node that runs is shown with the remark that it does', async (t) => {
  const path = await buildWithLedger();
  const node = await openNode(path, engine);
  const { code, out } = await taactl(['node', 'inspect', '--dir', path]);
  await node.close();
  t.is(code, 0, out);
  if (process.platform === 'linux') t.regex(out, new RegExp(`in use +process ${process.pid} runs on it`));
});

test('a path that is not a data directory, and an invalid range, are usage errors with exit code 2', async (t) => {
  const nowhere = await taactl(['node', 'inspect', '--dir', join(temporaryDirectory(), 'none')]);
  t.is(nowhere.code, 2, nowhere.err);
  const backwards = await taactl(['node', 'inspect', '--dir', await build(), '--from', '9', '--to', '3']);
  t.is(backwards.code, 2, backwards.err);
});
