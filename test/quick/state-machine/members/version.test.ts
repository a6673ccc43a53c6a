/** Tests how the state machine version is raised, and how a release behaves that does not know the version in force. */

import test from 'ava';
import { StateMachineError } from '#state-machine/errors.js';
import { OLDEST_VERSION, SUPPORTED_VERSION } from '#state-machine/state.js';
import { decode, type CborMap } from '#base/cbor.js';
import { hex } from '../../../support/evidence/random.js';
import {
  Cluster,
  bornAt,
  detailOf,
  memberOf,
  runOf,
  typesOf,
} from '../../../support/state-machine/cluster.js';

const NEXT = OLDEST_VERSION + 1;
const started = (cluster: Cluster, node: string, supports: number) =>
  cluster.propose(node, { kind: 'nodeStarted', run: runOf(node), version: '0.9', supports });

test('raising waits for the last member, names who is behind with which program, and takes effect at once', (t) => {
  const cluster = bornAt(OLDEST_VERSION);
  const raise = (signer = 'ada') => cluster.order(signer, { command: 'raiseVersion', version: NEXT });
  started(cluster, 'n1', NEXT);
  started(cluster, 'w1', NEXT - 1);
  const refused = raise();
  t.is(refused.reason, 'VERSION_NOT_ALLOWED');
  t.is(
    detailOf(refused),
    `version ${NEXT} is not supported yet by n2 (never started), w1 (program 0.9, up to ${NEXT - 1}); start the newer program there first`,
  );
  started(cluster, 'n2', NEXT);
  started(cluster, 'w1', NEXT);
  cluster.order('ada', { command: 'addNode', member: memberOf('n3', 'nagoya') });
  t.is(raise().reason, 'VERSION_NOT_ALLOWED');
  started(cluster, 'n3', NEXT);
  t.is(raise('olga').reason, 'ROLE_NOT_ALLOWED');
  const before = cluster.leaves.map(hex);
  t.deepEqual(typesOf(raise()), ['versionRaised']);
  t.is(cluster.stateMachine.stateMachineVersion(), NEXT);
  t.is(raise().reason, 'VERSION_NOT_ALLOWED');
  cluster.restart();
  t.is(cluster.stateMachine.stateMachineVersion(), NEXT);
  t.deepEqual(cluster.leaves.slice(0, before.length).map(hex), before);
});

test('a program that is too old for what the cluster has raised stops with the reason, and changes nothing', (t) => {
  const cluster = new Cluster();
  const next = SUPPORTED_VERSION + 1;
  for (let version = NEXT; version < next; version++) {
    for (const node of ['n1', 'n2', 'w1']) started(cluster, node, next);
    cluster.order('ada', { command: 'raiseVersion', version });
  }
  const before = hex(cluster.stateMachine.snapshot());
  const error = t.throws(() => cluster.order('ada', { command: 'raiseVersion', version: next }), {
    instanceOf: StateMachineError,
  });
  t.is(error.code, 'STATE_NEWER');
  t.regex(
    error.message,
    new RegExp(`version ${next}, which this program does not know; run the newer program`),
  );
  t.is(hex(cluster.stateMachine.snapshot()), before);
});

test('a cluster starts at the version in its genesis and records it, unless the program does not know that version', (t) => {
  const born = bornAt(SUPPORTED_VERSION);
  t.is(born.stateMachine.stateMachineVersion(), SUPPORTED_VERSION);
  t.is((decode(born.leaves[0] as Uint8Array) as CborMap).get('stateMachineVersion'), SUPPORTED_VERSION);
  born.restart();
  t.is(born.stateMachine.stateMachineVersion(), SUPPORTED_VERSION);
  const refusal = (stateMachineVersion: number) =>
    t.throws(() => bornAt(stateMachineVersion), { instanceOf: StateMachineError });
  t.is(refusal(SUPPORTED_VERSION + 1).code, 'STATE_NEWER');
  t.is(refusal(OLDEST_VERSION - 1).code, 'STATE_OLDER');
  t.regex(refusal(1).message, /state machine version 1.*run the program that it ran before/);
});
