/** The restore drill: does all that `taad restore` does, into a temporary directory on which no node is ever started. */

import { join, resolve } from 'node:path';
import { DirectoryAuditor } from '../../auditor/offline/auditor.js';
import { withScratch } from '../../auditor/offline/scratch.js';
import { throttleProgress, type Progress } from '../../auditor/progress.js';
import { readStateFile, type StateFile } from '../../auditor/state/file.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { allowsRecovery } from '#node/runtime/backup/keys.js';
import { formatUpTo } from '#node/runtime/backup/index.js';
import { openVerifiedBackup, restoreInto } from '#node/runtime/backup/restore.js';
import { readLogKey } from '../../operator/recovery-file.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import type { SynchronousSigner } from '#platform/pki/signer.js';
import { spellingOfSafe } from '../../installer/safe/passphrase.js';
import { trySafe } from '../../installer/safe/trial.js';
import { keyDamageText, verifyKeyFiles } from '#node/store/backup-key-files.js';
import { chooseEngine, isBackup, type Backup } from '#node/store/index.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { verifyGenesis, type VerifiedGenesis } from '#evidence/genesis.js';
import type { Membership } from '#evidence/members/membership.js';
import { verifyConsistency } from '#evidence/log/merkle.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { usageError } from '../../cluster-client/errors.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import { drillFailed, stopwatch, type Drill, type DrillContext } from './entry.js';

export interface RestoreDrillOptions {
  readonly from: string;
  /** Directories with `log.key`. */
  readonly keys: readonly string[];
  /** Folders that `taad up` or `taad fill-safe` wrote. */
  readonly safes?: readonly string[] | undefined;
  /** One file for all key directories and safes, or one for each, those of the key directories first. */
  readonly passphraseFiles: readonly string[];
  /** The file of `taactl audit verify --state`. */
  readonly stateFile?: string | undefined;
  readonly onProgress?: (progress: Progress, what: string) => void;
}

type State = Awaited<ReturnType<typeof openVerifiedBackup>>['state'];

export async function restoreDrill(
  { connection }: ClusterAccess,
  given: RestoreDrillOptions,
): Promise<Drill> {
  const { from, keys, safes = [], passphraseFiles } = given;
  if (!isBackup(from)) throw usageError(`--from: ${from} is not a backup, or this account may not enter it`);
  if (passphraseFiles.length > 1 && passphraseFiles.length !== keys.length + safes.length)
    throw usageError('give one --keys-passphrase-file for all --keys and --safe, or one for each');
  if (safes.length > 0 && passphraseFiles.length === 0)
    throw usageError('--safe needs --keys-passphrase-file');
  const genesisBytes = (await connection.call('GetGenesis', {})).value.genesis;
  const genesis = verifyGenesis(genesisBytes, nodeVerifier);
  const verified = given.stateFile === undefined ? undefined : readStateFile(given.stateFile, genesis.hash);
  const hold = async (context: DrillContext): Promise<void> => {
    const { backup, state } = await openVerifiedBackup(resolve(from), genesisBytes, genesis.genesis);
    const { size, root } = state.ledger.head();
    context.note(
      `the backup of ${backup.head.node} holds ${size} records ${formatUpTo(state)}, root ${hexOf(root)}`,
    );
    await requirePrefixOfLog(context, state);
    await requireSoundKeyFiles(context, backup);
    tryKeys(
      context,
      state.stateMachine.membership().current,
      await openLogKeys(context, state, genesis, given),
    );
    await restoreAndVerify(context, backup, state, genesis, verified, given.onProgress);
  };
  return { kind: 'drill-restore', title: 'Restore from a backup', sites: [], hold };
}

async function requirePrefixOfLog({ connection, note }: DrillContext, { ledger }: State): Promise<void> {
  const { size, root } = ledger.head();
  const reader = openLog(connection);
  const newest = readCheckpoint((await reader.checkpoint()).note)?.checkpoint;
  const isPrefix =
    newest !== undefined &&
    newest.size >= size &&
    verifyConsistency(size, newest.size, await reader.consistencyProof(size, newest.size), root, newest.root);
  if (!isPrefix) throw drillFailed('the log of the cluster does not continue this backup; make a new one');
  note(`the cluster continues it; the loss of every site would now cost ${newest.size - size} records`);
}

async function requireSoundKeyFiles({ note }: DrillContext, { path }: Backup): Promise<void> {
  const keyFiles = await verifyKeyFiles(path);
  const damage = keyDamageText(path, keyFiles);
  if (damage !== null) throw drillFailed(`the backup is damaged: ${damage}`);
  for (const directory of keyFiles.unverified)
    note(`${directory} has no checksums: a damaged key there cannot be told from a wrong passphrase`);
}

type LogKeys = readonly (readonly [directory: string, key: SynchronousSigner])[];

async function openLogKeys(
  { note }: DrillContext,
  { stateMachine }: State,
  genesis: VerifiedGenesis,
  { keys, safes = [], passphraseFiles }: RestoreDrillOptions,
): Promise<LogKeys> {
  const passphraseFileAt = (at: number): string | null => passphraseFiles[at] ?? passphraseFiles[0] ?? null;
  const opened = keys.map(
    (directory, at) => [directory, readLogKey(directory, passphraseFileAt(at))] as const,
  );
  for (const [at, folder] of safes.entries()) {
    const passphrase = spellingOfSafe(folder, readPassphrase(passphraseFileAt(keys.length + at) ?? ''));
    const { logKey, summary } = await withScratch('taa-drill-', (scratch) =>
      trySafe({ folder, passphrase, genesis, scratch, isRetired: (spki) => stateMachine.isKeyRetired(spki) }),
    );
    note(summary);
    opened.push([folder, logKey]);
  }
  return opened;
}

/** Has the log keys sign a test message, which is not a recovery and authorises nothing. */
function tryKeys({ note }: DrillContext, membership: Membership, keys: LogKeys): void {
  if (keys.length === 0) {
    note('the copies of the log keys, which a recovery needs, were NOT tried');
    return;
  }
  const message = bytesOf('taa drill v1');
  const holders = keys.map(([directory, key]) => {
    const signature = key.signNow(message);
    const member = membership.members.find(({ logKey }) =>
      nodeVerifier.verify('ed25519', ed25519Spki(logKey), message, signature),
    );
    if (member === undefined) throw drillFailed(`${directory} holds the log key of no member in the backup`);
    return member.id;
  });
  const names = holders.join(', ');
  const { quorum, distinctSites } = membership;
  if (!allowsRecovery(membership, holders))
    throw drillFailed(
      `a recovery needs the log keys of ${quorum} voters at ${distinctSites} sites, not only of ${names}`,
    );
  note(`the log keys of ${names} were opened and sign; they would allow a recovery`);
}

/**
 * Every record is hashed against the published root on its way into the directory, and every stored value is read back.
 * @param verified spares the signatures and rules of the records that it covers, if the restored tree contains theirs
 */
export async function restoreAndVerify(
  { note }: Pick<DrillContext, 'note'>,
  backup: Backup,
  state: State,
  genesis: VerifiedGenesis,
  verified?: StateFile,
  onProgress?: RestoreDrillOptions['onProgress'],
): Promise<void> {
  const lacking = state.stateMachine.register().documents.size - backup.head.documents.length;
  if (lacking > 0) throw drillFailed(`the backup lacks ${lacking} documents`);
  // The verification would take a backup that is merely older for a log that was rolled back.
  const covered =
    verified?.saved == null ? 0 : (readCheckpoint(verified.saved.checkpoint)?.checkpoint.size ?? 0);
  const isAhead = covered > state.snapshot.size;
  if (isAhead)
    note(`the state file is not used, because it covers ${covered} records, more than this backup`);
  const { engine } = await chooseEngine({});
  await withScratch('taa-drill-', async (scratch) => {
    const path = join(scratch, 'data');
    const took = stopwatch();
    const { clusterId } = genesis.genesis;
    const place = { path, clusterId, nodeId: backup.head.node, engine, awaitsRecovery: true };
    await restoreInto(
      place,
      backup,
      state,
      throttleProgress((progress) => onProgress?.(progress, 'leaves restored')),
    );
    note(`restored in ${took()}, with ${backup.head.documents.length} documents`);
    const auditor = new DirectoryAuditor((progress) => onProgress?.(progress, 'leaves verified'));
    const {
      verdict,
      findings,
      records,
      state: resumed,
    } = await auditor
      .audit({ path, genesis, state: isAhead ? undefined : verified, readsAll: true })
      .finally(() => auditor.close());
    const [first] = findings;
    if (first !== undefined)
      throw drillFailed(
        `the restored directory is ${verdict}: ${first.code}, ${first.where}: ${first.detail}`,
      );
    note(
      `the restored directory is intact: ${records.records} records, ${records.certificates} certificates verified`,
    );
    if (resumed === undefined) return;
    note(
      resumed.skipped === 0
        ? 'nothing was skipped, because the state file was new or of another version of this program'
        : `every record was hashed; signatures and rules of the first ${resumed.skipped} were verified earlier under the same root`,
    );
    if (resumed.saveError !== null) note(`the state file was NOT saved: ${resumed.saveError}`);
  });
}
