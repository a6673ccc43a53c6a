/** Tests that only known modules export a private key. A loaded key can leak only after an export, so every new export needs a review. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';

const EXPORT = /\.export\(\{[^}]*'(pkcs8|pkcs1|sec1|jwk)'/;

const FOR_TLS = [
  'operations/cluster-client/credentials.ts',
  'node/runtime/tsa/credentials.ts',
  'platform/pki/key-store.ts',
  'sdk/tls.ts',
];
const FOR_IMPORT_INTO_HSM = ['platform/pki/signers/pkcs11/index.ts'];
const FOR_KEY_FILES = [
  'lab/cluster-files.ts',
  'lab/gated-tsa.ts',
  'platform/pki/key-protection.ts',
  'sdk/enrolment/request.ts',
];

test('only the known modules export a private key', (t) => {
  const source = join(findPackageRoot(), 'src');
  const exporting = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter(
    (name) => name.endsWith('.ts') && EXPORT.test(readFileSync(join(source, name), 'utf8')),
  );
  t.deepEqual(exporting.sort(), [...FOR_TLS, ...FOR_IMPORT_INTO_HSM, ...FOR_KEY_FILES].sort());
});
