/** Tests the import of lists of register entries as people write them. An ambiguous value is refused with its line. */

import test from 'ava';
import {
  resolveResponsible,
  resolveSites,
  resolveSubscribers,
} from '#operations/operator/register/entry-names.js';
import { plainFields } from '../../../../cmd/taactl/commands/register/entry-options.js';
import { parseEntryList } from '#operations/operator/register/list-file.js';
import { documentOf } from '#operations/cluster-client/documents.js';
import { entryOf } from '#state-machine/register/entry-list.js';
import { decodeTexts, MAX_NOTE } from '#state-machine/register/texts.js';
import { textsDocument } from '#operations/operator/register/entry-documents.js';
import { parseDay } from '#operations/operator/register/entries.js';

test('two columns with one meaning are refused', (t) => {
  t.throws(() => parseEntryList('a.csv', '種類,件名,発行日,開始日\ntraining,研修,2026-04-01,\n'), {
    message: 'a.csv, line 1: "発行日" and "開始日" both mean from; keep one of them',
  });
  t.throws(() => parseEntryList('a.yaml', '- kind: training\n  title: A\n- title: B\n  Name: C\n'), {
    message: 'a.yaml, line 3: "title" and "Name" both mean title; keep one of them',
  });
  const wide = 'No,#,kind,title,file,file,file,note,remarks\n1,1,training,A,a.pdf,,b.pdf,one,two\n';
  t.like(parseEntryList('a.csv', wide), [{ line: 2, cells: { files: 'a.pdf\nb.pdf', note: 'one\ntwo' } }]);
});

test('a key beside the entries of a YAML list is refused with its line, unless an alias uses its anchor', (t) => {
  const entries = 'entries:\n  - { kind: contract, title: A, readers: team }\n';
  const parse = (list: string) => parseEntryList('a.yaml', list);
  t.throws(() => parse(`defaults: { readers: team }\n${entries}`), { message: /line 1: .* key defaults / });
  t.throws(() => parse(`${entries}entries-2027:\n  - { kind: contract, title: B }\n`), {
    message: /line 3: .* key entries-2027 /,
  });
  t.throws(() => parse(`unused: &u team\n${entries}`), { message: /line 1: .* key unused / });
  for (const anchors of ['team: &t team', 'names: { readers: &t team }'])
    t.like(parse(`${anchors}\n${entries.replace('team', '*t')}`), [{ cells: { readers: 'team' } }]);
});

test('a YAML list gives the cells that were typed, as a CSV list does', (t) => {
  const cellOf = (name: string, list: string) => parseEntryList(name, list)[0]?.cells.title;
  const numbers = [
    '0012',
    '2026.10',
    '0300000000',
    '12E3',
    '0x1F',
    '0o17',
    '+81',
    '.inf',
    '12345678901234567890',
  ];
  for (const typed of [...numbers, 'True', 'FALSE', '20270401', '2027-04-01']) {
    t.is(cellOf('a.csv', `kind,title\ntraining,${typed}\n`), typed);
    for (const version of ['', '%YAML 1.1\n---\n'])
      t.is(cellOf('a.yaml', `${version}- title: ${typed}\n`), typed);
  }
});

test('sequences and aliases of a YAML list keep their text too, and null is an empty cell', (t) => {
  const list = `
entries:
  - { subscribers: &both [0012, &one 0013], note: null, due: ~ }
  - subscribers: *both
    title: *one
    note:
`;
  t.deepEqual(
    parseEntryList('a.yaml', list).map(({ cells }) => cells),
    [
      { subscribers: '0012\n0013', note: '', due: '' },
      { subscribers: '0012\n0013', title: '0013', note: '' },
    ],
  );
});

test('an unquoted comma in a title is refused with its line', (t) => {
  t.throws(() => parseEntryList('a.csv', 'kind,title\ntraining,A\ntraining,Course, spring\n'), {
    message: /^a\.csv, line 3: it has more cells than the 2 of the header; put quotes/,
  });
  t.like(parseEntryList('a.csv', 'kind,title\ntraining,"Course, spring",,\n'), [
    { cells: { title: 'Course, spring' } },
  ]);
});

test('the header decides the separator, whatever the cells and a title hold', (t) => {
  const sites = 'tokyo;osaka;fukuoka;sapporo';
  const rows = (list: string) => parseEntryList('a.csv', list).map(({ cells }) => cells);
  t.like(rows(`Papers; 2027; all; sites\nkind,title,site\n${`a,t,${sites}\n`.repeat(5)}`), [
    { title: 't', sites },
  ]);
  t.like(rows(`Papers, 2027\n"kind";"title"\n${'a;one, two, three, four\n'.repeat(5)}`), [
    { title: 'one, two, three, four' },
  ]);
  t.like(rows('\u200b種類\t件名\tValid　Until\na\tb,c;d,e;f\t無期限\n'), [
    { title: 'b,c;d,e;f', until: '無期限' },
  ]);
  t.like(entryOf({ kind: 'ＴＲＡＩＮＩＮＧ\u200b', title: 't', sites: 'tokyo，osaka；kobe' }), {
    kind: 'training',
    fields: { sites: ['tokyo', 'osaka', 'kobe'] },
  });
});

test('a paper may be valid without an end', (t) => {
  for (const until of ['無期限', '期限なし', 'Indefinite', '－'])
    t.deepEqual(plainFields({ until }), { until: null });
});

test('a note that is too long to read back is refused', (t) => {
  const make = (bytes: Uint8Array) => documentOf(new Uint8Array(32), bytes);
  const longest = '長'.repeat(MAX_NOTE);
  const files = Array.from({ length: 64 }, () => '名'.repeat(255));
  const texts = { title: '\ufa19ガ', people: longest, note: longest, files };
  t.deepEqual(decodeTexts(textsDocument({ ...texts, title: '\ufa19カ\u3099' }, make).bytes), texts);
  t.throws(() => textsDocument({ ...texts, note: `${longest}.` }, make), { message: /note has 20001 char/ });
  t.throws(() => textsDocument({ ...texts, files: [...files, 'a'] }, make), { message: /65 documents/ });
});

test('a day that an entry cannot hold is refused with what to do', (t) => {
  t.throws(() => parseDay('until', '9999/12/31'), {
    message: /^until: .*name a nearer day, or none/,
  });
  t.throws(() => parseDay('from', '昭和39年10月1日'), {
    message: /between 1970-01-02 and 2243-.*into the note/,
  });
});

test('a day that was set can be cleared', (t) => {
  t.deepEqual(plainFields({ from: '2026-04-01', until: 'なし', due: 'None' }), {
    from: 20_544,
    until: null,
    due: null,
  });
});

test('a change cannot empty the title of an entry', (t) => {
  t.throws(() => plainFields({ title: ' ' }), { message: /--title is empty/ });
});

const known = { people: ['suzuki', 'Ito', 'ITO'], sites: ['tokyo'], subscribers: ['s-1'] };

test('a registered person is recognised in other letter case', (t) => {
  t.deepEqual(resolveResponsible('Suzuki', known), { responsible: 'suzuki', people: '' });
  t.deepEqual(resolveResponsible('ITO', known), { responsible: 'ITO', people: '' });
  t.deepEqual(resolveResponsible('ito', known), { responsible: '-', people: 'ito' });
});

test('sites and subscribers get their registered spelling, and only a document may name a future subscriber', (t) => {
  t.deepEqual(resolveSites(['ＴＯＫＹＯ', 'kobe'], known, true), ['tokyo', 'kobe']);
  t.true('fault' in resolveSites(['kobe'], known, false));
  t.deepEqual(resolveSubscribers(['S-1', 'All'], known, 'incident'), ['s-1', 'all']);
  t.true('fault' in resolveSubscribers(['s-2'], known, 'incident'));
  t.true('fault' in resolveSubscribers([''], known, 'training'));
  t.deepEqual(resolveSubscribers(['s-2'], known, 'training'), ['s-2']);
});
