/** Tests a TSA's two steps of enrolment: making the request, and accepting the enrolment file. The test performs the operator's step between them. */

import { generateKeyPairSync } from 'node:crypto';
import { chmodSync, existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { formatEnrolment } from '#platform/files/enrolment-file.js';
import { certify, readApplicant } from '#operations/operator/enrolment/enrol.js';
import { openKey } from '#platform/pki/key-protection.js';
import { decodePem } from '#base/pem.js';
import { encodePem } from '#platform/pki/pem.js';
import { SdkError, enrol, enrolledOptions, requestEnrolment } from '#sdk/index.js';
import { checkOptions } from '#sdk/options.js';
import { directoryFor } from '../../support/directory-for.js';
import { clusterId, genesisFixture, signGenesis } from '../../support/evidence/genesis-fixture.js';
import { nowSeconds } from '../../support/platform/pki/material.js';

const ours = genesisFixture(nowSeconds());
const theirs = genesisFixture(nowSeconds());
const endpoints = [{ node: 'n1', address: '127.0.0.1:7402', hint: true }];

function enrolmentFor(request: string, cluster = ours, issuer = cluster): string {
  const certificate = certify(readApplicant(request, clusterId, undefined), issuer.authority, 30);
  const genesis = signGenesis(cluster.genesis, cluster.admin);
  return formatEnrolment({ certificate: encodePem('CERTIFICATE', certificate), genesis, endpoints });
}

function requested(t: ExecutionContext, more: { readonly passphrase?: string } = {}) {
  const base = directoryFor(t, 'taa-enrol-');
  const directory = join(base, 'tsa');
  const made = requestEnrolment({ directory, name: 'tsa-1', ...more });
  const file = join(base, 'tsa-1.enrolment');
  const enrolWith = (content: string | Uint8Array, options: { readonly genesisHash?: string } = {}) => {
    writeFileSync(file, content);
    return enrol({ directory, file, ...more, ...options });
  };
  return { ...made, directory, enrolWith };
}

test('a request and the file that answers it give the options of connect', (t) => {
  const { directory, key, request, fingerprint, enrolWith } = requested(t);
  t.is(statSync(key).mode & 0o777, 0o600);
  t.is(fingerprint, hexOf(sha256(readApplicant(request, clusterId, undefined).spki)));
  t.throws(() => enrolledOptions(directory), { code: 'NOT_ENROLLED', message: /does not exist/ });
  const text = enrolmentFor(request);
  const enrolment = enrolWith(text);
  t.like(enrolment, { cluster: clusterId, identity: `taa://${clusterId}/client/tsa-1`, endpoints });
  t.like(checkOptions({ ...enrolledOptions(directory), store: directory }), {
    cluster: clusterId,
    endpoints,
  });
  const fromWindows = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
  t.deepEqual(enrolWith(fromWindows, { genesisHash: enrolment.genesisHash.toUpperCase() }), enrolment);
  t.deepEqual(enrolWith(`Your file:\n~~~\n${text}~~~\n`), enrolment);
});

test('a repeated request keeps the key, and takes the new name', (t) => {
  const { directory, fingerprint, created, request } = requested(t);
  t.true(created);
  t.like(requestEnrolment({ directory, name: 'tsa-2' }), { fingerprint, created: false });
  t.is(readApplicant(request, clusterId, undefined).identity.name, 'tsa-2');
  t.throws(() => requestEnrolment({ directory, name: 'TSA 1' }), { code: 'OPTIONS_INVALID' });
  t.throws(() => requestEnrolment({ directory, name: 'a', passphrase: 'p' }), { message: /not encrypted/ });
});

test('a request makes no key with an empty passphrase, takes no key of another kind, and names a file that it cannot write', (t) => {
  const directory = directoryFor(t);
  const key = join(directory, 'tsa.key');
  const name = 'tsa-1';
  t.throws(() => requestEnrolment({ directory, name, passphrase: '' }), { message: /is empty/ });
  t.false(existsSync(key));
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-384' });
  writeFileSync(key, privateKey.export({ type: 'pkcs8', format: 'pem' }));
  t.throws(() => requestEnrolment({ directory, name }), { message: /not an ECDSA P-256 key/ });
  t.throws(() => requestEnrolment({ directory: key, name }), { code: 'STORE_UNUSABLE' });
});

test('enrolling again replaces a damaged copy of the enrolment', (t) => {
  const { directory, request, enrolWith } = requested(t);
  writeFileSync(join(directory, 'enrolment.json'), '{');
  enrolWith(enrolmentFor(request));
  t.like(enrolledOptions(directory), { cluster: clusterId });
});

test('a passphrase protects the key as strongly as those of the nodes', (t) => {
  const passphrase = '時刻 correct horse';
  const { directory, key } = requested(t, { passphrase });
  t.notThrows(() => openKey(readFileSync(key), Buffer.from(passphrase), key));
  t.throws(() => requestEnrolment({ directory, name: 'tsa-1' }), { message: /`passphrase` is missing/ });
});

test('an enrolment with the SHA-256 of the genesis file is told the fingerprint that it needs', (t) => {
  const { request, enrolWith } = requested(t);
  const text = enrolmentFor(request);
  const fileHash = hexOf(sha256(Buffer.from((JSON.parse(text) as { genesis: string }).genesis, 'base64')));
  const { genesisHash } = enrolWith(text);
  t.throws(() => enrolWith(text, { genesisHash: fileHash }), {
    code: 'ENROLMENT_INVALID',
    message: new RegExp(`is the SHA-256 of the genesis file .* which is ${genesisHash}`),
  });
  t.notThrows(() => enrolWith(text, { genesisHash }));
});

test('a wrong enrolment file is refused with its cause, and the stored one stays', (t) => {
  const { directory, request, enrolWith } = requested(t);
  const text = enrolmentFor(request);
  const refuses = (content: string, message: RegExp, options = {}): void =>
    void t.throws(() => enrolWith(content, options), { instanceOf: SdkError, message });
  refuses(enrolmentFor(request, ours, theirs), /not issued under a root of the genesis/);
  enrolWith(text);
  const before = enrolledOptions(directory);
  refuses(enrolmentFor(requested(t).request), /issued for another key/);
  refuses(enrolmentFor(request, theirs), /holds another genesis/);
  refuses(text, /not the expected 00/, { genesisHash: '00' });
  refuses(text.slice(0, 500), /cut short/);
  refuses(readFileSync(request, 'utf8'), /not an enrolment file \(it holds a certificate request/);
  refuses(text.replace('"v": 1', '"v": 2'), /newer release/);
  refuses(text.replace('"v": 1', '"v": null'), /its field "v"/);
  refuses('\n', /is empty/);
  refuses(text.replace('127.0.0.1:7402', 'nowhere'), /is not host:port/);
  refuses(text.replace(/("genesis": ".{400})..../, '$1AAAA'), /GENESIS_INVALID/);
  t.deepEqual(enrolledOptions(directory), before);
});

test('the operator refuses a request that was changed on its way', (t) => {
  const { request } = requested(t);
  const der = Buffer.from(decodePem(readFileSync(request, 'utf8'))[0]?.der ?? []);
  der.write('tsa-9', der.indexOf('tsa-1'));
  writeFileSync(request, der);
  t.throws(() => readApplicant(request, clusterId, undefined), { message: /signature of the request/ });
});

test('a weak passphrase protects no new key, and still opens an existing one', (t) => {
  const directory = directoryFor(t);
  const request = () => requestEnrolment({ directory, name: 'tsa-1', passphrase: 'secret' });
  t.throws(request, { code: 'OPTIONS_INVALID', message: /is weak/ });
  t.false(existsSync(join(directory, 'tsa.key')));
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const encrypted = privateKey.export({
    type: 'pkcs8',
    format: 'pem',
    cipher: 'aes-256-cbc',
    passphrase: 'secret',
  });
  writeFileSync(join(directory, 'tsa.key'), encrypted);
  t.false(request().created);
});

test('a repeated request keeps the mode of its file', (t) => {
  const { directory, request } = requested(t);
  chmodSync(request, 0o600);
  requestEnrolment({ directory, name: 'tsa-1' });
  t.is(statSync(request).mode & 0o777, 0o600);
});
