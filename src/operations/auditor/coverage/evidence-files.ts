/** Assembles evidence files from the recorded coverage statements. The days are read once, however many devices are published. */

import type { StrictRecord } from '#state-machine/records/index.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { notFoundError } from '../../cluster-client/errors.js';
import type { Log, FetchedCheckpoint } from '../../cluster-client/log/log.js';
import { signersIn } from '#reporting/reports/coverage/derive.js';
import {
  certificatesIn,
  encodeEvidenceFile,
  groupIn,
  SALT_BYTES,
  type ProvenStatement,
} from '#evidence/coverage/file.js';
import { decodeCoverageStatement, type CoverageStatement } from '#evidence/coverage/statement.js';
import { decodeDayStatements, treeOf } from '#evidence/coverage/tree.js';
import { bodyOf } from '../evidence/doubts-from-log.js';
import { checkpointFields, checkpointIn, fetchProvenLeaf } from '../evidence/leaf-proof.js';
import type { FetchedDoubts } from '../evidence/source.js';
import { recordsOfType } from './records.js';

export interface AssembledEvidence {
  readonly file: Uint8Array;
  /** Oldest first. */
  readonly statements: readonly CoverageStatement[];
}

export interface CoverageRoot {
  readonly index: number;
  readonly fields: StrictRecord<'coverageRoot'>;
}

/** What the evidence files of all devices are made of. */
export interface EvidenceParts {
  readonly published: FetchedCheckpoint;
  readonly days: readonly (ProvenStatement & { readonly device: string })[];
  /** Each list of units that was ever registered. */
  readonly lists: readonly { readonly device: string; readonly details: Uint8Array }[];
  readonly fetchDoubts: (device: string) => Promise<FetchedDoubts>;
}

const decodeProven = ({ statement }: ProvenStatement): CoverageStatement =>
  decodeCoverageStatement(statement.leaf.subarray(SALT_BYTES));

/** @returns a function that gives the evidence of one device @throws RpcError; ProofError if the log contradicts itself */
export async function evidenceAssembler(
  log: Log,
  fetchDoubts: (device: string) => Promise<FetchedDoubts>,
): Promise<(device: string) => Promise<AssembledEvidence>> {
  const statements = await provenStatements(log, await recordsOfType(log, 'coverageRoot'));
  const parts = { ...statements, lists: await unitListsIn(log), fetchDoubts };
  return (device) => assembleEvidence(log, parts, device);
}

export async function provenStatements(
  log: Log,
  roots: readonly CoverageRoot[],
): Promise<Pick<EvidenceParts, 'published' | 'days'>> {
  const published = await log.checkpoint((roots.at(-1)?.index ?? 0) + 1);
  const days: EvidenceParts['days'][number][] = [];
  for (const { index, fields } of roots) {
    const record = await fetchProvenLeaf(log, index, checkpointIn(published.note));
    for (const statement of treeOf(decodeDayStatements(await bodyOf(log, fields.lists))).leaves)
      days.push({ record, statement, device: decodeProven({ record, statement }).device });
  }
  return { published, days };
}

export const unitListsIn = async (log: Log): Promise<EvidenceParts['lists']> =>
  (await recordsOfType(log, 'units')).flatMap(({ fields: { device, details } }) =>
    details === undefined ? [] : { device, details },
  );

/** @throws CliError if there is no doubts file */
export async function assembleEvidence(
  log: Log,
  parts: EvidenceParts,
  device: string,
): Promise<AssembledEvidence> {
  const { published, lists, fetchDoubts } = parts;
  const days = parts.days.filter((day) => day.device === device);
  const statements = days.map(decodeProven);
  const devices = new Set([device, ...statements.flatMap(groupIn)]);
  const named = new Set(statements.flatMap(certificatesIn));
  const certificates = new Map<string, Uint8Array>();
  // With all of the device's own certificates, a token outside the periods is told whom to ask.
  for (const list of lists.filter((one) => devices.has(one.device)))
    for (const { der } of signersIn(await bodyOf(log, list.details))) {
      const hash = hexOf(sha256(der));
      if (list.device === device || named.has(hash)) certificates.set(hash, der);
    }
  const doubts: Uint8Array[] = [];
  for (const id of devices) {
    const fetched = await fetchDoubts(id);
    if (!fetched.ok) throw notFoundError(fetched.message);
    doubts.push(fetched.file);
  }
  return {
    statements,
    file: encodeEvidenceFile({
      ...checkpointFields(published),
      days,
      certificates: [...certificates.values()],
      doubts,
    }),
  };
}
