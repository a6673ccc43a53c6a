/** Tests that a node warns early of the expiry of its X.509 certificates, and says what to do. */

import test from 'ava';
import {
  certificateExpiries,
  expiryWarnings,
  CertificateExpiryReporter,
} from '#node/runtime/keys/certificate-expiry.js';
import { born, genesisFixture } from '../../../../support/evidence/genesis-fixture.js';

const [member] = genesisFixture().genesis.members;
/** It holds for two years. */
const certificate = member?.issuingCertificate ?? new Uint8Array(0);
const endsOn = (day: number) => certificateExpiries('tokyo', [certificate], certificate, born + day * 86_400);

test('a node warns of its certificates from 60 days before they expire', (t) => {
  const told = (day: number) => expiryWarnings(endsOn(day));
  t.deepEqual(told(0), []);
  t.deepEqual(told(670), []);
  t.deepEqual(told(671), [
    'the TLS certificate of tokyo expires in 59 days; taactl expiry says how to renew it',
    'the issuing certificate of tokyo expires in 59 days; taactl expiry says how to renew it',
  ]);
  t.regex(told(731).join('\n'), /issuing certificate of tokyo has expired; taactl expiry/);
  t.deepEqual(certificateExpiries('tokyo', [certificate], null, born), [
    { node: 'tokyo', certificate: 'tls', daysLeft: 730 },
  ]);
});

test('a node logs a daily warning from 60 days before its certificate expires, an alarm from 30 days, and hourly in the last week', (t) => {
  const told: string[] = [];
  let hour = 0;
  const teller = new CertificateExpiryReporter(() => endsOn(hour / 24).slice(0, 1), {
    notify: ({ severity, code, message }) =>
      told.push(`${severity} ${code} ${/of tokyo (.*);/.exec(message)?.[1] ?? message}`),
  });
  t.teardown(() => teller.close());
  const until = (day: number): readonly string[] => {
    told.length = 0;
    for (; hour < day * 24; hour++) teller.check(hour * 3_600_000);
    return [...told];
  };
  t.deepEqual(until(670), []);
  const first = until(700);
  t.is(first.length, 30);
  t.is(first[0], 'warning CERTIFICATE_ENDS expires in 59 days');
  const second = until(723);
  t.is(second.length, 23);
  t.is(second[0], 'alarm CERTIFICATE_ENDS expires in 29 days');
  t.is(until(730).length, 7 * 24 - 1, 'days are whole');
  t.is(until(731)[1], 'alarm CERTIFICATE_ENDS has expired');
});
