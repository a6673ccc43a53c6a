/** Keeps a proof file that `--save-proof` is about to replace, if the new proof file proves less than the old file. */

import { existsSync, readFileSync } from 'node:fs';
import { equalBytes } from '#base/bytes.js';
import { max } from '#base/time/arithmetic.js';
import type { Shown } from '#evidence/proof/proof-worth.js';
import { utc } from '#operations/operator/time-text.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { PROOF_EXTENSION } from '#verifier/documents/names.js';

/**
 * Writes the earlier proof as `DOCUMENT.DATE.proof`, with the day (UTC) up to which its evidence reaches. Another proof of that day gets
 * `DATE-2`. The name ends like that of any proof, so that a later check does not take the file for a document.
 * @returns the name
 */
export async function keepEarlierProof(
  file: string,
  proof: Uint8Array,
  shown: readonly Shown[],
  mode: number,
): Promise<string> {
  const knownAt = shown.flatMap(({ knownAt }) => knownAt ?? []);
  const day = knownAt.length === 0 ? 'undated' : utc(knownAt.reduce(max)).slice(0, 'YYYY-MM-DD'.length);
  const stem = `${file.slice(0, -PROOF_EXTENSION.length)}.${day}`;
  for (let count = 1; ; count++) {
    const name = `${stem}${count === 1 ? '' : `-${count}`}${PROOF_EXTENSION}`;
    if (!existsSync(name)) await writeFileAtomically(name, proof, mode);
    // A run that was killed may have kept this proof already.
    if (equalBytes(readFileSync(name), proof)) return name;
  }
}
