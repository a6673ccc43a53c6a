import test from 'ava';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { StateChecks } from '#node/runtime/findings/state-checks.js';
import type { NodeCore } from '#node/core/node.js';
import { doorsOf } from '../../../../support/node/core/served.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

test('the finding about a member ends once it is no member, but only at a node that knows the present members', (t) => {
  const cluster = new SmallCluster(52);
  cluster.begin();
  cluster.until(() => cluster.leader?.core?.impairments().length === 0, 60n * S, 'the leader is ready');
  const leader = cluster.leader as SmallNode;
  const core = leader.core as NodeCore;
  const board = new FindingBoard({ notify: () => undefined });
  for (const about of ['n2', 'replaced'])
    board.notify({ severity: 'alarm', code: 'MEMBER_SUSPECT', about, message: about });
  const suspectsAfterCheck = (node: NodeCore): readonly string[] => {
    const checks = new StateChecks(node, board, { note: null });
    checks.check();
    checks.close();
    return board.active('MEMBER_SUSPECT').map(({ about }) => about);
  };
  const behind = {
    stateMachine: core.stateMachine,
    options: core.options,
    impairments: () => ['CATCHING_UP'],
  };
  t.deepEqual(suspectsAfterCheck(behind as unknown as NodeCore), ['n2', 'replaced']);
  t.deepEqual(suspectsAfterCheck(core), ['n2']);
  t.like(doorsOf(leader, board).admin.status(), { impairments: [], warningSubjects: ['MEMBER_SUSPECT'] });
});
