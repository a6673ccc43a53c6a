/**
 * Builds the published folder for a TSA that records its tokens, and two stamped invoices: one whose token is on record, and one that a
 * key thief backdated.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { sha256 } from '#base/crypto.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { HOUR, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { hourOf, listFileName } from '#evidence/moment/list-file.js';
import { readUnitCertificate } from '#evidence/time-stamp-token.js';
import { anchor, hourlyFileOf, proofOf } from './anchoring.js';
import { publishedEvidence } from './coverage.js';
import { RecordingScene } from './stories/recording-stories.js';

/** @param reasonOfStop if the TSA is stopped soon afterwards */
export async function recordedInvoice(
  directory: string,
  reasonOfStop?: string,
  version = SUPPORTED_VERSION,
  isAnchored = false,
  kind: 'plain' | 'confirmed' = 'plain',
) {
  const scene = new RecordingScene(version);
  const unit = createUnit('Recording TSA', { notBefore: 1e9, notAfter: 4e9 });
  const { tsa } = scene;
  const posixNs = BigInt(scene.read.seconds) * NS_PER_S;
  const spki = readUnitCertificate(unit.certificate)?.spki ?? unit.certificate;
  tsa.units([unit.certificate], [sha256(spki)]);
  const ask = (request: Uint8Array): Uint8Array =>
    (scene.token = answerTimeStampRequest(request, unit, posixNs));
  const write = (name: string, bytes: Uint8Array | null | undefined): string => {
    writeFileSync(join(directory, name), bytes ?? '');
    return join(directory, name);
  };
  for (const folder of ['site', 'invoices']) mkdirSync(join(directory, folder), { recursive: true });
  const forged = write('forged.pdf', await stampedPdf(ask, 'forged'));
  const genuine = write('invoices/genuine.pdf', await stampedPdf(ask));
  scene.pass(-30).at(10).recordTokens([scene.token], kind);
  scene.pass(30);
  if (reasonOfStop !== undefined)
    scene.at(60).order({ command: 'stopClient', device: tsa.device, reason: reasonOfStop });
  const earlyProof = await proofOf(scene);
  if (isAnchored) await anchor(tsa, 2n * HOUR);
  return {
    scene,
    forged,
    genuine,
    earlyProof,
    root: unit.root,
    spki,
    genesis: write('genesis', tsa.genesisFile),
    evidence: write('site/tsa.evidence', await publishedEvidence(tsa)),
    list: write(`site/${listFileName(tsa.device, hourOf(scene.read))}`, await hourlyFileOf(scene)),
    nowMs: Number(tsa.cluster.now / NS_PER_MS),
  };
}
