/** Tests whether a node notices that the copies of its keys and credentials in the physical safe are outdated, without raising false alarms. */

import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { bytesOf } from '#base/bytes.js';
import { noteUsedAccess, type UsedAccess } from '#node/runtime/backup/offsite-access.js';
import { describeCopy, writeSafeNote, type FilledSafe } from '#node/runtime/backup/safe-note.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { SafeMonitor } from '#node/runtime/monitors/safe.js';
import { layoutOf } from '#node/store/directory-files.js';
import { encodePem } from '#platform/pki/pem.js';
import { directoryFor } from '../../../../support/directory-for.js';

const FILLED_MS = Date.UTC(2026, 2, 10);
const BEFORE_MS = Date.UTC(2026, 2, 9);
const AFTER_MS = Date.UTC(2026, 2, 11);
const NOTE = 'taad/safe-filled.json';
const NOTHING = /^$/;

async function siteWithSafe(t: ExecutionContext, offsite?: FilledSafe['offsite']) {
  const directory = directoryFor(t);
  const at = (name: string): string => join(directory, name);
  const write = (name: string, text = 'other contents'): void => writeFileSync(at(name), text);
  const date = (name: string, ms: number): void => utimesSync(at(name), new Date(ms), new Date(ms));
  for (const folder of ['taad', 'keys', 'metrics', 'data']) mkdirSync(at(folder));
  for (const name of ['keys/tls.key', 'keys/issuing.key', 'keys/log.key', 'metrics/tls.key'])
    write(name, name);
  const dataDirectory = at('data');
  writeFileSync(layoutOf(dataDirectory).identity, '');

  const inUse = { tls: bytesOf('tls'), issuing: bytesOf('issuing'), log: bytesOf('log') };
  const copies = new Map(
    Object.entries(inUse).map(([name, spki]) => [`${name}.pub`, bytesOf(encodePem('PUBLIC KEY', spki))]),
  );
  const configFile = at('taad/taad.yaml');
  const copied = describeCopy(at('keys'), copies, [at('metrics/tls.key')]);
  const filled = { ...copied, node: 'tokyo', hasLogKey: true, ...(offsite && { offsite }) };
  await writeSafeNote(configFile, filled);
  date(NOTE, FILLED_MS);

  const known: Partial<Record<keyof typeof inUse, Uint8Array | undefined>> = { ...inUse };
  const logger = new FindingBoard({ notify: () => undefined });
  const monitor = new SafeMonitor({
    configFile,
    dataDirectory,
    node: 'tokyo',
    publicKeys: () => known,
    isClosed: () => false,
    logger,
  });
  const findings = async (): Promise<string> => {
    await monitor.check();
    return [...logger.shown.map(({ message }) => message), ...monitor.notes].join('\n');
  };
  return { at, write, date, dataDirectory, filled, known, monitor, findings };
}

type Site = Awaited<ReturnType<typeof siteWithSafe>>;

const changesOfFiles: readonly (readonly [title: string, change: (site: Site) => void, findings: RegExp])[] =
  [
    [
      'a replaced key makes the safe stale',
      ({ write, known }) => {
        write('keys/issuing.key');
        known.issuing = bytesOf('its successor');
      },
      /^SAFE_STALE: the safe lacks the present issuing\.key, .*$/,
    ],
    [
      'a key file that only has a new passphrase leaves the safe usable',
      ({ write }) => write('keys/log.key'),
      /^SAFE_BEHIND: .*keys\/log\.key.*$/,
    ],
    [
      'a changed key file whose public key is unknown makes the safe stale',
      ({ write, known }) => {
        write('keys/tls.key');
        known.tls = undefined;
      },
      /^SAFE_STALE: the safe lacks the present tls\.key, .*$/,
    ],
    [
      'a changed file that only has the name of a key leaves the safe usable',
      ({ write, known }) => {
        write('metrics/tls.key');
        known.tls = undefined;
      },
      /^SAFE_BEHIND: .*metrics\/tls\.key.*$/,
    ],
    [
      'a file that the node cannot see does not count as changed since the safe was filled',
      ({ at }) => rmSync(at('metrics/tls.key')),
      NOTHING,
    ],
  ];

for (const [title, change, expected] of changesOfFiles)
  test(title, async (t) => {
    const site = await siteWithSafe(t);
    t.is(await site.findings(), '');
    change(site);
    t.regex(await site.findings(), expected);
  });

test('a note that is damaged, or was copied from another node, does not count as a filled safe', async (t) => {
  const { write, filled, monitor } = await siteWithSafe(t);
  for (const text of ['', '{"node":"tokyo"}', JSON.stringify({ ...filled, node: 'osaka' })]) {
    write(NOTE, text);
    await monitor.check();
    t.is(monitor.note, null, text);
  }
});

test('a safe of an earlier release is in doubt once the file with the off-site access is newer', async (t) => {
  const { write, date, findings } = await siteWithSafe(t);
  write('taad-offsite.env');
  date('taad-offsite.env', BEFORE_MS);
  t.is(await findings(), '');
  date('taad-offsite.env', AFTER_MS);
  t.regex(await findings(), /^SAFE_UNCHECKED/);
});

const hashes = { repository: 'first repository', credentials: 'first credentials' };
const inSafe = { hashes, hasOutsidePassword: false, lastRunMs: BEFORE_MS, sshKeys: ['first host key'] };
const OTHER_REPOSITORY = /^SAFE_STALE: the safe lacks the access to the present off-site repository/;
const OTHER_CREDENTIALS = /^SAFE_STALE: the safe lacks the present password or credentials/;

interface AccessCase {
  readonly title: string;
  /** Undefined for a note of release 0.8.0. */
  readonly offsite: FilledSafe['offsite'];
  /** How each off-site run differs from one after the filling with the access of the safe. */
  readonly runs: readonly Partial<UsedAccess>[];
  readonly expected: RegExp;
}

const accessCases: readonly AccessCase[] = [
  {
    title: 'a safe with the access and the host key of the last off-site run is current',
    offsite: inSafe,
    runs: [{ hostKey: 'first host key' }],
    expected: NOTHING,
  },
  {
    title: 'a run to another repository makes the safe stale',
    offsite: inSafe,
    runs: [{ repository: 'second repository', credentials: 'second credentials' }],
    expected: OTHER_REPOSITORY,
  },
  {
    title: 'the first off-site run of a site makes an earlier safe stale',
    offsite: { ...inSafe, hashes: null, lastRunMs: null },
    runs: [{}],
    expected: OTHER_REPOSITORY,
  },
  {
    title: 'a run with other credentials makes the safe stale',
    offsite: inSafe,
    runs: [{ credentials: 'second credentials' }],
    expected: OTHER_CREDENTIALS,
  },
  {
    title: 'the access of a run before the filling does not make the safe stale',
    offsite: inSafe,
    runs: [{ credentials: 'former credentials', usedMs: BEFORE_MS }],
    expected: NOTHING,
  },
  {
    title: 'a new key of restic makes a safe stale whose password was put there by hand',
    offsite: { ...inSafe, hasOutsidePassword: true },
    runs: [{ keyMadeMs: AFTER_MS }],
    expected: OTHER_CREDENTIALS,
  },
  {
    title: 'a password that was put into the safe by hand stays good while restic keeps its key',
    offsite: { ...inSafe, hasOutsidePassword: true },
    runs: [{}],
    expected: NOTHING,
  },
  {
    title: 'a new key of restic under the password in the safe leaves the safe current',
    offsite: inSafe,
    runs: [{ keyMadeMs: AFTER_MS }],
    expected: NOTHING,
  },
  {
    title: 'a new host key of the SFTP server makes the safe stale',
    offsite: inSafe,
    runs: [{ hostKey: 'second host key' }],
    expected: /^SAFE_STALE: the safe lacks the present host key/,
  },
  {
    title: 'a safe whose note lists no host keys is not stale for that reason',
    offsite: { ...inSafe, sshKeys: undefined },
    runs: [{ hostKey: 'first host key' }],
    expected: NOTHING,
  },
  {
    title: 'a safe of release 0.8.0 stays current while the access stays the same',
    offsite: undefined,
    runs: [{}, {}],
    expected: NOTHING,
  },
  {
    title: 'a safe of release 0.8.0 is stale after a new key of restic',
    offsite: undefined,
    runs: [{ keyMadeMs: AFTER_MS }],
    expected: OTHER_CREDENTIALS,
  },
  {
    title: 'a safe of release 0.8.0 stays stale in later runs with changed credentials',
    offsite: undefined,
    runs: [{}, { credentials: 'second credentials' }, { credentials: 'second credentials' }],
    expected: OTHER_CREDENTIALS,
  },
];

for (const { title, offsite, runs, expected } of accessCases)
  test(title, async (t) => {
    const { dataDirectory, findings } = await siteWithSafe(t, offsite);
    for (const run of runs)
      await noteUsedAccess(dataDirectory, { ...hashes, usedMs: AFTER_MS, keyMadeMs: BEFORE_MS, ...run });
    t.regex(await findings(), expected);
  });
