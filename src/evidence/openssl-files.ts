/** Exports a certificate as files that OpenSSL can verify without this software. */

import { toBase64 } from '#base/base64.js';
import { readSignedData } from './certificate/cms.js';

export interface OpensslFiles {
  /** CMS SignedData in DER, for a `.p7m`. */
  readonly certificate: Uint8Array;
  /** The X.509 certificate of the node that signed it, and any between it and the root, for a `.pem`. */
  readonly chain: string;
}

/**
 * Converts a time-audit certificate into files that OpenSSL can verify.
 * @param der CMS SignedData with a time-audit statement @throws CmsError for anything else
 */
export function opensslFiles(der: Uint8Array): OpensslFiles {
  const { signer, authorities } = readSignedData(der);
  return { certificate: der, chain: [signer, ...authorities].map((one) => pem(one.der)).join('') };
}

const pem = (der: Uint8Array): string =>
  `-----BEGIN CERTIFICATE-----\n${toBase64(der).replace(/.{64}(?=.)/g, '$&\n')}\n-----END CERTIFICATE-----\n`;
