/**
 * Tests that the operator is warned of each ordinary failure of the daily archive and its time-stamps. The commands of the real systemd
 * units write the files from which the node learns of each run.
 */

import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { ArchiveMonitor } from '#node/runtime/backup/archive-monitor.js';
import { DAY_MS } from '#base/time/types.js';
import { directoryFor } from '../../support/directory-for.js';
import { checkSafeguard } from '../../support/safeguards.js';

const valuesOf = (unit: string, key: string): readonly string[] =>
  readFileSync(join(findPackageRoot(), 'deploy', `${unit}.service`), 'utf8')
    .split('\n')
    .flatMap((line) => (line.startsWith(`${key}=`) ? line.slice(key.length + 1) : []));

class Site {
  /** How far the node's clock is ahead of the files' dates. */
  daysPassed = 0;
  readonly #data: string;

  constructor(data: string) {
    this.#data = data;
    mkdirSync(join(data, 'last-backups'));
  }

  /** Does what systemd does when the unit ends. */
  ends(unit: string, outcome: 'OnSuccess' | 'OnFailure'): void {
    for (const next of valuesOf(unit, outcome)) {
      const [, template, instance = ''] = /^(.+@)(.+)\.service$/.exec(next) ?? [];
      for (const line of template === undefined ? [] : valuesOf(template, 'ExecStart')) {
        const words = line
          .split(' ')
          .map((word) => word.replace('%i', instance).replace('/var/lib/taad', this.#data));
        execFileSync(words[0] ?? '', words.slice(1));
      }
    }
  }

  runsWell(): void {
    this.daysPassed = 0;
    for (const unit of ['taad-archive', 'taad-archive-stamp']) this.ends(unit, 'OnSuccess');
  }
}

const rows: Readonly<Record<string, readonly [fail: (site: Site) => void, finding: RegExp]>> = {
  'an archive whose volume is missing or full': [
    (site) => site.ends('taad-archive', 'OnFailure'),
    /ARCHIVE_NOT_CURRENT: the last export .* journalctl -u taad-archive\. /,
  ],
  'an archive whose timer is disabled': [
    (site) => (site.daysPassed = 2.1),
    /ARCHIVE_NOT_CURRENT: .* 2 days ago\. Check that taad-archive\.timer/,
  ],
  'a service for the time-stamps of the archive that is away or has another password': [
    (site) => site.ends('taad-archive-stamp', 'OnFailure'),
    /ARCHIVE_NOT_CURRENT: the last time-stamping .* journalctl -u taad-archive-stamp\. /,
  ],
};

for (const [failure, [fail, finding]] of Object.entries(rows))
  test(`${failure} is reported until the next good run`, (t) =>
    checkSafeguard(t, finding, ({ logger }) => {
      const data = directoryFor(t);
      const site = new Site(data);
      const monitor = new ArchiveMonitor(data, logger, () => Date.now() + site.daysPassed * DAY_MS);
      monitor.close();
      site.runsWell();
      site.daysPassed = 1.9;
      return {
        fail: () => fail(site),
        repair: () => site.runsWell(),
        computed: () => monitor.check().then(() => ({})),
      };
    }));

test('a site that has never made an archive raises nothing', async (t) => {
  const told: string[] = [];
  const monitor = new ArchiveMonitor(directoryFor(t), { notify: ({ code }) => told.push(code) });
  monitor.close();
  await monitor.check();
  t.deepEqual(told, []);
});
