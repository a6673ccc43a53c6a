/** Sorts the evidence files that people have kept from the period that a recovery lost, and reads the fault reports from the files that verify. */

import { existsSync, readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { bodyOf } from '../../auditor/evidence/doubts-from-log.js';
import { ProofError, proveLeaf } from '../../auditor/evidence/leaf-proof.js';
import { isStoredLog, withDirectoryLog } from '../../auditor/offline/log.js';
import type { ProgressCallback } from '../../auditor/progress.js';
import { commonOf, fieldsOf, recordAs } from '#state-machine/records/index.js';
import { equalBytes } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { isSystemFolder } from '#base/system-folders.js';
import { usageError } from '../../cluster-client/errors.js';
import type { Log, IndexedLeaf } from '../../cluster-client/log/log.js';
import { readFileOf } from '../../operator/trust.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { decodeEvidenceFile } from '#evidence/coverage/file.js';
import { instantIn } from '#evidence/doubts/record-fields.js';
import type { Doubt } from '#evidence/doubts/doubt.js';
import { decodeDoubtsFile, verifyDoubts } from '#evidence/doubts/file.js';
import { decodeDoubtLists, readDoubtRootRecord } from '#evidence/doubts/lists.js';
import type { Genesis } from '#evidence/genesis.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeReceipt } from '#evidence/log/receipt.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { KeyReport } from './lost-reports.js';

/** Files and directories that people have kept, and the genesis by which they are verified. */
export interface KeptFiles {
  readonly paths: readonly string[];
  readonly genesis: Genesis;
  /** Begins a step that can take long: one year of a TSA's store has half a million receipts. */
  readonly progressOf?: ((what: string) => ProgressCallback) | undefined;
}

export interface KeptEvidence {
  /** The paths of receipts, which are not verified yet. */
  readonly receipts: string[];
  /** The paths of the files in which TSAs store a stop. */
  readonly stops: string[];
  readonly doubts: Doubt[];
  readonly keys: (KeyReport & { readonly spki: Uint8Array })[];
  /** Other lost records that may restrict somebody. People must look at them. */
  readonly restrictions: {
    readonly file: string;
    readonly leaf: number;
    readonly type: string;
    readonly about: string | null;
  }[];
  readonly unused: { readonly file: string; readonly why: string }[];
  /** Files that may show a lost restriction, and that need old records to tell. They block the release. */
  readonly uncompared: { readonly file: string; readonly why: string }[];
  /** The file that each of the doubts comes from. */
  readonly fileOf: Map<Doubt, string>;
}

export const noEvidence = (): KeptEvidence => ({
  receipts: [],
  stops: [],
  doubts: [],
  keys: [],
  restrictions: [],
  unused: [],
  uncompared: [],
  fileOf: new Map(),
});

/** The cluster does not give a record with which a kept file must be compared. That says nothing against the file. */
export class UncomparedError extends Error {
  override readonly name = 'UncomparedError';

  constructor(index: number, options?: ErrorOptions) {
    super(`it must be compared with record ${index}, which no node can give now`, options);
  }
}

/** For `catch`: notes a file whose comparison has failed for want of a record. */
export const noteUncompared =
  ({ uncompared }: KeptEvidence, file: string) =>
  (error: unknown): null => {
    if (!(error instanceof UncomparedError)) throw error;
    uncompared.push({ file, why: error.message });
    return null;
  };

const restrictingTypes: readonly string[] = [
  'stopOrder',
  'credential',
  'person',
  'rootDistrusted',
  'serviceSuspended',
  'serviceTerminated',
];

/** @throws CliError usage for a path that does not exist, or an empty directory */
export async function readKeptFiles(cluster: Log, kept: KeptFiles | null): Promise<KeptEvidence> {
  const evidence = noEvidence();
  if (kept === null) return evidence;
  const log = comparing(await cluster.size(), cluster);
  for (const path of kept.paths) {
    if (!existsSync(path)) throw usageError(`--receipts: ${path} does not exist`);
    const files = filesAt(path, (folder) => evidence.unused.push({ file: folder, why: SYSTEM_FOLDER }));
    if (files.length === 0) throw usageError(`--receipts: there is no file below ${path}`);
    const progress = kept.progressOf?.('files read');
    for (const [done, file] of files.entries()) {
      progress?.(done, files.length);
      const before = evidence.doubts.length;
      // One damaged file must not hide what the others show.
      await readKeptFile(file, log, kept, evidence).catch((error: unknown) => {
        if (error instanceof UncomparedError) evidence.uncompared.push({ file, why: error.message });
        else if (error instanceof Error && 'code' in error)
          evidence.unused.push({ file, why: error.message });
        else throw error;
      });
      for (const doubt of evidence.doubts.slice(before)) evidence.fileOf.set(doubt, file);
    }
  }
  return evidence;
}

/** The cluster's log, whose failures must never be taken for faults of a file. */
export const comparing = (size: number, cluster: Log): Log => ({
  ...cluster,
  size: () => Promise.resolve(size),
  async *leaves(start, end) {
    try {
      yield* cluster.leaves(start, end);
    } catch (cause) {
      throw cause instanceof RpcError ? new UncomparedError(start, { cause }) : cause;
    }
  },
});

/** @throws UncomparedError */
export const holdsLeaf = async (log: Log, { index, leaf }: IndexedLeaf): Promise<boolean> =>
  index < (await log.size()) && equalBytes(await leafAt(log, index), leaf);

const isDirectory = (path: string): boolean =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true;
const isReceiptName = (name: string): boolean => /\.receipt$/i.test(name);

/** What a TSA's store holds beside its receipts. People copy whole stores, and these files would bury the findings. */
const OTHER_FILE_OF_STORE =
  /(^|[\\/])(LOCK|MEMBERS|NOTICES|FAULTS|CONTRADICTED|conflict\.json|tls-renewed\.crt|expired-tokens\.csv|tokens[\\/]\d+\.v1|proven[\\/](BEGIN|\d+\.v1)|unchecked-tokens[\\/]\d+\.csv|reports[\\/][\d-]+\.cbor|failures[\\/][\d\\/]+\.jsonl)$/;

const SYSTEM_FOLDER = 'it is a system folder or a recycle bin, which is read only if it is named';

/** An archive, a backup or a data directory counts as one file. @param onSkipped hears of each system folder below the path */
function filesAt(path: string, onSkipped: (folder: string) => void): readonly string[] {
  if (!isDirectory(path) || isStoredLog(path)) return [path];
  // macOS puts a file that begins with "._" beside each one that it copies to a foreign disk. A running TSA is about to rename its
  // files that end in ".new".
  const names = readdirSync(path).filter((name) => !name.startsWith('.') && !name.endsWith('.receipt.new'));
  const files: (readonly string[])[] = [];
  for (const name of names.sort()) {
    if (isSystemFolder(name)) onSkipped(join(path, name));
    else files.push(filesAt(join(path, name), onSkipped));
  }
  return files.flat();
}

async function readKeptFile(
  file: string,
  log: Log,
  { genesis, progressOf }: KeptFiles,
  evidence: KeptEvidence,
): Promise<void> {
  if (isDirectory(file))
    return withDirectoryLog(file, (copy) =>
      readLostRecords(file, copy, log, { genesis, progressOf }, evidence),
    );
  if (basename(file) === 'STOP') {
    evidence.stops.push(file);
    return;
  }
  const bytes = isReceiptName(file) ? null : readFileOf('--receipts', file);
  if (bytes === null || orNull(() => decodeReceipt(bytes)) !== null) {
    evidence.receipts.push(file);
    return;
  }
  for (const doubtsFile of doubtsFilesIn(bytes)) {
    const root = orNull(() => decodeDoubtsFile(doubtsFile))?.record;
    if (root === undefined && OTHER_FILE_OF_STORE.test(file)) return;
    if (root === undefined)
      throw usageError('it is not a receipt, a doubts file, an evidence file or a bracket with a doubt');
    const verified = verifyDoubts(doubtsFile, trustOfGenesis(genesis), nodeVerifier);
    if (!verified.ok) throw new ProofError(`it does not verify: ${verified.message}`);
    if (!(await holdsLeaf(log, root))) evidence.doubts.push(...verified.doubts);
  }
}

const doubtsFilesIn = (bytes: Uint8Array): readonly Uint8Array[] =>
  orNull(() => decodeEvidenceFile(bytes))?.doubts ?? [orNull(() => decodeBracket(bytes))?.doubts ?? bytes];

/** Reads only the records that the cluster lacks, and proves each one that it uses under the cluster's genesis. */
export async function readLostRecords(
  file: string,
  copy: Log & { readonly published: number },
  log: Log,
  { genesis, progressOf }: Omit<KeptFiles, 'paths'>,
  evidence: KeptEvidence,
): Promise<void> {
  const proven = async (index: number): Promise<Uint8Array> => (await proveLeaf(copy, index, genesis)).leaf;
  await proven(Math.max(0, copy.published - 1));
  const first = await firstDifference(copy, log, Math.min(copy.published, await log.size()));
  if (first === copy.published) throw usageError('it holds no record that the cluster has lost');
  let lastRoot: number | null = null;
  const progress = progressOf?.('lost records read');
  for await (const { index, leaf } of copy.leaves(first, copy.published)) {
    progress?.(index - first, copy.published - first);
    const record = recordOf(leaf);
    const { type = '' } = commonOf(record);
    if (type === 'doubtRoot') lastRoot = index;
    if (type === 'keyCompromised' || recordAs('credential', record)?.change === 'compromised')
      evidence.keys.push(...keyReportIn(await proven(index)));
    else if (restrictingTypes.includes(type))
      evidence.restrictions.push({ file, leaf: index, type, about: subjectOf(record) });
  }
  const root = lastRoot === null ? null : readDoubtRootRecord(await proven(lastRoot));
  if (root !== null) evidence.doubts.push(...decodeDoubtLists(await bodyOf(copy, root.lists)).doubts);
}

/** Such as `sato suspended`, or the id of a device. */
function subjectOf(record: ReturnType<typeof recordOf>): string | null {
  const person = recordAs('person', record);
  return person ? `${person.name} ${person.act}` : (commonOf(record).device ?? null);
}

export function keyReportIn(leaf: Uint8Array): KeptEvidence['keys'] {
  const record = recordOf(leaf) ?? new Map<string, never>();
  const { spki } = fieldsOf('keyCompromised', record);
  return spki === undefined ? [] : [{ spki, key: sha256(spki), since: instantIn(record, 'since') }];
}

/**
 * Every record has random bytes, so two histories never agree again once they differ. A record that the cluster lacks is taken to agree,
 * which a later record that agrees must then prove.
 * @throws UncomparedError
 */
async function firstDifference(copy: Log, log: Log, size: number): Promise<number> {
  let low = 0;
  let high = size;
  let unproved: UncomparedError | null = null;
  while (low < high) {
    const index = Math.floor((low + high) / 2);
    try {
      if (await holdsLeaf(log, { index, leaf: await leafAt(copy, index) })) {
        low = index + 1;
        unproved = null;
      } else high = index;
    } catch (error) {
      if (!(error instanceof UncomparedError)) throw error;
      low = index + 1;
      unproved = error;
    }
  }
  if (unproved !== null) throw unproved;
  return low;
}

export async function leafAt(log: Log, index: number): Promise<Uint8Array> {
  for await (const { leaf } of log.leaves(index, index + 1)) return leaf;
  throw new ProofError(`leaf ${index} cannot be read`);
}
