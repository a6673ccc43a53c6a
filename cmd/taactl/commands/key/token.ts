/** `taactl key try`, `key show` and `key import`: keys on PKCS#11 tokens. They run where the key is, and need no cluster. */

import type { StoredKey } from '#platform/pki/signers/index.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { fingerprintOf } from '#operations/cluster-client/answers.js';
import { command } from '../../cli/options.js';
import { print, type GlobalFlags, type Session } from '../../cli/settings.js';
import { renderFields } from '../../../shared/output/table.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';

const keyPassphrase = optionalString('file with the passphrase of the key file');

async function passphraseIn(file: string | undefined): Promise<Uint8Array | null> {
  const { readPassphrase } = await import('#platform/pki/key-store.js');
  return file === undefined ? null : readPassphrase(file);
}

async function printKey(
  session: Session,
  flags: GlobalFlags,
  { spki, algorithm, custody }: StoredKey,
  more: Readonly<Record<string, string>> = {},
): Promise<void> {
  const { custodyText } = await import('#platform/pki/signers/index.js');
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
  {
    summary: 'Show where a private key is kept, and test that it signs',
    examples: ['taactl key show keys/log.key'],
    offline: [],
  },
  (sub) =>
    sub
      .positional('location', requiredString('key file, or PKCS#11 URI'))
      .option('key-passphrase-file', keyPassphrase),
  async (flags, session) => {
    const { openSigner } = await import('#platform/pki/signers/index.js');
    const { proveKey } = await import('#platform/pki/signers/pkcs11/index.js');
    const passphrase = await passphraseIn(flags.keyPassphraseFile);
    await printKey(session, flags, proveKey(openSigner(flags.location, passphrase)));
  },
);

export const tryCommand = command(
  'try <uri>',
  {
    summary: 'Test which of root, issuing and log key a PKCS#11 token can hold',
    details: 'The command makes throw-away keys on the token, and removes them again.',
    examples: ['taactl key try "$TOKEN_URI"'],
    offline: [],
  },
  (sub) => sub.positional('uri', requiredString('PKCS#11 URI of the token; it need not name a key')),
  async (flags, session) => {
    const { tryToken } = await import('#platform/pki/signers/pkcs11/trial.js');
    const { parseTokenUri } = await import('#platform/pki/signers/pkcs11/uri.js');
    const trials = tryToken(parseTokenUri(flags.uri, '.', false));
    print(session, flags, { keys: trials.map((trial) => ({ ...trial })) }, () =>
      renderFields(
        trials.flatMap(({ key, canHold, canGenerate, canImport, problems }) => {
          const ways = [...(canGenerate ? ['generated'] : []), ...(canImport ? ['imported'] : [])];
          return [
            [`${key} key`, canHold ? `yes, ${ways.join(' or ')}` : 'no'] as const,
            ...problems.map((problem) => ['  problem', problem] as const),
          ];
        }),
      ),
    );
    if (!trials.some(({ canHold }) => canHold)) session.exitCode = exitCodes.failed;
  },
);

export const importCommand = command(
  'import <file>',
  {
    summary: 'Move a private key from its file to a PKCS#11 token',
    details: 'The file is destroyed, and a reference to the token takes its place.',
    examples: ['taactl key import keys/log.key --to "$LOG_KEY_URI"'],
    offline: [],
  },
  (sub) =>
    sub
      .positional('file', requiredString('the key file, such as keys/log.key or ca/ca.key'))
      .option('to', requiredString('PKCS#11 URI of the key on the token'))
      .option('key-passphrase-file', keyPassphrase)
      .option('keep-file', flag('copy the key and keep the file, e.g. for a spare token')),
  async (flags, session) => {
    const { importKey } = await import('#operations/operator/keys/import-key.js');
    const { file, to, keepFile } = flags;
    const key = importKey(file, await passphraseIn(flags.keyPassphraseFile), to, keepFile);
    await printKey(session, flags, key, {
      file: keepFile ? `${file} is unchanged` : `${file} was overwritten, and now refers to the token`,
      ...(keepFile ? {} : { next: NEXT }),
    });
  },
);

const NEXT =
  'restart the node if it uses the key, destroy the other copies of the file, and put the import on record with taactl ceremony import, unless that runs this command';
