/**
 * Plays a person who follows a guide and types each of its code blocks in full. `omitted` lists the guide's blocks that the test has not
 * typed, so that a new block is noticed.
 */

import { block, blocksOf, guideText } from './guides.js';
import type { Machine } from './machine.js';

/** The shell variables that the guide tells its reader to set. */
export type Variables = Readonly<Record<string, string>>;

export class Reader {
  readonly #guide: string;
  readonly #read = new Set<string>();

  constructor(guide: string) {
    this.#guide = guide;
  }

  /** The blocks of commands that nobody has read. */
  get omitted(): readonly string[] {
    return blocksOf(guideText(this.#guide)).filter((code) => !this.#read.has(code));
  }

  /** The first block that contains `words`, for a caller that fills in placeholders. */
  read(words: string, variables: Variables = {}): string {
    const code = block(this.#guide, words);
    this.#read.add(code);
    return [...Object.entries(variables).map(([name, value]) => `${name}='${value}'`), code].join('\n');
  }

  /** @returns the standard output */
  type(machine: Machine, words: string, variables?: Variables): Promise<string> {
    return machine.run(this.read(words, variables));
  }
}
