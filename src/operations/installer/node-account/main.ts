/** The child process that ./client.ts starts. The process switches from root to the node's account, and then runs the installer's tasks (./tasks.ts). */

import { codeOf, messageOf } from '#base/thrown.js';
import { stackOf } from '#platform/program/failure.js';
import { ACCOUNT, SITE_PATHS } from '../machine.js';
import { nodeAccountIn, type TaskReply } from './tasks.js';

// Vendors give an HSM's devices to a group. Node's types lack this function.
(process as unknown as { initgroups(user: string, group: string): void }).initgroups(ACCOUNT, ACCOUNT);
process.setgid?.(ACCOUNT);
process.setuid?.(ACCOUNT);
// By default SIGUSR1 opens Node's debugger, and this process holds decrypted keys.
process.on('SIGUSR1', () => undefined);
process.on('disconnect', () => process.exit(1));

const perform = nodeAccountIn(SITE_PATHS) as (task: string, ...args: readonly unknown[]) => Promise<unknown>;
const reply = (message: TaskReply): void => void process.send?.(message, () => undefined);

process.on('message', ({ task, args }: { readonly task: string; readonly args: readonly unknown[] }) => {
  perform(task, ...args).then(
    (value) => reply({ value }),
    (error: unknown) =>
      reply({ failure: { message: messageOf(error), code: codeOf(error), stack: stackOf(error) } }),
  );
});
