/** Tests `taactl recovery`: how the recovery file collects signatures at several sites, and the mistakes that can happen in that procedure. */

import {
  chmodSync,
  existsSync,
  linkSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { isOneSentence, taactl, type Ran } from '../../../support/taactl/run.js';

const directory = mkdtempSync(join(tmpdir(), 'taactl-recovery-'));
const file = (...names: string[]): string => join(directory, ...names);
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

const OUTLINE = `cluster: a.example
node: tokyo
directory: ${'ab'.repeat(16)}
lastIndex: 7
lastTerm: 2
`;

const issue = (role: string, name: string, ...more: readonly string[]): Promise<Ran> =>
  taactl([
    ...['ca', 'issue', '--lab', '--authority', file('ca'), '--cluster', 'a.example', '--role', role],
    ...['--name', name, '--out', file(name), ...more],
  ]);

const order = (outline: string, out: string): Promise<Ran> => {
  const admin = ['--ca', file('ca', 'ca.crt'), '--cert', file('alice', 'alice.crt')];
  const signed = [...admin, '--key', file('alice', 'alice.key'), '--reason', 'fire'];
  return taactl(['recovery', 'order', outline, ...signed, '--out', out]);
};

test.before(async (t) => {
  const made = [
    await taactl(['ca', 'init', '--lab', '--name', 'root', '--out', file('ca')]),
    await issue('admin', 'alice'),
    await issue('node', 'tokyo', '--site', 'tokyo'),
  ];
  for (const { code, err } of made) t.is(code, 0, err);
  writeFileSync(file('outline.yaml'), OUTLINE);
});

test('signing or withdrawing a signature replaces the recovery file atomically, and only the owner can read the file', async (t) => {
  const recovery = file('recovery.taa');
  const ordered = await order(file('outline.yaml'), recovery);
  t.is(ordered.code, 0, ordered.err);
  t.is(statSync(recovery).mode & 0o777, 0o600, 'with a stolen log key it could publish a second history');
  const member = ['--member', 'tokyo'];
  for (const change of [
    ['sign', recovery, ...member, '--keys', file('tokyo', 'keys')],
    ['withdraw', recovery, ...member],
  ]) {
    const before = readFileSync(recovery);
    // The same bytes on the disk under another name: whoever writes into them is seen here.
    linkSync(recovery, file(`before-${change[0] ?? ''}`));
    chmodSync(recovery, 0o644);
    const ran = await taactl(['recovery', ...change]);
    t.is(ran.code, 0, ran.err);
    t.is(statSync(recovery).mode & 0o777, 0o600);
    t.notDeepEqual(readFileSync(recovery), before);
    t.deepEqual(readFileSync(file(`before-${change[0] ?? ''}`)), before);
  }
});

test('a mistyped --keys is refused, and makes no directory', async (t) => {
  const recovery = file('mistyped.taa');
  const ordered = await order(file('outline.yaml'), recovery);
  t.is(ordered.code, 0, ordered.err);
  const ran = await taactl([
    'recovery',
    'sign',
    recovery,
    '--member',
    'tokyo',
    '--keys',
    file('typo', 'keys'),
  ]);
  t.is(ran.code, 2);
  t.regex(ran.err, /KEY_FILE_MISSING: .*log\.key does not exist/);
  t.false(existsSync(file('typo')));
});

test('`recovery order` refuses a file that is not an outline, and says how to get an outline', async (t) => {
  for (const [name, text] of [
    ['other.yaml', 'cluster: a.example\n'],
    ['bad.yaml', 'cluster: [a\n  }'],
  ] as const) {
    writeFileSync(file(name), text);
    const ran = await order(file(name), file('never.taa'));
    t.is(ran.code, 2);
    t.true(isOneSentence(ran.err), ran.err);
    t.regex(ran.err, /is not what taad recover --config FILE prints; save its output/);
  }
});

test('`recovery order` warns if the survivor lacks old records', async (t) => {
  writeFileSync(file('gap.yaml'), `${OUTLINE}lacksHistory: up to 512 of the first 1300 records\n`);
  const { code, err } = await order(file('gap.yaml'), file('gap.taa'));
  t.is(code, 0);
  t.regex(err, /lacks up to 512 of the first 1300 records; choose a survivor with a complete ledger/);
});
