/** Tests when the operator is warned that no checkpoints are being published, which keeps audits from completing, and which cause is named. */

import test from 'ava';
import { whyUnpublished, type VoterStatus } from '#node/core/health/publication-monitor.js';
import { S, SmallCluster, type SmallNode } from '../../../../support/node/core/small-cluster.js';

test('when all have signed but no clock has the time, the clocks are named as the cause', (t) => {
  const voter = (name: string, signed: boolean, serves: boolean | null): VoterStatus => ({
    name,
    signed,
    serves,
  });
  const why = (...voters: readonly VoterStatus[]): string =>
    whyUnpublished(voters).replace(/; "serves in.*wait/, '');
  t.is(
    whyUnpublished([voter('tokyo', true, false), voter('osaka', true, false), voter('nagoya', true, false)]),
    'the clocks of tokyo, osaka and nagoya cannot serve time yet, and two nodes must date a checkpoint; ' +
      '"serves in" of taactl clock status says how long to wait',
  );
  t.is(
    why(voter('tokyo', true, true), voter('osaka', true, false), voter('nagoya', false, false)),
    'the clocks of osaka and nagoya cannot serve time yet, and two nodes must date a checkpoint; nagoya did not sign either',
  );
  t.is(
    why(voter('tokyo', true, true), voter('osaka', true, false), voter('witness', true, null)),
    'the clock of osaka cannot serve time yet, and two nodes must date a checkpoint',
  );
  t.is(
    why(voter('tokyo', true, false), voter('osaka', false, false), voter('nagoya', false, false)),
    'osaka and nagoya did not sign; check that they run, and that their links, disks and log keys work',
  );
  t.regex(why(voter('tokyo', true, true), voter('osaka', true, true)), /a clock that is exact enough/);
});

test('while too few members sign a node says so, and who is missing, until they are back', (t) => {
  const cluster = new SmallCluster(8);
  cluster.append(20);
  cluster.run(5n * S);
  const leader = cluster.leader as SmallNode;
  const others = cluster.nodes.filter((node) => node !== leader);
  for (const { core } of others) core?.publication.stop();
  cluster.append(5, 1);
  cluster.run(19n * S);
  const isStalled = (): boolean => leader.core?.impairments().includes('NOT_PUBLISHED') === true;
  t.false(isStalled());
  cluster.until(isStalled, 4n * S, 'it is said');
  const told =
    leader.core
      ?.impairmentDetails()
      .map(({ detail }) => detail)
      .join() ?? '';
  for (const { id } of others) t.true(told.includes(id), told);
  for (const node of others) {
    cluster.kill(node);
    cluster.boot(node);
  }
  cluster.until(() => !isStalled(), 30n * S, 'the next one is published');
});

test('after all nodes restart without their reference, the clocks are named as the cause, not missing members', (t) => {
  const cluster = new SmallCluster(9);
  cluster.append(20);
  cluster.run(5n * S);
  for (const node of cluster.nodes) {
    node.host.reachable = false;
    cluster.kill(node);
  }
  for (const node of cluster.nodes) cluster.boot(node);
  cluster.append(5, 1);
  const told = (): string =>
    cluster.leader?.core
      ?.impairmentDetails()
      .map(({ detail }) => detail)
      .join() ?? '';
  cluster.until(() => told().includes('NOT_PUBLISHED'), 60n * S, 'it is said');
  t.regex(
    told(),
    /the clocks of \S+, \S+ and \S+ cannot serve time yet, and two nodes must date a checkpoint/,
  );
  t.notRegex(told(), /did not sign/);
  for (const node of cluster.nodes) node.host.reachable = true;
  cluster.until(() => !told().includes('NOT_PUBLISHED'), 120n * S, 'the next one is published');
});
