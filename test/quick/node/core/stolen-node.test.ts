/** Tests that the stolen keys of one node cannot harm the audits of a device that is connected to another node. */

import test from 'ava';
import { encodeCommand } from '#state-machine/commands/commands.js';
import type { CommandResult } from '#node/core/proposing/proposals.js';
import { durNs } from '#base/time/types.js';
import { S, SmallCluster, type SmallNode } from '../../../support/node/core/small-cluster.js';
import { device, tsaOf } from '../../../support/node/core/small-tsa.js';
import { isWhole } from '#state-machine/audits/summary.js';
import type { MeasurementFacts } from '#state-machine/model.js';

/** The state keeps the whole facts of an audit only until the audit has its outcome. */
function firstFactsAt(node: SmallNode, cluster: SmallCluster): MeasurementFacts {
  const first = () => node.core?.stateMachine.audit(device, 1);
  cluster.until(() => first() !== undefined, 10n * S, 'the device is measured');
  const audit = first();
  if (audit === undefined || !isWhole(audit)) throw new Error('the audit has its outcome already');
  return audit.facts;
}

test('the keys of one node cannot keep a device from being audited by the others', (t) => {
  const cluster = new SmallCluster(5);
  cluster.begin();
  const honest = cluster.node('n1');
  const stolen = cluster.node('n2');
  const tsa = tsaOf(cluster, honest);
  tsa.start();
  const facts = firstFactsAt(honest, cluster);
  const certified = (sequence: number): boolean =>
    honest.core?.stateMachine.audit(device, sequence)?.outcome?.kind === 'certified';
  cluster.until(() => certified(1), 10n * S, 'the device is certified');

  let result: CommandResult | null = null;
  stolen.core?.nodeCommands.measure(
    { ...facts, request: Number.MAX_SAFE_INTEGER },
    (said) => (result = said),
  );
  cluster.until(() => result !== null, 10n * S, 'the forged measurement is answered');
  t.like(result, { status: 'refused', reason: 'NOT_SIGNED_BY_DEVICE' });
  const next = (honest.core?.stateMachine.device(device)?.lastSequence ?? 0) + 1;
  cluster.until(() => certified(next), 10n * S, 'it is certified again');
  tsa.stop();
  t.deepEqual(cluster.fatal, []);
});

test('the keys of one node cannot make another one sign what it never measured', (t) => {
  const cluster = new SmallCluster(7);
  cluster.until(() => cluster.leader !== undefined, 10n * S, 'a leader');
  const honest = cluster.node('n1');
  const stolen = cluster.node('n2');
  const tsa = tsaOf(cluster, honest);
  tsa.start();
  const facts = firstFactsAt(honest, cluster);
  const last = (): number => honest.core?.stateMachine.device(device)?.lastSequence ?? 0;
  cluster.until(() => last() >= 2, 10n * S, 'the device is audited');
  tsa.stop();
  // In the name of the honest node, of its run and its clock, with another difference.
  const forged = { ...facts, request: facts.request + last(), taaLow: durNs(facts.taaLow + 1n) };
  const payload = encodeCommand('n1', new Uint8Array(16).fill(9), { kind: 'measure', facts: forged });
  stolen.core?.raft.propose([payload], () => undefined);
  const before = last();
  const refused = () => cluster.records('refused').at(-1);
  cluster.until(() => refused() !== undefined, 20n * S, 'the forged measurement is answered');
  t.is(refused()?.get('reason'), 'NOT_SIGNED_BY_NODE');
  t.is(last(), before);
  t.deepEqual(cluster.fatal, []);
});

test('a node that changes a record is put on record by the others, and stops when it sees their checkpoint', (t) => {
  const cluster = new SmallCluster(9);
  cluster.begin();
  const stolen = cluster.nodes.find((node) => node !== cluster.leader);
  const ledger = stolen?.core?.ledger;
  if (stolen === undefined || ledger === undefined) throw new Error('unreachable');
  const append = ledger.append.bind(ledger);
  ledger.append = (leaf) => append(leaf.with(-1, (leaf.at(-1) ?? 0) ^ 1));
  cluster.append(1);
  cluster.run(10n * S);
  const accused = cluster.records('forkEvidence').filter((record) => record.get('node') !== stolen.id);
  t.deepEqual(
    [...new Set(accused.map((record) => record.get('detail')))],
    [`${stolen.id} signed another tree`],
  );
  t.deepEqual(
    cluster.nodes.filter(({ core }) => core?.impairments().includes('LEDGER_DIVERGED')).map(({ id }) => id),
    [stolen.id],
  );
});
