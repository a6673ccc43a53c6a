/** Tests the parsing of PKCS#11 URIs and of the files that refer to a key on a token. These tests need no PKCS#11 token. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { keyReference, tokenKeyAt } from '#platform/pki/signers/index.js';
import { formatTokenUri, keyName, parseTokenUri } from '#platform/pki/signers/pkcs11/uri.js';
import { directoryFor } from '../../../support/directory-for.js';

const library = '?module-path=/lib/p11.so';

test('a PKCS#11 URI is read as other tools print it, and written so that it reads the same', (t) => {
  const uri = parseTokenUri(
    `PKCS11:model=SoftHSM%20v2;serial=42;token=%E6%9D%B1%E4%BA%AC%3B1;id=%00%Ff;object=log key;type=private${library}&pin-source=file:///etc/a%26b`,
  );
  t.deepEqual(uri, {
    module: '/lib/p11.so',
    token: { token: '東京;1', model: 'SoftHSM v2', serial: '42' },
    object: 'log key',
    id: '00ff',
    pinSource: { file: '/etc/a&b' },
  });
  t.deepEqual(parseTokenUri(formatTokenUri(uri)), uri);
  t.is(keyName(parseTokenUri(`pkcs11:id=%01${library}&pin-source=pin`)), 'pkcs11:id=%01');
});

test('a wrong PKCS#11 URI is refused with its cause, and a PIN in it is never repeated', (t) => {
  const cases: readonly (readonly [string, RegExp])[] = [
    [`pkcs11:object=a${library}&pin-value=secret`, /has a pin-value/],
    [`pkcs11:object=a;pin-value=secret${library}`, /has a pin-value/],
    [`pkcs11:object=a${library}&secret`, /a part without "="/],
    [`pkcs11:object=a${library}&pin-source=|/bin/secret`, /pin-source that is not supported/],
    [`pkcs11:object=a${library}?pin-source=pin`, /a second "\?"/],
    [`pkcs11:object=a${library}&pin-source=~/pin`, /write the whole path/],
    ['pkcs11:object=a', /absolute path of the token's library/],
    ['pkcs11:object=a?module-path=p11.so', /absolute path of the token's library/],
    ['pkcs11:object=a?module-path=./p11.so', /absolute path of the token's library/],
    ['pkcs11:object=a?module-name=p11', /module-name after the "\?"; supported there are module-path/],
    [`pkcs11:token=a${library}`, /names no key/],
    [`pkcs11:label=a${library}`, /attribute label before/],
    [`pkcs11:object=a;object=b${library}`, /object twice/],
    [`pkcs11:object=100%${library}`, /stray "%"/],
    [`pkcs11:object=a;type=cert${library}`, /not name a private key/],
  ];
  for (const [text, message] of cases)
    t.notRegex(
      t.throws(() => parseTokenUri(text), { code: 'PKCS11_URI_INVALID', message }).message,
      /secret/,
    );
});

test('a key reference survives an editor on Windows, and its PIN file counts from its directory', (t) => {
  const directory = directoryFor(t);
  const spki = spkiOf(generateKey('ed25519'));
  const text = keyReference(`pkcs11:object=log${library}`, spki).replace('\n', '&pin-source=token.pin\n');
  writeFileSync(join(directory, 'log.key'), `\ufeff${text.replaceAll('\n', '\r\n')}`, { mode: 0o600 });
  const name = tokenKeyAt(join(directory, 'log.key'));
  t.deepEqual(name?.spki, spki);
  t.deepEqual(name?.uri.pinSource, { file: join(directory, 'token.pin') });
});

test('koffi is not loaded by a node, by the commands that make keys, or by the SDK', (t) => {
  const urlOf = (path: string): string => new URL(`../../../../src/${path}.js`, import.meta.url).href;
  const script = `
    const hasKoffi = () => process.report.getReport().sharedObjects.some((file) => file.includes('koffi'));
    for (const url of ${JSON.stringify(['node/runtime/serve', 'operations/operator/issuing', 'sdk/index'].map(urlOf))}) await import(url);
    const { generateSigner } = await import('${urlOf('../test/support/platform/pki/generate-signer')}');
    generateSigner(${JSON.stringify(join(directoryFor(t), 'log.key'))}, 'ed25519').signNow(new Uint8Array(1));
    const before = hasKoffi();
    await import('${urlOf('platform/pki/signers/pkcs11/cryptoki')}');
    console.log(before, hasKoffi());`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], {
    encoding: 'utf8',
    env: { NO_COLOR: '1' },
  });
  t.is(stdout, 'false true\n', stderr);
});
