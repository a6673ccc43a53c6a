/** Tests that a check searches the files beside a document for the document's stamp, and that unrelated files there never spoil the result. */

import test from 'ava';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import {
  april,
  recordOf,
  sample,
  tokenOver,
  trustingJudge,
  eachRow,
  eachResult,
} from '../../../../support/verifier/documents/documents.js';
import { signatureOver, withSignatureStamp } from '../../../../support/verifier/documents/signatures.js';
import { zipOf } from '../../../../support/verifier/documents/zip.js';

const invoice = Buffer.from('an invoice');
const other = Buffer.from('another document');

const fileOf = (name: string, bytes: Uint8Array, isNeighbour: boolean): DocumentFile => ({
  name,
  isNeighbour,
  open: () => Promise.resolve(bytesSource(bytes)),
});

const neighbours: Readonly<Record<string, () => Uint8Array>> = {
  'a stamped signature that states no digest': () =>
    signatureOver(other, { isDirect: true, unsigned: withSignatureStamp }),
  'a signature of the document without a stamp': () => signatureOver(invoice),
};

for (const [what, signature] of Object.entries(neighbours))
  test(`a renamed document finds its token beside ${what}`, async (t) => {
    const files = [
      fileOf('renamed.txt', invoice, false),
      fileOf('a.p7s', signature(), true),
      fileOf('b.tsr', tokenOver(invoice), true),
    ];
    const answers: string[] = [];
    for await (const { answer } of eachRow(files, trustingJudge)) answers.push(answer);
    t.deepEqual(answers, ['yes']);
  });

const asked = (name: string, bytes: Uint8Array): DocumentFile => fileOf(name, bytes, false);
const neighbour = (name: string, bytes: Uint8Array): DocumentFile => fileOf(name, bytes, true);
const locked = (name: string, isNeighbour: boolean): DocumentFile => ({
  name,
  isNeighbour,
  open: () => Promise.reject(new Error('permission denied')),
});
const token = tokenOver(invoice);

async function resultsOf(files: readonly DocumentFile[]): Promise<string> {
  const lines: string[] = [];
  for await (const { file, answer } of eachResult(files, trustingJudge)) lines.push(`${file} ${answer}`);
  return lines.sort().join(', ');
}

const checks: readonly (readonly [string, readonly DocumentFile[], string])[] = [
  [
    'a token whose document was renamed',
    [asked('a.tsr', token), neighbour('b', other), neighbour('c', invoice)],
    'c yes',
  ],
  [
    'a token beside a file that cannot be opened',
    [asked('a.tsr', token), locked('a.doc', true), locked('b.pdf', false), neighbour('c', invoice)],
    'b.pdf unreadable, c yes',
  ],
  ['a token whose document cannot be opened', [asked('a.tsr', token), locked('a', false)], 'a unreadable'],
  [
    'a token with two equal namesakes, of which one is asked about',
    [asked('a.tsr', token), neighbour('a.bak', invoice), asked('a.txt', invoice)],
    'a.txt yes',
  ],
  [
    'a token with two equal files, of which one is asked about',
    [asked('a.tsr', token), neighbour('b', invoice), asked('c', invoice)],
    'c yes',
  ],
  [
    'an edited document whose original nobody asked about',
    [asked('a.txt', other), asked('a.txt.tsr', token), neighbour('a.bak', invoice)],
    'a.txt altered',
  ],
  [
    'an edited document and an unrelated namesake',
    [neighbour('a.doc', Buffer.from('notes')), asked('a.txt', other), asked('a.tsr', token)],
    'a.txt altered',
  ],
  [
    'a document among damaged tokens and ZIP files that nobody asked about',
    [
      asked('a.txt', invoice),
      neighbour('a.tsr', other),
      neighbour('x.zip', zipOf([['b.txt', other]])),
      neighbour('b.pdf', sample('stamped.pdf')),
    ],
    'a.txt noStamp',
  ],
];

for (const [title, files, expected] of checks)
  test(`the check of ${title} lists: ${expected}`, async (t) => void t.is(await resultsOf(files), expected));

test('the search for a renamed document reads no neighbour beyond its budget of 1 GB', async (t) => {
  let reads = 0;
  const read = (): Promise<Uint8Array> => {
    reads += 1;
    return Promise.reject(new Error('too slow'));
  };
  const large = (name: string): DocumentFile => ({
    name,
    isNeighbour: true,
    open: () => Promise.resolve({ size: 600_000_000, read }),
  });
  t.is(
    await resultsOf([asked('a.tsr', token), large('b.iso'), large('c.iso'), neighbour('d', invoice)]),
    'd yes',
  );
  t.is(reads, 1);
});

test('a check closes every file that it opens, and its progress ends at the number of files', async (t) => {
  let openFiles = 0;
  const counted = (name: string, bytes: Uint8Array): DocumentFile => ({
    name,
    open: () => {
      openFiles += 1;
      return Promise.resolve({ ...bytesSource(bytes), close: () => void (openFiles -= 1) });
    },
  });
  const files = [
    counted('a', invoice),
    counted('a.tsr', token),
    counted('b.zip', other),
    counted('c.pdf', other),
  ];
  let progress = '';
  const onProgress = (done: number, count: number): void => void (progress = `${done} of ${count}`);
  const answers: string[] = [];
  for await (const { answer } of eachRow(files, trustingJudge, { onProgress })) answers.push(answer);
  t.deepEqual(answers, ['yes', 'unreadable', 'unreadable']);
  t.deepEqual([openFiles, progress], [0, '4 of 4']);
});

for (const [older, renewal] of [
  ['a.txt.tsr', 'renewals/a.txt.tsr'],
  ['sent/a.txt.tsr', 'renewals/a.txt.tsr'],
  ['a.txt.tst', 'a.txt.tsr'],
] as const)
  test(`${renewal} over ${older} is a renewal, and no sign of an edit`, async (t) => {
    const stamps = { [renewal]: tokenOver(token, 20), [older]: token };
    const files = { 'a.txt': invoice, ...stamps };
    const { documents } = await recordOf(files);
    t.like(documents, [{ file: 'a.txt', answer: 'yes', time: april(1), next: 'none' }]);
    t.is(documents[0]?.rows.length, 2);
    t.deepEqual((await recordOf(files, { from: april(10) })).documents, []);
    const edited = await recordOf({ 'a.txt': other, ...stamps });
    t.is(edited.documents.find(({ file }) => file === 'a.txt')?.answer, 'altered');
  });

const layouts: Readonly<Record<string, (n: number) => readonly [document: string, token: string]>> = {
  'in a subfolder': (n) => [`${n}.txt`, `tokens/${n}.txt.tsr`],
  'under other names': (n) => [`${n}.txt`, `stamp-${n}.tsr`],
  'in a folder for each document': (n) => [`${n}/invoice.txt`, `${n}/stamp.tsr`],
};

for (const [where, namesOf] of Object.entries(layouts))
  test(`the work for identical documents with tokens ${where} grows with their number, and not with its square`, async (t) => {
    const countLooksAtNames = async (count: number): Promise<number> => {
      let looks = 0;
      const watched = (name: string, bytes: Uint8Array): DocumentFile => ({
        ...asked(name, bytes),
        get name() {
          looks += 1;
          return name;
        },
      });
      const files = Array.from({ length: count }, (_, n) => namesOf(n)).flatMap(([document, stampFile]) => [
        watched(document, invoice),
        watched(stampFile, token),
      ]);
      const results = await Array.fromAsync(eachResult(files, trustingJudge));
      t.is(results.filter(({ answer }) => answer === 'yes').length, count);
      return looks;
    };
    t.true((await countLooksAtNames(120)) < 4.2 * (await countLooksAtNames(30)));
  });

test('the work for copies of a document and of its renewal grows with their number, and not with its square', async (t) => {
  const renewal = tokenOver(token, 20);
  const countOpenings = async (count: number): Promise<number> => {
    let openings = 0;
    const counted = (name: string, bytes: Uint8Array): DocumentFile => ({
      name,
      open: () => {
        openings += 1;
        return Promise.resolve(bytesSource(bytes));
      },
    });
    const copies = Array.from({ length: count }, (_, n) => [
      counted(`${n}.txt`, invoice),
      counted(`r/${n}.tsr`, renewal),
    ]);
    await Array.fromAsync(
      eachResult([counted('a', invoice), counted('a.tsr', token), ...copies.flat()], trustingJudge),
    );
    return openings;
  };
  t.true((await countOpenings(40)) <= 12 * (await countOpenings(4)));
});

test('the TAAs are asked once about a token, however many documents and folders have it', async (t) => {
  const asked: string[] = [];
  const judge: AskTaas = (one, bytes) => {
    asked.push(one.genTime);
    return trustingJudge(one, bytes);
  };
  const pdf = sample('stamped.pdf');
  const copies = { 'x/a': invoice, 'x/a.tsr': token, 'y/a': invoice, 'y/ts/a.tsr': token, 'z/a': invoice };
  const { documents } = await recordOf({ ...copies, 'x/b.pdf': pdf, 'y/b.pdf': pdf }, {}, judge);
  t.deepEqual(new Set(documents.map(({ answer }) => answer)), new Set(['yes']));
  t.is(asked.length, 2);
});

test('a document outside the period stays unjudged, and so does its copy', async (t) => {
  const unasked = (): never => {
    throw new Error('the judge was asked');
  };
  const judge: AskTaas = Object.assign(unasked, { knowsSigner: () => Promise.resolve(true) });
  const files = { 'x/a': invoice, 'x/a.tsr': token, 'tokens/1.tsr': tokenOver(invoice, 2), 'y/a': invoice };
  t.deepEqual((await recordOf(files, { from: april(10) }, judge)).documents, []);
});
