/**
 * Defines fuzz targets for the parser of PDF revisions. Any change that is appended after a time-stamp must get a verdict, and no damage may let a
 * changed amount in the document pass.
 */

import { inflateRawSync, deflateRawSync } from 'node:zlib';
import { inflate } from '#base/inflate.js';
import { bytesSource } from '#verifier/documents/source.js';
import { findHiddenStamps } from '#verifier/documents/pdf/hidden-stamps.js';
import { compared, contract, Draft, edits } from '../verifier/documents/pdf-edits.js';
import { appendRevision, newPdf, pdfBytes, pdfText, xrefFormats } from '../verifier/documents/pdf-updates.js';
import { must, type FuzzTarget } from './target.js';

const stamped = newPdf(contract);
const drafts = (): readonly Draft[] =>
  Object.values(edits)
    .flatMap((named) => Object.values(named))
    .map((edit) => {
      const draft = new Draft();
      edit(draft);
      return draft;
    });

async function verdictOn(file: Buffer): Promise<string> {
  const { verdict } = await compared(stamped, file);
  await findHiddenStamps(bytesSource(file));
  if (/\n4 0 obj\n[^(]*stream\nBT \/F1 14 Tf 5 170 Td \(Total 90000/.test(pdfText(file)))
    must(verdict === 'changed' || verdict === 'cannotTell', 'another amount is noticed');
  return verdict;
}

export const pdfTargets: readonly FuzzTarget[] = [
  {
    name: 'pdf-revision',
    corpus: xrefFormats.flatMap((format) =>
      drafts().map((draft) => new Uint8Array(draft.saveOnto(stamped, { format }).subarray(stamped.length))),
    ),
    run: (input) => verdictOn(Buffer.concat([stamped, input])),
  },
  {
    // The cross-references are written after the damage, so that it reaches the rules.
    name: 'pdf-objects',
    corpus: drafts().map(({ objects }) => {
      const changed = Object.entries(objects).map(([number, body]) =>
        body === contract[Number(number)] ? '' : body,
      );
      return new Uint8Array(pdfBytes(changed.join('|')));
    }),
    run: (input) => {
      const objects = pdfText(input)
        .split('|')
        .flatMap((body, i) => (body === '' ? [] : [[i + 1, body] as const]));
      return verdictOn(
        appendRevision(stamped, Object.fromEntries(objects), {
          format: input.length % 2 ? 'table' : 'objectStream',
        }),
      );
    },
  },
  {
    name: 'inflate',
    corpus: [0, 1, 9].map((level) => new Uint8Array(deflateRawSync(stamped.subarray(0, 1_500), { level }))),
    run: (input) => {
      const result = inflate(input, 1e7);
      let expected: Buffer;
      try {
        expected = inflateRawSync(input);
      } catch {
        return typeof result === 'string' ? result : 'left to the checksum';
      }
      must(typeof result !== 'string' && expected.equals(result), 'the same bytes as from zlib');
      return 'inflated';
    },
  },
];
