/** Tests how `taactl` checks and describes an imported file, before the order that records the file in the log is signed. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import {
  readImports,
  readByRulesInForce,
  requireBodyFits,
} from '#operations/operator/orders/imported-files.js';
import { parseCggtts } from '#base/time/cggtts.js';
import { cggtts, type Track } from '../../../support/base/time/transfer-files.js';
import { directoryFor } from '../../../support/directory-for.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import { compareFiles, warningsOf } from '#operations/operator/orders/common-view-checks.js';

const clusterAt = (stateMachineVersion: number): ClusterAccess =>
  ({
    connection: { call: () => Promise.resolve({ value: { stateMachineVersion }, node: 'n1' }) },
  }) as unknown as ClusterAccess;

const tracks = [7, 8, 9].map((satellite): Track => ({ satellite, mjd: 61_000, start: '001800', refSys: 1 }));
const file = cggtts('2E', 'TAA1', tracks, (lines) => `${lines.join('')}CKSUM =`);

test('a file is read by the rules in force, and a refusal by an older version names the remedy', async (t) => {
  const read = (version: number) =>
    readByRulesInForce(clusterAt(version), (rules) => parseCggtts(file, rules));
  t.is((await read(6)).tracks.length, 3);
  await t.throwsAsync(read(5), {
    code: 'STATE_MACHINE_OLDER',
    message: /at version 5 and would refuse this: .*header's checksum.*taactl node raise-version 6/,
  });
  await t.notThrowsAsync(requireBodyFits(clusterAt(6), 700_000));
  await t.throwsAsync(requireBodyFits(clusterAt(5), 700_000), {
    message: /700,000 bytes.*524,288.*raise-version 6/,
  });
});

test('of two files, the one that is refused is named', (t) => {
  const nict = cggtts('2E', 'NICT', tracks);
  t.is(compareFiles(file, nict, 'practice').view.count, 3);
  t.throws(() => compareFiles(file, 'nothing', 'practice'), { message: /^--nict: CGGTTS file refused/ });
  t.throws(() => compareFiles(file, nict, 'definition'), { message: /^--own: .*checksum/ });
});

test('a file that is too large for a record is refused before any node is asked', (t) => {
  const directory = directoryFor(t, 'taa-import-files-');
  const path = join(directory, 'half');
  writeFileSync(path, ' '.repeat(1_100_000));
  t.is(readImports([path])[0]?.length, 1_100_000);
  t.throws(() => readImports([path, path]), { message: /2,200,000 bytes.*2,097,152; leave out lines/ });
});

test('the defects of a file are shown as they will be recorded', (t) => {
  const warnings = (text: string) => warningsOf('--own', parseCggtts(text, 'practice'));
  t.deepEqual(warnings(file), []);
  const other = parseCggtts(
    cggtts('2E', 'NICT', tracks).replace('REF = UTC(NICT)', 'REF = H-MASER 3'),
    'practice',
  );
  t.regex(
    warningsOf('--nict', other)[0]?.[1] ?? '',
    /compares with "H-MASER 3", which should be UTC\(NICT\)/,
  );
  const damaged = file.replace('INT DLY = 30.0', 'INT DLY = 31.0').replace('G08 FF', 'G10 FF');
  t.deepEqual(
    warnings(damaged).map(([name]) => name),
    ['WARNING --own', 'WARNING --own'],
  );
  t.regex(warnings(damaged)[1]?.[1] ?? '', /^left out for a wrong checksum: 1, in line 21$/);
});
