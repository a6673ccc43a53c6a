import test from 'ava';
import type { AuditRow } from '#reporting/history/audit-row.js';
import { durNs, taiNs } from '#base/time/types.js';
import { serviceDefinition } from '#platform/wire/descriptor.js';
import { encodePastAudits, type PastAuditMessage } from '#platform/wire/past-audits.js';
import { pastAuditOf } from '#operations/cluster-client/log/past-audits.js';
import { decode } from '#operations/cluster-client/decode.js';

interface Page {
  readonly audits: readonly PastAuditMessage[];
  readonly next: number | null;
  readonly size: number;
}

const encoded = ({ audits, next, size }: Page): Uint8Array =>
  encodePastAudits(size, (found) => {
    for (const audit of audits) found(audit);
    return next;
  });

/** What the loader of proto/ makes of the bytes. */
function read(bytes: Uint8Array): Page {
  const { audits, next, size } = decode(
    'ListAuditsResponse',
    serviceDefinition('taa.v1.LogService').ListAudits.responseDeserialize(Buffer.from(bytes)),
  );
  return { audits: audits.map(pastAuditOf), next: Number(next) || null, size: Number(size) };
}

const at = 1_795_000_100_123_456_789n;
const certified: PastAuditMessage = {
  sequence: 43_200,
  leaf: 2 ** 40 + 1,
  node: 'n1',
  found: { earliest: taiNs(at), latest: taiNs(at + 5n), low: durNs(-1n), high: durNs(1n << 40n) },
  verdict: 'pass',
  reason: '',
  limit: durNs(500_000_000n),
  interval: durNs(60_000_000_000n),
  lease: durNs(0n),
  unitKey: 'ab'.repeat(32),
  certificateLife: durNs(86_400_000_000_000n),
  policyVersion: 3,
  recorded: taiNs(at + 7n),
  taiMinusUtc: 37,
  end: { kind: 'certified', leaf: 127, recorded: taiNs((1n << 62n) - 1n) },
};
const voided: PastAuditMessage = {
  ...certified,
  node: '東京-1',
  found: null,
  taiMinusUtc: -1,
  end: { kind: 'voided', leaf: 128, recorded: taiNs(-(1n << 62n)), reason: 'NOT_CONFIRMED' },
};
const inconclusive: PastAuditMessage = {
  ...voided,
  verdict: 'inconclusive',
  reason: 'DELAY_TOO_LONG',
  end: null,
};

test('the hand-written encoding of past audits agrees with proto/', (t) => {
  const message = { audits: [certified, voided, inconclusive], next: 2 ** 52, size: 300 };
  t.deepEqual(read(encoded(message)), message);
  t.deepEqual(read(encoded({ audits: [], next: null, size: 0 })), {
    audits: [],
    next: null,
    size: 0,
  });
});

test('a month of audits fits into one answer', (t) => {
  const row: AuditRow = { device: 'd-1', ...certified };
  const audits = Array.from({ length: 20_000 }, () => row);
  const bytes = encoded({ audits, next: null, size: 1 });
  t.true(bytes.length < 4 << 20, `${bytes.length} bytes`);
  t.is(read(bytes).audits.length, 20_000);
});

test('an audit that differs from the one before in any one of its terms has its own', (t) => {
  const lengths = ['limit', 'interval', 'lease', 'certificateLife'].map((name) => ({ [name]: durNs(7n) }));
  const changes = [...lengths, { verdict: 'fail' as const }, { reason: 'X' }, { policyVersion: 4 }];
  const audits = changes.flatMap((change) => [certified, certified, { ...certified, ...change }]);
  t.deepEqual(read(encoded({ audits, next: null, size: 1 })).audits, audits);
});

test('integers of every length and sign are read as they were written', (t) => {
  const around = (bits: number): bigint[] => [-1n, 0n].map((less) => (1n << BigInt(bits)) + less);
  const values = Array.from({ length: 63 }, (_, bits) => around(bits)).flat();
  const audits = values.map((value) => ({
    ...certified,
    recorded: taiNs(value),
    found: { earliest: taiNs(value / 3n), latest: taiNs(value), low: durNs(-value), high: durNs(value) },
  }));
  t.deepEqual(read(encoded({ audits, next: null, size: 1 })).audits, audits);
});
