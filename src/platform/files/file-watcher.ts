/**
 * Watches the files that people replace while a service runs, such as certificates and passwords. The service never waits for such a file.
 *
 * The files are polled and their contents compared. That detects every kind of update: a rename, the swapped `..data` link of a Kubernetes
 * secret, an edit in place, a network share. People and programs replace files one after the other, so a change counts only if two polls in
 * a row agree.
 */

import type { FileKind, ReadFile } from './named-file.js';
import { readLanes, type ReadLane } from './read-lane.js';

const POLL_MS = 5_000;

/** Files that belong together, such as a certificate and its key. */
export interface FileGroup<T> {
  readonly files: readonly { readonly path: string; readonly kind: FileKind }[];
  /** Parses and checks the files, which it gets from `read` alone. Runs only for changed bytes, because decrypting a key can take a second. */
  readonly open: (read: ReadFile) => T;
}

/**
 * Called after every poll, also if nothing has changed.
 * @param found what `open` has returned or thrown, which is the same object while the bytes stay the same; or the error of the read
 */
export type PollListener<T> = (found: T | Error) => void;

export class FileWatcher {
  readonly #lane: ReadLane;
  readonly #pollMs: number;
  readonly #watches: Pick<Watch<unknown>, 'poll'>[] = [];
  #work: Promise<unknown> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(lane = readLanes.otherFiles, pollMs = POLL_MS) {
    this.#lane = lane;
    this.#pollMs = pollMs;
  }

  /**
   * Reads the group at once, and from then on at each poll. The groups are read in the order of these calls, so the most needed comes first.
   * Resolves when the listener has been told for the first time, also of an error. Rejects with what the listener then throws.
   */
  watch<T>(group: FileGroup<T>, listener: PollListener<T>): Promise<void> {
    const watch = new Watch(group, this.#lane, (found: T | Error) => {
      if (!this.#isClosed) listener(found);
    });
    this.#watches.push(watch);
    if (this.#watches.length === 1) this.#schedule();
    return this.#enqueue([watch], true);
  }

  /** One poll, as the timer makes it. */
  poll(): Promise<void> {
    return this.#enqueue(this.#watches, false);
  }

  /** For SIGHUP, which says that the files are complete: a change counts without a second poll. */
  readNow(): Promise<void> {
    return this.#enqueue(this.#watches, true);
  }

  /** No listener is called afterwards. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #schedule(): void {
    if (this.#isClosed) return;
    this.#timer = setTimeout(() => void this.poll().then(() => this.#schedule()), this.#pollMs);
    this.#timer.unref();
  }

  /** Rejects only with what a listener throws. */
  #enqueue(watches: readonly Pick<Watch<unknown>, 'poll'>[], isComplete: boolean): Promise<void> {
    const done = this.#work.then(async () => {
      for (const watch of watches) if (!this.#isClosed) await watch.poll(isComplete);
    });
    this.#work = done.catch(() => undefined);
    return done;
  }
}

/** The bytes of a group's files, by path. */
type Contents = ReadonlyMap<string, Buffer>;

class Watch<T> {
  readonly #group: FileGroup<T>;
  readonly #lane: ReadLane;
  readonly #listener: PollListener<T>;
  /** What the last read that succeeded has found. */
  #seen: Contents | null = null;
  #hasLastReadFailed = false;
  /** Outlasts a failed read, so that the same bytes are not opened again afterwards. */
  #opened: { readonly contents: Contents; readonly result: T | Error } | null = null;
  #found: T | Error | undefined;

  constructor(group: FileGroup<T>, lane: ReadLane, listener: PollListener<T>) {
    this.#group = group;
    this.#lane = lane;
    this.#listener = listener;
  }

  /** @param isComplete whether a change counts without a second poll */
  async poll(isComplete: boolean): Promise<void> {
    const read = await readContents(this.#group, this.#lane).catch((error: unknown) => error as Error);
    if (read instanceof Error) {
      if (isComplete || this.#hasLastReadFailed) this.#found = read;
    } else {
      if (isComplete || isSame(read, this.#seen)) this.#found = this.#open(read);
      this.#seen = read;
    }
    this.#hasLastReadFailed = read instanceof Error;
    if (this.#found !== undefined) this.#listener(this.#found);
  }

  #open(contents: Contents): T | Error {
    if (this.#opened !== null && isSame(contents, this.#opened.contents)) return this.#opened.result;
    let result: T | Error;
    try {
      result = this.#group.open(readerOf(contents));
    } catch (error) {
      result = error as Error;
    }
    this.#opened = { contents, result };
    return result;
  }
}

/** Reads and opens a group once, for a command that must not wait for ever. @throws NamedFileError, and what `open` throws */
export const openInBackground = async <T>(group: FileGroup<T>, lane = readLanes.otherFiles): Promise<T> =>
  group.open(readerOf(await readContents(group, lane)));

/** A file that is named twice, as for a certificate and its key, is read once. */
async function readContents({ files }: FileGroup<unknown>, lane: ReadLane): Promise<Contents> {
  const contents = new Map<string, Buffer>();
  for (const { path, kind } of files)
    if (!contents.has(path)) contents.set(path, await lane.read(path, kind));
  return contents;
}

function readerOf(contents: Contents): ReadFile {
  return (path) => {
    const bytes = contents.get(path);
    if (bytes === undefined) throw new Error(`${path} is not among the files of its group`);
    return bytes;
  };
}

const isSame = (contents: Contents, other: Contents | null): boolean =>
  other !== null && [...contents].every(([path, bytes]) => other.get(path)?.equals(bytes));
