/** The garbage collector's settings, which V8 takes or ignores without a word, and which mean something else in each of its versions. */

import { spawnSync } from 'node:child_process';
import test from 'ava';
import { messageGcFlags, threadGcFlags } from '../../../../src/host/process/gc-flags.js';

test('this version of Node knows every setting of the collector', (t) => {
  const flags = [threadGcFlags, messageGcFlags].flatMap((of) => of(process.versions.node));
  t.true(flags.length > 3);
  const { status, stderr } = spawnSync(process.execPath, [...flags, '-e', ''], { encoding: 'utf8' });
  t.is(status, 0, stderr);
});
