/**
 * `taad recover`: continues a cluster that has permanently lost its majority, from one stopped member. First the member's state is printed
 * (`outline`). An administrator orders the recovery for exactly that state, and a quorum of the members' keys signs the recovery file (taactl
 * recovery …). Then the recovery is appended to the log in one synced, atomic batch.
 *
 * The command refuses a running node (its directory is locked), a node with a damaged Raft log, a directory of another cluster or node, a
 * recovery file that was made for another state or signed by too few keys, a node that lacks records that it knows to be published, and a
 * second run. A node that was still fetching old records is refused unless the operator accepts that those records are missing, for now or
 * for good.
 */

import { randomBytes } from 'node:crypto';
import { stringify } from 'yaml';
import { max } from '#base/time/arithmetic.js';
import { missingRecords } from '#audit/fill.js';
import type { LedgerOrigin } from '#audit/storage.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { bootstrapStateMachine, restoreStateMachine } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { toApplicableEntry } from '#raft/configuration.js';
import { incarnationOf } from '#raft/membership.js';
import type { StoredLog } from '#raft/storage.js';
import type { Entry, LogIndex } from '#raft/types.js';
import {
  promisifyCall,
  markRecovered,
  openDataDirectory,
  recordedEngine,
  type DataDirectory,
} from '../../store/index.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S } from '#base/time/types.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { CborError } from '#base/cbor.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  decodeRecovery,
  decodeRecoveryOrder,
  orderedAt,
  type Recovery,
  type RecoveryOrder,
} from '#evidence/members/recovery.js';
import { recoveryEntries, type SurvivorLog } from '../../core/membership/recovery-entries.js';
import { ABANDONED_HISTORY, WITHOUT_HISTORY } from '#platform/wire/missing-history.js';
import { readConfig, type NodeConfig } from '../config/index.js';
import { readGenesis } from '../config/genesis-file.js';

export type RecoveryErrorCode =
  | 'RECOVERY_NO_DIRECTORY'
  | 'RECOVERY_NODE_SUSPECT'
  | 'RECOVERY_INCOMPLETE'
  | 'RECOVERY_BEHIND'
  | 'RECOVERY_LACKS_HISTORY'
  | 'RECOVERY_MALFORMED'
  | 'RECOVERY_ELSEWHERE'
  | 'RECOVERY_STALE'
  | 'RECOVERY_EXPIRED'
  | 'RECOVERY_CLOCKS_DIFFER'
  | 'RECOVERY_DONE'
  | 'RECOVERY_NOT_ALLOWED';

export class RecoveryError extends Error {
  override readonly name = 'RecoveryError';
  readonly code: RecoveryErrorCode;

  constructor(code: RecoveryErrorCode, message: string, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
  }
}

/** By how much the administrator's clock may be ahead of this host's. Unit: ns. */
const CLOCK_TOLERANCE = 3_600n * NS_PER_S;

/** Payload bytes read at once. */
const READ_BYTES = 1 << 20;

/** The state for which an administrator orders the recovery, as YAML for `taactl recovery order`. @throws RecoveryError, StoreError */
export async function recoveryOutline(configFile: string): Promise<string> {
  return withStoppedNode(configFile, async (config, genesis, store, rest) => {
    const missing = await missingHistory(store);
    const { current } = rest.stateMachine.membership();
    // While no checkpoint attests the last change, the members before it must allow the recovery as well.
    const { previous } = rest.stateMachine.checkpointPolicy(rest.size);
    return stringify({
      cluster: genesis.clusterId,
      node: config.node,
      directory: hexOf(store.identity.incarnation),
      lastIndex: rest.lastIndex,
      lastTerm: rest.lastTerm,
      logSize: rest.size,
      ...(missing === null ? {} : { lacksHistory: missing }),
      printedAt: new Date().toISOString(),
      lost: current.members.map(({ id }) => id).filter((id) => id !== config.node),
      needs: { keys: current.quorum, sites: current.distinctSites },
      ...(previous == null
        ? {}
        : {
            needsAlso: {
              keys: previous.quorum,
              sites: previous.distinctSites,
              of: previous.nodes.map(({ name }) => name),
            },
          }),
    });
  });
}

/** Says what a node that was still fetching old records lacks; null for a complete ledger. */
async function missingHistory(store: DataDirectory): Promise<string | null> {
  const origin = await promisifyCall<LedgerOrigin | null>((done) => store.ledger.loadOrigin(done));
  if (origin === null || origin.next === null) return null;
  const count = missingRecords(origin);
  return count === 0
    ? 'detached bodies, such as the units of devices'
    : `up to ${count} of the first ${origin.size} records`;
}

/**
 * Carries out a recovery.
 * @param acceptsGap whether the operator accepts a survivor that lacks old records
 * @returns a summary for the user
 * @throws RecoveryError, StoreError
 */
export async function recover(configFile: string, recoveryFile: string, acceptsGap = false): Promise<string> {
  const file = new Uint8Array(readNamedFile(recoveryFile, fileKinds.recovery));
  const recovery = decodeRecoveryFile(recoveryFile, file);
  return withStoppedNode(configFile, async (config, genesis, store, rest) => {
    const act = await requireMatchingOrder(recovery, config, genesis, store, rest);
    const missing = await missingHistory(store);
    if (missing !== null && !acceptsGap) {
      throw new RecoveryError(
        'RECOVERY_LACKS_HISTORY',
        `${config.node} lacks ${missing}; recover a member with a complete ledger, or add --history-later if a new member will restore them from a backup. ` +
          `If no copy exists, --abandon-history gives them up. ${ABANDONED_HISTORY}`,
      );
    }
    const self = { node: config.node, incarnation: incarnationOf(store.identity.incarnation) };
    const made = recoveryEntries(rest, file, self, genesis, {
      nonce: new Uint8Array(randomBytes(16)),
      // The recovery must not be dated before its order, even if this host's clock is behind.
      now: max(taiFromDate(Date.now()), orderedAt(orderIn(recovery.order.statement))),
      verifier: nodeVerifier,
    });
    if (!made.ok) {
      const why = made.reason === 'RECOVERY_NOT_ALLOWED' ? made.detail : `${made.reason}: ${made.detail}`;
      throw new RecoveryError('RECOVERY_NOT_ALLOWED', `${recoveryFile}: ${why}`);
    }
    const { hardState, entries } = made;
    await promisifyCall<undefined>((done) =>
      store.log.persist({ hardState, entries }, (error) => done(error)),
    );
    await markRecovered(config.dataDirectory);
    return (
      `${config.node} goes on alone after entry ${act.lastIndex}, in term ${hardState.term}, with ${rest.size} records; ` +
      'what only the lost nodes held is not among them. Start it, then add new members (taactl node add); ' +
      'it is not ready until a second one votes. Every device is held until people release it: go on with taactl recovery review. ' +
      'The lost nodes must never run again\n' +
      (missing === null
        ? ''
        : `${config.node} lacks ${missing}. Until a member that is restored from a whole backup brings them, ${WITHOUT_HISTORY}\n`)
    );
  });
}

function decodeRecoveryFile(path: string, file: Uint8Array): Recovery {
  try {
    return decodeRecovery(file);
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw new RecoveryError(
      'RECOVERY_MALFORMED',
      `${path} is not a recovery file (${cause.code} at ${cause.where}); make one with taactl recovery order`,
      { cause },
    );
  }
}

/** Throws a RecoveryError unless the order is current, and was made for this cluster, node and state. */
async function requireMatchingOrder(
  { order }: Recovery,
  config: NodeConfig,
  genesis: Genesis,
  store: DataDirectory,
  rest: SurvivorLog,
): Promise<RecoveryOrder> {
  const { act, ...head } = orderIn(order.statement);
  const { cluster, expires } = head;
  if (cluster !== genesis.clusterId) {
    throw new RecoveryError(
      'RECOVERY_ELSEWHERE',
      `the recovery was ordered for cluster ${cluster}, this is ${genesis.clusterId}`,
    );
  }
  if (act.node !== config.node || !equalBytes(act.incarnation, store.identity.incarnation)) {
    throw new RecoveryError(
      'RECOVERY_ELSEWHERE',
      `the recovery was ordered for ${act.node} with directory ${hexOf(act.incarnation)}, ` +
        `this is ${config.node} with ${hexOf(store.identity.incarnation)}`,
    );
  }
  const steps = rest.stateMachine.membershipSteps(rest.size);
  if (steps.some((step) => equalBytes(step.order.statement, order.statement))) {
    // The earlier run may have been killed just before this last step.
    await markRecovered(config.dataDirectory);
    throw new RecoveryError('RECOVERY_DONE', 'this recovery was carried out here before; start the node');
  }
  if (act.lastIndex !== rest.lastIndex || act.lastTerm !== rest.lastTerm) {
    throw new RecoveryError(
      'RECOVERY_STALE',
      `the recovery was ordered over a log that ends at entry ${act.lastIndex} of term ${act.lastTerm}, ` +
        `it ends at ${rest.lastIndex} of term ${rest.lastTerm}; print a new outline, and have a new order signed`,
    );
  }
  const now = taiFromDate(Date.now());
  if (expires <= now) {
    throw new RecoveryError(
      'RECOVERY_EXPIRED',
      'the order has expired by this host’s clock; have it signed again',
    );
  }
  // The numbers of later audits are derived from this host's clock, so a second clock has to agree with it.
  if (orderedAt(head) - now > CLOCK_TOLERANCE) {
    throw new RecoveryError(
      'RECOVERY_CLOCKS_DIFFER',
      'by this host’s clock the order is signed in the future; set the clock here and on the administrator’s machine, and have it signed again',
    );
  }
  return act;
}

function orderIn(statement: Uint8Array): ReturnType<typeof decodeRecoveryOrder> {
  try {
    return decodeRecoveryOrder(statement);
  } catch (cause) {
    if (!(cause instanceof CborError)) throw cause;
    throw new RecoveryError(
      'RECOVERY_MALFORMED',
      `the file holds an order that is not a recovery (${cause.code}); make one with taactl recovery order`,
      { cause },
    );
  }
}

/** Opens and locks the data directory of a stopped node, and runs `work` on its contents. */
async function withStoppedNode<T>(
  configFile: string,
  work: (config: NodeConfig, genesis: Genesis, store: DataDirectory, rest: SurvivorLog) => Promise<T>,
): Promise<T> {
  const config = readConfig(configFile);
  const { genesisBytes, genesis } = readGenesis(config);
  const engine = await recordedEngine(config.dataDirectory);
  if (engine === null) {
    throw new RecoveryError(
      'RECOVERY_NO_DIRECTORY',
      `${config.dataDirectory} holds no data directory; recover on a member that still has its own`,
    );
  }
  const store = await openDataDirectory({
    path: config.dataDirectory,
    clusterId: genesis.genesis.clusterId,
    nodeId: config.node,
    engine,
    genesisBytes,
  });
  try {
    if (store.suspect !== null) {
      throw new RecoveryError(
        'RECOVERY_NODE_SUSPECT',
        `the log of ${config.node} is damaged (${store.suspect.error.message}); recover another member`,
      );
    }
    const log = await replayStoredLog(store, genesis.genesis);
    await requireNothingBeyond(store, log.size);
    return await work(config, genesis.genesis, store, log);
  } finally {
    await store.close();
  }
}

/**
 * The state that results from applying every entry in the log, committed or not. Beside a running node, the ledger may be newer than that:
 * it is opened after the log.
 */
export async function replayStoredLog(store: DataDirectory, genesis: Genesis): Promise<SurvivorLog> {
  const log = await promisifyCall<StoredLog>((done) => store.log.load(done));
  const snapshot = await promisifyCall<Parameters<Parameters<typeof store.ledger.loadSnapshot>[0]>[1]>(
    (done) => store.ledger.loadSnapshot(done),
  );
  const deps = { verifier: nodeVerifier, statements: statementCodec };
  const begun = snapshot ?? null;
  const initial = begun === null ? bootstrapStateMachine(genesis, deps) : null;
  const stateMachine =
    initial?.authority ?? restoreStateMachine(begun?.state ?? new Uint8Array(0), genesis, deps);
  let size = initial?.leaves.length ?? begun?.size ?? 0;
  let index = begun?.appliedIndex ?? 0;
  let lastTime = begun?.appliedTime ?? 0n;
  if (index + 1 < log.firstIndex) {
    throw new RecoveryError(
      'RECOVERY_INCOMPLETE',
      `the ledger ends at entry ${index}, the log begins at ${log.firstIndex}; recover another member`,
    );
  }
  while (index < log.lastIndex) {
    const entries = await promisifyCall<readonly Entry[]>((done) =>
      store.log.read((index + 1) as LogIndex, log.lastIndex, READ_BYTES, done),
    );
    for (const entry of entries) {
      index = entry.index;
      lastTime = entry.time;
      const given = toApplicableEntry(entry);
      if (given !== null) size += stateMachine.apply(given, size).leaves.length;
    }
  }
  const lastTerm = log.termRuns.at(-1)?.term ?? log.base?.term ?? 0;
  return {
    stateMachine,
    size,
    lastIndex: log.lastIndex,
    lastTerm,
    lastTime,
    hardState: log.hardState,
  };
}

/** Refuses if published records are missing here: somebody may hold receipts for them, which the recovery would contradict. */
async function requireNothingBeyond(store: DataDirectory, size: number): Promise<void> {
  const note = await promisifyCall<Uint8Array | null>((done) => store.ledger.newestCheckpoint(done));
  const published = note === null ? 0 : (readCheckpoint(note)?.checkpoint.size ?? 0);
  if (published <= size) return;
  throw new RecoveryError(
    'RECOVERY_BEHIND',
    `a checkpoint of ${published} records was published, the log here makes ${size}; recover a member that holds them`,
  );
}
