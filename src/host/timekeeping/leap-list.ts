/**
 * Reads the node's leap-seconds.list at the start and whenever it changes, and passes it to the clock together with the operators' entries.
 * The core decides by the list's hash whether it is the approved one.
 *
 * If the file becomes unusable while the node runs, the last good list stays in use, and an alarm is raised.
 */

import { statSync } from 'node:fs';
import { fileKinds, NamedFileError, readNamedFile } from '../../files/named-file.js';
import type { ApprovedLeap } from '../../authority/model.js';
import type { ClockService, LeapKnowledge } from '../../clock/index.js';
import { LeapTableError, builtinLeapTable, parseLeapTable, type LeapTable } from '../../time/leap-table.js';
import type { NodeCore } from '../../node/node.js';
import type { Logger } from '../../node/environment.js';
import { ConfigError } from '../config/section.js';

const POLL_MS = 2_000;

/** @throws ConfigError naming the file and the remedy */
export function readLeapList(file: string | null): LeapTable {
  if (file === null) return builtinLeapTable;
  try {
    return parseLeapTable(readNamedFile(file, fileKinds.leapSeconds).toString('latin1'), file);
  } catch (cause) {
    if (cause instanceof NamedFileError)
      throw new ConfigError(`${file}: it cannot be read: it ${cause.problem} (key "clock.leapSeconds")`, {
        cause,
      });
    if (!(cause instanceof LeapTableError)) throw cause;
    throw new ConfigError(`${file}: ${cause.message} (key "clock.leapSeconds")`, { cause });
  }
}

/**
 * Extends the validity of the built-in list. A laboratory's reference is its own clock, not UTC, so it never meets an unknown leap second.
 * Any other list is returned unchanged.
 */
export const extendForLaboratory = (list: LeapTable): LeapTable =>
  list.hash === builtinLeapTable.hash ? { ...list, expiresPosix: 4_000_000_000n } : list;

const knowledgeOf = (list: LeapTable, { entries }: ApprovedLeap): LeapKnowledge => ({
  list,
  entries: entries.map(({ midnight, change }) => ({ midnightPosix: midnight, change })),
});

export class LeapListFile {
  readonly #file: string | null;
  readonly #core: NodeCore;
  readonly #clock: ClockService;
  readonly #logger: Logger;
  readonly #timer: NodeJS.Timeout;
  #list: LeapTable;
  /** The file's stamp when it was last read here. Initially empty, because the file may have changed since the clock was started. */
  #stamp = '';
  #approved: ApprovedLeap | null = null;

  /** @param list as read when the clock was started */
  constructor(file: string | null, list: LeapTable, core: NodeCore, clock: ClockService, logger: Logger) {
    this.#file = file;
    this.#list = list;
    this.#core = core;
    this.#clock = clock;
    this.#logger = logger;
    this.#poll();
    this.#timer = setInterval(() => this.#poll(), POLL_MS);
    this.#timer.unref();
  }

  get list(): LeapTable {
    return this.#list;
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #poll(): void {
    const approved = this.#core.authority.leap();
    const changed = this.#readAgain();
    if (!changed && approved === this.#approved) return;
    this.#approved = approved;
    this.#core.useLeapTable(this.#list.hash);
    this.#clock.setLeap(knowledgeOf(this.#list, approved));
  }

  #readAgain(): boolean {
    const stamp = stampOf(this.#file);
    if (stamp === this.#stamp) return false;
    this.#stamp = stamp;
    try {
      const read = readLeapList(this.#file);
      if (read.hash !== this.#list.hash) this.#list = read;
      return true;
    } catch (error) {
      const message = `${(error as Error).message}; the list that was read before stays in use`;
      this.#logger.notify({ severity: 'alarm', code: 'LEAP_TABLE_UNREADABLE', message });
      return false;
    }
  }
}

/** Changes whenever the file does. */
function stampOf(file: string | null): string {
  if (file === null) return '';
  try {
    const { mtimeNs, size, ino } = statSync(file, { bigint: true });
    return `${mtimeNs}/${size}/${ino}`;
  } catch {
    return 'missing';
  }
}
