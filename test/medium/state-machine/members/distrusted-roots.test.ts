/** Tests the order that distrusts a root CA, with real X.509 certificates under two roots. */

import test from 'ava';
import { statementCodec } from '#state-machine/audits/statements.js';
import type { Order } from '#state-machine/orders/index.js';
import { IssuersInLog } from '#operations/auditor/checks/issuers.js';
import { hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { parseCertificate } from '#base/x509.js';
import { ConcernLog } from '#reporting/history/concerns/concern-log.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { membershipOfGenesis } from '#evidence/members/membership.js';
import { rootKeyHash } from '#evidence/roots.js';
import { Cluster, deps, genesisOf, typesOf } from '../../../support/state-machine/cluster.js';
import { born, clusterId, genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import { MembersFixture } from '../../../support/evidence/membership-fixture.js';

const fixture = new MembersFixture();
const first = fixture.base;
const second = genesisFixture();
const { members } = first.genesis;

function clusterAt(stateMachineVersion: number): Cluster {
  const trustAnchors = [first.rootDer, second.rootDer];
  return new Cluster(
    { ...genesisOf(), members, trustAnchors, stateMachineVersion },
    {
      verifier: deps.verifier,
      statements: {
        ...statementCodec,
        memberFault: (member, genesis, time) =>
          statementCodec.memberFault(member, genesis, time, nodeVerifier),
      },
    },
  );
}

const distrust = (root: Uint8Array): Order => ({
  command: 'distrustRoot',
  key: rootKeyHash(root),
  reason: 'stolen',
});

const renewals = ({ authority }: typeof first): readonly Order[] =>
  members.map(({ id, issuingKey: spki }) => ({
    command: 'renewIssuer',
    node: id,
    certificate: authority.issue({
      identity: { clusterId, role: 'node', name: id },
      purpose: 'statement',
      spki,
      notBefore: born,
      notAfter: born + 86_400,
    }),
  }));

function renewed(): Cluster {
  const cluster = clusterAt(7);
  for (const order of renewals(second)) cluster.order('ada', order);
  return cluster;
}

test('a root is distrusted only when no issuing certificate needs it, and the last one never', (t) => {
  const cluster = clusterAt(7);
  for (const order of renewals(second)) {
    t.is(cluster.order('ada', distrust(first.rootDer)).reason, 'ROOT_NEEDED');
    t.true(cluster.order('ada', order).accepted);
  }
  t.is(cluster.order('olga', distrust(first.rootDer)).reason, 'ROLE_NOT_ALLOWED');
  t.is(cluster.order('ada', distrust(genesisFixture().rootDer)).reason, 'ROOT_UNKNOWN');
  t.deepEqual(typesOf(cluster.order('ada', distrust(first.rootDer))), [
    'rootDistrusted',
    'incident',
    'notice',
  ]);
  t.is(cluster.order('ada', distrust(first.rootDer)).reason, 'ROOT_UNKNOWN');
  t.is(cluster.order('ada', distrust(second.rootDer)).reason, 'ROOT_NEEDED');
});

test('a member that is ordered in keeps its root from being distrusted', (t) => {
  const cluster = renewed();
  t.true(cluster.order('ada', { command: 'addNode', member: fixture.n5 }).accepted);
  t.is(cluster.order('ada', distrust(first.rootDer)).reason, 'ROOT_NEEDED');
});

test('no member and no issuing certificate rests on a distrusted root, also after a restart', (t) => {
  const cluster = renewed();
  const { leaf } = cluster.order('ada', distrust(first.rootDer));
  cluster.restart();
  t.deepEqual(cluster.stateMachine.distrustedRoots(), [{ key: rootKeyHash(first.rootDer), leaf }]);
  for (const order of [...renewals(first), { command: 'addNode', member: fixture.n5 } as const])
    t.is(cluster.order('ada', order).reason, 'MEMBER_NOT_ALLOWED');
});

test('version 6 cannot read the order to distrust a root', (t) => {
  const cluster = clusterAt(6);
  t.false(cluster.order('ada', distrust(second.rootDer)).accepted);
  t.deepEqual(cluster.stateMachine.distrustedRoots(), []);
});

test('a distrusted root concerns every subscriber, and puts nothing in doubt', (t) => {
  const cluster = renewed();
  cluster.device('tsa1');
  const { records } = cluster.order('ada', distrust(first.rootDer));
  t.deepEqual(records.at(-1)?.get('facts'), new Map([['root', hexOf(rootKeyHash(first.rootDer))]]));
  const concerns = new ConcernLog('recorded');
  cluster.leaves.forEach((leaf, index) => concerns.add(index, recordOf(leaf) as CborMap));
  const subscriber =
    cluster.stateMachine.deviceByIdentity(`taa://${clusterId}/client/tsa1`)?.subscriber ?? '';
  t.deepEqual(
    concerns.of(subscriber).map(({ kind, cause }) => `${kind} ${cause}`),
    ['keyCompromised rootKey', 'incident keyCompromised'],
  );
});

test('the auditor finds a certificate that was signed under a root after its distrust', (t) => {
  const issuers = new IssuersInLog();
  const signer = parseCertificate(members[0]?.issuingCertificate ?? new Uint8Array(0));
  const fault = () =>
    issuers.faultOf('n1', signer, membershipOfGenesis(first.genesis), [first.rootDer, second.rootDer]);
  issuers.inspect('rootDistrusted', new Map([['key', rootKeyHash(second.rootDer)]]));
  t.is(fault(), null);
  issuers.inspect('rootDistrusted', new Map([['key', rootKeyHash(first.rootDer)]]));
  t.regex(fault() ?? '', /rests on a root that had been distrusted/);
});
