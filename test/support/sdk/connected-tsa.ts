/** Connects a real SDK client to scripted nodes, for tests of how the client's parts are wired together. */

import type { ExecutionContext } from 'ava';
import { decode, type CborMap } from '#base/cbor.js';
import { decodeAnyDeviceReport, type DeviceReport } from '#evidence/device-reports.js';
import { connect, type ConnectOptions, type TsaClient } from '#sdk/index.js';
import { until } from '../rpc/fake-node.js';
import { startCluster, type RealCluster } from './real-cluster.js';

export const PERMISSION_TIMEOUT_MS = 60_000;

/** @returns the client, which is closed after the test, and the codes of its errors so far */
export function connectTsa(
  t: ExecutionContext,
  options: ConnectOptions,
): { client: TsaClient; errors: string[] } {
  const client = connect(options);
  t.teardown(() => client.close());
  const errors: string[] = [];
  client.on('error', ({ code }) => errors.push(code));
  return { client, errors };
}

/** Two nodes, of which the options name only the first. `announce` tells the TSA of the second. */
export async function startWithUnlistedNode(t: ExecutionContext) {
  const { cluster, options, servers } = await startCluster(t, ['n1', 'n2']);
  const unlisted = options.endpoints.slice(1);
  return {
    cluster,
    servers,
    options: { ...options, endpoints: options.endpoints.slice(0, 1) },
    announce: () => cluster.broadcast({ kind: 'members', history: new Uint8Array(0), addresses: unlisted }),
  };
}

/** What the TSA has signed about its checks in the first audit. The cluster must have `takesInterlock`. */
export async function signedChecks(cluster: RealCluster): Promise<object> {
  await until(() => cluster.heardOf('signedReadings').length > 0, 'the first audit');
  const [{ statement } = { statement: new Uint8Array(0) }] = cluster.heardOf('signedReadings');
  return Object.fromEntries((decode(statement) as CborMap).get('interlock') as CborMap);
}

/** Waits for the TSA's first report of this kind. */
export async function firstReport(
  cluster: RealCluster,
  kind: DeviceReport['report'],
): Promise<{ readonly statement: Uint8Array; readonly report: DeviceReport }> {
  const reports = () =>
    cluster.heardOf('deviceReport').flatMap(({ statement }) => {
      const report = decodeAnyDeviceReport(statement)?.report;
      return report?.report === kind ? [{ statement, report }] : [];
    });
  await until(() => reports().length > 0, `a report of the kind ${kind}`);
  return reports()[0] as ReturnType<typeof reports>[number];
}

/** Waits for the end of an audit that begins after this call. By then, the TSA has sent whatever it had to send before. */
export async function laterAudit(cluster: RealCluster): Promise<void> {
  const sequence = cluster.sequence + 2;
  await until(() => cluster.sequence >= sequence, 'a later audit');
}

/** Like `laterAudit`, for a TSA that asks for no audits, because it is stopped or closing. */
export async function laterTimeQueries(cluster: RealCluster): Promise<void> {
  const count = cluster.heardOf('timeQuery').length + 3;
  await until(() => cluster.heardOf('timeQuery').length >= count, 'later time queries');
}
