import test from 'ava';
import { retrying, THROUGH_RESTART } from '#operations/cluster-client/retry.js';
import { RpcError } from '#platform/wire/rpc-error.js';

const rule = { ...THROUGH_RESTART, pauseMs: () => 0 };

/** How often a call is made that fails so many times with this error, and how the call ends. */
async function attemptsOf(error: Error, failures: number): Promise<[number, unknown]> {
  let calls = 0;
  const call = () => (++calls > failures ? Promise.resolve('answer') : Promise.reject(error));
  const outcome = await retrying(rule, call).catch((thrown: unknown) => thrown);
  return [calls, outcome];
}

test('a call that fails for a passing reason is repeated, but not for ever', async (t) => {
  const error = new RpcError('UNREACHABLE');
  t.deepEqual(await attemptsOf(error, 3), [4, 'answer']);
  t.deepEqual(await attemptsOf(error, Infinity), [20, error]);
});

test('a refusal or a bug is not repeated', async (t) => {
  for (const error of [new RpcError('COMMAND_REFUSED'), new TypeError('a bug')])
    t.deepEqual(await attemptsOf(error, 3), [1, error]);
});
