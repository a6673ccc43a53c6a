/** Lists of entries as people write them: what cannot be read in one way only is refused with its line. */

import test from 'ava';
import { responsibleAs, sitesAs, subscribersAs } from '../../cmd/taactl/entry-names.js';
import { rowsIn } from '../../cmd/taactl/register-list-file.js';
import { text } from '../verify/random.js';

test('of two columns with one meaning, the last one won', (t) => {
  t.throws(() => rowsIn('a.csv', text('種類,件名,文書,ファイル\ntraining,研修,a.pdf,\n')), {
    message: 'a.csv, line 1: "文書" and "ファイル" both mean files; keep one of them',
  });
  t.throws(() => rowsIn('a.yaml', text('- kind: training\n  title: A\n- title: B\n  Name: C\n')), {
    message: 'a.yaml, line 3: "title" and "Name" both mean title; keep one of them',
  });
  t.like(rowsIn('a.csv', text('No,#,kind,title\n1,1,training,A\n')), [{ line: 2, cells: { title: 'A' } }]);
});

test('a comma in a title cut it short', (t) => {
  t.throws(() => rowsIn('a.csv', text('kind,title\ntraining,A\ntraining,Course, spring\n')), {
    message: /^a\.csv, line 3: it has more cells than the 2 of the header; put quotes/,
  });
  t.like(rowsIn('a.csv', text('kind,title\ntraining,"Course, spring",,\n')), [
    { cells: { title: 'Course, spring' } },
  ]);
});

const known = { people: ['suzuki', 'Ito', 'ITO'], sites: ['tokyo'], subscribers: ['s-1'] };

test('a registered person in other letters was taken for an outsider, whom nobody tells', (t) => {
  t.deepEqual(responsibleAs('Suzuki', known), { responsible: 'suzuki', people: '' });
  t.deepEqual(responsibleAs('ITO', known), { responsible: 'ITO', people: '' });
  t.deepEqual(responsibleAs('ito', known), { responsible: '-', people: 'ito' });
});

test('sites and subscribers get their own spelling; only a paper may name a subscriber who is to come', (t) => {
  t.deepEqual(sitesAs(['ＴＯＫＹＯ', 'kobe'], known, true), ['tokyo', 'kobe']);
  t.true('fault' in sitesAs(['kobe'], known, false));
  t.deepEqual(subscribersAs(['S-1', 'All'], known, 'incident'), ['s-1', 'all']);
  t.true('fault' in subscribersAs(['s-2'], known, 'incident'));
  t.deepEqual(subscribersAs(['s-2'], known, 'training'), ['s-2']);
});
