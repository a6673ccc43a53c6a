/** The rules that need no signature to break: whoever holds a quorum of log keys could write such records. */

import test from 'ava';
import { JudgementsInLog } from '../../../../src/auditor/checks/judgements.js';
import { precheck } from '../../../../src/auditor/checks/precheck.js';
import { RecordChecks } from '../../../../src/auditor/checks/record-checks.js';
import { decode, encode, type CborMap, type CborValue } from '../../../../src/base/cbor.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';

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
  const { authority, leaves } = cluster;
  const terms = precheck(leaves, genesis, { keys: new Map(), policies: [] })[leafOf('certificate')]
    ?.certificate?.terms;
  if (terms === undefined) throw new Error('the certificate does not verify');
  const faultWith = (change: object): string | null => {
    const judgements = new JudgementsInLog();
    records.forEach((record, at) =>
      judgements.inspect(at, record.get('type') as string, record, authority.policy()),
    );
    return judgements.certify(
      leafOf('measurement'),
      'n1',
      { ...terms, ...change },
      authority.membership().current,
    );
  };
  t.is(faultWith({}), null);
  for (const field of Object.keys(terms))
    t.is(faultWith({ [field]: 1n }), `${field} of the certificate does not follow from the records`);
});
