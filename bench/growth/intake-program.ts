/** A document service with one `Verifier`. It prints how many documents got a good answer. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { deserialize } from 'node:v8';
import type * as Library from '#verifier/index.js';

export interface Intake {
  /**
   * Each document comes with its proof, or the service adds each proof as its own evidence, or one document is asked about every time,
   * or there are no proofs.
   */
  readonly work: 'sentProofs' | 'addedProofs' | 'oneProof' | 'evidenceFiles';
  /** The files that the service adds at its start. */
  readonly evidence: readonly string[];
  readonly count: number;
  readonly library: string;
  readonly folder: string;
  readonly genesis: string;
  readonly fingerprint: string;
}

const task = deserialize(readFileSync(process.argv[2] as string)) as Intake;
const { Verifier } = (await import(pathToFileURL(task.library).href)) as typeof Library;
const verifier = new Verifier({ genesis: readFileSync(task.genesis), fingerprint: task.fingerprint });
for (const path of task.evidence) verifier.addEvidence(readFileSync(path));
let answered = 0;
for (let n = 0; n < task.count; n++) {
  const name = `${task.work === 'oneProof' ? 0 : n}.txt`;
  const read = (ending: string): Uint8Array => readFileSync(join(task.folder, name + ending));
  const proof = task.work === 'sentProofs' ? read('.proof') : null;
  if (task.work === 'addedProofs' || task.work === 'oneProof') verifier.addEvidence(read('.proof'));
  const { answer } = await verifier.checkDocument(
    { name, bytes: read(''), token: read('.tsr'), proof },
    new Date(),
  );
  if (answer === 'yes' || answer === 'provisional') answered++;
}
console.log(answered);
