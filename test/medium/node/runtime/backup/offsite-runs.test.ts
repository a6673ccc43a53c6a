/** Tests how `taad offsite` interprets the output of restic and ssh. Scripts stand in for both programs, so no connection is made. */

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DAY_MS } from '#base/time/types.js';
import { lastBackupsFile, readLastRuns } from '#node/runtime/backup/last-runs.js';
import { readUsedAccess } from '#node/runtime/backup/offsite-access.js';
import { copyOffsite, type OffsiteOptions } from '#node/runtime/backup/offsite.js';
import { checksumOf } from '#platform/files/checksums.js';
import { withFastHashes } from '../../../../support/node/runtime/backup-hashes.js';
import { backupStage } from '../../../../support/node/runtime/backup-stage.js';
import { mountedAt } from '../../../../support/node/runtime/mounts.js';

/** This day has the first part of 30. */
const TODAY = 18_000;
const KEEP_DAYS = 28;

const RESTIC = `#!/bin/sh
echo "$*" >>"$ANSWERS/commands"
[ -e "$ANSWERS/$1.fails" ] && exit 1
[ -e "$ANSWERS/$1.out" ] && cat "$ANSWERS/$1.out"
exit 0
`;
const SSH = '#!/bin/sh\ncat "$ANSWERS/ssh.log" >&2\n';

type Snapshots = readonly (readonly [node: string, daysAgo: number])[];

async function scriptedOffsite(t: ExecutionContext) {
  withFastHashes(t);
  const stage = await backupStage(t);
  await stage.commit();
  await stage.backUp();
  const answers = stage.at('answers');
  mkdirSync(answers);
  writeFileSync(join(answers, 'restic'), RESTIC, { mode: 0o700 });
  writeFileSync(join(answers, 'ssh'), SSH, { mode: 0o700 });
  const answer = (name: string, text = ''): void => writeFileSync(join(answers, name), text);
  const listSnapshots = (snapshots: Snapshots): void => {
    const listed = snapshots.map(([hostname, daysAgo], index) => ({
      id: `snapshot-${index}`,
      hostname,
      time: new Date((TODAY - daysAgo) * DAY_MS).toISOString(),
    }));
    answer('snapshots.out', JSON.stringify(listed));
  };
  answer('key.out', '[]');
  listSnapshots([['tokyo', 0]]);
  const environment = {
    PATH: `${answers}:/usr/bin:/bin`,
    ANSWERS: answers,
    RESTIC_REPOSITORY: 'rest:http://127.0.0.1/tokyo',
  };
  const send = (more: Partial<OffsiteOptions> = {}): Promise<void> => {
    answer('commands');
    const options = { dataDirectory: stage.data, from: stage.to, keepDays: KEEP_DAYS, environment };
    return copyOffsite({ ...options, nowMs: TODAY * DAY_MS, ...more }, { say: () => undefined });
  };
  const commands = (): string => readFileSync(join(answers, 'commands'), 'utf8');
  return { stage, environment, answers, answer, listSnapshots, send, commands };
}

test.serial('a repository counts as shared only while another node still writes to it', async (t) => {
  const { stage, listSnapshots, send } = await scriptedOffsite(t);
  const cases: readonly (readonly [what: string, earlier: Snapshots, isShared: boolean])[] = [
    ['alone', [['tokyo', 1]], false],
    ['a replaced node', [['osaka', 1]], false],
    [
      'both write',
      [
        ['tokyo', 5],
        ['osaka', 1],
      ],
      true,
    ],
    [
      'the other has moved away',
      [
        ['tokyo', 5],
        ['osaka', 3],
      ],
      false,
    ],
  ];
  for (const [what, earlier, isShared] of cases) {
    listSnapshots([...earlier, ['tokyo', 0]]);
    await send();
    const { sharing = '' } = await readLastRuns(stage.data, 'offsite');
    t.is(sharing.startsWith('osaka writes to the off-site repository'), isShared, what);
    t.is(sharing === '', !isShared, what);
  }
});

test.serial(
  'an off-site run is not confirmed by an earlier snapshot, or by that of another node',
  async (t) => {
    const { answer, listSnapshots, send, commands } = await scriptedOffsite(t);
    answer('list.out', 'snapshot-0\n');
    listSnapshots([
      ['tokyo', 1],
      ['osaka', 0],
    ]);
    await t.throwsAsync(send(), { code: 'OFFSITE_FAILED', message: /does not list the snapshot/ });
    t.notRegex(commands(), /^(forget|prune)/m);
  },
);

test.serial('an old snapshot fails the run only once it should have been removed', async (t) => {
  const { listSnapshots, send } = await scriptedOffsite(t);
  const cases = [
    ['a day of 25 hours', false, KEEP_DAYS + 1 / 48, false],
    ['a day too old', false, KEEP_DAYS + 1, true],
    ['the other machine is late', true, KEEP_DAYS + 2, false],
    ['the other machine has stopped', true, KEEP_DAYS + 3, true],
    ['a clock was a thousand years ahead', false, -365_000, false],
  ] as const;
  for (const [what, appendOnly, daysAgo, fails] of cases) {
    listSnapshots([
      ['tokyo', daysAgo],
      ['tokyo', 0],
    ]);
    if (fails) await t.throwsAsync(send({ appendOnly }), { code: 'OFFSITE_NOT_PRUNED' }, what);
    else await t.notThrowsAsync(send({ appendOnly }), what);
  }
});

test.serial(
  'a part of the repository stays due until it has passed, and in doubt all are read',
  async (t) => {
    const { stage, answers, answer, send, commands } = await scriptedOffsite(t);
    const partsRead = (): readonly string[] => commands().match(/(?<=--read-data-subset=)\d+/g) ?? [];
    answer('check.fails');
    await t.throwsAsync(send(), { code: 'OFFSITE_FAILED' });
    t.notRegex(commands(), /^(forget|prune)/m, 'the old snapshots may be the sound ones');
    rmSync(join(answers, 'check.fails'));
    await send({ nowMs: (TODAY + 1) * DAY_MS });
    t.deepEqual(partsRead(), ['1', '2']);
    for (const due of ['damaged', TODAY + 2, TODAY - 100]) {
      writeFileSync(lastBackupsFile(stage.data, 'offsite.unchecked'), `${due}\n`);
      await send();
      t.is(partsRead().length, 30, `${due}`);
      t.is(new Set(partsRead()).size, 30, `${due}`);
    }
  },
);

test.serial(
  'a run notes the key of restic and the known host key, but no access that has failed',
  async (t) => {
    const { stage, environment, answers, answer, send } = await scriptedOffsite(t);
    const keyOf = (host: string): Buffer => Buffer.from(`\0\0\0 the key of ${host}`);
    const shown = (host: string): string => {
      const fingerprint = Buffer.from(checksumOf(keyOf(host)), 'hex').toString('base64');
      return `debug1: Server host key: ssh-ed25519 SHA256:${fingerprint}\n`;
    };
    const knownHosts = ['jump', 'storage'].map(
      (host) => `${host} ssh-ed25519 ${keyOf(host).toString('base64')}\n`,
    );
    mkdirSync(join(stage.data, '.ssh'));
    writeFileSync(join(stage.data, '.ssh/known_hosts'), knownHosts.join(''));
    const keys = [
      { current: false, created: '2018-01-01 00:00:00' },
      { current: true, created: '2019-02-03 04:05:06' },
    ];
    answer('key.out', JSON.stringify(keys));
    const sendTo = (address: string): Promise<void> =>
      send({ environment: { ...environment, RESTIC_REPOSITORY: address } });

    answer('unlock.fails');
    await t.throwsAsync(send(), { code: 'OFFSITE_FAILED' });
    t.is(readUsedAccess(stage.data), null);
    rmSync(join(answers, 'unlock.fails'));

    answer('ssh.log', shown('jump') + shown('storage'));
    for (const address of ['sftp:taad@127.0.0.1:/tokyo', 'sftp://taad@127.0.0.1:2222/tokyo']) {
      await sendTo(address);
      const expected = { keyMadeMs: Date.UTC(2019, 1, 3, 4, 5, 6), hostKey: checksumOf(keyOf('storage')) };
      t.like(readUsedAccess(stage.data), expected, address);
    }
    // No safe could hold a key that is known only outside the account's own files.
    answer('ssh.log', shown('another'));
    await sendTo('sftp:taad@127.0.0.1:/tokyo');
    t.like(readUsedAccess(stage.data), { hostKey: undefined });
  },
);

test.serial(
  'an old backup beneath the mount point of an unmounted volume is not sent off site',
  async (t) => {
    const { stage, send, commands } = await scriptedOffsite(t);
    const volume = mountedAt(t, stage.at('volume'));
    const from = stage.at('volume/taa');
    await stage.backUp({ to: from });
    volume.unmount();
    cpSync(stage.to, from, { recursive: true });
    await t.throwsAsync(send({ from }), { code: 'BACKUP_NOT_MOUNTED' });
    t.is(commands(), '');
  },
);
