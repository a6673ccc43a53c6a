/** The files that people collect for the review after a recovery. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import test from 'ava';
import { readKeptFiles } from '#operations/procedures/recovery/kept-files.js';
import { directoryFor } from '../../../support/directory-for.js';
import { genesisOf } from '../../../support/state-machine/cluster.js';

test('the review takes the receipts from a copy of a TSA’s store, and names only files that no store has', async (t) => {
  const store = directoryFor(t, 'taa-kept-');
  const receipt = 'certificates/d-1/2027/02/0000000001.receipt';
  const foreign = ['MEMBERS.txt', 'tokens/invoice.tsr'];
  const ofStore = [
    ...['LOCK', 'MEMBERS', 'NOTICES', 'STOP', 'FAULTS', 'tls-renewed.crt', 'expired-tokens.csv'],
    ...['tokens/12.v1', 'reports/2027-01-1.cbor', 'failures/2027/02/03.jsonl'],
    ...['proven/BEGIN', 'proven/3.v1', 'unchecked-tokens/1.csv'],
  ];
  for (const name of [receipt, ...foreign, ...ofStore]) {
    mkdirSync(dirname(join(store, name)), { recursive: true });
    writeFileSync(join(store, name), 'contents');
  }
  const unread = (): never => {
    throw new Error('no file needs the log');
  };
  const { receipts, unused } = await readKeptFiles(
    { size: () => Promise.resolve(0), leaves: unread },
    { paths: [store], genesis: genesisOf() },
  );
  t.deepEqual(receipts, [join(store, receipt)]);
  t.deepEqual(
    unused.map(({ file }) => relative(store, file)),
    foreign,
  );
});
