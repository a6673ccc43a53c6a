/** The garbage collector's settings under Node 24, whose V8 counts buffers differently. Under another Node, npm fetches that one. */

import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import test from 'ava';
import { messageGcFlags, threadGcFlags } from '#node/runtime/process/gc-flags.js';
import { nodeBinary } from '../../../../support/cluster/builds/node-binary.js';

test('a load of messages causes few full garbage collections', (t) => {
  const load = fileURLToPath(new URL('../../../../support/node/runtime/message-load.js', import.meta.url));
  const printed = execFileSync(
    nodeBinary(24),
    [load, ...threadGcFlags('24.0.0'), ...messageGcFlags('24.0.0')],
    { encoding: 'utf8' },
  );
  const { full, young } = JSON.parse(printed) as { readonly full: number; readonly young: number };
  t.true(4 * full < young, printed);
});
