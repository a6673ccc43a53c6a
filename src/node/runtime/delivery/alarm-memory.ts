/**
 * The file `alarm-mails` in the data directory, which says what each address of the staff has been told. If the
 * file is damaged or cannot be written, a restart repeats a mail, and nothing worse happens.
 */

import { readFileSync } from 'node:fs';
import { bytesOf } from '#base/bytes.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { MailedAlarm, MailMemory } from '#reporting/diagnosis/alarm-mail/schedule.js';

const FORMAT = 1;

/** By address. */
type Memories = ReadonlyMap<string, MailMemory>;

const isTime = (value: unknown): boolean => value === null || Number.isFinite(value);

const isAlarm = ({ name, about, owesAllClear }: MailedAlarm): boolean =>
  typeof name === 'string' && typeof about === 'string' && typeof owesAllClear === 'boolean';

const isMemory = ({ triedAt, sentAt, mailed }: MailMemory): boolean =>
  isTime(triedAt) && isTime(sentAt) && mailed.every(isAlarm);

const encode = (memories: Memories): string => `${JSON.stringify({ v: FORMAT, staff: [...memories] })}\n`;

export class AlarmMemoryFile {
  readonly #path: string;
  #onDisk = '';
  #writing: Promise<void> | null = null;

  constructor(path: string) {
    this.#path = path;
  }

  read(): Memories {
    try {
      this.#onDisk = readFileSync(this.#path, 'utf8');
      const { v, staff } = JSON.parse(this.#onDisk) as { v: unknown; staff: [string, MailMemory][] };
      return new Map(v === FORMAT ? staff.filter(([, memory]) => isMemory(memory)) : []);
    } catch {
      return new Map();
    }
  }

  /** Does not wait, because the disk may hang, and the mail about that must go out. A write that is skipped or fails is made at a later call. */
  save(memories: Memories): void {
    const text = encode(memories);
    if (this.#writing !== null || text === this.#onDisk) return;
    this.#writing = this.#write(text);
  }

  async flush(memories: Memories): Promise<void> {
    await this.#writing;
    this.save(memories);
    await this.#writing;
  }

  async #write(text: string): Promise<void> {
    try {
      await writeFileAtomically(this.#path, bytesOf(text));
      this.#onDisk = text;
    } catch {
      // The node's check of its data directory reports this, as STORAGE_WRITE_FAILED.
    }
    this.#writing = null;
  }
}
