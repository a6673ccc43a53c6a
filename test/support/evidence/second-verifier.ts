/** Runs the Python programs of test/second-verifier, all in one process (./second-verifier.py). */

import { spawn, spawnSync, type ChildProcessByStdio } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable, Writable } from 'node:stream';
import { findPackageRoot } from '#platform/files/package-root.js';

export const hasPython = spawnSync('python3', ['--version']).status === 0;
/** For the titles of tests that are skipped. */
export const withoutPython = hasPython ? '' : ' (Debian: apt install python3)';

export interface PythonResult {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

/** Starts Python at the first call. Calls must not overlap. */
export class SecondVerifier {
  #child: ChildProcessByStdio<Writable, Readable, null> | undefined;
  #answers: AsyncIterator<string> | undefined;

  /** @throws if the program ends with an exception, whose trace is then on standard error */
  async run(program: string, ...args: readonly string[]): Promise<PythonResult> {
    const paths = ['test/support/evidence/second-verifier.py', 'test/second-verifier'];
    this.#child ??= spawn(
      'python3',
      paths.map((path) => join(findPackageRoot(), path)),
      { stdio: ['pipe', 'pipe', 'inherit'] },
    );
    this.#answers ??= createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#child.stdin.write(`${JSON.stringify([program, ...args])}\n`);
    const answer = await this.#answers.next();
    if (answer.done !== true) return JSON.parse(answer.value) as PythonResult;
    this.close();
    throw new Error(`${program}.py has crashed`);
  }

  close(): void {
    this.#child?.stdin.end();
    this.#child = this.#answers = undefined;
  }
}
