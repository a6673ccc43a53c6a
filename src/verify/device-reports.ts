/**
 * What a device reports about the tokens of its TSA, from state machine version 8 on. It signs each report like its other statements
 * (./device-statements.ts), so no node can put tokens in doubt or announce a unit in its name.
 */

import { encode } from '../base/cbor.js';
import { readStatement } from './device-statements.js';

/** The most certificates that a device announces at a time. */
export const MAX_ANNOUNCED_UNITS = 4;

/** Why the signer of a TSA's tokens gets them no Yes. `expired` also stands for a certificate that is not valid yet. */
export const signerProblems = ['unregistered', 'expired'] as const;
/** Why the certificate that signs a TSA's tokens is not accepted: it is not registered, or is outside its validity. */
export type SignerProblem = (typeof signerProblems)[number];

/** The TSA wrote wrong times into tokens, although the audited clock may have been right. Instants are TAI nanoseconds. */
export interface TokenFault {
  /** When it was found. It must be later than that of the device's previous fault. */
  readonly at: bigint;
  /** The times that the tokens concerned can claim. */
  readonly from: bigint;
  readonly until: bigint;
  /** The least error that was proven, in nanoseconds; positive if the TSA was ahead. */
  readonly offset: bigint;
}

/** Replaces the device's previous report of this kind. */
export interface UnitReport {
  readonly at: bigint;
  /** The salted hash of the certificates that the TSA wants to have registered (./moment/units.ts). */
  readonly details?: Uint8Array | undefined;
  readonly signerProblem?: SignerProblem | undefined;
}

/** `report` is also the type of the record. */
export type DeviceReport =
  | ({ readonly report: 'tokenFault' } & TokenFault)
  | ({ readonly report: 'unitReport' } & UnitReport);

export interface SignedDeviceReport {
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
  /** What `details` is the hash of; both are empty without it. */
  readonly salt: Uint8Array;
  readonly body: Uint8Array;
}

export const encodeDeviceReport = (cluster: string, device: string, report: DeviceReport): Uint8Array =>
  encode({ v: 1, cluster, device, ...report });

/** Null if the statement is malformed, or was made for another cluster or device. Never throws. */
export function decodeDeviceReport(
  cluster: string,
  device: string,
  statement: Uint8Array,
): DeviceReport | null {
  return readStatement(statement, (reader): DeviceReport | null => {
    if (reader.text('cluster') !== cluster || reader.text('device') !== device) return null;
    const report = reader.oneOf('report', ['tokenFault', 'unitReport']);
    const at = reader.int64('at');
    return report === 'tokenFault'
      ? {
          report,
          at,
          from: reader.int64('from'),
          until: reader.int64('until'),
          offset: reader.int64('offset'),
        }
      : {
          report,
          at,
          details: reader.optionalBytes('details', { length: 32 }),
          signerProblem: reader.optionalOneOf('signerProblem', signerProblems),
        };
  });
}
