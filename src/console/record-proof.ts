/** Verifies a record's inclusion proof. It runs in the browser, as ./view/log/verifier.js, so the page need not trust the server. */

import { fromBase64 } from '#base/base64.js';
import { hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { membersOf } from '#operations/cluster-client/checkpoint-members.js';
import { GenesisError, verifyGenesis } from '#evidence/genesis.js';
import { verifyLeaves } from '#evidence/log/receipt.js';
import type { Proof, ProofVerdict } from './view/log/api.js';

const binary = (text: string): Uint8Array => fromBase64(text) ?? new Uint8Array(0);

/** @param bytes the record, in Base64 */
export function verifyRecord(leaf: number, bytes: string, proof: Proof): ProofVerdict {
  try {
    const { genesis, hash } = verifyGenesis(binary(proof.genesis), nodeVerifier);
    const checkpoint = binary(proof.checkpoint);
    const members = membersOf(genesis, binary(proof.members), checkpoint);
    if (!members.ok) return { ok: false, detail: members.detail };
    const proven = { index: leaf, leaf: binary(bytes), path: proof.path.map(binary) };
    const verdict = verifyLeaves({ checkpoint }, [proven], {
      policy: members.policy,
      verifier: nodeVerifier,
    });
    if (!verdict.ok) return { ok: false, detail: verdict.detail };
    return {
      ok: true,
      size: verdict.checkpoint.size,
      root: hexOf(verdict.checkpoint.root),
      signers: verdict.lines.plain,
      genesis: hexOf(hash),
      recovered: members.recoveries.map(({ node }) => node),
    };
  } catch (error) {
    if (error instanceof GenesisError) return { ok: false, detail: error.message };
    throw error;
  }
}
