/** Tests which time-stamps of a CAdES signature an archive time-stamp covers. */

import test from 'ava';
import { concat } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { explicit, integer, octetString, oid, sequence, setOf } from '#base/der.js';
import { oids } from '#base/oids.js';
import { attributesUnderArchiveV3 } from '#verifier/documents/signatures/archived-attributes.js';
import { checkSignatures } from '#verifier/documents/signatures/cades.js';
import {
  readSignedData,
  readSignerInfo,
  type Attribute,
} from '#verifier/documents/signatures/signed-data.js';
import { Content } from '#verifier/documents/source.js';
import { isFinding, isStamp } from '#verifier/documents/stamp.js';
import { covers, type Stamp } from '#verifier/documents/validity/covering.js';
import { sample } from '../../../../support/verifier/documents/documents.js';

async function stampsIn(file: Uint8Array): Promise<{ signature: Stamp; archives: readonly Stamp[] }> {
  const data = readSignedData(file);
  const found = await checkSignatures(data, new Content([data.content ?? sample('invoice.txt')]));
  const stamps = found.filter(isFinding).filter(isStamp);
  const signature = stamps.find(({ kind }) => kind === 'signature') as Stamp;
  return { signature, archives: stamps.filter(({ kind }) => kind === 'archive') };
}

test('an archive time-stamp of version 2 covers the stamp of its signature, and one of version 3 does not if its index is empty', async (t) => {
  const { signature, archives } = await stampsIn(sample('archived.p7m'));
  t.deepEqual(
    archives.map((archive) => covers(archive, signature)),
    [true, false],
  );
  t.false(archives.some((archive) => covers(signature, archive)));
});

test('an archive time-stamp of version 3 covers the values that its index lists, in either edition', (t) => {
  const signer = readSignerInfo(readSignedData(sample('archived.p7m')).signers[0]);
  const [stamp] = signer.unsigned as [Attribute];
  const coveredWith = (hashed: Uint8Array): readonly Uint8Array[] => {
    const index = sequence(sequence(), sequence(), sequence(octetString(sha256(hashed))));
    const unsigned = explicit(1, sequence(oid('0.4.0.19122.1.5'), setOf(index)));
    const info = sequence(...signer.fields.map(({ bytes }) => bytes), unsigned);
    const data = sequence(integer(3), setOf(), sequence(oid(oids.timeStampToken)), setOf(info));
    const token = sequence(oid(oids.signedData), explicit(0, data));
    return attributesUnderArchiveV3(signer, token).flatMap(({ values }) => values.map(({ bytes }) => bytes));
  };
  const values = stamp.values.map(({ bytes }) => bytes);
  t.deepEqual(coveredWith(stamp.bytes), values);
  t.deepEqual(coveredWith(concat([oid(stamp.type), ...values])), values);
  t.deepEqual(coveredWith(oid(stamp.type)), []);
});
