/** Tests that the linearizability checker (`--check`) refuses a malformed history file, such as one with a misspelt outcome, instead of passing it. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { parseForeignHistory } from '../../support/histories/foreign.js';
import { HISTORY_FORMAT, HISTORY_VERSION } from '../../support/histories/history.js';
import { directoryFor } from '../../support/directory-for.js';

const append = { operation: 'append', process: 1, node: 'tokyo', called: 10, returned: 20, id: 'a' };
const read = { operation: 'read', process: 2, node: 'osaka', called: 30, returned: 40, index: 7 };
const good = [
  { ...append, outcome: { kind: 'ok', index: 7 } },
  { ...read, linearizable: true, outcome: { kind: 'record', id: 'a' } },
];
const textOf = (operations: readonly unknown[]): string =>
  JSON.stringify({ format: HISTORY_FORMAT, version: HISTORY_VERSION, about: '', faults: [], operations });

const malformed: readonly (readonly [operation: unknown, says: RegExp])[] = [
  [
    { ...append, outcome: { kind: 'OK', index: 7 } },
    /`outcome.kind` is "OK", not one of ok, refused, unknown$/,
  ],
  [{ ...append, outcome: { kind: 'record', id: 'a' } }, /not one of ok, refused, unknown$/],
  [{ ...append, outcome: { kind: 'ok' } }, /`outcome.index` is undefined, not whole number$/],
  [{ ...append }, /`outcome.kind` is undefined/],
  [{ ...read, outcome: { kind: 'nothing' } }, /`linearizable` is undefined, not true or false$/],
  [{ ...append, operation: 'write' }, /`operation` is "write", not one of append, read$/],
  [{ ...append, called: '10', outcome: { kind: 'ok', index: 8 } }, /`called` is "10", not whole number$/],
  [{ ...append, id: 'b', returned: 5, outcome: { kind: 'ok', index: 8 } }, /returned before its call/],
  [null, /`operation` is undefined/],
];

for (const [operation, says] of malformed) {
  test(`a malformed operation is refused: ${String(says)}`, (t) => {
    t.throws(() => parseForeignHistory(textOf([...good, operation])), { message: says });
  });
}

test('the command distinguishes a violation, a malformed history, and a file in place of a directory', (t) => {
  const folder = directoryFor(t, 'taa-histories-');
  const run = (...args: readonly string[]) => {
    const program = join(findPackageRoot(), 'dist', 'test', 'support', 'histories', 'main.js');
    return spawnSync(process.execPath, [program, ...args], { encoding: 'utf8', timeout: 600_000 });
  };
  const file = join(folder, 'history.json');
  const judged = (operations: readonly unknown[]): number | null => {
    writeFileSync(file, textOf(operations));
    return run('--check', file).status;
  };
  t.is(judged(good), 0);
  t.is(judged([good[0], { ...read, linearizable: true, outcome: { kind: 'record', id: 'b' } }]), 1);
  t.is(judged([{ ...append, outcome: { kind: 'okay', index: 7 } }]), 2);
  const refused = run('--out', file);
  t.is(refused.status, 2);
  t.regex(refused.stderr, /history\.json: this is a file; name a directory\n/);
});
