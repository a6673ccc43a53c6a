import test from 'ava';
import { keyedCluster } from '../../../support/state-machine/keyed-cluster.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import type { Order } from '#state-machine/orders/index.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { spkiOf } from '#platform/pki/signer.js';
import { durNs, taiNs } from '#base/time/types.js';
import { verifyStatement } from '#evidence/certificate/signed-statement.js';
import {
  Cluster,
  bornAt,
  clusterId,
  factsOf,
  keyOf,
  MS,
  S,
  typesOf,
} from '../../../support/state-machine/cluster.js';
import {
  TokenAuditedDevice,
  type TokenMeasurementFacts,
} from '../../../support/state-machine/token-device.js';

const stranger = createUnit('Another TSA');
const lastAudit = ({ cluster, device }: TokenAuditedDevice) =>
  cluster.audit(device, cluster.stateMachine.device(device)?.lastSequence ?? 0);
const reasonOf = (tsa: TokenAuditedDevice, order: Order): string =>
  tsa.cluster.propose('n1', tsa.keyed.signed(order)).reason;

/** What `audit verify` finds in these leaves and in the bodies of the story. */
function findings({ keyed, cluster }: TokenAuditedDevice, leaves = cluster.leaves): readonly string[] {
  const checks = new RecordChecks(keyed.genesis);
  const inRecords = leaves.flatMap((leaf, index) => checks.inspect(index, leaf) ?? []);
  const bodies = cluster.steps.flatMap((step) => step.bodies);
  return [
    ...inRecords,
    ...bodies.flatMap(({ hash, bytes }) => checks.inspectBody(hexOf(hash), bytes)?.detail ?? []),
  ];
}

test('at version 7, two tokens around the edge of a second certify the offset, without a lease', (t) => {
  const tsa = new TokenAuditedDevice(keyedCluster(7));
  tsa.audit({ offset: 337n * MS });
  const { certificate, facts } = lastAudit(tsa);
  const verified = verifyStatement(certificate ?? new Uint8Array(0), tsa.keyed.genesis, nodeVerifier);
  if (!verified.ok) return t.fail(verified.message);
  const { result, lease, legs, limits, tokenAudit } = verified.statement;
  // ±30 ms from the aim, 2 ms of round trip below, ±1 ms of the node's clock, and 31 µs of drift.
  t.deepEqual([result.low, result.high], [304n * MS - 31_001n, 368n * MS + 31_001n]);
  t.deepEqual([lease, legs.tsaMinusTaa.delay, limits.delay], [0n, 2n * MS, 400n * MS]);
  t.deepEqual(tokenAudit, { method: 'rfc3161', resolution: S, unit: sha256(spkiOf(tsa.unit.key)) });
  t.deepEqual(facts.tokenAudit?.tokens, [], 'the state keeps no tokens of a finished audit');
  t.deepEqual(findings(tsa), []);
});

test('at version 7, subscribers are notified at once of a wrong clock or signer, and later audits refer to it', (t) => {
  const late = new TokenAuditedDevice(keyedCluster(7));
  const foreign = new TokenAuditedDevice(keyedCluster(7));
  t.deepEqual(typesOf(late.audit({ offset: -700n * MS })), ['measurement', 'notice']);
  t.is(late.audit().records[0]?.get('lastFailure'), 1);
  t.deepEqual(typesOf(foreign.fail('TSA_WRONG_SIGNER')), ['measurement', 'notice']);
  t.deepEqual(lastAudit(foreign).outcome, { kind: 'inconclusive', reason: 'TSA_WRONG_SIGNER' });
  foreign.cluster.restart();
  t.is(foreign.audit().records[0]?.get('lastWrongSigner'), 1);
  t.deepEqual([...findings(late), ...findings(foreign)], []);
});

const withTokens = (facts: TokenMeasurementFacts, change: Partial<TokenMeasurementFacts['tokenAudit']>) => ({
  ...facts,
  tokenAudit: { ...facts.tokenAudit, ...change },
});

/** What a stolen node might try, with the refusal of apply and the finding of an auditor who sees it in a log all the same. */
const forgeries: Readonly<
  Record<string, readonly [(tsa: TokenAuditedDevice) => MeasurementFacts, string, RegExp]>
> = {
  'a unit of its own': [
    (tsa) => tsa.facts({ unit: stranger }),
    'NOT_SIGNED_BY_DEVICE',
    /not signed by a registered unit/,
  ],
  'its own signature under the key of the unit': [
    (tsa) => withTokens(tsa.facts({ unit: stranger }), { unitKey: spkiOf(tsa.unit.key) }),
    'NOT_SIGNED_BY_DEVICE',
    /not signed by the stated unit/,
  ],
  'the tokens of another node': [
    (tsa) => tsa.facts({ binding: { node: 'n2' } }),
    'NOT_SIGNED_BY_DEVICE',
    /not requested/,
  ],
  'the tokens of another device': [
    (tsa) => tsa.facts({ binding: { device: 'd-0' } }),
    'NOT_SIGNED_BY_DEVICE',
    /not requested/,
  ],
  'the tokens of another audit': [
    (tsa) => tsa.facts({ binding: { request: 7 } }),
    'NOT_SIGNED_BY_DEVICE',
    /not requested/,
  ],
  'a checkpoint that the tokens do not bind': [
    (tsa) => {
      const facts = tsa.facts();
      tsa.units([tsa.unit.certificate]);
      return withTokens(facts, { checkpoint: tsa.checkpoint() });
    },
    'NOT_SIGNED_BY_DEVICE',
    /not requested/,
  ],
  'a checkpoint that it signed alone': [
    (tsa) => tsa.facts({ binding: { checkpoint: tsa.checkpoint(['n1']) } }),
    'CHECKPOINT_NOT_RECENT',
    /published and recent/,
  ],
  'tokens that it fetched minutes in advance': [
    (tsa) => {
      const checkpoint = tsa.checkpoint();
      tsa.units([tsa.unit.certificate]);
      tsa.cluster.now += 121n * S;
      return tsa.facts({ binding: { checkpoint } });
    },
    'CHECKPOINT_NOT_RECENT',
    /published and recent/,
  ],
  'another time than the token has': [
    (tsa) => {
      const facts = tsa.facts({ offset: S });
      const samples = facts.samples.map((one) => ({ ...one, t2: taiNs(one.t2 - S), t3: taiNs(one.t3 - S) }));
      return { ...facts, samples };
    },
    'NOT_SIGNED_BY_DEVICE',
    /states another time/,
  ],
  'one token twice': [
    (tsa) => {
      const facts = tsa.facts();
      const twice = <T>(items: readonly T[]): readonly T[] => [...items.slice(0, 1), ...items];
      return withTokens(
        { ...facts, samples: twice(facts.samples) },
        { tokens: twice(facts.tokenAudit.tokens), requests: 3 },
      );
    },
    'NOT_SIGNED_BY_DEVICE',
    /not requested/,
  ],
  'samples without tokens': [
    (tsa) => withTokens(tsa.facts(), { tokens: [] }),
    'NOT_SIGNED_BY_DEVICE',
    /do not match/,
  ],
  'a key that was reported as compromised': [
    (tsa) => {
      tsa.keyed.order({
        command: 'compromiseKey',
        spki: spkiOf(tsa.unit.key),
        since: null,
        reason: 'stolen',
      });
      return tsa.facts();
    },
    'NOT_SIGNED_BY_DEVICE',
    /not signed by a unit in force/,
  ],
};

for (const [name, [forge, refusal, finding]] of Object.entries(forgeries))
  test(`a node gets no audit by token with ${name}`, (t) => {
    const tsa = new TokenAuditedDevice();
    const facts = forge(tsa);
    t.is(tsa.cluster.measure('n1', facts).reason, refusal);
    // The record of an honest failure gives the frame for the record that apply would not make.
    const { leaf } = tsa.fail('TSA_TIMEOUT');
    const record = decode(tsa.cluster.leaves[leaf ?? 0] ?? new Uint8Array(0)) as CborMap;
    const { seed, samples, tokenAudit } = facts;
    const forged = encode({
      ...Object.fromEntries(record),
      seed,
      samples: samples.map(({ t1, t2, t3, t4 }) => [t1, t2, t3, t4]),
      tokenAudit: { ...tokenAudit },
    });
    t.regex(findings(tsa, [...tsa.cluster.leaves.slice(0, leaf ?? 0), forged]).join('\n'), finding);
  });

test('an audit by token is refused if it claims TAI or signed readings, or names a checkpoint beyond the log', (t) => {
  const tsa = new TokenAuditedDevice();
  const { cluster, keyed } = tsa;
  const size = cluster.leaves.length + 100;
  const policy = cluster.stateMachine.checkpointPolicy(size);
  const checkpoint = keyed.fixture.note(policy, size, new Uint8Array(32), ['n1', 'n2', 'n3']);
  const rows: [string, MeasurementFacts, string][] = [
    ['TAI', { ...tsa.facts(), timescale: 'tai' }, 'MALFORMED'],
    ['a statement', { ...tsa.facts(), clientStatement: bytesOf('readings') }, 'MALFORMED'],
    ['a signature', { ...tsa.facts(), clientSignature: bytesOf('signature') }, 'MALFORMED'],
    ['a checkpoint beyond the log', tsa.facts({ binding: { checkpoint } }), 'CHECKPOINT_NOT_RECENT'],
  ];
  for (const [what, facts, reason] of rows) t.is(cluster.measure('n1', facts).reason, reason, what);
});

test('a node cannot hide another node’s failed audit by recording one with the same seed first', (t) => {
  const tsa = new TokenAuditedDevice();
  const wrong = tsa.facts({ offset: 2n * S });
  const first = { ...tsa.failureFacts('TSA_TIMEOUT', 'n2'), seed: wrong.seed } as MeasurementFacts;
  t.true(tsa.cluster.measure('n2', first).accepted);
  tsa.cluster.measure('n1', wrong);
  t.like(lastAudit(tsa), { node: 'n1', judgement: { verdict: 'fail' } });
});

test('the auditor finds a judgement by token that was made narrower, and a wrong signer that was left out', (t) => {
  const tsa = new TokenAuditedDevice();
  tsa.fail('TSA_WRONG_SIGNER');
  const { leaf, records } = tsa.audit();
  const record = Object.fromEntries(records[0] ?? []);
  const judgement = new Map<string, CborValue>([...(record['judgement'] as CborMap), ['high', 0]]);
  const altered = (change: object) =>
    findings(tsa, [...tsa.cluster.leaves.slice(0, leaf ?? 0), encode({ ...record, ...change })]);
  t.deepEqual(altered({ judgement }), ['the judgement does not follow from the tokens']);
  t.regex(altered({ lastWrongSigner: undefined }).join(), /misstates the last wrong signer/);
});

test('a checkpoint stays recent for a minute, however many records follow it', (t) => {
  const tsa = new TokenAuditedDevice();
  const checkpoint = tsa.checkpoint();
  for (let step = 0; step < 3; step++) {
    tsa.cluster.now += 20n * S;
    tsa.audit({ binding: { checkpoint } });
  }
  t.deepEqual(findings(tsa), []);
});

test('of two audits by token at once only the first counts, unless the second fails; one proposed again counts once', (t) => {
  const tsa = new TokenAuditedDevice();
  const { cluster } = tsa;
  const first = tsa.facts();
  const second = tsa.facts({ node: 'n2' });
  const wrong = tsa.facts({ node: 'n2', offset: 2n * S });
  const { leaf } = cluster.measure('n1', first);
  t.is(cluster.measure('n2', second).reason, 'AUDIT_OVERTAKEN');
  const failed = cluster.measure('n2', wrong);
  t.is(lastAudit(tsa).judgement.verdict, 'fail');
  t.deepEqual([cluster.measure('n1', first).leaf, cluster.measure('n2', wrong).leaf], [leaf, failed.leaf]);
  t.is(lastAudit(tsa).sequence, 2);
});

test('a failure that was overtaken counts as a restriction, and the auditor finds one that does not say so', (t) => {
  const tsa = new TokenAuditedDevice();
  const wrong = tsa.facts({ node: 'n2', offset: 2n * S });
  tsa.audit();
  const { leaf, records } = tsa.cluster.measure('n2', wrong);
  tsa.cluster.restart();
  const inTime = tsa.audit({ offset: 2n * S }).records[0];
  t.deepEqual(
    [records[0]?.get('restriction'), inTime?.get('restrictions'), inTime?.has('restriction')],
    [1, 1, false],
  );
  t.deepEqual(findings(tsa), []);
  const altered = (restriction?: number) =>
    findings(tsa, [
      ...tsa.cluster.leaves.slice(0, leaf ?? 0),
      encode({ ...Object.fromEntries(records[0] ?? []), restriction }),
    ]).join();
  t.regex(altered(), /was overtaken by another/);
  t.regex(altered(2), /is not restriction 2/);
});

test('a pass by token gets no certificate once a failed audit or a wrong signer is recorded after it', (t) => {
  for (const restrict of [
    (tsa: TokenAuditedDevice) => tsa.audit({ node: 'n2', offset: 2n * S }),
    (tsa: TokenAuditedDevice) => tsa.fail('TSA_WRONG_SIGNER', 'n2'),
  ]) {
    const tsa = new TokenAuditedDevice();
    const { cluster, device } = tsa;
    cluster.measure('n1', tsa.facts());
    cluster.confirm(lastAudit(tsa));
    const toBeSigned = () => cluster.stateMachine.toBeSigned(cluster.audit(device, 1));
    t.not(toBeSigned(), null);
    restrict(tsa);
    t.is(toBeSigned(), null);
    tsa.audit();
    t.is(lastAudit(tsa).stage, 'issued');
  }
});

test('a pass by token is recorded only after cluster time has passed it', (t) => {
  const tsa = new TokenAuditedDevice();
  tsa.cluster.now += 5n * S;
  const facts = tsa.facts();
  tsa.cluster.now -= 5n * S;
  t.is(tsa.cluster.measure('n1', facts).reason, 'DATED_AHEAD');
});

test('tokens certify nothing once their unit is removed, or near a leap second', (t) => {
  const tsa = new TokenAuditedDevice();
  tsa.cluster.measure('n1', { ...tsa.facts(), leap: 'inProgress' });
  t.is(lastAudit(tsa).judgement.reason, 'NEAR_LEAP_SECOND');
  tsa.cluster.measure('n1', tsa.facts());
  tsa.cluster.confirm(lastAudit(tsa));
  t.not(tsa.cluster.stateMachine.toBeSigned(lastAudit(tsa)), null);
  tsa.units([stranger.certificate]);
  t.is(tsa.cluster.stateMachine.toBeSigned(lastAudit(tsa)), null);
});

test('the budget and the delay limit of audits by token come from the cluster, unless the device has its own', (t) => {
  const tsa = new TokenAuditedDevice();
  const { cluster, device, keyed } = tsa;
  const tokenAudit = { maxTokens: 1, maxDelay: durNs(MS) };
  keyed.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, tokenAudit } });
  t.is(cluster.measure('n1', tsa.facts()).reason, 'POLICY_CHANGED');
  t.true(
    cluster.measure('n1', tsa.facts({ offset: 2n * S })).accepted,
    'a failure counts beyond the budget too',
  );
  keyed.order({ command: 'setDevicePolicy', device, policy: {}, maxTokens: 2 });
  cluster.restart();
  tsa.audit();
  t.is(lastAudit(tsa).judgement.reason, 'DELAY_TOO_LONG');
  keyed.order({
    command: 'setDevicePolicy',
    device,
    policy: { maxDelay: durNs(S), lease: durNs(S) },
    maxTokens: 2,
  });
  tsa.audit();
  t.like(lastAudit(tsa), { stage: 'issued', policy: { lease: 0n } });
  t.is(reasonOf(tsa, { command: 'setDevicePolicy', device, policy: {}, maxTokens: 17 }), 'MALFORMED');
  t.deepEqual(findings(tsa), []);
});

test('a URL is replaced by an order, stays out of the leaves, and never holds a password', (t) => {
  const tsa = new TokenAuditedDevice();
  const { cluster, device } = tsa;
  const setUrl = (url: string) =>
    tsa.orderWith(bytesOf(url), (details) => ({ command: 'setTokenUrl', device, details }));
  for (const url of [
    'https://me:secret@tsa.example/',
    'file:///etc/passwd',
    'http://tsa.example/a\r\nb',
    'http://tsa.example/#a',
  ])
    t.is(setUrl(url).reason, 'URL_NOT_ALLOWED', url);
  const underWay = tsa.facts();
  const wrong = tsa.facts({ offset: 2n * S });
  t.true(setUrl('http://tsa.example:8080/signserver/tsa?workerName=TimeStampSigner').accepted);
  t.is(cluster.measure('n1', underWay).reason, 'AUDIT_OVERTAKEN');
  t.true(cluster.measure('n1', wrong).accepted, 'a failure at the old URL still counts');
  tsa.audit();
  t.false(cluster.leaves.some((leaf) => Buffer.from(leaf).includes('tsa.example')));
  t.deepEqual(findings(tsa), []);
});

test('a device is audited either by token or by its signed readings', (t) => {
  const tsa = new TokenAuditedDevice();
  t.is(
    reasonOf(tsa, { command: 'addCredential', device: tsa.device, spki: keyOf('a') }),
    'WRONG_AUDIT_METHOD',
  );
  t.is(tsa.cluster.measure('n1', factsOf(tsa.device, 'a', 1, 0n)).reason, 'NOT_SIGNED_BY_DEVICE');
  const cluster = new Cluster();
  const device = cluster.device('sdk');
  t.is(cluster.measure('n1', { ...tsa.facts(), device }).reason, 'WRONG_AUDIT_METHOD');
  t.is(
    cluster.order('ada', { command: 'setDevicePolicy', device, policy: {}, maxTokens: 2 }).reason,
    'WRONG_AUDIT_METHOD',
  );
});

test('version 6 cannot read anything about audits by token', (t) => {
  const cluster = bornAt(6);
  const device = cluster.device('sdk');
  const orders: readonly Order[] = [
    {
      command: 'registerTokenClient',
      subscriber: 's',
      identity: `taa://${clusterId}/client/a`,
      url: 'http://a/',
      policy: {},
    },
    { command: 'setDevicePolicy', device, policy: {}, maxTokens: 2 },
    { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, tokenAudit: { maxTokens: 2 } } },
  ];
  for (const order of orders) t.is(cluster.order('ada', order).reason, 'MALFORMED', order.command);
  t.is(cluster.measure('n1', { ...new TokenAuditedDevice().facts(), device }).reason, 'MALFORMED');
});
