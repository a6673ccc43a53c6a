/**
 * Shows what a data directory holds, and changes nothing. Each part is read separately, so a damaged part does not hide the others. With
 * RocksDB the inspection also works beside a running node (later writes are not seen); LevelDB is read from a private copy.
 */

import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { WitnessState } from '#audit/storage.js';
import { messageOf } from '#base/thrown.js';
import type { Entry, HardState, LogIndex } from '#raft/types.js';
import { sha256 } from '#base/crypto.js';
import {
  layoutOf,
  readGenesis,
  readIdentity,
  readVersion,
  type DirectoryIdentity,
} from './directory-files.js';
import { promisifyCall } from './promisify.js';
import { withRestartRemedy, LogDamagedError, StoreError } from './errors.js';
import { checkAgainstGuard, openGuard, type GuardState } from './raft-log/guard.js';
import type { LedgerExtent } from './ledger/idle-ledger.js';
import { journalEngine } from './journal/journal.js';
import { withStore, type KeyValueStore } from './engines/kv.js';
import { inspectLedger } from './ledger/inspection.js';
import { decodeBlock } from './raft-log/block.js';
import {
  blockKey,
  BLOCKS_END,
  EMPTY_OUTLINE,
  readHardState,
  requireNoLoss,
  walk,
} from './raft-log/outline.js';
import { checkFirstBlock, readMarker, startOfLog, type LogMarker } from './raft-log/trim.js';
import { openWitnessFile } from './witness-file.js';
import type { TermRun } from '#raft/core/log.js';

export interface InspectedEntry {
  readonly index: number;
  readonly term: number;
  readonly kind: Entry['kind'];
  readonly time: bigint;
  readonly bytes: number;
  readonly sha256: Uint8Array;
}

export interface Inspection {
  readonly identity: DirectoryIdentity | null;
  /** The process that has the directory open, if the system tells: what it writes meanwhile is not seen. */
  readonly usedBy: number | null;
  readonly hardState: HardState | null;
  /** How far the log has been trimmed; null if the marker cannot be read. */
  readonly marker: Omit<LogMarker, 'hash'> | null;
  /** Null when the blocks do not make one unbroken log. */
  readonly log: {
    readonly firstIndex: number;
    readonly lastIndex: number;
    readonly termRuns: readonly TermRun[];
  } | null;
  readonly guard: GuardState | null;
  readonly witness: { readonly size: number; readonly root: Uint8Array } | null;
  /** Null if a value of the ledger is damaged or missing. */
  readonly ledger: LedgerExtent | null;
  /** The requested entries that exist and are intact, even if the log as a whole is damaged. */
  readonly entries: readonly InspectedEntry[];
  /** Each finding has a code, a description and a remedy. */
  readonly findings: readonly string[];
}

type IndexRange = { readonly from: number; readonly to: number } | null;

/** The most attempts. An inspection starts again if a running node trims its log meanwhile. */
const ATTEMPTS = 5;

/** @throws StoreError when there is no data directory, or another process holds it */
export async function inspectDirectory(path: string, range: IndexRange): Promise<Inspection> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await inspect(path, range);
    } catch (error) {
      const movedOn = error instanceof StoreError && error.code === 'STORAGE_MOVED_ON';
      if (!movedOn || attempt === ATTEMPTS) throw error;
    }
  }
}

async function inspect(path: string, range: IndexRange): Promise<Inspection> {
  const layout = layoutOf(path);
  if ((await readVersion(layout)) === 'absent') {
    throw new StoreError(
      'DIRECTORY_NOT_FOUND',
      `${path} is not a data directory`,
      'Name the directory that holds VERSION, identity, raft and ledger',
    );
  }
  const findings: string[] = [];
  const attempt = async <T>(work: () => Promise<T>): Promise<T | null> => {
    try {
      return await work();
    } catch (error) {
      if (error instanceof StoreError && /LOCKED|MOVED_ON|UNAVAILABLE|UNUSABLE|NOT_FOUND/.test(error.code))
        throw error;
      findings.push(messageOf(isRaftLogDamage(error) ? withRestartRemedy(error) : error));
      return null;
    }
  };
  const unreadable = (what: string): void => {
    findings.push(`STORAGE_READ_FAILED: ${what}. Check the volume`);
  };
  const usedBy = await lockHolder(join(layout.lock, 'LOCK'));
  const identity = await attempt(() => readIdentity(layout));
  if (identity === null) return { ...EMPTY_INSPECTION, usedBy, findings };
  await attempt(() => readGenesis(layout, identity));
  const { incarnation, engine } = identity;
  const guard = await attempt(async () => {
    const opened = await openGuard(layout.guard, incarnation, { readOnly: true, unreadable });
    await opened.closeWithoutSaving();
    return opened.state;
  });
  const witness = await attempt(async () => {
    const opened = await openWitnessFile(layout.witness, incarnation, { readOnly: true, unreadable });
    try {
      return await promisifyCall<WitnessState | null>((done) => {
        opened.load(done);
      });
    } finally {
      await opened.close();
    }
  });
  const raft = await attempt(() =>
    withStore(journalEngine(layout.raft), async (store) => {
      await attempt(() => {
        requireNoLoss(store);
        return Promise.resolve(null);
      });
      const hardState = await attempt(() => readHardState(store));
      const marker = await attempt(() => readMarker(store));
      const log = marker === null ? null : await attempt(() => walkWholeLog(store, marker));
      if (hardState !== null && guard !== null && log !== null) {
        await attempt(() => {
          checkAgainstGuard(guard, { ...hardState, lastIndex: log.lastIndex as LogIndex });
          return Promise.resolve(null);
        });
      }
      const entries = range === null ? [] : await entriesOf(store, range);
      if (store.unreadable !== null) unreadable(store.unreadable);
      return { hardState, marker, log, entries };
    }),
  );
  const ledger = await attempt(() => inspectLedger(layout.ledger, engine, guard?.ledgerIndex ?? 0));
  const { hardState, marker, log, entries } = raft ?? EMPTY_INSPECTION;
  return { identity, usedBy, hardState, marker, log, guard, witness, ledger, entries, findings };
}

/** Excludes a damaged guard file, with which a node does not start at all. */
const isRaftLogDamage = (error: unknown): error is LogDamagedError =>
  error instanceof LogDamagedError && error.code !== 'GUARD_DAMAGED';

const EMPTY_INSPECTION: Omit<Inspection, 'findings'> = {
  identity: null,
  usedBy: null,
  hardState: null,
  marker: null,
  log: null,
  guard: null,
  witness: null,
  ledger: null,
  entries: [],
};

/** Every block, from the marker to the end. @throws LogDamagedError at the first that does not continue the one before */
async function walkWholeLog(
  store: KeyValueStore,
  marker: LogMarker,
): Promise<NonNullable<Inspection['log']>> {
  const { lastIndex, termRuns } = await walk(store, startOfLog(marker), EMPTY_OUTLINE);
  await checkFirstBlock(store, marker, lastIndex);
  return { firstIndex: marker.index + 1, lastIndex, termRuns };
}

/** The process that holds a lock on this file; null also where the system does not tell, as outside Linux. */
async function lockHolder(path: string): Promise<number | null> {
  try {
    const { ino } = await stat(path);
    // `1: POSIX ADVISORY WRITE <process> <device>:<inode> 0 EOF`; some file systems report another device than stat does.
    const [, holder] =
      new RegExp(` (\\d+) [0-9a-f]+:[0-9a-f]+:${ino} `).exec(await readFile('/proc/locks', 'utf8')) ?? [];
    return holder === undefined ? null : Number(holder);
  } catch {
    return null;
  }
}

async function entriesOf(
  store: KeyValueStore,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<readonly InspectedEntry[]> {
  const found: InspectedEntry[] = [];
  await store.iterate({ gte: blockKey(0), lt: BLOCKS_END }, (_key, value) => {
    const block = decodeBlock(value);
    if (block === null) return true; // the walk reports this
    if (block.firstIndex > to) return false;
    for (const { index, term, kind, time, payload } of block.entries) {
      if (index < from || index > to) continue;
      found.push({ index, term, kind, time, bytes: payload.length, sha256: sha256(payload) });
    }
    return true;
  });
  return found;
}
