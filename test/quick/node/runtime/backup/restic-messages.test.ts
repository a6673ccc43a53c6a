import test from 'ava';
import {
  isOutOfReach,
  namesWrongData,
  remedyFor,
  resticCause,
  untilExplained,
} from '#node/runtime/backup/restic/messages.js';

const BANNER = 'subprocess ssh: Authorised use only.';
const NO_SESSION = 'Fatal: unable to open repository: unable to start the sftp session, error: EOF';
const SUMMARY = 'Fatal: repository contains errors';
const retry = (request: string, error: string): string =>
  `${request} returned error, retrying after 552.33ms: ${error}`;

test('the cause is the first real error, and its remedy fits', (t) => {
  for (const [lines, cause, remedy] of [
    [
      [BANNER, 'subprocess ssh: Host key verification failed.\r', NO_SESSION],
      'subprocess ssh: Host key verification failed.',
      /known_hosts/,
    ],
    [
      [BANNER, retry('Save(<lock/7c>)', 'sftp: no space left on device'), 'unable to create lock in backend'],
      'Save(<lock/7c>): sftp: no space left on device',
      /make room/,
    ],
    [
      [retry('Remove(<snapshot/7c>)', 'Access Denied.'), '\truntime/asm_amd64.s:1594'],
      'Remove(<snapshot/7c>): Access Denied.',
      /--append-only/,
    ],
    [[retry('Remove(<lock/7c>)', 'Access Denied.')], 'Remove(<lock/7c>): Access Denied.', /under locks\//],
    [
      ['error: open head: permission denied', 'Warning: at least one source file could not be read'],
      'error: open head: permission denied',
      /the named file/,
    ],
    [
      [retry('List(key)', 'EOF'), 'Fatal: wrong password or no key found'],
      'List(key): EOF; then Fatal: wrong password or no key found',
      /password/,
    ],
  ] as const) {
    t.is(resticCause(lines.join('\n')), cause);
    t.regex(remedyFor(cause), remedy);
  }
});

test('the cause that restic names is kept without the credentials in its URLs', (t) => {
  const text = 'Fatal: Head "https://osaka:p@ss@store.example/a?sig=abc": refused\nIs there a repository?\n';
  t.is(resticCause(text), 'Fatal: Head "https://store.example/a": refused');
});

test('a pack counts as missing only if the storage has listed its packs', (t) => {
  const missing = `pack 7c014cd0: does not exist\n${SUMMARY}`;
  t.true(namesWrongData(`${BANNER}\n${missing}`));
  t.false(namesWrongData(`${retry('List(data)', 'connection lost')}\n${missing}`));
  t.false(namesWrongData(SUMMARY));
});

test('a storage that refuses is in reach', (t) => {
  t.true(isOutOfReach('ssh: Could not resolve hostname nas: Name or service not known'));
  t.false(isOutOfReach('osaka@nas: Permission denied (publickey).'));
});

test('without ssh, the storage is out of reach, in the words of dash and of bash', (t) => {
  t.true(isOutOfReach('/bin/ssh: 3: ssh: not found'));
  t.true(isOutOfReach('/bin/ssh: line 3: ssh: command not found'));
});

test('restic is asked again only while it has lost the words of ssh, and five times at most', async (t) => {
  const attemptsFor = async (...texts: readonly string[]): Promise<number> => {
    let count = 0;
    await untilExplained(async () => ({ stderr: texts[count++] ?? NO_SESSION }));
    return count;
  };
  t.is(await attemptsFor(`${BANNER}\n${NO_SESSION}`, `subprocess ssh: Connection refused\n${NO_SESSION}`), 2);
  t.is(await attemptsFor(SUMMARY), 1);
  t.is(await attemptsFor(), 5);
});
