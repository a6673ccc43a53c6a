/** Simulates a user who gets an answer from `taactl`, and then runs the command that the answer recommends. */

import { spawnSync } from 'node:child_process';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { receiptFromLog } from '#operations/auditor/evidence/receipt.js';
import { directoryFor } from '../directory-for.js';
import { LongLog } from '../evidence/long-log.js';
import { taactlOnFirstDay as taactl } from '../today.js';

/** The name of a command, and then flags, placeholders and ids of devices. Any other word belongs to the sentence. */
const COMMAND =
  /taactl (?:cert get|cert verify|check|doubt enter)(?: (?:--[a-z-]+|[A-Z]+\b|d-[0-9a-f]+))*|openssl \w+(?: (?:-\w+|[A-Z]+\b))*/g;

export const commandsIn = (text: string): readonly string[] => text.match(COMMAND) ?? [];

/** In the command lines of a desk, `./NAME` is a file in the desk's folder. A line with its own `--genesis` gets no connection. */
export class RemedyDesk {
  readonly log: LongLog;
  readonly folder: string;
  /** What the reader types for each placeholder. */
  readonly values: Record<string, string>;
  readonly #t: ExecutionContext;
  #genesis: readonly string[] = [];
  #connection: readonly string[] = [];

  constructor(t: ExecutionContext, version?: number) {
    this.#t = t;
    this.log = new LongLog(version);
    this.folder = directoryFor(t, 'taa-remedy-');
    this.values = { DEVICE: this.log.device, FILE: './a.tsr', DOCUMENT: './a.txt' };
  }

  /** From now on, commands reach a node that has the log as it is now. */
  async connect(role: 'auditor' | 'subscriber' = 'auditor'): Promise<void> {
    const served = await this.log.listen(this.#t, this.folder);
    const log = this.log.log();
    served.backend.log.receipt = (device, sequence) => receiptFromLog(log, device, Number(sequence));
    this.#genesis = served.genesis;
    this.#connection = served[role];
  }

  write(name: string, contents: Uint8Array | string): void {
    writeFileSync(join(this.folder, name), contents);
  }

  copy(from: string, to: string): void {
    copyFileSync(join(this.folder, from), join(this.folder, to));
  }

  /** @returns all that the command has printed @throws if a placeholder has no value */
  async type(line: string): Promise<string> {
    const [program, ...args] = line.split(' ').map((word) => this.#fill(word));
    if (program === 'openssl') {
      const { stdout, stderr } = spawnSync(program, args, { encoding: 'utf8' });
      return stdout + stderr;
    }
    const isOffline = args[0] === 'cert' && args[1] !== 'get';
    const settings = isOffline ? this.#genesis : this.#connection;
    const { out, err } = await taactl([...args, ...(args.includes('--genesis') ? [] : settings)]);
    return out + err;
  }

  #fill(word: string): string {
    if (word === 'DER') return word;
    const filled = word.replace(/^[A-Z]+\b/, (placeholder) => {
      const value = this.values[placeholder];
      if (value === undefined) throw new Error(`the reader has no value for ${placeholder}`);
      return value;
    });
    return filled.startsWith('./') ? join(this.folder, filled) : filled;
  }
}
