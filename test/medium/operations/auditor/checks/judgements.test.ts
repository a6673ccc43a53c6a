/**
 * Tests that the verification of a log finds validly signed records that break the audit rules. Anybody who holds the log-signing keys of a
 * quorum of nodes could forge such records.
 */

import { readdirSync, readFileSync } from 'node:fs';
import test from 'ava';
import { JudgementsInLog } from '#operations/auditor/checks/judgements.js';
import { precheck } from '#operations/auditor/checks/precheck.js';
import { RecordChecks } from '#operations/auditor/checks/record-checks.js';
import { readClusterPolicy } from '#state-machine/policy.js';
import { CborReader } from '#base/cbor-reader.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { DAY } from '#base/time/types.js';
import { ArchivedLog, verified } from '../../../../support/archive/archived-log.js';
import { fixture } from '../../../../support/evidence/fixtures.js';
import { releasedVersions } from '../../../../support/cluster/builds/released-program.js';

function auditedOnce() {
  const { cluster, genesis } = new ArchivedLog().audit(1).tsa;
  const records = cluster.leaves.map((leaf) => decode(leaf) as CborMap);
  const leafOf = (type: string): number => records.findIndex((record) => record.get('type') === type);
  return { cluster, genesis, records, leafOf };
}

test('the verdict, the policy and the steps of an audit must follow from the log', (t) => {
  const { genesis, records, leafOf } = auditedOnce();
  const forgeries: readonly (readonly [string, string, CborValue, RegExp])[] = [
    ['measurement', 'peers', 'disagree', /judgement does not follow from the readings/],
    ['measurement', 'taaHigh', 1, /judgement does not follow from the readings/],
    ['measurement', 'policyVersion', 9, /not the one in force/],
    ['confirmation', 'type', 'labItem', /without a confirmation/],
    ['confirmation', 'type', 'genesis', /only the first record/],
    ['confirmation', 'sequence', 2, /no passed audit/],
    ['confirmation', 'index', 0, /before that of the previous/],
    ['certificate', 'node', 'n3', /of another audit/],
  ];
  for (const [type, field, value, finding] of forgeries) {
    const checks = new RecordChecks(genesis);
    const forged = records.with(leafOf(type), new Map(records[leafOf(type)]).set(field, value));
    t.regex(forged.flatMap((record, at) => checks.inspect(at, encode(record)) ?? [])[0] ?? '', finding);
  }
});

test('each term of a certificate must follow from its measurement', (t) => {
  const { cluster, genesis, records, leafOf } = auditedOnce();
  const { stateMachine, leaves } = cluster;
  const terms = precheck(leaves, genesis, { keys: new Map(), policies: [] })[leafOf('certificate')]
    ?.certificate?.terms;
  if (terms === undefined) throw new Error('the certificate does not verify');
  const faultWith = (change: object): string | null => {
    const judgements = new JudgementsInLog();
    records.forEach((record, at) =>
      judgements.inspect(at, record.get('type') as string, record, stateMachine.policy()),
    );
    return judgements.certify(
      leafOf('measurement'),
      'n1',
      { ...terms, ...change },
      stateMachine.membership().current,
    );
  };
  t.is(faultWith({}), null);
  for (const field of Object.keys(terms))
    t.is(faultWith({ [field]: 1n }), `${field} of the certificate does not follow from the records`);
});

test('a log must not end with an overdue audit, or with other members than its checkpoint has', async (t) => {
  const overdue = new ArchivedLog().audit(1);
  const { cluster } = overdue.tsa;
  cluster.leaves.length = cluster.leaves.findIndex(
    (leaf) => (decode(leaf) as CborMap).get('type') === 'certificate',
  );
  cluster.now += DAY;
  overdue.growTo(cluster.leaves.length + 1);
  t.regex(JSON.stringify(await verified(await overdue.exported(t))), /has no outcome/);

  const recovered = new ArchivedLog();
  const { length } = recovered.tsa.cluster.leaves;
  recovered.tsa.recover(DAY);
  t.like(await verified(await recovered.exported(t)), { code: 0 });
  recovered.tsa.cluster.leaves.length = length;
  t.regex(
    JSON.stringify(await verified(await recovered.growTo(50).exported(t))),
    /do not lead to the membership/,
  );
});

test('every verdict that a released version recorded follows from its log', (t) => {
  for (const folder of releasedVersions.map((version) => fixture(`formats/version-${version}`)))
    for (const file of readdirSync(folder)) {
      const history = decode(readFileSync(`${folder}/${file}`), {
        maxBytes: 1 << 26,
        maxDepth: 8,
      }) as CborMap;
      const records = (history.get('records') as Uint8Array[]).map((leaf) => decode(leaf) as CborMap);
      const policyIn = (record: CborMap) => new CborReader(record, file).map('policy', readClusterPolicy);
      const judgements = new JudgementsInLog();
      let policy = policyIn(records[0] as CborMap);
      const findings = records.flatMap((record, leaf) => {
        if (record.get('type') === 'clusterPolicy') policy = policyIn(record);
        return judgements.inspect(leaf, record.get('type') as string, record, policy) ?? [];
      });
      t.deepEqual(findings, [], file);
    }
});
