/** Tests the commands with which docs/guides/ntp.md changes the passphrase of a node's NTP keys. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readNtpKeys, writeNtpKeys } from '#node/runtime/ntp/key-file.js';
import { generateDeviceKey } from '#node/runtime/ntp/keys.js';
import { directoryFor } from '../../../support/directory-for.js';
import { opensslTest } from '../../../support/openssl.js';
import { runInShell, runnableBlocks } from '../../../support/taactl/documents.js';

opensslTest('OpenSSL gives the file of NTP keys a new passphrase, as the guide shows', async (t) => {
  const directory = directoryFor(t);
  const withPassphrase = (name: string) => {
    writeFileSync(join(directory, `${name}.pass`), `the ${name} passphrase\n`);
    return { path: join(directory, 'ntp-keys'), passphrase: Buffer.from(`the ${name} passphrase`) };
  };
  const before = withPassphrase('old');
  const after = withPassphrase('new');
  const key = generateDeviceKey('d-1', []);
  await writeNtpKeys(before, [key]);
  const [block = ''] = runnableBlocks('guides/ntp.md', 'run-with-openssl');
  t.deepEqual(runnableBlocks('ja/ntp.md', 'run-with-openssl'), [block]);
  t.like(runInShell(block, directory), { code: 0, err: '' });
  t.true((await readNtpKeys(after)).some(({ secret }) => Buffer.from(key.secret).equals(secret)));
  await t.throwsAsync(readNtpKeys(before), { message: /another passphrase/ });
});
