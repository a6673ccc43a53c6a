/**
 * Loads the ML-DSA sample files that OpenSSL made with ./ml-dsa-samples.sh, and provides a TSA that signs further tokens with the keys of
 * the samples' units.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ml_dsa44, ml_dsa65, ml_dsa87 } from '@noble/post-quantum/ml-dsa.js';
import { integer, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { answerTimeStampRequest, type TokenProfile } from '#lab/rfc3161/responder.js';
import { signToken, type TokenSigning } from '#lab/rfc3161/token.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { readToken, readUnitCertificate, type UnitCertificate } from '#evidence/time-stamp-token.js';

export const mlDsaFolder = join(findPackageRoot(), 'test/fixtures/ml-dsa');
export const mlDsaSample = (name: string): Uint8Array =>
  new Uint8Array(readFileSync(join(mlDsaFolder, name)));

export const mlDsaSets = ['44', '65', '87'] as const;
export type MlDsaSet = (typeof mlDsaSets)[number];

export const mlDsaOid = (set: MlDsaSet): string => `2.16.840.1.101.3.4.3.${17 + mlDsaSets.indexOf(set)}`;

export const mlDsaUnit = (set: MlDsaSet): UnitCertificate =>
  readUnitCertificate(mlDsaSample(`${set}.crt`)) as UnitCertificate;

const SEED = new Uint8Array(32).fill(1);

export function signWithMlDsa(set: MlDsaSet, message: Uint8Array, context?: Uint8Array): Uint8Array {
  const { keygen, sign } = { 44: ml_dsa44, 65: ml_dsa65, 87: ml_dsa87 }[set];
  return sign(message, keygen(SEED).secretKey, context && { context });
}

/** The token in this response, signed by the unit of that parameter set instead. */
export function resigned(
  response: Uint8Array,
  set: MlDsaSet,
  changes: Partial<TokenSigning> = {},
): Uint8Array {
  const token = readToken(response);
  const { der, issuer, serial } = mlDsaUnit(set);
  if ('fault' in token) throw new Error(token.en);
  return signToken(token.info, {
    hash: { name: 'sha512', oid: oids.sha512 },
    signerId: sequence(issuer, integer(serial)),
    algorithm: sequence(oid(mlDsaOid(set))),
    attributes: [],
    certificate: token.signer.certificates.length > 0 ? der : null,
    sign: (message) => signWithMlDsa(set, message),
    ...changes,
  });
}

const ecdsaUnit = createUnit('Replaced');

/** @returns the TimeStampResp */
export const answerWithMlDsa = (
  set: MlDsaSet,
  request: Uint8Array,
  posixNs: bigint,
  changes: Partial<TokenSigning> & TokenProfile = {},
): Uint8Array =>
  sequence(
    sequence(integer(0)),
    resigned(answerTimeStampRequest(request, ecdsaUnit, posixNs, changes), set, changes),
  );
