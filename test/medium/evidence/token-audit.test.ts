/**
 * Tests that the verifier checks the measurements of an audit by token against the TSA's signed tokens. Those tokens are the only part of
 * the audit that a thief of a node's keys cannot forge.
 */

import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { NS_PER_S as S } from '#base/time/types.js';
import { requestOf, tokenFault, type TokenFacts, type TokenMeasurement } from '#evidence/token/audit.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { makeToken } from '../../support/evidence/token-maker.js';

const NOW = 1_800_000_000n * S;
const unit = createUnit('TSA', { notBefore: 1e9, notAfter: 2e9 });
const binding = {
  cluster: 'taa.test',
  node: 'n1',
  run: new Uint8Array(16),
  device: 'd-1',
  session: new Uint8Array(16),
  request: 4,
  seed: new Uint8Array(16),
  checkpoint: Uint8Array.of(1),
};

function tokenFor(number: number): Uint8Array {
  const request = encodeTimeStampRequest(requestOf(binding, number));
  const response = readTimeStampResponse(answerTimeStampRequest(request, unit, NOW, { wholeSeconds: true }));
  if (response?.status !== 'granted') throw new Error('the request was refused');
  return response.token;
}

const first = tokenFor(0);
const third = tokenFor(2);
const sample = { t2: NOW + 38n * S, t3: NOW + 37n * S };

function faultOf(measured: Partial<TokenMeasurement>, facts: Partial<TokenFacts> = {}): string {
  const { checkpoint } = binding;
  const tokenAudit = { checkpoint, requests: 3, tokens: [first, third], unitKey: spkiOf(unit.key), ...facts };
  const measurement = { ...binding, samples: [sample, sample], taiMinusUtc: 37, tokenAudit, ...measured };
  return tokenFault('taa.test', 'n1', measurement, nodeVerifier, SUPPORTED_VERSION) ?? 'none';
}

test('an audit by token states either a token for each sample with their key, or a failure', (t) => {
  const failed = { tokens: [], unitKey: undefined, failure: 'TSA_TIMEOUT' } as const;
  t.is(faultOf({}), 'none');
  t.is(faultOf({ samples: [] }, failed), 'none');
  t.regex(faultOf({ seed: undefined }), /do not match its samples/);
  t.regex(faultOf({ samples: [sample, sample, sample] }), /do not match its samples/);
  t.regex(faultOf({}, { ...failed, tokens: [first, third] }), /both tokens and a failure/);
  t.regex(faultOf({ samples: [] }, { ...failed, unitKey: spkiOf(unit.key) }), /both tokens and a failure/);
  t.regex(faultOf({ samples: [] }, { tokens: [] }), /neither tokens nor a failure/);
  t.regex(faultOf({}, { unitKey: undefined }), /neither tokens nor a failure/);
});

test('each token of an audit is signed by its unit, was requested for it, and states the time of its sample', (t) => {
  t.regex(faultOf({}, { unitKey: spkiOf(generateKey('ecdsa-p256')) }), /token 1 is not signed/);
  t.regex(faultOf({}, { tokens: [first, third.subarray(1)] }), /token 2 is not signed/);
  t.regex(faultOf({}, { tokens: [first, first] }), /token 2 was not requested/);
  t.regex(faultOf({}, { requests: 2 }), /token 2 was not requested/);
  t.regex(faultOf({ request: 5 }), /token 1 was not requested/);
  for (const moved of [{ t2: sample.t2 + 1n }, { t3: sample.t3 - 1n }])
    t.regex(faultOf({ samples: [sample, { ...sample, ...moved }] }), /token 2 states another time/);
});

test('a token with an impossible date, accuracy or serial number is no evidence of an audit', (t) => {
  const defects = [
    { genTime: '20270229000000Z' },
    { accuracySeconds: -1 },
    { accuracySeconds: 1_000_000_001 },
    { serial: Uint8Array.of(2, 0) },
    { serial: Uint8Array.of(2, 65, ...new Uint8Array(65).fill(1)) },
  ];
  for (const defect of defects)
    t.regex(faultOf({}, { tokens: [first, makeToken(unit.key, defect)] }), /token 2 is malformed/);
});
