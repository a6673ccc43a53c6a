/** Tests how the review after a recovery finds receipts among the files that people have collected, such as copies of a TSA's store. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import test from 'ava';
import { readKeptFiles } from '#operations/procedures/recovery/kept-files.js';
import { directoryFor } from '../../../support/directory-for.js';
import { genesisOf } from '../../../support/state-machine/cluster.js';
import { memoryLog } from '../../../support/operations/memory-log.js';

function writeFiles(folder: string, names: readonly string[]): void {
  for (const name of names) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), 'contents');
  }
}

const unread = (): never => {
  throw new Error('no file needs the log');
};

const review = (path: string) =>
  readKeptFiles(memoryLog([], { leaves: unread }), { paths: [path], genesis: genesisOf() });

test('the review takes the receipts from a copy of a TSA’s store, and names only files that no store has', async (t) => {
  const store = directoryFor(t, 'taa-kept-');
  const receipt = 'certificates/d-1/2027/02/0000000001.receipt';
  const foreign = ['MEMBERS.txt', 'tokens/invoice.tsr'];
  const ofStore = [
    ...['LOCK', 'MEMBERS', 'NOTICES', 'STOP', 'FAULTS', 'tls-renewed.crt', 'expired-tokens.csv'],
    ...['tokens/12.v1', 'reports/2027-01-1.cbor', 'failures/2027/02/03.jsonl'],
    ...['proven/BEGIN', 'proven/3.v1', 'unchecked-tokens/1.csv'],
  ];
  writeFiles(store, [receipt, ...foreign, ...ofStore]);
  const { receipts, unused } = await review(store);
  t.deepEqual(receipts, [join(store, receipt)]);
  t.deepEqual(
    unused.map(({ file }) => relative(store, file)),
    foreign,
  );
});

test('the review lists the system folders of a medium, and reads one only if it is named', async (t) => {
  const medium = directoryFor(t, 'taa-kept-');
  writeFiles(medium, ['1.receipt', '#recycle/2.receipt', '@eaDir/1.receipt/SYNOINDEX', 'lost+found/#12']);
  const { receipts, unused } = await review(medium);
  t.deepEqual(receipts, [join(medium, '1.receipt')]);
  t.deepEqual(
    unused.map(({ file }) => relative(medium, file)),
    ['#recycle', '@eaDir', 'lost+found'],
  );
  t.like(await review(join(medium, '#recycle')), { receipts: [join(medium, '#recycle/2.receipt')] });
});
