/** Tests PKCS#11 tokens other than SoftHSM2: a simulated TPM, NSS, and SoftHSM2 behind a library that imitates what vendors document. */

import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { sha256 } from '#base/crypto.js';
import { destroySigner, importSigner, moveToToken, openSigner } from '#platform/pki/signers/index.js';
import { TokenConnection } from '#platform/pki/signers/pkcs11/connection.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import { proveKey } from '#platform/pki/signers/pkcs11/index.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../support/directory-for.js';
import { hasCompiler, quirkyLibrary } from '../../../support/hsm/libraries.js';
import { hasNss, hasTpm, nssToken, SimulatedTpm } from '../../../support/hsm/other-tokens.js';
import { hasSoftHsm, SoftHsm, SOFTHSM_LIBRARY } from '../../../support/hsm/softhsm.js';
import { needs } from '../../../support/needs.js';
import { generateSigner } from '../../../support/platform/pki/generate-signer.js';
import { taactl } from '../../../support/taactl/run.js';

const withTpm = hasTpm ? test.serial : needs('swtpm and tpm2-pkcs11', test.serial.skip);
const withNss = hasNss ? test.serial : needs('NSS and p11-kit', test.serial.skip);
const withQuirks =
  hasSoftHsm && hasCompiler && existsSync('/usr/bin/pkcs11-tool')
    ? test.serial
    : needs('SoftHSM, OpenSC and cc', test.serial.skip);

/** The verdicts of `taactl key try`, without its problems. */
const verdictsIn = (out: string): readonly string[] =>
  [...out.matchAll(/^\w+ key +(.*)$/gm)].map(([, verdict = '']) => verdict);

async function rootCertifies(t: ExecutionContext, directory: string, uri: string): Promise<void> {
  const ca = join(directory, 'ca');
  const holder = ['--cluster', 'taa.test', '--role', 'admin', '--name', 'ada', '--out', directory];
  t.like(await taactl(['ca', 'init', '--out', ca, '--name', 'Root', '--root-key', uri]), { code: 0 });
  t.like(await taactl(['ca', 'issue', '--lab', '--authority', ca, ...holder]), { code: 0 });
}

withTpm('a TPM generates root and issuing keys, imports none, and has no log key', async (t) => {
  t.timeout(200_000);
  const directory = directoryFor(t, 'taa-tpm-');
  const tpm = new SimulatedTpm(directory);
  t.teardown(() => tpm.stop());
  Object.assign(process.env, tpm.environment);
  await tpm.start();
  const { out } = await taactl(['key', 'try', tpm.uri('root')]);
  t.deepEqual(verdictsIn(out), ['yes, generated', 'yes, generated', 'no']);
  t.notRegex(out, /destroy:/);
  await rootCertifies(t, directory, tpm.uri('root'));
});

withNss('NSS generates and imports root and issuing keys, and has no log key', async (t) => {
  t.timeout(200_000);
  const directory = directoryFor(t, 'taa-nss-');
  const uri = nssToken(directory);
  const { out } = await taactl(['key', 'try', uri('root')]);
  t.deepEqual(verdictsIn(out), ['yes, generated or imported', 'yes, generated or imported', 'no']);
  t.notRegex(out, /destroy:/);
  await rootCertifies(t, directory, uri('root'));
});

/** The quirks are those of test/support/hsm/quirks.c. `token.uri` reaches the same token without them. */
function tokenWith(t: ExecutionContext, quirks: string) {
  t.timeout(200_000);
  const directory = directoryFor(t, 'taa-quirks-');
  const at = (name: string): string => join(directory, name);
  const token = new SoftHsm(directory).initToken('odd');
  const library = quirkyLibrary(directory);
  Object.assign(process.env, { TOKEN_QUIRKS: quirks, TOKEN_LOGINS: at('logins') });
  writeFileSync(at('wrong.pin'), 'not-the-pin\n', { mode: 0o600 });
  const list = ['--module', SOFTHSM_LIBRARY, '--login', '--pin', token.pin, '--list-objects'];
  return {
    at,
    token,
    uri: (object: string, pinFile?: string) => token.uri(object, pinFile).replace(SOFTHSM_LIBRARY, library),
    objects: () => execFileSync('pkcs11-tool', list, { stdio: 'pipe' }).toString().split('label:').length - 1,
    logins: () => readFileSync(at('logins')).length,
  };
}

withQuirks(
  'key try finds the templates of a particular token, warns of its limit, and leaves nothing',
  async (t) => {
    const { uri, objects } = tokenWith(
      t,
      'curve-by-name public-is-private private-first short-messages destroys-both',
    );
    const { code, out } = await taactl(['key', 'try', uri('any').replace(';object=any', '')]);
    t.deepEqual([code, ...verdictsIn(out)], [0, ...Array<string>(3).fill('yes, generated or imported')]);
    t.regex(out, /^(.* key .*\n){3} +problem +the token does not sign a message of 1 MiB.*version 8.*\n$/);
    t.is(objects(), 0);
  },
);

withQuirks(
  'a token that forbids private public keys generates a key, and one that wants it extractable none',
  (t) => {
    const { uri } = tokenWith(t, 'public-is-public');
    t.like(generateSigner(uri('first'), 'ecdsa-p256').custody, { extractable: false });
    process.env['TOKEN_QUIRKS'] = 'only-extractable';
    t.throws(() => generateSigner(uri('second'), 'ecdsa-p256'), { message: /--existing-keys/ });
  },
);

withQuirks(
  'a token that accepts no template points to its vendor, whose import is then adopted',
  async (t) => {
    const { at, token, uri } = tokenWith(t, 'no-templates');
    const { code, out } = await taactl(['key', 'try', uri('log')]);
    t.deepEqual([code, ...verdictsIn(out)], [1, 'no', 'no', 'no']);
    generateSigner(at('log.key'), 'ed25519');
    t.throws(() => moveToToken(at('log.key'), null, uri('log')), { message: /import it .* vendor's tool/ });
    importSigner(at('log.key'), null, token.uri('log'));
    moveToToken(at('log.key'), null, uri('log'));
    t.is(proveKey(openSigner(at('log.key'), null)).custody.kind, 'token');
  },
);

withQuirks('a key that the token keeps after its destruction does not count as destroyed', (t) => {
  const { uri } = tokenWith(t, 'keeps-keys');
  const digest = sha256(generateSigner(uri('old'), 'ecdsa-p256').spki);
  t.throws(() => destroySigner(uri('old'), null, digest), { message: /the token still has/ });
});

withQuirks('a new key whose public half cannot be read is removed again', (t) => {
  const { uri, objects } = tokenWith(t, 'unreadable');
  t.throws(() => generateSigner(uri('root'), 'ecdsa-p384'), { message: /C_GetAttributeValue/ });
  t.is(objects(), 0);
});

withQuirks('after a vague answer to a login, only a PIN that has worked is tried again', async (t) => {
  const { at, token, uri, logins } = tokenWith(t, 'vague-login');
  generateSigner(token.uri('log'), 'ed25519');
  t.regex((await taactl(['key', 'try', uri('log', at('wrong.pin'))])).err, /may have rejected the PIN/);
  t.is(logins(), 1);
  const ask = (pinFile?: string): Promise<string> =>
    new Promise((resolve) => {
      const connection = new TokenConnection();
      const request = { uri: parseTokenUri(uri('log', pinFile)), rejectedPinsFile: at('rejected') };
      connection.request({ ...request, operation: { kind: 'describe' } }, (result) => {
        connection.close();
        resolve(result instanceof TokenError ? result.code : 'ok');
      });
    });
  t.deepEqual(
    [await ask(at('wrong.pin')), await ask(at('wrong.pin'))],
    ['PKCS11_PIN_WRONG', 'PKCS11_PIN_WRONG'],
  );
  t.is(logins(), 2, 'one more, by the service');
  t.is(await ask(), 'ok');
  process.env['TOKEN_QUIRKS'] = 'login-fails';
  t.is(await ask(), 'PKCS11_FAILED');
  process.env['TOKEN_QUIRKS'] = 'vague-login';
  t.is(await ask(), 'ok', 'the fault of the token did not cost the right PIN');
  writeFileSync(token.pinFile, 'mistyped\n');
  t.is(await ask(), 'PKCS11_PIN_WRONG', 'a changed file has not worked yet');
});
