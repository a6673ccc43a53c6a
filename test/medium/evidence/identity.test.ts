import { generateKeyPairSync } from 'node:crypto';
import test from 'ava';
import { generateKey, softwareSigner } from '#platform/pki/signer.js';
import { AlgorithmNotAllowedError, allowList, isAllowed, requireAllowed } from '#base/allow-list.js';
import { nodeVerifier } from '#base/crypto.js';
import { DerError, Tag, bitString, encode, oid, sequence } from '#base/der.js';
import { IdentityError, formatIdentity, parseIdentity, roles } from '#evidence/identity.js';
import { oids } from '#base/oids.js';
import { CertificateError, keyAlgorithm } from '#base/x509.js';

test('an identity has one text and a text one identity', (t) => {
  for (const role of roles) {
    const identity = { clusterId: 'taa.example.jp', role, name: 'n-1.a_b' };
    const uri = formatIdentity(identity);
    t.is(uri, `taa://taa.example.jp/${role}/n-1.a_b`);
    t.deepEqual(parseIdentity(uri), identity);
  }
});

const malformed = [
  '',
  'taa://',
  'TAA://c/node/n1',
  'https://c/node/n1',
  'taa://c/node',
  'taa://c/node/',
  'taa://c/node/n1/',
  'taa://c/node/n1/x',
  'taa://c/root/n1',
  'taa://c/Node/n1',
  'taa://C/node/n1',
  'taa://c/node/N1',
  'taa://c_d/node/n1',
  'taa://c..d/node/n1',
  'taa://-c/node/n1',
  'taa://c/node/-n1',
  'taa://c/node/n1.',
  'taa://c/node/n%31',
  'taa://c:443/node/n1',
  'taa://c/node/n1?x',
  'taa://c/node/n1\n',
  ' taa://c/node/n1',
  `taa://c/node/${'n'.repeat(65)}`,
  `taa://${'c'.repeat(64)}/node/n1`,
  'taa://c/node/nодe',
];
test('anything else is no identity', (t) => {
  for (const uri of malformed)
    t.throws(() => parseIdentity(uri), { instanceOf: IdentityError }, JSON.stringify(uri));
  t.throws(() => formatIdentity({ clusterId: 'c', role: 'node', name: 'a/b' }), {
    instanceOf: IdentityError,
  });
  t.throws(() => formatIdentity({ clusterId: 'c/d', role: 'node', name: 'a' }), {
    instanceOf: IdentityError,
  });
});

test('the allow-list names its edition, and only EdDSA is missing from the edition of 2013', (t) => {
  t.is(allowList.edition, 'CRYPTREC LS-0001-2022R2');
  t.deepEqual(
    allowList.algorithms.filter((algorithm) => !algorithm.in2013).map((algorithm) => algorithm.name),
    ['ed25519'],
  );
  t.true(allowList.algorithms.every((algorithm) => algorithm.strength >= 128));
});

test('an algorithm is allowed for its use only', (t) => {
  t.is(requireAllowed('ecdsa-p256-sha256', 'statement').listed, 'ECDSA');
  t.true(isAllowed('ed25519', 'checkpoint'));
  for (const use of ['tls', 'certificate', 'statement', 'command'] as const)
    t.false(isAllowed('ed25519', use));
  for (const name of ['sha-1', 'md5', 'rc4', '3des', 'x25519', 'chacha20-poly1305']) {
    t.throws(() => requireAllowed(name, 'tls'), {
      instanceOf: AlgorithmNotAllowedError,
      message: /use one of/,
    });
  }
});

test('a public key tells its algorithm', (t) => {
  t.is(keyAlgorithm(softwareSigner(generateKey('ecdsa-p256')).spki), 'ecdsa-p256-sha256');
  t.is(keyAlgorithm(softwareSigner(generateKey('ecdsa-p384')).spki), 'ecdsa-p384-sha384');
  t.is(keyAlgorithm(softwareSigner(generateKey('ed25519')).spki), 'ed25519');
  const secp256k1 = Uint8Array.from(
    Buffer.from('3056301006072a8648ce3d020106052b8104000a03420004' + '11'.repeat(64), 'hex'),
  );
  t.throws(() => keyAlgorithm(secp256k1), { instanceOf: CertificateError, code: 'ALGORITHM_NOT_ALLOWED' });
});

test('a key that is encoded in another way is refused, so that it cannot pass for a new one', (t) => {
  const signer = softwareSigner(generateKey('ecdsa-p256'));
  const point = signer.spki.slice(-65);
  const sign = (point[64] ?? 0) & 1;
  const written = (...octets: readonly number[]): Uint8Array =>
    sequence(sequence(oid(oids.ecPublicKey), oid(oids.p256)), bitString(Uint8Array.from(octets)));
  t.deepEqual(written(...point), signer.spki);
  const message = Uint8Array.of(1);
  for (const other of [written(2 + sign, ...point.slice(1, 33)), written(6 + sign, ...point.slice(1))]) {
    t.true(nodeVerifier.verify(signer.algorithm, other, message, signer.signNow(message)), 'the same key');
    t.throws(() => keyAlgorithm(other), { instanceOf: CertificateError, code: 'ALGORITHM_NOT_ALLOWED' });
  }
  const rsa = generateKeyPairSync('rsa', { modulusLength: 3072 }).publicKey;
  const spki = new Uint8Array(rsa.export({ type: 'spki', format: 'der' }));
  t.is(keyAlgorithm(spki), 'rsa-pkcs1-sha256');
  const modulus = Buffer.from(rsa.export({ format: 'jwk' }).n ?? '', 'base64url');
  const numbered = (n: readonly number[], e: readonly number[]): Uint8Array => {
    const numbers = [n, e].map((octets) => encode(Tag.integer, Uint8Array.from(octets)));
    return sequence(
      sequence(oid(oids.rsaEncryption), encode(Tag.null, new Uint8Array(0))),
      bitString(sequence(...numbers)),
    );
  };
  t.deepEqual(numbered([0, ...modulus], [1, 0, 1]), spki);
  t.throws(() => keyAlgorithm(numbered([0, 0, ...modulus], [1, 0, 1])), { instanceOf: DerError });
  t.throws(() => keyAlgorithm(numbered([...modulus], [1, 0, 1])), { instanceOf: DerError });
  for (const exponent of [[0, 1, 0, 1], [3], [1, 0, 0, 1]])
    t.throws(() => keyAlgorithm(numbered([0, ...modulus], exponent)), { code: 'ALGORITHM_NOT_ALLOWED' });
  // The algorithm parameters, which must be NULL. OpenSSL ignores them.
  spki[17] = 4;
  t.throws(() => keyAlgorithm(spki), { instanceOf: DerError });
});
