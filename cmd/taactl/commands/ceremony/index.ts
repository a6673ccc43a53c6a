/** `taactl ceremony …`: holds key ceremonies, in which keys are generated, imported or destroyed in front of several people, who sign the minutes. */

import type { Argv } from 'yargs';
import { hexOf } from '#base/bytes.js';
import { readPassphrase } from '#platform/pki/key-store.js';
import { openSigner } from '#platform/pki/signers/index.js';
import { destroyKeys, generateKeys, importKeys } from '#operations/procedures/ceremony/hold.js';
import { readMinutes, signMinutes, unsignedOf } from '#operations/procedures/ceremony/minutes-file.js';
import { minutesText } from '#operations/procedures/ceremony/minutes-text.js';
import { flag, optionalString, requiredString } from '../../../shared/options.js';
import { command, group } from '../../cli/options.js';
import {
  print,
  printFields,
  requireSetting,
  resolveFlags,
  withConnection,
  type GlobalFlags,
  type Session,
} from '../../cli/settings.js';
import { noteWaiting } from '../../order/waiting.js';

const list = (describe: string) => ({ type: 'string', array: true, demandOption: true, describe }) as const;
const minutesFile = requiredString('file with the minutes');
const SCRIPT = 'bash script with the commands; its hash goes into the minutes';

const withCeremony = <Flags>(cli: Argv<Flags>) =>
  cli
    .option('keys', list('the keys, each as FILE, or as FILE=PASSPHRASE_FILE if it is encrypted'))
    .option('people', list('registered (or future) names of the people present; at least two'))
    .option('place', requiredString('where the ceremony is held'))
    .option('language', {
      choices: ['en', 'ja'] as const,
      default: 'ja' as const,
      describe: 'language of the minutes',
    })
    .option('out', requiredString('new file for the minutes; OUT.txt gets their text'));

function printMinutes(flags: GlobalFlags, session: Session, file: string): void {
  const signed = readMinutes(file);
  const { act, place, people, keys } = signed.minutes;
  const described = keys.map(({ digest, imported = false, earlier = false, ...key }) => ({
    ...key,
    digest: hexOf(digest),
    imported,
    earlier,
  }));
  const document = { act, place, people: [...people], unsigned: unsignedOf(signed), keys: described };
  print(session, flags, document, () => minutesText(signed));
}

const generate = command(
  'generate',
  {
    summary: 'Run a script that generates keys, and write the minutes',
    examples: [
      'taactl ceremony generate --script root.sh --keys ca/ca.key=root.pass --people admin-1 admin-2 --place Tokyo --out root.minutes',
    ],
    offline: [],
  },
  (sub) => withCeremony(sub).option('script', requiredString(SCRIPT)),
  async (flags, session) => {
    await generateKeys(flags, flags.script);
    printMinutes(flags, session, flags.out);
  },
);

const importCommand = command(
  'import',
  {
    summary: 'Run a script that moves key files to tokens, and write the minutes',
    examples: [
      'taactl ceremony import --script move.sh --keys keys/log.key --people admin-1 admin-2 --place Tokyo --out move.minutes',
    ],
    offline: [],
  },
  (sub) => withCeremony(sub).option('script', optionalString(`${SCRIPT}; absent: record an earlier import`)),
  async (flags, session) => {
    await importKeys(flags, flags.script);
    printMinutes(flags, session, flags.out);
  },
);

const destroy = command(
  'destroy',
  {
    summary: 'Destroy keys for good, in files or on tokens, and write the minutes',
    examples: [
      'taactl ceremony destroy --keys old/log.key --people admin-1 admin-2 --place Tokyo --out destroyed.minutes',
    ],
  },
  (sub) =>
    withCeremony(sub)
      .option('confirm', {
        type: 'string',
        array: true,
        describe: 'the first 16 digits of the fingerprint of each key',
      })
      .option('force', flag('do not ask the cluster whether the keys are in use')),
  async (flags, session) => {
    await destroyKeys(flags, flags.confirm ?? [], async (keys) => {
      if (flags.force) return;
      const { fetchKeysInUse, requireUnused } = await import('#operations/operator/keys/keys-in-use.js');
      await requireUnused(keys, () => withConnection(flags, session, fetchKeysInUse));
    });
    printMinutes(flags, session, flags.out);
  },
);

const show = command(
  'show <file>',
  {
    summary: 'Print the minutes of a ceremony, and who has signed them',
    examples: ['taactl ceremony show root.minutes'],
    offline: [],
  },
  (sub) => sub.positional('file', minutesFile),
  (flags, session) => printMinutes(flags, session, flags.file),
);

const sign = command(
  'sign <file> <name>',
  {
    summary: 'Sign the minutes of a ceremony with your key or your card',
    examples: ['taactl ceremony sign root.minutes admin-1 --key admin-1/tls.key'],
    offline: ['key', 'passphrase-file', 'signing-key'],
  },
  (sub) => sub.positional('file', minutesFile).positional('name', requiredString('your name in the minutes')),
  async (flags, session) => {
    const resolved = resolveFlags(flags, session);
    const { signingKey, passphraseFile } = resolved;
    const location = signingKey ?? requireSetting(resolved, 'key', 'you sign with it');
    await signMinutes(flags.file, flags.name, () =>
      openSigner(location, passphraseFile === undefined ? null : readPassphrase(passphraseFile)),
    );
    printMinutes(flags, session, flags.file);
  },
);

const enter = command(
  'enter <file>',
  {
    summary: 'Record signed minutes, and enter them in the register',
    examples: ['taactl ceremony enter root.minutes'],
  },
  (sub) => sub.positional('file', minutesFile),
  async (flags, session) => {
    const { enterMinutes, readCompleteMinutes } = await import('#operations/procedures/ceremony/enter.js');
    const signed = readCompleteMinutes(flags.file);
    const { leaf, entry, order } = await withConnection(flags, session, (access) =>
      enterMinutes(access, signed),
    );
    const next =
      order !== null && noteWaiting(order, session) !== null
        ? 'repeat this command once the entry is approved (taactl approval list)'
        : `taactl register close ${entry} --reason TEXT`;
    printFields(session, flags, {
      record: `leaf ${leaf}`,
      entry: entry === null ? null : String(entry),
      next,
    });
  },
);

export const ceremonyCommands = group('ceremony', 'Hold key ceremonies, and sign and record their minutes', [
  generate,
  importCommand,
  destroy,
  show,
  sign,
  enter,
]);
