/** Tests the largest CRLs that a node reads: a real one fits, and a denser one does not end the node. */

import { sign } from 'node:crypto';
import type { ExecutionContext } from 'ava';
import { DerReader, sequence, Tag } from '#base/der.js';
import { readForeignCertificate, type ForeignCertificate } from '#evidence/validity/certificate.js';
import { MAX_CRL_BYTES } from '#evidence/validity/crl.js';
import type { Listing } from '#node/runtime/revocation/crl-lookup.js';
import { CrlResources } from '#node/runtime/revocation/crl-resources.js';
import { date, Holder } from '../../../../support/evidence/openssl-ca.js';
import { opensslTest as test } from '../../../../support/openssl.js';

/** The version, the algorithm, the issuer and two dates. */
const FIELDS_BEFORE_ENTRIES = 5;

/** OpenSSL would take minutes, so the entries are put into its empty CRL, which is then signed again. */
function fullCrl(ca: Holder, serialBytes: number): Uint8Array {
  const empty = DerReader.whole(
    ca.crl({ from: date('2030-01-01'), until: date('2031-01-01') }),
    Tag.sequence,
  );
  const body = empty.into(Tag.sequence);
  const fields: Uint8Array[] = [];
  while (!body.done) fields.push(body.element(body.nextTag as number).bytes);
  const serial = Buffer.concat([Buffer.of(Tag.integer, serialBytes), Buffer.alloc(serialBytes, 1)]);
  const entry = sequence(serial, Buffer.from('\x17\x0d291231000000Z'));
  const count = Math.floor((MAX_CRL_BYTES - 1_000) / entry.length);
  const entries = Buffer.alloc(count * entry.length, entry);
  for (let i = 0; i < count; i++) entries.writeUIntBE(0x10_0000 + i, i * entry.length + 1 + serialBytes, 3);
  const signed = sequence(...fields.toSpliced(FIELDS_BEFORE_ENTRIES, 0, sequence(entries)));
  const signature = sign('sha256', signed, ca.key);
  const bits = Buffer.concat([Buffer.of(Tag.bitString, signature.length + 1, 0), signature]);
  return sequence(signed, empty.element(Tag.sequence).bytes, bits);
}

async function listingIn(t: ExecutionContext, serialBytes: number): Promise<Listing | undefined> {
  t.timeout(600_000);
  const ca = new Holder('CA');
  const certificate = readForeignCertificate(ca.issueUnit('Unit').certificate) as ForeignCertificate;
  const unit = { certificate, list: [ca.certificate], device: 'tsa', addresses: { crls: [], issuers: [] } };
  const resources = new CrlResources({ check: true, issuers: null, privateAddresses: false }, {});
  t.teardown(() => resources.close());
  return (await resources.lookUp([unit], [fullCrl(ca, serialBytes)]))[0];
}

test('a node reads a CRL of 50 MB with serial numbers of 20 bytes', async (t) => {
  t.like(await listingIn(t, 20), { is: 'clear' });
});

test('a CRL that fills the heap of its reader leaves the node running', async (t) => {
  t.like(await listingIn(t, 3), { is: 'unknown' });
});
