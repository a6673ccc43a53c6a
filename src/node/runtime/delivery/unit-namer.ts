/** Finds the certificate of a stolen time-stamping unit for a notice, in the lists of units that its device ever had. */

import { nameUnitKey, unitsInLists } from '#evidence/doubts/unit-names.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import type { NodeBackend } from '#rpc/backend.js';
import type { UnitNamer } from '../../core/sessions/notice-renderer.js';

interface Sources {
  readonly subscriberIndex: Pick<NodeBackend['subscriberIndex'], 'unitLists'>;
  readonly log: Pick<NodeBackend['log'], 'body'>;
}

/** The notice of a theft is urgent. If the index is not ready or a list was erased, the notice names the hash of the key. */
export const createUnitNamer =
  (sources: Sources): UnitNamer =>
  (device, key, done) =>
    void readLists(sources, device).then((bodies) => done(nameUnitKey(key, unitsInLists(bodies), subjectOf)));

async function readLists(
  { subscriberIndex, log }: Sources,
  device: string,
): Promise<readonly (Uint8Array | null)[]> {
  const lists = await subscriberIndex.unitLists([device]).catch(() => []);
  const bodies = await Promise.allSettled(lists.map(({ units }) => log.body(units)));
  return bodies.map((body) => (body.status === 'fulfilled' ? body.value.bytes : null));
}
