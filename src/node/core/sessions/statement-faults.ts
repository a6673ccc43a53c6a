/**
 * Explains why a statement that a client has signed was refused, for developers who write a client without the SDK.
 * src/evidence/device-statements.ts makes the decision. The explanation never quotes the client's text.
 */

import { equalBytes } from '#base/bytes.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { CborReader, isMap, parse } from '#base/cbor-reader.js';
import {
  probeNonce,
  type Prober,
  type SignedMeasurement,
  type SignedStop,
} from '#evidence/device-statements.js';
import { readHostReport } from '#evidence/host-report.js';
import { readInterlockReport } from '#evidence/interlock-report.js';

/** The keys that a statement must have: each value, and how to name it to the client. */
type Expected = Readonly<Record<string, readonly [value: CborValue, description: string]>>;

const common = (cluster: string): Expected => ({
  v: [1n, 'the integer 1'],
  cluster: [cluster, `the text "${cluster}"`],
});

/** Why `isMeasurementSigned` has refused these readings. */
export function faultOfReadings(cluster: string, measured: SignedMeasurement, prober: Prober): string {
  const { device, session, request, timescale, samples, clientStatement, clientSignature } = measured;
  const expected: Expected = {
    ...common(cluster),
    device: [device, `the text "${device}", as in Welcome`],
    session: [session, 'the 16 bytes of Hello.session'],
    request: [BigInt(request), `the integer ${request}`],
    timescale: [timescale, `the text "${timescale}", as in the probe replies`],
    readings: [
      samples.map(({ t2, t3 }, i) => [probeNonce(prober, i), t2, t3]),
      `the ${samples.length} probe replies of this audit, in order and as they were sent, each as [nonce, received, transmitted]`,
    ],
  };
  return (
    faultOfStatement(
      clientStatement,
      expected,
      ['interlock', 'host'],
      (map) => faultOfInterlock(map) ?? faultOfHost(map),
    ) ?? faultOfSignature(clientSignature)
  );
}

/** Why `isStopSigned` has refused this acknowledgement. */
export function faultOfStop(cluster: string, { order, statement, signature }: SignedStop): string {
  const expected: Expected = { ...common(cluster), order: [BigInt(order), `the integer ${order}`] };
  const faultOfTime = (map: CborMap): string | null =>
    map.has('stoppedAt') ? null : 'the statement lacks "stoppedAt"';
  return faultOfStatement(statement, expected, ['stoppedAt'], faultOfTime) ?? faultOfSignature(signature);
}

/** @param freeKeys the further keys, whose values the client chooses and `faultOfFree` judges */
function faultOfStatement(
  statement: Uint8Array,
  expected: Expected,
  freeKeys: readonly string[],
  faultOfFree: (map: CborMap) => string | null,
): string | null {
  const decoded = parse(() => decode(statement));
  if (!decoded.ok)
    return `the statement is not deterministic CBOR (${decoded.error.code} at ${decoded.error.where})`;
  const map = decoded.value;
  if (!isMap(map)) return 'the statement must be a CBOR map';
  for (const [key, [value, description]] of Object.entries(expected)) {
    const given = map.get(key);
    if (given === undefined || !equalBytes(encode(given), encode(value)))
      return `"${key}" of the statement must be ${description}`;
  }
  const allowed = [...Object.keys(expected), ...freeKeys];
  if ([...map.keys()].some((key) => !allowed.includes(key)))
    return `the statement may have only the keys ${allowed.join(', ')}`;
  return faultOfFree(map);
}

function faultOfInterlock(map: CborMap): string | null {
  const read = parse(() => new CborReader(map, 'statement').optionalMap('interlock', readInterlockReport));
  return read.ok
    ? null
    : '"interlock" of the statement must be a map of checks ("token", "clock" or "hostClock"), probed and records (true or false)';
}

function faultOfHost(map: CborMap): string | null {
  const read = parse(() => new CborReader(map, 'statement').optionalMap('host', readHostReport));
  return read.ok
    ? null
    : '"host" of the statement must be a map that may have uptime (an integer) and wrongClock (low and high)';
}

/** The lengths of r ‖ s over P-256 and P-384, which PKCS #11 and WebCrypto return. */
const RAW_ECDSA_LENGTHS = [64, 96];

const faultOfSignature = ({ length }: Uint8Array): string =>
  RAW_ECDSA_LENGTHS.includes(length)
    ? `the signature has ${length} bytes, as r and s side by side have; encode an ECDSA signature in DER`
    : 'the statement is right, but its signature does not verify with the key of the TLS certificate; sign the bytes of the statement, with SHA-256 for P-256 and RSA (PKCS #1 v1.5), or SHA-384 for P-384';
