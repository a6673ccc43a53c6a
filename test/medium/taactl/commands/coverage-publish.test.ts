/** Tests the files that `taactl coverage publish` and `service export-final` write for a web server. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { DAY } from '#base/time/types.js';
import { directoryFor } from '../../../support/directory-for.js';
import { CLOSE, prepareClosing, report } from '../../../support/evidence/closing.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { evidenceFileOf, optIn } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { modeOf, useUmask } from '../../../support/platform/file-modes.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';

test.serial('published evidence is readable for all under any umask, also when it is replaced', async (t) => {
  useUmask(t, 0o077);
  const folder = directoryFor(t);
  const site = join(folder, 'site');
  const log = new LongLog();
  optIn(log);
  log.audits(2);
  const { auditor } = await log.listen(t, folder);
  for (const run of ['first', 'second']) {
    const { code, err } = await taactl(['coverage', 'publish', '--out', site, ...auditor]);
    t.is(code, 0, err);
    const files = readdirSync(site).map((name) => join(site, name));
    t.deepEqual([site, ...files].map(modeOf), [0o755, ...Array<number>(6).fill(0o644)], run);
    for (const file of files) chmodSync(file, 0o600);
  }
});

test.serial(
  'a final export opens each subscriber’s folder to all, but not the folder that holds them',
  async (t) => {
    useUmask(t, 0o077);
    const folder = directoryFor(t);
    const out = join(folder, 'final');
    const log = new LongLog();
    await prepareClosing(log);
    report(log, log.cluster.now - 32n * DAY, ['n1', 'n2'], 'rival');
    log.order(CLOSE);
    const { auditor, backend } = await log.listen(t, folder);
    const { stateMachine } = log.cluster;
    backend.admin.interruptions = () => stateMachine.interruptions();
    backend.admin.closing = () => stateMachine.closing();
    const { code, err } = await taactl(['service', 'export-final', '--out', out, ...auditor]);
    t.is(code, 0, err);
    t.deepEqual([out, join(out, 's-1'), join(out, 's-1', 'genesis')].map(modeOf), [0o700, 0o755, 0o644]);
  },
);

test.serial(
  'a former TAA’s evidence file gives exit code 6, and an unreadable one names its TSA',
  async (t) => {
    const folder = directoryFor(t);
    const site = join(folder, 'site');
    const log = new LongLog();
    optIn(log);
    log.audits(2);
    const { auditor } = await log.listen(t, folder);
    const publish = () => taactl(['coverage', 'publish', '--out', site, ...auditor]);
    const file = join(site, `${log.name}.evidence`);
    const former = Buffer.from(await evidenceFileOf(new AuditedDevice()));
    mkdirSync(site);
    writeFileSync(file, former);
    const kept = await publish();
    t.is(kept.code, 6, kept.err);
    t.true(kept.err.includes(`${file} is kept, because it is of another TAA`), kept.err);
    t.true(former.equals(readFileSync(file)));

    rmSync(file);
    mkdirSync(file);
    const failed = await publish();
    t.is(failed.code, 2, failed.err);
    t.true(failed.err.includes(`${log.name} is not up to date`), failed.err);
  },
);

test.serial('a second run is refused while one publishes, and a killed run leaves no lock', async (t) => {
  t.timeout(120_000);
  const folder = directoryFor(t);
  const site = join(folder, 'site');
  const log = new LongLog();
  optIn(log);
  log.audits(2);
  const { auditor, backend } = await log.listen(t, folder);
  const args = ['coverage', 'publish', '--out', site, ...auditor];
  const soundDoubts = backend.doubts.file;
  const { promise: isPublishing, resolve } = Promise.withResolvers<null>();
  backend.doubts.file = () => new Promise(() => resolve(null));
  const first = spawn(process.execPath, ['dist/cmd/taactl.js', ...args], {
    env: { HOME: folder },
    stdio: 'ignore',
  });
  t.teardown(() => first.kill('SIGKILL'));
  await isPublishing;
  backend.doubts.file = soundDoubts;

  const second = await taactl(args);
  t.is(second.code, 1);
  t.regex(second.err, /another run is publishing into/);
  t.deepEqual(readdirSync(site), ['.lock']);

  first.kill('SIGKILL');
  await once(first, 'exit');
  const third = await taactl(args);
  t.is(third.code, 0, third.err);
  t.false(readdirSync(site).includes('.lock'));
});

test.serial('an hourly list of 0 bytes is written again, and no other list is', async (t) => {
  const folder = directoryFor(t);
  const site = join(folder, 'site');
  const log = new LongLog();
  log.registerUnit(true);
  optIn(log);
  log.order({ command: 'setListPublication', device: log.device, choice: 'public', reason: 'consent' });
  log.audits(2);
  log.wait(3n * DAY);
  log.audits(2);
  const { auditor } = await log.listen(t, folder);
  const publish = () => taactl(['coverage', 'publish', '--out', site, '-o', 'json', ...auditor]);
  await publish();
  const list = join(site, readdirSync(site).find((name) => name.endsWith('.tokens')) ?? '');
  const sound = readFileSync(list);
  writeFileSync(list, '');
  t.like((await publish()).json(), { published: [{ newLists: 1 }] });
  t.deepEqual(readFileSync(list), sound);
});
