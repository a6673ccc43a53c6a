/**
 * Tests that the evidence files of unrelated TSAs neither slow down the verification of a token nor change its answer. The tests count the
 * verified signatures.
 */

import { mock } from 'node:test';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { readTimeStampToken, readUnitCertificate, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { readTimeStampResponse, withoutCertificates } from '#evidence/token/response.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { PooledEvidence } from '#evidence/proof/pool.js';
import { evidenceFileOf } from '../../../support/evidence/coverage.js';
import { publishedTsas } from '../../../support/evidence/published-tsas.js';
import { requestFor } from '../../../support/verifier/documents/documents.js';
import { askPool } from '../../../support/evidence/asking.js';

const TSAS = 6;
const request = requestFor(bytesOf('an invoice'));

async function setUp() {
  const published = await publishedTsas(TSAS);
  const { tsas, genesis, evidence } = published;
  const verifier = { verify: mock.fn(nodeVerifier.verify.bind(nodeVerifier)) };
  const trust = trustOfGenesis(verifyGenesis(genesis, nodeVerifier).genesis);
  const pool = new PooledEvidence(trust, verifier, () => taiNs(tsas[0]?.cluster.now ?? 0n));
  for (const file of evidence) pool.add(file);
  const judge = (bytes: Uint8Array) => {
    verifier.verify.mock.resetCalls();
    const verdict = askPool(pool, readTimeStampToken(bytes) as TimeStampToken);
    const { answer = null, device = null } = verdict ?? {};
    return { answer, device, verifications: verifier.verify.mock.callCount() };
  };
  return { ...published, pool, judge };
}

function bare(response: Uint8Array): Uint8Array {
  const read = readTimeStampResponse(response);
  return (read?.status === 'granted' && withoutCertificates(read.token)) || response;
}

/** The signature is the last field of a token. */
const forged = (token: Uint8Array): Uint8Array => token.with(-1, (token.at(-1) ?? 0) ^ 1);

test("each TSA's token is verified once among the files of all TSAs, with or without its certificate", async (t) => {
  const { tsas, units, ask, judge } = await setUp();
  for (const [i, { device }] of tsas.entries())
    for (const token of [ask(request, units[i]), bare(ask(request, units[i]))])
      t.deepEqual(judge(token), { answer: 'yes', device, verifications: 1 });
});

test('a token is verified once although the files of several days hold its key', async (t) => {
  const { tsas, ask, pool, judge } = await setUp();
  for (const tsa of tsas.slice(0, 1))
    for (let day = 0; day < 3; day++) {
      tsa.audit();
      t.true(pool.add(await evidenceFileOf(tsa)).ok);
    }
  t.like(judge(ask(request)), { answer: 'yes', verifications: 1 });
});

test('the token of an unknown TSA is verified only with the certificate that it carries', async (t) => {
  const { ask, judge } = await setUp();
  const stranger = createUnit('Stranger', { notBefore: 1e9, notAfter: 4e9 });
  t.like(judge(ask(request, stranger)), { answer: null, verifications: 1 });
});

test('a token that names a renewed certificate of a registered key still finds its file', async (t) => {
  const { tsas, units, ask, judge } = await setUp();
  const unit = units[3] as (typeof units)[number];
  // Nothing verifies the issuer's signature on a certificate, so another signature makes another certificate of the same key.
  const token = ask(request, { ...unit, certificate: forged(unit.certificate) });
  t.like(judge(token), { answer: 'yes', device: tsas[3]?.device, verifications: 1 });
  t.like(judge(bare(token)), { answer: 'yes', device: tsas[3]?.device });
});

test('a forged token stays Altered among the files of all TSAs', async (t) => {
  const { units, ask, judge } = await setUp();
  const token = ask(request, units[2]);
  const stranger = createUnit('Stranger', { notBefore: 1e9, notAfter: 4e9 });
  const ofWrongKey = ask(request, { ...stranger, certificate: units[2]?.certificate as Uint8Array });
  for (const one of [forged(token), forged(bare(token)), ofWrongKey, bare(ofWrongKey)])
    t.is(judge(one).answer, 'altered');
});

test("a theft counts although only the file of a TSA without the token's key reports it", async (t) => {
  const { tsas, units, ask, pool, judge } = await setUp();
  const other = tsas[4] as (typeof tsas)[number];
  const token = ask(request);
  t.is(judge(token).answer, 'yes');
  const spki = readUnitCertificate(units[0]?.certificate as Uint8Array)?.spki as Uint8Array;
  const uses = { units: [other.device], node: null, retired: null };
  other.wait(10n ** 10n);
  other.order({ command: 'compromiseKey', spki, since: null, uses, reason: 'stolen' });
  t.true(pool.add(await evidenceFileOf(other)).ok);
  t.like(judge(token), { answer: 'inDoubt', verifications: 1 });
});
