import { mkdirSync, readdirSync, renameSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { withOutcome } from '#node/runtime/backup/last-runs.js';
import { BackupMonitor } from '#node/runtime/monitors/backups.js';
import { layoutOf } from '#node/store/directory-files.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { until } from '../../../../support/cluster/until.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { mockTimers } from '../../../../support/mock-timers.js';

const START_MS = Date.UTC(2026, 2, 1);
const HOUR_MS = 3_600_000;

function watchedBackups(t: ExecutionContext, recordedUntil: number | null = null) {
  const dataDirectory = directoryFor(t, 'taa-outcomes-');
  writeFileSync(layoutOf(dataDirectory).identity, '');
  mkdirSync(join(dataDirectory, 'last-backups'));
  const clock = { nowMs: START_MS };
  const logged: string[] = [];
  const monitor = new BackupMonitor({
    configFile: join(dataDirectory, 'etc/taad.yaml'),
    dataDirectory,
    recordedUntil: () => recordedUntil,
    logger: { notify: ({ severity, code }) => void logged.push(`${severity} ${code}`) },
    nowMs: () => clock.nowMs,
  });
  monitor.close();
  return {
    dataDirectory,
    clock,
    logged,
    monitor,
    file: (name: string): string => join(dataDirectory, 'last-backups', name),
    succeed: (kind: 'local' | 'offsite', until = taiFromDate(clock.nowMs)): Promise<void> =>
      withOutcome(dataDirectory, kind, () => Promise.resolve({ until })),
    /** Resolves when a run has begun that never ends. */
    begin: (): Promise<void> =>
      new Promise((resolve) => void withOutcome(dataDirectory, 'local', () => new Promise(() => resolve()))),
    fail: (kind: 'local' | 'offsite'): Promise<unknown> =>
      t.throwsAsync(withOutcome(dataDirectory, kind, () => Promise.reject(new Error('the volume is full')))),
    warnings: async (): Promise<string> => {
      await monitor.check();
      return monitor.warnings.map(({ message }) => message).join('\n');
    },
  };
}

test('a failed backup raises one alarm, keeps the age of the last good one, and ends with a good run', async (t) => {
  const { clock, logged, monitor, succeed, fail, warnings } = watchedBackups(t);
  t.is(await warnings(), '');
  await succeed('local');
  clock.nowMs += 24 * HOUR_MS;
  await fail('local');
  await succeed('offsite');
  t.regex(await warnings(), /^BACKUP_FAILED: the last backup failed: the volume is full\..*taad-backup$/);
  t.like(monitor.states, [{ ageSeconds: 86_400 }, { ageSeconds: 0, failure: null }]);
  await warnings();
  await succeed('local');
  t.is(await warnings(), '');
  t.deepEqual(logged, ['alarm BACKUP_FAILED', 'info BACKUP_FAILED']);
});

test('a backup from before the first cluster time is overdue only two days after it was made', async (t) => {
  const { clock, succeed, warnings } = watchedBackups(t);
  await succeed('local', taiNs(0n));
  await succeed('offsite', taiNs(0n));
  clock.nowMs = Date.now();
  t.is(await warnings(), '');
  clock.nowMs += 49 * HOUR_MS;
  t.regex(await warnings(), /the last backup is 2 days old[^]*the last off-site backup is 2 days old/);
});

test('a backup that has fallen silent counts as failed until another has ended well', async (t) => {
  const { file, begin, succeed, warnings } = watchedBackups(t);
  await begin();
  t.is(await warnings(), '');
  // Under another name, the run no longer renews its heartbeat.
  for (const name of readdirSync(file(''))) {
    renameSync(file(name), file(`${name}0`));
    utimesSync(file(`${name}0`), 0, 0);
  }
  await begin();
  t.regex(await warnings(), /^BACKUP_FAILED: the last backup failed: it was killed/);
  await succeed('local');
  t.is(await warnings(), '');
});

test.serial(
  'a long backup renews its heartbeat again and again, and no longer once it has ended',
  async (t) => {
    const { dataDirectory, file, succeed, warnings } = watchedBackups(t);
    const heartbeats = (): string[] =>
      readdirSync(file('')).filter((name) => name.startsWith('local.running'));
    mockTimers(t, { apis: ['setInterval'] });
    await withOutcome(dataDirectory, 'local', async () => {
      for (const beat of ['second', 'third']) {
        for (const name of heartbeats()) utimesSync(file(name), 0, 0);
        t.regex(await warnings(), /^BACKUP_FAILED/);
        mock.timers.tick(10_000);
        await until(`the ${beat} heartbeat`, async () => (await warnings()) === '', 30_000);
      }
      return { until: taiFromDate(START_MS) };
    });
    mock.timers.tick(10_000);
    // A further heartbeat would be written sooner than this whole run.
    await succeed('offsite');
    t.deepEqual(heartbeats(), []);
  },
);

test('a backup by hand does not hide that the unit has failed', async (t) => {
  const { file, succeed, warnings } = watchedBackups(t);
  writeFileSync(file('taad-offsite.failed'), '');
  await succeed('offsite');
  t.regex(await warnings(), /off-site backup failed: its unit was killed, or could not start/);
  rmSync(file('taad-offsite.failed'));
  t.is(await warnings(), '');
});

test('a backup that only the log knows is overdue after two days, and one that was never made is not', async (t) => {
  const { clock, warnings } = watchedBackups(t, START_MS / 1000);
  clock.nowMs += 48 * HOUR_MS;
  t.is(await warnings(), '');
  clock.nowMs += HOUR_MS;
  t.regex(await warnings(), /^BACKUP_OVERDUE: the last backup is 2 days old[^\n]*$/);
});

test('an outcome of a backup that cannot be read counts as a failure', async (t) => {
  const { file, warnings } = watchedBackups(t);
  for (const contents of ['', 'null', '{}', '{"until":"today","failure":null}']) {
    writeFileSync(file('local'), contents);
    t.regex(await warnings(), /^BACKUP_FAILED: .*cannot be read/, contents);
  }
});
