/** Tests the real child process that signs with a PKCS#11 token, on SoftHSM2. Each test reuses one process, because a start costs more than the requests. */

import { execFileSync, type ChildProcess } from 'node:child_process';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { keyAlgorithm } from '#base/x509.js';
import { generateKey, spkiOf, type KeyKind } from '#platform/pki/signer.js';
import { TokenConnection } from '#platform/pki/signers/pkcs11/connection.js';
import { TokenError } from '#platform/pki/signers/pkcs11/errors.js';
import {
  fromBase64,
  toBase64,
  type Operation,
  type TokenResult,
} from '#platform/pki/signers/pkcs11/protocol.js';
import { parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../../../support/directory-for.js';
import { hasCompiler, quirkyLibrary } from '../../../../../support/hsm/libraries.js';
import { hasSoftHsm, SoftHsm, SOFTHSM_LIBRARY } from '../../../../../support/hsm/softhsm.js';
import { needs } from '../../../../../support/needs.js';

const hasOpenSc = existsSync('/usr/bin/pkcs11-tool');
const withToken = hasSoftHsm ? test.serial : needs('SoftHSM', test.serial.skip);
const withOpenSc = hasSoftHsm && hasOpenSc ? test.serial : needs('SoftHSM and OpenSC', test.serial.skip);
const withQuirks = hasSoftHsm && hasCompiler ? test.serial : needs('SoftHSM and cc', test.serial.skip);

/** Longer than one read of the process's input. */
const message = new Uint8Array(100_000).fill(7);
const describe: Operation = { kind: 'describe' };
const destroy: Operation = { kind: 'destroy' };
const generate = (keyKind: KeyKind): Operation => ({ kind: 'generate', keyKind });

function newImport(kind: KeyKind) {
  const key = generateKey(kind);
  const operation: Operation = { kind: 'import', key: key.export({ format: 'jwk' }) };
  return { operation, spki: toBase64(spkiOf(key)) };
}

/** @param quirks see test/support/hsm/quirks.c */
function connectedToken(t: ExecutionContext, quirks?: string) {
  const directory = directoryFor(t);
  const hsm = new SoftHsm(directory);
  const token = hsm.initToken('tokyo');
  const library = quirks === undefined ? SOFTHSM_LIBRARY : quirkyLibrary(directory);
  process.env['TOKEN_QUIRKS'] = quirks ?? '';
  process.env['TOKEN_LOGINS'] = join(directory, 'logins');
  const connection = new TokenConnection();
  t.teardown(() => {
    connection.close();
    delete process.env['TOKEN_QUIRKS'];
    delete process.env['TOKEN_LOGINS'];
  });
  const ask = (object: string, operation: Operation): Promise<TokenResult> =>
    new Promise((resolve, reject) => {
      const uri = { ...parseTokenUri(token.uri(object)), module: library };
      connection.request({ operation, uri }, (result) =>
        result instanceof TokenError ? reject(result) : resolve(result),
      );
    });
  const signs = async (object: string, signed = message): Promise<boolean> => {
    const result = await ask(object, { kind: 'sign', message: toBase64(signed) });
    const spki = fromBase64(result.spki);
    return nodeVerifier.verify(keyAlgorithm(spki), spki, signed, fromBase64(result.signature));
  };
  const pkcs11Tool = (...options: readonly string[]): string =>
    execFileSync('pkcs11-tool', ['--module', SOFTHSM_LIBRARY, '--login', '--pin', token.pin, ...options], {
      encoding: 'utf8',
      stdio: 'pipe',
    });
  const objects = (): number => hsm.countObjects();
  const logins = (): number => readFileSync(join(directory, 'logins')).length;
  return { token, connection, ask, signs, pkcs11Tool, objects, logins };
}

withToken('keys of every kind are generated or imported, sign, and are destroyed whole', async (t) => {
  const { ask, signs, objects } = connectedToken(t);
  for (const kind of ['ecdsa-p256', 'ecdsa-p384', 'ed25519'] as const) {
    const { operation, spki } = newImport(kind);
    t.like(await ask('generated', generate(kind)), { custody: { extractable: false, imported: false } });
    t.like(await ask('imported', operation), { spki, custody: { extractable: false, imported: true } });
    t.like(await ask('imported', operation), { spki }, 'an import can be repeated');
    for (const object of ['generated', 'imported']) {
      t.true(await signs(object), `${kind}, ${object}`);
      await ask(object, destroy);
      await t.throwsAsync(ask(object, describe), { code: 'PKCS11_KEY_MISSING' });
    }
    t.is(objects(), 0, kind);
  }
});

withToken('a new key takes neither the label nor the id of another key', async (t) => {
  const { ask, signs } = connectedToken(t);
  await ask('log;id=%01', generate('ed25519'));
  for (const name of ['log;id=%02', 'other;id=%01'])
    for (const operation of [generate('ed25519'), newImport('ed25519').operation])
      await t.throwsAsync(ask(name, operation), { code: 'PKCS11_KEY_EXISTS' }, name);
  t.true(await signs('log'));
});

withToken('a signer process finds a token that was plugged in later', async (t) => {
  const { token, ask } = connectedToken(t);
  token.unplug();
  await t.throwsAsync(ask('log', describe), { code: 'PKCS11_TOKEN_ABSENT' });
  token.plugIn();
  await t.notThrowsAsync(ask('log', generate('ed25519')));
});

withToken(
  'a signer process still signs after the signals that stop its node, and ends with its input',
  async (t) => {
    const { connection, ask, signs } = connectedToken(t);
    const children: ChildProcess[] = [];
    const onChild = (event: unknown): void =>
      void children.push((event as { process: ChildProcess }).process);
    subscribe('child_process', onChild);
    t.teardown(() => unsubscribe('child_process', onChild));
    await ask('log', generate('ed25519'));
    const [child] = children;
    if (child === undefined) return t.fail('no process was started');
    const exit = once(child, 'exit');
    for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP'] as const) child.kill(signal);
    t.true(await signs('log'));
    connection.close();
    t.deepEqual(await exit, [0, null]);
  },
);

withOpenSc(
  'keys of another program sign: RSA, with a PIN for each signature, or with a shared id',
  async (t) => {
    const { ask, signs, pkcs11Tool, objects } = connectedToken(t);
    const keys = {
      rsa: ['rsa:3072', '--id', '01'],
      card: ['EC:prime256v1', '--id', '02', '--always-auth'],
      first: ['EC:prime256v1', '--id', '03'],
      second: ['EC:prime256v1', '--id', '03'],
      'without-id': ['EC:prime256v1'],
    };
    for (const [label, options] of Object.entries(keys))
      pkcs11Tool('--keypairgen', '--label', label, '--key-type', ...options);
    // The first request decides whether the session may write.
    await ask('first', destroy);
    t.is(objects(), 8);
    for (const label of ['rsa', 'card', 'second', 'without-id']) t.true(await signs(label), label);
  },
);

withOpenSc('an import that has left only one half of its pair can be repeated', async (t) => {
  const { ask, signs, pkcs11Tool, objects } = connectedToken(t);
  const { operation } = newImport('ecdsa-p256');
  await ask('other', generate('ed25519'));
  await ask('log', operation);
  for (const half of ['privkey', 'pubkey']) {
    pkcs11Tool('--delete-object', '--type', half, '--label', 'log');
    // This error ends the session, as the crash would have.
    await t.throwsAsync(ask('other', generate('ed25519')), { code: 'PKCS11_KEY_EXISTS' });
    await ask('log', operation);
    t.true(await signs('log'), half);
    t.is(objects(), 4, half);
  }
});

withQuirks('a token with other templates works, and logs in again only after its own failure', async (t) => {
  const quirks = 'curve-by-name public-is-private private-first short-messages destroys-both';
  const { ask, signs, objects, logins } = connectedToken(t, quirks);
  await ask('generated', generate('ed25519'));
  await ask('imported', newImport('ed25519').operation);
  await ask('generated', destroy);
  t.is(objects(), 2);
  await t.throwsAsync(ask('generated', describe), { code: 'PKCS11_KEY_MISSING' });
  t.true(await signs('imported', Uint8Array.of(1)));
  t.is(logins(), 1);
  await t.throwsAsync(signs('imported'), { code: 'PKCS11_FAILED', message: /CKR_DATA_LEN_RANGE/ });
  t.is(logins(), 2, 'a token that was restarted would have signed in the new session');
});

withQuirks('a new key that cannot be read does not block its name', async (t) => {
  const { ask, objects } = connectedToken(t, 'unreadable');
  for (const operation of [generate('ecdsa-p384'), newImport('ecdsa-p384').operation]) {
    await t.throwsAsync(ask('root', operation), { code: 'PKCS11_FAILED', message: /C_GetAttributeValue/ });
    t.is(objects(), 0, operation.kind);
  }
});
