/** Wrote the golden evidence file once. It never replaces a file. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { generateKey } from '#platform/pki/signer.js';
import { NS_PER_S } from '#base/time/types.js';
import { AuditedDevice } from '../audited-device.js';
import { optIn, publishedEvidence } from '../coverage.js';
import { fixture } from '../fixtures.js';
import { makeToken, unitCertificate } from '../token-maker.js';

const tsa = new AuditedDevice(8);
const key = generateKey('ecdsa-p256');
tsa.units([unitCertificate(key)]);
optIn(tsa);
// Read as UTC, this is 37 s after the audit.
const genTime = new Date(Number(tsa.audit() / NS_PER_S) * 1000).toISOString().replace(/[-:T]|\.000/g, '');
const files = {
  'tsa.evidence': await publishedEvidence(tsa),
  'genesis.cbor': tsa.genesisFile,
  'token.tst': makeToken(key, { genTime }),
};
mkdirSync(fixture('formats/coverage'));
for (const [name, bytes] of Object.entries(files)) writeFileSync(fixture(`formats/coverage/${name}`), bytes);
