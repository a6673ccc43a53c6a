/** scripts/bundle.js makes this module of src/console/record-proof.ts. */

import type { Proof, ProofVerdict } from './api.js';

export function verifyRecord(leaf: number, bytes: string, proof: Proof): ProofVerdict;
