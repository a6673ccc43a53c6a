/**
 * Runs the operator's *closing command*, which stops the TSA, and *opening command*, which starts the TSA. One command runs at a time, and a
 * failed command is repeated.
 *
 * Invariants: if the TSA must stop while the opening command runs, that command is killed and not awaited. The opening command runs only
 * after the closing command has succeeded, so the agent never starts a TSA that it cannot stop.
 */

import { spawn } from 'node:child_process';
import { safeText } from '#base/safe-text.js';
import type { Command, CommandsConfig } from '../config.js';
import type { AgentStatus } from '../core/status.js';
import { errorText, type Log } from '../log.js';
import { OutputHealth, type Output } from './output.js';

type Action = 'close' | 'open';

const FIRST_RETRY_MS = 500;
const LONGEST_RETRY_MS = 10_000;

interface Running {
  /** Resolves with why the command failed; null if it succeeded. */
  readonly ended: Promise<string | null>;
  kill(why: string): void;
}

export class Commands implements Output {
  readonly health: OutputHealth;
  readonly #config: CommandsConfig;
  readonly #log: Log;
  #status: AgentStatus | null = null;
  /** The last action that was started. At first the TSA may be running, as after a closing command that failed. */
  #last: { readonly action: Action; readonly succeeded: boolean } = { action: 'close', succeeded: false };
  #running: Running | null = null;
  #retry = { atMs: 0, afterMs: FIRST_RETRY_MS };

  constructor(config: CommandsConfig, log: Log) {
    this.health = new OutputHealth('commands', log);
    this.#config = config;
    this.#log = log;
  }

  update(status: AgentStatus): void {
    this.#status = status;
    if (!status.open && this.#last.action === 'open') this.#running?.kill('the agent closed');
    this.#advance();
  }

  async finish(): Promise<void> {
    this.#retry.atMs = 0;
    this.#advance();
    while (this.#running !== null) await this.#running.ended;
  }

  #advance(): void {
    const status = this.#status;
    if (status === null || this.#running !== null) return;
    const last = this.#last;
    const action = status.open && (last.action === 'open' || last.succeeded) ? 'open' : 'close';
    if (action !== last.action) this.#retry = { atMs: 0, afterMs: FIRST_RETRY_MS };
    else if (last.succeeded || performance.now() < this.#retry.atMs) return;
    const command = this.#config[action];
    this.#last = { action, succeeded: command === null };
    if (command === null) return;
    this.#running = start(command, status, this.#config.timeoutMs);
    void this.#running.ended.then((failure) => this.#ended(action, command, failure));
  }

  #ended(action: Action, command: Command, failure: string | null): void {
    const name = `${action === 'open' ? 'onOpen' : 'onClose'} (${command.join(' ')})`;
    const { afterMs } = this.#retry;
    this.#running = null;
    this.#last = { action, succeeded: failure === null };
    this.#retry = { atMs: performance.now() + afterMs, afterMs: Math.min(2 * afterMs, LONGEST_RETRY_MS) };
    const isOvertaken = action === 'open' && this.#status?.open === false;
    if (!isOvertaken) this.health.record(failure && `${name} ${failure}`);
    if (failure === null) this.#log({ severity: 'info', code: 'COMMAND_DONE', message: `${name} succeeded` });
    this.#advance();
  }
}

function start([program, ...args]: Command, status: AgentStatus, timeoutMs: number): Running {
  const env = {
    ...process.env,
    NOTIFY_SOCKET: undefined,
    TAA_CODE: status.open ? 'OPEN' : status.code,
    TAA_REASON: status.open ? '' : safeText(status.reason),
  };
  let kill: Running['kill'] = () => undefined;
  let timer: NodeJS.Timeout | undefined;
  const ended = new Promise<string | null>((resolve, reject) => {
    // In a process group of its own, so that the children of a script are killed with it. Its output goes to the agent's standard error.
    const child = spawn(program, args, { env, detached: true, stdio: ['ignore', 2, 2] });
    let killedFor: string | null = null;
    kill = (why) => {
      killedFor = why;
      try {
        if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
      } catch (error) {
        // It has ended already, or runs under another account. The next command must not wait for it.
        resolve(`could not be killed (${errorText(error)}) when ${why}`);
      }
    };
    timer = setTimeout(() => kill(`it had run for ${timeoutMs / 1000} s (commandTimeout)`), timeoutMs);
    child.on('error', reject);
    child.on('exit', (code, signal) => {
      if (killedFor !== null) resolve(`was killed when ${killedFor}`);
      else resolve(code === 0 ? null : `ended with ${signal ?? `exit code ${String(code)}`}`);
    });
  })
    .catch((error: unknown) => `cannot be started: ${errorText(error)}`)
    .finally(() => clearTimeout(timer));
  return { ended, kill: (why) => kill(why) };
}
