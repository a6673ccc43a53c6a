/**
 * Chooses how a hostile sender presents evidence files: their names, loose or packed, damaged, in ZIP files, or beside documents that pose
 * as evidence.
 */

import { bytesOf } from '#base/bytes.js';
import { recogniseEvidence } from '#evidence/file-kinds.js';
import type { Prng } from '../../simulation/prng.js';
import { tokenOver } from '../../verifier/documents/documents.js';
import { zipOf } from '../../verifier/documents/zip.js';
import type { NamedFiles } from '../../verifier/interfaces.js';
import type { Files } from '../evidence.js';
import { proofFor, type Dispute } from './dispute.js';

const endings = { lists: 'tokens' } as Readonly<Record<string, string>>;

export function usualName(stem: string, file: Uint8Array): string {
  const kind = recogniseEvidence(file) ?? 'proof';
  return `${stem}.${endings[kind] ?? kind}`;
}

export interface SentFiles {
  readonly files: NamedFiles;
  /** The names of the files that the sender has damaged. */
  readonly damaged: readonly string[];
}

const asPem = (file: Uint8Array): Uint8Array =>
  bytesOf(`-----BEGIN EVIDENCE-----\n${Buffer.from(file).toString('base64')}\n-----END EVIDENCE-----\n`);

function damage(file: Uint8Array, prng: Prng): Uint8Array {
  const at = prng.between(0, file.length - 1);
  return prng.chance(0.3) ? file.subarray(0, at) : Uint8Array.from(file).with(at, (file[at] ?? 0) ^ 1);
}

export function chooseForms(chosen: Files, { token }: Dispute, prng: Prng): SentFiles {
  const packed = chosen.filter(() => prng.chance(0.35));
  const loose = chosen.filter((file) => !packed.includes(file));
  const files: Record<string, Uint8Array> = {};
  const damaged: string[] = [];
  for (const [i, file] of [...loose, ...(packed.length > 0 ? [proofFor(token, packed)] : [])].entries()) {
    const isDamaged = prng.chance(0.2);
    const bytes = isDamaged ? damage(file, prng) : file;
    const name = prng.pick([
      usualName(`sent${i}`, file),
      usualName(`sent${i}`, file),
      `sent${i}.bin`,
      `sent${i}.evidence`,
    ]);
    files[name] = prng.chance(0.15) ? asPem(bytes) : bytes;
    if (isDamaged) damaged.push(name);
  }
  return { files, damaged };
}

/** The names of what a ZIP file holds, and the ZIP file. It has the sender's evidence, and tokens that aim at the reader's document. */
export function chooseZip(sent: NamedFiles, { token }: Dispute, prng: Prng) {
  // The signature is the last field of a token.
  const forged = Uint8Array.from(token).with(-3, (token.at(-3) ?? 0) ^ 1);
  const attacks: NamedFiles = {
    'invoice.txt.tsr': tokenOver(bytesOf('another document')),
    'copy.tsr': forged,
    'cut.tsr': token.subarray(0, 200),
  };
  const entries = [...Object.entries(sent), ...Object.entries(attacks).filter(() => prng.chance(0.6))];
  return { names: entries.map(([name]) => `sent.zip/${name}`), zip: zipOf(entries) };
}

/** Altered documents that try to leave the check by looking like evidence. None of the `documents` may get a Yes. */
export function chooseDisguises(evidence: Uint8Array, prng: Prng) {
  const comment = Buffer.concat([bytesOf('an altered offer\n%'), asPem(evidence)]);
  const disguises: readonly NamedFiles[] = [
    { 'order.txt': evidence, [prng.pick(['order.tsr', 'order.txt.tsr'])]: tokenOver(bytesOf('an order')) },
    { 'contract.pdf': evidence },
    { 'offer.txt': comment },
  ];
  const chosen = disguises.filter(() => prng.chance(0.3));
  return {
    files: Object.assign({}, ...chosen) as NamedFiles,
    documents: chosen.map((files) => Object.keys(files)[0] ?? ''),
  };
}
