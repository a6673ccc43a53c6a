/** Tests how a node supervises a PKCS#11 token that is slow, hangs or signs wrongly. The test supplies the token's responses. */

import test from 'ava';
import { SupervisedSigner } from '#node/core/signing/supervised-signer.js';
import { monoNs, NS_PER_MS } from '#base/time/types.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { simulatedSign, simulatedVerifier } from '../../../../support/simulation/environment/signatures.js';
import { memberNamed } from '../../../../support/simulation/genesis.js';

type Done = (error: Error | null, signature?: Uint8Array) => void;

/** The log key is on a token that takes 150 ms and has signed its first probe; the issuing key is a file. */
function withToken() {
  const member = memberNamed('n1');
  let now = 0n;
  const asked: { readonly message: Uint8Array; readonly done: Done }[] = [];
  const logged: string[] = [];
  const results: string[] = [];
  const ask = (message: Uint8Array, done: Done): void => void asked.push({ message, done });
  const signer = new SupervisedSigner(
    {
      signer: {
        issue: (message, done) => done(null, message),
        cosign: ask,
        signCommand: ask,
        tokenOf: (key) => (key === 'log' ? 'token' : null),
      },
      mono: () => monoNs(now),
      verifier: simulatedVerifier,
      logger: { notify: ({ severity, message }) => logged.push(`${severity} ${message}`) },
    },
    () => member,
  );
  const wait = (ms: number): void => {
    now += BigInt(ms) * NS_PER_MS;
    signer.tick();
  };
  const answer = (key = ed25519Spki(member.logKey)): void => {
    const [first] = asked.splice(0, 1);
    wait(150);
    first?.done(null, simulatedSign(key, first.message));
  };
  const request = (purpose: 'issue' | 'cosign' | 'signWebhook'): void =>
    signer[purpose](Uint8Array.of(1), (error) => results.push(`${purpose}: ${error?.message ?? 'signed'}`));
  wait(0);
  answer();
  return { signer, asked, logged, results, wait, answer, request };
}

test('a slow token gets one signature at a time, and audits go before webhooks', (t) => {
  const { asked, results, answer, request } = withToken();
  for (const purpose of ['signWebhook', 'signWebhook', 'cosign', 'issue'] as const) request(purpose);
  t.is(asked.length, 1);
  for (let i = 0; i < 3; i += 1) answer();
  t.deepEqual(results, ['issue: signed', 'signWebhook: signed', 'cosign: signed', 'signWebhook: signed']);
});

test('a signature that never comes ends at its deadline, once, and the key comes back by itself', (t) => {
  const { signer, logged, results, wait, answer, request } = withToken();
  request('cosign');
  request('signWebhook');
  wait(2100);
  t.deepEqual(results, [
    'cosign: the token did not answer within 2 s',
    'signWebhook: the log key cannot sign: the token did not answer within 2 s',
  ]);
  t.is(signer.refusal()?.reason, 'SIGNER_UNAVAILABLE');
  answer();
  t.is(results.length, 2, 'the late answer is dropped');
  t.false(signer.isAvailable('log'));
  wait(1000);
  answer();
  t.is(signer.refusal(), null);
  t.deepEqual(
    logged.map((line) => line.split(' ')[0]),
    ['alarm', 'info'],
  );
});

test('a wrong signature is never passed on', (t) => {
  const { signer, results, answer, request } = withToken();
  request('cosign');
  answer(new Uint8Array(44));
  t.regex(results.join(), /^cosign: its signature does not verify/);
  t.like(signer.status(), [{ key: 'log', isAvailable: false, failures: 1 }]);
});

test('an idle token that was unplugged is noticed without an audit', (t) => {
  const { signer, asked, wait } = withToken();
  wait(10_000);
  asked[0]?.done(new Error('not present'));
  t.is(signer.refusal()?.detail, 'the log key cannot sign: not present');
});

test('a token that cannot keep up is late, but not because of webhooks', (t) => {
  for (const purpose of ['cosign', 'signWebhook'] as const) {
    const { signer, results, answer, request } = withToken();
    for (let i = 0; i < 100; i += 1) request(purpose);
    for (let i = 0; i < 69; i += 1) answer();
    t.is(results.length, 100);
    t.is(signer.isAvailable('log'), purpose === 'signWebhook');
  }
});

test('a webhook that the token refuses leaves the log key available, and causes a probe', (t) => {
  const { signer, asked, results, wait, request } = withToken();
  request('signWebhook');
  asked.shift()?.done(new Error('too long'));
  t.deepEqual(results, ['signWebhook: too long']);
  t.true(signer.isAvailable('log'));
  wait(1);
  t.is(asked.length, 1);
});
