/** Opens the audit log in a copied data directory, to be read like a running node's log. Evidence may be needed when no node runs any more. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Ledger } from '#audit/ledger.js';
import type { LedgerSnapshot } from '#audit/storage.js';
import type { DetachedBody } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { promisifyCall, Backup, isBackup, openForInspection } from '#node/store/index.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { verifyGenesis, type Genesis } from '#evidence/genesis.js';
import { encodeMembershipSteps } from '#evidence/members/membership-chain.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { copyInto, requireDataDirectory } from './copy.js';
import { addLastRecords, type LedgerState } from './last-records.js';
import { checkpointIn } from '../evidence/leaf-proof.js';
import { isArchive } from '#node/store/archive/reader.js';
import { openArchiveLog } from '../archive/log.js';
import type { DoubtKeeper } from '../evidence/doubts-from-log.js';
import { ledgerLog } from './ledger-log.js';
import { withScratch } from './scratch.js';
import type { Log } from '../../cluster-client/log/log.js';

/** The log of a copied data directory, a backup or an archive. */
export interface StoredLog extends Log {
  /** People know devices by name, and the log has only ids. */
  readonly devices: readonly NamedDevice[];
  readonly stateMachine: DoubtKeeper;
  readonly genesis: Genesis;
  readonly genesisFile: Uint8Array;
  /** Size of the newest checkpoint; 0 without one. */
  readonly published: number;
}

export interface NamedDevice {
  readonly device: string;
  readonly identity: string;
  /** True if it is audited by token, and so has no interlock. */
  readonly byToken: boolean;
  /** The hash of the list of its time-stamping units at the end of the log. */
  readonly units: Uint8Array | null;
  /** The hashes of its earlier lists, which only an archive knows without a scan of its log. */
  readonly earlierUnits?: readonly Uint8Array[];
}

interface CopiedLog extends StoredLog {
  /** The state at the end of the log. */
  readonly stateMachine: StateMachine;
}

export const isStoredLog = (path: string): boolean =>
  isArchive(path) || isBackup(path) || existsSync(join(path, 'VERSION'));

/** Opens a copied data directory, a backup or an archive, and writes nothing into it. @throws StoreError, CliError */
export async function withDirectoryLog<T>(path: string, work: (log: StoredLog) => Promise<T>): Promise<T> {
  return isArchive(path) ? work(await openArchiveLog(path)) : withDirectoryState(path, work);
}

/** For work that needs the whole state, which an archive does not have. Databases are opened on a private copy. @throws StoreError */
export async function withDirectoryState<T>(path: string, work: (log: CopiedLog) => Promise<T>): Promise<T> {
  requireDataDirectory(path);
  if (isBackup(path)) return work(await openCopiedLog(await Backup.open(path)));
  return withScratch('taa-log-', async (copy) => {
    copyInto(copy, path);
    const directory = await openForInspection(copy);
    try {
      return await work(await openCopiedLog(directory));
    } finally {
      await directory.close();
    }
  });
}

/** What a data directory and a backup have in common. */
type Stored = Pick<Backup, 'ledger' | 'log' | 'genesis'>;

/** The ledger as the node wrote it, completed with what it had committed after that. */
async function latestOf(
  { ledger: store, log, genesis }: Stored,
  snapshot: LedgerSnapshot,
): Promise<LedgerState & { readonly bodies: ReadonlyMap<string, DetachedBody> }> {
  const written = (): LedgerState => ({
    ledger: Ledger.restore(snapshot, store),
    stateMachine: restoreStateMachine(snapshot.state, verifyGenesis(genesis, nodeVerifier).genesis, {
      verifier: nodeVerifier,
      statements: statementCodec,
    }),
    appliedIndex: snapshot.appliedIndex,
  });
  const state = written();
  const newest = await promisifyCall<Uint8Array | null>((done) => store.newestCheckpoint(done));
  const published = newest === null ? null : checkpointIn(newest);
  if (published === null || published.size <= snapshot.size) return { ...state, bodies: new Map() };
  // `taactl audit verify` reports what is wrong with a log.
  const bodies = await addLastRecords(log, state, published).catch(() => null);
  return bodies === null ? { ...written(), bodies: new Map() } : { ...state, bodies };
}

async function openCopiedLog(directory: Stored): Promise<CopiedLog> {
  const { ledger: store } = directory;
  const snapshot = await promisifyCall<LedgerSnapshot | null>((done) => store.loadSnapshot(done));
  if (snapshot === null) throw new RpcError('NOT_FOUND', 'the ledger of this directory is empty');
  const { ledger, stateMachine, bodies } = await latestOf(directory, snapshot);
  const { size } = ledger;
  const newest = await promisifyCall<Uint8Array | null>((done) => store.newestCheckpoint(done));
  const published = newest === null ? 0 : checkpointIn(newest).size;
  return {
    stateMachine,
    genesis: verifyGenesis(directory.genesis, nodeVerifier).genesis,
    genesisFile: directory.genesis,
    published,
    devices: stateMachine.devices().map(({ id, identity, tokenAudit, standing: history }) => ({
      device: id,
      identity,
      byToken: tokenAudit !== undefined,
      units: history?.units ?? null,
    })),
    ...ledgerLog(ledger, {
      // The store gives the first checkpoint of a size, and a caller that names no size wants the newest.
      checkpoint: async (minSize = published) => {
        const note = await promisifyCall<Uint8Array | null>((done) => store.readCheckpoint(minSize, done));
        const covered = note === null ? Infinity : checkpointIn(note).size;
        if (note === null || covered > size)
          throw new RpcError('NOT_YET_PUBLISHED', 'no checkpoint in this directory covers the record');
        const steps = stateMachine.membershipSteps(covered);
        const members = steps.length === 0 ? new Uint8Array(0) : encodeMembershipSteps(steps);
        return { note, size: covered, members };
      },
      body: async (hash) => {
        const found =
          bodies.get(hexOf(hash)) ??
          (await promisifyCall<DetachedBody | null>((done) => store.readBody(hash, done)));
        if (found === null) throw new RpcError('NOT_FOUND', 'this body is not in the directory');
        return { salt: found.salt, body: found.bytes };
      },
    }),
  };
}
