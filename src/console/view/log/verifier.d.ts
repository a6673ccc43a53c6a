/** Types for the browser module that scripts/bundle.js builds from src/console/record-proof.ts. */

import type { Proof, ProofVerdict } from './api.js';

export function verifyRecord(leaf: number, bytes: string, proof: Proof): ProofVerdict;
