/** Tests that state machine version 11 accepts ML-DSA signatures, while version 10 records exactly what releases without ML-DSA record. */

import test from 'ava';
import { spkiOf } from '#platform/pki/signer.js';
import { anchorRequest } from '#state-machine/anchors.js';
import { versionFor } from '#state-machine/orders/index.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { S, type Step } from '../../support/state-machine/cluster.js';
import { keyedCluster } from '../../support/state-machine/keyed-cluster.js';
import { TokenAuditedDevice } from '../../support/state-machine/token-device.js';
import { answerWithMlDsa, mlDsaSets, mlDsaUnit, type MlDsaSet } from '../../support/evidence/ml-dsa.js';

const outcomeOf = (step: Step): string => (step.accepted ? 'accepted' : step.reason);

function anchorOutcome(
  version: number,
  ...[set, changes]: readonly [MlDsaSet, Parameters<typeof answerWithMlDsa>[3]?]
): unknown {
  const tsa = new TokenAuditedDevice(keyedCluster(version));
  const { keyed, cluster } = tsa;
  const service = 'https://outside.example/';
  keyed.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, anchors: [service] } });
  const checkpoint = tsa.checkpoint();
  const request = encodeTimeStampRequest(anchorRequest(checkpoint));
  const response = answerWithMlDsa(set, request, cluster.now - 37n * S, changes);
  cluster.propose('n1', { kind: 'anchor', service, checkpoint, response });
  const record = recordOf(cluster.leaves.at(-1) as Uint8Array);
  return record?.get('failure') ?? record?.get('type');
}

test('an ML-DSA anchor is recorded from version 11 on, unless its signature is wrong', (t) => {
  for (const set of mlDsaSets)
    t.deepEqual([anchorOutcome(10, set), anchorOutcome(11, set)], ['WRONG_SIGNATURE', 'anchor']);
  t.is(anchorOutcome(11, '44', { sign: () => new Uint8Array(2_420) }), 'WRONG_SIGNATURE');
});

test('version 10 does not compare a SHAKE256 digest, and so names another failure than version 11', (t) => {
  const wrongDigest = { hash: { name: 'sha512', oid: '2.16.840.1.101.3.4.2.12' } };
  t.deepEqual(
    [10, 11].map((version) => anchorOutcome(version, '44', wrongDigest)),
    ['WRONG_SIGNATURE', 'TSA_BAD_RESPONSE'],
  );
});

test('an audit by ML-DSA tokens is recorded from version 11 on', (t) => {
  const outcomeAt = (version: number): string => {
    const tsa = new TokenAuditedDevice(keyedCluster(version));
    const { der, spki } = mlDsaUnit('65');
    t.true(tsa.units([der]).accepted);
    const facts = tsa.facts({
      respond: (request, _, now, profile) => answerWithMlDsa('65', request, now, profile),
    });
    return outcomeOf(
      tsa.cluster.measure('n1', { ...facts, tokenAudit: { ...facts.tokenAudit, unitKey: spki } }),
    );
  };
  t.deepEqual([10, 11].map(outcomeAt), ['NOT_SIGNED_BY_DEVICE', 'accepted']);
});

test('a unit certificate above 8 kB is registered from version 11 on', (t) => {
  const outcomeAt = (version: number): string =>
    outcomeOf(new TokenAuditedDevice(keyedCluster(version)).units([mlDsaUnit('87').der]));
  t.deepEqual([10, 11].map(outcomeAt), ['UNITS_INVALID', 'accepted']);
});

test('version 10 does not look at the keys of a list with a certificate above 8 kB', (t) => {
  const outcomeAt = (version: number): string => {
    const tsa = new TokenAuditedDevice(keyedCluster(version));
    tsa.keyed.order({ command: 'compromiseKey', spki: spkiOf(tsa.unit.key), since: null, reason: 'stolen' });
    return outcomeOf(tsa.units([tsa.unit.certificate, mlDsaUnit('87').der]));
  };
  t.deepEqual([10, 11].map(outcomeAt), ['UNITS_INVALID', 'KEY_COMPROMISED']);
});

test('the theft of an ML-DSA key is recorded from version 11 on, and version 10 cannot read the order', (t) => {
  const { der, spki } = mlDsaUnit('87');
  const report = { command: 'compromiseKey', spki, since: null, reason: 'stolen' } as const;
  t.is(versionFor(report), 11);

  const older = keyedCluster(10);
  const refusalOf = (key: Uint8Array): unknown => {
    t.is(outcomeOf(older.cluster.propose('n1', older.signed({ ...report, spki: key }))), 'MALFORMED');
    const record = recordOf(older.cluster.leaves.at(-1) as Uint8Array);
    return ['type', 'command', 'reason'].map((field) => record?.get(field));
  };
  t.deepEqual(refusalOf(spki), refusalOf(new Uint8Array(5_000)));

  const tsa = new TokenAuditedDevice(keyedCluster(11));
  tsa.keyed.order(report);
  t.is(outcomeOf(tsa.units([der])), 'KEY_COMPROMISED');
});
