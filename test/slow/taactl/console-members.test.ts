/** Tests that an open console follows changes of the cluster's members, with scripted nodes. ../cluster/members/following.test.ts uses real nodes. */

import test from 'ava';
import { RpcError } from '#platform/wire/rpc-error.js';
import { until } from '../../support/cluster/until.js';
import { openConsole } from '../../support/console/process.js';
import { twoNodes } from '../../support/taactl/two-nodes.js';

test('an open console asks a new member, drops a removed one, and falls back on its configured address', async (t) => {
  t.timeout(600_000);
  const { first, second, flags } = await twoNodes(t);
  const addresses = new URLSearchParams(flags[1]?.replace(',', '&'));
  const model = first.backend.admin.status();
  const setMembers = (...members: readonly string[]): void => {
    const nodes = members.flatMap((node) =>
      model.nodes.map((member) => ({ ...member, node, administration: addresses.get(node) ?? '' })),
    );
    for (const [node, { backend }] of Object.entries({ n1: first, n2: second }))
      backend.admin.status = () => {
        if (!members.includes(node)) throw new RpcError('UNREACHABLE');
        return { ...model, node, nodes };
      };
  };
  setMembers('n1');
  const shownMembers = await openConsole(t, flags.with(1, addresses.get('n1') ?? ''));
  for (const members of [['n1', 'n2'], ['n2'], ['n1']]) {
    setMembers(...members);
    await t.notThrowsAsync(
      until(`the console to ask ${members.join()}`, async () => (await shownMembers()) === members.join()),
    );
  }
});
