/** Generates the SDK's golden monthly report and its receipt. The keys are random, so the program refuses to replace existing files. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { encodeReportReceipt } from '#evidence/report-receipt.js';
import { exampleReport } from '../reporting/reports/example.js';
import { TwoSubscribers } from '../rpc/two-subscribers.js';
import { DAY } from '../evidence/audited-device.js';

const world = new TwoSubscribers();
const { file } = (await exampleReport(6)).derived;
world.wait(32n * DAY);
world.report('s-1', file);
const log = world.log();
const { note, size } = await log.checkpoint();

async function proven(type: string) {
  const index = world.cluster.leaves.findIndex((leaf) => recordOf(leaf, type) !== null);
  return { index, ...(await log.inclusionProof(index, size)) };
}

const report = await proven('report');
const confirmation = await proven('reportConfirmed');
const files = {
  'report-genesis.cbor': world.genesisFile,
  'report.cbor': file,
  'report.cbor.receipt': encodeReportReceipt({ checkpoint: note, report, confirmation }),
};
for (const [name, bytes] of Object.entries(files))
  writeFileSync(join(findPackageRoot(), 'test/fixtures/formats/tsa', name), bytes, { flag: 'wx' });
