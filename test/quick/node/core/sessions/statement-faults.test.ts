/** Tests the error message that a client gets for each mistake in its signed readings or acknowledgements. */

import { generateKeyPairSync, sign } from 'node:crypto';
import test from 'ava';
import { concat } from '#base/bytes.js';
import { encode, type CborValue } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { ClientMeasurement } from '#node/core/sessions/client-measurement.js';
import { faultOfStop } from '#node/core/sessions/statement-faults.js';
import { durNs, taiNs, type ClockReading } from '#base/time/types.js';

const { privateKey, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const session = new Uint8Array(16).fill(7);
const clock = { earliest: 0n, best: 1n, latest: 2n, epoch: 1, taiMinusUtc: 37 } as ClockReading;

interface Mistake {
  readonly fields?: (readings: readonly CborValue[]) => Readonly<Record<string, CborValue>>;
  readonly bytes?: (statement: Uint8Array) => Uint8Array;
  readonly signature?: (statement: Uint8Array) => Uint8Array;
  readonly takesInterlock?: boolean;
}

/** A whole audit of a client that makes this mistake. @returns the node's reason and detail, or `measured` */
function auditWith({ fields, bytes, signature, takesInterlock = true }: Mistake): string {
  const nonces: Uint8Array[] = [];
  let result = '';
  const env = {
    clockReading: () => clock,
    random: (length: number) => new Uint8Array(length),
    timers: { after: () => () => undefined },
    verifier: nodeVerifier,
  };
  const spki = publicKey.export({ type: 'spki', format: 'der' });
  const measurement = new ClientMeasurement(
    { env, cluster: 'taa.example', node: 'tokyo', run: new Uint8Array(16) },
    { device: 'd-1', session, request: 3, spki, maxDelay: durNs(1_000n), takesInterlock },
    clock,
    (message) => message.kind === 'probe' && nonces.push(message.nonce),
    (facts, detail) => (result = typeof facts === 'string' ? `${facts}: ${detail}` : 'measured'),
  );
  measurement.probe();
  for (const nonce of nonces)
    measurement.answered(
      { kind: 'probeReply', nonce, received: taiNs(5n), transmitted: taiNs(5n), timescale: 'tai' },
      clock,
    );
  const readings = nonces.map((nonce) => [nonce, 5n, 5n]);
  const right = {
    v: 1,
    cluster: 'taa.example',
    device: 'd-1',
    session,
    request: 3,
    timescale: 'tai',
    readings,
  };
  const encoded = encode(new Map<string, CborValue>(Object.entries({ ...right, ...fields?.(readings) })));
  const statement = bytes?.(encoded) ?? encoded;
  measurement.signed(statement, signature?.(statement) ?? sign('sha256', statement, privateKey));
  return result;
}

const interlock = (checks: string) => ({
  interlock: new Map<string, CborValue>([
    ['checks', checks],
    ['probed', false],
    ['records', false],
  ]),
});

test('readings without a mistake are measured', (t) => {
  t.deepEqual([auditWith({}), auditWith({ fields: () => interlock('clock') })], ['measured', 'measured']);
});

for (const [what, mistake, detail] of [
  [
    'a map of indefinite length',
    { bytes: (map) => concat([Uint8Array.of(0xbf), map.subarray(1), Uint8Array.of(0xff)]) },
    /not deterministic CBOR \(\w+ at byte \d/,
  ],
  ['an array instead of a map', { bytes: () => encode([]) }, /must be a CBOR map/],
  [
    'its name instead of its id',
    { fields: () => ({ device: 'tsa-1' }) },
    /"device" .* must be the text "d-1"/,
  ],
  ['a request number as text', { fields: () => ({ request: '3' }) }, /"request" .* must be the integer 3/],
  ['another timescale', { fields: () => ({ timescale: 'utc' }) }, /"timescale" .* "tai"/],
  [
    'only one of its readings',
    { fields: (all) => ({ readings: all.slice(3) }) },
    /"readings" .* the 4 probe replies/,
  ],
  [
    'a key of its own',
    { fields: () => ({ comment: '' }) },
    /may have only the keys v, cluster, .*, interlock, host$/,
  ],
  ['an unknown kind of check', { fields: () => interlock('all') }, /"interlock" .* must be a map of checks/],
  [
    'a report that was not asked for',
    { fields: () => interlock('clock'), takesInterlock: false },
    /more than ReadingsRequest allows/,
  ],
  [
    'a signature that is not in DER',
    { signature: (statement) => sign('sha256', statement, { key: privateKey, dsaEncoding: 'ieee-p1363' }) },
    /has 64 bytes.* in DER/,
  ],
  [
    'another hash',
    { signature: (statement) => sign('sha512', statement, privateKey) },
    /statement is right, but its signature/,
  ],
] satisfies [string, Mistake, RegExp][])
  test(`a client that sends ${what} in its readings is told so`, (t) => {
    const result = auditWith(mistake);
    t.regex(result, /^READINGS_NOT_SIGNED: /);
    t.regex(result, detail);
  });

test('a wrong acknowledgement of a stop order is explained', (t) => {
  const faultOf = (fields: Readonly<Record<string, CborValue>>): string => {
    const statement = encode(new Map<string, CborValue>(Object.entries({ v: 1, cluster: 'c', ...fields })));
    return faultOfStop('c', { order: 9, statement, signature: new Uint8Array(70) });
  };
  t.regex(faultOf({ order: 8, stoppedAt: null }), /"order" .* the integer 9/);
  t.regex(faultOf({ order: 9 }), /lacks "stoppedAt"/);
  t.regex(faultOf({ order: 9, stoppedAt: null }), /signature does not verify/);
});
