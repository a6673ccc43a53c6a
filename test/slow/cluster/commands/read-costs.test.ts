/** Tests that no read costs more bytes or ledger records when the audit log is ten times as long. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { messageOf } from '#base/thrown.js';
import { consolePages } from '#console/pages.js';
import type { CertificateHolder } from '#lab/cluster-files.js';
import { Connection } from '#operations/cluster-client/connection.js';
import { readCredentials } from '#operations/cluster-client/credentials.js';
import { directoryFor } from '../../../support/directory-for.js';
import { GrowingLog } from '../../../support/growth/growing-log.js';
import {
  refusedCommands,
  refusedRoutes,
  subscriberReads,
  sweptCommands,
  sweptRoutes,
} from '../../../support/growth/reads.js';
import { taactl } from '../../../support/taactl/run.js';
import { outageHandler } from '#console/routes/outage.js';

const AUDITS = 1_000;
/** For the further steps of binary searches, and for the node's own monitors. A scan would add 27,000 records and 27 MB. */
const SLACK = { bytes: 20_000, records: 1_000 };

/** Resolves with the reason why there is no answer, or with null. */
type Read = () => Promise<string | null>;

const commandRead =
  (log: GrowingLog, line: string, holder = log.cluster.files.administrator): Read =>
  async () => {
    const { code, out, err } = await taactl(log.argumentsOf(line, { holder }));
    // Some commands answer, and say with their exit code that they dislike what they have found.
    return code === 0 || out !== '' ? null : err;
  };

const routeRead =
  (log: GrowingLog, name: string, fields: object, holder: CertificateHolder): Read =>
  async () => {
    const { certificate: cert, key, authority: ca } = holder.files;
    const credentials = readCredentials({ ca, cert, key, passphraseFile: null });
    const isOfSubscriber = credentials.identity.role === 'subscriber';
    const address = `127.0.0.1:${log.ports[isOfSubscriber ? 'clients' : 'administration']}`;
    const connection = new Connection({
      cluster: log.cluster.files.plan.clusterId,
      endpoints: [{ node: log.node, address }],
      tls: holder.tls,
      isOfSubscriber,
    });
    const all = [outageHandler, ...consolePages(undefined).flatMap(({ routes }) => routes)];
    const route = all.find((one) => one.name === name);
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
  const bytes = log.bytes;
  const records = recordsRead();
  const refusal = await read();
  return { refusal, bytes: log.bytes - bytes, records: recordsRead() - records };
}

test('no read costs the client more bytes, or the node more records, when the log is ten times as long', async (t) => {
  const program = join(import.meta.dirname, '../../../support/growth/counting-node.js');
  await GrowingLog.run({ directory: join(directoryFor(t), 'cluster'), process: { program } }, async (log) => {
    const swept = sweptRoutes(Date.parse(log.expand('$AT')), Number(log.expand('$AUDIT')));
    const routes = Object.entries({ ...swept, ...refusedRoutes });
    const readsOf = (holder: CertificateHolder) => [
      ...[...sweptCommands, ...refusedCommands].map((name) => ({
        name,
        read: commandRead(log, name, holder),
      })),
      ...routes.map(([name, fields]) => ({ name, read: routeRead(log, name, fields, holder) })),
    ];
    await log.addPapers();
    const reads = [
      ...readsOf(log.cluster.files.administrator),
      ...readsOf(await log.addCustomer())
        .filter(({ name }) => subscriberReads.some((start) => name.startsWith(start)))
        .map((one) => ({ ...one, by: ' of a subscriber' })),
    ].map((one) => ({ by: '', ...one }));
    await log.growTo(AUDITS);
    const scan = await costOf(log, commandRead(log, 'audit verify'));
    t.true(scan.records > 3 * AUDITS && scan.bytes > 2_700 * AUDITS, 'both counters see a scan');
    const before = [];
    for (const one of reads) before.push({ ...one, short: await costOf(log, one.read) });
    await log.growTo(10 * AUDITS);
    const faults: string[] = [];
    for (const { name, by, read, short } of before) {
      const long = await costOf(log, read);
      if (long.refusal !== null && !refusedCommands.includes(name) && !(name in refusedRoutes))
        faults.push(`${name}${by}: ${long.refusal}`);
      for (const unit of ['bytes', 'records'] as const)
        if (long[unit] > 1.2 * short[unit] + SLACK[unit])
          faults.push(`${name}${by}: ${long[unit]} ${unit} instead of ${short[unit]}`);
    }
    t.deepEqual(faults, []);
  });
});
