import { execFileSync, spawnSync } from 'node:child_process';
import fs, {
  chmodSync,
  chownSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { KeyProtectionError, minIterations, openKey, protectKey } from '#platform/pki/key-protection.js';
import {
  KeyFileError,
  openKeyDirectory,
  readPassphrase,
  readSecretFile,
  writeSecretFile,
} from '#platform/pki/key-store.js';
import { encodePem } from '#platform/pki/pem.js';
import { generateKey, rawEd25519, softwareSigner, spkiOf, type Signer } from '#platform/pki/signer.js';
import { nodeVerifier } from '#base/crypto.js';
import { destroyFileKey } from '#platform/pki/signers/file/index.js';
import { needs } from '../../../support/needs.js';
import { hasOpenssl } from '../../../support/openssl.js';
import { withReplacedFs } from '../../../support/replaced-fs.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-keys-'));
test.after.always(() => {
  rmSync(directory, { recursive: true });
});
const fresh = (name: string): string => join(directory, name);
const passphrase = Buffer.from('correct horse');
const message = Buffer.from('message');

function signed(signer: Signer): Uint8Array {
  let result: Uint8Array | undefined;
  signer.sign(message, (error, signature) => {
    if (error) throw error;
    result = signature;
  });
  if (!result) throw new Error('a software key signs at once');
  return result;
}

test('a key outlives the process that made it, encrypted, mode 0600', (t) => {
  const options = { directory: fresh('store'), passphrase };
  const spki = openKeyDirectory(options).generate('issuing', 'ecdsa-p256');
  const file = join(options.directory, 'issuing.key');
  t.is(statSync(file).mode & 0o777, 0o600);
  t.is(statSync(options.directory).mode & 0o777, 0o700);
  t.regex(readFileSync(file, 'latin1'), /^-----BEGIN ENCRYPTED PRIVATE KEY-----/);

  const reopened = openKeyDirectory(options);
  const signer = reopened.signer('issuing');
  t.deepEqual(signer.spki, spki);
  t.true(nodeVerifier.verify('ecdsa-p256-sha256', spki, message, signed(signer)));
  t.deepEqual(readdirSync(options.directory), ['issuing.key'], 'no temporary file is left');
  t.throws(() => reopened.signer('log'), { code: 'KEY_FILE_MISSING' });
});

test('a key is never overwritten', (t) => {
  const store = openKeyDirectory({ directory: fresh('once'), passphrase: null });
  const spki = store.generate('log', 'ed25519');
  t.throws(() => store.generate('log', 'ed25519'), { instanceOf: KeyFileError, code: 'KEY_EXISTS' });
  t.deepEqual(store.signer('log').spki, spki);
  t.deepEqual(readdirSync(fresh('once')), ['log.key']);
});

test('on a drive without hard links a key is written too, and never overwritten', (t) => {
  const store = openKeyDirectory({ directory: fresh('stick'), passphrase: null });
  const noLinks = (): never => {
    throw Object.assign(new Error('operation not permitted'), { code: 'EPERM' });
  };
  const generate = (): Uint8Array =>
    withReplacedFs('linkSync', noLinks, () => store.generate('log', 'ed25519'));
  const spki = generate();
  t.throws(generate, { code: 'KEY_EXISTS' });
  t.deepEqual(openKeyDirectory({ directory: fresh('stick'), passphrase: null }).signer('log').spki, spki);
  t.deepEqual(readdirSync(fresh('stick')), ['log.key']);
});

test('a key name cannot leave its directory', (t) => {
  const store = openKeyDirectory({ directory: fresh('names'), passphrase: null });
  for (const name of ['../x', '', 'a/b', '.x', 'A'])
    t.throws(() => store.generate(name, 'ed25519'), { code: 'KEY_NAME' });
});

test('a key file that others could read is refused, with the remedy', (t) => {
  const options = { directory: fresh('loose'), passphrase: null };
  openKeyDirectory(options).generate('tls', 'ecdsa-p256');
  const file = join(options.directory, 'tls.key');
  for (const mode of [0o640, 0o604, 0o620, 0o601]) {
    chmodSync(file, mode);
    t.throws(() => openKeyDirectory(options).signer('tls'), { code: 'KEY_FILE_MODE', message: /chmod 600/ });
  }
  chmodSync(file, 0o400);
  t.notThrows(() => openKeyDirectory(options).signer('tls'));
});

test('secrets that Kubernetes and systemd mount behind links are accepted', (t) => {
  const options = { directory: fresh('mounted'), passphrase: null };
  const store = openKeyDirectory({ directory: fresh('mounted/..2026_11_24'), passphrase: null });
  const spki = store.generate('tls', 'ecdsa-p256');
  symlinkSync('..2026_11_24', fresh('mounted/..data'));
  symlinkSync('..data/tls.key', fresh('mounted/tls.key'));
  // As the volume of a secret is mounted: everybody may write, and only owners may replace.
  chmodSync(options.directory, 0o1777);
  t.deepEqual(openKeyDirectory(options).signer('tls').spki, spki);
  chmodSync(fresh('mounted/..2026_11_24/tls.key'), 0o644);
  t.throws(() => openKeyDirectory(options).signer('tls'), {
    code: 'KEY_FILE_MODE',
    message: /mounted\/tls\.key has mode 0644: .*defaultMode: 0400/,
  });
  symlinkSync('gone.key', fresh('mounted/log.key'));
  t.throws(() => openKeyDirectory(options).signer('log'), {
    code: 'KEY_FILE_MISSING',
    message: /is a symbolic link to gone\.key, which does not exist/,
  });
});

const isRoot = process.getuid?.() === 0;
(isRoot ? test : needs('the root account', test.skip))(
  `root hands a secret to the account of a service${isRoot ? '' : ' (only root can try it)'}`,
  (t) => {
    const module = new URL('../../../../src/platform/pki/key-store.js', import.meta.url).href;
    const script = `process.setgid(65534); process.setuid(65534);
      try { console.log(readSecretFile(process.argv[1]).toString()); } catch (error) { console.log(error.message); }`;
    const file = fresh('handed');
    writeFileSync(file, 'secret');
    chmodSync(directory, 0o755);
    const readAs = (mode: number, owner: number): string => {
      chownSync(file, owner, 65_534);
      chmodSync(file, mode);
      const source = `const { readSecretFile } = await import('${module}'); ${script}`;
      const args = ['--input-type=module', '-e', source, file];
      return spawnSync(process.execPath, args, { encoding: 'utf8' }).stdout.trim();
    };
    t.is(readAs(0o440, 0), 'secret');
    t.regex(readAs(0o444, 0), /has mode 0444/);
    t.regex(readAs(0o460, 0), /has mode 0460/);
    t.regex(readAs(0o440, 65_534), /has mode 0440/);
    t.regex(readAs(0o440, 1), /belongs to user 1, not to 65534/);
  },
);

test('a passphrase from a file that an editor saved equals the typed one', (t) => {
  const key = generateKey('ecdsa-p256');
  const saved = ['\ufeffcafé', '\ufeffcafé\r\n'].map((text, i) =>
    Buffer.from(text, i === 0 ? 'utf8' : 'utf16le'),
  );
  const typed = Buffer.from('café');
  const protectedWithTyped = protectKey(key, typed);
  for (const passphrase of saved) {
    t.deepEqual(spkiOf(openKey(protectedWithTyped, passphrase, 'file')), spkiOf(key));
    t.deepEqual(spkiOf(openKey(protectKey(key, passphrase), typed, 'file')), spkiOf(key));
  }
});

test('a key directory that others can write to is refused', (t) => {
  const options = { directory: fresh('open'), passphrase: null };
  openKeyDirectory(options);
  chmodSync(options.directory, 0o770);
  t.throws(() => openKeyDirectory(options), { code: 'KEY_FILE_MODE', message: /chmod 700/ });
});

test('a key is encrypted exactly if the configuration says so', (t) => {
  const key = generateKey('ecdsa-p256');
  const plain = protectKey(key, null);
  const encrypted = protectKey(key, passphrase);
  const code = (pem: string, phrase: Uint8Array | null) =>
    t.throws(() => openKey(pem, phrase, 'file'), { instanceOf: KeyProtectionError }).code;
  t.deepEqual(spkiOf(openKey(plain, null, 'file')), spkiOf(key));
  t.deepEqual(spkiOf(openKey(encrypted, passphrase, 'file')), spkiOf(key));
  t.is(code(plain, passphrase), 'KEY_NOT_ENCRYPTED');
  t.is(code(encrypted, null), 'PASSPHRASE_WRONG');
  t.is(code(encrypted, Buffer.from('wrong')), 'PASSPHRASE_WRONG');
  t.is(code('', null), 'KEY_UNREADABLE');
  t.is(code(plain + plain, null), 'KEY_UNREADABLE');
  t.is(
    code(encodePem('ENCRYPTED PRIVATE KEY', Buffer.from('30020500', 'hex')), passphrase),
    'KEY_UNREADABLE',
  );
  t.is(code(key.export({ type: 'sec1', format: 'pem' }).toString(), null), 'KEY_UNREADABLE');
});

test('weak protection made elsewhere is refused', (t) => {
  const key = generateKey('ecdsa-p256');
  // What node:crypto writes by itself: 2048 iterations.
  const weak = key
    .export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase: 'correct horse' })
    .toString();
  t.throws(() => openKey(weak, passphrase, 'tls.key'), {
    code: 'KEY_WEAKLY_PROTECTED',
    message: /openssl pkcs8/,
  });
});

test('a passphrase comes from a private file', (t) => {
  const file = fresh('passphrase');
  writeSecretFile(file, 'correct horse\n');
  t.is(Buffer.from(readPassphrase(file)).toString(), 'correct horse');
  chmodSync(file, 0o644);
  t.throws(() => readPassphrase(file), { code: 'KEY_FILE_MODE' });
  writeSecretFile(fresh('empty'), '\r\n');
  t.throws(() => readPassphrase(fresh('empty')), {
    code: 'PASSPHRASE_EMPTY',
    message: /empty holds no passphrase/,
  });
  t.throws(() => readSecretFile(fresh('absent')), { code: 'KEY_FILE_MISSING' });
});

test('only an Ed25519 key has the raw form of a log key', (t) => {
  t.is(rawEd25519(softwareSigner(generateKey('ed25519')).spki).length, 32);
  t.throws(() => rawEd25519(softwareSigner(generateKey('ecdsa-p256')).spki));
});

(hasOpenssl ? test : needs('openssl', test.skip))('openssl reads our key files and we read its', (t) => {
  const key = generateKey('ecdsa-p384');
  const ours = fresh('ours.pem');
  writeFileSync(ours, protectKey(key, passphrase));
  const spki = execFileSync('openssl', [
    'pkey',
    '-in',
    ours,
    '-passin',
    'pass:correct horse',
    '-pubout',
    '-outform',
    'DER',
  ]);
  t.deepEqual(new Uint8Array(spki), spkiOf(key));
  const plain = fresh('plain.pem');
  writeFileSync(plain, protectKey(key, null));
  const theirs = execFileSync('openssl', [
    ...['pkcs8', '-topk8', '-in', plain, '-v2', 'aes-256-cbc', '-v2prf', 'hmacWithSHA256'],
    ...['-iter', String(minIterations), '-passout', 'pass:correct horse'],
  ]);
  t.deepEqual(spkiOf(openKey(theirs.toString(), passphrase, 'theirs')), spkiOf(key));
});

const hasLimits = spawnSync('prlimit', ['--version']).status === 0;
(hasLimits ? test : needs('prlimit', test.skip))(
  `a full disk leaves no partial key file${hasLimits ? '' : ' (package util-linux is not installed)'}`,
  (t) => {
    const module = new URL('../../../../src/platform/pki/key-store.js', import.meta.url).href;
    const file = fresh('half.key');
    const script = `(await import('${module}')).writeSecretFile('${file}', 'k'.repeat(400))`;
    // The first write takes what there is room for, the second fails.
    const limited = ['--fsize=100', process.execPath, '--input-type=module', '-e', script];
    const ran = spawnSync('sh', ['-c', 'trap "" XFSZ; exec prlimit "$@"', 'sh', ...limited], {
      encoding: 'utf8',
    });
    t.regex(ran.stderr, /EFBIG/);
    t.deepEqual(
      readdirSync(directory).filter((name) => name.startsWith('half')),
      [],
    );
  },
);

test('a key file that is destroyed is not left open', (t) => {
  const file = fresh('destroyed.key');
  writeSecretFile(file, 'a key');
  const { openSync, closeSync } = fs;
  const stillOpen = new Set<number>();
  const open = (...given: Parameters<typeof openSync>): number => {
    const descriptor = openSync(...given);
    stillOpen.add(descriptor);
    return descriptor;
  };
  const close = (descriptor: number): void => {
    stillOpen.delete(descriptor);
    closeSync(descriptor);
  };
  withReplacedFs('openSync', open, () => withReplacedFs('closeSync', close, () => destroyFileKey(file)));
  t.deepEqual([...stillOpen], []);
});
