/** Assembles evidence files from the recorded coverage statements. The days are read once, however many devices are published. */

import { hexOf } from '../../base/bytes.js';
import { sha256 } from '../../base/crypto.js';
import type { FetchedDoubts } from '../../client/doubts.js';
import { notFoundError } from '../../client/errors.js';
import { signersIn } from '../../report/coverage/derive.js';
import {
  certificatesIn,
  encodeEvidenceFile,
  groupIn,
  SALT_BYTES,
  type ProvenStatement,
} from '../../verify/coverage/file.js';
import { decodeCoverageStatement, type CoverageStatement } from '../../verify/coverage/statement.js';
import { decodeDayStatements, treeOf } from '../../verify/coverage/tree.js';
import { decodeMembershipSteps } from '../../verify/members/membership-chain.js';
import type { BracketSource } from '../evidence/bracket.js';
import { bodyOf } from '../evidence/doubts-from-log.js';
import { checkpointIn, fetchProvenLeaf } from '../evidence/leaf-proof.js';
import { recordsOfType } from './records.js';

export interface AssembledEvidence {
  readonly file: Uint8Array;
  /** Oldest first. */
  readonly statements: readonly CoverageStatement[];
}

const decodeProven = ({ statement }: ProvenStatement): CoverageStatement =>
  decodeCoverageStatement(statement.leaf.subarray(SALT_BYTES));

/** @returns a function that gives the evidence of one device @throws RpcError; ProofError if the log contradicts itself */
export async function evidenceAssembler(
  log: BracketSource,
  fetchDoubts: (device: string) => Promise<FetchedDoubts>,
): Promise<(device: string) => Promise<AssembledEvidence>> {
  const roots = await recordsOfType(log, 'coverageRoot');
  const { note, members: steps } = await log.checkpoint((roots.at(-1)?.index ?? 0) + 1);
  const members = steps.length === 0 ? undefined : decodeMembershipSteps(steps);
  const all: (ProvenStatement & { readonly device: string })[] = [];
  for (const { index, fields } of roots) {
    const record = await fetchProvenLeaf(log, index, checkpointIn(note));
    for (const statement of treeOf(decodeDayStatements(await bodyOf(log, fields.lists))).leaves)
      all.push({ record, statement, device: decodeProven({ record, statement }).device });
  }
  const lists = (await recordsOfType(log, 'units')).flatMap(({ fields: { device, details } }) =>
    details === undefined ? [] : { device, details },
  );
  return async (device) => {
    const days = all.filter((day) => day.device === device);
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
        checkpoint: note,
        members,
        days,
        certificates: [...certificates.values()],
        doubts,
      }),
    };
  };
}
