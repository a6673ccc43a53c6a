/** Validates what a TSA's program passes to the SDK: the certificates of its time-stamping units, its tokens, and its reports of faults. */

import { equalBytes } from '#base/bytes.js';
import { unitCertificatesIn } from '#platform/files/unit-certificates.js';
import type { TokenFault, WrongTokens } from '#evidence/device-reports.js';
import { HASH_BYTES } from '#evidence/log/merkle.js';
import { withoutIssuers, type Units } from '#evidence/moment/units.js';
import { CONFIRMED_MARK } from '#evidence/token-lists.js';
import type { TimeCheck, TokenEntry } from './core/tokens/token-entry.js';
import { SdkError } from './errors.js';

/** Each element is the content of a certificate file, in PEM or DER. The authorities of a chain are left out. */
export type UnitFiles = readonly (Uint8Array | string)[];

/** @throws SdkError OPTIONS_INVALID */
export function parseUnits(files: UnitFiles): Units {
  if (!Array.isArray(files))
    throw new SdkError('OPTIONS_INVALID', 'the units must be a list of certificates');
  return files.flatMap((contents: unknown, index) => {
    const units =
      typeof contents === 'string' || contents instanceof Uint8Array ? unitCertificatesIn(contents) : null;
    if (units !== null) return withoutIssuers(units).map(({ der }) => der);
    throw new SdkError(
      'OPTIONS_INVALID',
      `unit ${index + 1} is not the content of a certificate file in PEM or DER, of at most 16 kB`,
    );
  });
}

const isInt64 = (value: unknown): boolean => typeof value === 'bigint' && BigInt.asIntN(64, value) === value;

/** A fault that no node accepts would hold up all later ones. @throws SdkError OPTIONS_INVALID */
export function checkFault({ at, from, until, offset }: TokenFault): TokenFault {
  if ([at, from, until, offset].every(isInt64) && at > 0n && from >= 0n && from <= until)
    return { at, from, until, offset };
  throw new SdkError(
    'OPTIONS_INVALID',
    'a fault needs `at`, `from`, `until` and `offset` as bigints of 64 bits, with `from` not after `until`',
  );
}

/** @throws SdkError OPTIONS_INVALID */
export function checkWrongTokens({ count, clock, ...fault }: WrongTokens): WrongTokens {
  if (!Number.isSafeInteger(count) || count < 1)
    throw new SdkError('OPTIONS_INVALID', '`count` must be a whole number from 1');
  if (clock === undefined) return { ...checkFault(fault), count };
  const { from, low, high } = clock;
  if ([from, low, high].every(isInt64) && low <= high)
    return { ...checkFault(fault), count, clock: { from, low, high } };
  throw new SdkError(
    'OPTIONS_INVALID',
    '`clock` needs `from`, `low` and `high` as bigints of 64 bits, with `low` not above `high`',
  );
}

/** A reading of another clock, such as distributed time, lies far ahead of the monotonic one. @throws SdkError OPTIONS_INVALID */
export function checkRequestedAt(requestedAt: unknown, now: bigint): void {
  if (typeof requestedAt !== 'bigint' || requestedAt > now)
    throw new SdkError(
      'OPTIONS_INVALID',
      '`requestedAt` must be an earlier result of `process.hrtime.bigint()`',
    );
}

const isTimeCheck = ({ at, time, limit }: TimeCheck): boolean =>
  isInt64(at) && isInt64(time) && isInt64(limit) && limit > 0n;

/** One malformed entry would fail the write of all tokens in its group. @throws SdkError OPTIONS_INVALID */
export function checkEntries(tokens: readonly TokenEntry[]): readonly TokenEntry[] {
  const isEntry = ({ hash, time }: TokenEntry): boolean =>
    hash instanceof Uint8Array && hash.length === HASH_BYTES && isInt64(time) && time >= 0n;
  if (!tokens.every(isEntry))
    throw new SdkError(
      'OPTIONS_INVALID',
      'each token needs a `hash` of 32 bytes, and its `time` in TAI nanoseconds',
    );
  // At the head of a plain list, such a hash would mark the list as confirmed.
  if (tokens.some(({ hash }) => equalBytes(hash, CONFIRMED_MARK)))
    throw new SdkError('OPTIONS_INVALID', 'a `hash` of 32 zero bytes is not the SHA-256 of a token');
  if (tokens.every(({ check }) => check === undefined || isTimeCheck(check))) return tokens;
  throw new SdkError(
    'OPTIONS_INVALID',
    'a `check` needs `at`, `time` and a positive `limit` as bigints of 64 bits',
  );
}
