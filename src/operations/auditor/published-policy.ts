/** Adds to the compliance table the facts that can be read only from the published TAA policy document. */

import { RpcError } from '#platform/wire/rpc-error.js';
import type { ClusterFacts } from '#reporting/compliance/core/cluster-facts.js';
import { decodeVersion, statesFileHash } from '#reporting/practice/version.js';

/** These facts decide no colour, so a document that cannot be read adds none. */
export async function withPublishedPolicy(
  facts: ClusterFacts,
  readDocument: (hash: Uint8Array) => Promise<Uint8Array> | Uint8Array,
): Promise<ClusterFacts> {
  const entry = facts.entries.find(({ kind, closed }) => kind === 'taa-policy' && closed === null);
  const newest = entry?.documents[0];
  if (newest === undefined || entry?.erased[0] === true) return facts;
  try {
    const version = decodeVersion(await readDocument(newest));
    return version !== null && statesFileHash(version) ? { ...facts, policyStatesFileHash: true } : facts;
  } catch (error) {
    if (error instanceof RpcError) return facts;
    throw error;
  }
}
