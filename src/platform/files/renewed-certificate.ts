/**
 * Stores and loads the renewed TLS certificate that a node, a person or a TSA has fetched. The renewal is kept in the holder's state
 * directory, and the certificate file that the configuration names is never changed.
 */

import { X509Certificate } from 'node:crypto';
import { dirname } from 'node:path';
import { nodeVerifier } from '#base/crypto.js';
import { isRenewalOf } from '#evidence/certificate-expiry.js';
import type { Identity } from '#evidence/identity.js';
import { posixLabel } from '#base/calendar.js';
import { makeDirectory, writeFileAtomically } from './atomic-file.js';
import { splitCertificates, tryParseCertificate } from './certificate-chain.js';
import { fileKinds, readNamedFile } from './named-file.js';

/** Its name in a node's data directory and in the store of a TSA. */
export const RENEWED_CERTIFICATE = 'tls-renewed.crt';

/** The command with which somebody who can still connect gets the renewal of a holder who cannot. */
export const renewalExportCommand = ({ role, name }: Identity): string =>
  `taactl expiry export --holder ${role}/${name} --out ${RENEWED_CERTIFICATE}`;

type Chain = readonly Uint8Array[];

/** Whether this DER certificate renews the first one of the chain, by this host's clock. */
export function renews(der: Uint8Array, chain: Chain, roots: Chain): boolean {
  const [candidate, present] = [der, ...chain.slice(0, 1)].map(tryParseCertificate);
  if (candidate == null || present == null) return false;
  return isRenewalOf(candidate, present, roots, Date.now() / 1000, nodeVerifier);
}

/** The chain to present. A file that is missing, damaged or for another key is ignored, and the configured chain applies. */
export function withRenewal(configured: Chain, file: string, roots: Chain): Chain {
  try {
    // A file that an operator has exported has a certificate for each key of the holder.
    const der = splitCertificates(readNamedFile(file, fileKinds.pem)).find((each) =>
      renews(each, configured, roots),
    );
    return der === undefined ? configured : [der];
  } catch {
    return configured;
  }
}

export async function storeRenewal(file: string, der: Uint8Array): Promise<void> {
  await makeDirectory(dirname(file));
  await writeFileAtomically(file, Buffer.from(new X509Certificate(der).toString()), 0o644);
}

/** Why a certificate is not valid by this host's clock; null if it is, or if it cannot be read. */
export function dateFault(der: Uint8Array): string | null {
  const { notBefore = 0, notAfter = Infinity } = tryParseCertificate(der) ?? {};
  const now = Date.now() / 1000;
  if (notAfter < now) return `it expired on ${posixLabel(notAfter)}`;
  return now < notBefore
    ? `it is not valid before ${posixLabel(notBefore)}; check the clock of the root's machine`
    : null;
}
