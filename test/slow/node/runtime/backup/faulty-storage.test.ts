/** Tests the messages of an off-site backup whose storage misbehaves. restic repeats a failed request for a minute, so the cases run concurrently. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readdirSync, rmSync, statSync, truncateSync } from 'node:fs';
import anyTest, { type ExecutionContext } from 'ava';
import { operatorMessage } from '#platform/program/failure.js';
import { until } from '../../../../support/cluster/until.js';
import { guardedSite } from '../../../../support/node/runtime/guarded-site.js';
import { hasRestic } from '../../../../support/node/runtime/restic.js';
import { needs } from '../../../../support/needs.js';
import { put } from '../../../../support/operations/installer/machine.js';

const test = hasRestic ? anyTest : needs('restic', anyTest.skip);

/** Its repository has snapshots that are due for removal, each with data of its own. */
async function siteWithOldSnapshots(t: ExecutionContext, count = 1) {
  t.timeout(900_000);
  const site = await guardedSite(t, { logger: { notify: () => undefined } });
  await site.stage.backUp();
  const old = ['backup', '--time', '2020-01-01 00:00:00', '--tag', 'taa:taa.backup.test'];
  for (let made = 0; made < count; made++)
    await site.repository.restic(...old, put(site.stage.at('erased'), randomBytes(50_000)));
  return site;
}

test('a run names what its storage did, and calls no sound repository damaged', async (t) => {
  const faults = [
    // With 200, the storage confirms what it does not do, so restic exits with 0.
    [/^DELETE .snapshots/, 200, /^OFFSITE_NOT_PRUNED: .* a snapshot is still there .*--append-only/],
    [/^DELETE .data/, 200, /^OFFSITE_NOT_PRUNED: .* KiB of removed snapshots are still there/],
    [/^POST .snapshots/, 200, /^OFFSITE_FAILED: the repository does not list the snapshot/],
    [/^DELETE .snapshots/, 403, /^OFFSITE_(FAILED|NOT_PRUNED): .*let these credentials delete, or/],
    [/^POST .locks/, 507, /^OFFSITE_FAILED: .*Insufficient Storage.*make room/],
    [/^GET .data\/./, 503, /^OFFSITE_FAILED: restic check .*503.*check the storage and the network/],
    [/^GET .data\/./, 'drop', /^OFFSITE_FAILED: restic check .*EOF/],
    [/^GET .data\/$/, 503, /^OFFSITE_FAILED: restic check .*503/],
  ] as const;
  await Promise.all(
    faults.map(async ([requests, status, message]) => {
      const site = await siteWithOldSnapshots(t);
      Object.assign(site.storage.fault, { requests, status });
      const said = operatorMessage(await t.throwsAsync(site.sendOffsite()));
      t.regex(said, message);
      t.notRegex(site.journal.join('\n'), /were removed/);
      if (status !== 200) t.regex(site.journal.join('\n'), /^restic \w+: /m, 'the journal has the rest');
      site.storage.fault.status = null;
      await site.sendOffsite();
      t.regex(site.journal.at(-1) ?? '', /were removed, with their data$/);
    }),
  );
});

test('a pack that is missing or cut short is damage', async (t) => {
  for (const damage of [rmSync, (file: string) => truncateSync(file, 1_000)]) {
    const { stage, sendOffsite } = await siteWithOldSnapshots(t);
    const [pack = ''] = readdirSync(stage.at('repository/data'), {
      recursive: true,
      encoding: 'utf8',
    }).filter((name) => statSync(stage.at('repository/data', name)).size > 50_000);
    damage(stage.at('repository/data', pack));
    // Not the day on which this pack is read, which restic would try for a minute.
    const nowMs = (Number.parseInt(pack.slice(0, 2), 16) + 1) * 86_400_000;
    await t.throwsAsync(sendOffsite({ nowMs }), { code: 'OFFSITE_DAMAGED' });
  }
});

test('a prune that only deletes, and slowly, outlasts the limit for a run without progress', async (t) => {
  // restic deletes five of the 40 packs at a time.
  const { storage, sendOffsite, journal } = await siteWithOldSnapshots(t, 20);
  Object.assign(storage.fault, { requests: /^DELETE .data/, delayMs: 2_500 });
  await sendOffsite({ stallMs: 10_000 });
  t.regex(journal.at(-1) ?? '', /with their data$/);
});

test('a wait for a lock outlasts the limit for a run without progress', async (t) => {
  const { stage, repository, sendOffsite, journal } = await siteWithOldSnapshots(t, 0);
  // It holds its lock until its input ends.
  const holder = spawn('restic', ['backup', '--stdin'], { env: repository.remote });
  t.teardown(() => holder.kill());
  await until('the lock', () => readdirSync(stage.at('repository/locks')).length > 0);
  await Promise.all([
    sendOffsite({ stallMs: 10_000, lockWait: { pauseMs: 12_000, pauses: 10 } }),
    until('the run to wait', () => journal.join().includes(' waits: ')).then(() => holder.stdin.end('data')),
  ]);
  t.regex(journal.at(-1) ?? '', /with their data$/);
});
