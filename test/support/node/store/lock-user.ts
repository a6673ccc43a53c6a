/**
 * A process that uses a temporary lock: `lock-user.js FOLDER TASK [UID]`. The task `hold` takes the lock and
 * waits to be killed. A number says how often to try the lock, and the outcomes are then printed as JSON.
 */

import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
// It is loaded now, because the other account may be unable to read the project.
import 'classic-level';
import { codeOf } from '#base/thrown.js';
import { withTemporaryLock } from '#node/store/temporary-lock.js';

const [folder = '', task, account] = process.argv.slice(2);
if (account !== undefined) {
  process.setgroups?.([]);
  process.setgid?.(Number(account));
  process.setuid?.(Number(account));
}
process.umask(0o077);
const withLock = (work: () => Promise<void>) => withTemporaryLock(join(folder, '.lock'), 'busy', work);

/** Fails with EEXIST if another process is inside too. */
async function workAlone(): Promise<void> {
  writeFileSync(join(folder, 'inside'), '', { flag: 'wx' });
  await delay(1);
  rmSync(join(folder, 'inside'));
}

function hold(): Promise<void> {
  process.stdout.write('held');
  return delay(600_000);
}

async function compete(attempts: number): Promise<void> {
  const outcomes = new Set<string>();
  for (let attempt = 0; attempt < attempts; attempt++)
    outcomes.add(await withLock(workAlone).then(() => 'done', codeOf));
  process.stdout.write(JSON.stringify([...outcomes]));
}

void (task === 'hold' ? withLock(hold) : compete(Number(task)));
