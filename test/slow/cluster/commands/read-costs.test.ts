/** Runs every read against a log and against one ten times as long. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { messageOf } from '#base/thrown.js';
import { consolePages } from '#console/pages.js';
import { directoryFor } from '../../../support/directory-for.js';
import { GrowingLog } from '../../../support/growth/growing-log.js';
import { refusedCommands, refusedRoutes, sweptCommands, sweptRoutes } from '../../../support/growth/reads.js';
import { taactl } from '../../../support/taactl/run.js';

const AUDITS = 1_000;
/** For the further steps of binary searches, and for the node's own monitors. A scan would add 27,000 records and 27 MB. */
const SLACK = { bytes: 20_000, records: 1_000 };

/** Resolves with the reason why there is no answer, or with null. */
type Read = () => Promise<string | null>;

const commandRead =
  (log: GrowingLog, line: string): Read =>
  async () => {
    const { code, out, err } = await taactl(log.argumentsOf(line));
    // Some commands answer, and say with their exit code that they dislike what they have found.
    return code === 0 || out !== '' ? null : err;
  };

const routeRead =
  (log: GrowingLog, name: string, fields: object): Read =>
  async () => {
    const { credentials } = log.cluster.access;
    const endpoints = [{ node: log.node, address: `127.0.0.1:${log.port}` }];
    const connection = log.cluster.connect(log.cluster.files.administrator);
    connection.setEndpoints(endpoints);
    const route = consolePages(undefined)
      .flatMap(({ routes }) => routes)
      .find((one) => one.name === name);
    try {
      if (route === undefined) return 'there is no such route';
      const asked = JSON.parse(log.expand(JSON.stringify(fields))) as object;
      await route.handle(asked, { connection, credentials }, () => Promise.reject(new Error('an order')));
      return null;
    } catch (error) {
      return messageOf(error);
    } finally {
      connection.close();
    }
  };

async function costOf(log: GrowingLog, read: Read) {
  const recordsRead = (): number =>
    Number(readFileSync(`${log.cluster.files.configurations.get(log.node)}.reads`, 'utf8'));
  const [bytes, records] = [log.bytes, recordsRead()];
  const refusal = await read();
  return { refusal, bytes: log.bytes - bytes, records: recordsRead() - records };
}

test('no read costs the client more bytes, or the node more records, when the log is ten times as long', async (t) => {
  const program = join(import.meta.dirname, '../../../support/growth/counting-node.js');
  await GrowingLog.run({ directory: join(directoryFor(t), 'cluster'), process: { program } }, async (log) => {
    const routes = Object.entries({ ...sweptRoutes(Date.parse(log.expand('$AT'))), ...refusedRoutes });
    const reads = new Map([
      ...[...sweptCommands, ...refusedCommands].map((line) => [line, commandRead(log, line)] as const),
      ...routes.map(([name, fields]) => [name, routeRead(log, name, fields)] as const),
    ]);
    await log.addPapers();
    await log.growTo(AUDITS);
    const scan = await costOf(log, commandRead(log, 'audit verify'));
    t.true(scan.records > 3 * AUDITS && scan.bytes > 2_700 * AUDITS, 'both counters see a scan');
    const before = [];
    for (const [name, read] of reads) before.push({ name, read, short: await costOf(log, read) });
    await log.growTo(10 * AUDITS);
    const faults: string[] = [];
    for (const { name, read, short } of before) {
      const long = await costOf(log, read);
      if (long.refusal !== null && !refusedCommands.includes(name) && !(name in refusedRoutes))
        faults.push(`${name}: ${long.refusal}`);
      for (const unit of ['bytes', 'records'] as const)
        if (long[unit] > 1.2 * short[unit] + SLACK[unit])
          faults.push(`${name}: ${long[unit]} ${unit} instead of ${short[unit]}`);
    }
    t.deepEqual(faults, []);
  });
});
