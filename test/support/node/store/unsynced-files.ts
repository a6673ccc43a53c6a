/**
 * Follows what this process syncs in a folder, and gives the states in which a power cut may leave that folder. POSIX promises only that a
 * sync of a file keeps its contents, and that a sync of a directory keeps its names. A real ext4 keeps more, and so hides a missing sync.
 */

import fs, { promises } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { dirname, join } from 'node:path';

/** The contents of each file, by its path within the folder. */
export type FolderState = ReadonlyMap<string, Buffer>;

/** The database behind a lock syncs in native code, and holds no data. */
const IGNORED = 'lock';

export interface FollowOptions {
  /** Called before each sync in the folder, with the path that is synced. */
  readonly onSync?: (path: string) => void;
  /** How long an asynchronous sync takes. */
  readonly syncMs?: number;
}

export class UnsyncedFiles {
  readonly #folder: string;
  /** What was synced, by inode. */
  readonly #contents = new Map<number, Buffer>();
  readonly #names = new Map<number, ReadonlyMap<string, fs.Stats>>();
  /** An open file keeps its inode from being used again. */
  readonly #descriptors: number[] = [];
  readonly #states = new Map<string, FolderState>();

  /** Everything that the folder holds now counts as synced. */
  constructor(folder: string) {
    this.#folder = folder;
    for (const name of ['', ...fs.readdirSync(folder, { recursive: true, encoding: 'utf8' })])
      if (!name.startsWith(IGNORED)) this.#noteSync(join(folder, name));
  }

  /**
   * @param onSync called before each sync in the folder, with the path that is synced
   * @returns the distinct states after a power cut just before any sync of `work`, and after its end
   */
  async statesDuring(
    work: () => Promise<unknown>,
    onSync?: (path: string) => void,
  ): Promise<readonly FolderState[]> {
    const stopFollowing = this.follow({
      onSync: (path) => {
        this.#cutPower();
        onSync?.(path);
      },
    });
    try {
      this.#states.clear();
      await work();
      this.#cutPower();
      return [...this.#states.values()];
    } finally {
      stopFollowing();
    }
  }

  /** Takes the place of every sync in this thread. @returns a function that ends this */
  follow({ onSync, syncMs = 0 }: FollowOptions): () => void {
    const { fsyncSync } = fs;
    const { open } = promises;
    const sync = (descriptor: number): void => {
      // Unlike its name, this link also leads to a file that has been replaced.
      const link = `/proc/self/fd/${descriptor}`;
      const path = fs.readlinkSync(link);
      if (!path.startsWith(this.#folder)) return;
      onSync?.(path);
      this.#noteSync(link);
    };
    fs.fsyncSync = sync;
    promises.open = async (path, flags, mode) => {
      const file = await open(path, flags, mode);
      const syncFile = async (): Promise<void> => {
        if (syncMs > 0) await new Promise((resolve) => setTimeout(resolve, syncMs));
        sync(file.fd);
      };
      if (typeof flags === 'number' && (flags & fs.constants.O_DSYNC) !== 0) {
        const appendFile = file.appendFile.bind(file);
        file.appendFile = (...given) => appendFile(...given).then(syncFile);
      }
      return Object.assign(file, { sync: syncFile, datasync: syncFile });
    };
    syncBuiltinESMExports();
    return () => {
      fs.fsyncSync = fsyncSync;
      promises.open = open;
      syncBuiltinESMExports();
    };
  }

  /** The state after a power cut that keeps nothing but what was synced. */
  get synced(): FolderState {
    return new Map(this.#filesIn('', fs.statSync(this.#folder), () => false));
  }

  close(): void {
    for (const descriptor of this.#descriptors.splice(0)) fs.closeSync(descriptor);
  }

  /** Without a sync, the disk may have got the names of no directory, of all directories, or of any one. */
  #cutPower(): void {
    const paths = ['', ...fs.readdirSync(this.#folder, { recursive: true, encoding: 'utf8' })];
    const directories = paths.filter((path) => fs.statSync(join(this.#folder, path)).isDirectory());
    const onlyOne = directories.map((one) => (directory: string) => directory === one);
    for (const isWritten of [() => false, () => true, ...onlyOne]) {
      const files = [...this.#filesIn('', fs.statSync(this.#folder), isWritten)];
      const key = files.map(([name, bytes]) => `${name} ${bytes.toString('latin1')}`).sort();
      this.#states.set(key.join(), new Map(files));
    }
  }

  *#filesIn(
    path: string,
    stats: fs.Stats,
    isWritten: (directory: string) => boolean,
  ): Generator<[string, Buffer]> {
    if (!stats.isDirectory()) {
      yield [path, this.#contents.get(stats.ino) ?? Buffer.alloc(0)];
      return;
    }
    const names = isWritten(path) ? namesIn(join(this.#folder, path)) : this.#names.get(stats.ino);
    for (const [name, entry] of names ?? []) yield* this.#filesIn(join(path, name), entry, isWritten);
  }

  #noteSync(path: string): void {
    const stats = fs.statSync(path);
    this.#descriptors.push(fs.openSync(path, 'r'));
    if (stats.isDirectory()) this.#names.set(stats.ino, namesIn(path));
    else this.#contents.set(stats.ino, fs.readFileSync(path));
  }
}

function namesIn(directory: string): ReadonlyMap<string, fs.Stats> {
  const names = new Map<string, fs.Stats>();
  for (const name of fs.readdirSync(directory)) {
    // A rename in Node's thread pool may have ended since the listing.
    const stats = fs.statSync(join(directory, name), { throwIfNoEntry: false });
    if (name !== IGNORED && stats !== undefined) names.set(name, stats);
  }
  return names;
}

/** Makes the folder anew, with the files of this state. */
export function writeFolder(folder: string, state: FolderState): void {
  fs.rmSync(folder, { recursive: true, force: true });
  fs.mkdirSync(folder);
  for (const [name, bytes] of state) {
    fs.mkdirSync(dirname(join(folder, name)), { recursive: true });
    fs.writeFileSync(join(folder, name), bytes, { mode: 0o600 });
  }
}
