/** The lock of a store, with programs that crash, freeze, and run in other containers. */

import { spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { StoreLockHolder } from '#sdk/store/store-lock-holder.js';
import { StoreLock } from '#sdk/store/store-lock.js';
import { directoryFor } from '../../support/directory-for.js';

const QUICK = { beatMs: 40, silentMs: 400 };
/** Another container, or another machine: its process ids mean nothing here. */
const elsewhere = (name: string) => ({ name, began: () => '1' });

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
  t.regex((await second.take()) ?? '', /^process \d+ on ./);
  t.is(await first.beat(), null);
  await second.release();
  t.is(await first.beat(), null, 'only its holder can release it');
  await first.release();
  t.is(await second.take(), null);
  await second.release();
});

test('after a crash the next program has the store at once', async (t) => {
  const place = directoryFor(t);
  const module = new URL('../../../src/sdk/store/store-lock.js', import.meta.url).href;
  const program = `const { StoreLock } = await import(${JSON.stringify(module)});
    await new StoreLock(${JSON.stringify(place)}).take(); process.kill(process.pid, 'SIGKILL');`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', program], { stdio: 'inherit' });
  await new Promise((resolve) => child.once('exit', resolve));
  t.regex(readFileSync(join(place, 'LOCK'), 'utf8'), new RegExp(`"pid":${child.pid}`));
  const next = lockOf(t, place, { ...QUICK, silentMs: 600_000 });
  if (process.platform === 'linux') t.is(await next.take(), null, 'without waiting for a sign of life');
  await next.release();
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
  const use = new StoreLockHolder(new StoreLock(place, { ...QUICK, silentMs: 3_600_000 }), () => undefined);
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
