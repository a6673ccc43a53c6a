import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { setEnvironmentData } from 'node:worker_threads';
import test, { type ExecutionContext } from 'ava';
import { Ledger } from '#audit/ledger.js';
import { TILE_WIDTH } from '#audit/tiles.js';
import { encode } from '#base/cbor.js';
import { NodeHistory } from '#node/runtime/backends/node-history.js';
import { sealBundle } from '#node/store/ledger/full-bundle.js';
import { bundleKey } from '#node/store/ledger/values.js';
import type { StepAside } from '#rpc/fair-queue.js';
import { MemoryLedgerStore } from '../../../support/audit/memory-ledger-store.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';

/** A history whose thread has yet to read 5,000 records. */
function historyWithBacklog(t: ExecutionContext): NodeHistory {
  const ledger = Ledger.restore(null, new MemoryLedgerStore());
  const leaf = encode({ type: 'labRecord' });
  for (let count = 0; count < 5_000; count += 1) ledger.append(leaf);
  const bundle = Array.from({ length: TILE_WIDTH }, () => leaf);
  const history = new NodeHistory({
    directory: directoryFor(t),
    ledger: () => ledger,
    store: { storedBundle: (index) => sealBundle(bundleKey(index), bundle, false) },
    onGrowth: () => () => undefined,
    logger: { notify: ({ message }) => t.fail(message) },
  });
  t.teardown(() => history.close());
  return history;
}

test('an index that is too far behind to answer says so, until it has caught up', async (t) => {
  const history = historyWithBacklog(t);
  t.is(history.backlog, 5_000);
  t.regex(JSON.stringify(history.warnings), /"HISTORY_REBUILDING: .* 0 of 5000 records are read/);
  await until('the index', () => history.backlog === 0);
  t.deepEqual(history.warnings, []);
});

test('each kind of search steps aside while it waits for the index', async (t) => {
  const history = historyWithBacklog(t);
  const stepped = new Error('stepped aside');
  const stepAside: StepAside = () => Promise.reject(stepped);
  const period = { from: 0n, to: 1n };
  const searches = [
    history.records({ filter: {}, start: 0, end: null, limit: 1, newest: false }, { stepAside }),
    history.audits({ device: 'd', period, from: 0, failed: false, limit: 1 }, { stepAside }),
    history.trend({ of: { device: 'd' }, period, step: 1n, start: 0, end: 1 }, { stepAside }),
  ];
  await Promise.all(searches.map((search: Promise<unknown>) => t.throwsAsync(search, { is: stepped })));
});

test('a history thread that hangs is a finding, and its queries go to another node, until it works again', async (t) => {
  const isHung = new Int32Array(new SharedArrayBuffer(4));
  setEnvironmentData('isHung', isHung);
  const workerFile = pathToFileURL(join(directoryFor(t), 'hanging-worker.mjs'));
  const real = new URL('../../../../src/node/runtime/backends/history-worker.js', import.meta.url);
  writeFileSync(
    workerFile,
    `import { getEnvironmentData, parentPort } from 'node:worker_threads';
     parentPort.on('message', () => Atomics.wait(getEnvironmentData('isHung'), 0, 1));
     await import('${real.href}');`,
  );
  const ledger = Ledger.restore(null, new MemoryLedgerStore());
  ledger.append(encode({ type: 'labRecord' }));
  const told: string[] = [];
  const history = new NodeHistory({
    directory: directoryFor(t),
    ledger: () => ledger,
    store: { storedBundle: () => Promise.resolve(null) },
    onGrowth: () => () => undefined,
    logger: { notify: ({ severity, code }) => told.push(`${severity} ${code}`) },
    workerFile,
  });
  t.teardown(() => history.close());
  const query = (): Promise<string> =>
    history.clocks({ start: 0, end: 1 }).then(
      () => 'answered',
      (error: Error) => error.message,
    );
  await until('the first answer', async () => (await query()) === 'answered');
  for (let check = 0; check < 10; check++) {
    history.check();
    t.is(await query(), 'answered');
  }
  told.length = 0;

  Atomics.store(isHung, 0, 1);
  const waiting = query();
  await until('the alarm', () => {
    history.check();
    return told.length > 0;
  });
  for (const answer of [await waiting, await query()]) t.regex(answer, /has not answered/);
  Atomics.store(isHung, 0, 0);
  Atomics.notify(isHung, 0);
  await until('an answer again', async () => (await query()) === 'answered');
  t.deepEqual(told, ['alarm HISTORY_STALLED', 'info HISTORY_STALLED']);
});

test('an index that cannot be written is a warning', async (t) => {
  const file = join(directoryFor(t), 'a file');
  writeFileSync(file, '');
  const ledger = Ledger.restore(null, new MemoryLedgerStore());
  ledger.append(encode({ type: 'labRecord' }));
  const codes: string[] = [];
  const history = new NodeHistory({
    directory: join(file, 'history'),
    ledger: () => ledger,
    store: { storedBundle: () => Promise.resolve(null) },
    onGrowth: () => () => undefined,
    logger: { notify: ({ code }) => codes.push(code) },
  });
  t.teardown(() => history.close());
  await until('the warning', () => codes.length > 0);
  t.deepEqual(codes, ['HISTORY_FAILED']);
});
