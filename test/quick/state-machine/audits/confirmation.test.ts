/** Tests the evidence that the measuring node's own clock was right, which audit certificates state and the state machine checks. */

import test from 'ava';
import type { Audit } from '#state-machine/model.js';
import { durNs } from '#base/time/types.js';
import { decodeStatement } from '#evidence/certificate/statement.js';
import type { Cluster } from '../../../support/state-machine/cluster.js';
import { MS, factsOf, keyOf } from '../../../support/state-machine/cluster.js';
import { comparison, confirmByPeers } from '../../../support/state-machine/confirmation-story.js';
import { raised } from '../../../support/state-machine/people-story.js';

/** The statement that apply has accepted as the certificate. */
function stated(cluster: Cluster, device: string, sequence: number) {
  const der = cluster.audit(device, sequence).certificate;
  return der === null ? null : decodeStatement(der.subarray(0, -32)).confirmation;
}

test('the certificate says how the measurement was confirmed and what nodes and monitors said of the clock', (t) => {
  const cluster = raised();
  const device = cluster.device('tsa1');
  cluster.measure('n1', { ...factsOf(device, 'tsa1', 1, 0n), anomaly: 'none' });
  t.true(cluster.confirm(cluster.audit(device, 1)).accepted);
  cluster.measure('n1', { ...factsOf(device, 'tsa1', 2, 0n), peers: 'unknown', anomaly: 'suspected' });
  t.true(confirmByPeers(cluster, device, 2).accepted);
  // Another process may sign, because the confirmation is replicated state.
  cluster.restart();
  for (const sequence of [1, 2]) t.true(cluster.issue(cluster.audit(device, sequence)).accepted);
  t.deepEqual(stated(cluster, device, 1), { by: 'reference', peers: 'agree', anomaly: 'none' });
  t.deepEqual(stated(cluster, device, 2), { by: 'peers', peers: 'unknown', anomaly: 'suspected' });
});

test('a certificate that claims another confirmation than the committed one is refused', (t) => {
  const cluster = raised();
  const device = cluster.device('tsa1');
  cluster.measure('n1', { ...factsOf(device, 'tsa1', 1, 0n), peers: 'unknown', anomaly: 'suspected' });
  confirmByPeers(cluster, device, 1);
  const audit = cluster.audit(device, 1);
  const claims: [string, Audit][] = [
    ['by the reference', { ...audit, confirmedBy: 'reference' }],
    ['borne out by the nodes', { ...audit, facts: { ...audit.facts, peers: 'agree' } }],
    ['nothing against the reference', { ...audit, facts: { ...audit.facts, anomaly: 'none' } }],
    ['silent about it', { ...audit, confirmedBy: null }],
  ];
  for (const [what, claimed] of claims) {
    const der = cluster.certificate(claimed, keyOf('n1'));
    t.is(
      cluster.propose('n1', { kind: 'issue', device, sequence: 1, der }).reason,
      'CERTIFICATE_WRONG',
      what,
    );
  }
  t.true(cluster.issue(audit).accepted);
});

test('no measurement passes on a reference that its monitors have found wrong', (t) => {
  const cluster = raised();
  const device = cluster.device('tsa1');
  cluster.measure('n1', { ...factsOf(device, 'tsa1', 1, 0n), anomaly: 'confirmed' });
  t.like(cluster.audit(device, 1).judgement, { verdict: 'inconclusive', reason: 'CLOCK_QUARANTINED' });
});

test('at version 5, a comparison with the reference is judged by the clock’s bound, not by the uncertainty of that sample', (t) => {
  const cluster = raised(5);
  const levelOf = (halfWidth: bigint | undefined, role: 'reference' | 'monitor' = 'reference') => {
    const said = halfWidth === undefined ? undefined : durNs(halfWidth);
    const [record] = cluster.propose('n1', { ...comparison, role, halfWidth: said }).records;
    return record?.get('level');
  };
  t.is(levelOf(undefined), 'alarm', 'offset ± uncertainty is all that is known');
  t.is(levelOf(4n * MS), 'ok');
  t.is(levelOf(11n * MS), 'alarm');
  t.is(levelOf(51n * MS), 'stop');
  t.is(levelOf(4n * MS, 'monitor'), 'alarm', 'what a monitor says is its own');
});
