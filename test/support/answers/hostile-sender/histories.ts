/**
 * Generates a disputed token and its evidence (./dispute.ts) from a history: a random sequence of events of one TSA, drawn from a seed. A
 * history runs much faster than a simulation of a whole cluster, and may end with the TAA's closing.
 */

import { bytesOf } from '#base/bytes.js';
import { HOUR, MINUTE, taiNs } from '#base/time/types.js';
import { momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { close } from '../../evidence/closing.js';
import { evidenceFileOf, publishedEvidence, recordDueDays } from '../../evidence/coverage.js';
import { release, stop } from '../../evidence/stories/token-stories.js';
import type { Prng } from '../../simulation/prng.js';
import { StampingTsa } from '../../verifier/entry/stamping-tsa.js';
import type { Files } from '../evidence.js';
import type { Dispute } from './dispute.js';

const WRONG = 700_000_000n;
const document = bytesOf('an invoice');

/** Each seed takes its traits from its bits, so that sixteen seeds in a row have every combination. */
export const traitsOfHistory = (seed: number) => ({
  isRecording: seed % 2 === 1,
  hasRecovery: (seed >> 1) % 2 === 1,
  hasClosing: (seed >> 2) % 2 === 1,
  isBad: (seed >> 3) % 2 === 1,
});

export async function disputeInHistory(seed: number, prng: Prng): Promise<Dispute> {
  const { isRecording, hasRecovery, hasClosing, isBad } = traitsOfHistory(seed);
  const scene = new StampingTsa({ isRecording });
  const { tsa } = scene;
  const stock: Files[] = [];
  const collectOthers = async (): Promise<void> => {
    const at = taiNs(tsa.cluster.now);
    const { bracket } = await momentFilesFromLog(tsa.log(), tsa.device, { earliest: at, latest: at });
    stock.push([bracket, await tsa.doubtsFile()]);
  };
  const collectOwn = async (): Promise<Files> => {
    const { files } = await scene.fetch();
    stock.push(files);
    return files;
  };
  const passAfter = (time: bigint): void => {
    tsa.wait(time);
    tsa.audit();
  };

  // The TSA reports a wrong clock, so a doubts file of this minute has a doubt without an end.
  tsa.wait(MINUTE);
  tsa.audit(WRONG);
  const { now: at } = tsa.cluster;
  tsa.sendReport({ report: 'tokenFault', at, from: at - MINUTE, until: at, offset: WRONG });
  await collectOthers();
  passAfter(MINUTE);
  passAfter(HOUR);
  await collectOthers();
  if (hasRecovery) tsa.recover(HOUR);
  passAfter(HOUR);

  const isForbidden = isBad && prng.chance(0.5);
  if (isForbidden) stop(tsa);
  const token = isForbidden ? scene.signPastGate(document) : scene.stamp(document);
  await collectOwn();
  if (isForbidden) release(tsa);
  passAfter(MINUTE);
  await collectOthers();
  scene.settle();
  await collectOwn();
  if (isBad && !isForbidden) scene.reportTheft();
  passAfter(MINUTE);
  const settled = { files: await collectOwn(), now: scene.now };

  stock.push([await publishedEvidence(tsa)]);
  if (hasClosing) await close(tsa);
  else {
    scene.idle(8);
    await recordDueDays(tsa);
  }
  const current = await collectOwn();
  const lists = isRecording && !isForbidden ? [(await scene.hourlyList()).bytes] : [];
  if (lists.length > 0) stock.push(lists);
  return {
    story: `history ${seed}`,
    genesis: scene.genesis,
    document,
    token,
    now: scene.daysLater(hasClosing ? 3_650 : 0),
    current,
    published: [await evidenceFileOf(tsa), ...lists],
    settled: hasClosing ? null : settled,
    isGood: !isForbidden,
    stock,
  };
}
