/** Tests the guard against orders that would remove the last member that holds all old records of the log. */

import test from 'ava';
import type { Connection } from '#operations/cluster-client/connection.js';
import { requireHistoryKept } from '#operations/operator/orders/membership-checks.js';
import { RpcError } from '#platform/wire/rpc-error.js';

/** What a member says, or with `unasked` what only the leader says. An old program knows no `history`. */
type Member =
  | 'complete'
  | 'fetching'
  | 'down'
  | 'old'
  | 'old, catching up'
  | 'unasked, never connected'
  | 'unasked complete'
  | 'unasked fetching';

/** The first member that is not down leads. */
function removeFirst(members: readonly Member[], warn?: (text: string) => void): Promise<void> {
  const leader = members.findIndex((member) => member !== 'down' && !member.startsWith('unasked'));
  const answers = members.flatMap((member, at) => {
    const node = `n${at}`;
    if (member.startsWith('unasked')) return [];
    if (member === 'down') return { node, error: new RpcError('UNREACHABLE') };
    const nodes = members.map((other, i) => ({
      node: `n${i}`,
      inForce: other !== 'unasked, never connected',
      incarnation: new Uint8Array(0),
      history: at === leader || at === i ? (/complete|fetching/.exec(other)?.[0] ?? '') : '',
    }));
    const role = at === leader ? 'leader' : 'follower';
    const impairments = member === 'old, catching up' ? ['CATCHING_UP'] : [];
    return { node, value: { node, role, term: '1', leader: `n${leader}`, logSize: '9', nodes, impairments } };
  });
  const connection = { callAll: () => Promise.resolve(answers) } as unknown as Connection;
  return requireHistoryKept(connection, { command: 'removeNode', node: 'n0', reason: 'closes' }, warn);
}

for (const members of [
  ['complete', 'fetching', 'fetching'],
  ['down', 'fetching', 'fetching'],
  ['complete', 'fetching', 'down'],
  ['complete', 'unasked fetching', 'unasked fetching'],
  ['old', 'old, catching up', 'down'],
] as const)
  test(`the first of these members is not removed: ${members.join('; ')}`, async (t) => {
    await t.throwsAsync(removeFirst(members), {
      code: 'LAST_COMPLETE_COPY',
      message: /missing at n1.* but n0 .*not even a new one.*new TAA/,
    });
  });

for (const members of [
  ['complete', 'complete', 'fetching'],
  ['complete', 'fetching', 'unasked complete'],
  ['fetching', 'fetching', 'down'],
  ['down', 'complete', 'complete'],
  ['unasked, never connected', 'fetching', 'fetching'],
  ['old', 'old', 'old, catching up'],
] as const)
  test(`the first of these members may be removed: ${members.join('; ')}`, async (t) => {
    await t.notThrowsAsync(removeFirst(members));
  });

test('whoever abandons the history is told first what will never work again', async (t) => {
  const warnings: string[] = [];
  await removeFirst(['down', 'fetching', 'fetching'], (text) => warnings.push(text));
  t.regex(warnings.join(), /no token can be checked, not even a new one.*for ever.*new TAA/);
});
