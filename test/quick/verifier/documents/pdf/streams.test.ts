import { deflateSync } from 'node:zlib';
import test from 'ava';
import { bytesSource } from '#verifier/documents/source.js';
import { outcomes } from '#verifier/documents/outcomes.js';
import { decodeStream } from '#verifier/documents/pdf/filters.js';
import { findHiddenStamps } from '#verifier/documents/pdf/hidden-stamps.js';
import type { Value } from '#verifier/documents/pdf/objects.js';
import { contract } from '../../../../support/verifier/documents/pdf-edits.js';
import { newPdf, withEntries } from '../../../../support/verifier/documents/pdf-updates.js';

test('a stream is decoded with each predictor of PNG, within its limit and with its checksum', (t) => {
  const parameters = new Map(Object.entries({ Predictor: 15, Columns: 2 }));
  const dictionary = new Map<string, Value>(
    Object.entries({ Filter: ['FlateDecode'], DecodeParms: parameters }),
  );
  const data = deflateSync(Uint8Array.of(0, 10, 20, 1, 5, 255, 2, 1, 2, 3, 1, 1, 4, 20, 1));
  t.deepEqual([...decodeStream(dictionary, data, 15)], [10, 20, 5, 4, 6, 6, 4, 6, 24, 25]);
  t.throws(() => decodeStream(dictionary, data, 14), { message: /\d+ inflated bytes/ });
  t.throws(() => decodeStream(dictionary, data.fill(0, data.length - 2), 15), { message: /damaged/ });
});

test('signatures in object streams and attachments are noticed, or the PDF counts as not opened', async (t) => {
  const hidden = (pdf: Uint8Array): Promise<unknown> => findHiddenStamps(bytesSource(pdf));
  const nothing = { signatures: [], usageRights: null, unopened: null };
  const format = 'objectStream';
  t.deepEqual(await hidden(newPdf(contract, { format })), nothing);
  t.deepEqual(await hidden(newPdf(contract).subarray(0, -20)), nothing);
  const signed = { ...contract, 16: '<< /V << /ByteRange [0 1 2 3] /Contents <3000> >> >>' };
  t.deepEqual(await hidden(newPdf(signed, { format })), { ...nothing, signatures: [Uint8Array.of(0x30, 0)] });
  t.like(await hidden(newPdf(signed, { format }).subarray(0, -20)), { unopened: outcomes.pdfNotOpened });
  t.like(await hidden(newPdf(signed, { format, trailer: '/Root 1 0 R /Encrypt << >>' })), {
    unopened: outcomes.pdfNotOpened,
  });
  for (const attached of [
    { 1: withEntries(contract[1] ?? '', '/Names << /EmbeddedFiles << /Names [(a.pdf) << >>] >> >>') },
    { 14: '[<< /Subtype /FileAttachment >>]' },
  ])
    t.deepEqual(await hidden(newPdf({ ...contract, ...attached }, { format })), {
      ...nothing,
      unopened: outcomes.attachmentNotOpened,
    });
});
