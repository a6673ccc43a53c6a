/**
 * Records in the audit log when the TAA's staff read other people's data. A program may read all day with a person's credentials, so a
 * person's first read in an hour is recorded at once, and the further reads of that hour as one count.
 *
 * A node that is cut off from the others still answers reads, but cannot commit their records. The node keeps those reads in memory, and
 * proposes them again until they are committed. The spool cannot keep them on disk, because the state machine accepts no delayed `logRead`.
 */

import { HOUR, type MonoNs } from '#base/time/types.js';
import type { CommandResult } from '../proposing/proposals.js';
import { Denials, type Denial } from './denials.js';

export type Reader = Omit<Denial, 'reason'>;

type Propose = (reader: Reader, count: number, done: (result: CommandResult) => void) => void;

export class LogReads {
  readonly #propose: Propose;
  /** Reads are summarised in the same way as denials. */
  readonly #summaries: Denials;
  /** By identity: the reads whose proposal has failed since the last `flush`. */
  readonly #unrecorded = new Map<string, { readonly reader: Reader; readonly count: number }>();

  constructor(mono: () => MonoNs, propose: Propose) {
    this.#propose = propose;
    this.#summaries = new Denials(mono, (reader, count) => this.#record(reader, count), HOUR);
  }

  add(reader: Reader): void {
    this.#summaries.add({ ...reader, reason: '' });
  }

  /** Called periodically: records the counts of an hour that is over, and repeats the proposals that have failed. */
  flush(): void {
    this.#summaries.flush();
    const unrecorded = [...this.#unrecorded.values()];
    this.#unrecorded.clear();
    for (const { reader, count } of unrecorded) this.#record(reader, count);
  }

  /** A proposal with an unknown result may have been committed after all. Counting a read twice is better than missing a reader. */
  #record(reader: Reader, count: number): void {
    this.#propose(reader, count, ({ status }) => {
      if (status === 'accepted' || status === 'refused') return;
      const earlier = this.#unrecorded.get(reader.identity)?.count ?? 0;
      this.#unrecorded.set(reader.identity, { reader, count: earlier + count });
    });
  }
}
