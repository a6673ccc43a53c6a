/** Tests leap seconds in the replicated state, and the import of time corrections that are published afterwards. */

import test from 'ava';
import { CommonViewFiles } from '#state-machine/common-view-files.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { sha256 } from '#base/crypto.js';
import {
  circularT,
  circularTRows,
  commonViewPair,
  leapSecondsList,
} from '../../support/base/time/transfer-files.js';
import { hex, text } from '../../support/evidence/random.js';
import {
  JULY_2027,
  approve,
  clockEvidenceStory,
  orderWith,
  withInsertion,
} from '../../support/state-machine/clock-evidence-story.js';
import {
  Cluster,
  deps,
  eventsOf,
  genesisOf,
  memberOf,
  typesOf,
  bornAt,
} from '../../support/state-machine/cluster.js';

test('an approved leap-second list is replicated with its hash and expiry, and its file is a detached body', (t) => {
  const cluster = new Cluster();
  t.is(cluster.stateMachine.leap().table, null);
  const file = text(leapSecondsList(withInsertion));
  const step = orderWith(cluster, 'ada', approve('IERS Bulletin C 73'), file);
  t.deepEqual(typesOf(step), ['leapTable']);
  t.like(cluster.stateMachine.leap().table, {
    hash: withInsertion.hash,
    expires: withInsertion.expiresPosix,
    taiMinusUtc: 38,
    source: 'IERS Bulletin C 73',
    leaf: step.leaf,
  });
  t.is(hex(step.bodies[0]?.bytes ?? new Uint8Array(0)), hex(file));
  t.is(eventsOf(step, 'leapChanged').length, 1);
});

test('a leap-second list is refused if it is invalid, damaged, older, lacks its body, or comes from the wrong role', (t) => {
  const cluster = new Cluster();
  const list = leapSecondsList(builtinLeapTable);
  const rows: [string, string, string, string][] = [
    ['no list', 'ada', 'nothing', 'LEAP_TABLE_INVALID'],
    ['a damaged one', 'ada', list.replace('\t37\t', '\t38\t'), 'LEAP_TABLE_INVALID'],
    ['an operator', 'olga', list, 'ROLE_NOT_ALLOWED'],
    ['an auditor', 'audrey', list, 'ROLE_NOT_ALLOWED'],
  ];
  for (const [what, signer, file, reason] of rows) {
    const step = orderWith(cluster, signer, approve('x'), text(file));
    t.is(step.reason, reason, what);
    t.deepEqual(step.bodies, [], what);
  }
  t.is(cluster.order('ada', approve('x')(sha256(text(list)))).reason, 'DETAILS_MISMATCH');
  t.is(cluster.stateMachine.leap().table, null);
  const newer = { ...builtinLeapTable, updatedPosix: builtinLeapTable.updatedPosix };
  t.true(orderWith(cluster, 'ada', approve('C 72'), text(leapSecondsList(newer))).accepted);
  t.true(orderWith(cluster, 'ada', approve('C 72'), text(list)).accepted, 'the same again');
});

test('the last leap entry for a midnight counts, all are recorded, and only ends of months are accepted', (t) => {
  const cluster = new Cluster();
  const enter = (midnight: bigint, change: -1 | 0 | 1) =>
    cluster.order('olga', { command: 'enterLeap', midnight, change, reference: 'Bulletin C' });
  t.true(enter(JULY_2027, 1).accepted);
  t.true(enter(JULY_2027, 0).accepted);
  t.true(enter(JULY_2027 - 30n * 86_400n, -1).accepted);
  t.deepEqual(
    cluster.stateMachine.leap().entries.map(({ midnight, change }) => [midnight, change]),
    [
      [JULY_2027 - 30n * 86_400n, -1],
      [JULY_2027, 0],
    ],
  );
  for (const midnight of [JULY_2027 + 1n, JULY_2027 + 86_400n, -1n, 1n << 60n]) {
    t.is(enter(midnight, 1).reason, 'MALFORMED');
  }
  t.is(enter(JULY_2027, 2 as never).reason, 'MALFORMED');
  for (let month = 0n; month < 70n; month += 1n) {
    // Januaries from 1970 on are all firsts of a month.
    const days = (month * 365n + (month + 1n) / 4n) * 86_400n;
    t.true(enter(days, 0).accepted, `${1970n + month}`);
  }
  t.is(cluster.stateMachine.leap().entries.length, 72);
});

test('from version 8 one entry covers up to 120 months without a leap second, and no month is forgotten', (t) => {
  const posix = (month: string): bigint => BigInt(Date.parse(month)) / 1000n;
  const enter = (cluster: Cluster, first: string, last: string, change: 0 | 1 = 0) =>
    cluster.order('olga', {
      command: 'enterLeap',
      midnight: posix(first),
      lastMidnight: posix(last),
      change,
      reference: 'CGPM',
    });
  t.false(enter(bornAt(7), '2028-01', '2028-02').accepted);
  const cluster = bornAt(8);
  for (const refused of [
    enter(cluster, '2028-01', '2038-01'),
    enter(cluster, '2028-01', '2027-12'),
    enter(cluster, '2028-01', '2028-02', 1),
  ])
    t.is(refused.reason, 'LEAP_MONTHS_INVALID');
  t.true(enter(cluster, '2028-01', '2037-12').accepted);
  t.true(enter(cluster, '2037-01', '2046-12').accepted);
  const { entries } = restoreStateMachine(cluster.stateMachine.snapshot(), cluster.genesis, deps).leap();
  t.deepEqual([entries.length, entries[0]?.midnight], [19 * 12, posix('2028-01')]);
});

test('a check says whether the node’s list is the approved one', (t) => {
  const records = clockEvidenceStory().steps.flatMap((step) => step.records);
  const check = records.find((record) => record.get('type') === 'leapCheck');
  t.is(check?.get('approved'), true);
  t.is(check?.get('operator'), 'insert');
});

test('every node reads a common view and a Circular T from the files that the signer named', (t) => {
  const records = clockEvidenceStory().steps.flatMap((step) => step.records);
  const view = records.find((record) => record.get('type') === 'commonView');
  t.is(view?.get('of'), 'n1');
  t.is(view?.get('count'), 12);
  t.is(view?.get('nictMinusOwnPs'), 12_600);
  t.is(view?.get('spreadPs'), 85);
  const circular = records.find((record) => record.get('type') === 'circularT');
  t.is(circular?.get('number'), 456);
  t.is((circular?.get('values') as readonly unknown[]).length, 6);
});

test('imports that cannot be used change nothing and say why', (t) => {
  const cluster = new Cluster();
  const { own, nict } = commonViewPair();
  const files = (a: string, b: string) => CommonViewFiles.encode({ own: text(a), nict: text(b) });
  const common = (of: string, body: Uint8Array) =>
    orderWith(cluster, 'olga', (details) => ({ command: 'importCommonView', of, details }), body).reason;
  t.is(common('n9', files(own, nict)), 'MEMBER_UNKNOWN');
  t.is(common('n1', text('no map')), 'IMPORT_INVALID');
  t.is(common('n1', files(own, 'nothing')), 'IMPORT_INVALID');
  t.is(
    common('n1', files(own, nict.replaceAll('61000', '61001'))),
    'IMPORT_INVALID',
    'every checksum is wrong',
  );
  t.is(common('n1', files(own, nict)), '');
  const circular = (body: string) =>
    orderWith(cluster, 'olga', (details) => ({ command: 'importCircularT', details }), text(body)).reason;
  t.is(circular('nothing'), 'IMPORT_INVALID');
  t.is(circular(circularT('present', 1, 61_037, circularTRows.slice(0, 2))), 'IMPORT_INVALID');
  t.is(circular(circularT('before437', 1, 61_037, circularTRows)), '');
});

test('a common view is imported for every member there ever was, not only for those of the genesis', (t) => {
  const { own, nict } = commonViewPair();
  const files = CommonViewFiles.encode({ own: text(own), nict: text(nict) });
  const cluster = new Cluster();
  const imported = (of: string) =>
    orderWith(cluster, 'olga', (details) => ({ command: 'importCommonView', of, details }), files).reason;
  cluster.configure(['n1', 'n2', 'w1']);
  cluster.order('ada', { command: 'replaceNode', node: 'n2', member: memberOf('n3', 'osaka'), reason: '' });
  cluster.configure(['n1', 'n3', 'w1']);
  t.is(imported('n3'), '');
  t.is(imported('n2'), '', 'it has left since');
  t.is(imported('n9'), 'MEMBER_UNKNOWN');
});

test('version 6 accepts real-world correction files that version 5 refuses, and records their defects', (t) => {
  const { own, nict } = commonViewPair();
  const files = (mine: string) => CommonViewFiles.encode({ own: text(mine), nict: text(nict) });
  const list = text(`\uFEFF${leapSecondsList(builtinLeapTable)}`);
  for (const version of [5, 6]) {
    const cluster = bornAt(version);
    const view = (mine: string) =>
      orderWith(
        cluster,
        'olga',
        (details) => ({ command: 'importCommonView', of: 'n1', details }),
        files(mine),
      );
    const damaged = view(own.replace(/CKSUM = ../, 'CKSUM = 00').replace('G05 FF', 'G06 FF'));
    const circular = orderWith(
      cluster,
      'olga',
      (details) => ({ command: 'importCircularT', details }),
      text(circularT('namedBelow', 206, 53_399, circularTRows)),
    );
    const approved = orderWith(cluster, 'ada', approve('C 72'), list);
    const reasons = [damaged, circular, approved].map(({ reason }) => reason);
    if (version === 5) {
      t.deepEqual(reasons, ['IMPORT_INVALID', 'IMPORT_INVALID', 'LEAP_TABLE_INVALID']);
      t.false(view(own).records[0]?.has('signal'));
      continue;
    }
    t.deepEqual(reasons, ['', '', '']);
    const record = damaged.records[0];
    t.is(record?.get('signal'), 'G L3P');
    t.is(record?.get('count'), 11);
    const receiver = record?.get('own') as ReadonlyMap<string, unknown>;
    t.is(receiver.get('headerChecksum'), 'differs');
    t.deepEqual(receiver.get('wrongLines'), [21]);
    t.is((circular.records[0]?.get('uncertainty') as ReadonlyMap<string, unknown>).get('u'), 1_900);
  }
});

test('leap-second state survives a snapshot, and an older snapshot restores without it', (t) => {
  const cluster = clockEvidenceStory();
  const restored = restoreStateMachine(cluster.stateMachine.snapshot(), genesisOf(), deps);
  t.deepEqual(restored.leap(), cluster.stateMachine.leap());
  t.is(hex(restored.snapshot()), hex(cluster.stateMachine.snapshot()));
  t.deepEqual(restoreStateMachine(new Cluster().stateMachine.snapshot(), genesisOf(), deps).leap(), {
    table: null,
    entries: [],
  });
});
