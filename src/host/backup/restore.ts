/**
 * `taad restore`: creates a data directory from a backup, trusting only what the configured genesis proves. The result is never the
 * original node, which may have voted and signed since. It either joins under a new name or, if every site is lost, becomes the survivor of
 * a recovery (./recover.ts), and does not start before that.
 */

import { join, resolve } from 'node:path';
import { LedgerError } from '../../audit/errors.js';
import { NO_WRITES, type LedgerWrites } from '../../audit/storage.js';
import { TILE_WIDTH, tilesWith } from '../../audit/tiles.js';
import { equalBytes, hexOf } from '../../base/bytes.js';
import { initialiseMemory } from '../../clock/memory-file.js';
import { writeFileAtomically } from '../../files/atomic-file.js';
import type { PublishedState } from '../../node/catch-up/published-state.js';
import type { LogBatch } from '../../raft/storage.js';
import { backupDamaged, packOf, requireValidGenesis } from '../../store/backup/files.js';
import { fileNameOf } from '../../store/backup/head.js';
import { layoutOf } from '../../store/directory-files.js';
import {
  promisifyCall,
  Backup,
  chooseEngine,
  createRestored,
  type DataDirectory,
  type RestoredOptions,
} from '../../store/index.js';
import type { Genesis } from '../../verify/genesis.js';
import { memberOf } from '../../verify/members/membership.js';
import { BackupError, verifyBackupState } from './source.js';
import { formatUpTo, type BackupOutput } from './index.js';
import { readConfig, type NodeConfig } from '../config/index.js';
import { readGenesis } from '../config/genesis-file.js';
import { compareExternalCheckpoints, readExternalCheckpoints } from './restore-checkpoints.js';

export interface RestoreOptions {
  readonly configFile: string;
  readonly from: string;
  /** Checkpoints, receipts and other backups that the restored log is compared with. */
  readonly checkpoints: readonly string[];
}

/** @throws ConfigError, StoreError, BackupError; no data directory is left behind */
export async function restore(options: RestoreOptions, output: BackupOutput): Promise<void> {
  const config = readConfig(options.configFile);
  const { genesisBytes, genesis: verified } = readGenesis(config);
  const { genesis } = verified;
  const { backup, state } = await openVerifiedBackup(resolve(options.from), genesisBytes, genesis);
  const isRecovery = needsRecovery(config, state);
  const external = await readExternalCheckpoints(options.checkpoints);
  const compared = await blameBackup(backup, compareExternalCheckpoints(external, state, isRecovery));
  const { engine } = await chooseEngine({ configured: config.storeEngine ?? undefined });
  const { dataDirectory: path, node: nodeId } = config;
  const place = { path, clusterId: genesis.clusterId, nodeId, engine, awaitsRecovery: isRecovery };
  await restoreInto(place, backup, state, output.progress);
  const { size, root } = state.ledger.head();
  output.say(
    `${path} holds ${size} records ${formatUpTo(state)} and ${backup.head.documents.length} documents`,
  );
  output.say(`from the genesis to the published root ${hexOf(root)} nothing is missing or changed`);
  for (const line of compared) output.say(line);
  const lacking = state.authority.register().documents.size - backup.head.documents.length;
  if (lacking > 0) output.warn(`the backup lacks ${lacking} documents; only other nodes can have them`);
  for (const line of isRecovery ? recoveryInstructions(config, state) : joinInstructions(config))
    output.say(line);
}

/** @throws StoreError, BackupError */
export async function openVerifiedBackup(
  path: string,
  genesisBytes: Uint8Array,
  genesis: Genesis,
): Promise<{ readonly backup: Backup; readonly state: PublishedState }> {
  const backup = await Backup.open(path);
  if (!equalBytes(backup.genesis, genesisBytes)) {
    requireValidGenesis(path, backup.genesis);
    throw new BackupError(
      'RESTORE_OTHER_CLUSTER',
      `${path} holds another genesis than that of ${genesis.clusterId}; name a backup of this cluster`,
    );
  }
  return { backup, state: verifyBackupState(backup, genesis) };
}

/** @throws StoreError; no data directory is left behind */
export function restoreInto(
  place: Omit<RestoredOptions, 'genesisBytes'>,
  backup: Backup,
  state: PublishedState,
  progress: BackupOutput['progress'],
): Promise<void> {
  return createRestored({ ...place, genesisBytes: backup.genesis }, async (directory) => {
    await blameBackup(backup, copyBackup(backup, state, directory, progress));
    // A node with a non-empty log would treat a missing clock memory file as lost, and wait for an operator.
    await initialiseMemory(join(layoutOf(place.path).clock, 'memory'));
  });
}

function needsRecovery({ node, join: joins }: NodeConfig, { authority }: PublishedState): boolean {
  const { current } = authority.membership();
  if (memberOf(current, node) !== undefined) return true;
  const isFormer = current.former.some(({ id }) => id === node);
  if (joins && !isFormer) return false;
  throw new BackupError(
    'RESTORE_NOT_A_MEMBER',
    `${node} ${isFormer ? 'has left the cluster' : 'is not a member'}; give a new member a name that was never used and "join: true", ` +
      `or, if every site is lost, restore as one of ${current.members.map(({ id }) => id).join(', ')}`,
  );
}

/** Reports data that does not match the tree as damage to the backup. */
async function blameBackup<T>({ path }: Backup, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    throw error.code === 'unreadable'
      ? error.cause
      : backupDamaged(path, '', `(${error.message.split(';')[0]})`);
  }
}

async function copyBackup(
  backup: Backup,
  state: PublishedState,
  directory: DataDirectory,
  progress: BackupOutput['progress'],
): Promise<void> {
  const { ledger, image } = state;
  const { kept, bodies, documents } = backup.head;
  const write = (writes: Partial<LedgerWrites>): Promise<void> =>
    promisifyCall((done) => directory.ledger.write({ ...NO_WRITES, ...writes }, done));
  // The state is written first, because its version decides whether bundles are compressed.
  await write(kept === null ? { image } : { image, kept });
  for (let index = 0; (index + 1) * TILE_WIDTH <= image.size; index++) {
    const leaves = await promisifyCall<readonly Uint8Array[]>((done) =>
      ledger.leaves(index * TILE_WIDTH, TILE_WIDTH, done),
    );
    const tiles = [];
    for (const tile of tilesWith(index))
      tiles.push({
        ...tile,
        hashes: await promisifyCall<Uint8Array>((done) => ledger.tile(tile.level, tile.index, done)),
      });
    await write({ bundles: [{ index, leaves }], tiles });
    progress((index + 1) * TILE_WIDTH, image.size);
  }
  for (let pack = 0; pack <= packOf(image.size); pack++) {
    const notes = await backup.checkpoints(pack);
    await write({ checkpoints: notes.filter(({ size }) => size < image.size), oldCheckpoints: true });
  }
  await write({ checkpoints: [{ size: image.size, note: state.checkpoint }] });
  for (const name of bodies)
    await write({ bodies: [{ ...name, bytes: await backup.contents('bodies', name) }] });
  await promisifyCall((done) => directory.ledger.sync(done));
  for (const name of documents) {
    const file = join(directory.directory.documents, fileNameOf(name));
    await writeFileAtomically(file, await backup.contents('documents', name));
  }
  await copyLog(state, directory);
}

/** Writes the Raft log with all entries committed and no vote cast. */
async function copyLog({ base, entries }: PublishedState, { log }: DataDirectory): Promise<void> {
  const persist = (batch: LogBatch): Promise<void> => promisifyCall((done) => log.persist(batch, done));
  const upToEntry = ({ index, term }: Pick<typeof base, 'index' | 'term'>) => ({
    term,
    vote: null,
    commit: index,
  });
  await promisifyCall((done) => log.load(done));
  if (base.index > 0) await persist({ hardState: upToEntry(base), restartAfter: base, entries: [] });
  await persist({ hardState: upToEntry(entries.at(-1) ?? base), entries });
}

const joinInstructions = ({ node }: NodeConfig): readonly string[] => [
  `${node} is a new member: add it to the cluster (taactl node replace, or add) and start it. It fetches what is newer from the others`,
];

function recoveryInstructions({ node }: NodeConfig, state: PublishedState): readonly string[] {
  const { quorum, distinctSites } = state.authority.membership().current;
  return [
    `${node} is the name of a member, so this directory starts only after a recovery. If another node still has its data, do not go on: ` +
      'empty this directory, and restore as a new member',
    `If every site has lost its data, go on with taad recover, which needs the log keys of ${quorum} members at ${distinctSites} sites. ` +
      `Every checkpoint of more than ${state.image.size} records is lost then, with the orders and certificates that it covers`,
  ];
}
