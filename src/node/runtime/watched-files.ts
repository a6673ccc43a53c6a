/**
 * Watches the files that people replace while a node runs: the passwords and CAs of `tsaAccess`, mail and webhooks. The watcher reads them
 * in the background, and the node works with the last contents that were usable. So neither a wrong file nor a mount that hangs stops the
 * node.
 */

import type { FileGroup, FileWatcher } from '#platform/files/file-watcher.js';
import { StalledReadError, readLanes, type ReadLane } from '#platform/files/read-lane.js';
import type { Logger } from '../core/environment.js';
import { CheckAlarm } from '../core/health/check-alarm.js';

/** The last usable contents of a group of files. */
export class WatchedFiles<T extends object> {
  readonly #watcher: FileWatcher;
  readonly #alarm: CheckAlarm;
  readonly #about: string;
  readonly #firstRead: Promise<void>;
  #inUse: T | null = null;
  /** Why the last poll has not taken the files; null if it has. */
  #error: Error | null = null;

  constructor(group: FileGroup<T>, watcher: FileWatcher, logger: Logger) {
    this.#watcher = watcher;
    this.#alarm = new CheckAlarm('FILE_UNUSABLE', logger, 'note');
    this.#about = group.files.map(({ path }) => path).join(', ');
    // Whoever needs no file must not wait behind a file that hangs.
    if (group.files.length === 0) this.#inUse = group.open(() => Buffer.alloc(0));
    this.#firstRead = watcher.watch(group, (found) => this.#take(found));
  }

  /** Null until the files have been usable. */
  get inUse(): T | null {
    return this.#inUse;
  }

  /** Waits only for the first read. @throws why the files have never been usable */
  async get(): Promise<T> {
    if (this.#inUse === null) await this.#firstRead;
    if (this.#inUse === null) throw this.#error ?? new Error('the node stops');
    return this.#inUse;
  }

  /** For somebody who has just edited the files, and tries them. @throws why the present files cannot be read or used */
  async readNow(): Promise<T> {
    await this.#watcher.readNow();
    if (this.#error !== null) throw this.#error;
    return this.get();
  }

  #take(found: T | Error): void {
    if (!(found instanceof Error)) this.#inUse = found;
    this.#error = found instanceof Error ? found : null;
    // A hung file and a stalled disk have their own findings, and so has the work that fails because the files have never been usable.
    if (found instanceof StalledReadError || this.#inUse === null) return;
    const kept = 'The node keeps what it has read before, but only until its next restart';
    this.#alarm.update(this.#error && `${this.#error.message}. ${kept}`, this.#about);
  }
}

/** Runs `task` in each poll, after the groups that are watched already. */
export function atEachPoll(watcher: FileWatcher, task: () => void): void {
  void watcher.watch({ files: [], open: () => null }, task);
}

/** The one finding about a read that hangs. Whoever has asked for that read goes on with what it has, and says nothing. */
export function reportHungFiles(
  watcher: FileWatcher,
  logger: Logger,
  lanes: readonly ReadLane[] = Object.values(readLanes),
): void {
  const alarm = new CheckAlarm('FILE_HANGS', logger, 'warning');
  atEachPoll(watcher, () => {
    const hangs = lanes.map(({ hang }) => hang).filter((hang) => hang !== null);
    alarm.updateAll(new Map(hangs.map(({ file, message }) => [file, message])));
  });
}

/** For `catch`, in a check that keeps its last result while a read hangs. */
export function ignoreStalledRead(error: unknown): void {
  if (!(error instanceof StalledReadError)) throw error;
}
