/** Writes the golden evidence file and the index file of its published folder. It never replaces an existing file. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { generateKey } from '#platform/pki/signer.js';
import { NS_PER_S } from '#base/time/types.js';
import { genesisDocument, genesisHash } from '#evidence/genesis.js';
import { encodeIndex } from '#evidence/published/index-file.js';
import { readUnitCertificate, type UnitCertificate } from '#evidence/time-stamp-token.js';
import { AuditedDevice } from '../audited-device.js';
import { optIn, publishedEvidence } from '../coverage.js';
import { fixture } from '../fixtures.js';
import { makeToken, unitCertificate } from '../token-maker.js';

const tsa = new AuditedDevice(8);
const key = generateKey('ecdsa-p256');
const unit = readUnitCertificate(unitCertificate(key)) as UnitCertificate;
tsa.units([unit.der]);
optIn(tsa);
// Read as UTC, this is 37 s after the audit.
const genTime = new Date(Number(tsa.audit() / NS_PER_S) * 1000).toISOString().replace(/[-:T]|\.000/g, '');
const files = {
  'tsa.evidence': await publishedEvidence(tsa),
  'evidence.index': encodeIndex({
    fingerprint: genesisHash(genesisDocument(tsa.genesis)),
    tsas: [{ name: 'tsa', device: tsa.device, certificates: [unit] }],
  }),
  'genesis.cbor': tsa.genesisFile,
  'token.tst': makeToken(key, { genTime }),
};
mkdirSync(fixture('formats/coverage'));
for (const [name, bytes] of Object.entries(files)) writeFileSync(fixture(`formats/coverage/${name}`), bytes);
