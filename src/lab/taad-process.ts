/** Runs one `taad` as a child process: starts it, waits until it is ready, and stops or kills it. */

import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { findPackageRoot } from '#platform/files/package-root.js';
import { messageIn, NOT_LISTENING, obstacleOf } from './readiness.js';

/** Generous, because a heavily loaded two-core machine needs most of a minute to start three nodes. */
const READY_TIMEOUT_MS = 120_000;
/** A clean stop that takes longer than this becomes a kill. */
const STOP_TIMEOUT_MS = 10_000;

export interface TaadOptions {
  readonly name: string;
  readonly configuration: string;
  readonly metricsPort: number;
  readonly logFile: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The program; tests give a build of their own. */
  readonly program?: string;
  /** Put before `node`, for instance a tracer. */
  readonly wrapper?: readonly string[];
}

/** The environment variables of the systemd unit, so that a laboratory node runs like an installed one. */
function unitEnvironment(): Readonly<Record<string, string>> {
  const unit = readFileSync(join(findPackageRoot(), 'deploy', 'taad.service'), 'utf8');
  return Object.fromEntries(
    [...unit.matchAll(/^Environment=(\w+)=(.+)$/gm)].map(([, name = '', value = '']) => [name, value]),
  );
}

export class TaadProcess {
  readonly options: TaadOptions;
  readonly #child: ChildProcess;
  readonly exited: Promise<{ code: number | null; signal: NodeJS.Signals | null }>;
  #running = true;
  #obstacle: string | null = NOT_LISTENING;

  constructor(options: TaadOptions) {
    this.options = options;
    const program =
      options.program ?? join(dirname(fileURLToPath(import.meta.url)), '..', '..', 'cmd', 'taad.js');
    const watch = new URL('end-with-starter.js', import.meta.url).href;
    const command = [...(options.wrapper ?? []), process.execPath, '--import', watch, program];
    // Output goes straight to the file, not through a pipe, so that the last lines are there as soon as the process has exited.
    const log = openSync(options.logFile, 'a');
    this.#child = spawn(command[0] as string, [...command.slice(1), '--config', options.configuration], {
      // The channel is for ./end-with-starter.ts.
      stdio: ['ignore', log, log, 'ipc'],
      env: { ...process.env, ...unitEnvironment(), ...options.environment },
    });
    closeSync(log);
    this.exited = new Promise((resolve, reject) => {
      this.#child.once('error', reject);
      // Kills the node if this process exits without stopping it.
      const endWithParent = (): void => void this.#child.kill('SIGKILL');
      process.once('exit', endWithParent);
      this.#child.once('exit', (code, signal) => {
        process.off('exit', endWithParent);
        this.#running = false;
        resolve({ code, signal });
      });
    });
  }

  get pid(): number {
    return this.#child.pid as number;
  }

  get running(): boolean {
    return this.#running;
  }

  /** What the node waited for when `ready` last asked; null if the node was ready. */
  get obstacle(): string | null {
    return this.#obstacle;
  }

  /** Resolves when /readyz succeeds, which implies that the clock serves time. Rejects if the process exits or the timeout passes. */
  async ready(timeoutMs = READY_TIMEOUT_MS): Promise<void> {
    const begun = performance.now();
    for (let waited = 0; waited < timeoutMs; waited = performance.now() - begun) {
      if (!this.#running)
        throw new Error(`${this.options.name} ended while starting: ${this.#lastMessage()}`);
      this.#obstacle = await obstacleOf(this.options.metricsPort);
      if (this.#obstacle === null) return;
      // Each request takes processor time from a node that is starting, so a slow one is asked less often.
      await delay(Math.min(500, Math.max(40, waited / 50)));
    }
    throw new Error(`${this.options.name} was not ready within ${timeoutMs / 1000} s: it ${this.#obstacle}`);
  }

  /** The error quotes the last log line, because the log file may be deleted before anybody reads the error. */
  #lastMessage(): string {
    return messageIn(readFileSync(this.options.logFile, 'utf8').trimEnd().split('\n').at(-1) ?? '');
  }

  signal(signal: NodeJS.Signals): void {
    if (this.#running) this.#child.kill(signal);
  }

  /** Clean stop. */
  async stop(): Promise<void> {
    this.signal('SIGTERM');
    const timer = setTimeout(() => this.signal('SIGKILL'), STOP_TIMEOUT_MS);
    await this.exited;
    clearTimeout(timer);
  }

  async kill(): Promise<void> {
    this.signal('SIGKILL');
    await this.exited;
  }
}
