/**
 * What a device reports about the tokens of its TSA, from state machine version 8 on. It signs each report like its other statements
 * (./device-statements.ts), so no node can put tokens in doubt or announce a unit in its name.
 */

import { encode, CborError } from '#base/cbor.js';
import { readStatement } from './device-statements.js';
import { orNull, type CborReader } from '#base/cbor-reader.js';
import { HASH_BYTES } from './log/merkle.js';

/** The most certificates that a device announces at a time. */
export const MAX_ANNOUNCED_UNITS = 4;
/** A proof of one token holds its whole list, which this keeps to 8 KiB. */
export const MAX_LIST_HASHES = 256;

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

/** What withheld tokens show about the TSA's clock. */
export interface WrongClock {
  /** From when it may have been wrong: since probes last confirmed it, or since the previous withheld token. */
  readonly from: bigint;
  /** The bounds of its error over all these tokens, in nanoseconds. */
  readonly low: bigint;
  readonly high: bigint;
}

/**
 * The gate withheld tokens for their wrong times, and no probe could confirm the fault. None of them left, but others may have left past the
 * gate. From state machine version 10 on, the report therefore proposes a doubt, unless all units of the device record their tokens.
 */
export interface WrongTokens {
  readonly at: bigint;
  /** The true times at which the first and the last of them were withheld. */
  readonly from: bigint;
  readonly until: bigint;
  /** The largest error that was proven, in nanoseconds; positive if the TSA was ahead. */
  readonly offset: bigint;
  readonly count: number;
  /** It is sent from state machine version 10 on. */
  readonly clock?: WrongClock | undefined;
}

/** Tokens that the device has let out (./token-lists.ts). */
export interface TokenList {
  /** It must be later than that of the device's previous list, so a list that is sent again is signed again. */
  readonly at: bigint;
  /** The least and the greatest `genTime` of the tokens. They only serve to find the list. */
  readonly earliest: bigint;
  readonly latest: bigint;
  /** The SHA-256 of each token's TSTInfo, concatenated. */
  readonly hashes: Uint8Array;
}

/** `report` is also the type of the record. */
export type DeviceReport =
  | ({ readonly report: 'tokenFault' } & TokenFault)
  | ({ readonly report: 'wrongTokens' } & WrongTokens)
  | ({ readonly report: 'tokenList' } & TokenList)
  | ({ readonly report: 'unitReport' } & UnitReport);

export interface SignedDeviceReport {
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
  /** What `details` is the hash of; both are empty without it. */
  readonly salt: Uint8Array;
  readonly body: Uint8Array;
}

export function encodeDeviceReport(cluster: string, device: string, report: DeviceReport): Uint8Array {
  const clock = 'clock' in report ? report.clock : undefined;
  return encode({ v: 1, cluster, device, ...report, clock: clock && { ...clock } });
}

/** Null if the statement is malformed, or was made for another cluster or device. Never throws. */
export function decodeDeviceReport(
  cluster: string,
  device: string,
  statement: Uint8Array,
): DeviceReport | null {
  const signed = decodeAnyDeviceReport(statement);
  return signed?.cluster === cluster && signed.device === device ? signed.report : null;
}

/** Null if the statement is malformed. Never throws. */
export const decodeAnyDeviceReport = (
  statement: Uint8Array,
): Readonly<{ cluster: string; device: string; report: DeviceReport }> | null =>
  readStatement(statement, (reader) => ({
    cluster: reader.text('cluster'),
    device: reader.text('device'),
    report: readReport(reader),
  }));

export const deviceReportKinds = ['tokenFault', 'wrongTokens', 'tokenList', 'unitReport'] as const;

export function readReport(reader: CborReader): DeviceReport {
  const report = reader.oneOf('report', deviceReportKinds);
  const at = reader.int64('at');
  switch (report) {
    case 'tokenFault':
      return { report, at, ...readFault(reader) };
    case 'wrongTokens':
      return { report, at, ...readFault(reader), count: reader.uint('count'), ...readWrongClock(reader) };
    case 'tokenList':
      return {
        report,
        at,
        earliest: reader.int64('earliest'),
        latest: reader.int64('latest'),
        hashes: readHashes(reader),
      };
    case 'unitReport':
      return {
        report,
        at,
        details: reader.optionalBytes('details', { length: 32 }),
        signerProblem: reader.optionalOneOf('signerProblem', signerProblems),
      };
  }
}

const readFault = (reader: CborReader): Omit<TokenFault, 'at'> => ({
  from: reader.int64('from'),
  until: reader.int64('until'),
  offset: reader.int64('offset'),
});

/** Version 9 accepts a statement whatever this field holds, so a malformed one counts as absent. */
function readWrongClock(reader: CborReader): Pick<WrongTokens, 'clock'> {
  const clock = orNull(() =>
    reader.map('clock', (map) => ({
      from: map.int64('from'),
      low: map.int64('low'),
      high: map.int64('high'),
    })),
  );
  return clock === null || clock.low > clock.high ? {} : { clock };
}

function readHashes(reader: CborReader): Uint8Array {
  const hashes = reader.bytes('hashes', { min: HASH_BYTES, max: MAX_LIST_HASHES * HASH_BYTES });
  if (hashes.length % HASH_BYTES !== 0)
    throw new CborError('outOfRange', 'hashes', 'whole hashes are expected');
  return hashes;
}
