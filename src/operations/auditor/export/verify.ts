/**
 * Verifies offline the folder that ./write.ts exports. The folder's manifest (a list of hashes) shows which files have changed since the export.
 * Records and documents are proven from the genesis, so a forged manifest cannot hide a change to them. The HTML pages and the sample PDFs are protected only
 * by the export's checksum, which is the manifest's hash. Nothing here shows that the verdicts in the compliance table follow from the log.
 */

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { equalBytes, hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { saltedHash } from '#base/salted-hash.js';
import { isSystemFolder } from '#base/system-folders.js';
import { messageOf } from '#base/thrown.js';
import { changeIn, lengthIn, readManifest, type FileChange } from '#reporting/compliance/core/manifest.js';
import { membersOf } from '../../cluster-client/checkpoint-members.js';
import { MAX_DOCUMENT } from '#node/store/documents.js';
import { verifyCheckpoint, type Checkpoint } from '#evidence/log/checkpoint.js';
import type { Genesis } from '#evidence/genesis.js';
import { inclusionRoot, leafHash } from '#evidence/log/merkle.js';
import { parseTlogProof } from '#evidence/log/tlog-proof.js';
import { MANIFEST, readableRecord, type ListedDocument } from './write.js';
import { checkpointIn } from '../evidence/leaf-proof.js';
import type { FileFault } from '../archive/head.js';

export interface VerifiedExport {
  /** `notFullyChecked`: records and documents verify, but no checksum was given that vouches for the pages. */
  readonly result: 'failed' | 'notFullyChecked' | 'verified';
  readonly faults: readonly FileFault[];
  readonly files: number;
  /** The system's own folders and recycle bins, which no export has and which were not entered. */
  readonly skippedFolders: readonly string[];
  /** Null without a manifest. */
  readonly checksum: string | null;
}

type Read = (path: string) => Uint8Array;

/** Files that file managers create in folders that they display. */
const FILE_MANAGER_FILES = /(^|\/)(\.DS_Store|Thumbs\.db|desktop\.ini|\._[^/]*)$/;

/** @param expected the export's checksum that the TAA has stated, in lower-case hexadecimal @throws errors of the file system */
export function verifyExport(root: string, genesis: Genesis, expected: string | undefined): VerifiedExport {
  const found = checkFolder(root, genesis);
  if (found.faults.length > 0) return { ...found, result: 'failed' };
  if (expected === undefined) return { ...found, result: 'notFullyChecked' };
  if (expected === found.checksum) return { ...found, result: 'verified' };
  const problem = 'it has another checksum: it was written anew, or this is another export';
  return { ...found, faults: [{ file: MANIFEST, problem }], result: 'failed' };
}

function checkFolder(root: string, genesis: Genesis): Omit<VerifiedExport, 'result'> {
  const skippedFolders: string[] = [];
  const paths = filesIn(root, '', (folder) => skippedFolders.push(folder));
  // Only files found here are ever opened, whatever paths a list in the folder names.
  const found = new Map(paths.map((path) => [path.normalize('NFC'), join(root, path)]));
  const read: Read = (path) => {
    const file = found.get(path);
    if (file === undefined) throw new Error(`${path} is missing`);
    if (statSync(file).size > MAX_DOCUMENT) throw new Error(`${path} is larger than any file of an export`);
    return new Uint8Array(readFileSync(file));
  };
  const verdict = (faults: readonly FileFault[], checksum: string | null) => ({
    faults,
    files: found.size,
    skippedFolders,
    checksum,
  });
  if (!found.has(MANIFEST))
    return verdict(
      [{ file: MANIFEST, problem: 'it is missing: this is not an export, or the export was not finished' }],
      null,
    );
  const manifest = read(MANIFEST);
  const listed = readManifest(manifest);
  const checksum = hexOf(sha256(manifest));
  if ('kind' in listed) return verdict([{ file: MANIFEST, problem: describeChange(listed) }], checksum);
  const changed = [
    ...[...listed].flatMap(([path, summary]) =>
      faultOf(path, () => changeOf(found.get(path), summary, () => read(path))),
    ),
    ...[...found.keys()]
      .filter((path) => path !== MANIFEST && !listed.has(path))
      .map((file) => ({ file, problem: 'it was added' })),
  ];
  return verdict(changed.length > 0 ? changed : proofFaults([...listed.keys()], read, genesis), checksum);
}

function filesIn(root: string, folder: string, onSkipped: (folder: string) => void): readonly string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}${entry.name}`;
    if (!entry.isDirectory()) return entry.isFile() && !FILE_MANAGER_FILES.test(path) ? [path] : [];
    if (!isSystemFolder(entry.name)) return filesIn(root, `${path}/`, onSkipped);
    onSkipped(path);
    return [];
  });
}

/** @param check returns the problem or null, and may throw if the file is malformed */
function faultOf(file: string, check: () => string | null): readonly FileFault[] {
  try {
    const problem = check();
    return problem === null ? [] : [{ file, problem }];
  } catch (error) {
    return [{ file, problem: messageOf(error) }];
  }
}

function changeOf(file: string | undefined, summary: string, read: () => Uint8Array): string | null {
  if (file === undefined) return 'it is missing';
  const was = lengthIn(summary);
  const is = statSync(file).size;
  const change = was === is ? changeIn(read(), summary) : ({ kind: 'length', was, is } as const);
  return change === null ? null : describeChange(change);
}

function describeChange(change: FileChange): string {
  const hex = (byte: number): string => `0x${byte.toString(16).padStart(2, '0')}`;
  switch (change.kind) {
    case 'byte':
      return `the byte at offset ${change.at} (line ${change.line}) was ${hex(change.was)} and is ${hex(change.is)}`;
    case 'length':
      return `it had ${change.was} bytes and has ${change.is}`;
    case 'more':
      return 'more than one byte has changed';
  }
}

function proofFaults(paths: readonly string[], read: Read, genesis: Genesis): readonly FileFault[] {
  const unsigned = faultOf('checkpoint', () => {
    const followed = membersOf(genesis, read('members'), read('checkpoint'));
    if (!followed.ok) return followed.detail;
    const signed = verifyCheckpoint(read('checkpoint'), followed.policy, nodeVerifier);
    return signed.ok ? null : `it is not published under this genesis: ${signed.reasons.join(', ')}`;
  });
  if (unsigned.length > 0) return unsigned;
  const checkpoint = checkpointIn(read('checkpoint'));
  const records = new Set(paths.flatMap((path) => /^records\/[^.]*/.exec(path) ?? []));
  let documents: ReadonlyMap<string, ListedDocument> = new Map();
  return [
    ...[...records].flatMap((name) => faultOf(`${name}.cbor`, () => recordFault(name, read, checkpoint))),
    ...faultOf('documents.json', () => {
      const items = JSON.parse(new TextDecoder().decode(read('documents.json'))) as readonly ListedDocument[];
      documents = new Map(items.map((item) => [item.path, item]));
      return null;
    }),
    ...paths
      .filter((path) => path.startsWith('documents/'))
      .flatMap((path) => faultOf(path, () => documentFault(documents.get(path), read))),
  ];
}

function recordFault(name: string, read: Read, { size, root }: Checkpoint): string | null {
  const leaf = read(`${name}.cbor`);
  const { index, path } = parseTlogProof(read(`${name}.tlog-proof`));
  const reached = inclusionRoot(index, size, leafHash(leaf), path);
  if (name !== `records/${index}` || reached === null || !equalBytes(reached, root))
    return 'it is not this record of the signed log';
  return equalBytes(read(`${name}.json`), readableRecord(leaf))
    ? null
    : `${name}.json does not say what it says`;
}

function documentFault(listed: ListedDocument | undefined, read: Read): string | null {
  if (listed === undefined) return 'documents.json does not name it';
  const salt = Buffer.from(listed.salt, 'hex');
  const hash = saltedHash(salt, read(listed.path));
  // A longer salt could swallow the beginning of the document.
  const isNamed =
    salt.length === 16 && Buffer.from(read(`records/${listed.record}.cbor`)).includes(Buffer.from(hash));
  return isNamed ? null : `it is not a document that record ${listed.record} names`;
}
