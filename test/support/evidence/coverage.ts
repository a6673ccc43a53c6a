/** Produces the public evidence of a device in a test log, by playing the people, two nodes and the publishing command. */

import { evidenceAssembler } from '#operations/auditor/coverage/evidence-files.js';
import { makeGapProofs } from '#operations/auditor/coverage/gap-proofs.js';
import { coverageLogOf } from '#operations/auditor/coverage/records.js';
import { directorySource } from '#operations/auditor/evidence/source.js';
import { nodeVerifier } from '#base/crypto.js';
import { deriveCoverage } from '#reporting/reports/coverage/derive.js';
import { verifyEvidenceFile } from '#evidence/coverage/file.js';
import { dayOf, dueAt } from '#evidence/coverage/statement.js';
import type { AuditedDevice } from './audited-device.js';

export const optIn = (tsa: AuditedDevice): void =>
  tsa.order({ command: 'setCoverage', device: tsa.device, choice: 'public', reason: 'test' });

/** Lets the time pass until today is due. */
export function waitUntilDue({ cluster }: AuditedDevice): void {
  cluster.now = dueAt(dayOf(cluster.now));
  cluster.propose('n1', { kind: 'checkpoint' });
}

/** Null if no day is due. */
export async function dueStatements(tsa: AuditedDevice): Promise<readonly Uint8Array[] | null> {
  const due = tsa.cluster.stateMachine.dueCoverage();
  return due && (await deriveCoverage(coverageLogOf(tsa.log()), due, tsa.trust, nodeVerifier));
}

/** With the days that are recorded, and the present doubts. */
export async function evidenceFileOf(tsa: AuditedDevice): Promise<Uint8Array> {
  const assemble = await evidenceAssembler(tsa.log(), async (device) => ({
    ok: true,
    file: await tsa.doubtsFile(device),
  }));
  return (await assemble(tsa.device)).file;
}

/** The evidence file for every day up to today, three days later. */
export async function publishedEvidence(tsa: AuditedDevice): Promise<Uint8Array> {
  waitUntilDue(tsa);
  await recordDueDays(tsa);
  return evidenceFileOf(tsa);
}

/** A recovery leaves n1 and n4. */
export const twoNodesOf = ({ cluster }: AuditedDevice): readonly string[] =>
  cluster.stateMachine.recoveries().length === 0 ? ['n1', 'n2'] : ['n1', 'n4'];

export async function recordDueDays(tsa: AuditedDevice): Promise<void> {
  for (let statements = await dueStatements(tsa); statements !== null; statements = await dueStatements(tsa))
    for (const node of twoNodesOf(tsa)) {
      const step = tsa.cluster.propose(node, { kind: 'coverage', statements });
      if (!step.accepted) throw new Error(step.reason);
    }
}

/** As `taactl service export-final` makes them. @param evidenceFile null for a TSA without public evidence */
export async function gapProofsOf(tsa: AuditedDevice, evidenceFile: Uint8Array | null, maxBytes = Infinity) {
  const doubts = await tsa.doubtsFile();
  const { cluster, device, genesisFile } = tsa;
  const log = {
    ...tsa.log(),
    stateMachine: cluster.stateMachine,
    published: cluster.leaves.length,
    genesisFile,
  };
  const evidence = evidenceFile && verifyEvidenceFile(evidenceFile, tsa.trust, nodeVerifier);
  if (evidence?.ok === false) throw new Error(evidence.reason.code);
  const source = directorySource(log, { device, identity: device });
  const proofs = [] as Uint8Array[];
  const counts = await makeGapProofs(
    { log, source, evidence, doubts: new Map([[device, doubts]]), maxBytes },
    async (proof) => void proofs.push(proof),
  );
  return { ...counts, proofs };
}
