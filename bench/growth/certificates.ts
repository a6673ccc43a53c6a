/** The row of `taactl check --roots`. Each document is from a TSA of its own, with its own root and CRL. */

import { sign, X509Certificate, type KeyObject } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { encodeTime, type PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { integer, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { DAY_S, NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import type { TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { createRoot } from '#platform/pki/ca.js';
import {
  assembleSigned,
  certificateToBeSigned,
  encodeName,
  signatureIdentifier,
} from '#platform/pki/certificate-encoding.js';
import { generateKey, softwareSigner, spkiOf } from '#platform/pki/signer.js';
import type { Cost, Trial } from './trial.js';

const ALGORITHM = 'ecdsa-p256-sha256';
const CRL_VERSION_2 = 1;

const signedBy = (key: KeyObject, toBeSigned: Uint8Array): Uint8Array =>
  assembleSigned(toBeSigned, ALGORITHM, sign('sha256', toBeSigned, key));

/** The CA of the tests starts OpenSSL for each certificate, which would take minutes. */
function createTsa(name: string, now: PosixSeconds): TimeStampingUnit & { readonly crl: Uint8Array } {
  const validity = { notBefore: now - 9 * DAY_S, notAfter: now + 9 * DAY_S };
  const commonName = `${name} root`;
  const issuer = encodeName(commonName);
  const rootKey = generateKey('ecdsa-p256');
  const key = generateKey('ecdsa-p256');
  const certificate = certificateToBeSigned({
    ...validity,
    serial: 1n,
    issuer,
    subject: encodeName(name),
    spki: spkiOf(key),
    issuerSpki: spkiOf(rootKey),
    authority: null,
    keyUsage: ['digitalSignature'],
    extendedKeyUsage: [oids.timeStamping],
    uris: [],
    dnsNames: [],
    addresses: [],
  });
  const dates = [encodeTime(now), encodeTime(validity.notAfter)];
  const crl = sequence(integer(CRL_VERSION_2), signatureIdentifier(ALGORITHM), issuer, ...dates);
  return {
    root: createRoot({ commonName, ...validity }, softwareSigner(rootKey)),
    certificate: signedBy(rootKey, certificate),
    key,
    crl: signedBy(rootKey, crl),
  };
}

function writeDocumentsAndRoots(folder: string, count: number): void {
  const now = Math.floor(Date.now() / 1000);
  const documents = join(folder, 'documents');
  const roots: string[] = [];
  mkdirSync(documents);
  for (let n = 0; n < count; n++) {
    const tsa = createTsa(`TSA ${n}`, now);
    const text = Buffer.from(`invoice ${n}`);
    // Every second token needs the loose certificate.
    const request = encodeTimeStampRequest({
      digest: sha256(text),
      nonce: 1n,
      wantsCertificate: n % 2 === 0,
    });
    const token = answerTimeStampRequest(request, tsa, BigInt(now - DAY_S) * NS_PER_S);
    writeFileSync(join(documents, `${n}.txt`), text);
    writeFileSync(join(documents, `${n}.txt.tsr`), token);
    writeFileSync(join(documents, `tsa-${n}.cer`), tsa.certificate);
    writeFileSync(join(documents, `ca-${n}.crl`), tsa.crl);
    roots.push(new X509Certificate(tsa.root).toString());
  }
  writeFileSync(join(folder, 'roots.pem'), roots.join(''));
}

export async function checkWithCertificates(trial: Trial, count: number): Promise<Cost> {
  const folder = await trial.input(`certificates-${count}`, (into) => writeDocumentsAndRoots(into, count));
  const run = await trial.taactl('check', join(folder, 'documents'), '--roots', join(folder, 'roots.pem'));
  return { ...run, done: Number(/\b(\d+) documents?: \1 Valid/.exec(run.output)?.[1] ?? 0) };
}
