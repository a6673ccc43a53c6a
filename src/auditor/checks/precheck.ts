/**
 * The expensive part of checking a record, which needs no earlier record and can therefore run ahead on any thread: signatures and
 * certificates. Only successes are reported. For anything else `RecordChecks` repeats the work itself, so its findings never depend on what
 * was done here.
 */

import { readFacts } from '../../authority/audits/measurement-facts.js';
import type { CborMap } from '../../base/cbor.js';
import { CborReader, orNull } from '../../base/cbor-reader.js';
import { nodeVerifier } from '../../base/crypto.js';
import { verifyStatement, type VerifiedStatement } from '../../verify/certificate/signed-statement.js';
import type { Genesis } from '../../verify/genesis.js';
import { certificateIn, recordOf } from '../../verify/log/audit-records.js';
import { areReadingsSigned, type DeviceKeys } from './devices.js';

export type Precheck =
  /** A measurement whose readings this key signed. Whether the device had the key at that point is still to be checked. */
  | { readonly signedWith: Uint8Array; readonly certificate?: undefined }
  /** A certificate that verifies under the trust anchors of the genesis. */
  | {
      readonly certificate: Pick<VerifiedStatement, 'statement' | 'signer'>;
      readonly signedWith?: undefined;
    };

export type PrecheckTrust = Pick<Genesis, 'clusterId' | 'trustAnchors'>;

/** @param keys the keys to try for each device; they may be out of date */
export function precheck(leaf: Uint8Array, trust: PrecheckTrust, keys: DeviceKeys): Precheck | null {
  const record = recordOf(leaf);
  if (record?.get('type') === 'measurement') return orNull(() => precheckMeasurement(record, trust, keys));
  return record?.get('type') === 'certificate' ? precheckCertificate(record, trust) : null;
}

function precheckMeasurement(
  record: CborMap,
  { clusterId }: PrecheckTrust,
  keys: DeviceKeys,
): Precheck | null {
  const reader = new CborReader(record, 'measurement');
  const facts = readFacts(reader);
  const key = keys
    .get(facts.device)
    ?.find(({ spki, suspended }) => !suspended && areReadingsSigned(clusterId, reader, facts, [spki]));
  return key === undefined ? null : { signedWith: key.spki };
}

function precheckCertificate(map: CborMap, { clusterId, trustAnchors }: PrecheckTrust): Precheck | null {
  const record = certificateIn(map);
  const verified = record && verifyStatement(record.der, { trustAnchors, clusterId }, nodeVerifier);
  return verified?.ok === true
    ? { certificate: { statement: verified.statement, signer: verified.signer } }
    : null;
}
