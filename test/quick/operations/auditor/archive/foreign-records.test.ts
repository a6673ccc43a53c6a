/** Tests the verification of evidence records that other programs wrote. Only a wrong hash or signature makes a record count as damaged. */

import { hash, sign } from 'node:crypto';
import test from 'ava';
import {
  judgeEvidenceRecord,
  requireRenewable,
  type ProtectedData,
} from '#operations/auditor/archive/evidence.js';
import { bytesObject } from '#operations/auditor/archive/inspect.js';
import { verdictOf } from '#operations/auditor/audit-report.js';
import { bytesOf, concat } from '#base/bytes.js';
import {
  bitString,
  context,
  DerReader,
  encode,
  integer,
  octetString,
  oid,
  sequence,
  Tag,
} from '#base/der.js';
import { oids } from '#base/oids.js';
import { encodeGenTime, signToken } from '#lab/rfc3161/token.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodeName } from '#platform/pki/certificate-encoding.js';
import { NS_PER_S } from '#base/time/types.js';
import { readEvidenceRecord } from '#evidence/renewal/evidence-record.js';

const ids = { ...oids, sha1: '1.3.14.3.2.26', sha224: '2.16.840.1.101.3.4.2.4', md5: '1.2.840.113549.2.5' };
type Hash = 'md5' | 'sha1' | 'sha224' | 'sha256' | 'sha512';
type Values = readonly Uint8Array[];

const FIRST = 1_800_000_000;
const validity = { notBefore: FIRST - 1_000, notAfter: 2_100_000_000 };
const trusted = createUnit('TSA', validity);
const stranger = createUnit('TSA', validity);
const trust = { roots: [trusted.root], now: FIRST + 100 };
const DATA = bytesOf('evidence');

const digest = (name: Hash, ...parts: Values): Uint8Array => hash(name, concat(parts), 'buffer');
const sorted = (...values: Values): Values => values.toSorted((a, b) => Buffer.compare(a, b));

function stamp(
  name: Hash,
  imprint: Uint8Array,
  { lists = new Array<Values>(), unit = trusted, at = FIRST } = {},
) {
  const hashed = sequence(sequence(oid(ids[name])), octetString(imprint));
  const info = sequence(
    integer(1),
    oid('1.2.3'),
    hashed,
    integer(1),
    encodeGenTime(BigInt(at) * NS_PER_S, 0),
  );
  const token = signToken(info, {
    hash: { name: 'sha256', oid: oids.sha256 },
    signerId: sequence(encodeName('TSA root'), integer(1)),
    algorithm: sequence(oid(oids.ecdsaSha256)),
    attributes: [],
    certificate: unit.certificate,
    sign: (message) => sign('sha256', message, unit.key),
  });
  const tree = encode(context(2, true), concat(lists.map((list) => sequence(...list.map(octetString)))));
  return lists.length === 0 ? sequence(token) : sequence(tree, token);
}

/** Each time-stamp is a chain of its own. */
const chainsOf = (...stamps: Values): Uint8Array => sequence(...stamps.map((each) => sequence(each)));
const renewalPair = (first: Uint8Array): Values => [
  digest('sha512', DATA),
  digest('sha512', chainsOf(first)),
];
const renewed = (first: Uint8Array, at = FIRST + 10): Values => [
  first,
  stamp('sha512', digest('sha512', ...renewalPair(first)), { at }),
];

const dataWith = (stamps: Values, data = DATA): ProtectedData => ({
  file: 'case.ers',
  record: readEvidenceRecord(sequence(integer(1), sequence(), chainsOf(...stamps))),
  required: new Map([['case', bytesObject(() => data)]]),
  erasable: new Map(),
});

function judged(stamps: Values, data = DATA) {
  const { findings, verified } = judgeEvidenceRecord(dataWith(stamps, data), trust);
  return { verdict: verdictOf(findings), since: verified?.provenSince, detail: findings[0]?.detail ?? '' };
}

const own = digest('sha256', DATA);

test('each reading of the hash tree of RFC 4998 is accepted, for its own data only', (t) => {
  const other = new Uint8Array(32);
  const node = (...values: Values): Uint8Array => digest('sha256', ...sorted(...values));
  const trees: readonly (readonly [string, Values[], Uint8Array])[] = [
    ['a single value passed up', [[own], [other]], node(own, other)],
    ['a single value hashed again', [[own], [other]], node(node(own), other)],
    [
      'a result repeated',
      [
        [own, other],
        [other, node(own, other)],
      ],
      node(node(own, other), other),
    ],
    ['a list unsorted', [[own, other]], digest('sha256', own, other)],
  ];
  const forged = bytesOf('forged');
  for (const [reading, lists, root] of trees) {
    t.like(judged([stamp('sha256', root, { lists })]), { verdict: 'intact', since: FIRST }, reading);
    const replaced = lists.map((list) =>
      list.map((value) => (value === own ? digest('sha256', forged) : value)),
    );
    t.is(judged([stamp('sha256', root, { lists: replaced })], forged).verdict, 'damaged', reading);
  }
});

test('a hash-tree renewal may sort the hashes of the data and of the earlier chains', (t) => {
  for (;;) {
    const first = stamp('sha256', own);
    const pair = renewalPair(first);
    if (sorted(...pair)[0] === pair[0]) continue;
    t.like(judged([first, stamp('sha512', digest('sha512', ...sorted(...pair)))]), { verdict: 'intact' });
    return;
  }
});

test('a missing root or an aged algorithm costs a record its first date, and hides no damage', (t) => {
  const sha1 = sequence(oid('1.2.840.10045.4.1'));
  const body = DerReader.whole(trusted.certificate, Tag.sequence).into(Tag.sequence);
  const fields: Uint8Array[] = [];
  while (!body.done) fields.push(body.any().bytes);
  // A certificate names its algorithm twice, the first time after its version and its serial number.
  const certificate = sequence(sequence(...fields.with(2, sha1)), sha1, bitString(own));
  const cases = [
    [stamp('sha256', own, { unit: stranger }), /the certificate of "TSA root" is needed/],
    [stamp('sha256', own, { unit: { ...trusted, certificate } }), /"TSA" is signed with SHA-1/],
    [stamp('sha256', own, { at: FIRST - 2_000 }), /was not valid before/],
    [stamp('sha1', digest('sha1', DATA)), /hash algorithm sha1/],
    [stamp('sha224', digest('sha224', DATA)), /hash algorithm sha224/],
  ] as const;
  for (const [first, cause] of cases) {
    t.regex(judged([first]).detail, cause);
    t.like(judged([first]), { verdict: 'incomplete', since: undefined });
    t.like(judged(renewed(first)), { verdict: 'incomplete', since: FIRST + 10 });
    t.is(judged([first], bytesOf('changed')).verdict, 'damaged');
  }
  t.is(judged([stamp('sha256', own, { unit: { ...stranger, key: trusted.key } })]).verdict, 'damaged');
  t.is(judged([stamp('md5', digest('md5', DATA))]).verdict, 'incomplete');
  t.regex(judged(renewed(stamp('sha256', own), FIRST - 1)).detail, /dated earlier/);
  t.like(readEvidenceRecord(bytesOf('<?xml version="1.0"?>')), { cause: 'unsupported' });
});

test('a record with an aged algorithm can be renewed, and one with a missing root cannot', (t) => {
  const plan = (first: Uint8Array) =>
    requireRenewable(dataWith([first]), { ...trust, request: () => Promise.reject(new Error('not needed')) });
  t.like(plan(stamp('sha1', digest('sha1', DATA))), { kind: 'hashTree', hash: 'sha512' });
  t.throws(() => plan(stamp('sha256', own, { unit: stranger })), { code: 'NOT_RENEWED' });
});
