/**
 * Importing this makes the process, and the Node programs that it starts, cache the keys that they have decrypted. Each decryption takes
 * 600,000 iterations of PBKDF2, and a test about something else may open the same keys a hundred times. The first decryption is real. The
 * cache stores the key encrypted with the same passphrase, but with few iterations. A wrong passphrase or a changed key file misses the
 * cache.
 */

import crypto, { type KeyObject } from 'node:crypto';
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

function newCache(): string {
  const made = mkdtempSync(join(tmpdir(), 'taa-decryptions-'));
  process.once('exit', () => rmSync(made, { recursive: true, force: true }));
  process.env['NODE_OPTIONS'] = `${process.env['NODE_OPTIONS'] ?? ''} --import=${import.meta.url}`;
  return made;
}

const cache = (process.env['TAA_TEST_DECRYPTIONS'] ??= newCache());
const { createPrivateKey } = crypto;

crypto.createPrivateKey = (input): KeyObject => {
  if (typeof input !== 'object' || !('passphrase' in input) || input.passphrase === undefined)
    return createPrivateKey(input);
  const { key, passphrase } = input;
  const file = join(
    cache,
    crypto
      .createHmac('sha256', passphrase)
      .update(key as string | Buffer)
      .digest('hex'),
  );
  if (existsSync(file)) return createPrivateKey({ key: readFileSync(file), passphrase });
  const opened = createPrivateKey(input);
  const temporary = `${file}.${crypto.randomUUID()}`;
  writeFileSync(
    temporary,
    opened.export({ type: 'pkcs8', format: 'pem', cipher: 'aes-256-cbc', passphrase }),
  );
  renameSync(temporary, file);
  return opened;
};
syncBuiltinESMExports();
