/** Tests that `connect` refuses invalid options at once, with the cause and a remedy. */

import { createPrivateKey } from 'node:crypto';
import { readdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { needs } from '../../support/needs.js';
import { encodePem } from '#platform/pki/pem.js';
import { openCredential } from '#sdk/tls.js';
import { SdkError, connect } from '#sdk/index.js';
import type { ConnectOptions, SdkErrorCode } from '#sdk/index.js';
import { born } from '../../support/evidence/genesis-fixture.js';
import { RealCluster, clientOptions, pemOf } from '../../support/sdk/real-cluster.js';

const cluster = new RealCluster();
/** Nobody listens there: only the options are looked at. */
const nowhere = [{ node: 'n1', address: '127.0.0.1:9' }];

/** With the passphrase `secret`. */
const encrypted = (key: string): string =>
  createPrivateKey(key)
    .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'secret' })
    .toString();

const wrong: readonly {
  readonly what: string;
  readonly change: (options: ConnectOptions) => Partial<ConnectOptions>;
  readonly code: SdkErrorCode;
  readonly says: RegExp;
}[] = [
  {
    what: 'endpoints that a program without types left out',
    change: () => ({ endpoints: undefined as never }),
    code: 'OPTIONS_INVALID',
    says: /`endpoints` is missing/,
  },
  {
    what: 'an encrypted key without its passphrase',
    change: ({ tls }) => ({
      tls: {
        ...tls,
        key: encrypted(tls.key),
      },
    }),
    code: 'CREDENTIAL_INVALID',
    says: /encrypted, and `passphrase` is missing/,
  },
  {
    what: 'endpoints as strings',
    change: () => ({ endpoints: ['a:1', 'b:1'] as never }),
    code: 'OPTIONS_INVALID',
    says: /for example \[\{ node: /,
  },
  {
    what: 'the path of the genesis',
    change: () => ({ trust: 'genesis' as never }),
    code: 'GENESIS_INVALID',
    says: /readFileSync/,
  },
  {
    what: 'a store that is no string',
    change: () => ({ store: true as never }),
    code: 'OPTIONS_INVALID',
    says: /`store` must be a string/,
  },
  { what: 'no endpoint', change: () => ({ endpoints: [] }), code: 'OPTIONS_INVALID', says: /endpoints/ },
  {
    what: 'an address without a port',
    change: () => ({ endpoints: [{ node: 'n1', address: 'taa.example.jp' }] }),
    code: 'OPTIONS_INVALID',
    says: /host:port/,
  },
  {
    what: 'an IPv6 address without brackets, of which another host was dialled',
    change: () => ({ endpoints: [{ node: 'n1', address: '2001:db8::5:7402' }] }),
    code: 'OPTIONS_INVALID',
    says: /brackets/,
  },
  {
    what: 'a port that there is not',
    change: () => ({ endpoints: [{ node: 'n1', address: 'taa.example.jp:99999' }] }),
    code: 'OPTIONS_INVALID',
    says: /host:port/,
  },
  {
    what: 'one node twice',
    change: ({ endpoints }) => ({ endpoints: [...endpoints, ...endpoints] }),
    code: 'OPTIONS_INVALID',
    says: /same node/,
  },
  {
    what: 'a node that is no name',
    change: () => ({ endpoints: [{ node: 'N 1', address: 'a:1' }] }),
    code: 'OPTIONS_INVALID',
    says: /name of a node/,
  },
  {
    what: 'audits faster than 100 ms',
    change: () => ({ auditEveryNs: 99_999_999n }),
    code: 'OPTIONS_INVALID',
    says: /auditEveryNs/,
  },
  {
    what: 'an audit interval that is a number',
    change: () => ({ auditEveryNs: 1e9 as never }),
    code: 'OPTIONS_INVALID',
    says: /auditEveryNs.*bigint/,
  },
  {
    what: 'a clock of an unknown timescale',
    change: () => ({ clock: { timescale: 'gps' as never, now: () => null } }),
    code: 'OPTIONS_INVALID',
    says: /timescale/,
  },
  {
    what: 'a clock that cannot be read',
    change: () => ({ clock: { timescale: 'tai', now: 5n as never } }),
    code: 'OPTIONS_INVALID',
    says: /clock\.now/,
  },
  { what: 'no software name', change: () => ({ software: '' }), code: 'OPTIONS_INVALID', says: /software/ },
  {
    what: 'a software name with a line break, for which every node refused the session',
    change: () => ({ software: 'tsa 1.0\n' }),
    code: 'OPTIONS_INVALID',
    says: /`software`.*control characters/,
  },
  {
    what: 'a rate error of nothing',
    change: () => ({ rateErrorPpb: 0 }),
    code: 'OPTIONS_INVALID',
    says: /rateErrorPpb/,
  },
  {
    what: 'a rate error beyond its range',
    change: () => ({ rateErrorPpb: 1e8 + 1 }),
    code: 'OPTIONS_INVALID',
    says: /rateErrorPpb/,
  },
  {
    what: 'a chrony configuration of true',
    change: () => ({ chronyConfiguration: true as never }),
    code: 'OPTIONS_INVALID',
    says: /chronyConfiguration/,
  },
  {
    what: 'an empty path as the chrony configuration',
    change: () => ({ chronyConfiguration: '' }),
    code: 'OPTIONS_INVALID',
    says: /chronyConfiguration/,
  },
  {
    what: 'files for OpenSSL by a word',
    change: () => ({ opensslFiles: 'no' as never }),
    code: 'OPTIONS_INVALID',
    says: /opensslFiles/,
  },
  {
    what: 'the acknowledgement of stops by a word',
    change: () => ({ acknowledgesStops: 'no' as never }),
    code: 'OPTIONS_INVALID',
    says: /acknowledgesStops/,
  },
  {
    what: 'discovery by a word',
    change: () => ({ discover: 'no' as never }),
    code: 'OPTIONS_INVALID',
    says: /`discover`/,
  },
  {
    what: 'the recording of tokens by a word',
    change: () => ({ recordsTokens: 'yes' as never }),
    code: 'OPTIONS_INVALID',
    says: /`recordsTokens`/,
  },
  {
    what: 'a report of the interlock in place of the function that gives it',
    change: () => ({ interlockReport: { checks: 'token' } as never }),
    code: 'OPTIONS_INVALID',
    says: /`interlockReport`/,
  },
  { what: 'no store', change: () => ({ store: '' }), code: 'OPTIONS_INVALID', says: /store/ },
  {
    what: 'a genesis that is none',
    change: () => ({ trust: Uint8Array.of(1, 2, 3) }),
    code: 'GENESIS_INVALID',
    says: /genesis/,
  },
  {
    what: 'a genesis with one bit flipped',
    change: ({ trust }) => ({ trust: trust.map((byte, i) => (i === 300 ? byte ^ 4 : byte)) }),
    code: 'GENESIS_INVALID',
    says: /genesis/,
  },
  {
    what: 'the genesis of another cluster',
    change: () => ({ cluster: 'other.test' }),
    code: 'GENESIS_INVALID',
    says: /other\.test/,
  },
  {
    what: 'a certificate that is none',
    change: ({ tls }) => ({ tls: { ...tls, cert: 'nothing' } }),
    code: 'CREDENTIAL_INVALID',
    says: /PEM/,
  },
  {
    what: 'a key that is none',
    change: ({ tls }) => ({ tls: { ...tls, key: 'nothing' } }),
    code: 'CREDENTIAL_INVALID',
    says: /PEM/,
  },
  {
    what: 'a wrong passphrase',
    change: ({ tls }) => ({
      tls: {
        ...tls,
        key: encrypted(tls.key),
        passphrase: 'wrong',
      },
    }),
    code: 'CREDENTIAL_INVALID',
    says: /`passphrase` does not open the key/,
  },
  {
    what: 'the key of another certificate',
    change: ({ tls }) => ({ tls: { ...tls, key: pemOf(cluster.material('client', 'tsa-1')).key } }),
    code: 'CREDENTIAL_INVALID',
    says: /not the one of the certificate/,
  },
  {
    what: 'the certificate of a node',
    change: () => ({ tls: pemOf(cluster.material('node', 'n1')) }),
    code: 'CREDENTIAL_INVALID',
    says: /client/,
  },
  {
    what: 'a certificate that has expired, with which no node would speak',
    change: () => ({
      tls: pemOf(cluster.material('client', 'tsa-1', { notBefore: born - 60, notAfter: born })),
    }),
    code: 'CREDENTIAL_INVALID',
    says: /has expired, or this machine's clock is wrong.*"taactl expiry export --holder client\/tsa-1 --out tls-renewed\.crt", save that file as \/.*tls-renewed\.crt/,
  },
];

for (const { what, change, code, says } of wrong) {
  test(`connect refuses at once, with cause and remedy: ${what}`, (t) => {
    const good = clientOptions(t, cluster, nowhere);
    const options = { ...good, ...change(good) };
    const error = t.throws(() => connect(options), { instanceOf: SdkError });
    t.is(error.code, code);
    t.regex(error.message, says);
    t.true(error.message.endsWith(error.remedy));
    t.false(error.retryable);
  });
}

test('the largest rate error that the message names is accepted', async (t) => {
  await t.notThrowsAsync(() => connect({ ...clientOptions(t, cluster, nowhere), rateErrorPpb: 1e8 }).close());
});

const linuxTest = process.platform === 'linux' ? test : needs('Linux', test.skip);

linuxTest('a full disk is told by connect, with path and cause, not by audits that permit nothing', (t) => {
  const good = clientOptions(t, cluster, nowhere);
  // Whatever is written there finds no space left.
  symlinkSync('/dev/full', join(good.store, '.probe.tmp'));
  const error = t.throws(() => connect(good), { instanceOf: SdkError });
  t.is(error.code, 'STORE_UNUSABLE');
  t.true(error.message.includes(good.store));
  t.regex(error.message, /ENOSPC/);
  t.deepEqual(readdirSync(good.store), [], 'nothing is left behind');
});

linuxTest('connect refuses a store where no directory can be made', (t) => {
  const options = { ...clientOptions(t, cluster, nowhere), store: '/proc/store' };
  t.is(t.throws(() => connect(options), { instanceOf: SdkError }).code, 'STORE_UNUSABLE');
});

test('a store that is a file is refused', (t) => {
  const good = clientOptions(t, cluster, nowhere);
  const file = join(good.store, 'file');
  writeFileSync(file, '');
  const error = t.throws(() => connect({ ...good, store: file }), { instanceOf: SdkError });
  t.is(error.code, 'STORE_UNUSABLE');
});

test('a TSA may have the authority before its own certificate in the file', (t) => {
  const material = cluster.material('client', 'tsa-1');
  const { cert, key } = pemOf(material);
  const roots = material.trustAnchors;
  const root = roots.map((der) => encodePem('CERTIFICATE', der)).join('');
  const { identity } = openCredential(
    { cert: root + cert, key },
    clientOptions(t, cluster, nowhere).cluster,
    roots,
  );
  t.regex(identity, /\/client\/tsa-1$/);
});
