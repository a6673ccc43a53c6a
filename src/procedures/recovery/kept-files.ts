/** Sorts the files that people have kept of the lost period, and reads the reports from those that verify. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { bodyOf } from '../../auditor/evidence/doubts-from-log.js';
import { ProofError, proveLeaf } from '../../auditor/evidence/leaf-proof.js';
import { isStoredLog, withDirectoryLog, type StoredLog } from '../../auditor/offline/log.js';
import { commonOf, fieldsOf, recordAs } from '../../state-machine/records/index.js';
import { equalBytes } from '../../base/bytes.js';
import { orNull } from '../../base/cbor-reader.js';
import { nodeVerifier, sha256 } from '../../base/crypto.js';
import { usageError } from '../../client/errors.js';
import type { LogReader } from '../../client/log-reader.js';
import { readFileOf } from '../../operator/trust.js';
import { trustOfGenesis } from '../../verify/certificate/bundle.js';
import { instantIn } from '../../verify/doubts/record-fields.js';
import type { Doubt } from '../../verify/doubts/doubt.js';
import { decodeDoubtsFile, verifyDoubts } from '../../verify/doubts/file.js';
import { decodeDoubtLists, readDoubtRootRecord } from '../../verify/doubts/lists.js';
import type { Genesis } from '../../verify/genesis.js';
import { recordOf } from '../../verify/log/audit-records.js';
import { decodeReceipt } from '../../verify/log/receipt.js';
import { decodeBracket } from '../../verify/moment/bracket.js';
import type { KeyReport } from './lost-reports.js';

type Log = Pick<LogReader, 'size' | 'leaves'>;

/** Files and directories that people have kept, and the genesis by which they are verified. */
export interface KeptFiles {
  readonly paths: readonly string[];
  readonly genesis: Genesis;
}

export interface KeptEvidence {
  /** The paths of receipts, which are not verified yet. */
  readonly receipts: string[];
  readonly doubts: Doubt[];
  readonly keys: (KeyReport & { readonly spki: Uint8Array })[];
  /** Other lost records that may restrict somebody. People must look at them. */
  readonly restrictions: { readonly file: string; readonly leaf: number; readonly type: string }[];
  readonly unused: { readonly file: string; readonly why: string }[];
}

const restrictingTypes: readonly string[] = [
  'stopOrder',
  'credential',
  'person',
  'rootDistrusted',
  'serviceSuspended',
  'serviceTerminated',
];

/** @param log of the recovered cluster @throws CliError usage for a path that does not exist, or an empty directory */
export async function readKeptFiles(log: Log, kept: KeptFiles | null): Promise<KeptEvidence> {
  const evidence: KeptEvidence = { receipts: [], doubts: [], keys: [], restrictions: [], unused: [] };
  if (kept === null) return evidence;
  for (const path of kept.paths) {
    if (!existsSync(path)) throw usageError(`--receipts: ${path} does not exist`);
    const files = filesAt(path);
    if (files.length === 0) throw usageError(`--receipts: there is no file below ${path}`);
    for (const file of files) {
      // One damaged file must not hide what the others show.
      await readKeptFile(file, log, kept.genesis, evidence).catch((error: unknown) => {
        if (!(error instanceof Error) || !('code' in error)) throw error;
        evidence.unused.push({ file, why: error.message });
      });
    }
  }
  return evidence;
}

const isDirectory = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
const isReceiptName = (name: string): boolean => /\.receipt$/i.test(name);

/** What a TSA's store holds beside its receipts. People copy whole stores, and these files would bury the findings. */
const OTHER_FILE_OF_STORE =
  /(^|[\\/])(LOCK|MEMBERS|NOTICES|STOP|FAULTS|CONTRADICTED|conflict\.json|tls-renewed\.crt|expired-tokens\.csv|tokens[\\/]\d+\.v1|reports[\\/][\d-]+\.cbor|failures[\\/][\d\\/]+\.jsonl)$/;

/** An archive, a backup or a data directory counts as one file. */
function filesAt(path: string): readonly string[] {
  if (!isDirectory(path) || isStoredLog(path)) return [path];
  // macOS puts a file that begins with "._" beside each one that it copies to a foreign disk. A running TSA is about to rename its
  // files that end in ".new".
  const names = readdirSync(path).filter((name) => !name.startsWith('.') && !name.endsWith('.receipt.new'));
  return names.sort().flatMap((name) => filesAt(join(path, name)));
}

async function readKeptFile(file: string, log: Log, genesis: Genesis, evidence: KeptEvidence): Promise<void> {
  if (isDirectory(file))
    return withDirectoryLog(file, (copy) => readLostRecords(file, copy, log, genesis, evidence));
  const bytes = isReceiptName(file) ? null : readFileOf('--receipts', file);
  if (bytes === null || orNull(() => decodeReceipt(bytes)) !== null) {
    evidence.receipts.push(file);
    return;
  }
  const doubtsFile = orNull(() => decodeBracket(bytes))?.doubts ?? bytes;
  const root = orNull(() => decodeDoubtsFile(doubtsFile))?.record;
  if (root === undefined && OTHER_FILE_OF_STORE.test(file)) return;
  if (root === undefined) throw usageError('it is not a receipt, a doubts file or a bracket with a doubt');
  const verified = verifyDoubts(doubtsFile, trustOfGenesis(genesis), nodeVerifier);
  if (!verified.ok) throw new ProofError(`it does not verify: ${verified.message}`);
  const isLost = root.index >= (await log.size()) || !equalBytes(await leafAt(log, root.index), root.leaf);
  if (isLost) evidence.doubts.push(...verified.doubts);
}

/** Reads only the records that the cluster lacks, and proves each one that it uses under the cluster's genesis. */
export async function readLostRecords(
  file: string,
  copy: Log & Pick<StoredLog, 'published' | 'checkpoint' | 'inclusionProof' | 'body'>,
  log: Log,
  genesis: Genesis,
  evidence: KeptEvidence,
): Promise<void> {
  const proven = async (index: number): Promise<Uint8Array> => (await proveLeaf(copy, index, genesis)).leaf;
  await proven(Math.max(0, copy.published - 1));
  const first = await firstDifference(copy, log, Math.min(copy.published, await log.size()));
  if (first === copy.published) throw usageError('it holds no record that the cluster has lost');
  let lastRoot: number | null = null;
  for await (const { index, leaf } of copy.leaves(first, copy.published)) {
    const record = recordOf(leaf);
    const { type = '' } = commonOf(record);
    if (type === 'doubtRoot') lastRoot = index;
    if (type === 'keyCompromised' || recordAs('credential', record)?.change === 'compromised')
      evidence.keys.push(...keyReportIn(await proven(index)));
    else if (restrictingTypes.includes(type)) evidence.restrictions.push({ file, leaf: index, type });
  }
  const root = lastRoot === null ? null : readDoubtRootRecord(await proven(lastRoot));
  if (root !== null) evidence.doubts.push(...decodeDoubtLists(await bodyOf(copy, root.lists)).doubts);
}

export function keyReportIn(leaf: Uint8Array): KeptEvidence['keys'] {
  const record = recordOf(leaf) ?? new Map<string, never>();
  const { spki } = fieldsOf('keyCompromised', record);
  return spki === undefined ? [] : [{ spki, key: sha256(spki), since: instantIn(record, 'since') }];
}

/** Every record has random bytes, so two histories never agree again once they differ. */
async function firstDifference(a: Log, b: Log, size: number): Promise<number> {
  let [low, high] = [0, size];
  while (low < high) {
    const middle = Math.floor((low + high) / 2);
    if (equalBytes(await leafAt(a, middle), await leafAt(b, middle))) low = middle + 1;
    else high = middle;
  }
  return low;
}

async function leafAt(log: Log, index: number): Promise<Uint8Array> {
  for await (const { leaf } of log.leaves(index, index + 1)) return leaf;
  throw new ProofError(`leaf ${index} cannot be read`);
}
