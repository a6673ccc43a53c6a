/**
 * Tests the hashes by which a node notices that its credentials for the off-site backup differ from the copy in the safe. If the hashes
 * miss a change of the credentials, the safe keeps a useless copy. If the hashes change while the credentials do not, the node raises a
 * false alarm.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { hashAccess, hasOutsidePassword, readAccess } from '#node/runtime/backup/offsite-access.js';
import { minIterations } from '#platform/pki/passphrase.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { withFastHashes } from '../../../../support/node/runtime/backup-hashes.js';

const SFTP = 'sftp:taad@127.0.0.1:/tokyo';
const REST = 'rest:http://127.0.0.1/tokyo';

interface Setup {
  /** A value that begins with `~/` names a file in the home directory. */
  readonly variables?: Record<string, string>;
  readonly files?: Record<string, string>;
  readonly genesis?: string;
  readonly node?: string;
}

async function hashesOf(t: ExecutionContext, { variables, files, genesis = '00', node = 'tokyo' }: Setup) {
  const home = directoryFor(t);
  mkdirSync(join(home, '.ssh'));
  for (const [name, text] of Object.entries(files ?? {})) writeFileSync(join(home, name), text);
  const environment = Object.fromEntries(
    Object.entries({ RESTIC_REPOSITORY: SFTP, ...variables }).map(([name, value]) => [
      name,
      value.replace(/^~/, home),
    ]),
  );
  return hashAccess(await readAccess(environment, home), genesis, node);
}

const variable = (name: string, value: string): Setup => ({ variables: { [name]: value } });
const passwordFile = (text: string): Setup => ({
  variables: { RESTIC_PASSWORD_FILE: '~/password' },
  files: { password: text },
});
const repositoryFile = (address: string): Setup => ({
  variables: { RESTIC_REPOSITORY: '', RESTIC_REPOSITORY_FILE: '~/repository' },
  files: { repository: `${address}\n` },
});
const sshFile = (text: string, repository = SFTP): Setup => ({
  variables: { RESTIC_REPOSITORY: repository },
  files: { '.ssh/file': text },
});

const changes: readonly (readonly [what: string, before: Setup, after: Setup, changed: string])[] = [
  ['the repository', {}, variable('RESTIC_REPOSITORY', REST), 'repository credentials'],
  ['the repository in a file', repositoryFile(SFTP), repositoryFile(REST), 'repository credentials'],
  ['the same repository, moved into a file', {}, repositoryFile(SFTP), ''],
  ['the password', variable('RESTIC_PASSWORD', 'a'), variable('RESTIC_PASSWORD', 'b'), 'credentials'],
  ['the key of a storage', {}, variable('B2_ACCOUNT_KEY', 'a'), 'credentials'],
  ['the password in a file', passwordFile('a'), passwordFile('b'), 'credentials'],
  ['the path of the password file', passwordFile('a'), passwordFile('a'), ''],
  ['the key for SFTP', sshFile('PRIVATE KEY a'), sshFile('PRIVATE KEY b'), 'credentials'],
  ['an ssh key that is not used', sshFile('PRIVATE KEY a', REST), sshFile('PRIVATE KEY b', REST), ''],
  ['the known hosts', sshFile('one host'), sshFile('two hosts'), ''],
  ['a variable of systemd', {}, variable('INVOCATION_ID', 'a'), ''],
  ['an empty variable', {}, variable('RESTIC_PASSWORD', ''), ''],
  [
    'the order of the variables',
    { variables: { RESTIC_PASSWORD: 'a', B2_ACCOUNT_KEY: 'b' } },
    { variables: { B2_ACCOUNT_KEY: 'b', RESTIC_PASSWORD: 'a' } },
    '',
  ],
  ['the node', {}, { node: 'osaka' }, 'repository credentials'],
  ['the cluster', {}, { genesis: '01' }, 'repository credentials'],
];

test.serial(
  'the slow hashes of an access change only with what opens the repository, or with the node',
  async (t) => {
    const iterations = withFastHashes(t);
    for (const [what, before, after, expected] of changes) {
      const first = await hashesOf(t, before);
      const second = await hashesOf(t, after);
      const changed = (['repository', 'credentials'] as const).filter((name) => first[name] !== second[name]);
      t.is(changed.join(' '), expected, what);
    }
    t.deepEqual(new Set(iterations), new Set([minIterations]));
  },
);

test('a password from a command or from systemd is known to be missing from the safe', (t) => {
  const sources = [
    ['RESTIC_PASSWORD_COMMAND', '/usr/bin/pass restic', true],
    ['RESTIC_PASSWORD_FILE', '/run/credentials/taad-offsite.service/password', true],
    ['RESTIC_PASSWORD_FILE', '/etc/restic.password', false],
    ['RESTIC_PASSWORD', 'a password', false],
  ] as const;
  for (const [name, value, isOutside] of sources)
    t.is(hasOutsidePassword(new Map([[name, value]])), isOutside, value);
});
