/** Tests the files that `taactl coverage publish` and `service export-final` write for a web server. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { DAY, HOUR, MINUTE, taiNs } from '#base/time/types.js';
import { directoryFor } from '../../../support/directory-for.js';
import { CLOSE, prepareClosing, report } from '../../../support/evidence/closing.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { evidenceFileOf, optIn } from '../../../support/evidence/coverage.js';
import { LongLog } from '../../../support/evidence/long-log.js';
import { modeOf, useUmask } from '../../../support/platform/file-modes.js';
import { taactl as taactlToday } from '../../../support/taactl/run.js';
import { FIRST_DAY, onDate, taactlOnFirstDay as taactl } from '../../../support/today.js';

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

/** Runs the options of the supplied service, at a given time after the first run. */
async function timerScene(t: ExecutionContext) {
  const folder = directoryFor(t);
  const site = join(folder, 'site');
  const log = new LongLog();
  optIn(log);
  log.audits(2);
  const { auditor, backend } = await log.listen(t, folder);
  const { stateMachine } = log.cluster;
  backend.doubts.known = () => ({ ...stateMachine.doubts(), listedProposals: [] });
  const cluster = { roots: 0, isFailing: false };
  const soundDoubts = backend.doubts.file;
  backend.doubts.file = (...args) => {
    cluster.roots++;
    return cluster.isFailing ? Promise.resolve(Uint8Array.of(0)) : soundDoubts(...args);
  };
  const service = readFileSync('deploy/taa-coverage.service', 'utf8');
  const words = /taactl\.js (.*) --config/.exec(service)?.[1]?.split(' ') ?? [];
  const run = async (after: bigint, state = join(folder, 'state')) => {
    const before = cluster.roots;
    const result = await onDate(FIRST_DAY + after, () =>
      taactlToday([...words, '--out', site, '-o', 'json', ...auditor], { XDG_STATE_HOME: state }),
    );
    return { ...result, isFull: cluster.roots > before };
  };
  const addDoubt = (): void => {
    const until = taiNs(log.cluster.now);
    log.order({
      command: 'addDoubt',
      device: log.device,
      since: taiNs(until - MINUTE),
      until,
      reason: 'wrong',
    });
  };
  return { site, evidence: join(site, `${log.name}.evidence`), cluster, run, addDoubt };
}

test.serial(
  'the timer writes nothing until the doubts change, or its last attempt is four hours old',
  async (t) => {
    const { site, run, addDoubt } = await timerScene(t);
    const changeTimes = () => ['.', ...readdirSync(site)].map((name) => statSync(join(site, name)).ctimeMs);
    t.like(await run(0n), { code: 0, isFull: true });
    const before = changeTimes();
    const skipped = await run(4n * HOUR - MINUTE);
    t.like(skipped, { code: 0, isFull: false });
    t.deepEqual(skipped.json(), { published: [], skipped: true });
    t.deepEqual(changeTimes(), before);
    t.like(await run(4n * HOUR), { code: 0, isFull: true });
    addDoubt();
    t.like(await run(5n * HOUR), { code: 0, isFull: true });
    t.like(await run(6n * HOUR), { code: 0, isFull: false });
    t.like(await run(HOUR), { code: 0, isFull: true }, 'the clock was set back');
  },
);

test.serial('after a failure, the timer tries again at once only for a new doubt', async (t) => {
  const { cluster, run, addDoubt } = await timerScene(t);
  await run(0n);
  cluster.isFailing = true;
  t.not((await run(4n * HOUR)).code, 0);
  t.false((await run(5n * HOUR)).isFull);
  addDoubt();
  t.not((await run(5n * HOUR)).code, 0);
  cluster.isFailing = false;
  t.like(await run(5n * HOUR), { code: 0, isFull: true });
  t.false((await run(5n * HOUR)).isFull);
});

test.serial('a kept file makes no run of the timer due, and its removal does', async (t) => {
  const { site, evidence, run } = await timerScene(t);
  mkdirSync(site);
  writeFileSync(evidence, await evidenceFileOf(new AuditedDevice()));
  t.like(await run(0n), { code: 6, isFull: true });
  t.false((await run(MINUTE)).isFull);
  rmSync(evidence);
  t.like(await run(MINUTE), { code: 0, isFull: true });
});

test.serial('a timer that cannot note its run still publishes, and says so', async (t) => {
  const { evidence, run } = await timerScene(t);
  await run(0n);
  const { code, isFull, err } = await run(MINUTE, evidence);
  t.deepEqual({ code, isFull }, { code: 0, isFull: true });
  t.regex(err, /XDG_STATE_HOME/);
});

test('the supplied timer fires every five minutes, without a random delay', (t) => {
  const timer = readFileSync('deploy/taa-coverage.timer', 'utf8');
  t.regex(timer, /^OnCalendar=\*:00\/5$/m);
  t.notRegex(timer, /RandomizedDelaySec/);
});
