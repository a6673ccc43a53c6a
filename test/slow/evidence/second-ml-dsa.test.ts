/** Tests that the Python verifier, which has its own ML-DSA implementation, judges tokens with ML-DSA signatures as the TypeScript verifier does. */

import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { oid, sequence } from '#base/der.js';
import { needs } from '../../support/needs.js';
import { mlDsaOid, mlDsaSample, mlDsaUnit, resigned } from '../../support/evidence/ml-dsa.js';
import { hasPython, SecondVerifier, withoutPython } from '../../support/evidence/second-verifier.js';

const needsPython = hasPython ? test : needs('python3', test.skip);

needsPython(`the second verifier accepts only sound ML-DSA tokens${withoutPython}`, async (t) => {
  const python = new SecondVerifier();
  t.teardown(() => python.close());
  const isSigned = async (token: Uint8Array, spki: Uint8Array): Promise<boolean> =>
    (await python.run('check_token', hexOf(token), hexOf(spki))).code === 0;
  for (const [name, set, other] of [
    ['44', '44', '65'],
    ['65', '65', '87'],
    ['87', '87', '44'],
    ['shake256', '44', '65'],
  ] as const) {
    const token = mlDsaSample(`${name}.tst`);
    const { spki } = mlDsaUnit(set);
    t.true(await isSigned(token, spki), name);
    t.false(await isSigned(token, mlDsaUnit(other).spki), name);
    t.false(await isSigned(resigned(token, set, { algorithm: sequence(oid(mlDsaOid(other))) }), spki), name);
    for (const at of [-1, -20, -1_000])
      t.false(await isSigned(token.with(at, (token.at(at) ?? 0) ^ 1), spki), `${name} ${at}`);
  }
});
