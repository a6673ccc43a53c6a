/** Tests that a node passes the `Nice` value of its systemd unit on to its scheduling group, because Linux first divides processor time among groups. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { getPriority } from 'node:os';
import test from 'ava';
import { needs } from '../../../../support/needs.js';

const module = new URL('../../../../../src/node/runtime/process/cpu-priority.js', import.meta.url).href;
const program = `import { readFileSync } from 'node:fs';
  const { raiseSessionPriority } = await import(${JSON.stringify(module)});
  raiseSessionPriority();
  process.stdout.write(readFileSync('/proc/self/autogroup', 'latin1'));`;

/** What the session of a node has in the end. @param own the node has a session of its own, as a service has */
function niceOfSession(nice: number, own: boolean): number {
  const node = [process.execPath, '--input-type=module', '-e', program];
  // `nice` adds to the value that it inherits, and the tests may themselves run under `nice`.
  const adjustment = nice - getPriority();
  const command = ['nice', '-n', String(adjustment), ...(own ? ['setsid', '--wait'] : []), ...node];
  const { stdout } = spawnSync(command[0] as string, command.slice(1), { encoding: 'utf8' });
  return Number(/nice (-?\d+)/.exec(stdout)?.[1]);
}

const isPossible = existsSync('/proc/self/autogroup') && process.getuid?.() === 0;

(isPossible ? test : needs('the root account on Linux', test.skip))(
  'the priority of a service is passed on to its own scheduling group only',
  (t) => {
    t.is(niceOfSession(-10, true), -10);
    t.is(niceOfSession(0, true), 0, 'without a priority there is nothing to pass on');
    const shared = niceOfSession(0, false);
    t.is(niceOfSession(-10, false), shared, 'a session that others use as well is left alone');
  },
);
