/** `taactl ceremony …`: keys are generated, imported or destroyed before several people, who sign the minutes. Only `enter` needs a cluster. */

import { accessSync, constants } from 'node:fs';
import { dirname } from 'node:path';
import type { Argv } from 'yargs';
import { bytesOf, hexOf } from '../../../../src/base/bytes.js';
import { orNull } from '../../../../src/base/cbor-reader.js';
import { nodeVerifier } from '../../../../src/base/crypto.js';
import { usageError } from '../../../../src/operator/errors.js';
import { refuseExisting } from '../../../../src/operator/new-files.js';
import { readFileOf } from '../../../../src/operator/trust.js';
import { readPassphrase } from '../../../../src/pki/key-store.js';
import { openSigner } from '../../../../src/pki/signers/index.js';
import {
  destroyKeys,
  generateKeys,
  importKeys,
  minutesText,
  type CeremonyResult,
} from '../../../../src/procedures/ceremony.js';
import {
  decodeSignedMinutes,
  encodeMinutes,
  encodeSignedMinutes,
  MAX_CEREMONY_KEYS,
  MAX_CEREMONY_PEOPLE,
  MAX_PLACE,
  minutesToBeSigned,
  signingKeyOf,
  type CeremonyAct,
  type SignedMinutes,
} from '../../../../src/register/ceremony.js';
import { isIdentityName } from '../../../../src/verify/identity.js';
import { requiredString } from '../../../shared/options.js';
import { replaceFile } from '../../../shared/output/output.js';
import { command, group } from '../../cli/options.js';
import { print, requireSetting, resolveFlags, type GlobalFlags, type Session } from '../../cli/settings.js';

const list = (describe: string) => ({ type: 'string', array: true, demandOption: true, describe }) as const;
const minutesFile = requiredString('file with the minutes');
const script = requiredString('bash script with the commands; its hash goes into the minutes');

const withCeremony = <Flags>(cli: Argv<Flags>) =>
  cli
    .option('keys', list('each as FILE, or FILE=PASSPHRASE_FILE if it is encrypted'))
    .option('people', list('the names under which those present are or will be registered; at least two'))
    .option('place', requiredString('where the ceremony is held'))
    .option('language', {
      choices: ['en', 'ja'] as const,
      default: 'ja' as const,
      describe: 'of the minutes',
    })
    .option('out', requiredString('new file for the minutes; OUT.txt gets their text'));

interface CeremonyFlags extends GlobalFlags {
  readonly keys: readonly string[];
  readonly people: readonly string[];
  readonly place: string;
  readonly language: 'en' | 'ja';
  readonly out: string;
}

/** Checks everything that could keep the minutes from being written, before any key is touched. @throws CliError usage */
function requireComplete({ keys, people, place, out }: CeremonyFlags): void {
  if (new Set(people).size !== people.length || people.length < 2 || people.length > MAX_CEREMONY_PEOPLE)
    throw usageError(`--people: name from 2 to ${MAX_CEREMONY_PEOPLE} different people`);
  const wrong = people.find((name) => !isIdentityName(name));
  if (wrong !== undefined) throw usageError(`--people: ${JSON.stringify(wrong)} cannot be a registered name`);
  if (keys.length === 0 || keys.length > MAX_CEREMONY_KEYS)
    throw usageError(`--keys: name from 1 to ${MAX_CEREMONY_KEYS} keys`);
  if (place.length > MAX_PLACE) throw usageError(`--place: at most ${MAX_PLACE} characters are possible`);
  refuseExisting([out, `${out}.txt`]);
  accessSync(dirname(out), constants.W_OK);
}

async function save(file: string, signed: Omit<SignedMinutes, 'minutes'>): Promise<void> {
  const bytes = encodeSignedMinutes(signed);
  const text = minutesText(decodeSignedMinutes(bytes));
  await replaceFile(file, bytes, 0o644);
  await replaceFile(`${file}.txt`, bytesOf(text), 0o644);
}

function saveNew(flags: CeremonyFlags, act: CeremonyAct, result: CeremonyResult): Promise<void> {
  const { place, language, people } = flags;
  const body = encodeMinutes({ act, at: Math.floor(Date.now() / 1000), place, language, people, ...result });
  return save(flags.out, { body, signatures: [] });
}

function readMinutes(file: string): SignedMinutes {
  const bytes = readFileOf('FILE', file);
  const signed = orNull(() => decodeSignedMinutes(bytes));
  if (signed !== null) return signed;
  throw usageError(`${file} holds no minutes; give the --out of the ceremony, not its .txt`);
}

const unsignedOf = (signed: SignedMinutes): string[] =>
  signed.minutes.people.filter((name) => signingKeyOf(signed, name, nodeVerifier) === null);

function printMinutes(flags: GlobalFlags, session: Session, file: string): void {
  const signed = readMinutes(file);
  const { act, place, people, keys } = signed.minutes;
  const described = keys.map((key) => ({ ...key, digest: hexOf(key.digest) }));
  const document = { act, place, people: [...people], unsigned: unsignedOf(signed), keys: described };
  print(session, flags, document, () => minutesText(signed));
}

const scripted = (name: string, describe: string, act: CeremonyAct, hold: typeof generateKeys) =>
  command(
    name,
    describe,
    (sub) => withCeremony(sub).option('script', script),
    async (flags, session) => {
      requireComplete(flags);
      await saveNew(flags, act, hold(flags.script, flags.keys));
      printMinutes(flags, session, flags.out);
    },
  );

const destroy = command(
  'destroy',
  'destroy keys for good, in files or on tokens, and write the minutes',
  (sub) =>
    withCeremony(sub).option('confirm', {
      type: 'string',
      array: true,
      describe: 'the first 16 digits of the fingerprint of each key',
    }),
  async (flags, session) => {
    requireComplete(flags);
    await destroyKeys(flags.keys, flags.confirm ?? [], (result) => saveNew(flags, 'destroyed', result));
    printMinutes(flags, session, flags.out);
  },
);

const show = command(
  'show <file>',
  'print minutes, and who has signed them',
  (sub) => sub.positional('file', minutesFile),
  (flags, session) => printMinutes(flags, session, flags.file),
);

const sign = command(
  'sign <file> <name>',
  'sign minutes with your own --key',
  (sub) => sub.positional('file', minutesFile).positional('name', requiredString('your name in the minutes')),
  async (flags, session) => {
    const { file, name } = flags;
    const { body, minutes, signatures } = readMinutes(file);
    if (!minutes.people.includes(name))
      throw usageError(`${name} was not present; the minutes name ${minutes.people.join(', ')}`);
    const resolved = resolveFlags(flags, session);
    const passphrase = resolved.passphraseFile === undefined ? null : readPassphrase(resolved.passphraseFile);
    const key = openSigner(requireSetting(resolved, 'key', 'you sign with it'), passphrase);
    const { spki, algorithm } = key;
    if (algorithm === 'ed25519') throw usageError('--key is a log key; give the key of a person');
    const own = { name, spki, algorithm, signature: key.signNow(minutesToBeSigned(body)) };
    await save(file, { body, signatures: [...signatures.filter((other) => other.name !== name), own] });
    printMinutes(flags, session, file);
  },
);

const enter = command(
  'enter <file>',
  'put signed minutes on record, and enter them in the register',
  (sub) => sub.positional('file', minutesFile),
  async (flags, session) => {
    const signed = readMinutes(flags.file);
    const unsigned = unsignedOf(signed);
    if (unsigned.length > 0)
      throw usageError(`${unsigned.join(', ')} must sign first: taactl ceremony sign ${flags.file} NAME`);
    await (await import('./enter.js')).enterMinutes(flags, session, signed);
  },
);

export const ceremonyCommands = group(
  'ceremony',
  'key ceremonies and their signed minutes',
  'generate, import, destroy, show, sign, enter',
  [
    scripted(
      'generate',
      'run a script that generates keys, and write the minutes',
      'generated',
      generateKeys,
    ),
    scripted(
      'import',
      'run a script that moves key files to tokens, and write the minutes',
      'imported',
      importKeys,
    ),
    destroy,
    show,
    sign,
    enter,
  ],
);
