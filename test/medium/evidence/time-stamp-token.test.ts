/**
 * Tests reading and verifying the time-stamp tokens of audited TSAs. The tokens in test/fixtures/tokens were made by `openssl ts`: by an
 * RSA key with accuracy and ESSCertIDv2, and by an ECDSA key with neither.
 */

import { generateKeyPairSync } from 'node:crypto';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { formatUtc } from '#base/time/utc-label.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { nodeVerifier } from '#base/crypto.js';
import {
  isTokenOf,
  readTimeStampToken,
  readUnitCertificate,
  type TimeStampToken,
  type UnitCertificate,
} from '#evidence/time-stamp-token.js';
import { S } from '../../support/state-machine/cluster.js';
import { AuditedDevice } from '../../support/evidence/audited-device.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { inBer, makeToken, unitCertificate } from '../../support/evidence/token-maker.js';
import { askAudits } from '../../support/evidence/asking.js';
import { bracketFromLog } from '../../support/operations/auditor/bracket-from-log.js';

const file = (name: string): Uint8Array => new Uint8Array(readFileSync(fixture(`tokens/${name}`)));
const token = (bytes: Uint8Array): TimeStampToken => {
  const read = readTimeStampToken(bytes);
  if (read === null) throw new Error('it is no token');
  return read;
};
const unit = (name: string): UnitCertificate => {
  const read = readUnitCertificate(file(`${name}.crt`));
  if (read === null) throw new Error('it is no certificate');
  return read;
};
/** The token in a response: what follows its status of five bytes. */
const bare = (response: Uint8Array): Uint8Array => {
  const start = response.findIndex((byte, i) => i > 4 && byte === 0x30 && response[i + 1] === 0x82);
  return response.subarray(start);
};
const base64 = (bytes: Uint8Array): string =>
  (
    Buffer.from(bytes)
      .toString('base64')
      .match(/.{1,64}/g) ?? []
  ).join('\r\n');

test('when a token was made is wider by its accuracy, or by the digits that it leaves out', (t) => {
  const times = (name: string) => {
    const { earliest, latest } = token(file(name)).made;
    return [formatUtc(earliest, builtinLeapTable), formatUtc(latest, builtinLeapTable)];
  };
  t.deepEqual(times('rsa.tsr'), ['2026-12-23T00:06:25.327000000Z', '2026-12-23T00:06:28.327000000Z']);
  t.deepEqual(times('ec.tsr'), ['2026-12-23T00:06:26.000000000Z', '2026-12-23T00:06:27.000000000Z']);
});

test('a token is read as people have it: response or bare, DER, PEM or Base64', (t) => {
  const response = file('rsa.tsr');
  const { genTime } = token(response);
  const forms = {
    bare: bare(response),
    base64: Buffer.from(`${base64(response)}\r\n`),
    marked: Buffer.from(`\ufeff${base64(bare(response))}`),
    pem: Buffer.from(`-----BEGIN PKCS7-----\n${base64(bare(response))}\n-----END PKCS7-----\n`),
  };
  for (const [name, bytes] of Object.entries(forms)) t.is(readTimeStampToken(bytes)?.genTime, genTime, name);
  for (const other of [new Uint8Array(0), Buffer.from('Dear court'), file('rsa.crt'), response.subarray(10)])
    t.is(readTimeStampToken(other), null);
});

test('only the unit that signed a token is its signer, and no altered token is anybody’s', (t) => {
  for (const name of ['rsa', 'ec']) {
    const response = file(`${name}.tsr`);
    t.true(isTokenOf(token(response), unit(name)));
    t.false(isTokenOf(token(response), unit(name === 'ec' ? 'rsa' : 'ec')));
    for (let at = 0; at < response.length; at++) {
      const altered = readTimeStampToken(response.with(at, (response[at] ?? 0) ^ 4));
      if (altered === null || !isTokenOf(altered, unit(name))) continue;
      // What is not signed: the status, the certificate that is carried along, and versions.
      t.is(altered.genTime, token(response).genTime, `byte ${at}`);
    }
  }
});

test('the golden bracket answers for the golden token, under its genesis', (t) => {
  const bracket = new Uint8Array(readFileSync(fixture('formats/bracket.cbor')));
  const { genesis } = verifyGenesis(readFileSync(fixture('formats/bracket-genesis.cbor')), nodeVerifier);
  t.deepEqual(encodeBracket(decodeBracket(bracket)), bracket);
  t.like(askAudits([bracket], { token: file('rsa.tsr') }, trustOfGenesis(genesis), nodeVerifier), {
    covered: true,
    clock: { by: 'bracket', sameSession: true },
    issuing: { settled: true },
    signer: { registered: true },
  });
});

test('a token is covered only by evidence of the device whose unit signed it', async (t) => {
  const response = file('rsa.tsr');
  const judged = async (certificates: readonly string[], late = 0n) => {
    const tsa = new AuditedDevice();
    if (certificates.length > 0) tsa.units(certificates.map((name) => file(`${name}.crt`)));
    tsa.wait(token(response).made.earliest - tsa.cluster.now - 20n * S - late);
    tsa.audit();
    tsa.wait(60n * S + late);
    tsa.audit();
    const bracket = await bracketFromLog(tsa.log(), tsa.device, token(response).made);
    const judge = (files: readonly Uint8Array[]) =>
      askAudits(files, { token: response }, tsa.trust, nodeVerifier);
    return { whole: judge([bracket]), receipts: judge(decodeBracket(bracket).receipts) };
  };
  const own = await judged(['ec', 'rsa']);
  t.like(own.whole, { ok: true, covered: true, signer: { registered: true } });
  t.like(own.receipts, { covered: false, signer: { because: 'UNITS_NOT_GIVEN' } });
  t.like((await judged(['ec'])).whole, { covered: false, signer: { because: 'ANOTHER_SIGNER' } });
  t.like((await judged([])).whole, { covered: false, signer: { because: 'NO_UNITS' } });
  t.like((await judged(['rsa'], 3600n * S)).whole, {
    covered: false,
    clock: { by: 'bracket' },
    issuing: { because: 'LEASE_ENDED' },
    signer: { registered: true },
  });
});

/** A device with these units, audited 20 s before the golden token and 40 s after it. */
async function around(units: readonly string[], taiMinusUtc = 37, more: readonly Uint8Array[] = []) {
  const response = file('rsa.tsr');
  const { made } = token(response);
  const tsa = new AuditedDevice();
  tsa.taiMinusUtc = taiMinusUtc;
  tsa.units([...units.map((name) => file(`${name}.crt`)), ...more]);
  tsa.wait(made.earliest - tsa.cluster.now - 20n * S);
  tsa.audit();
  tsa.wait(60n * S);
  tsa.audit();
  const bracket = await bracketFromLog(tsa.log(), tsa.device, made);
  return { tsa, response, made, bracket };
}

test('a leap second of later years is read from the audits, which know it', async (t) => {
  const { tsa, response, made, bracket } = await around(['rsa'], 38);
  const judged = askAudits([bracket], { token: response }, tsa.trust, nodeVerifier);
  t.like(judged, { covered: true, moment: { earliest: made.earliest + S, latest: made.latest + S } });
  t.like(askAudits([bracket], { atUtc: made }, tsa.trust, nodeVerifier), {
    moment: { earliest: made.earliest + S },
  });
  t.like(askAudits([bracket], { at: made }, tsa.trust, nodeVerifier), { moment: made });
});

test('the units are sought in each bracket that is given, and without an audit before the token nobody says there are none', async (t) => {
  const { tsa, response, made, bracket } = await around(['rsa']);
  const files = [encodeBracket({ ...decodeBracket(bracket), units: null }), bracket];
  t.like(askAudits(files, { token: response }, tsa.trust, nodeVerifier), { signer: { registered: true } });
  const later = await bracketFromLog(tsa.log(), tsa.device, made);
  const [, next = new Uint8Array(0)] = decodeBracket(later).receipts;
  t.like(askAudits([next], { token: response }, tsa.trust, nodeVerifier), {
    clock: { because: 'NO_AUDIT_BEFORE' },
    signer: { because: 'NO_AUDIT_BEFORE' },
  });
});

test('a registered unit whose key is not judged is not called another signer, nor is a wrong signature', async (t) => {
  const key = generateKeyPairSync('ec', { namedCurve: 'brainpoolP256r1' }).privateKey;
  const { tsa, response, bracket } = await around(['rsa'], 37, [unitCertificate(key)]);
  const signerOf = (bytes: Uint8Array) => askAudits([bracket], { token: bytes }, tsa.trust, nodeVerifier);
  t.like(signerOf(makeToken(key, { withoutCertificate: true })), {
    covered: false,
    signer: { because: 'ALGORITHM_NOT_JUDGED', algorithm: 'brainpoolP256r1' },
  });
  t.like(signerOf(response.with(-1, (response.at(-1) ?? 0) ^ 1)), {
    covered: false,
    signer: { because: 'SIGNATURE_WRONG' },
  });
  t.like(signerOf(inBer(bare(response), 'indefinite')), { signer: { registered: true } });
  t.like(signerOf(file('sha1.tsr')), { covered: false, signer: { algorithm: 'SHA-1' } });
  t.is(readTimeStampToken(file('sha1.tsr')), null);
});
