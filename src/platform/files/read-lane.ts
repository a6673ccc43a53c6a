/**
 * Lets a service read files in the background, one at a time, so that a mount that hangs cannot stop the service.
 *
 * A read that hangs keeps one of the four threads that Node has for all files and for DNS, and no timeout frees that thread. So a *read
 * lane*, the queue of such reads, starts no further read until the hung read has returned. Callers do not wait that long: their reads fail
 * meanwhile.
 *
 * The read of a sound file also stalls while other work holds all four threads, such as the writes to a frozen disk. So the lane reports that
 * a file hangs only once a later job, which touches no file, has returned. The threads take their jobs in order, so that proves that the read
 * has begun and is not merely waiting for a thread.
 */

import { randomFill } from 'node:crypto';
import { isPipe, NamedFileError, readNamedFileInBackground, type FileKind } from './named-file.js';

/** Far longer than a busy disk takes for one answer. A whole read takes several answers, and may last longer on a slow mount. */
const HANG_MS = 10_000;
/** The wait is counted in ticks of a timer, so that a thread that was busy or paused does not blame a file. */
const TICKS = 20;

/** After this silence, the lane tries whether a thread is free. An ordinary read has ended long before. */
const PROBE_TICKS = TICKS / 4;
/** The time that a file has for its answer once a thread was free. */
const GRACE_TICKS = TICKS / 2;

/** The lane has given up waiting. That says nothing against the file that was asked for, so a caller goes on with what it has. */
export abstract class StalledReadError extends NamedFileError {}

export class HungFileError extends StalledReadError {
  /** The file whose read hangs, which need not be the file that the caller has asked for. */
  readonly file: string;

  constructor(file: string) {
    const problem = 'does not answer, and other files are not read until it does';
    super('FILE_HANGS', file, problem, 'check its disk or mount');
    this.file = file;
  }
}

class BusyThreadsError extends StalledReadError {
  constructor(path: string) {
    const problem = 'cannot be read yet, because other work holds all threads for files';
    super('THREADS_BUSY', path, problem, 'check whether a disk of this host has stalled');
  }
}

/** The wait for one answer of the file system. */
class Silence {
  #ticks = 0;
  /** Null until the probe has returned. */
  #tickOfFreeThread: number | null = null;

  tick(): void {
    this.#ticks += 1;
    if (this.#ticks === PROBE_TICKS)
      randomFill(new Uint8Array(1), () => (this.#tickOfFreeThread = this.#ticks));
  }

  get isTooLong(): boolean {
    return this.#ticks >= TICKS;
  }

  get isFaultOfFile(): boolean {
    return this.#tickOfFreeThread !== null && this.#ticks - this.#tickOfFreeThread >= GRACE_TICKS;
  }
}

/** @param answered starts the wait anew, for an access that has several steps */
type Access<T> = (answered: () => void) => Promise<T>;

export class ReadLane {
  readonly #hangMs: number;
  /** What each pipe has given, by path. */
  readonly #piped = new Map<string, Buffer>();
  #queue: Promise<unknown> = Promise.resolve();
  #isReading = false;
  /** Whether the lane has given up on the outstanding read. */
  #isStalled = false;
  #hang: HungFileError | null = null;

  constructor(hangMs = HANG_MS) {
    this.#hangMs = hangMs;
  }

  /** Whether a read is outstanding, hung or not. */
  get isReading(): boolean {
    return this.#isReading;
  }

  /** Null unless a file is known to hang now. */
  get hang(): HungFileError | null {
    return this.#hang;
  }

  /**
   * A pipe, as from a password manager, keeps the bytes that it has given once. A second read would find it empty, or wait for a writer.
   * @throws NamedFileError, StalledReadError
   */
  read(path: string, kind: FileKind): Promise<Buffer> {
    return this.run(path, async (answered) => {
      const isPiped = await isPipe(path);
      answered();
      if (!isPiped) return readNamedFileInBackground(path, kind, answered);
      const bytes = this.#piped.get(path) ?? (await readNamedFileInBackground(path, kind, answered));
      if (bytes.length > 0) this.#piped.set(path, bytes);
      return bytes;
    });
  }

  /**
   * Gives any other access to one file, such as `stat`, its turn in the lane.
   * @param hangMs for an access that takes longer than a read
   * @throws StalledReadError, and what `access` throws
   */
  run<T>(path: string, access: Access<T>, hangMs = this.#hangMs): Promise<T> {
    const result = this.#queue.then(() => this.#start(path, access, hangMs));
    this.#queue = result.catch(() => undefined);
    return result;
  }

  #start<T>(path: string, access: Access<T>, hangMs: number): Promise<T> {
    if (this.#isStalled) throw this.#stallError(path);
    let silence = new Silence();
    const reading = access(() => (silence = new Silence()));
    this.#isReading = true;
    return new Promise((resolve, reject) => {
      const timer = setInterval(() => {
        silence.tick();
        if (!silence.isTooLong) return;
        this.#isStalled = true;
        // Otherwise the timer goes on, because the file may still hang once a thread is free.
        if (silence.isFaultOfFile) {
          clearInterval(timer);
          this.#hang = new HungFileError(path);
        }
        reject(this.#stallError(path));
      }, hangMs / TICKS);
      const ended = (): void => {
        clearInterval(timer);
        this.#isReading = false;
        this.#isStalled = false;
        this.#hang = null;
      };
      reading.finally(ended).then(resolve, reject);
    });
  }

  #stallError(path: string): StalledReadError {
    return this.#hang ?? new BusyThreadsError(path);
  }
}

/**
 * The two lanes of a process, for its main thread: a worker whose read hangs cannot be ended. Two hung reads leave two threads for the disk
 * and for DNS. A node's own keys have a lane to themselves, so that their renewal does not wait for the file of a mail account.
 */
export const readLanes = { ownKeys: new ReadLane(), otherFiles: new ReadLane() } as const;
