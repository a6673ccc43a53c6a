/** Made the samples of examples/intake, once. Its keys are random, so it refuses to replace them. It prints the fingerprint and the date. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { publishedEvidence } from '../../evidence/coverage.js';
import { stop, release } from '../../evidence/stories/token-stories.js';
import { StampingTsa } from './stamping-tsa.js';

function write(name: string, bytes: Uint8Array): void {
  const path = join(findPackageRoot(), 'examples/intake/samples', name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes, { flag: 'wx' });
}

const invoice = (number: number, yen: number): Uint8Array => bytesOf(`Invoice ${number}: ${yen} yen`);

const tsa = new StampingTsa({ isRecording: true });
write('taa/genesis', tsa.genesis);
write('documents/good.pdf', await tsa.stampPdf());
const good = tsa.token;
write('documents/altered.txt', invoice(2, 90_000));
write('documents/altered.txt.tsr', tsa.stamp(invoice(2, 10_000)));
write('documents/unrecorded.txt', invoice(3, 10_000));
write('documents/unrecorded.txt.tsr', tsa.signPastGate(invoice(3, 10_000)));
tsa.tsa.audit();
stop(tsa.tsa);
write('documents/stopped.txt', invoice(4, 10_000));
const stopped = tsa.signPastGate(invoice(4, 10_000));
write('documents/stopped.txt.tsr', stopped);
release(tsa.tsa);
tsa.tsa.audit();
write('documents/unstamped.txt', invoice(5, 10_000));

write('taa/tsa.evidence', await publishedEvidence(tsa.tsa));
tsa.tsa.audit();
tsa.token = good;
const { name, bytes } = await tsa.hourlyList();
write(`taa/${name}`, bytes);
write('documents/good.pdf.proof', await tsa.proof());
write('documents/fresh.pdf', await tsa.stampPdf('fresh'));
console.log(tsa.fingerprint, tsa.now.toISOString());
