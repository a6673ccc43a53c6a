/** Holds a key ceremony, and writes its minutes for people. Nothing here needs a cluster or a network. */

import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { equalBytes, hexOf } from '../base/bytes.js';
import { posixLabel } from '../base/calendar.js';
import { nodeVerifier, sha256 } from '../base/crypto.js';
import { safeText } from '../base/safe-text.js';
import { fileKinds, readNamedFile } from '../files/named-file.js';
import { CliError, exitCodes, usageError } from '../operator/errors.js';
import { readPassphrase } from '../pki/key-store.js';
import { destroySigner, isTokenUri, openSigner, type StoredKey } from '../pki/signers/index.js';
import { MAX_LOCATION, signingKeyOf, type CeremonyKey, type SignedMinutes } from '../register/ceremony.js';

/** A key as the command line names it: `FILE`, `FILE=PASSPHRASE_FILE` or a PKCS#11 URI. */
interface NamedKey {
  readonly location: string;
  readonly passphrase: () => Uint8Array | null;
}

function namedKey(text: string): NamedKey {
  const at = isTokenUri(text) ? -1 : text.lastIndexOf('=');
  // The script may be the one that makes the passphrase file.
  return at < 0
    ? { location: text, passphrase: () => null }
    : { location: text.slice(0, at), passphrase: () => readPassphrase(text.slice(at + 1)) };
}

const open = ({ location, passphrase }: NamedKey): StoredKey => openSigner(location, passphrase());

function describe({
  spki,
  algorithm,
  custody,
}: Pick<StoredKey, 'spki' | 'algorithm' | 'custody'>): CeremonyKey {
  const [storage, location] =
    custody.kind === 'file'
      ? ([custody.encrypted ? 'encryptedFile' : 'clearFile', custody.path] as const)
      : ([
          custody.extractable ? 'extractableToken' : 'token',
          `${custody.uri} (${custody.token.model}, serial ${custody.token.serial})`,
        ] as const);
  return { digest: sha256(spki), algorithm, storage, location: location.slice(0, MAX_LOCATION) };
}

const failed = (message: string): CliError =>
  new CliError(exitCodes.failed, 'CEREMONY_FAILED', `${message}; no minutes were written`);

/** Its output goes to standard error, which leaves standard output to the minutes. @returns its SHA-256 */
function runScript(script: string): Uint8Array {
  const digest = sha256(readNamedFile(script, fileKinds.configuration));
  const { status, error } = spawnSync('bash', ['-e', resolve(script)], { stdio: ['inherit', 2, 2] });
  if (status !== 0) throw failed(`${script} failed (${error?.message ?? `exit code ${status ?? 'none'}`})`);
  return digest;
}

export interface CeremonyResult {
  readonly script: Uint8Array | undefined;
  readonly keys: readonly CeremonyKey[];
}

/** The keys must not exist before the script, so that the minutes cannot cover an older key. @throws CliError */
export function generateKeys(script: string, names: readonly string[]): CeremonyResult {
  const named = names.map(namedKey);
  for (const { location } of named) {
    if (isTokenUri(location))
      throw usageError('name the key file that the script writes; for a token, it refers to the key');
    if (existsSync(location))
      throw usageError(`${location} exists already, so this ceremony cannot generate it`);
  }
  const digest = runScript(script);
  const keys = named.map(open);
  for (const { custody } of keys)
    if (custody.kind === 'token' && custody.imported)
      throw failed(`${custody.uri} was not generated on its token`);
  return { script: digest, keys: keys.map(describe) };
}

/** Each key must be a file before the script, and the same key on a token after it. @throws CliError */
export function importKeys(script: string, names: readonly string[]): CeremonyResult {
  const before = names.map(namedKey).map((named) => ({ named, key: open(named) }));
  for (const { named, key } of before)
    if (key.custody.kind !== 'file') throw usageError(`${named.location} is on a token already`);
  const digest = runScript(script);
  const keys = before.map(({ named, key }) => {
    const after = open(named);
    if (after.custody.kind === 'token' && equalBytes(after.spki, key.spki)) return describe(after);
    throw failed(`${script} did not move the key of ${named.location} to a token`);
  });
  return { script: digest, keys };
}

/**
 * Destroys nothing unless every key opens and is confirmed by its fingerprint.
 * @param onDestroyed is called after each key, so that a later failure cannot lose the minutes of earlier ones
 * @throws CliError
 */
export async function destroyKeys(
  names: readonly string[],
  confirmed: readonly string[],
  onDestroyed: (result: CeremonyResult) => Promise<void>,
): Promise<void> {
  const named = names.map(namedKey);
  const prefixes = named.map((key) => hexOf(sha256(open(key).spki)).slice(0, 16));
  if (!prefixes.every((prefix) => confirmed.some((given) => given.toLowerCase().startsWith(prefix))))
    throw usageError(
      `nothing was destroyed; compare these fingerprints with your records, and repeat with --confirm ${prefixes.join(' ')}`,
    );
  const keys: CeremonyKey[] = [];
  for (const { location, passphrase } of named) {
    keys.push(describe(destroySigner(location, passphrase())));
    await onDestroyed({ script: undefined, keys });
  }
}

const texts = {
  en: {
    generated: 'Minutes of a key ceremony: keys were generated',
    imported: 'Minutes of a key ceremony: keys were imported into a token, and their files destroyed',
    destroyed: 'Minutes of a key ceremony: keys were destroyed',
    time: 'Time',
    place: 'Place',
    script: 'SHA-256 of the script',
    key: 'Key',
    present: 'Present',
    signed: 'signed with the key',
    unsigned: 'has NOT signed',
    encryptedFile: 'encrypted file',
    clearFile: 'UNENCRYPTED file',
    token: 'token, not extractable',
    extractableToken: 'token, EXTRACTABLE',
  },
  ja: {
    generated: 'キーセレモニー議事録：鍵の生成',
    imported: 'キーセレモニー議事録：鍵のトークンへの取り込みと鍵ファイルの廃棄',
    destroyed: 'キーセレモニー議事録：鍵の廃棄',
    time: '日時',
    place: '場所',
    script: '手順スクリプトの SHA-256',
    key: '鍵',
    present: '立会人',
    signed: '署名済み。署名鍵',
    unsigned: '未署名',
    encryptedFile: '暗号化したファイル',
    clearFile: '暗号化していないファイル',
    token: 'トークン（取り出し不可）',
    extractableToken: 'トークン（取り出し可能）',
  },
} as const;

export const titleOf = ({ minutes }: SignedMinutes): string => texts[minutes.language][minutes.act];

export function minutesText(signed: SignedMinutes): string {
  const { at, place, language, people, script, keys } = signed.minutes;
  const say = texts[language];
  const lines = [
    titleOf(signed),
    `${say.time}: ${posixLabel(at)}`,
    `${say.place}: ${place}`,
    ...(script === undefined ? [] : [`${say.script}: ${hexOf(script)}`]),
    ...keys.flatMap(({ digest, algorithm, storage, location }) => [
      `${say.key}: ${hexOf(digest)}`,
      `  ${algorithm}; ${say[storage]}: ${location}`,
    ]),
    ...people.map((name) => {
      const key = signingKeyOf(signed, name, nodeVerifier);
      return `${say.present}: ${name}, ${key === null ? say.unsigned : `${say.signed} ${hexOf(sha256(key))}`}`;
    }),
  ];
  return `${lines.map((line) => safeText(line)).join('\n')}\n`;
}
