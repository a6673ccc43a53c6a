/**
 * A service that has run for a while, and checks each invoice with one `Verifier`. As a yardstick, it can do
 * only what no check can avoid: one hash of the invoice, and one signature. It prints the number of good
 * answers, and their processor time in seconds.
 */

import { generateKeyPairSync, hash, sign, verify } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { deserialize } from 'node:v8';
import type * as Library from '#verifier/index.js';

export interface Invoices {
  readonly isYardstick: boolean;
  /** The folder holds this many PDFs for the measurement, and as many before them, while V8 compiles. */
  readonly count: number;
  readonly folder: string;
  readonly library: string;
  readonly genesis: string;
  readonly evidence: string;
  readonly fingerprint: string;
}

const task = deserialize(readFileSync(process.argv[2] as string)) as Invoices;
const { Verifier } = (await import(pathToFileURL(task.library).href)) as typeof Library;
const verifier = new Verifier({ genesis: readFileSync(task.genesis), fingerprint: task.fingerprint });
verifier.addEvidence(readFileSync(task.evidence));
const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const attributes = Buffer.alloc(128);
const signature = sign('sha256', attributes, privateKey);

async function isGood(bytes: Uint8Array): Promise<boolean> {
  if (task.isYardstick) {
    hash('sha256', bytes);
    return verify('sha256', attributes, publicKey, signature);
  }
  const { answer } = await verifier.checkDocument({ name: 'invoice.pdf', bytes }, new Date());
  return answer === 'yes' || answer === 'provisional';
}

const read = (n: number): Uint8Array => readFileSync(join(task.folder, `${n}.pdf`));
for (let n = 0; n < task.count; n++) await isGood(read(n));
const invoices = Array.from({ length: task.count }, (_, n) => read(task.count + n));
const before = process.cpuUsage();
let answered = 0;
for (const bytes of invoices) if (await isGood(bytes)) answered++;
const { user, system } = process.cpuUsage(before);
console.log(answered, (user + system) / 1e6);
