/** Keeps the faults of the TSA's time that the client has found in the file `FAULTS`, until the TAA has recorded them. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeMap } from '#base/cbor-reader.js';
import { encode } from '#base/cbor.js';
import type { TokenFault } from '#evidence/device-reports.js';
import { isMissing, removeDurably, writeDurably } from './durable-file.js';

const VERSION = 1;

export class FaultStore {
  readonly file: string;
  #last: Promise<void> = Promise.resolve();

  constructor(directory: string) {
    this.file = join(directory, 'FAULTS');
  }

  /** Rejects if the file is damaged. */
  async read(): Promise<readonly TokenFault[]> {
    try {
      return decodeMap(await readFile(this.file), 'FAULTS', (reader) => {
        reader.version(VERSION);
        return reader.maps('faults', (fault) => ({
          at: fault.int64('at'),
          from: fault.int64('from'),
          until: fault.int64('until'),
          offset: fault.int64('offset'),
        }));
      });
    } catch (error) {
      if (isMissing(error)) return [];
      throw error;
    }
  }

  /** Replaces the file, after all earlier writes. */
  store(faults: readonly TokenFault[]): Promise<void> {
    const next = this.#last.then(() =>
      faults.length === 0
        ? removeDurably(this.file)
        : writeDurably(this.file, encode({ v: VERSION, faults: faults.map((fault) => ({ ...fault })) })),
    );
    this.#last = next.catch(() => undefined);
    return next;
  }
}
