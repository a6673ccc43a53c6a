/**
 * Builds a scenario in which a doubts file becomes outdated. The file is fetched after a failed audit, while the resulting doubt has no end
 * yet. The next audit passes, the cluster is recovered, and the TSA then stamps a document.
 */

import { HOUR, MINUTE } from '#base/time/types.js';
import { StampingTsa } from '../../verifier/entry/stamping-tsa.js';

const WRONG = 700_000_000n;

/** @param isLost the backup is older than the record of that doubts file */
export async function openDoubtBeforeRecovery(document: Uint8Array, isLost: boolean) {
  const scene = new StampingTsa();
  const { tsa } = scene;
  tsa.wait(MINUTE);
  tsa.audit(WRONG);
  const { now: at } = tsa.cluster;
  tsa.sendReport({ report: 'tokenFault', at, from: at - MINUTE, until: at, offset: WRONG });
  const restore = tsa.backup();
  for (let i = 0; isLost && i < 20; i++) {
    tsa.wait(MINUTE);
    tsa.audit(WRONG);
  }
  const ofFailure = await tsa.doubtsFile();
  if (isLost) restore();
  tsa.wait(MINUTE);
  tsa.audit();
  tsa.recover(HOUR);
  tsa.wait(HOUR);
  scene.stamp(document);
  return { scene, ofFailure, proof: await scene.settle().proof() };
}
