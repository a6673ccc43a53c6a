/** Writes the gap proofs of one device into a folder that only its owner can read (src/operations/auditor/coverage/gap-proofs.ts). */

import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { makeGapProofs, type GapProofCounts, type GapProofRequest } from '../auditor/coverage/gap-proofs.js';
import { freeTextIn } from '../auditor/evidence/free-text.js';
import { ProofError } from '../auditor/evidence/leaf-proof.js';
import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { checkpointOf, isSignedCheckpoint } from '#evidence/proof/checkpoints.js';
import { decodeProofFile } from '#evidence/proof/file.js';

export interface ExportedGapProofs extends GapProofCounts {
  readonly folder: string;
  readonly files: readonly string[];
  /** What people wrote into their records. */
  readonly freeText: readonly string[];
}

/** Each file stands alone, so whatever an earlier or an interrupted run has left is still true. @throws RpcError; ProofError */
export async function exportGapProofs(
  request: GapProofRequest,
  folder: string,
  trust: BundleTrust,
): Promise<ExportedGapProofs> {
  const pathOf = (number: number): string =>
    join(folder, `${request.source.name}.gaps${number === 1 ? '' : `-${number}`}.proof`);
  const signers = { ...trust, verifier: cachingVerifier(nodeVerifier) };
  const files = [] as string[];
  const freeText = new Set<string>();
  const counts = await makeGapProofs(request, async (proof) => {
    const path = pathOf(files.length + 1);
    const { files: parts } = decodeProofFile(proof);
    // Each record was proved under its checkpoint when it was fetched.
    if (!parts.every((part) => isSignedCheckpoint(checkpointOf(part), signers)))
      throw new ProofError(`${path} does not verify with this genesis, and is not written; ask another node`);
    for (const { text } of parts.flatMap(freeTextIn)) freeText.add(text);
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await writeFileAtomically(path, proof, 0o600);
    files.push(path);
  });
  return { ...counts, folder, files, freeText: [...freeText] };
}
