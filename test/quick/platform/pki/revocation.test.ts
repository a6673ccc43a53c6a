/** Tests the revocation request, and the proof of possession of the key, that are prepared for the CA which must revoke an X.509 certificate. */

import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { proofOfKey, revocationText } from '#operations/operator/revocation.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { genesisFixture, clusterId } from '../../../support/evidence/genesis-fixture.js';
import { directoryFor } from '../../../support/directory-for.js';
import { opensslTest } from '../../../support/openssl.js';

opensslTest(
  'OpenSSL accepts the proof of possession, and the revocation request names the certificate',
  (t) => {
    const key = generateKey('ecdsa-p256');
    const certificate = genesisFixture().authority.issue({
      identity: { clusterId, role: 'client', name: 'tsa1' },
      purpose: 'tls',
      spki: spkiOf(key),
      notBefore: 1_795_000_000,
      notAfter: 1_795_086_400,
    });
    const file = join(directoryFor(t, 'taa-revocation-'), 'proof.csr');
    writeFileSync(file, proofOfKey(key, certificate));
    const shown = execFileSync('openssl', ['req', '-in', file, '-noout', '-verify', '-subject', '-pubkey'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    });
    t.regex(shown, /Proof of key compromise [0-9a-f]{32}/);
    t.true(shown.includes(Buffer.from(spkiOf(key)).toString('base64').slice(0, 64)));
    const text = revocationText({ certificate, since: null, reason: 'stolen\nInjected: x', by: 'sven, c' });
    t.regex(text, /Serial number \/ シリアル番号: [0-9a-f]+\n/);
    t.regex(text, /事由: stolen, Injected: x\n/, 'one line stays one line');
    t.regex(text, /BEGIN CERTIFICATE/);
  },
);
