/** Tests a node's warnings about the daily export of the archive, which the node derives from the files that the systemd units leave. */

import { mkdirSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { HOUR_MS } from '#base/time/types.js';
import { ArchiveMonitor } from '#node/runtime/backup/archive-monitor.js';
import { lastBackupsFile } from '#node/runtime/backup/last-runs.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { mockTimers } from '../../../../support/mock-timers.js';

const NOW_MS = Date.UTC(2026, 2, 10);

function watchedArchive(t: ExecutionContext) {
  const data = directoryFor(t);
  mkdirSync(lastBackupsFile(data, ''));
  const board = new FindingBoard({ notify: () => undefined });
  const monitor = new ArchiveMonitor(data, board, () => NOW_MS);
  t.teardown(() => monitor.close());
  return {
    monitor,
    touch(name: string, hoursAgo: number): void {
      const time = new Date(NOW_MS - hoursAgo * HOUR_MS);
      writeFileSync(lastBackupsFile(data, name), '');
      utimesSync(lastBackupsFile(data, name), time, time);
    },
    remove: (name: string): void => rmSync(lastBackupsFile(data, name)),
    async findings(): Promise<string> {
      await monitor.check();
      return board.shown.map(({ message }) => message).join('\n');
    },
  };
}

const NOTHING = /^$/;

/** With the age of each file, in hours. */
const sites: readonly (readonly [title: string, files: Record<string, number>, findings: RegExp])[] = [
  ['a site without an archive gets no warning about one', {}, NOTHING],
  ['an archive may miss one daily run', { 'taad-archive.done': 47 }, NOTHING],
  [
    'an archive that has missed two daily runs is overdue',
    { 'taad-archive.done': 49 },
    /^ARCHIVE_NOT_CURRENT: .* 2 days ago\. Check that taad-archive\.timer.*$/,
  ],
  [
    'a failed export is reported although the archive is recent',
    { 'taad-archive.done': 24, 'taad-archive.failed': 0 },
    /^ARCHIVE_NOT_CURRENT: the last export .* journalctl -u taad-archive\. .*$/,
  ],
  [
    'a failed time-stamping is reported although the export succeeded',
    { 'taad-archive.done': 0, 'taad-archive-stamp.failed': 0 },
    /^ARCHIVE_NOT_CURRENT: the last time-stamping .* journalctl -u taad-archive-stamp\. .*$/,
  ],
];

for (const [title, files, expected] of sites)
  test.serial(title, async (t) => {
    const { touch, findings } = watchedArchive(t);
    for (const [name, hoursAgo] of Object.entries(files)) touch(name, hoursAgo);
    t.regex(await findings(), expected);
  });

test.serial('a good run of a unit of the archive ends the warning about that unit alone', async (t) => {
  const { touch, remove, findings } = watchedArchive(t);
  touch('taad-archive.failed', 0);
  touch('taad-archive-stamp.failed', 0);
  t.regex(await findings(), /last export .*\n.*last time-stamping/);
  remove('taad-archive.failed');
  t.regex(await findings(), /^ARCHIVE_NOT_CURRENT: the last time-stamping .*$/);
  remove('taad-archive-stamp.failed');
  t.is(await findings(), '');
});

test.serial('the archive is checked without being asked, until its monitor is closed', (t) => {
  mockTimers(t, { apis: ['setInterval'] });
  const { monitor } = watchedArchive(t);
  let checks = 0;
  monitor.check = (): Promise<void> => {
    checks += 1;
    return Promise.resolve();
  };
  mock.timers.tick(60_000);
  t.true(checks > 0);
  monitor.close();
  checks = 0;
  mock.timers.tick(60_000);
  t.is(checks, 0);
});
