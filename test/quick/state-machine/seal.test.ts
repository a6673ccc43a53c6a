/**
 * Tests that the state machine's code and declarations match their stored fingerprints (the seal), so that a released state machine version
 * never starts to accept further commands. Replaying recorded commands (./golden.test.ts) cannot show this, because those commands were
 * already accepted or refused.
 */

import { existsSync, readFileSync } from 'node:fs';
import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { LAST_RELEASED_VERSION, releasedVersions } from '../../support/cluster/builds/released-program.js';
import {
  adviceOn,
  codeOfApply,
  readCodeSeal,
  unsealed,
} from '../../support/state-machine/sealing/code-seal.js';
import { changesOf, declarations, readSeal } from '../../support/state-machine/sealing/declarations.js';

test('the code that apply reaches is as it was sealed', (t) => {
  const changed = unsealed(codeOfApply(), readCodeSeal());
  t.deepEqual(changed, [], adviceOn(changed));
});

test('no released version gains or loses an order, a command, a field, a policy key or a feature', async (t) => {
  t.deepEqual(changesOf(await declarations(), readSeal(), LAST_RELEASED_VERSION), []);
});

test('nothing is declared for a version that is not open', async (t) => {
  const versions = [...(await declarations()).map(({ since }) => since), ...Object.values(readSeal())];
  t.is(Math.max(...versions), SUPPORTED_VERSION);
});

test('the seal names what is added, removed or moved, and lets the open version grow', (t) => {
  const seal = { kept: 5, removed: 6, moved: 6, 'later field': 7 };
  const declared = [
    { line: 'kept', since: 5 },
    { line: 'moved', since: 7 },
    { line: 'added', since: 6 },
    { line: 'open', since: 7 },
    { line: 'later field', since: 5, isUndated: true },
    { line: 'unsealed field', since: 5, isUndated: true },
  ] as const;
  t.deepEqual(changesOf(declared, seal, 6), [
    'version 6 gains added',
    'version 5 gains unsealed field',
    'version 6 loses removed',
    'version 6 loses moved',
  ]);
});

test('every release has a test that upgrades its data directories', (t) => {
  for (const version of releasedVersions)
    t.true(existsSync(`test/slow/cluster/upgrades/upgrade-from-${version}.test.ts`), `version ${version}`);
});

test('the example of a first change in CONTRIBUTING.md edits a file outside the seal', (t) => {
  const [, firstChange = ''] = readFileSync('CONTRIBUTING.md', 'utf8').split(/^## /m);
  const [file = ''] = /src\/\S+\.ts/.exec(firstChange) ?? [];
  t.true(existsSync(file), file);
  t.false(file in readCodeSeal(), file);
});
