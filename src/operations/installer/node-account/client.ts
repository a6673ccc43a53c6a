/**
 * Runs the tasks of ./tasks.ts in a child process under the node's account. Root never opens the node's files itself: whoever has taken over
 * the node could leave a link there, or a key file that names a library to load. That account cannot read the operator's files, so their
 * contents are sent to the child in messages. No copy of a secret, such as the safe's passphrase, is written to disk.
 */

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { SiteError } from '../errors.js';
import { SITE_PATHS } from '../machine.js';
import type { NodeAccount, TaskReply } from './tasks.js';

/** The caller awaits each task before it gives the next. */
export function startNodeAccount(): { readonly asNode: NodeAccount; readonly stop: () => void } {
  const child = fork(new URL('main.js', import.meta.url), {
    cwd: '/',
    env: { ...process.env, HOME: SITE_PATHS.data },
    serialization: 'advanced',
  });
  const ended = once(child, 'exit').then(() => []);
  const asNode: NodeAccount = async (task, ...args) => {
    child.send({ task, args }, () => undefined);
    const [reply] = (await Promise.race([once(child, 'message'), ended])) as [TaskReply?];
    if (reply === undefined)
      throw new SiteError(
        'SITE_STEP_FAILED',
        "the process under the node's account has ended; repeat this command",
      );
    if ('failure' in reply) throw Object.assign(new Error(), reply.failure);
    return reply.value as never;
  };
  return { asNode, stop: () => void child.kill() };
}
