/** Tests how `taad up` reads and checks the credentials file of `--offsite` before changing anything. */

import { mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { variablesOf } from '#operations/installer/environment-file.js';
import { checkOffsite, readOffsiteAccess } from '#operations/installer/offsite-setup.js';
import { directoryWithoutSpaces } from '../../../support/directory-for.js';
import { ENVIRONMENT_LINES } from '../../../support/operations/installer/environment-lines.js';
import { FakeMachine, put } from '../../../support/operations/installer/machine.js';

test('variables are read as systemd reads them', (t) => {
  for (const [text, value] of ENVIRONMENT_LINES) t.is(variablesOf(`${text}\n`).get('V'), value, text);
});

const REMOTE = 'RESTIC_REPOSITORY=s3:https://storage.example.jp/taa-osaka\n';

/** Its unit hides the directory `hidden`. */
function newMachine(t: ExecutionContext) {
  const fake = new FakeMachine(t);
  const hidden = directoryWithoutSpaces(t);
  const { attempt } = fake;
  fake.attempt = async (program, ...args) =>
    args.includes('--property=InaccessiblePaths')
      ? { isOk: true, stdout: `-${hidden} -/var/lib/taad/keys\n`, stderr: '' }
      : attempt(program, ...args);
  const check = async (text: string): Promise<string> => {
    fake.output = '';
    await checkOffsite(fake, readOffsiteAccess(put(join(fake.root, 'offsite.env'), text)));
    return fake.output;
  };
  return { fake, check, hidden };
}

test('an access file that cannot do what it seems to say is refused', async (t) => {
  const { fake, check, hidden } = newMachine(t);
  const mountPoint = join(fake.root, 'mnt/nas');
  mkdirSync(mountPoint, { recursive: true });
  const password = put(join(hidden, 'restic.pass'), 'secret');
  for (const [text, message] of [
    ['RESTIC_REPOSITORY=s3:https://storage.example.jp/taa-$HOSTNAME', /systemd does not replace/],
    ['RESTIC_REPOSITORY="sftp:nas:/taa/${HOSTNAME}"', /systemd does not replace/],
    ['RESTIC_REPOSITORY=sftp:nas:/taa/osaka # the NAS', /a # comment/],
    ['RESTIC_REPOSITORY="sftp:nas:/taa/osaka" # the NAS', /a # comment/],
    ['RESTIC_REPOSITORY="sftp:nas:/taa/osaka', /RESTIC_REPOSITORY lacks its closing quotation mark/],
    ['RESTIC_REPOSITORY=offsite/osaka', /relative path/],
    [`${REMOTE}KEEP_DAYS=58 # two months`, /KEEP_DAYS .* whole number/],
    [`${REMOTE}RESTIC_PASSWORD_FILE=${password}`, /RESTIC_PASSWORD_FILE .* the unit taad-offsite cannot see/],
    [`RESTIC_REPOSITORY=${mountPoint}/osaka`, /would be on a disk of this machine/],
    [`RESTIC_REPOSITORY=local:${mountPoint}/a/b`, /would be on a disk of this machine/],
    [`RESTIC_REPOSITORY_FILE=${put(join(fake.root, 'address'), `${mountPoint}\n`)}`, /would be on a disk/],
  ] as const)
    await t.throwsAsync(check(text), { message }, text);
  t.deepEqual(readdirSync(mountPoint), []);
});

test('a surprise in a secret is named without the secret, and what is meant literally passes', async (t) => {
  const { check, hidden } = newMachine(t);
  for (const [value, surprise] of [
    ['secret # new', /a # comment/],
    ['secret$word', /single quotes/],
    ['secret\\word', /backslash/],
  ] as const) {
    const said = await check(`${REMOTE}RESTIC_PASSWORD=${value}`);
    t.regex(said, surprise);
    t.notRegex(said, /secret/);
  }
  for (const text of [
    `${REMOTE}RESTIC_PASSWORD='secret$word # \\'`,
    `${REMOTE}RESTIC_PASSWORD=#se#cret$\nKEEP_DAYS="58"\nTMPDIR=${hidden}`,
    'RESTIC_REPOSITORY=rest:https://osaka:pass$word@storage.example.jp/osaka',
  ])
    t.is(await check(text), '', text);
});

test('an access file that is in use gets warnings, and is never refused', async (t) => {
  const { fake, check } = newMachine(t);
  put(fake.paths.offsite, `RESTIC_REPOSITORY=${fake.root}/$HOSTNAME\n`);
  put(join(fake.paths.data, 'last-backups/offsite'), '{}');
  t.regex(await check(REMOTE), /^warning: RESTIC_REPOSITORY in .+taad-offsite\.env has a \$NAME/);
});

test('an assignment that systemd would ignore is mended in a new file, and named in the installed one', async (t) => {
  for (const line of [
    '\ufeffKEEP_DAYS=7',
    '\u3000KEEP_DAYS=7',
    'KEEP_DAYS\u3000=7',
    '# C:\\\nKEEP_DAYS=7',
    'export KEEP_DAYS=7',
  ]) {
    const { fake, check } = newMachine(t);
    const text = `${line}\n${REMOTE}`;
    t.is(await check(text), '', line);
    t.is(variablesOf(readOffsiteAccess(put(fake.paths.offsite, text))).get('KEEP_DAYS'), '7', line);
    t.regex(await check(REMOTE), /^warning: systemd may ignore KEEP_DAYS in [^\n]*\n$/, line);
  }
});

test('Shift_JIS is refused in a value, and does no harm in a comment', (t) => {
  const file = join(new FakeMachine(t).root, 'offsite.env');
  const read = (start: string): string =>
    readOffsiteAccess(put(file, Buffer.from(`${start}\x95\x5c\n${REMOTE}`, 'latin1')));
  t.throws(() => read('RESTIC_PASSWORD='), { message: /:1: the text is not in UTF-8/ });
  t.true(variablesOf(read('# ')).has('RESTIC_REPOSITORY'));
});
