/**
 * Holds a key ceremony, and writes its minutes. Each function checks all that it can before it touches a key, and can be repeated after a
 * failure or a crash. The functions throw CliError, and the errors of key files and PKCS#11 tokens.
 */

import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { bytesOf, equalBytes, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { Language } from '#base/language.js';
import { textOf } from '#base/unicode.js';
import { fileKinds, readNamedFile } from '#platform/files/named-file.js';
import { CliError, exitCodes, usageError } from '../../cluster-client/errors.js';
import { refuseExisting } from '../../operator/new-files.js';
import { KeyProtectionError } from '#platform/pki/key-protection.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { destroySigner, isTokenUri, openSigner, type StoredKey } from '#platform/pki/signers/index.js';
import {
  encodeMinutes,
  MAX_CEREMONY_KEYS,
  MAX_CEREMONY_PEOPLE,
  MAX_LOCATION,
  MAX_PLACE,
  type CeremonyKey,
  type Minutes,
} from '#state-machine/register/ceremony.js';
import { isIdentityName } from '#evidence/identity.js';
import { saveMinutes } from './minutes-file.js';
import { readProgress, removeProgress, saveProgress } from './progress.js';

export interface Ceremony {
  /** Each is `FILE`, `FILE=PASSPHRASE_FILE` or a PKCS#11 URI. */
  readonly keys: readonly string[];
  readonly people: readonly string[];
  readonly place: string;
  readonly language: Language;
  /** The new file for the minutes. */
  readonly out: string;
}

interface NamedKey {
  readonly location: string;
  /** It is read late, because the script may be the one that makes it. */
  readonly passphraseFile: string | null;
}

/** The coarsest time stamps of a file system, those of FAT. */
const FILE_TIME_STEP_MS = 2_000;

/** Checks everything that could keep the minutes from being written. */
function checkedKeys({ keys, people, place, out }: Ceremony): readonly NamedKey[] {
  const wrong = people.find((name) => !isIdentityName(name));
  if (wrong !== undefined)
    throw usageError(
      `--people: ${JSON.stringify(wrong)} cannot be a registered name; give the names in the certificates, with spaces between them`,
    );
  if (new Set(people).size !== people.length || people.length < 2 || people.length > MAX_CEREMONY_PEOPLE)
    throw usageError(`--people: name from 2 to ${MAX_CEREMONY_PEOPLE} different people`);
  const named = keys.map((text): NamedKey => {
    const at = isTokenUri(text) ? -1 : text.lastIndexOf('=');
    return at < 0
      ? { location: text, passphraseFile: null }
      : { location: text.slice(0, at), passphraseFile: text.slice(at + 1) };
  });
  const different = new Set(named.map(({ location }) => location)).size;
  if (different !== keys.length || different === 0 || different > MAX_CEREMONY_KEYS)
    throw usageError(`--keys: name from 1 to ${MAX_CEREMONY_KEYS} different keys`);
  if (place.trim() === '' || place.length > MAX_PLACE)
    throw usageError(`--place: give from 1 to ${MAX_PLACE} characters`);
  refuseExisting([out, `${out}.txt`]);
  accessSync(dirname(out), constants.W_OK);
  return named;
}

function open({ location, passphraseFile }: NamedKey): StoredKey {
  try {
    return openSigner(location, passphraseFile === null ? null : readPassphrase(passphraseFile));
  } catch (cause) {
    if (passphraseFile === null && cause instanceof KeyProtectionError && cause.code === 'PASSPHRASE_WRONG')
      throw usageError(`${location} is encrypted; name it as ${location}=PASSPHRASE_FILE`, { cause });
    throw cause;
  }
}

function describe({ spki, algorithm, custody }: StoredKey): CeremonyKey {
  const key = { digest: sha256(spki), algorithm };
  if (custody.kind === 'file') {
    const storage = custody.encrypted ? 'encryptedFile' : 'clearFile';
    return { ...key, storage, location: custody.path.slice(0, MAX_LOCATION) };
  }
  const { uri, token, extractable, imported } = custody;
  return {
    ...key,
    storage: extractable ? 'extractableToken' : 'token',
    location: `${uri} (${token.model}, serial ${token.serial})`.slice(0, MAX_LOCATION),
    imported: imported ? true : undefined,
  };
}

async function writeMinutes(
  { out, place, language, people }: Ceremony,
  result: Pick<Minutes, 'act' | 'script' | 'keys'>,
): Promise<void> {
  const body = encodeMinutes({ ...result, at: Math.floor(Date.now() / 1000), place, language, people });
  await saveMinutes(out, { body, signatures: [] });
  removeProgress(out);
}

const failed = (message: string, cause?: unknown): CliError =>
  new CliError(exitCodes.failed, 'CEREMONY_FAILED', `no minutes were written: ${message}`, { cause });

/** The SHA-256 of a script. Bash would take a carriage return as part of a word, and make files with that in their names. */
function scriptDigest(script: string): Uint8Array {
  const bytes = readNamedFile(script, fileKinds.configuration);
  if (bytes.includes('\r') || !equalBytes(bytesOf(textOf(bytes)), bytes))
    throw usageError(
      `bash cannot run ${script} as it is saved; save it as UTF-8 without a byte order mark, with Unix line ends (LF)`,
    );
  return sha256(bytes);
}

/** Its output goes to standard error, which leaves standard output to the minutes. */
function runScript(script: string, remedy: string): void {
  const { status, signal, error } = spawnSync('bash', ['-e', resolve(script)], { stdio: ['inherit', 2, 2] });
  if (status !== 0)
    throw failed(`${script} failed (${error?.message ?? signal ?? `exit code ${status}`}); ${remedy}`);
}

/** The key files must be written by the script, so that the minutes do not cover an older key by mistake. */
export async function generateKeys(ceremony: Ceremony, script: string): Promise<void> {
  const named = checkedKeys(ceremony);
  if (named.some(({ location }) => isTokenUri(location)))
    throw usageError('--keys: name the key file that the script writes; for a token, it refers to the key');
  const digest = scriptDigest(script);
  let run = readProgress(ceremony.out)?.script;
  if (run === undefined || !equalBytes(run.digest, digest)) {
    const older = named.find(({ location }) => existsSync(location));
    if (older !== undefined)
      throw usageError(
        `${older.location} exists already, so this ceremony cannot generate it; begin in an empty directory`,
      );
    run = { digest, began: Date.now() };
    runScript(script, 'destroy the keys that it has made, and begin again in an empty directory');
    await saveProgress(ceremony.out, { script: run, destroying: [] });
  }
  const notBefore = run.began - FILE_TIME_STEP_MS;
  const keys = named.map((key) => {
    try {
      const opened = open(key);
      if (statSync(key.location).mtimeMs >= notBefore) return describe(opened);
      throw new Error(`${key.location} is older than this ceremony`);
    } catch (cause) {
      const remedy = 'Repeat the command with the same --script and --out; the script does not run again';
      throw failed(`${(cause as Error).message}. ${remedy}`, cause);
    }
  });
  await writeMinutes(ceremony, { act: 'generated', script: digest, keys });
}

/**
 * Each key must be on a token afterwards, and be the same key as before. The minutes mark a key that was there already.
 * @param script undefined puts earlier imports on record
 */
export async function importKeys(ceremony: Ceremony, script: string | undefined): Promise<void> {
  const before = checkedKeys(ceremony).map((named) => ({ named, key: open(named) }));
  for (const { named, key } of before) {
    if (key.custody.kind === 'token' && !key.custody.imported)
      throw usageError(`${key.custody.uri} was generated on its token, not imported; leave it out`);
    if (key.custody.kind === 'file' && script === undefined)
      throw usageError(`${named.location} is not on a token; give a --script that runs taactl key import`);
  }
  const digest = script === undefined ? undefined : scriptDigest(script);
  const remedy = 'correct the cause, and repeat the command';
  // A key that a failed attempt has moved was moved in this ceremony, not earlier.
  const moving = [
    ...(readProgress(ceremony.out)?.moving ?? []),
    ...before.filter(({ key }) => key.custody.kind === 'file').map(({ key }) => describe(key)),
  ];
  if (script !== undefined) {
    await saveProgress(ceremony.out, { destroying: [], moving });
    runScript(script, remedy);
  }
  const keys = before.map(({ named, key }): CeremonyKey => {
    if (key.custody.kind === 'token')
      return moving.some((moved) => equalBytes(moved.digest, sha256(key.spki)))
        ? describe(key)
        : { ...describe(key), earlier: true };
    const after = open(named);
    if (after.custody.kind === 'token' && equalBytes(after.spki, key.spki)) return describe(after);
    throw failed(`the script did not move the key of ${named.location} to a token; ${remedy}`);
  });
  await writeMinutes(ceremony, { act: 'imported', script: digest, keys });
}

/**
 * Destroys nothing unless every key opens, passes the check, and is confirmed by the first 16 digits of its fingerprint.
 * @param check throws if a key must not be destroyed
 */
export async function destroyKeys(
  ceremony: Ceremony,
  confirmed: readonly string[],
  check: (keys: readonly CeremonyKey[]) => Promise<void>,
): Promise<void> {
  const named = checkedKeys(ceremony);
  const begun = readProgress(ceremony.out)?.destroying ?? [];
  const destroying = named.map((each) => ({
    named: each.location,
    key: begun.find((earlier) => earlier.named === each.location)?.key ?? describe(open(each)),
  }));
  const keys = destroying.map(({ key }) => key);
  await check(keys);
  const prefixes = keys.map(({ digest }) => hexOf(digest).slice(0, 16));
  if (!prefixes.every((prefix) => confirmed.some((given) => given.toLowerCase().startsWith(prefix))))
    throw usageError(
      `nothing was destroyed; compare these fingerprints with your records, and repeat with --confirm ${prefixes.join(' ')}`,
    );
  await saveProgress(ceremony.out, { destroying });
  for (const [i, { location, passphraseFile }] of named.entries()) {
    const { digest } = keys[i] as CeremonyKey;
    destroySigner(location, passphraseFile === null ? null : readPassphrase(passphraseFile), digest);
  }
  await writeMinutes(ceremony, { act: 'destroyed', script: undefined, keys });
}
