/**
 * Tests that monthly reports stored by earlier releases keep their bytes and CSV tables, and render with the current pages. The sample
 * reports in test/fixtures/formats/reports were written by release 0.10.0.
 */

import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { nodeVerifier } from '#base/crypto.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { verifyReport } from '#evidence/report-receipt.js';
import { renderReportFile, type ReportFileOptions } from '#operations/auditor/reports/file.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { decodeReport, encodeReport, reportHash } from '#reporting/reports/core/format.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';
import { withOutage } from '../../../support/reporting/reports/last-hours.js';

const stored = (name: string): Uint8Array =>
  new Uint8Array(readFileSync(join(findPackageRoot(), 'test/fixtures/formats', name)));

async function rendered(file: Uint8Array, options: ReportFileOptions): Promise<Buffer> {
  const report = decodeReport(file);
  const background = { rules: report.version, retirements: [] };
  const found = { names: { ...withoutNames(report), background }, language: 'en' } as const;
  const { contents, warning } = await renderReportFile(
    { report, file, hash: reportHash(file) },
    () => Promise.resolve(found),
    options,
  );
  if (warning !== null) throw new Error(warning);
  return Buffer.from(contents);
}

/** The state machine version under which the log of `withOutage` gives each format, and the sentence that opens the report. */
const formats = [
  [1, 6, /passed all 188 audits in November 2026/],
  [2, 9, /passed all 188 audits in November 2026/],
  [3, null, /had no valid certificate for 30 d\./],
  [4, 11, /The TAA was out of service for 31 min 59 s/],
] as const;

for (const [format, version, sentence] of formats)
  test(`a stored report of format ${format} is derived as before, keeps its CSV file, and renders`, async (t) => {
    const file = stored(`reports/format-${format}.cbor`);
    t.deepEqual(encodeReport(decodeReport(file)), file);
    if (version !== null) t.deepEqual((await withOutage(version).november()).file, file);
    let hashes = '';
    for (const language of ['en', 'ja'] as const) {
      hashes += `${createHash('sha256')
        .update(await rendered(file, { format: 'csv', language }))
        .digest('hex')}\n`;
      t.regex((await rendered(file, { format: 'pdf', language })).toString('latin1'), /^%PDF.*%%EOF\s*$/s);
    }
    t.is(hashes, Buffer.from(stored(`reports/format-${format}.csv.sha256`)).toString());
    t.regex(String(await rendered(file, { format: 'html' })), sentence);
  });

test('the oldest stored report verifies by its receipt, and opens with its failed audits', async (t) => {
  const file = stored('tsa/report.cbor');
  const trust = trustOfGenesis(verifyGenesis(stored('tsa/report-genesis.cbor'), nodeVerifier).genesis);
  t.true(verifyReport(file, stored('tsa/report.cbor.receipt'), trust, nodeVerifier).ok);
  t.regex(String(await rendered(file, { format: 'html' })), /class="result".*failed 3 audits on 12 November/);
});
