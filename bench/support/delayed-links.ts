/** Links with a given delay between the nodes of a cluster (./link-process.ts), one for each pair and direction of dialling. */

import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { FromLinks, ToLinks } from './link-process.js';
import { BenchError } from './errors.js';

export class DelayedLinks {
  readonly #child: ChildProcess;
  readonly #ports: readonly number[];
  readonly #lines = new Map<string, number>();

  private constructor(child: ChildProcess, ports: readonly number[]) {
    this.#child = child;
    this.#ports = ports;
  }

  static async open(count: number, delayMs: number): Promise<DelayedLinks> {
    const child = fork(fileURLToPath(new URL('link-process.js', import.meta.url)));
    const opened = await ask(child, { kind: 'open', count, delayMs });
    if (opened.kind !== 'ports') throw new Error('the answer to another question');
    return new DelayedLinks(child, opened.ports);
  }

  /** The port of the link called `name`, which leads to the listener at `port`. */
  to(name: string, port: number): number {
    const line = this.#lines.get(name) ?? this.#lines.size;
    this.#lines.set(name, line);
    const entrance = this.#ports[line];
    if (entrance === undefined) throw new Error(`only ${this.#ports.length} lines were opened`);
    this.#child.send({ kind: 'lead', line, port } satisfies ToLinks);
    return entrance;
  }

  /** Changes the delay in each direction of every link. */
  delay(delayMs: number): void {
    this.#child.send({ kind: 'delay', delayMs } satisfies ToLinks);
  }

  /** Median round trip of one byte through such a link since the last call. Unit: ms. */
  async roundTripMs(): Promise<number> {
    const answer = await ask(this.#child, { kind: 'roundTrip' });
    if (answer.kind !== 'roundTrip') throw new Error('the answer to another question');
    return answer.medianMs;
  }

  close(): void {
    this.#child.disconnect();
  }
}

/** @throws BenchError when the process ends instead */
function ask(child: ChildProcess, question: ToLinks): Promise<FromLinks> {
  return new Promise((resolve, reject) => {
    const ended = (): void => reject(new BenchError('the process that delays the lines ended'));
    child.once('exit', ended);
    child.once('message', (message) => {
      child.off('exit', ended);
      resolve(message as FromLinks);
    });
    child.send(question);
  });
}
