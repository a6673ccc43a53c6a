/**
 * Checks every file of an archive in one pass, and names each that is missing or wrong. The same pass hashes the data that evidence records
 * protect. What the records of the log say is checked afterwards, by ./verify.ts.
 */

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { encodeBundle } from '#audit/tiles.js';
import { concat, equalBytes } from '#base/bytes.js';
import { recordDigest } from '#base/crypto.js';
import { checksumOf, CHECKSUMS, exportPath, UNFINISHED } from '#node/store/archive/layout.js';
import type { Archive } from '#node/store/archive/reader.js';
import { isContentOf, listDirectory, saltedPath } from '#node/store/backup/files.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import {
  readEvidenceRecord,
  EMPTY_RECORD,
  type DataObject,
  type RecordHash,
} from '#evidence/renewal/evidence-record.js';
import { refusal } from '#evidence/renewal/outside-token.js';
import { damage, gap, type AuditFinding } from '../audit-report.js';
import type { ProgressCallback } from '../progress.js';
import type { ProtectedData } from './evidence.js';
import { readHead, readOwnGenesis, type ArchiveHead, type FileFault } from './head.js';
import { LogSurvey } from './survey.js';
import { checkTree } from './tree-check.js';

export interface InspectedExport extends ProtectedData {
  readonly head: ArchiveHead;
}

export interface Inspection {
  readonly findings: readonly AuditFinding[];
  /** Null unless genesis, checkpoint and all of the tree are sound. */
  readonly log: {
    readonly genesis: VerifiedGenesis;
    readonly head: ArchiveHead;
    /** The exports that have an evidence record, oldest first, and in any case the current one. */
    readonly exports: readonly InspectedExport[];
  } | null;
}

export interface InspectionOptions {
  /** If null, the archive's own genesis is used, which proves only that the archive is consistent in itself. */
  readonly trusted: VerifiedGenesis | null;
  /** An algorithm with which to hash the data, besides those of the evidence records. */
  readonly hash?: RecordHash | undefined;
  readonly progress?: ProgressCallback;
}

/** Collects at most one finding for each file. */
class Findings {
  readonly #byFile = new Map<string, AuditFinding>();

  get all(): readonly AuditFinding[] {
    return [...this.#byFile.values()];
  }

  add(finding: AuditFinding): void {
    if (!this.#byFile.has(finding.where)) this.#byFile.set(finding.where, finding);
  }

  addFault({ file, problem }: FileFault): void {
    this.add(damage(problem === 'is missing' ? 'fileMissing' : 'fileDamaged', file, `it ${problem}`));
  }
}

export async function inspectArchive(archive: Archive, options: InspectionOptions): Promise<Inspection> {
  const findings = new Findings();
  if (archive.isUnfinished) {
    const detail = 'the last export did not finish; run taactl archive export again, which continues it';
    findings.add(gap('exportUnfinished', UNFINISHED, detail));
    if (archive.optional('checkpoint') === null) return { findings: findings.all, log: null };
  } else for (const fault of checksumFaults(archive)) findings.addFault(fault);
  const log = await inspectLog(archive, options, findings);
  return { findings: findings.all, log };
}

function checksumFaults(archive: Archive): readonly FileFault[] {
  if (archive.checksums === null) {
    const list = archive.read(CHECKSUMS);
    return [
      { file: CHECKSUMS, problem: typeof list === 'string' ? list : 'does not match its own last line' },
    ];
  }
  return [...archive.checksums].flatMap(([file, listed]) => {
    const bytes = archive.read(file);
    if (typeof bytes === 'string') return [{ file, problem: bytes }];
    return checksumOf(bytes) === listed ? [] : [{ file, problem: `does not match its line in ${CHECKSUMS}` }];
  });
}

async function inspectLog(
  archive: Archive,
  { trusted, hash, progress }: InspectionOptions,
  findings: Findings,
): Promise<Inspection['log']> {
  const own = readOwnGenesis(archive);
  if ('problem' in own) findings.addFault(own);
  else if (trusted !== null && !equalBytes(own.hash, trusted.hash)) {
    findings.add(damage('genesisMismatch', 'genesis', 'it is of another cluster than the trusted genesis'));
    return null;
  }
  const genesis = trusted ?? ('problem' in own ? null : own);
  if (genesis === null) return null;
  const head = readHead(archive, genesis.genesis);
  if ('problem' in head) findings.addFault(head);
  // The tiles of another checkpoint are not there, and would all be reported.
  if ('problem' in head || (!archive.isUnfinished && archive.unaltered('checkpoint') === null)) return null;

  const records = (await exportedHeads(archive, genesis, head, findings)).map((each) =>
    readExport(archive, each),
  );
  const hashes = records.flatMap(({ record }) =>
    'cause' in record ? [] : record.chains.map((chain) => chain.hash),
  );
  const entries = new EntriesHasher(
    new Set([...hashes, ...(hash === undefined ? [] : [hash])]),
    records.map(({ head: { size } }) => size),
  );
  const survey = new LogSurvey();
  const faults = checkTree(archive, head, (first, leaves) => {
    leaves.forEach((leaf, at) => survey.add(first + at, leaf));
    entries.add(first, leaves);
    progress?.(first + leaves.length, head.size);
  });
  for (const fault of faults) findings.addFault(fault);
  // An erasure may be among the records that could not be read.
  const bodies = await inspectBodies(archive, faults.length === 0 ? survey.bodies : new Map(), findings);
  if (faults.length > 0 || 'problem' in own) return null;
  inspectExtracts(archive, survey.extracts(head.size), findings);
  await inspectStrayAnchors(archive, survey, head.size, findings);

  const exports = records.map((each): InspectedExport => {
    const { size, note, members } = each.head;
    const required = new Map([
      ['genesis', bytesObject(() => own.bytes)],
      [exportPath(size, 'checkpoint'), bytesObject(() => note)],
      [exportPath(size, 'members'), bytesObject(() => members)],
      [`the first ${size} records`, entries.objectAt(size)],
    ]);
    const erasable = new Map(
      bodies.flatMap(({ file, leaf, object }) => (leaf < size ? [[file, object] as const] : [])),
    );
    return { ...each, required, erasable };
  });
  return { genesis, head, exports };
}

/** Nobody signs these files, and whoever changes one can change SHA256SUMS too. A changed list of registrations would hide a device. */
function inspectExtracts(
  archive: Archive,
  expected: ReadonlyMap<string, Uint8Array>,
  findings: Findings,
): void {
  for (const [file, bytes] of expected) {
    const stored = archive.read(file);
    if (typeof stored === 'string') findings.addFault({ file, problem: stored });
    else if (!equalBytes(stored, bytes))
      findings.addFault({ file, problem: 'does not say what the records of the log say' });
  }
}

async function inspectStrayAnchors(
  { path }: Archive,
  survey: LogSurvey,
  size: number,
  findings: Findings,
): Promise<void> {
  const recorded = new Set(survey.anchors.map(({ leaf }) => leaf));
  for (const name of await listDirectory(join(path, 'anchors'))) {
    const leaf = Number(/^(0|[1-9]\d*)\.(?:checkpoint|tst)$/.exec(name)?.[1]);
    if (leaf < size && !recorded.has(leaf))
      findings.addFault({ file: `anchors/${name}`, problem: 'names a record that is not an anchor' });
  }
}

async function exportedHeads(
  archive: Archive,
  { genesis }: VerifiedGenesis,
  current: ArchiveHead,
  findings: Findings,
): Promise<readonly ArchiveHead[]> {
  const heads: ArchiveHead[] = [];
  for (const size of await archive.exportSizes()) {
    if (size === current.size || !archive.hasEvidenceRecord(size)) continue;
    const file = exportPath(size, 'checkpoint');
    const head = readHead(archive, genesis, file);
    if ('problem' in head) findings.addFault(head);
    else if (head.size !== size) findings.addFault({ file, problem: 'is the checkpoint of another export' });
    else if (size < current.size) heads.push(head);
    else findings.addFault({ file: 'checkpoint', problem: `is older than ${file}` });
  }
  return [...heads, current];
}

function readExport(archive: Archive, head: ArchiveHead) {
  const file = exportPath(head.size, 'evidence.ers');
  if (!archive.hasEvidenceRecord(head.size)) return { head, file, record: EMPTY_RECORD };
  const bytes = archive.read(file);
  return {
    head,
    file,
    record: typeof bytes === 'string' ? refusal('damaged', `it ${bytes}`) : readEvidenceRecord(bytes),
  };
}

/** A data object that is read when it is needed, and hashed once with each algorithm. */
export function bytesObject(read: () => Uint8Array): DataObject {
  const digests: Partial<Record<RecordHash, Uint8Array>> = {};
  return (hash) => (digests[hash] ??= recordDigest(hash, read()));
}

/** @param named the bodies that must be there, with the leaf that names each @returns those of them that are sound */
async function inspectBodies(archive: Archive, named: ReadonlyMap<string, number>, findings: Findings) {
  const present = await archive.bodies();
  for (const [hash, leaf] of named)
    if (!present.has(hash)) {
      const detail = `it is missing, although record ${leaf} names it and no order erased it. Nothing else depends on its file`;
      findings.add(gap('bodyMissing', `bodies/${hash}.*`, detail));
    }
  return [...present].flatMap(([hash, name]) => {
    const file = saltedPath('bodies', name);
    const bytes = archive.read(file);
    const leaf = named.get(hash);
    if (typeof bytes === 'string' || !isContentOf(name, bytes)) {
      findings.addFault({
        file,
        problem: typeof bytes === 'string' ? bytes : 'does not have the hash in its name',
      });
      return [];
    }
    // With its salt, so that the hash in an evidence record reveals nothing after the body was erased.
    const object = bytesObject(() => concat([name.salt, archive.optional(file) ?? new Uint8Array(0)]));
    return leaf === undefined ? [] : [{ file, leaf, object }];
  });
}

/** Hashes the concatenation of all bundles, and keeps the digests of its prefixes at the sizes of the exports. */
class EntriesHasher {
  readonly #running: ReadonlyMap<RecordHash, ReturnType<typeof createHash>>;
  readonly #sizes: readonly number[];
  readonly #digests = new Map<string, Uint8Array>();

  constructor(hashes: ReadonlySet<RecordHash>, sizes: readonly number[]) {
    this.#running = new Map([...hashes].map((hash) => [hash, createHash(hash)]));
    this.#sizes = sizes;
  }

  add(first: number, leaves: readonly Uint8Array[]): void {
    for (const [hash, running] of this.#running) {
      for (const size of this.#sizes.filter((each) => first < each && each <= first + leaves.length)) {
        const prefix = running.copy().update(encodeBundle(leaves.slice(0, size - first)));
        this.#digests.set(`${hash} ${size}`, new Uint8Array(prefix.digest()));
      }
      running.update(encodeBundle(leaves));
    }
  }

  objectAt(size: number): DataObject {
    return (hash) => {
      const digest = this.#digests.get(`${hash} ${size}`);
      if (digest === undefined)
        throw new Error(`invariant: the first ${size} records were not hashed with ${hash}`);
      return digest;
    };
  }
}
