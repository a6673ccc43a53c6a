/**
 * Runs the programs of this build as on a person's computer. If TAA_WINDOWS_NODE is the path of a node.exe, they run on Windows under Wine.
 * Otherwise they run directly on this machine.
 */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, posix, win32 } from 'node:path';
import type { ExecutionContext } from 'ava';
import { directoryFor } from '../../support/directory-for.js';

const windowsNode = process.env['TAA_WINDOWS_NODE'];
export const isWindows = windowsNode !== undefined || process.platform === 'win32';

/** A relative path as the person would type it. */
export const typed = (...names: readonly string[]): string => (isWindows ? win32 : posix).join(...names);

/** Wine shows this machine's files as the drive Z. */
export const programAt = (path: string): string =>
  `${windowsNode === undefined ? '' : 'Z:'}${join(import.meta.dirname, '../../..', path)}`;

export const TAACTL = programAt('cmd/taactl.js');

/** A text as Windows PowerShell 5.1 redirects it into a file. */
export const asPowerShellWrites = (line: string): Buffer => Buffer.from(`\ufeff${line}\r\n`, 'utf16le');

export interface Running {
  readonly child: ChildProcess;
  /** What it has written so far, to either stream. */
  readonly output: () => string;
}

export class Desktop {
  /** The current folder of the programs. */
  readonly folder: string;
  readonly #outputs: string;
  #started = 0;

  constructor(t: ExecutionContext) {
    this.folder = directoryFor(t, '経理 部-');
    this.#outputs = directoryFor(t);
  }

  write(path: string, contents: string | Uint8Array): void {
    mkdirSync(dirname(join(this.folder, path)), { recursive: true });
    writeFileSync(join(this.folder, path), contents, { mode: 0o600 });
  }

  /** The output goes to a file, because Node for Windows cannot open the pipes of Linux. */
  start(...args: readonly string[]): Running {
    const file = join(this.#outputs, String((this.#started += 1)));
    const output = openSync(file, 'a');
    const [program, ...first] = windowsNode === undefined ? [process.execPath] : ['wine', windowsNode];
    const child = spawn(program, [...first, ...args], {
      cwd: this.folder,
      stdio: ['ignore', output, output],
    });
    closeSync(output);
    return { child, output: () => readFileSync(file, 'utf8') };
  }

  async run(...args: readonly string[]): Promise<{ readonly code: number; readonly output: string }> {
    const { child, output } = this.start(...args);
    const [code] = (await once(child, 'close')) as [number];
    return { code, output: output() };
  }

  /** @param line words without spaces @throws unless taactl succeeds */
  async taactl(line: string): Promise<string> {
    const { code, output } = await this.run(TAACTL, ...line.split(' '));
    if (code !== 0) throw new Error(`taactl ${line} ended with ${code}: ${output}`);
    return output;
  }
}
