/**
 * Warns the operator when the contents of the site's safe could no longer restore this node. The safe holds a
 * removable medium that `taad fill-safe` writes, with the node's keys, its configuration, and the credentials
 * of the off-site backup (docs/guides/backup.md). The node cannot see the medium, so the monitor reads the
 * note that `taad fill-safe` leaves on the host (../backup/safe-note.ts), and compares that note with what
 * the node uses now.
 *
 * Only a change of the keys or of those credentials is worth a trip to the vault, and raises a warning. All
 * other files can be written again after a recovery, so a change to one of them only leads to advice.
 */

import { readLanes, type ReadLane } from '#platform/files/read-lane.js';
import type { Logger } from '../../core/environment.js';
import { CheckAlarm } from '../../core/health/check-alarm.js';
import { readUsedAccess } from '../backup/offsite-access.js';
import {
  accessFileWrittenMs,
  cannotOpen,
  lackedAccessOfRun,
  readKeysInBackup,
  readSafeNote,
  replacedKeys,
  type SafeNote,
} from '../backup/safe-note.js';
import { ignoreStalledRead } from '../watched-files.js';

const FILL = 'fill the safe again (docs/guides/backup.md)';
/**
 * The safe keeps a copy of the credentials for the off-site backup. A copy of credentials that fail would be
 * useless, so that backup must work first.
 */
const FILL_WITH_ACCESS =
  'See systemctl status taad-offsite. Once that backup works, run sudo taad fill-safe there (docs/guides/backup.md)';

export interface SafeMonitorOptions {
  readonly configFile: string;
  readonly dataDirectory: string;
  readonly node: string;
  /** The public keys that the node uses now. They tell a new key from a key file with a new passphrase. */
  readonly publicKeys: () => Parameters<typeof replacedKeys>[1];
  /**
   * Once the cluster is closed, the safe is not checked: such a cluster is never recovered, and its keys are
   * to be destroyed.
   */
  readonly isClosed: () => boolean;
  readonly logger: Logger;
}

export class SafeMonitor {
  readonly #options: SafeMonitorOptions;
  readonly #lane: ReadLane;
  readonly #stale: CheckAlarm;
  readonly #unchecked: CheckAlarm;
  readonly #cannotOpen: CheckAlarm;
  readonly #notTried: CheckAlarm;
  #checking: Promise<void> | null = null;
  #note: SafeNote | null | 'unread' = 'unread';
  #notes: readonly string[] = [];

  constructor(options: SafeMonitorOptions, lane = readLanes.otherFiles) {
    this.#options = options;
    this.#lane = lane;
    this.#stale = new CheckAlarm('SAFE_STALE', options.logger, 'warning');
    this.#unchecked = new CheckAlarm('SAFE_UNCHECKED', options.logger, 'note');
    this.#cannotOpen = new CheckAlarm('SAFE_CANNOT_OPEN', options.logger, 'warning');
    this.#notTried = new CheckAlarm('SAFE_NOT_TRIED', options.logger, 'note');
  }

  /** The note that `taad fill-safe` left. Null if the safe of this node was never filled. */
  get note(): SafeNote | null | 'unread' {
    return this.#note;
  }

  /**
   * Advice for the operator: the safe is good enough for a recovery, but some of its files are out of date.
   */
  get notes(): readonly string[] {
    return this.#notes;
  }

  /** Called at each poll of the files. While a read hangs, the result of the last check stands. */
  check(): Promise<void> {
    this.#checking ??= this.#compare()
      .catch(ignoreStalledRead)
      .finally(() => (this.#checking = null));
    return this.#checking;
  }

  async #compare(): Promise<void> {
    const { configFile, dataDirectory, node, publicKeys, isClosed } = this.#options;
    this.#note = await readSafeNote(configFile, node, this.#lane);
    const safe = isClosed() ? null : this.#note;
    // A site without a safe, such as a container, may have copied its keys into a backup instead.
    const copy = isClosed() ? null : (safe ?? (await readKeysInBackup(dataDirectory, node, this.#lane)));
    const keys = copy === null ? [] : replacedKeys(copy, publicKeys());
    const run = readUsedAccess(dataDirectory);
    const access = safe === null || run === null ? null : lackedAccessOfRun(safe, run);

    const copyAgain = safe === null ? 'make a backup with --keys-passphrase-file FILE' : FILL;
    this.#stale.update(
      keys.length === 0
        ? null
        : `the safe lacks the present ${keys.map((name) => `${name}.key`).join(' and ')}, which a restored node would need; ${copyAgain}`,
      'keys',
    );
    this.#stale.update(
      access &&
        `the safe lacks ${access}, so it could not open the backup. The safe takes the access from /etc/taad-offsite.env. ${FILL_WITH_ACCESS}`,
      'off-site',
    );
    const hasFailed = this.#checkTrial(safe);
    const isCurrent = safe !== null && !hasFailed && keys.length === 0 && access === null;
    // The note of an earlier release has no hash of the credentials, so only the dates can be compared.
    const mayBeStale =
      isCurrent && safe.offsite === undefined && (accessFileWrittenMs(configFile) ?? 0) > safe.filledMs;
    this.#unchecked.update(
      mayBeStale
        ? `the safe may be stale: /etc/taad-offsite.env has changed since an earlier release filled the safe. ${FILL_WITH_ACCESS}`
        : null,
    );
    this.#notes =
      isCurrent && safe.changedFiles.length > 0
        ? [`SAFE_BEHIND: the safe has an earlier ${safe.changedFiles.join(', ')}; when convenient, ${FILL}`]
        : [];
  }

  /**
   * Reports the result of the trial, in which `taad fill-safe` tried to open the off-site backup with the
   * contents of the safe alone. The result no longer matters once the site has given up its off-site backup.
   * @returns whether the trial has failed
   */
  #checkTrial(safe: SafeNote | null): boolean {
    const trial = accessFileWrittenMs(this.#options.configFile) === null ? undefined : safe?.offsite?.trial;
    this.#cannotOpen.update(
      trial?.outcome === 'failed' ? `${cannotOpen(trial.cause)}. ${FILL_WITH_ACCESS}` : null,
    );
    this.#notTried.update(
      trial?.outcome === 'notTried'
        ? `the safe was not tried, because the site itself could not open the off-site backup (${trial.cause}). ${FILL_WITH_ACCESS}`
        : null,
    );
    return trial?.outcome === 'failed';
  }
}
