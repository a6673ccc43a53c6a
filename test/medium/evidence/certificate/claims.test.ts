/** Tests that an audit certificate is compared with the record of its measurement field by field, and that its values are printed as signed. */

import test from 'ava';
import { encode, type CborObject } from '#base/cbor.js';
import { DAY, durNs, HOUR, MINUTE, NS_PER_S } from '#base/time/types.js';
import { claimsOf, matchesMeasurement, type MeasurementClaims } from '#evidence/certificate/claims.js';
import { outageLine } from '#evidence/messages/certificate.js';
import { printedValues } from '#evidence/messages/printed-values.js';
import { differenceOf } from '#evidence/certificate/statement.js';
import { readMeasurementRecord } from '#evidence/log/audit-records.js';
import { confirmedStatement, ms, statement } from '../../../support/evidence/statement-fixture.js';

const fields: CborObject = {
  v: 1,
  type: 'measurement',
  device: 'd-7f3a',
  node: 'n1',
  sequence: 17,
  policyVersion: 3,
  peers: 'agree',
  anomaly: 'suspected',
  judgement: {
    verdict: 'pass',
    reason: '',
    low: ms(-3.2),
    high: ms(5.4),
    tsaLow: ms(-2.1),
    tsaHigh: ms(4.3),
    delay: ms(6.4),
  },
};

test('a certificate matches its measurement only if each field that both have is the same', (t) => {
  const record = readMeasurementRecord(encode(fields));
  if (record === null) return t.fail();
  t.true(matchesMeasurement(claimsOf(confirmedStatement), record));
  t.true(matchesMeasurement(claimsOf(statement), record), 'an old certificate states no confirmation');
  const changes: readonly Partial<MeasurementClaims>[] = [
    { device: 'd-2' },
    { node: 'n2' },
    { sequence: 18 },
    { policyVersion: 4 },
    { verdict: 'inconclusive' },
    { low: 0n },
    { high: 0n },
    { tsaLow: 0n },
    { tsaHigh: 0n },
    { delay: 0n },
    { peers: 'unknown' },
    { anomaly: 'none' },
    { unit: new Uint8Array(32) },
  ];
  for (const change of changes)
    t.false(
      matchesMeasurement({ ...claimsOf(confirmedStatement), ...change }, record),
      Object.keys(change)[0],
    );
});

test('a printed certificate shows each difference with its sign and every digit', (t) => {
  const { differences } = printedValues({ ...statement, result: differenceOf(ms(-1.00025), ms(1.00025)) });
  t.deepEqual(differences.at(-1)?.milliseconds, ['-1.000250', '0.000000', '+1.000250']);
});

test('a certificate does not understate an outage of the reference by more than a minute', (t) => {
  const lengths = [
    [45n * NS_PER_S, '45 s'],
    [90n * MINUTE + NS_PER_S, '90 m'],
    [36n * HOUR, '36 h'],
    [2n * DAY, '2 d'],
  ] as const;
  for (const [age, text] of lengths)
    t.regex(outageLine({ age: durNs(age) }).text.en, new RegExp(`^silent for ${text};`));
});
