/** Tests one key on each kind of PKCS#11 token that the README names. test/slow/platform/pki has the rest of the tokens' behaviour. */

import test, { type ExecutionContext } from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { openSigner } from '#platform/pki/signers/index.js';
import { directoryFor } from '../../../support/directory-for.js';
import { hasNss, hasTpm, nssToken, SimulatedTpm } from '../../../support/hsm/other-tokens.js';
import { hasSoftHsm, SoftHsm } from '../../../support/hsm/softhsm.js';
import { needs } from '../../../support/needs.js';
import { generateSigner } from '../../../support/platform/pki/generate-signer.js';

const withSoftHsm = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);
const withNss = hasNss ? test.serial : needs('NSS and p11-kit', test.serial.skip);
const withTpm = hasTpm ? test.serial : needs('swtpm and tpm2-pkcs11', test.serial.skip);

function signsOnToken(t: ExecutionContext, uri: string): void {
  const { spki } = generateSigner(uri, 'ecdsa-p256');
  const key = openSigner(uri, null);
  const message = Uint8Array.of(1, 2, 3);
  t.true(nodeVerifier.verify(key.algorithm, spki, message, key.signNow(message)));
  t.like(key.custody, { kind: 'token', extractable: false });
}

withSoftHsm('a key that was generated in SoftHSM2 signs there', (t) =>
  signsOnToken(t, new SoftHsm(directoryFor(t)).initToken('tokyo').uri('issuing')),
);

withNss('a key that was generated in NSS signs there', (t) =>
  signsOnToken(t, nssToken(directoryFor(t))('issuing')),
);

withTpm('a key that was generated in an emulated TPM signs there', async (t) => {
  const tpm = new SimulatedTpm(directoryFor(t));
  t.teardown(() => tpm.stop());
  Object.assign(process.env, tpm.environment);
  await tpm.start();
  signsOnToken(t, tpm.uri('issuing'));
});
