/**
 * Builds a request to revoke a certificate that an outside certificate authority issued. RFC 5280 defines a revocation, but not how to request
 * one. Most authorities want issuer and serial number, by mail or in a form, and proof that the requester holds the key. The proof is a
 * certification request (RFC 2986), which OpenSSL can verify and which only the authority could turn into a certificate.
 */

import { X509Certificate, type KeyObject } from 'node:crypto';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { context, encode, integer, sequence } from '#base/der.js';
import { assembleSigned, encodeName } from '#platform/pki/certificate-encoding.js';
import { encodePem } from '#platform/pki/pem.js';
import { softwareSigner } from '#platform/pki/signer.js';

export interface Compromise {
  /** DER. */
  readonly certificate: Uint8Array;
  /** When the key was compromised, as a UTC label; null if unknown. */
  readonly since: string | null;
  readonly reason: string;
  /** The requesting organisation and person. */
  readonly by: string;
}

/** The request as text for the authority's staff, in the terms of its forms. */
export function revocationText({ certificate, since, reason, by }: Compromise): string {
  const { issuer, subject, serialNumber, validFrom, validTo } = new X509Certificate(certificate);
  const inLine = (name: string): string => name.replaceAll('\n', ', ');
  const fields: readonly (readonly [en: string, ja: string, value: string])[] = [
    ['Issuer', '発行者', inLine(issuer)],
    ['Serial number', 'シリアル番号', serialNumber.toLowerCase()],
    ['Subject', '主体者', inLine(subject)],
    ['Valid', '有効期間', `${validFrom} - ${validTo}`],
    ['SHA-256 of the certificate', '拇印 (SHA-256)', hexOf(sha256(certificate))],
    ['Reason code', '失効理由コード', 'keyCompromise (1)'],
    ['Invalidity date', '無効日', since ?? 'not known / 不明'],
    ['What happened', '事由', inLine(reason)],
    ['Requested by', '申請者', by],
  ];
  return [
    'Request to revoke a certificate at once: its private key is compromised',
    '証明書の失効申請（秘密鍵の危殆化のため、至急）',
    '',
    ...fields.map(([en, ja, value]) => `${en} / ${ja}: ${value}`),
    '',
    encodePem('CERTIFICATE', certificate),
  ].join('\n');
}

/** Proves possession of the key: a certification request signed with it, for a name that no certificate has. */
export function proofOfKey(key: KeyObject, certificate: Uint8Array): string {
  const signer = softwareSigner(key);
  const name = encodeName(`Proof of key compromise ${hexOf(sha256(certificate)).slice(0, 32)}`);
  const request = sequence(integer(0), name, signer.spki, encode(context(0, true), bytesOf('')));
  return encodePem('CERTIFICATE REQUEST', assembleSigned(request, signer.algorithm, signer.signNow(request)));
}
