/**
 * `taad backup`: copies a node's ledger, state and documents, up to its newest published checkpoint, into a directory. It runs as a separate
 * process that only reads the node's files, so it can neither slow nor crash the node. The node's votes and its witness file are not copied,
 * because no node may ever run on an old copy of them.
 */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { LedgerError } from '#audit/errors.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import type { PublishedState } from '../../core/catch-up/published-state.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { passphraseWeakness } from '#platform/pki/passphrase.js';
import { COPY_KEYS_AGAIN, keyDamageText, verifyKeyFiles } from '../../store/backup-key-files.js';
import {
  decodeLastRun,
  encodeLastRun,
  LAST_RUN_FILE,
  Recheck,
  skippedText,
  SMALL_LOG,
  type RecheckOptions,
} from '../../store/backup/recheck.js';
import { LedgerDamagedError } from '../../store/errors.js';
import { BackupWriter, RunningNode } from '../../store/index.js';
import { builtinLeapTable, taiFromDate } from '#base/time/leap-table.js';
import { NS_PER_S, taiNs, type TaiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { copyBodies, copyCheckpoints, copyDocuments, copyTree, type CopyRun } from './copy.js';
import {
  copyKeys,
  encryptKeyCopies,
  nodesWithKeys,
  removeRetiredKeys,
  tooFewCopiesWarning,
  type KeyCopies,
} from './keys.js';
import { withOutcome, type GoodRun } from './last-runs.js';
import { writeBackupMarker } from './records.js';
import { describeCopy, noteKeysInBackup, readSafeNote, type SafeNote } from './safe-note.js';
import { BackupError, verifyBackupState, withBackupSource } from './source.js';
import { proveStoredHistory } from './stored-history.js';
import { rememberMount, requireMounted } from './volumes.js';
import { readConfig, type NodeConfig } from '../config/index.js';
import { askCurrentSize } from './current-size.js';

/** A node that has a majority records clock comparisons far more often than this. */
const STALE_AFTER_NS = 3_600n * NS_PER_S;
const RECORD_TIMEOUT_MS = 10_000;
const MIB = 2 ** 20;

export interface BackupOptions extends RecheckOptions {
  readonly configFile: string;
  readonly to: string;
  /** Null if no keys are to be copied. */
  readonly keysPassphraseFile: string | null;
  /** URI of the node's log key on a spare token. */
  readonly spareLogKey?: string | undefined;
  /** How long to wait until the node has recorded the backup. It affects only the final message. */
  readonly recordTimeoutMs?: number;
  /** For a data directory that no node runs in. */
  readonly askCurrentSize?: typeof askCurrentSize;
}

/** Progress output for the user. */
export interface BackupOutput {
  readonly say: (line: string) => void;
  readonly warn: (line: string) => void;
  readonly progress: (records: number, of: number) => void;
}

/** "up to 2027-03-01T02:00:07Z" */
export const formatUpTo = ({ snapshot }: PublishedState): string =>
  `up to ${formatUtc(taiNs(snapshot.appliedTime), builtinLeapTable).replace(/\.\d+/, '')}`;

/** @throws ConfigError, StoreError, BackupError, and errors of key files */
export async function backUp(options: BackupOptions, output: BackupOutput): Promise<void> {
  const config = readConfig(options.configFile);
  await withOutcome(config.dataDirectory, 'local', () => writeBackup(config, options, output));
}

async function writeBackup(
  config: NodeConfig,
  options: BackupOptions,
  output: BackupOutput,
): Promise<GoodRun> {
  const { keysPassphraseFile, recordTimeoutMs = RECORD_TIMEOUT_MS, nowMs = Date.now() } = options;
  // The file may be a pipe, which can be read only once.
  const passphrase = keysPassphraseFile === null ? null : readPassphrase(keysPassphraseFile);
  // Open the keys first, so that an error shows before a run that may take an hour.
  const keys = passphrase && encryptKeyCopies(config, passphrase, options.spareLogKey);
  const copied = keys && { ...describeCopy(config.keys.directory, keys), hasLogKey: keys.has('log.key') };
  // Only a warning: a nightly job that has always used this passphrase must keep making backups.
  const weakness = passphrase && passphraseWeakness(passphrase);
  if (weakness !== null)
    output.warn(`the passphrase in ${keysPassphraseFile} is weak: ${weakness}; use a random one`);
  const safe = await readSafeNote(options.configFile, config.node);
  const { dataDirectory } = config;
  const path = resolve(options.to);
  requireMounted(dataDirectory, path);
  const { marker, damage, until, sharesVolume } = await RunningNode.withReader(dataDirectory, (node) => {
    const { genesis } = verifyGenesis(node.genesis, nodeVerifier);
    const place = { path, dataDirectory, genesis: node.genesis };
    return BackupWriter.withWriter(place, async (writer) => {
      await rememberMount(dataDirectory, path);
      const last = decodeLastRun(await writer.read(LAST_RUN_FILE), () => ({}));
      const isUsable =
        options.full !== true && last !== null && last.size <= (writer.before?.snapshot.size ?? 0);
      const recheck = new Recheck(writer.path, isUsable ? last : null, nowMs);
      const currentSize = await (options.askCurrentSize ?? askCurrentSize)(dataDirectory);
      return withBackupSource(node, genesis, currentSize, (source) =>
        proveStoredHistory(writer, source.state.ledger)
          .then((stored) =>
            run({ node, genesis, source, writer, recheck, stored, nowMs, keys, safe, tell: output }),
          )
          .catch(rethrowAsLedgerDamage),
      );
    });
  });
  if (copied !== null) await noteKeysInBackup(dataDirectory, { node: config.node, ...copied });
  output.say(await awaitRecord(marker, recordTimeoutMs));
  if (damage !== null)
    throw new BackupError(
      'BACKUP_NODE_DAMAGED',
      `the backup is sound, but the ledger of this node is not (${damage.message.split(';')[0]}); check the volume of ${dataDirectory}, and keep this backup until the node is repaired`,
    );
  const sharing = `${path} is on the volume of the node, so one disk failure destroys both; mount another volume there`;
  return { until, sharing: sharesVolume ? sharing : undefined };
}

interface BackupRun extends CopyRun {
  readonly node: RunningNode;
  readonly nowMs: number;
  readonly keys: KeyCopies | null;
  readonly safe: SafeNote | null;
  readonly tell: BackupOutput;
}

interface BackupResult {
  readonly until: TaiNs;
  readonly sharesVolume: boolean;
  /** The file that asks the node to record the backup; null if the state machine version has no such record. */
  readonly marker: string | null;
  /** Damage of the node's ledger that did not harm the backup. */
  readonly damage: LedgerError | null;
}

async function run(context: BackupRun): Promise<BackupResult> {
  const { node, genesis, source, writer, keys, tell } = context;
  const { state } = source;
  const { checkpoint, snapshot, entries, ledger, stateMachine } = state;
  const { nodeId } = node.identity;
  await writer.begin(node.genesis);
  const damage = await copyTree(context, (records) => tell.progress(records, snapshot.size));
  await copyCheckpoints(context);
  const { bodies, lost } = await copyBodies(context);
  const { documents, lacking } = await copyDocuments(context, node.directory.documents);
  if (keys !== null) await copyKeys(writer, nodeId, keys);
  const head = { node: nodeId, checkpoint, snapshot, kept: source.kept, entries, bodies, documents };
  const { bytes, removed } = await writer.finish(head, (backup) => verifyBackupState(backup, genesis));
  if (snapshot.size > SMALL_LOG)
    writer.write(LAST_RUN_FILE, encodeLastRun({ timeMs: context.nowMs, size: snapshot.size }));
  const retired = await removeRetiredKeys(writer, stateMachine);
  const withKeys = await nodesWithKeys(writer.path);
  const copied = context.safe?.hasLogKey === true ? [...withKeys, nodeId] : withKeys;
  for (const warning of warnings(context, retired, copied, lost.length)) tell.warn(warning);
  if (lacking.length > 0) throw incomplete(writer.path, nodeId, lacking);
  const keyFiles = await verifyKeyFiles(writer.path);
  const keyDamage = keyDamageText(writer.path, keyFiles);
  if (keyDamage !== null)
    throw new BackupError('BACKUP_KEYS_DAMAGED', `${writer.path} has all records, but ${keyDamage}`);
  const unverified = keyFiles.unverified.join(', ');
  if (unverified !== '')
    tell.warn(`${unverified} has no checksums, and was NOT verified; ${COPY_KEYS_AGAIN}`);
  const { files, bytes: written } = writer.written;
  tell.say(
    `${writer.path} holds ${snapshot.size} records ${formatUpTo(state)} and ${documents.length} documents`,
  );
  tell.say(
    `${files} files (${(written / MIB).toFixed(1)} MiB) written, ${removed} erased ones removed; ` +
      checkedText(context, unverified),
  );
  if (keys !== null && !withKeys.includes(nodeId))
    tell.warn(
      `the log key of ${nodeId} is on a token and was NOT copied; name a spare token with --spare-log-key URI`,
    );
  else if (keys !== null)
    tell.say(`keys/${nodeId} in it holds the keys of this node; keep the passphrase elsewhere`);
  const { sharesVolume } = writer;
  const until = taiNs(snapshot.appliedTime);
  if (!hasFeature(stateMachine.stateMachineVersion(), 'backupRecords'))
    return { marker: null, damage, until, sharesVolume };
  const marker = await writeBackupMarker(node.directory.path, {
    ...ledger.head(),
    until,
    documents: documents.length,
    head: sha256(bytes),
    // The safe is reported once, because no later run sees its medium.
    keys: (stateMachine.backups().get(nodeId)?.keysCopied === true ? withKeys : copied).includes(nodeId),
    sharesVolume: hasFeature(stateMachine.stateMachineVersion(), 'safeguards') ? sharesVolume : undefined,
  });
  return { marker, damage, until, sharesVolume };
}

function checkedText({ recheck, source }: BackupRun, unverified: string): string {
  const { size, root } = source.state.ledger.head();
  const verified = `read back, and verified against the published root ${hexOf(root)}`;
  if (recheck.isFull) return `all of it${unverified === '' ? '' : ` except ${unverified}`} was ${verified}`;
  return `${size - recheck.skippedRecords} records were ${verified}; ${skippedText(recheck.skippedRecords)}`;
}

function warnings(
  { source: { state, isCurrent }, writer, node, recheck }: BackupRun,
  retired: readonly string[],
  withKeys: readonly string[],
  lostBodies: number,
): readonly string[] {
  const { stateMachine, snapshot } = state;
  const { mended, path, sharesVolume } = writer;
  const onRecord = [...stateMachine.backups()].flatMap(([name, { keysCopied }]) =>
    keysCopied ? [name] : [],
  );
  const tooFew = tooFewCopiesWarning(stateMachine.membership().current, [...withKeys, ...onRecord]);
  const isStale = taiFromDate(Date.now()) - snapshot.appliedTime > STALE_AFTER_NS;
  const lag = isStale
    ? 'has no published records of the last hour'
    : !isCurrent && 'cannot prove that it is current, so the backup may lack the newest orders';
  return [
    mended.length > 0 &&
      `${mended.length} files were damaged, and were written again (${mended.slice(0, 3).join(', ')}); check the volume of ${path}${recheck.isFull ? '' : ', and run this again with --full'}`,
    lostBodies > 0 &&
      `${node.identity.nodeId} lacks ${lostBodies} detached bodies that no published order has erased; the backup keeps them. Check the node with taactl audit verify`,
    sharesVolume && `${path} is on the volume of the node; copy it to another one, at another site`,
    lag !== false && `${node.identity.nodeId} ${lag}; is it stopped, or cut off from the others?`,
    retired.length > 0 &&
      `removed, because they may not be used any more: ${retired.join(', ')}; destroy their other copies, and copy their successors with --keys-passphrase-file FILE`,
    tooFew !== null &&
      (hasFeature(stateMachine.stateMachineVersion(), 'backupRecords')
        ? tooFew
        : `${tooFew}; copies at other sites are known from version ${firstVersionWith.backupRecords} of the state machine on`),
  ].filter((warning) => typeof warning === 'string');
}

const incomplete = (path: string, node: string, lacking: readonly string[]): BackupError =>
  new BackupError(
    'BACKUP_INCOMPLETE',
    `${path} has all records, but lacks ${lacking.length} documents that ${node} has not got whole (${lacking.slice(0, 3).join(', ')}); ` +
      'taactl document get HASH makes a node fetch a damaged one again. Then run this again',
  );

/** A ledger error at this point concerns the node's tree, not the backup's. */
function rethrowAsLedgerDamage(error: unknown): never {
  throw error instanceof LedgerError
    ? new LedgerDamagedError(error.message.split(';')[0] ?? '', error)
    : error;
}

async function awaitRecord(waiting: string | null, timeoutMs: number): Promise<string> {
  if (waiting === null)
    return `backups are put on record from version ${firstVersionWith.backupRecords} of the state machine on`;
  const end = performance.now() + timeoutMs;
  while (existsSync(waiting) && performance.now() < end) await delay(100);
  return existsSync(waiting)
    ? 'the node puts this backup on record when it runs and has a majority'
    : 'the node has put this backup on record';
}
