/** Tests that a running node switches to a new key for signing audit certificates, even if it is killed between any two file operations. */

import { existsSync, linkSync, mkdirSync, readdirSync, renameSync, rmdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { keyDigest } from '#state-machine/members/retired-keys.js';
import { nodeVerifier } from '#base/crypto.js';
import type { NodeConfig } from '#node/runtime/config/index.js';
import { readIssuingFiles, openKeys } from '#node/runtime/keys/credentials.js';
import { IssuingKeys } from '#node/runtime/keys/issuing-keys.js';
import { SigningKeys } from '#node/runtime/keys/signing-keys.js';
import { operatorMessage } from '#platform/program/failure.js';
import { openKeyDirectory, rotateKeyFile } from '#platform/pki/key-store.js';
import { directoryFor } from '../../../../support/directory-for.js';

const message = Uint8Array.of(1, 2, 3);

function world(t: ExecutionContext) {
  const directory = directoryFor(t, 'taa issuing-');
  const make = (name: string): Uint8Array =>
    openKeyDirectory({ directory, passphrase: null }).generate(name, 'ecdsa-p256');
  const old = make('issuing');
  const config = { keys: { directory, passphraseFile: null } } as unknown as NodeConfig;
  const read = () => readIssuingFiles(openKeys(config));
  const told: string[] = [];
  const log = { inForce: old, toDestroy: [] as string[], destroyed: [] as string[] };
  const started = (): IssuingKeys => {
    const keys = new IssuingKeys(
      config,
      read(),
      new SigningKeys(config),
      { notify: ({ code, message }) => told.push(`${code} ${message}`) },
      () => {
        try {
          return Promise.resolve(read());
        } catch (error) {
          return Promise.resolve({ problem: operatorMessage(error) });
        }
      },
    );
    keys.start({
      inForce: () => log.inForce,
      toDestroy: () => log.toDestroy,
      destroyed: (key, done) => {
        const digest = Buffer.from(key).toString('hex');
        log.destroyed.push(digest);
        log.toDestroy = log.toDestroy.filter((other) => other !== digest);
        done();
      },
    });
    t.teardown(() => keys.close());
    return keys;
  };
  const looks = async (keys: IssuingKeys): Promise<void> => {
    await keys.poll();
    await keys.poll();
  };
  /** An order puts the key in force. */
  const order = (spki: Uint8Array): void => {
    log.toDestroy = [keyDigest(log.inForce)];
    log.inForce = spki;
  };
  const signsWith = (keys: IssuingKeys, spki: Uint8Array): boolean => {
    let isSigned = false;
    keys.issue(message, (_error, signature) => {
      isSigned =
        signature !== undefined && nodeVerifier.verify('ecdsa-p256-sha256', spki, message, signature);
    });
    return isSigned;
  };
  return { directory, old, make, log, told, started, looks, order, signsWith };
}

test('the new key signs from the entry that puts it in force, and the old one is then destroyed', async (t) => {
  const { directory, old, make, log, told, started, looks, order, signsWith } = world(t);
  const keys = started();
  const next = make('issuing.next');
  t.false(keys.issuesWith(next), 'nobody has looked yet');
  await looks(keys);
  t.true(keys.issuesWith(next));
  t.true(signsWith(keys, old), 'no order yet');
  t.true(existsSync(join(directory, 'issuing.next.key')));
  order(next);
  t.true(signsWith(keys, next), 'at once, without a look');
  await looks(keys);
  t.deepEqual(readdirSync(directory), ['issuing.key']);
  t.deepEqual(log.destroyed, [keyDigest(old)]);
  t.true(signsWith(keys, next));
  t.true(signsWith(started(), next), 'after a restart, too');
  t.regex(told.join('\n'), /^ISSUING_KEY_REPLACED .*destroy its copies, too$/);
});

test('a node that was down while its new key came into force signs with it at once', async (t) => {
  const { directory, make, log, started, looks, order, signsWith } = world(t);
  const next = make('issuing.next');
  order(next);
  const keys = started();
  t.true(signsWith(keys, next));
  await looks(keys);
  t.deepEqual(readdirSync(directory), ['issuing.key']);
  t.is(log.destroyed.length, 1);
});

test('a node whose new key is ordered before the file arrives reports that it cannot sign until then', async (t) => {
  const { make, old, started, looks, order, signsWith } = world(t);
  const keys = started();
  const other = world(t).make('issuing.next');
  order(other);
  t.false(keys.issuesWith(other));
  t.false(signsWith(keys, old), 'what the old key signs would be refused');
  const next = make('issuing.next');
  order(next);
  await looks(keys);
  t.true(signsWith(keys, next));
});

test('killed at any moment, the present key is never lost, and no copy of the old one stays', (t) => {
  const { directory, make, old } = world(t);
  const file = (name: string): string => join(directory, `${name}.key`);
  const present = (): string =>
    keyDigest(openKeyDirectory({ directory, passphrase: null }).signer('issuing').spki);
  linkSync(file('issuing'), file('issuing.spent'));
  rotateKeyFile(directory, 'issuing', 'issuing.next');
  t.is(present(), keyDigest(old), 'killed before the rename, and the next key was taken away');
  const next = make('issuing.next');
  linkSync(file('issuing'), file('issuing.spent'));
  rotateKeyFile(directory, 'issuing', 'issuing.next');
  t.is(present(), keyDigest(next), 'killed before the rename');
  const third = make('issuing.next');
  linkSync(file('issuing'), file('issuing.spent'));
  renameSync(file('issuing.next'), file('issuing'));
  rotateKeyFile(directory, 'issuing', 'issuing.next');
  t.is(present(), keyDigest(third), 'killed after the rename');
  t.deepEqual(readdirSync(directory), ['issuing.key']);
});

test('a node that was killed while it destroyed the old key finishes that before it says so', async (t) => {
  const { directory, make, log, started, looks, order } = world(t);
  const next = make('issuing.next');
  order(next);
  renameSync(join(directory, 'issuing.key'), join(directory, 'issuing.spent.key'));
  renameSync(join(directory, 'issuing.next.key'), join(directory, 'issuing.key'));
  await looks(started());
  t.deepEqual(readdirSync(directory), ['issuing.key']);
  t.is(log.destroyed.length, 1);
});

test('a new key of the wrong type is reported, and the node keeps signing', async (t) => {
  const { directory, old, told, started, looks, signsWith } = world(t);
  const keys = started();
  openKeyDirectory({ directory, passphrase: null }).generate('issuing.next', 'ed25519');
  await looks(keys);
  t.true(signsWith(keys, old));
  t.regex(told.join(), /issuing\.next\.key is a key for ed25519, but one for ecdsa-p256-sha256 is needed/);
});

test('an unreadable new key is reported once, and the node keeps signing', async (t) => {
  const { directory, old, told, started, looks, signsWith } = world(t);
  const keys = started();
  writeFileSync(join(directory, 'issuing.next.key'), '-----BEGIN PRIVATE KEY-----\n', { mode: 0o600 });
  await looks(keys);
  await looks(keys);
  t.true(signsWith(keys, old));
  t.is(told.length, 1);
  t.regex(told[0] ?? '', /^ISSUING_KEY_NOT_REPLACED .*issuing\.next\.key/);
  t.true(signsWith(started(), old), 'it starts, too');
});

test('if the service cannot destroy the old key, the owner gets the command, and the destruction is then recorded', async (t) => {
  const { directory, make, log, told, started, looks, order, signsWith } = world(t);
  const keys = started();
  const next = make('issuing.next');
  await looks(keys);
  // Root may write everywhere; here the way is barred by a directory.
  mkdirSync(join(directory, 'issuing.spent.key'));
  order(next);
  await looks(keys);
  t.true(signsWith(keys, next));
  t.deepEqual(log.destroyed, [], 'it is still there');
  t.regex(told.join(), /ISSUING_KEY_NOT_REPLACED .*mv '(.*)\/issuing\.next\.key' '\1\/issuing\.key'$/);
  renameSync(join(directory, 'issuing.next.key'), join(directory, 'issuing.key'));
  rmdirSync(join(directory, 'issuing.spent.key'));
  await looks(keys);
  t.true(signsWith(keys, next));
  t.is(log.destroyed.length, 1);
});
