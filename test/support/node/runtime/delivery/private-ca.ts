/** Creates a private certificate authority, and TLS certificates for servers on loopback. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createRoot, openAuthority } from '#platform/pki/ca.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey, softwareSigner, spkiOf } from '#platform/pki/signer.js';

const DAY_S = 86_400;

export interface ServerIdentity {
  readonly key: string;
  readonly cert: string;
}

/** Writes the root to `ca.crt` in PEM, and to `ca.cer` in DER, as Windows exports it. */
export function privateCa(directory: string) {
  const now = Math.floor(Date.now() / 1_000);
  const notBefore = now - 10 * DAY_S;
  const signer = softwareSigner(generateKey('ecdsa-p256'));
  const root = createRoot({ commonName: 'Private CA', notBefore, notAfter: now + 10 * DAY_S }, signer);
  const file = join(directory, 'ca.crt');
  const derFile = join(directory, 'ca.cer');
  writeFileSync(file, encodePem('CERTIFICATE', root));
  writeFileSync(derFile, root);
  const issue = ({
    daysLeft = 1,
    daysOld = 9,
    dnsNames = [] as string[],
    ipAddresses = ['127.0.0.1'],
  } = {}): ServerIdentity => {
    const key = generateKey('ecdsa-p256');
    const certificate = openAuthority(root, signer).issue({
      identity: { clusterId: 'servers.example', role: 'node', name: 'server' },
      purpose: 'tls',
      spki: spkiOf(key),
      notBefore: now - daysOld * DAY_S,
      notAfter: now + daysLeft * DAY_S,
      dnsNames,
      ipAddresses,
    });
    return {
      key: key.export({ type: 'pkcs8', format: 'pem' }).toString(),
      cert: encodePem('CERTIFICATE', certificate),
    };
  };
  return { file, derFile, issue };
}
