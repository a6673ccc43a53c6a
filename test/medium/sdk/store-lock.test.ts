/** Tests the lock on the SDK's store directory, with programs that crash, freeze, or run in other containers. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { Worker } from 'node:worker_threads';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { StoreLockHolder } from '#sdk/store/store-lock-holder.js';
import { StoreLock } from '#sdk/store/store-lock.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';
import { until } from '../../support/cluster/until.js';

const QUICK = { beatMs: 40, silentMs: 400 };
/** Another container, or another machine: its process ids mean nothing here. */
const elsewhere = (name: string) => ({ name, self: { pid: 1, began: '1' }, isRunning: () => true });
/** A lock that waited for a heartbeat to stop would outlast the test. */
const KERNEL_ONLY = { ...QUICK, silentMs: 3_600_000 };
const onLinux = process.platform === 'linux' ? test : needs('Linux', test.skip);

/** The text of a program that takes the lock of this store, and then does something else. */
const takeAnd = (store: string, then: string): string =>
  `import(${JSON.stringify(new URL('../../../src/sdk/store/store-lock.js', import.meta.url).href)})
    .then(({ StoreLock }) => (globalThis.lock = new StoreLock(${JSON.stringify(store)})).take()).then(() => { ${then} });`;

function lockOf(t: ExecutionContext, ...of: ConstructorParameters<typeof StoreLock>): StoreLock {
  const lock = new StoreLock(...of);
  t.teardown(() => lock.release());
  return lock;
}

/** Shows every now and then that its program lives. @returns what freezes it */
function keepAlive(lock: StoreLock): () => Promise<unknown> {
  let last: Promise<unknown> = Promise.resolve();
  const timer = setInterval(() => {
    last = last.then(() => lock.beat());
  }, QUICK.beatMs);
  return () => {
    clearInterval(timer);
    return last;
  };
}

test('a second program cannot take a store that is in use', async (t) => {
  const place = directoryFor(t);
  const first = lockOf(t, place);
  const second = lockOf(t, place);
  t.is(await first.take(), null);
  // Outside Linux, only its heartbeat shows that the holder lives.
  const freeze = keepAlive(first);
  t.regex((await second.take()) ?? '', /^process \d+ on ./);
  await freeze();
  t.is(await first.beat(), null);
  await second.release();
  t.is(await first.beat(), null, 'only its holder can release it');
  await first.release();
  t.is(await second.take(), null);
  await second.release();
});

test('after a crash the next program has the store at once', async (t) => {
  const place = directoryFor(t);
  const program = takeAnd(place, `process.kill(process.pid, 'SIGKILL')`);
  const child = spawn(process.execPath, ['-e', program], { stdio: 'inherit' });
  await new Promise((resolve) => child.once('exit', resolve));
  t.regex(readFileSync(join(place, 'LOCK'), 'utf8'), new RegExp(`"pid":${child.pid}`));
  const next = lockOf(t, place, KERNEL_ONLY);
  if (process.platform === 'linux') t.is(await next.take(), null, 'without waiting for a sign of life');
  await next.release();
});

onLinux(
  'a worker thread keeps the store while it lives, even without a heartbeat, and loses it when it dies',
  async (t) => {
    const place = directoryFor(t);
    const program = takeAnd(
      place,
      `require('node:worker_threads').parentPort.on('message', () => {}).postMessage('locked')`,
    );
    const worker = new Worker(program, { eval: true });
    await once(worker, 'message');
    t.regex((await lockOf(t, place, QUICK).take()) ?? '', new RegExp(`^process ${process.pid} `));
    await worker.terminate();
    const next = lockOf(t, place, KERNEL_ONLY);
    await until('the lock', async () => (await next.take()) === null, 30_000);
  },
);

onLinux('a zombie loses the store', async (t) => {
  const place = directoryFor(t);
  const program = takeAnd(place, `process.kill(process.pid, 'SIGKILL')`);
  // The shell becomes `sleep`, which never waits for its child.
  const parent = spawn('sh', ['-c', '"$0" -e "$1" & exec sleep 600', process.execPath, program]);
  t.teardown(() => parent.kill());
  await until('the zombie', () => {
    const pid = /"pid":(\d+)/.exec(readFileSync(join(place, 'LOCK'), 'utf8'))?.[1] ?? '';
    return readFileSync(`/proc/${pid}/stat`, 'latin1').includes(') Z ');
  });
  t.is(await lockOf(t, place, KERNEL_ONLY).take(), null);
});

onLinux('a lock of release 0.10.0, which names no thread, lasts as long as its process', async (t) => {
  const place = directoryFor(t);
  const file = join(place, 'LOCK');
  await lockOf(t, place).take();
  const released = { ...(JSON.parse(readFileSync(file, 'utf8')) as object), thread: undefined };
  writeFileSync(file, JSON.stringify(released));
  t.not(await lockOf(t, place, QUICK).take(), null);
  writeFileSync(file, JSON.stringify({ ...released, began: '1' }));
  t.is(await lockOf(t, place, KERNEL_ONLY).take(), null, 'an earlier process had the same id');
});

test('a holder that the kernel hides is judged by its heartbeat', async (t) => {
  const place = directoryFor(t);
  const hiding = { ...elsewhere('here'), isRunning: () => null };
  const holder = lockOf(t, place, QUICK, hiding);
  await holder.take();
  const freeze = keepAlive(holder);
  t.not(await lockOf(t, place, { ...QUICK, silentMs: 60_000 }, hiding).take(), null);
  await freeze();
  t.is(await lockOf(t, place, QUICK, hiding).take(), null);
});

test('a program in another container keeps the store while its lock counter advances', async (t) => {
  const place = directoryFor(t);
  const there = lockOf(t, place, QUICK, elsewhere('there'));
  const here = lockOf(t, place, QUICK, elsewhere('here'));
  t.is(await there.take(), null);
  const freeze = keepAlive(there);
  // It gives up at the first sign of life, however late that comes.
  const patient = lockOf(t, place, { ...QUICK, silentMs: 60_000 }, elsewhere('here'));
  t.not(await patient.take(), null);
  await freeze();
  t.is(await here.take(), null, 'it is gone');
  t.not(await there.beat(), null, 'it was only frozen, and hears that it has lost the store');
  await there.release();
  t.is(await here.beat(), null);
});

test('a closed client stops watching the holder of the lock, and leaves the lock alone', async (t) => {
  const place = directoryFor(t);
  await lockOf(t, place, QUICK, elsewhere('gone')).take();
  const before = readFileSync(join(place, 'LOCK'), 'utf8');
  const use = new StoreLockHolder(new StoreLock(place, KERNEL_ONLY), () => undefined);
  void use.start();
  await delay(100);
  // A client that went on watching would not return for an hour.
  await use.close();
  t.is(readFileSync(join(place, 'LOCK'), 'utf8'), before, 'it is not known to be gone');
});

test('of several programs that find a store abandoned, one gets it', async (t) => {
  const place = directoryFor(t);
  await lockOf(t, place, QUICK, elsewhere('gone')).take();
  const heirs = ['a', 'b', 'c', 'd'].map((name) => lockOf(t, place, QUICK, elsewhere(name)));
  const found = await Promise.all(heirs.map((lock) => lock.take()));
  const winners = heirs.filter((_, at) => found[at] === null);
  const after = await Promise.all(winners.map((lock) => lock.beat()));
  t.is(after.filter((other) => other === null).length, 1);
});

test('a half-written or foreign lock file does not lock the store for ever', async (t) => {
  for (const text of ['', '{"id":"', '[1,2]', 'null', '{"pid":1}']) {
    const place = directoryFor(t);
    writeFileSync(join(place, 'LOCK'), text);
    const lock = lockOf(t, place, QUICK);
    t.is(await lock.take(), null, text);
    await lock.release();
  }
});
