/**
 * Monitors free space on the volume of the data directory. The ledger grows at the same rate on every node, so equal disks fill up within
 * hours of each other, and a node that cannot write exits. The operator is therefore warned daily, well in advance.
 *
 * It also reports read errors that the node has survived, because such a disk will fail further.
 */

import { statfs } from 'node:fs/promises';
import type { Logger } from '../../core/environment.js';

const GIB = 2 ** 30;
/** Space is low when it falls below either limit. */
const LOW = { share: 0.1, bytes: 4 * GIB } as const;
const CHECK_MS = 60_000;
const CHECKS_A_DAY = (24 * 3_600_000) / CHECK_MS;

/** Unit: bytes. */
export interface DiskSpace {
  /** The space available to this process. */
  readonly free: number;
  readonly total: number;
}

export async function diskSpace(directory: string): Promise<DiskSpace> {
  const { bavail, blocks, bsize } = await statfs(directory);
  return { free: bavail * bsize, total: blocks * bsize };
}

/** A warning with its remedy if space is low; otherwise empty. */
export function spaceWarnings({ free, total }: DiskSpace): readonly string[] {
  if (free >= LOW.bytes && free >= total * LOW.share) return [];
  const left = `${(free / GIB).toFixed(1)} GiB of ${(total / GIB).toFixed(1)} GiB`;
  return [
    `only ${left} are free on the volume of the data directory: enlarge it, or remove other files from it; check the other nodes too, because their disks fill at the same rate`,
  ];
}

const readWarning = (what: string): string =>
  `${what}: check the disk (kernel log, SMART), and move the node to another disk before more data is lost`;

/** Checks every minute, and warns daily while space is low. Each read error is reported once. */
export class DiskMonitor {
  readonly #read: () => Promise<DiskSpace>;
  readonly #unreadable: () => readonly string[];
  readonly #logger: Logger;
  readonly #timer: NodeJS.Timeout;
  #space: DiskSpace | null = null;
  /** Checks to skip before the next warning. */
  #checksToSkip = 0;
  readonly #reported = new Set<string>();

  constructor(read: () => Promise<DiskSpace>, unreadable: () => readonly string[], logger: Logger) {
    this.#read = read;
    this.#unreadable = unreadable;
    this.#logger = logger;
    this.#timer = setInterval(() => void this.check(), CHECK_MS);
    void this.check();
  }

  /** Null while it is not known. */
  get space(): DiskSpace | null {
    return this.#space;
  }

  get warnings(): readonly string[] {
    return [...this.#spaceWarnings, ...this.#unreadable().map(readWarning)];
  }

  get #spaceWarnings(): readonly string[] {
    return this.#space === null ? [] : spaceWarnings(this.#space);
  }

  async check(): Promise<void> {
    // A volume that does not report its space is not fatal; the metric is just absent.
    this.#space = await this.#read().catch(() => null);
    this.#reportUnreadable();
    if (this.#checksToSkip > 0) this.#checksToSkip--;
    if (this.#checksToSkip > 0 || this.#spaceWarnings.length === 0) return;
    this.#checksToSkip = CHECKS_A_DAY;
    for (const message of this.#spaceWarnings)
      this.#logger.notify({ severity: 'warning', code: 'DISK_SPACE', message });
  }

  #reportUnreadable(): void {
    for (const what of this.#unreadable()) {
      if (this.#reported.has(what)) continue;
      this.#reported.add(what);
      this.#logger.notify({ severity: 'warning', code: 'STORAGE_READ_FAILED', message: readWarning(what) });
    }
  }

  close(): void {
    clearInterval(this.#timer);
  }
}
