/**
 * How the last process on this data directory ended, for the record that the next one makes of its start. A small file says so: at the
 * start it is written as if the process were going to be killed, and again when it stops or ends itself.
 *
 * Best effort: nothing depends on it. The file has a fixed length and is overwritten in place, so that it can say that the disk was full.
 */

import { closeSync, constants, fdatasyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';

const BYTES = 1024;
const KILLED =
  'without notice: it was killed, or the machine went down, or its storage engine aborted over damaged data (a failed assertion in the journal)';
const STOPPED = 'by a clean stop';

export class LastEnd {
  readonly #path: string;
  #begun = false;

  constructor(dataDirectory: string) {
    this.#path = join(dataDirectory, 'last-end');
  }

  /** Called once, when this process has the data directory for itself. @returns how the last one ended; null: nobody knows */
  begin(): string | null {
    const last = this.#read();
    this.#begun = true;
    try {
      const file = openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      try {
        writeSync(file, padded(KILLED), 0, BYTES, 0);
        // After a power cut soon after this start, the clean stop of the process before would go on record for this one.
        fdatasyncSync(file);
      } finally {
        closeSync(file);
      }
    } catch {
      // Best effort: if this fails, so does something that reports it.
    }
    return last;
  }

  stopped(): Promise<void> {
    return this.ends(STOPPED);
  }

  /** Never rejects. On a disk that hangs it may never resolve either. */
  async ends(how: string): Promise<void> {
    if (!this.#begun) return;
    try {
      const file = await open(this.#path, 'r+');
      await file.write(padded(how), 0, BYTES, 0).finally(() => file.close());
    } catch {
      // Then the next start says what stood there before.
    }
  }

  #read(): string | null {
    try {
      return readFileSync(this.#path, 'utf8').trim() || null;
    } catch {
      return null;
    }
  }
}

/** The text, cut to whole characters and filled up with spaces. */
function padded(text: string): Buffer {
  const bytes = Buffer.alloc(BYTES, ' ');
  bytes.write(text.replace(/\s+/g, ' '), 0, BYTES - 1, 'utf8');
  bytes[BYTES - 1] = 0x0a;
  return bytes;
}
