/** Reads the files that go to the offline root CA and back for a renewal. They hold only signed certificates, so the CA need not trust their sender. */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { taaOids } from '#base/oids.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import { holdersIn } from '#platform/files/certificate-chain.js';
import { certificatesOf, explainWrongFile } from '#platform/pki/foreign-files.js';
import { DAY_S } from '#base/time/types.js';
import type { Identity } from '#evidence/identity.js';
import { identityOf } from '../../cluster-client/credentials.js';
import { usageError } from '../../cluster-client/errors.js';
import { readFileOf } from '../trust.js';

/** Room for a certificate of every device and person that can be registered. */
const BUNDLE = { name: 'a file of certificates', most: 20_000_000 };

export interface HolderCertificate {
  readonly certificate: Certificate;
  readonly identity: Identity;
  readonly isIssuing: boolean;
  /** Such as `admin/yamada` or `node/tokyo (issuing)`. */
  readonly label: string;
  /** The hexadecimal SHA-256 of the key. */
  readonly key: string;
}

export function describeCertificate(certificate: Certificate, file: string): HolderCertificate {
  const identity = identityOf(file, certificate);
  const isIssuing = certificate.extendedKeyUsage?.includes(taaOids.statementSigning) === true;
  const label = `${identity.role}/${identity.name}${isIssuing ? ' (issuing)' : ''}`;
  return { certificate, identity, isIssuing, label, key: hexOf(sha256(certificate.spki)) };
}

/**
 * Reads files, and the certificate files of directories. Of several certificates for one name and key, the one that ends last counts.
 * @throws CliError usage, CredentialError
 */
export function readHolderCertificates(paths: readonly string[]): readonly HolderCertificate[] {
  const found = paths.flatMap(filesAt).flatMap((file) => {
    const bytes = readFileOf('FILE', file, BUNDLE);
    const certificates = certificatesOf(bytes);
    if (certificates.length === 0)
      throw usageError(`${file} ${explainWrongFile('certificate', file, bytes)}`);
    return holdersIn(certificates.map(parseCertificate)).map((each) => describeCertificate(each, file));
  });
  if (found.length === 0)
    throw usageError(`${paths.join(', ')}: there is no certificate of a person, a node or a TSA`);
  found.sort((a, b) => a.certificate.notAfter - b.certificate.notAfter);
  const newest = new Map(found.map((each) => [`${each.label} ${each.key}`, each]));
  return [...newest].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, each]) => each);
}

/** Hidden files are skipped, because macOS leaves one beside each file on a USB stick. */
const filesAt = (path: string): readonly string[] =>
  statSync(path, { throwIfNoEntry: false })?.isDirectory() === true
    ? readdirSync(path).flatMap((name) =>
        /^[^.].*\.(crt|cer|pem|der)$/i.test(name) ? [join(path, name)] : [],
      )
    : [path];

/** A renewal lives for at least `days` and as long as its predecessor did, and never ends before it. */
export function renewedEnd(
  { notBefore, notAfter }: Certificate,
  days: number,
  now: PosixSeconds,
): PosixSeconds {
  const life = Math.floor((notAfter - notBefore) / DAY_S);
  return Math.max(notAfter + 1, now + Math.max(days, life) * DAY_S);
}
