/** Renews certificates at the offline root CA: only those that a root of the genesis issued, and with the same name, role, key and addresses. */

import { X509Certificate } from 'node:crypto';
import { join } from 'node:path';
import { dateOf } from '#state-machine/expiry/texts.js';
import { equalBytes } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { nodeVerifier } from '#base/crypto.js';
import { oids } from '#base/oids.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import { subjectOf } from '#platform/files/certificate-chain.js';
import { IssueRefusedError, type CertificateAuthority } from '#platform/pki/ca.js';
import { encodePem } from '#platform/pki/pem.js';
import type { Genesis } from '#evidence/genesis.js';
import { isIssuedUnder } from '#evidence/roots.js';
import { refuseExisting, writeTogether } from '../new-files.js';
import { renewedEnd, type HolderCertificate } from './certificates.js';

export interface RenewalRequest {
  readonly genesis: Pick<Genesis, 'clusterId' | 'trustAnchors'>;
  readonly authority: CertificateAuthority;
  readonly days: number;
  /** Lets certificates end with the root, if that ends too soon for their whole life. */
  readonly untilRootEnds: boolean;
  readonly out: string;
  readonly now: PosixSeconds;
}

export interface PlannedRenewal extends HolderCertificate {
  readonly notAfter: PosixSeconds;
  readonly file: string;
}

/** @throws IssueRefusedError if any of them cannot be renewed, because that file is then not what the cluster exported */
export function planRenewals(
  holders: readonly HolderCertificate[],
  request: RenewalRequest,
): readonly PlannedRenewal[] {
  const { genesis, authority, days, untilRootEnds, out, now } = request;
  const roots = genesis.trustAnchors.map(parseCertificate);
  const root =
    roots.find(({ der }) => equalBytes(der, authority.certificate.der)) ??
    roots.find(
      ({ spki, subject }) =>
        equalBytes(spki, authority.certificate.spki) && equalBytes(subject, authority.certificate.subject),
    );
  if (root === undefined)
    throw new IssueRefusedError(
      `${subjectOf(authority.certificate.der)} is not a root of this genesis; name one of its roots with --authority`,
    );
  const names = new Set<string>();
  return holders.map((holder) => {
    const { certificate, identity, isIssuing, label, key } = holder;
    const fault = faultOf(holder, request);
    if (fault !== null)
      throw new IssueRefusedError(`the certificate of ${label} ${fault}; nothing was signed`);
    const wanted = renewedEnd(certificate, days, now);
    // One that already ends with the root gains nothing, but must not keep the others from being renewed.
    const mayEndWithRoot = untilRootEnds && root.notAfter >= Math.max(now, certificate.notAfter);
    if (wanted > root.notAfter && !mayEndWithRoot) throw rootEndsFirst(root, roots, label, wanted);
    const name = `${isIssuing ? 'issuing' : identity.role}-${identity.name}`;
    // A TSA can have several keys.
    const file = join(out, names.has(name) ? `${name}+${key.slice(0, 8)}.crt` : `${name}.crt`);
    names.add(name);
    return { ...holder, notAfter: Math.min(wanted, root.notAfter), file };
  });
}

function faultOf(
  { certificate, identity, isIssuing }: HolderCertificate,
  { genesis, now }: RenewalRequest,
): string | null {
  const { der, notBefore, extendedKeyUsage } = certificate;
  if (identity.clusterId !== genesis.clusterId) return `is for the cluster ${identity.clusterId}`;
  if (!isIssuedUnder([der], genesis.trustAnchors, notBefore, nodeVerifier))
    return 'was not issued by a root of the genesis';
  if (!isIssuing && extendedKeyUsage?.includes(oids.clientAuth) !== true)
    return 'is neither for TLS nor for issuing';
  return now < notBefore
    ? `begins on ${dateOf(notBefore)}, but this machine's clock says ${dateOf(now)}; set the clock`
    : null;
}

function rootEndsFirst(
  root: Certificate,
  roots: readonly Certificate[],
  label: string,
  wanted: PosixSeconds,
): IssueRefusedError {
  const other = roots.find(({ notAfter }) => notAfter >= wanted);
  const remedy =
    other === undefined
      ? 'no root of the genesis lasts that long, so give --until-root-ends and plan a new cluster'
      : `use the root ${subjectOf(other.der)}`;
  return new IssueRefusedError(
    `this root ends on ${dateOf(root.notAfter)}, but the certificate of ${label} has to last until ${dateOf(wanted)}; ${remedy}`,
  );
}

/** Writes all certificates or none. @throws FileExistsError */
export function signRenewals(plan: readonly PlannedRenewal[], { authority, out, now }: RenewalRequest): void {
  refuseExisting(plan.map(({ file }) => file));
  const files = plan.map(({ certificate, identity, isIssuing, notAfter, file }) => {
    const { spki, dnsNames } = certificate;
    const purpose = isIssuing ? 'statement' : 'tls';
    const ipAddresses = addressesIn(certificate);
    const der = authority.issue({ identity, purpose, spki, dnsNames, ipAddresses, notBefore: now, notAfter });
    return { file, contents: encodePem('CERTIFICATE', der) };
  });
  writeTogether(files, out);
}

const addressesIn = ({ der }: Certificate): readonly string[] =>
  (new X509Certificate(der).subjectAltName ?? '')
    .split(', ')
    .flatMap((name) => /^IP Address:(.+)$/.exec(name)?.[1] ?? []);
