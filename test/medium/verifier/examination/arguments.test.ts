/** Tests that a caller's wrong argument is not blamed on a document's sender. */

import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { Verifier, type SentDocument } from '#verifier/index.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const invoice = bytesOf('an invoice');

test('Verifier throws a TypeError that names each argument of a wrong type', async (t) => {
  const scene = new StampingTsa();
  const { genesis, fingerprint, now } = scene;
  const good = { name: 'a.txt', bytes: invoice, token: scene.stamp(invoice) };
  const view = new DataView(new ArrayBuffer(4));
  const naming = (name: string) => ({ instanceOf: TypeError, message: new RegExp(`^${name} must`) });
  const documents = { name: undefined, bytes: view, token: new Uint16Array(2), proof: 'a.proof' };
  for (const [name, value] of Object.entries(documents)) {
    const document = { ...good, [name]: value } as SentDocument;
    await t.throwsAsync(scene.verifier().checkDocument(document, now), naming(name));
    await t.throwsAsync(scene.verifier().makeProof(document, now), naming(name));
  }
  await t.throwsAsync(scene.verifier().checkDocument(null as never, now), naming('document'));
  for (const [name, value] of [
    ['genesis', view],
    ['read', 'https://taa.example/'],
    ['cacheBytes', '1 GB'],
    ['maxListBytes', NaN],
    ['confirmed', 'false'],
    ['outsideDateRoots', null],
    ['outsideDateRoots', ['pem']],
  ] as const)
    t.throws(() => new Verifier({ genesis, fingerprint, [name]: value }), naming(name));
  t.throws(() => scene.verifier().addEvidence(view as never), naming('file'));
  t.throws(() => scene.verifier().checkCertificate({ receipt: view as never }, now), naming('receipt'));
});
