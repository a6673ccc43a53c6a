/** Tests that procedures of `taactl` and `taad up` refuse unsuitable input, each with the expected error code. */

import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import test from 'ava';
import { parseMonth } from '#base/time/month.js';
import { exportArchive } from '#operations/auditor/archive/export.js';
import { DeviceSearch } from '#operations/auditor/evidence/device-search.js';
import { DirectoryAuditor } from '#operations/auditor/offline/auditor.js';
import { ownNames, requireSigned } from '#operations/auditor/reports/own-reports.js';
import type { ClusterAccess } from '#operations/cluster-client/connection.js';
import type { MonthlyReport } from '#reporting/reports/core/format.js';
import { readSafe } from '#operations/installer/safe/format.js';
import { generateKeys } from '#operations/procedures/ceremony/hold.js';
import { readPracticeSources } from '#operations/procedures/practice-versions.js';
import type { KeptEvidence } from '#operations/procedures/recovery/kept-files.js';
import { lostReceipts } from '#operations/procedures/recovery/receipts.js';
import { ArchivedLog } from '../../../support/archive/archived-log.js';
import { directoryFor } from '../../../support/directory-for.js';
import { cluster, make } from '../../../support/evidence/stories/certificate-stories.js';
import { genesisFixture } from '../../../support/evidence/genesis-fixture.js';
import { text } from '../../../support/evidence/random.js';
import { memoryLog, withIndex } from '../../../support/operations/memory-log.js';

test('a ceremony whose script fails writes no minutes', async (t) => {
  const directory = directoryFor(t);
  const script = join(directory, 'ceremony.sh');
  writeFileSync(script, 'exit 3\n');
  const out = join(directory, 'minutes');
  const keys = [join(directory, 'root.key')];
  const ceremony = { keys, people: ['ada', 'olga'], place: 'Tokyo', language: 'en', out } as const;
  await t.throwsAsync(generateKeys(ceremony, script), { code: 'CEREMONY_FAILED' });
  t.false(existsSync(out));
});

test('a TAA policy without its required sections cannot be published', async (t) => {
  const directory = directoryFor(t);
  writeFileSync(join(directory, 'policy.en.md'), 'We audit clocks.\n');
  const faults: string[] = [];
  await t.throwsAsync(
    readPracticeSources(
      directory,
      (path) => readFile(path, 'utf8'),
      (fault) => faults.push(fault),
    ),
    {
      code: 'PRACTICE_INCOMPLETE',
    },
  );
  t.regex(faults[0] ?? '', /policy\.en\.md/);
});

test('a folder without keys is not taken for a safe', async (t) => {
  await t.throwsAsync(readSafe(directoryFor(t), text('a passphrase'), ''), { code: 'SAFE_NOT_FOUND' });
});

test('a monthly report whose receipt does not verify is refused', (t) => {
  const month = parseMonth('2026-11');
  if (month === null) throw new Error('the month is not read');
  const report = { bytes: text('a report'), receipt: text('no receipt') };
  const wanted = { subscriber: 's-1', month, number: null };
  t.throws(() => requireSigned(report, wanted, genesisFixture().genesis), { code: 'REPORT_NOT_SIGNED' });
});

test('a node that may be behind is not accused of a rollback when the archive is longer than its log', async (t) => {
  const log = new ArchivedLog().growTo(10);
  const behind = await log.source();
  const path = await log.growTo(20).exported(t);
  await t.throwsAsync(exportArchive(path, { ...behind, isPossiblyOld: true }), { code: 'POSSIBLY_OLD' });
});

test('a search for audits ends with an error if the index gives one empty page after the other', async (t) => {
  const { tsa } = new ArchivedLog();
  const search = new DeviceSearch(
    withIndex(tsa.log(), ({ start }) => Promise.resolve({ entries: [], next: start + 1 })),
    tsa.device,
  );
  await t.throwsAsync(search.records({ start: 0, end: 1_000_000 }).next(), { code: 'SEARCH_CUT_SHORT' });
});

test('a note of a monthly report is refused if the node gives another text than the log names', async (t) => {
  const answers: Readonly<Record<string, object>> = {
    ListClients: { clients: [] },
    GetBody: { salt: new Uint8Array(16), body: text('another note') },
  };
  const connection = { call: (method: string) => Promise.resolve({ value: answers[method], node: 'n1' }) };
  const report = { content: { notes: [{ details: new Uint8Array(32) }] } } as unknown as MonthlyReport;
  await t.throwsAsync(ownNames({ connection } as unknown as ClusterAccess, report, undefined), {
    code: 'BODY_DIFFERS',
  });
});

test('a kept receipt that the log lacks counts as a lost audit only if it verifies', async (t) => {
  const file = join(directoryFor(t), 'forged.receipt');
  writeFileSync(file, make({ plain: ['n1'] }).receipt);
  const emptyLog = memoryLog([]);
  const evidence = { receipts: [file], uncompared: [] } as unknown as KeptEvidence;
  const kept = { paths: [file], genesis: cluster.genesis };
  await t.throwsAsync(lostReceipts(emptyLog, evidence, kept, { forks: [], state: null }), {
    code: 'RECEIPT_INVALID',
  });
});

test('a directory that vanishes under its verification is an error, and no verdict', async (t) => {
  const path = directoryFor(t);
  writeFileSync(join(path, 'VERSION'), '1');
  const auditor = new DirectoryAuditor();
  t.teardown(() => auditor.close());
  const report = auditor.audit({ path, genesis: null });
  rmSync(join(path, 'VERSION'));
  await t.throwsAsync(report, { code: 'AUDITOR_FAILED' });
});

test('a directory is not called damaged because the process that verifies it was ended', async (t) => {
  const path = directoryFor(t);
  writeFileSync(join(path, 'VERSION'), '1');
  const auditor = new DirectoryAuditor();
  const report = auditor.audit({ path, genesis: null });
  auditor.close();
  t.like(await report, { verdict: 'incomplete', findings: [{ code: 'AUDITOR_ENDED' }] });
});
