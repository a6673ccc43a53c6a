/** The garbage collector's settings, which V8 takes or ignores without a word, and which mean something else in each of its versions. */

import { execFileSync, spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { nodeGcFlags } from '../../../../src/host/process/gc-flags.js';
import { nodeBinary } from '../../../support/cluster/node-binary.js';

test('this version of Node knows every setting of the collector', (t) => {
  const flags = nodeGcFlags(process.versions.node);
  t.true(flags.length > 3);
  const { status, stderr } = spawnSync(process.execPath, [...flags, '-e', ''], { encoding: 'utf8' });
  t.is(status, 0, stderr);
});

test('under Node 24 a load of messages was nothing but full collections', (t) => {
  const load = fileURLToPath(new URL('../../../support/host/message-load.js', import.meta.url));
  const printed = execFileSync(nodeBinary(24), [load, ...nodeGcFlags('24.0.0')], { encoding: 'utf8' });
  const { full, young } = JSON.parse(printed) as { readonly full: number; readonly young: number };
  t.true(4 * full < young, printed);
});
