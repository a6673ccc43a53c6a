/**
 * Builds an audited unit below a CA and a root, the genuine revocation files of that CA, and the files that a forger makes in the CA's
 * name. OpenSSL is the CA.
 */

import { createHash } from 'node:crypto';
import { p256 } from '@noble/curves/nist.js';
import { posixSeconds, type PosixSeconds } from '#base/calendar.js';
import { bitString, DerReader } from '#base/der.js';
import { DAY, DAY_S } from '#base/time/types.js';
import { hashGenesisFile } from '#evidence/fingerprint.js';
import { optIn, publishedEvidence } from '../../evidence/coverage.js';
import { LongLog } from '../../evidence/long-log.js';
import { redated } from '../../evidence/ocsp-dates.js';
import { AUTHORITY, Holder, RESPONDER, type Revoked } from '../../evidence/openssl-ca.js';
import { invoiceOf } from '../../verifier/validity.js';
import { fieldAt, signedPartOf, withFields, type Path } from './der-fields.js';
import { withCompressedKey } from './served-tsa.js';

const KEY_BITS: Path = [0, 6, 1];

/** An ECDSA signature verifies under two keys. Anybody can compute the second one, although nobody can sign with it. */
export function withSiblingKey(issuer: Holder, { certificate }: Holder): Uint8Array {
  const signature = p256.Signature.fromBytes(
    new DerReader(fieldAt(certificate, [2]) as Uint8Array).bits(),
    'der',
  );
  const digest = createHash('sha256')
    .update(signedPartOf(certificate) as Uint8Array)
    .digest();
  const keys = [0, 1].map((bit) => signature.addRecoveryBit(bit).recoverPublicKey(digest).toBytes(false));
  const sibling = keys.find((key) => !Buffer.from(issuer.certificate).includes(Buffer.from(key)));
  return withFields(issuer.certificate, KEY_BITS, bitString(sibling as Uint8Array));
}

export async function makeRevocationWorld() {
  const root = new Holder('Root');
  const ca = root.issue('CA');
  const unit = ca.issueUnit('Unit');
  const neighbour = ca.issueUnit('Neighbour');
  const responder = ca.issue('Responder', { extensions: RESPONDER });
  const forger = new Holder('CA', null, { extensions: [AUTHORITY[0] as string, 'keyUsage=keyCertSign'] });
  const forgersResponder = forger.issue('Responder', { extensions: RESPONDER });

  const log = new LongLog();
  const clock = (): PosixSeconds => posixSeconds(log.cluster.now as never, 37);
  log.interlock = { checks: 'token', probed: true, records: false };
  log.units([unit.certificate]);
  optIn(log);
  log.audits(2);
  const stampedAt = clock();
  const invoice = await invoiceOf(unit, stampedAt);
  log.audits(2);
  log.wait(4n * DAY);
  log.audits(2);
  const now = clock();

  const current = { from: now - 60, until: now + DAY_S };
  const stolen = { at: stampedAt, reason: 'keyCompromise' };
  const held = { holder: unit, at: stampedAt, reason: 'holdInstruction,holdInstructionReject' };
  const ocsp = (holder: Holder, status: Omit<Revoked, 'holder'> | undefined, signer: Holder): Uint8Array =>
    redated(ca.ocsp(holder, status, signer), signer, current);
  return {
    invoice,
    date: new Date(1000 * now),
    taa: { genesis: log.genesisFile, fingerprint: hashGenesisFile(log.genesisFile).fingerprint },
    evidence: await publishedEvidence(log),
    root,
    ca,
    unit,
    forger,
    rootCrl: root.crl(current),
    /** Only the reader has these. */
    objections: {
      crl: ca.crl({ ...current, revoked: [{ holder: unit, ...stolen }] }),
      response: ocsp(unit, stolen, responder),
      hold: ca.crl({ from: stampedAt, until: stampedAt + DAY_S, revoked: [held] }),
    },
    crls: {
      clean: ca.crl({ ...current, revoked: [{ holder: neighbour, ...stolen }] }),
      forged: forger.crl({ ...current, revoked: [{ holder: unit, ...stolen }] }),
    },
    responses: {
      good: ocsp(unit, undefined, responder),
      neighbour: ocsp(neighbour, stolen, ca),
      forged: ocsp(unit, stolen, forgersResponder),
    },
    issuers: {
      genuine: ca.certificate,
      forged: forger.certificate,
      compressed: withCompressedKey(ca.certificate),
      sibling: withSiblingKey(ca, unit),
    },
  };
}

export type RevocationWorld = Awaited<ReturnType<typeof makeRevocationWorld>>;
