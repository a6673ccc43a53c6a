import test from 'ava';
import { presentEndpoints } from '../../../cmd/taactl/cli/endpoints.js';
import type { Connection } from '#operations/cluster-client/connection.js';

/** A node's answer, in which every member announces the port 2. */
const view = (node: string, logSize: number, leader: string, members: string) => ({
  value: {
    node,
    logSize,
    leader,
    nodes: members.split(' ').map((name) => ({ node: name, administration: `${name}:2` })),
  },
});

for (const [title, answers, expected] of [
  [
    'the newest view replaces a member, although a stale node answers first',
    [view('a', 5, 'a', 'a b c'), view('b', 9, 'b', 'b c d')],
    'b:1 c:2 d:2',
  ],
  ['a node without a leader removes no endpoint', [view('a', 5, '', 'a b')], 'a:1 b:2 c:1'],
  [
    'a subscriber, who sees no members, keeps its endpoints',
    [{ value: { node: 'a', leader: '', nodes: [] } }],
    'a:1 b:1 c:1',
  ],
  ['no endpoints are present while no node answers', [], undefined],
] as const)
  test(title, async (t) => {
    const nodes = ['a', 'b', 'c'].map((node) => ({ endpoint: { node, address: `${node}:1` } }));
    const connection = { nodes, callAll: () => Promise.resolve(answers) } as unknown as Connection;
    t.is<string | undefined, string | undefined>(
      (await presentEndpoints(connection, []))?.map(({ address }) => address).join(' '),
      expected,
    );
  });
