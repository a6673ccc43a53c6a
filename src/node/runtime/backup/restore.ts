/**
 * `taad restore`: creates a data directory from a backup, trusting only what the configured genesis proves. The restored node never resumes
 * as the original node, which may have voted and signed since the backup. It does not start until it either joins under a new name or, if
 * every site is lost, becomes the survivor of a recovery (./recover.ts).
 */

import { join, resolve } from 'node:path';
import { LedgerError } from '#audit/errors.js';
import { NO_WRITES, type LedgerWrites } from '#audit/storage.js';
import { decodeBundle, fullTiles, TILE_WIDTH, tilesWith } from '#audit/tiles.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { initialiseMemory } from '#clock/memory-file.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { PublishedState } from '../../core/catch-up/published-state.js';
import type { LogBatch } from '#raft/storage.js';
import { isArchive } from '../../store/archive/reader.js';
import { backupDamaged, MEND_BACKUP, packOf, readHeads } from '../../store/backup/files.js';
import { fileNameOf } from '../../store/backup/head.js';
import { layoutOf } from '../../store/directory-files.js';
import {
  promisifyCall,
  Backup,
  chooseEngine,
  createRestored,
  isBackup,
  type DataDirectory,
  type RestoredOptions,
} from '../../store/index.js';
import type { Genesis } from '#evidence/genesis.js';
import { memberOf } from '#evidence/members/membership.js';
import { WITHOUT_HISTORY } from '#platform/wire/missing-history.js';
import { BackupError, verifyBackupState } from './source.js';
import { formatUpTo, type BackupOutput } from './index.js';
import { readConfig, type NodeConfig } from '../config/index.js';
import { readGenesis } from '../config/genesis-file.js';
import { compareExternalCheckpoints, readExternalCheckpoints } from './restore-checkpoints.js';
import { absentFiles, firstHeadBundle, originOfHead, type SecondCopy } from './restore-head.js';
import { RestorePieces, type FurtherCopy } from './restore-pieces.js';
import { preparedBundles, restoreThreadsFor } from './restore-threads.js';
import { keysForRecovery } from './keys.js';

export interface RestoreOptions {
  readonly configFile: string;
  readonly from: string;
  /** Further backups and archives, from which damaged files are replaced. */
  readonly alsoFrom?: readonly string[];
  /** Checkpoints, receipts and other backups that the restored log is compared with. */
  readonly checkpoints: readonly string[];
  /** Leaves out the old records (./restore-head.ts). */
  readonly head?: { readonly secondCopy: SecondCopy; readonly acceptsRisk: boolean } | undefined;
}

async function openSources(options: RestoreOptions) {
  const config = readConfig(options.configFile);
  const { genesisBytes, genesis: verified } = readGenesis(config);
  const { genesis } = verified;
  const { backup, state } = await openVerifiedBackup(resolve(options.from), genesisBytes, genesis);
  const isRecovery = needsRecovery(config, state);
  const external = await readExternalCheckpoints(options.checkpoints);
  const further = await Promise.all((options.alsoFrom ?? []).map(openFurtherCopy));
  const pieces = new RestorePieces(backup, state, further);
  const firstBundle =
    options.head === undefined ? null : await firstHeadBundle(pieces, options.head.secondCopy, isRecovery);
  return { config, genesis, isRecovery, external, further, pieces, firstBundle };
}

/** The files that a restore of the head still needs, relative to the backup. With them, it may turn out to need more. */
export async function filesToFetch(options: RestoreOptions): Promise<readonly string[]> {
  const { pieces, firstBundle, external } = await openSources(options);
  return absentFiles(
    pieces,
    firstBundle ?? 0,
    external.map(({ size }) => size),
  );
}

/** @throws ConfigError, StoreError, BackupError; no data directory is left behind */
export async function restore(options: RestoreOptions, output: BackupOutput): Promise<void> {
  const { config, genesis, isRecovery, external, further, pieces, firstBundle } = await openSources(options);
  const { backup, state } = pieces;
  const leftOut = (firstBundle ?? 0) * TILE_WIDTH;
  if (leftOut > 0 && options.head?.acceptsRisk !== true) throw notAccepted(leftOut);
  const refusal = (): Error => notReplaced(pieces, firstBundle !== null);
  for (const { path, head } of further)
    if (head !== null && head.snapshot.size > state.snapshot.size)
      output.warn(
        `${path} holds ${head.snapshot.size - state.snapshot.size} more records, which are NOT restored; to restore them, name it with --from`,
      );
  if (await pieces.isHeadOutdated())
    output.warn(
      `the head of ${backup.path} is lost, and its copy may be of an earlier run; later records are NOT restored, so prefer another backup`,
    );
  const compared = await blameBackup(
    refusal,
    compareExternalCheckpoints(external, { ...state, ledger: pieces.ledger }, isRecovery),
  );
  const { engine } = await chooseEngine({ configured: config.storeEngine ?? undefined });
  const { dataDirectory: path, node: nodeId } = config;
  const place = { path, clusterId: genesis.clusterId, nodeId, engine, awaitsRecovery: isRecovery };
  // A node runs without a document, and fetches it if a peer has it.
  await buildDirectory(place, pieces, firstBundle, withDamageWarning(pieces, output), () => {
    if ([...pieces.missing].some((file) => !file.startsWith('documents/'))) throw refusal();
  });
  for (const [file, how] of pieces.replaced)
    output.warn(`${join(backup.path, file)} is missing or damaged; ${how}`);
  for (const file of pieces.missing)
    output.warn(
      `${join(backup.path, file)} is missing or damaged, and was NOT restored. ${NAME_FURTHER_COPIES}`,
    );
  const documents = backup.head.documents.length - pieces.missing.size;
  const { size, root } = state.ledger.head();
  output.say(
    `${path} holds ${leftOut === 0 ? '' : `the last ${size - leftOut} of `}${size} records ${formatUpTo(state)} and ${documents} documents`,
  );
  output.say(
    leftOut === 0
      ? `from the genesis to the published root ${hexOf(root)} no record is missing or changed`
      : `the state and the records from ${leftOut} on are proved against the published root ${hexOf(root)}\n` +
          `the first ${leftOut} records are NOT restored and NOT checked: begin to restore the whole backup at another site now, and add --history-later when you recover`,
  );
  for (const line of compared) output.say(line);
  const lacking = state.stateMachine.register().documents.size - documents;
  if (lacking > 0) output.warn(`the backup lacks ${lacking} documents; only other nodes can have them`);
  for (const line of isRecovery ? recoveryInstructions(config, state) : joinInstructions(config))
    output.say(line);
}

async function openFurtherCopy(name: string): Promise<FurtherCopy> {
  const path = resolve(name);
  if (isBackup(path) || isArchive(path)) return { path, head: (await readHeads(path)).head };
  throw new BackupError(
    'RESTORE_COPY_UNFIT',
    `${path} is neither a backup nor an archive, or this account may not enter it; correct --also-from`,
  );
}

const NAME_FURTHER_COPIES = 'Name a further backup or an archive with --also-from DIRECTORY';

const notReplaced = ({ backup, missing }: RestorePieces, isHead: boolean): Error =>
  backupDamaged(
    backup.path,
    '',
    `has no intact copy of ${[...missing].join(', ')}`,
    `${NAME_FURTHER_COPIES}, or ${isHead ? 'first fetch what --list-files prints' : 'restore from a newer backup'}`,
  );

const notAccepted = (leftOut: number): BackupError =>
  new BackupError(
    'RESTORE_NOT_ACCEPTED',
    `--head-only leaves the first ${leftOut} records unchecked. Until another site has restored them, ${WITHOUT_HISTORY}. ` +
      'One bundle of them that exists in no copy would deny every new token its Yes, for ever. ' +
      'To accept that risk, add --history-later; otherwise restore the whole backup',
  );

/** A restore takes hours, in which people can already fetch another copy, or stop TSAs that issue without the history. */
function withDamageWarning(
  { backup, missing }: RestorePieces,
  output: BackupOutput,
): BackupOutput['progress'] {
  let hasWarned = false;
  return (records, of) => {
    const [file] = missing;
    if (file !== undefined && !hasWarned) {
      hasWarned = true;
      output.warn(
        `${join(backup.path, file)} is missing or damaged, so this restore will fail; it goes on to name all such files. Get another copy ready for --also-from`,
      );
    }
    output.progress(records, of);
  };
}

/** @throws StoreError, BackupError */
export async function openVerifiedBackup(
  path: string,
  genesisBytes: Uint8Array,
  genesis: Genesis,
): Promise<{ readonly backup: Backup; readonly state: PublishedState }> {
  const backup = await Backup.open(path, { knownGenesis: genesisBytes });
  if (!equalBytes(backup.genesis, genesisBytes)) {
    throw new BackupError(
      'RESTORE_OTHER_CLUSTER',
      `${path} holds another genesis than that of ${genesis.clusterId}; name a backup of this cluster`,
    );
  }
  return { backup, state: verifyBackupState(backup, genesis) };
}

/** Restores only a backup without damage, as a drill must. @throws StoreError; no data directory is left behind */
export function restoreInto(
  place: Omit<RestoredOptions, 'genesisBytes'>,
  backup: Backup,
  state: PublishedState,
  progress: BackupOutput['progress'],
): Promise<void> {
  const pieces = new RestorePieces(backup, state);
  return buildDirectory(place, pieces, null, progress, () => {
    const damaged = [...pieces.missing, ...pieces.replaced.keys()];
    if (damaged.length > 0)
      throw backupDamaged(backup.path, '', `has lost ${damaged.join(', ')}`, MEND_BACKUP);
  });
}

/**
 * @param firstBundle null for the whole backup
 * @param requireEnough is called when every piece has been tried, so that one refusal names all that is missing
 */
function buildDirectory(
  place: Omit<RestoredOptions, 'genesisBytes'>,
  pieces: RestorePieces,
  firstBundle: number | null,
  progress: BackupOutput['progress'],
  requireEnough: () => void,
): Promise<void> {
  return createRestored({ ...place, genesisBytes: pieces.backup.genesis }, async (directory) => {
    await copyBackup(pieces, firstBundle, directory, progress);
    requireEnough();
    // A node with a non-empty log would treat a missing clock memory file as lost, and wait for an operator.
    await initialiseMemory(join(layoutOf(place.path).clock, 'memory'));
  });
}

function needsRecovery({ node, join: joins }: NodeConfig, { stateMachine }: PublishedState): boolean {
  const { current } = stateMachine.membership();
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
async function blameBackup<T>(refusal: () => Error, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof LedgerError)) throw error;
    throw error.code === 'unreadable' ? error.cause : refusal();
  }
}

async function copyBackup(
  pieces: RestorePieces,
  firstBundle: number | null,
  directory: DataDirectory,
  progress: BackupOutput['progress'],
): Promise<void> {
  const { backup, state } = pieces;
  const { snapshot } = state;
  const { kept, bodies, documents } = backup.head;
  const write = (writes: Partial<LedgerWrites>): Promise<void> =>
    promisifyCall((done) => directory.ledger.write({ ...NO_WRITES, ...writes }, done));
  // The state is written first, because its version decides whether bundles are compressed.
  await write(kept === null ? { snapshot } : { snapshot, kept });
  const first = firstBundle ?? 0;
  const end = fullTiles(snapshot.size, 0);
  if (first > 0) await write({ origin: originOfHead(state, first) });
  for await (const [index, prepared] of preparedBundles(
    backup.path,
    end,
    restoreThreadsFor(end - first),
    first,
  )) {
    const proved = prepared !== null && (await pieces.isRootOfTile(index, prepared.root)) ? prepared : null;
    const leaves = proved === null ? await pieces.bundle(index) : decodeBundle(proved.bundle);
    const tiles = [];
    for (const tile of tilesWith(index)) {
      const hashes =
        (tile.level === 0 ? proved?.hashes : null) ?? (await pieces.tile(tile.level, tile.index));
      if (hashes !== null) tiles.push({ ...tile, hashes });
    }
    if (leaves !== null) await write({ bundles: [{ index, leaves, compressed: proved?.compressed }], tiles });
    progress((index + 1) * TILE_WIDTH, snapshot.size);
  }
  for (let pack = 0; firstBundle === null && pack <= packOf(snapshot.size); pack++) {
    const notes = await pieces.checkpoints(pack);
    await write({ checkpoints: notes.filter(({ size }) => size < snapshot.size), oldCheckpoints: true });
  }
  await write({ checkpoints: [{ size: snapshot.size, note: state.checkpoint }] });
  for (const name of bodies) {
    const bytes = await pieces.contents('bodies', name);
    if (bytes !== null) await write({ bodies: [{ ...name, bytes }] });
  }
  await promisifyCall((done) => directory.ledger.sync(done));
  for (const name of documents) {
    const file = join(directory.directory.documents, fileNameOf(name));
    const bytes = await pieces.contents('documents', name);
    if (bytes !== null) await writeFileAtomically(file, bytes);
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
  return [
    `${node} is the name of a member, so this directory starts only after a recovery. If another node still has its data, do not go on: ` +
      'empty this directory, and restore as a new member',
    `If every site has lost its data, go on with taad recover, which needs ${keysForRecovery(state.stateMachine.membership().current)}. ` +
      `Every checkpoint of more than ${state.snapshot.size} records is lost then, with the orders and certificates that it covers`,
  ];
}
