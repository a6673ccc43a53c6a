/** Starts `taactl console` as a process, and sends API requests to it as the console's web page would. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { ExecutionContext } from 'ava';
import { TOKEN_HEADER } from '#console/view/api.js';
import { clocks, type Clocks } from '#console/view/clocks/api.js';
import { findPackageRoot } from '#platform/files/package-root.js';

/** @returns a function that lists the nodes which the console asks */
export async function openConsole(
  t: ExecutionContext,
  flags: readonly string[],
): Promise<() => Promise<string>> {
  const program = join(findPackageRoot(), 'dist/cmd/taactl.js');
  const child = spawn(process.execPath, [program, 'console', '--no-open', ...flags]);
  const exited = once(child, 'exit');
  t.teardown(async () => {
    child.kill();
    await exited;
  });
  const [address] = (await Promise.race([once(createInterface(child.stdout), 'line'), exited])) as [unknown];
  if (typeof address !== 'string') throw new Error('the console has ended at its start');
  const [origin = '', token = ''] = address.split('/#token=');
  return async () => {
    const response = await fetch(`${origin}/api/${clocks.name}`, {
      method: 'POST',
      headers: { origin, [TOKEN_HEADER]: token },
      body: '{}',
    });
    const nodes = ((await response.json()) as { answer?: Clocks }).answer?.nodes ?? [];
    return nodes
      .map(({ name, clock }) => (clock === null ? `${name} is silent` : name))
      .sort()
      .join();
  };
}
