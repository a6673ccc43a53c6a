/**
 * The file `LOCK` ensures that one program at a time uses a store. Node offers no lock that is released when a process dies, and a plain
 * lock file would need manual removal after every crash. So the holder writes a heartbeat counter into the file every few seconds:
 *
 * - A holder on the same machine and in the same PID namespace is looked up (./pid-namespace.ts). The lock is free at once if its process or
 *   thread has ended, and never while the holder runs or is merely frozen.
 * - A holder in another container or on another machine counts as gone when its counter stops.
 *
 * A holder that was only frozen finds another name in the file when it resumes, and must stop. Clocks are not compared, so a file server
 * with a different time does no harm.
 */

import { randomBytes } from 'node:crypto';
import { type FileHandle, open, readFile, rename, unlink } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isMissing } from './durable-file.js';
import { ownPidNamespace, type PidNamespace, type Task } from './pid-namespace.js';

export interface LockTiming {
  /** Interval between the holder's heartbeats. Unit: ms. */
  readonly beatMs: number;
  /** A holder without a heartbeat for this long counts as gone. Unit: ms. */
  readonly silentMs: number;
}

const TIMING: LockTiming = { beatMs: 2_000, silentMs: 6_000 };

interface Holder extends Task {
  /** Random id of this lock instance. */
  readonly id: string;
  readonly place: string;
  readonly host: string;
}

interface LockFileContents {
  readonly text: string;
  /** Null for a file that a crash left unfinished, or that is not ours. */
  readonly holder: Holder | null;
}

/**
 * Ownership of the file is checked every this many heartbeats, and at the first and any late one. That is enough, because the lock is never
 * taken from a holder with a regular heartbeat.
 */
const BEATS_PER_CHECK = 5;
/** The counter has a fixed width, so that the file can be rewritten on a full disk. */
const BEAT_DIGITS = 12;

export class StoreLock {
  readonly file: string;
  readonly #timing: LockTiming;
  readonly #self: Holder;
  readonly #place: PidNamespace;
  #handle: FileHandle | null = null;
  #beats = 0;
  /** Time of the last heartbeat by the wall clock, which runs on during a suspend. Unit: ms. */
  #beatAt = 0;

  /** @param place lets tests simulate another PID namespace */
  constructor(store: string, timing = TIMING, place = ownPidNamespace()) {
    this.file = join(store, 'LOCK');
    this.#timing = timing;
    this.#self = {
      id: randomBytes(16).toString('hex'),
      ...place.self,
      place: place.name,
      host: hostname(),
    };
    this.#place = place;
  }

  get beatMs(): number {
    return this.#timing.beatMs;
  }

  /**
   * Tries once to acquire the lock, which may involve waiting for another holder's heartbeat.
   * @param signal aborts that wait; the lock then counts as held by the other program
   * @returns null if this program now holds the lock, otherwise a description of the holder
   * @throws the system's error
   */
  async take(signal?: AbortSignal): Promise<string | null> {
    if (await this.#create()) return null;
    const seen = await this.#read();
    // The lock has just been released, unless its name is a link that leads nowhere. So there is only one more attempt.
    if (seen === null) return (await this.#create()) ? null : nameOf(null);
    if (!(await this.#isGone(seen, signal))) return nameOf(seen.holder);
    return this.#takeOver(seen, signal);
  }

  /**
   * To be called every `beatMs`.
   * @returns null while this program holds the lock, or else who took it
   */
  async beat(): Promise<string | null> {
    const isLate = Math.abs(Date.now() - this.#beatAt) > this.#timing.silentMs / 2;
    if (isLate || this.#beats % BEATS_PER_CHECK === 0) return this.#checkAndBeat();
    await this.#writeBeat();
    return null;
  }

  async #checkAndBeat(): Promise<string | null> {
    let seen = await this.#read();
    // The lock file was deleted.
    if (seen === null && (await this.#create())) return null;
    seen ??= await this.#read();
    if (seen?.holder?.id !== this.#self.id) return nameOf(seen?.holder ?? null);
    // Heartbeats go through the open handle, so that they never overwrite a file that another program has put in its place.
    if (seen.text !== this.#text()) await this.#replaceHandle(await open(this.file, 'r+'));
    await this.#writeBeat();
    return null;
  }

  async #writeBeat(): Promise<void> {
    this.#beats += 1;
    this.#beatAt = Date.now();
    await this.#handle?.write(this.#text(), 0, 'utf8');
  }

  /** Never rejects. */
  async release(): Promise<void> {
    try {
      const seen = await this.#read();
      if (seen?.holder?.id === this.#self.id) await unlink(this.file);
    } catch {
      // The lock file stays, and the next program will find that this process is gone.
    }
    await this.#replaceHandle(null);
  }

  async #create(): Promise<boolean> {
    let handle: FileHandle;
    try {
      handle = await open(this.file, 'wx', 0o600);
    } catch (error) {
      if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false;
      throw error;
    }
    await this.#replaceHandle(handle);
    await handle.write(this.#text(), 0, 'utf8');
    return true;
  }

  /** Renames the stale file, which only one program can do, and then competes for the lock as usual. */
  async #takeOver(stale: LockFileContents, signal?: AbortSignal): Promise<string | null> {
    const movedFile = `${this.file}.${this.#self.id}`;
    try {
      await rename(this.file, movedFile);
    } catch (error) {
      if (isMissing(error)) return this.take(signal);
      throw error;
    }
    // If another program took over first, restore its file. A third that created the file meanwhile notices at its next heartbeat.
    if ((await readFile(movedFile, 'utf8')) !== stale.text) await rename(movedFile, this.file);
    else await unlink(movedFile);
    return this.take(signal);
  }

  async #isGone({ text, holder }: LockFileContents, signal?: AbortSignal): Promise<boolean> {
    const isHere = holder?.place === this.#self.place && holder.began !== '';
    const isRunning = isHere ? this.#place.isRunning(holder) : null;
    if (isRunning !== null) return !isRunning;
    const deadline = performance.now() + this.#timing.silentMs;
    while (performance.now() < deadline) {
      await delay(this.#timing.beatMs / 4, undefined, { signal }).catch(() => undefined);
      if (signal?.aborted === true) return false;
      const now = await this.#read();
      if (now?.text !== text) return false;
    }
    return true;
  }

  async #read(): Promise<LockFileContents | null> {
    try {
      const text = await readFile(this.file, 'utf8');
      return { text, holder: parseHolder(text) };
    } catch (error) {
      if (isMissing(error)) return null;
      throw error;
    }
  }

  #text(): string {
    const beat = this.#beats.toString().padStart(BEAT_DIGITS, '0');
    return `${JSON.stringify({ ...this.#self, beat })}\n`;
  }

  async #replaceHandle(handle: FileHandle | null): Promise<void> {
    const before = this.#handle;
    this.#handle = handle;
    await before?.close().catch(() => undefined);
  }
}

function parseHolder(text: string): Holder | null {
  try {
    const holder = JSON.parse(text) as Holder;
    const { id, pid, began, place, host, thread = { id: pid, began } } = holder;
    const hasTexts = [id, began, place, host, thread.began].every((value) => typeof value === 'string');
    return hasTexts && [pid, thread.id].every((value) => Number.isInteger(value) && value > 0)
      ? holder
      : null;
  } catch {
    return null;
  }
}

const nameOf = (holder: Holder | null): string =>
  holder === null ? 'another program' : `process ${holder.pid} on ${holder.host}`;
