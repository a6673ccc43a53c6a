/** Tests that the SDK follows the conventions of a Node library, such as working with `Date`, `once`, `JSON.stringify` and `asyncDispose`. */

import { once, type EventEmitter } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import test from 'ava';
import { parseUtc } from '#base/time/utc-label.js';
import { builtinLeapTable, connect, dateOf, formatUtcOf, requestEnrolment } from '#sdk/index.js';
import { Listeners } from '#sdk/listeners.js';
import { directoryFor } from '../../support/directory-for.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

test('dateOf gives UTC, and stands still during a leap second', (t) => {
  for (const [label, taiMinusUtc, date] of [
    ['2016-12-31T23:59:59.123999999Z', 36, '2016-12-31T23:59:59.123Z'],
    ['2016-12-31T23:59:60.5Z', 36, '2016-12-31T23:59:59.999Z'],
    ['2017-01-01T00:00:00Z', 37, '2017-01-01T00:00:00.000Z'],
  ] as const) {
    const best = parseUtc(label, builtinLeapTable) ?? t.fail();
    for (const time of [best, { best, taiMinusUtc }]) t.is(dateOf(time).toISOString(), date);
  }
  const best = parseUtc('2020-01-01T12:00:01Z', builtinLeapTable) ?? t.fail();
  t.is(
    dateOf({ best, taiMinusUtc: 38 }).toISOString(),
    '2020-01-01T12:00:00.000Z',
    'the nodes know a further leap second',
  );
});

test('a time that is not known yet, or is no time, is refused with the cause', (t) => {
  for (const convert of [dateOf, formatUtcOf]) {
    t.throws(() => convert({ state: 'unsynchronised', reason: 'no node has answered' }), {
      code: 'TIME_UNKNOWN',
      message: /no node has answered/,
    });
    for (const wrong of [undefined, 5, {}])
      t.throws(() => convert(wrong as never), { message: /client\.now\(\)/ });
  }
});

test.serial(
  'a client works with once, JSON.stringify and asyncDispose, and warns only of unknown names',
  async (t) => {
    const { options } = await startCluster(t);
    const warnings: string[] = [];
    const warned = ({ message }: Error): void => void warnings.push(/"(.*)"/.exec(message)?.[1] ?? message);
    // Node's own listener would print the warnings, which look like a fault in a run that passes.
    const printers = process.listeners('warning');
    process.removeAllListeners('warning').on('warning', warned);
    t.teardown(() => {
      process.off('warning', warned);
      for (const printer of printers) process.on('warning', printer);
    });
    const mistyped = { ...options, recordTokens: true };
    const client = connect(mistyped).on('certficate' as never, () => undefined);
    t.teardown(() => client.close());
    let calls = 0;
    client.once('state', () => calls++);
    await setImmediate();
    t.deepEqual(warnings, ['recordTokens', 'certficate']);

    const { until } = await client.permitted(60_000);
    t.like(JSON.parse(JSON.stringify(client.state())), {
      interlock: { permission: { until: String(until) } },
    });
    t.like(structuredClone(client.state()), { interlock: { permission: { until } } });
    const time = client.now();
    if (time.state === 'unsynchronised') throw new Error(time.reason);
    t.like(JSON.parse(JSON.stringify({ time })), {
      time: { best: String(time.best), taiMinusUtc: time.taiMinusUtc },
    });
    t.deepEqual(structuredClone(time), { ...time });
    const changed = once(client as unknown as EventEmitter, 'state');
    await client[Symbol.asyncDispose]();
    t.like(await changed, [{ interlock: { code: 'CLIENT_CLOSED' } }]);
    t.is(calls, 1);
  },
);

test('notices that follow a once wait for the next listener, in their order', async (t) => {
  const listeners = new Listeners();
  const delivered: number[] = [];
  listeners.add('notice', () => undefined, 'once');
  for (const number of [1, 2, 3, 2])
    listeners.whenNoticeIsHeard(number, () => {
      delivered.push(number);
      listeners.emit('notice', { number } as never);
    });
  t.deepEqual(delivered, [1]);
  listeners.add('notice', () => undefined);
  await setImmediate();
  t.deepEqual(delivered, [1, 2, 3]);
});

test('no new key is encrypted with a passphrase that was read in the wrong encoding', (t) => {
  t.throws(
    () => requestEnrolment({ directory: directoryFor(t), name: 'tsa-1', passphrase: '\ufffd\ufffd' }),
    { message: /UTF-8/ },
  );
});
