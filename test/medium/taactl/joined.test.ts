/**
 * Tests that the bundled build of `taactl`, which users run, behaves like the unbundled modules that other tests load. The bundle has its
 * own copy of the protobuf message definitions.
 */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { twoNodes } from '../../support/taactl/two-nodes.js';

const program = join(import.meta.dirname, '../../../cmd/taactl.js');

test('the bundled taactl prints the same as its modules', async (t) => {
  const { ask, flags } = await twoNodes(t);
  const env = { PATH: process.env['PATH'], HOME: '/nonexistent' };
  for (const line of ['status -o json', 'client show tsa-1 -o yaml', 'client stop --help']) {
    const { stdout } = await promisify(execFile)(process.execPath, [program, ...line.split(' '), ...flags], {
      env,
    });
    t.is(stdout, (await ask(...line.split(' '))).out);
  }
});
