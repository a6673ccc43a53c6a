/**
 * Checks that this node could start again. A running node does not read its key files again and need not create files. So a lost key file, or
 * a directory that is no longer writable, would otherwise show only at the next restart, perhaps at all sites at once.
 */

import { rm, stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { codeOf, messageOf } from '#base/thrown.js';
import { isPipe } from '#platform/files/named-file.js';
import { StalledReadError, readLanes } from '#platform/files/read-lane.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import type { NodeConfig } from '../config/index.js';
import { fingerprintOf } from '../keys/credentials-renewal.js';
import { askKeyWorker } from '../keys/key-worker.js';
import { ignoreStalledRead } from '../watched-files.js';

const CHECK_MS = 20_000;
/** The full check also finds a change to any other file that the configuration names. It is costly, and so runs every 15 minutes. */
const CHECKS_PER_FULL_CHECK = 45;

export interface StartCheckOptions {
  readonly configFile: string;
  readonly config: Pick<NodeConfig, 'dataDirectory' | 'genesis' | 'keys'>;
  readonly logger: Logger;
}

export class StartCheck {
  readonly #options: StartCheckOptions;
  readonly #blocked: CheckAlarm;
  readonly #unwritable: CheckAlarm;
  /** The fingerprints of the files at the last check, and at the last full check. The start itself counts as the first of both. */
  #seen: string | null = null;
  #examined: string | null = null;
  #checksSinceFull = 0;
  #work: Promise<void>;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(options: StartCheckOptions) {
    this.#options = options;
    this.#blocked = new CheckAlarm('START_BLOCKED', options.logger);
    this.#unwritable = new CheckAlarm('STORAGE_WRITE_FAILED', options.logger);
    this.#work = this.#fingerprint()
      .then((found) => {
        this.#seen = found;
        this.#examined = found;
      }, ignoreStalledRead)
      .then(() => this.#schedule());
  }

  /** Never rejects. @param isRequested makes the full check at once */
  check(isRequested = false): Promise<void> {
    this.#work = this.#work.then(async () => {
      if (this.#isClosed) return;
      await this.#checkFiles(isRequested).catch(ignoreStalledRead);
      this.#unwritable.update(await creationProblem(this.#options.config.dataDirectory), 'new files');
      this.#schedule();
    });
    return this.#work;
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  #schedule(): void {
    clearTimeout(this.#timer);
    if (!this.#isClosed) this.#timer = setTimeout(() => void this.check(), CHECK_MS);
  }

  async #checkFiles(isRequested: boolean): Promise<void> {
    const found = await this.#fingerprint();
    if (found === null) return;
    // Until two checks agree, somebody may still be writing the files.
    const isSettled = found === this.#seen;
    this.#seen = found;
    this.#checksSinceFull += 1;
    const isDue = found !== this.#examined || this.#checksSinceFull >= CHECKS_PER_FULL_CHECK;
    if (!isRequested && !(isSettled && isDue)) return;
    const obstacle = await obstacleOfStart(this.#options.configFile);
    this.#examined = found;
    this.#checksSinceFull = 0;
    this.#blocked.update(
      obstacle &&
        `this node runs, but would not start again: ${obstacle}. Correct that before you restart it`,
    );
  }

  /**
   * Owners and modes count too, because a start refuses a key that others may read.
   * @returns null if the configuration came from a pipe, because nobody can tell what the next start will get
   */
  async #fingerprint(): Promise<string | null> {
    const { configFile, config } = this.#options;
    if (await readLanes.ownKeys.run(configFile, () => isPipe(configFile))) return null;
    const { directory, tlsCertificate, passphraseFile } = config.keys;
    const keys = ['tls.key', 'issuing.key', 'log.key'].map((name) => join(directory, name));
    const files = [configFile, config.genesis, tlsCertificate, passphraseFile, ...keys].filter(
      (file) => file !== null,
    );
    const modes: string[] = [];
    for (const path of [directory, ...files])
      modes.push(await readLanes.ownKeys.run(path, () => ownerAndModeOf(path)));
    return [await fingerprintOf(files), ...modes].join();
  }
}

const ownerAndModeOf = (path: string): Promise<string> =>
  stat(path).then(({ uid, mode }) => `${uid}/${mode}`, codeOf);

/** @throws StalledReadError */
async function obstacleOfStart(configFile: string): Promise<string | null> {
  const script = new URL('./start-check-worker.js', import.meta.url);
  try {
    return await askKeyWorker<string | null>(script, configFile, `a file that ${configFile} names`);
  } catch (error) {
    if (error instanceof StalledReadError) throw error;
    return `its program cannot read the configuration (${messageOf(error)})`;
  }
}

/** Unlike ./disk-probe.ts, this needs a free inode, a free block, and the permission to change the directory. */
async function creationProblem(dataDirectory: string): Promise<string | null> {
  const file = join(dataDirectory, 'start-probe');
  try {
    await writeFile(file, '\n', { mode: 0o600 });
    await rm(file);
    return null;
  } catch (error) {
    return `no file can be created in ${dataDirectory} (${codeOf(error) || messageOf(error)}), so this node would not start again; check the free space and inodes (df, df -i), the mount, and the permissions`;
  }
}
