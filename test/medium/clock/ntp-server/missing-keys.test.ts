/** Tests that a node which serves NTP reports the TSAs that take their time from other members, but have no NTP key for this node. */

import test, { type ExecutionContext } from 'ava';
import { DAY, durNs, taiNs } from '#base/time/types.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { MissingNtpKeys } from '#node/runtime/ntp/missing-keys.js';
import { Story } from '../../../support/reporting/compliance/story.js';
import { factsOf, keyOf, MS, sign, signedFacts } from '../../../support/state-machine/cluster.js';

/** The node n2 checks. Each TSA has a key of n1 alone, and is audited whenever `audit` is called. */
function scene(t: ExecutionContext, version?: number) {
  const story = new Story(version);
  const { cluster } = story;
  const board = new FindingBoard({ notify: () => undefined });
  const node = { impairments: [] as string[], hasIndex: true, recordsRead: 0 };
  const monitor = new MissingNtpKeys({
    name: 'n2',
    node: {
      stateMachine: cluster.stateMachine,
      get clusterTimeNow() {
        return taiNs(cluster.now);
      },
      impairments: () => node.impairments as never,
    },
    find: async (query) => {
      if (!node.hasIndex) throw new Error('the index is being built');
      const found = await (await story.look()).find(query);
      node.recordsRead += found.length;
      return found;
    },
    logger: board,
  });
  t.teardown(() => monitor.close());
  const addTsa = (name: string) => {
    const device = cluster.device(name);
    const giveKey = (of: string) =>
      cluster.propose(of, { kind: 'ntpKeyIssued', device, keyId: 7, identity: 'ada', fresh: true });
    giveKey('n1');
    return {
      device,
      giveKey,
      audit: () => {
        const request = (cluster.stateMachine.device(device)?.lastSequence ?? 0) + 1;
        const facts = signedFacts(factsOf(device, name, request, 0n), (bytes) => sign(keyOf(name), bytes));
        t.true(cluster.measure('n1', facts).accepted);
      },
      takeTime: (daysAgo: bigint) => {
        const last = taiNs(cluster.now - daysAgo * DAY);
        const summaries = [{ device, first: last, last, responses: 1, bound: durNs(MS) }];
        t.true(cluster.propose('n1', { kind: 'ntpServed', summaries }).accepted);
      },
    };
  };
  const noted = async (): Promise<readonly string[]> => {
    await monitor.check();
    return board.active('NTP_KEY_MISSING').map(({ about }) => about);
  };
  return { story, node, board, addTsa, noted };
}

test('a running TSA that took NTP lately is noted until it is given a key of this node', async (t) => {
  const { board, addTsa, noted } = scene(t);
  const tsa = addTsa('tsa');
  tsa.audit();
  t.deepEqual(await noted(), [], 'it has not used its key of the other node');
  tsa.takeTime(0n);
  t.deepEqual(await noted(), [tsa.device]);
  t.like(board.shown, [{ isNote: true }]);
  t.true(board.shown[0]?.message.includes(`taactl client ntp-keys ${tsa.device}`));
  tsa.giveKey('n2');
  t.deepEqual(await noted(), []);
});

test('no NTP key is missed for a TSA that is silent, stopped, or has taken no time for a week', async (t) => {
  const { story, addTsa, noted } = scene(t);
  const silent = addTsa('silent');
  const stopped = addTsa('stopped');
  const former = addTsa('former');
  const recent = addTsa('recent');
  silent.audit();
  story.passDays(10);
  for (const tsa of [stopped, former, recent]) tsa.audit();
  for (const tsa of [silent, stopped]) tsa.takeTime(1n);
  former.takeTime(7n);
  recent.takeTime(6n);
  // A node that was down records an old day late.
  recent.takeTime(9n);
  story.order({ command: 'stopClient', device: stopped.device, reason: 'a drill' });
  t.deepEqual(await noted(), [recent.device]);
});

test('the check of NTP keys reads each record once, and waits for an index and a current state', async (t) => {
  const { node, addTsa, noted } = scene(t);
  const tsa = addTsa('tsa');
  tsa.audit();
  tsa.takeTime(0n);
  node.impairments.push('CATCHING_UP');
  t.deepEqual(await noted(), []);
  node.impairments.length = 0;
  node.hasIndex = false;
  t.deepEqual(await noted(), []);
  node.hasIndex = true;
  t.deepEqual([await noted(), await noted()], [[tsa.device], [tsa.device]]);
  t.is(node.recordsRead, 1);
});

test('no NTP key is missed in a cluster whose state does not say who has one', async (t) => {
  const { addTsa, noted } = scene(t, 8);
  const tsa = addTsa('tsa');
  tsa.giveKey('n2');
  tsa.audit();
  tsa.takeTime(0n);
  t.deepEqual(await noted(), []);
});
