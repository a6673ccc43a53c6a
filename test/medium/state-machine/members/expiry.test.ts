/**
 * Tests the recording of X.509 certificates, the list of items that expire or near a cap, and the warnings about those items. The certificates
 * and their signatures are real.
 */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { newExpiry, urgencyOf } from '#state-machine/expiry/expiry.js';
import { warningLine, warningsOf } from '#state-machine/expiry/texts.js';
import type { Order } from '#state-machine/orders/index.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { detailsOf } from '#operations/operator/submit-order.js';
import { decode, encode, type CborMap } from '#base/cbor.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import { DAY, DAY_S, durNs, taiNs } from '#base/time/types.js';
import { parseIdentity } from '#evidence/identity.js';
import { encodeUnits } from '#evidence/moment/units.js';
import {
  Cluster,
  S,
  bornAt,
  deps,
  genesisOf,
  keyOf,
  keysOf,
  registration,
  typesOf,
} from '../../../support/state-machine/cluster.js';
import { born, clusterId, genesisFixture } from '../../../support/evidence/genesis-fixture.js';

const own = genesisFixture();
const foreign = genesisFixture();
const newKey = (): Uint8Array => spkiOf(generateKey('ecdsa-p256'));
const tsaKey = newKey();
const personKey = newKey();
const otherKey = newKey();
const day = (days: number): number => born + days * DAY_S;

const certificateOf = (
  name: string,
  spki: Uint8Array,
  from: number,
  until: number,
  { authority } = own,
): Uint8Array =>
  authority.issue({
    identity: parseIdentity(`taa://${clusterId}/${name}`),
    purpose: 'tls',
    spki,
    notBefore: day(from),
    notAfter: day(until),
  });

function setUp(stateMachineVersion = SUPPORTED_VERSION, signatures = 1) {
  const genesis = genesisOf(false);
  const cluster = new Cluster(
    {
      ...genesis,
      stateMachineVersion,
      policy: decode(encode({ approvals: { permits: { signatures, roles: ['admin'] } } })) as CborMap,
      trustAnchors: [own.rootDer],
      members: own.genesis.members.map((member) => ({ ...member, logKey: keysOf(member.id).logKey })),
      administrators: [...genesis.administrators, { name: 'bea', role: 'admin', spki: personKey }],
    },
    {
      statements: statementCodec,
      verifier: {
        verify: (...signed) =>
          (signed[0] === 'ecdsa-p384-sha384' ? nodeVerifier : deps.verifier).verify(...signed),
      },
    },
  );
  cluster.order('ada', { ...registration('tsa'), spki: tsaKey });
  const list = () => cluster.stateMachine.expiry().list();
  return {
    cluster,
    device: cluster.stateMachine.devices()[0]?.id ?? '',
    list,
    present: (certificate: Uint8Array, node = 'n1') =>
      cluster.propose(node, { kind: 'tlsCertificate', certificate, presented: true }),
    upload: (certificate: Uint8Array) =>
      cluster.propose('n1', { kind: 'tlsCertificate', certificate, presented: false }),
    warnings: (kind: string, days: number) =>
      warningsOf(
        list().filter((entry) => entry.kind === kind),
        day(days),
      )
        .map(warningLine)
        .join('\n'),
    exported: (days: number) => cluster.stateMachine.expiry().endingBefore(day(days)).bodies.length,
    noticesOn: (days: number) => {
      cluster.now = BigInt(day(days) + 37) * S;
      cluster.restart();
      return cluster
        .propose('n1', { kind: 'checkpoint' })
        .records.flatMap((record) => (record.get('type') === 'notice' ? [record.get('kind')] : []));
    },
  };
}

test('the cluster warns from 60 days before a certificate expires until the holder connects with the renewed certificate', (t) => {
  const { cluster, present, upload, warnings, exported, list } = setUp();
  const first = certificateOf('client/tsa', tsaKey, 0, 365);
  const second = certificateOf('client/tsa', tsaKey, 310, 735);
  t.true(typesOf(present(first)).includes('tlsCertificate'));
  t.is(warnings('tsa', 305), '');
  t.regex(warnings('tsa', 306), /client\/tsa expires on .*: taactl expiry export/);
  t.deepEqual([exported(365), exported(366)], [0, 1]);
  t.deepEqual(upload(second).bodies[0]?.bytes, second);
  cluster.restart();
  t.is(exported(366), 0);
  t.regex(warnings('tsa', 311), /has been renewed; a holder that does not fetch/);
  t.regex(warnings('tsa', 366), /expired on .* can no longer connect/);
  present(second);
  for (const repeated of [present(first), present(second), upload(second)])
    t.deepEqual(typesOf(repeated), []);
  t.is(warnings('tsa', 366), '');
  t.like(
    list().find(({ kind }) => kind === 'tsa'),
    { until: day(735), keySince: born - 60 },
  );
});

test('the cluster warns when a holder first connects with an older certificate than the uploaded renewal', (t) => {
  const { present, upload, warnings } = setUp();
  upload(certificateOf('client/tsa', tsaKey, 310, 735));
  present(certificateOf('client/tsa', tsaKey, 0, 365));
  t.regex(warnings('tsa', 311), /has been renewed/);
});

test('an uploaded certificate is refused if its root, name, role, key or purpose is wrong, or if it expires sooner', (t) => {
  const { present, upload } = setUp();
  present(certificateOf('admin/bea', personKey, 0, 1095));
  for (const certificate of [
    certificateOf('admin/bea', personKey, 1, 1200, foreign),
    certificateOf('admin/eve', personKey, 1, 1200),
    certificateOf('operator/bea', personKey, 1, 1200),
    certificateOf('admin/bea', otherKey, 1, 1200),
    certificateOf('admin/bea', personKey, 1, 366),
    certificateOf('client/other', tsaKey, 1, 1200),
    own.genesis.members[0]?.issuingCertificate as Uint8Array,
    own.rootDer,
    Uint8Array.of(48, 0),
  ])
    t.is(upload(certificate).reason, 'CERTIFICATE_NOT_ALLOWED');
  t.true(upload(certificateOf('admin/bea', personKey, 1, 1200)).accepted);
  t.is(setUp(7).upload(certificateOf('admin/bea', personKey, 1, 1200)).reason, 'MALFORMED');
});

const reason = 'test';
const exclusions: Readonly<Record<string, (device: string) => Order>> = {
  'a suspended person': () => ({ command: 'suspendPerson', name: 'bea', reason }),
  'a replaced key': () => ({ command: 'rotatePerson', name: 'bea', spki: otherKey, reason }),
  'a suspended key': (device) => ({ command: 'suspendCredential', device, spki: tsaKey, reason }),
  'a stolen key': (device) => ({ command: 'revokeCredential', device, spki: tsaKey, reason }),
  'a deregistered device': (device) => ({ command: 'deregisterClient', device, reason }),
};

for (const [title, orderFor] of Object.entries(exclusions))
  test(`the certificate of ${title} is neither exported nor renewed`, (t) => {
    const { cluster, device, present, upload, exported } = setUp();
    const order = orderFor(device);
    const [name, key] = 'name' in order ? ['admin/bea', personKey] : ['client/tsa', tsaKey];
    present(certificateOf(name, key, 0, 365));
    t.is(exported(400), 1);
    t.is(cluster.order('ada', order).reason, '');
    t.is(exported(400), 0);
    t.is(upload(certificateOf(name, key, 310, 735)).reason, 'CERTIFICATE_NOT_ALLOWED');
  });

test('only a founding node itself can report its new TLS key, and the certificate of the old key is then not renewed', (t) => {
  const { present, upload, list } = setUp();
  const old = newKey();
  const next = newKey();
  present(certificateOf('node/n1', old, 0, 365));
  t.false(present(certificateOf('node/n1', next, 1, 366), 'n2').accepted);
  t.true(present(certificateOf('node/n1', next, 1, 366)).accepted);
  t.false(upload(certificateOf('node/n1', old, 310, 735)).accepted);
  t.deepEqual(list().find(({ kind }) => kind === 'node')?.key, sha256(next));
});

test('a subscriber is notified 60, 30 and 7 days before its certificate expires, and once afterwards', (t) => {
  const { present, noticesOn } = setUp();
  present(certificateOf('client/tsa', tsaKey, 0, 365));
  const days = [305, 306, 307, 336, 350, 359, 366, 400];
  t.deepEqual(
    days.filter((each) => noticesOn(each).includes('certificateEnds')),
    [306, 336, 359, 366],
  );
});

test('the cluster warns before a unit’s certificate expires, but not about an expired unit that has a successor', (t) => {
  const { cluster, device, warnings, noticesOn } = setUp();
  const units = [200, 500].map(
    (days) => createUnit('unit', { notBefore: born, notAfter: day(days) }).certificate,
  );
  const { hash, salt, bytes: body } = detailsOf(encodeUnits(units));
  cluster.order(
    'ada',
    { command: 'registerUnits', device, replaces: null, details: hash },
    { body, bodySalt: salt },
  );
  t.deepEqual(
    [140, 141, 201, 441, 501].map((days) => warnings('unit', days).includes('add-unit')),
    [false, true, false, true, true],
  );
  t.deepEqual(noticesOn(441), ['unitCertificateEnds']);
});

test('the cluster warns of expiring issuing certificates, an expiring last root, and administrators who never connected', (t) => {
  const { warnings } = setUp();
  const rootDays = (own.authority.certificate.notAfter - born) / DAY_S;
  t.is(warnings('issuing', 670) + warnings('root', rootDays - 60) + warnings('person', 200), '');
  t.regex(warnings('issuing', 671), /node\/n1 \(issuing\).* are due/);
  t.regex(warnings('root', rootDays - 59), /no other root remains/);
  t.regex(warnings('person', 400), /no certificate is on record for admin\/ada, admin\/bea/);
});

test('the cluster warns while losing one more administrator would leave too few to approve orders', (t) => {
  const { cluster, warnings } = setUp();
  t.is(warnings('approvers', 0), '');
  cluster.order('ada', { command: 'suspendPerson', name: 'bea', reason });
  t.regex(warnings('approvers', 0), /1 of the 1 .* one more loss would be final/);
  const { cluster: strict, warnings: strictWarnings } = setUp(8, 2);
  t.regex(strictWarnings('approvers', 0), /2 of the 2 .* one more loss would be final/);
  const spare = strict.signed('ada', {
    command: 'registerPerson',
    name: 'spare',
    role: 'admin',
    spki: otherKey,
  });
  strict.propose('n1', spare);
  strict.order('bea', { command: 'approveOrder', waiting: sha256(spare.statement) }, { key: personKey });
  t.is(strictWarnings('approvers', 0), '');
});

test('the cluster warns when a cap is 80 % full, and counts suspended keys towards the cap', (t) => {
  const { cluster, device, warnings } = setUp();
  const addKey = (n: number) =>
    cluster.order('ada', { command: 'addCredential', device, spki: keyOf(`key ${n}`) });
  cluster.order('ada', { command: 'suspendCredential', device, spki: tsaKey, reason });
  for (let n = 2; n <= 204; n++) addKey(n);
  t.is(warnings('cap', 0), '');
  addKey(205);
  t.regex(warnings('cap', 0), /205 of at most 256 keys of one TSA/);
  t.deepEqual(
    [79, 80, 95, 100].map((used) => urgencyOf(newExpiry('cap', 'devices', { used, limit: 100 }), 0)),
    ['ok', 'soon', 'urgent', 'over'],
  );
});

test('the cluster warns before the places for public evidence run out, and raises no alarm when they have', (t) => {
  const cluster = bornAt(11);
  const warnings = () =>
    warningsOf(
      cluster.stateMachine
        .expiry()
        .list()
        .filter(({ kind }) => kind === 'cap'),
      0,
    ).map(({ urgency, problem }) => `${urgency}: ${problem.en}`);
  const optIn = (n: number) =>
    cluster.order('ada', {
      command: 'setCoverage',
      device: cluster.device(`tsa-${n}`),
      choice: 'public',
      reason,
    });
  for (let n = 1; n <= 51; n++) optIn(n);
  t.deepEqual(warnings(), []);
  for (let n = 52; n <= 64; n++) {
    optIn(n);
    t.deepEqual(warnings(), [`soon: the cluster has ${n} of at most 64 TSAs with public evidence`]);
  }
  t.is(optIn(65).reason, 'COVERAGE_FULL');
});

const keyLife = (days: bigint): Order => ({
  command: 'setClusterPolicy',
  basedOn: 1,
  change: { audit: {}, keyLife: durNs(days * DAY) },
});

test('a TLS key is due for replacement after five years, however often its certificate was renewed', (t) => {
  const { present, warnings } = setUp();
  present(certificateOf('node/n1', otherKey, 0, 365));
  present(certificateOf('node/n1', otherKey, 1700, 2100));
  t.is(warnings('tlsKey', 1765), '');
  t.regex(warnings('tlsKey', 1767), /TLS keys of node\/n1 are due .* expires on/);
  t.regex(warnings('tlsKey', 1827), /expired on/);
  present(certificateOf('node/n1', newKey(), 1827, 2200));
  t.is(warnings('tlsKey', 1827), '');
});

test('from version 9 on, the policy can set the lifetime of keys to 90 days or more', (t) => {
  for (const [version, days, isAccepted] of [
    [8, 90n, false],
    [9, 89n, false],
    [9, 90n, true],
  ] as const) {
    const { cluster, present, warnings } = setUp(version);
    present(certificateOf('client/tsa', tsaKey, 0, 365));
    t.is(typesOf(cluster.order('ada', keyLife(days))).includes('clusterPolicy'), isAccepted);
    cluster.restart();
    t.is(warnings('tlsKey', 91).includes('client/tsa'), isAccepted);
  }
});

test('a device’s NTP keys are due by the age of the oldest key, and a key of unknown age counts as old as the cluster', (t) => {
  const { cluster, device, list, noticesOn, warnings } = setUp(9);
  const since = () =>
    list()
      .filter(({ kind }) => kind === 'ntpKey')
      .map(({ keySince }) => Math.round((keySince - born) / DAY_S));
  const issue = (node: string, days: number, fresh: boolean) => {
    noticesOn(days);
    cluster.propose(node, { kind: 'ntpKeyIssued', device, keyId: 7, identity: 'ada', fresh });
    return since();
  };
  t.deepEqual(since(), []);
  t.deepEqual(issue('n1', 100, true), [100]);
  t.deepEqual(
    ['n1', 'n2'].map((node) => cluster.stateMachine.expiry().ntpClientsOf(node)),
    [[device], []],
  );
  t.deepEqual(issue('n2', 200, true), [100]);
  t.deepEqual(issue('n1', 300, false), [100]);
  t.deepEqual(issue('n1', 400, true), [200]);
  t.is(warnings('ntpKey', 1965), '');
  t.regex(
    warnings('ntpKey', 1967),
    /NTP keys of client\/tsa .*See taactl expiry\. When .*, run taactl client ntp-keys tsa --renew/,
  );
  const first = taiNs(cluster.now - S);
  cluster.propose('n3', {
    kind: 'ntpServed',
    summaries: [{ device, first, last: first, responses: 1, bound: durNs(1n) }],
  });
  t.like(
    list().find(({ kind }) => kind === 'ntpKey'),
    { keySince: Number(genesisOf(false).createdAt / S) - 37 },
  );
});

test('the expiry of a leap-second list is shown only if the list expires before leap seconds are abolished', (t) => {
  const { cluster } = setUp();
  const listedEnds = (end: string): readonly number[] =>
    cluster.stateMachine
      .expiry()
      .list({ presentedUntil: () => undefined, leapListUntil: BigInt(Date.parse(end) / 1000) })
      .flatMap(({ kind, until }) => (kind === 'leapList' ? [until] : []));
  t.deepEqual(listedEnds('2026-12-28'), [1_798_416_000]);
  t.deepEqual(listedEnds('2027-06-28'), []);
});
