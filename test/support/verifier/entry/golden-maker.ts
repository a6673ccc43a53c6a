/**
 * Generates the samples in examples/intake, and prints their TAA's fingerprint and their date. The keys are random, so the
 * script refuses to overwrite existing samples.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bytesOf } from '#base/bytes.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { evidenceFileOf, publishedEvidence } from '../../evidence/coverage.js';
import { stop, release } from '../../evidence/stories/token-stories.js';
import { MemoryFolder } from './memory-folder.js';
import { StampingTsa } from './stamping-tsa.js';

function write(name: string, bytes: Uint8Array): void {
  const path = join(findPackageRoot(), 'examples/intake/samples', name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes, { flag: 'wx' });
}

function writeSite(folder: string, { files }: MemoryFolder): void {
  for (const [name, bytes] of files) write(`${folder}/${name}`, bytes as Uint8Array);
}

const invoice = (number: number, yen: number): Uint8Array => bytesOf(`Invoice ${number}: ${yen} yen`);

const tsa = new StampingTsa({ isRecording: true });
write('documents/good.pdf', await tsa.stampPdf());
const good = tsa.token;
write('documents/doubted.txt', invoice(6, 10_000));
const doubted = tsa.stamp(invoice(6, 10_000));
write('documents/doubted.txt.tsr', doubted);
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

const evidence = await publishedEvidence(tsa.tsa);
tsa.tsa.audit();
tsa.token = good;
const site = new MemoryFolder(tsa.genesis).publish({ tsa: evidence }, await tsa.hourlyList());
writeSite('taa', site);
write('documents/good.pdf.proof', await tsa.proof());
write('documents/fresh.pdf', await tsa.stampPdf('fresh'));
const freshList = await tsa.hourlyList();
console.log(tsa.fingerprint, tsa.now.toISOString());

await publishedEvidence(tsa.tsa);
tsa.token = doubted;
tsa.doubtLastToken();
writeSite('taa-later', site.publish({ tsa: await evidenceFileOf(tsa.tsa) }, freshList));
console.log(tsa.now.toISOString());
