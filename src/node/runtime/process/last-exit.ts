/**
 * A small file that says how the last process on this data directory ended, for the start record of the next process. At the start it is
 * set to "killed", and it is overwritten when the process stops or exits by itself.
 *
 * This is best effort: nothing depends on it. The file has a fixed length and is overwritten in place, so that it can be written even on a
 * full disk.
 */

import { closeSync, constants, fdatasyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { join } from 'node:path';

const BYTES = 1024;
const KILLED =
  'without notice: it was killed or ran out of memory, or the machine went down; its data is damaged only if the journal shows a failed assertion of the storage engine';
const STOPPED = 'by a clean stop';

export class LastExitFile {
  readonly #path: string;
  readonly #onFirstBegin: () => void;
  #begun = false;

  /** @param onFirstBegin called just before the file first says "killed": from then on, the process must record a stop */
  constructor(dataDirectory: string, onFirstBegin: () => void = () => undefined) {
    this.#onFirstBegin = onFirstBegin;
    this.#path = join(dataDirectory, 'last-end');
  }

  /** Called once, when this process has locked the data directory. @returns how the last process ended; null if unknown */
  begin(): string | null {
    const last = this.#read();
    if (!this.#begun) this.#onFirstBegin();
    this.#begun = true;
    try {
      const file = openSync(this.#path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      try {
        writeSync(file, padded(KILLED), 0, BYTES, 0);
        // Without this sync, a power cut soon after the start would be recorded as the previous process's clean stop.
        fdatasyncSync(file);
      } finally {
        closeSync(file);
      }
    } catch {
      // Best effort: if this write fails, a later step fails too and reports it.
    }
    return last;
  }

  recordCleanStop(): Promise<void> {
    return this.recordExit(STOPPED);
  }

  /** Never rejects. On a disk that hangs it may never resolve either. */
  async recordExit(how: string): Promise<void> {
    if (!this.#begun) return;
    try {
      const file = await open(this.#path, 'r+');
      await file.write(padded(how), 0, BYTES, 0).finally(() => file.close());
    } catch {
      // The next start then reports the file's previous contents.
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
