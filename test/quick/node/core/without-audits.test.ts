/**
 * Tests, in a simulated cluster, that a node which cannot audit, such as a witness, tells its clients so. If the node merely refused their
 * audits, the clients would never switch to another node.
 */

import test from 'ava';
import type { SessionResponse } from '#platform/wire/messages.js';
import { CLUSTER, clientKey, makeGenesis, registrationOf } from '../../../support/simulation/genesis.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';
import { tsaOf } from '../../../support/node/core/small-tsa.js';

test('a witness sends its clients elsewhere', (t) => {
  const born = makeGenesis(3, 'reference', 5);
  const members = born.members.map((member) =>
    member.id === 'n3' ? { ...member, kind: 'witness' as const } : member,
  );
  const cluster = new SmallCluster(71, {}, { ...born, members });
  const { core, clock } = cluster.node('n3');
  const { command, device } = registrationOf('tsa');
  cluster.until(
    () => cluster.leader !== undefined && clock?.state === 'synchronised',
    90n * S,
    'it has time',
  );
  cluster.leader?.core?.submitSigned(command, () => undefined);
  cluster.until(() => core?.stateMachine.device(device) !== undefined, 10n * S, 'the registration');

  const told: SessionResponse[] = [];
  const identity = `taa://${CLUSTER}/client/tsa`;
  const caller = { identity, spki: clientKey('tsa'), address: '' };
  const peer = core?.openSession(
    caller,
    (message) => told.push(message) > 0,
    () => undefined,
  );
  peer?.receive({ kind: 'hello', session: new Uint8Array(16), software: '', stopReport: { stop: null } });
  cluster.until(() => told.length === 1, 10n * S, 'a session');
  peer?.receive({ kind: 'timeQuery', nonce: new Uint8Array(16) });
  peer?.receive({ kind: 'auditRequest', request: 1 });
  const [, time, outcome] = told;
  t.true(time?.kind === 'time' && time.uncertified);
  t.true(outcome?.kind === 'outcome' && outcome.reason === 'NOT_A_MEMBER');
  t.true(cluster.leader?.core?.canCertify());
});

test('two nodes of three certify, and one without a majority only serves uncertified time', (t) => {
  const cluster = new SmallCluster(3);
  cluster.begin();
  const survivor = cluster.leader as SmallNode;
  const tsa = tsaOf(cluster, survivor);
  const [first, second] = cluster.nodes.filter((node) => node !== survivor) as [SmallNode, SmallNode];
  cluster.kill(first);
  tsa.start();
  cluster.until(() => tsa.certificates > 0, 90n * S, 'a certificate');
  const told: SessionResponse[] = [];
  const caller = { identity: `taa://${CLUSTER}/client/honest`, spki: clientKey('honest'), address: '' };
  const peer = survivor.core?.openSession(
    caller,
    (message) => told.push(message) > 0,
    () => undefined,
  );
  peer?.receive({ kind: 'hello', session: new Uint8Array(16), software: '', stopReport: { stop: null } });
  cluster.until(() => told.length > 0, 10n * S, 'a session');

  cluster.kill(second);
  const progress = () => [
    tsa.certificates,
    survivor.core?.stateMachine.devices()[0]?.lastSequence,
    survivor.head.size,
  ];
  const before = progress();
  // The leader has not noticed the loss yet, so it still takes a command.
  survivor.core?.nodeCommands.labAppend([Uint8Array.of(1)], () => undefined);
  cluster.run(10n * S);
  t.deepEqual(progress(), before);
  peer?.receive({ kind: 'timeQuery', nonce: new Uint8Array(16) });
  t.like(told.at(-1), { kind: 'time', uncertified: true });
});
