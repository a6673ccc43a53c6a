/**
 * Gives the clock the approved leap-seconds.list and the operators' decisions about leap seconds, both from the log. The clock starts
 * before the log can be read, so the node keeps a copy of the list in its data directory. The configured file serves only until there is
 * such a copy.
 */

import { join } from 'node:path';
import { latin1 } from '#state-machine/file-rules.js';
import type { ApprovedLeap, ApprovedLeapTable } from '#state-machine/model.js';
import { commonOf } from '#state-machine/records/index.js';
import type { DetachedBody } from '#audit/types.js';
import { messageOf } from '#base/thrown.js';
import { coveredDaysLeft } from '#clock/core/leap/leap-policy.js';
import type { ClockService, LeapKnowledge } from '#clock/index.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { fileKinds, NamedFileError, readNamedFile } from '#platform/files/named-file.js';
import type { LeapListHolder } from '../../core/cluster-time/leap-table-monitor.js';
import type { Logger } from '../../core/environment.js';
import type { NodeCore } from '../../core/node.js';
import { promisifyCall } from '../../store/index.js';
import { deriveLeapList } from '#base/time/leap-renewal.js';
import {
  LeapTableError,
  builtinLeapTable,
  leapListOf,
  parseLeapTable,
  taiFromDate,
  taiMinusUtcAt,
  type LeapTable,
} from '#base/time/leap-table.js';
import type { LeapState, TaiNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { ConfigError } from '#platform/program/config-section.js';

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

const copyPath = (clockDirectory: string): string => join(clockDirectory, 'leap-seconds.list');

/** The list that was approved when the node last ran. Null if the copy is missing or damaged: the log supplies it again. */
export function readLeapListCopy(clockDirectory: string): LeapTable | null {
  try {
    return readLeapList(copyPath(clockDirectory));
  } catch (error) {
    if (error instanceof ConfigError) return null;
    throw error;
  }
}

/** Reads the file that was approved. @throws while the ledger lacks it */
export async function readApprovedList(
  core: NodeCore,
  { leaf, source, hash }: ApprovedLeapTable,
): Promise<LeapTable> {
  if (core.catchUp.hasBodies && !core.catchUp.ledgerComplete) return findAmongBodies(core, hash, source);
  const record = recordOf(await promisifyCall<Uint8Array>((done) => core.ledger.leaf(leaf, done)));
  const { ledger } = core.options.environment.storage;
  const { details = new Uint8Array() } = commonOf(record);
  const body = await promisifyCall<DetachedBody | null>((done) => ledger.readBody(details, done));
  return parseLeapTable(latin1(body?.bytes ?? new Uint8Array()), source);
}

/** A new member has the file a day before the old record that names it, and must audit meanwhile. The check word tells the file. */
async function findAmongBodies(core: NodeCore, hash: string, source: string): Promise<LeapTable> {
  const { ledger } = core.options.environment.storage;
  for (let after: Uint8Array | undefined = new Uint8Array(32); after !== undefined;) {
    const from: Uint8Array = after;
    const bodies = await promisifyCall<readonly DetachedBody[]>((done) =>
      ledger.readBodies(from, 1 << 20, done),
    );
    for (const text of bodies.map(({ bytes }) => latin1(bytes)).filter((one) => /^#h\s/m.test(one))) {
      try {
        const list = parseLeapTable(text, source);
        if (list.hash === hash) return list;
      } catch {
        // Any other body may hold such a line.
      }
    }
    after = bodies.at(-1)?.hash;
  }
  throw new Error('no detached body is the approved list');
}

const REMEDY =
  'see taactl clock leap. Once you have the current leap-seconds.list, run taactl clock leap approve. If you have only the announcement, run taactl clock leap enter';

const alarms: Partial<Record<LeapState, string>> = {
  infoStale: `it is uncertain whether this month ends with a leap second, so nothing will be issued in its last hour; ${REMEDY}`,
  doubtful: `nothing is issued, because it is uncertain whether the month ends or ended with a leap second; ${REMEDY}`,
};

export interface LeapListOptions {
  /** The list with which the clock was started. */
  readonly initial: LeapTable;
  readonly clockDirectory: string;
  readonly clock: Pick<ClockService, 'setLeap' | 'reading'>;
  readonly readApproved: (table: ApprovedLeapTable) => Promise<LeapTable>;
  readonly logger: Logger;
}

export class LeapList implements LeapListHolder {
  readonly #options: LeapListOptions;
  readonly #timer = setInterval(() => this.poll(), POLL_MS).unref();
  #knowledge: LeapKnowledge;
  #approved: ApprovedLeap | null = null;
  #alarm: string | undefined;
  /** Writes of the copy, one at a time. */
  #pending: Promise<void> = Promise.resolve();

  constructor(options: LeapListOptions) {
    this.#options = options;
    this.#knowledge = { list: options.initial, entries: [] };
  }

  get list(): LeapTable {
    return this.#knowledge.list;
  }

  daysLeft(now: TaiNs): number {
    return coveredDaysLeft(this.#knowledge, now);
  }

  follow(approved: ApprovedLeap): void {
    if (approved === this.#approved) return;
    this.#approved = approved;
    const { table } = approved;
    this.#use((table === null ? this.#beforeFirstApproval() : deriveLeapList(this.list, table)) ?? this.list);
    this.#readIfLacking();
  }

  poll(): void {
    this.#readIfLacking();
    if (this.#approved === null) return;
    const { clock, logger } = this.#options;
    const alarm = alarms[clock.reading().leap];
    if (alarm === this.#alarm) return;
    this.#alarm = alarm;
    const message = alarm ?? 'it is known again whether this month ends with a leap second';
    logger.notify({ severity: alarm === undefined ? 'info' : 'alarm', code: 'LEAP_TABLE_STALE', message });
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    await this.#pending;
  }

  /** The built-in list, unless the configured one shows that it misses a past leap second. Then the node must wait for an approval. */
  #beforeFirstApproval(): LeapTable | null {
    const now = taiFromDate(Date.now());
    return taiMinusUtcAt(now, this.list) === taiMinusUtcAt(now, builtinLeapTable) ? builtinLeapTable : null;
  }

  #use(list: LeapTable): void {
    const { clock, clockDirectory, logger } = this.#options;
    this.#knowledge = {
      list,
      entries: (this.#approved?.entries ?? []).map(({ midnight, change }) => ({
        midnightPosix: midnight,
        change,
      })),
    };
    clock.setLeap(this.#knowledge);
    if (list.hash !== this.#approved?.table?.hash) return;
    this.#pending = this.#pending
      .then(() => writeFileAtomically(copyPath(clockDirectory), leapListOf(list)))
      .catch((error: unknown) => {
        const message = `the approved leap-seconds.list is in use, but cannot be stored for the next start: ${messageOf(error)}`;
        logger.notify({ severity: 'warning', code: 'CLOCK_MEMORY', message });
      });
  }

  #readIfLacking(): void {
    const table = this.#approved?.table ?? null;
    if (table === null || table.hash === this.list.hash) return;
    this.#options.readApproved(table).then(
      (list) => {
        if (list.hash === this.#approved?.table?.hash) this.#use(list);
      },
      // The ledger is still being fetched. The core has raised an alarm, and the next poll tries again.
      () => undefined,
    );
  }
}
