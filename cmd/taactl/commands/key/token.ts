/** `taactl key show` and `key import`: keys on PKCS#11 tokens. They run where the key is, and need no cluster. */

import { basename } from 'node:path';
import { usageError } from '../../../../src/operator/errors.js';
import type { StoredKey } from '../../../../src/pki/signers/index.js';
import { fingerprintOf } from '../../../../src/operator/answers.js';
import { command } from '../../cli/options.js';
import { print, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';

/** A TLS key whose file was destroyed could never be used again. */
const MOVABLE = /^(ca|log|(.+-)?issuing(\.next)?)\.key$/;

const keyPassphrase = optionalString('passphrase of the key file');

async function passphraseIn(file: string | undefined): Promise<Uint8Array | null> {
  const { readPassphrase } = await import('../../../../src/pki/key-store.js');
  return file === undefined ? null : readPassphrase(file);
}

async function printKey(
  session: Session,
  flags: GlobalFlags,
  { spki, algorithm, custody }: StoredKey,
  more: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { custodyText } = await import('../../../../src/pki/signers/index.js');
  const place = custody.kind === 'file' ? { ...custody } : { ...custody, token: { ...custody.token } };
  print(session, flags, { keySha256: fingerprintOf(spki), algorithm, custody: place, ...more }, () =>
    renderFields([
      ['key', fingerprintOf(spki)],
      ['algorithm', algorithm],
      ['kept', custodyText(custody)],
      ...Object.entries(more),
    ]),
  );
}

export const showCommand = command(
  'show <location>',
  'show where a private key is kept, and try whether it signs (offline)',
  (sub) =>
    sub
      .positional('location', requiredString('key file, or PKCS#11 URI'))
      .option('key-passphrase-file', keyPassphrase),
  async (flags, session) => {
    const { openSigner } = await import('../../../../src/pki/signers/index.js');
    const { proveKey } = await import('../../../../src/pki/signers/pkcs11/index.js');
    const passphrase = await passphraseIn(flags.keyPassphraseFile);
    await printKey(session, flags, proveKey(openSigner(flags.location, passphrase)));
  },
);

export const importCommand = command(
  'import <file>',
  'move a key from its file to a PKCS#11 token; the file is destroyed, and a reference takes its place (offline)',
  (sub) =>
    sub
      .positional('file', requiredString('the key file, such as keys/log.key or ca/ca.key'))
      .option('to', requiredString('PKCS#11 URI that the key is to have'))
      .option('key-passphrase-file', keyPassphrase)
      .option('keep-file', flag('only copy the key, as to a spare token')),
  async (flags, session) => {
    const { importSigner, moveToToken } = await import('../../../../src/pki/signers/index.js');
    const { file, to, keepFile } = flags;
    if (!keepFile && !MOVABLE.test(basename(file)))
      throw usageError(
        `${file} is not named like a root, issuing or log key, and a TLS key is needed as a file; give ca.key, issuing.key or log.key, or copy the key with --keep-file`,
      );
    const key = (keepFile ? importSigner : moveToToken)(
      file,
      await passphraseIn(flags.keyPassphraseFile),
      to,
    );
    await printKey(session, flags, key, {
      file: keepFile ? `${file} still holds the key` : `${file} was overwritten, and now refers to the token`,
      ...(keepFile ? {} : { next: NEXT }),
    });
  },
);

const NEXT =
  'restart the node if it uses the key, destroy the other copies of the file, and record the import: taactl register open key-destruction';
