/** Tests that the verification of a log derives the same members from the records as the cluster has, and finds invalid membership changes. */

import test from 'ava';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { keyedCluster } from '../../../../support/state-machine/keyed-cluster.js';

const typeOf = (leaf: Uint8Array): unknown => (decode(leaf) as CborMap).get('type');

test('a membership order stays valid if its signer got a new key before it took effect', (t) => {
  const { fixture, genesis, cluster, order, newToken } = keyedCluster();
  order({ command: 'addNode', member: fixture.n4 });
  newToken();
  cluster.configure(['n1', 'n2', 'n3', 'n4']);
  const checks = new RecordChecks(genesis);
  t.deepEqual(
    cluster.leaves.flatMap((leaf, i) => checks.inspect(i, leaf) ?? []),
    [],
  );
  const size = cluster.leaves.length;
  t.deepEqual(checks.policyAt(size), cluster.stateMachine.checkpointPolicy(size));
});

test('the auditor finds a change of members that follows an unattested one', (t) => {
  const { fixture, genesis, cluster, order, attest } = keyedCluster();
  order({ command: 'addNode', member: fixture.n4 });
  cluster.configure(['n1', 'n2', 'n3', 'n4']);
  attest(['n1', 'n2', 'n3']);
  order({ command: 'addNode', member: fixture.n5 });
  cluster.configure(['n1', 'n2', 'n3', 'n4', 'n5']);
  const other = (leaf: Uint8Array) => encode(new Map(decode(leaf) as CborMap).set('type', 'nodeStopping'));
  const findingsWithout = (type: string): readonly string[] => {
    const checks = new RecordChecks(genesis);
    return cluster.leaves.flatMap(
      (leaf, i) => checks.inspect(i, typeOf(leaf) === type ? other(leaf) : leaf) ?? [],
    );
  };
  t.deepEqual(findingsWithout('none'), []);
  t.deepEqual(findingsWithout('membershipAttested'), [
    'members changed before their last change was attested',
  ]);
});
