/** Tests how the laboratory retries its calls to nodes, and the helper with which tests wait for a cluster. */

import { readFileSync } from 'node:fs';
import test from 'ava';
import { retry } from '#lab/retry.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { until } from '../../support/cluster/until.js';

/** A call that runs each of the failures once, and then succeeds. */
const failingWith =
  (...failures: (() => unknown)[]) =>
  async (): Promise<boolean> => {
    await failures.shift()?.();
    return true;
  };
const rejection = (error: Error) => (): Promise<never> => Promise.reject(error);
const timedOut = new RpcError('DEADLINE_EXCEEDED');

test('the laboratory repeats a call that timed out, but not one that was refused', async (t) => {
  t.true(await retry(failingWith(rejection(timedOut)), () => true));
  for (const error of [new RpcError('COMMAND_REFUSED'), new Error('a bug')])
    await t.throwsAsync(
      retry(failingWith(rejection(error)), () => true),
      { is: error },
    );
});

test('the laboratory gives up a call when its nodes have ended, or after a time limit', async (t) => {
  await t.throwsAsync(
    retry(failingWith(rejection(timedOut)), () => false),
    { is: timedOut },
  );
  await t.throwsAsync(
    retry(rejection(timedOut), () => true, 0),
    { is: timedOut },
  );
});

test('a test waits on after a failed call, command, request or reading of a file', async (t) => {
  const check = failingWith(
    rejection(timedOut),
    rejection(new Error('taactl ended with 3')),
    () => JSON.parse(''),
    rejection(new TypeError('fetch failed', { cause: new Error('ECONNREFUSED') })),
    () => readFileSync(`${import.meta.filename}.absent`),
  );
  await t.notThrowsAsync(until('the sixth check', check));
});

test('a bug in the check or a failed assertion ends the wait at once', async (t) => {
  for (const error of [
    new TypeError('x'),
    new RangeError('x'),
    new ReferenceError('x'),
    new SyntaxError('x'),
  ])
    await t.throwsAsync(until('nothing', failingWith(rejection(error))), { is: error });
  let outcome = 'not ended';
  const attempt = await t.try(async (inner) => {
    const ended = until(
      'nothing',
      failingWith(() => inner.fail()),
    );
    outcome = await ended.then(
      () => 'repeated',
      () => 'thrown',
    );
  });
  attempt.discard();
  t.is(outcome, 'thrown');
});

test('a wait in vain reports the last error', async (t) => {
  const error = await t.throwsAsync(until('a leader', rejection(timedOut), 0));
  t.regex(error.message, /^waited in vain for a leader; the last error was: DEADLINE_EXCEEDED/);
  t.is(error.cause, timedOut);
});
