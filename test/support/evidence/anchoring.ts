/** Provides two outside time-stamping services for a test log, and the list files that carry their anchors. */

import { ListAnchors } from '#operations/auditor/evidence/lists/anchored-lists.js';
import { proofPartsOf } from '#operations/auditor/evidence/proof-parts.js';
import { listFileOfHour } from '#operations/auditor/evidence/lists/token-lists.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { anchorRequest } from '#state-machine/anchors.js';
import { hourOf } from '#evidence/moment/list-file.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { S } from '../state-machine/cluster.js';
import type { AuditedDevice } from './audited-device.js';
import type { RecordingScene } from './stories/recording-stories.js';
import { findRecords, type Log } from '#operations/cluster-client/log/log.js';

export const [first, second] = ['First', 'Second'].map((name) =>
  createUnit(name, { notBefore: 1_700_000_000, notAfter: 2_100_000_000 }),
) as [TimeStampingUnit, TimeStampingUnit];

export const urlOf = (unit: TimeStampingUnit): string =>
  `https://${unit === first ? 'first' : 'second'}.example/`;

/** Lets time pass, and has one checkpoint time-stamped by these services. @param error of their clocks */
export async function anchor(tsa: AuditedDevice, after: bigint, units = [first], error = 0n): Promise<void> {
  const { cluster } = tsa;
  const { version: basedOn, anchors } = cluster.stateMachine.policy();
  if (anchors === undefined)
    tsa.order({
      command: 'setClusterPolicy',
      basedOn,
      change: { audit: {}, anchors: [first, second].map(urlOf) },
    });
  tsa.wait(after);
  cluster.propose('n1', { kind: 'doubtRoot' });
  const { note: checkpoint } = await tsa.log().checkpoint(0);
  const request = encodeTimeStampRequest(anchorRequest(checkpoint));
  for (const unit of units) {
    const response = answerTimeStampRequest(request, unit, cluster.now - 37n * S + error);
    const step = cluster.propose('n1', { kind: 'anchor', service: urlOf(unit), checkpoint, response });
    if (!step.accepted) throw new Error(step.reason);
  }
}

export const proofOf = async (scene: Pick<RecordingScene, 'read' | 'fetch'>): Promise<Uint8Array> =>
  encodeProofFile([{ token: scene.read, files: await proofPartsOf(await scene.fetch()) }]);

/** The log of a scene as a node serves it. All lists of a scene are of the token's hour. */
export function pagedLog({ tsa }: Pick<RecordingScene, 'tsa'>): Log {
  const log = tsa.log();
  const findPage: Log['findPage'] = async (search) => {
    const found = await findRecords(log, { ...search, tokens: undefined });
    const entries = found.map(async ({ index }) => ({
      index,
      ...(await log.inclusionProof(index, search.end)),
    }));
    return { entries: await Promise.all(entries), next: null };
  };
  return { ...log, findPage };
}

/** As `taactl coverage publish` writes it. */
export async function hourlyFileOf(scene: Pick<RecordingScene, 'tsa' | 'read'>): Promise<Uint8Array> {
  const log = pagedLog(scene);
  const { tsa, read } = scene;
  const file = await listFileOfHour(
    log,
    tsa.device,
    hourOf(read),
    await log.checkpoint(),
    new ListAnchors(log),
  );
  return file ?? new Uint8Array(0);
}
