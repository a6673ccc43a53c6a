/**
 * The connection of a running node to one PKCS#11 token, through a child process (./signer-process.ts). That process is started with the
 * first request, restarted after it has died, and killed if it hangs. Nothing here ever blocks the caller's thread.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { TokenError } from './errors.js';
import {
  ANSWER_DESCRIPTOR,
  decodeAnswer,
  signerProcessFile,
  type TokenRequest,
  type TokenResult,
} from './protocol.js';

/** The node gives a signature up much sooner. This leaves a slow login the time to finish, so that the next signature is fast. */
const HANG_TIMEOUT_MS = 20_000;

type Done = (result: TokenResult | TokenError) => void;

/** By token and pin-source. A new signer process, of this connection or another, cannot know which PIN has worked. */
const firstSuccessAt = new Map<string, number>();

export class TokenConnection {
  readonly #hangTimeoutMs: number;
  #child: ChildProcess | null = null;
  /** In the order of the requests, which is the order of the answers. */
  #pending: Done[] = [];
  #watchdog: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(hangTimeoutMs = HANG_TIMEOUT_MS) {
    this.#hangTimeoutMs = hangTimeoutMs;
  }

  /** `done` runs once, unless the connection is closed first. */
  request(request: TokenRequest, done: Done): void {
    if (this.#isClosed) return;
    const { module, token, pinSource } = request.uri;
    const login = JSON.stringify([module, token, pinSource]);
    const sentAt = Date.now();
    const pinWorkedAt = firstSuccessAt.get(login);
    const answered: Done = (result) => {
      if (!(result instanceof TokenError) && !firstSuccessAt.has(login)) firstSuccessAt.set(login, sentAt);
      done(result);
    };
    if (this.#pending.push(answered) === 1) this.#restartWatchdog();
    try {
      this.#child ??= this.#start();
      this.#child.stdin?.write(`${JSON.stringify({ ...request, pinWorkedAt })}\n`);
    } catch (error) {
      this.#abandon(`could not be started (${(error as Error).message})`);
    }
  }

  /** The process logs out and ends by itself when its input ends, unless the library is busy. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#watchdog);
    if (this.#pending.length > 0) this.#child?.kill('SIGKILL');
    this.#child?.stdin?.end();
    this.#child = null;
    this.#pending = [];
  }

  #start(): ChildProcess {
    const child = spawn(process.execPath, [signerProcessFile()], {
      stdio: ['pipe', 'ignore', 'inherit', 'pipe'],
    });
    const ended = (how: string): void => {
      if (child === this.#child) this.#abandon(how);
    };
    child.on('error', (error) => ended(`could not be started (${error.message})`));
    child.on('exit', (status, signal) => ended(`ended with ${signal ?? `status ${status}`}`));
    // A broken pipe means that the process has ended, which 'exit' reports.
    child.stdin?.on('error', () => undefined);
    createInterface({ input: child.stdio[ANSWER_DESCRIPTOR] as Readable })
      .on('error', () => undefined)
      .on('line', (line) => {
        if (child !== this.#child) return;
        const done = this.#pending.shift();
        this.#restartWatchdog();
        done?.(decodeAnswer(line));
      });
    return child;
  }

  #restartWatchdog(): void {
    clearTimeout(this.#watchdog);
    if (this.#pending.length === 0) return;
    const hung = (): void =>
      this.#abandon(`did not answer for ${this.#hangTimeoutMs / 1000} s and was killed`);
    this.#watchdog = setTimeout(hung, this.#hangTimeoutMs);
  }

  #abandon(how: string): void {
    clearTimeout(this.#watchdog);
    this.#child?.kill('SIGKILL');
    this.#child = null;
    const message = `the signer process ${how}; it is started again. If this recurs, check the token and its library`;
    for (const done of this.#pending.splice(0)) done(new TokenError('PKCS11_FAILED', message));
  }
}
