/** Checks what a program states about its time-stamping units and its tokens. */

import { unitCertificatesIn } from '../files/unit-certificates.js';
import { HOUR } from '../time/types.js';
import type { TokenFault } from '../verify/device-reports.js';
import { withoutIssuers, type Units } from '../verify/moment/units.js';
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
      `unit ${index + 1} is not the content of a certificate file in PEM or DER, of at most 8 kB`,
    );
  });
}

/** A fault that no node accepts would hold up all later ones. @throws SdkError OPTIONS_INVALID */
export function checkFault({ at, from, until, offset }: TokenFault): TokenFault {
  const isInt64 = (value: unknown): boolean =>
    typeof value === 'bigint' && BigInt.asIntN(64, value) === value;
  if (
    [at, from, until, offset].every(isInt64) &&
    at > 0n &&
    from >= 0n &&
    from <= until &&
    until <= at + HOUR
  )
    return { at, from, until, offset };
  throw new SdkError(
    'OPTIONS_INVALID',
    'a fault needs `at`, `from`, `until` and `offset` as bigints of 64 bits, with `from` not after `until`, and `until` at most an hour after `at`; ask the operator of the TAA to put later times in doubt',
  );
}
