/** The files beside a document, which nobody asked about, help to find its stamp and never spoil its check. */

import test from 'ava';
import { context, explicit, integer, octetString, oid, retag, sequence, setOf } from '#base/der.js';
import { oids } from '#base/oids.js';
import { generateKey } from '#platform/pki/signer.js';
import { checkDocuments } from '#verifier/documents/check.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import { mlDsaOid, mlDsaUnit, signWithMlDsa } from '../../../../support/evidence/ml-dsa.js';
import { makeToken } from '../../../../support/evidence/token-maker.js';
import { tokenOver, trustingJudge } from '../../../../support/verifier/documents/documents.js';
import { signatureOver } from '../../../../support/verifier/documents/signatures.js';

const DATA = '1.2.840.113549.1.7.1';
const SIGNATURE_TIME_STAMP = '1.2.840.113549.1.9.16.2.14';
const invoice = Buffer.from('an invoice');

/** A detached signature with a time-stamp. It has no signed attributes, and so states no digest of its document. */
function stampedWithoutDigest(document: Uint8Array): Uint8Array {
  const { der, issuer, serial } = mlDsaUnit('44');
  const algorithm = sequence(oid(oids.sha512));
  const stamp = sequence(oid(SIGNATURE_TIME_STAMP), setOf(makeToken(generateKey('ecdsa-p256'), {})));
  const signer = sequence(
    integer(1),
    sequence(issuer, integer(serial)),
    algorithm,
    sequence(oid(mlDsaOid('44'))),
    octetString(signWithMlDsa('44', document)),
    retag(context(1, true), setOf(stamp)),
  );
  const fields = [integer(1), setOf(algorithm), sequence(oid(DATA)), explicit(0, der), setOf(signer)];
  return sequence(oid(oids.signedData), explicit(0, sequence(...fields)));
}

const fileOf = (name: string, bytes: Uint8Array, isNeighbour: boolean): DocumentFile => ({
  name,
  isNeighbour,
  open: () => Promise.resolve(bytesSource(bytes)),
});

const neighbours: Readonly<Record<string, () => Uint8Array>> = {
  'a stamped signature that states no digest': () => stampedWithoutDigest(Buffer.from('another document')),
  'a signature of the document without a stamp': () => signatureOver(invoice),
};

for (const [what, signature] of Object.entries(neighbours))
  test(`a renamed document finds its token beside ${what}`, async (t) => {
    const files = [
      fileOf('renamed.txt', invoice, false),
      fileOf('a.p7s', signature(), true),
      fileOf('b.tsr', tokenOver(invoice), true),
    ];
    const answers: string[] = [];
    for await (const { answer } of checkDocuments(files, trustingJudge)) answers.push(answer);
    t.deepEqual(answers, ['yes']);
  });
