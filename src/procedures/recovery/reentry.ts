/** Turns the reports that a recovery has lost into orders for the recovered cluster, and gives them. */

import { bodyOf } from '../../auditor/evidence/doubts-from-log.js';
import { pastRecords } from '../../auditor/evidence/history-queries.js';
import { versionFor, type Order } from '../../state-machine/orders/index.js';
import { hexOf } from '../../base/bytes.js';
import { fingerprintOf } from '../../client/answers.js';
import type { ClusterAccess, Connection } from '../../client/connection.js';
import { LogReader } from '../../client/log-reader.js';
import { signAndSubmit, type CommittedOrder } from '../../operator/submit-order.js';
import { utc } from '../../operator/time-text.js';
import type { TaiNs } from '../../time/types.js';
import type { Client__Output } from '../../wire/gen/taa/v1/Client.js';
import { fetchDoubtsInLog } from '../doubts.js';
import { planReport, submitSteps } from '../key-compromise.js';
import { keyReportIn, type KeptEvidence } from './kept-files.js';
import { lostReports, REENTRY_REASON } from './lost-reports.js';

export interface Reentry {
  /** What was reported; and what people must do, if `action` is null. */
  readonly description: string;
  /** Null if this cluster cannot take the report. */
  readonly action: Order | { readonly spki: Uint8Array; readonly since: TaiNs | null } | null;
}

const sinceText = (since: TaiNs | null): string => `since ${since === null ? 'an unknown time' : utc(since)}`;

/** @param version of the state machine */
export async function planReentries(
  connection: Connection,
  evidence: KeptEvidence,
  clients: readonly Client__Output[],
  version: number,
): Promise<readonly Reentry[]> {
  if (evidence.doubts.length + evidence.keys.length === 0) return [];
  const log = new LogReader(connection);
  const { found, size } = await fetchDoubtsInLog(connection, () => undefined);
  for (const hash of found.keys.unreadUnits()) found.keys.learnUnits(hash, await bodyOf(log, hash));
  const query = { filter: { type: 'keyCompromised' }, start: 0, end: size, limit: size, newest: false };
  const keys = (await pastRecords(log, query, () => undefined)).flatMap(({ leaf }) => keyReportIn(leaf));
  // A doubts file names a key only by its hash.
  const named = [...evidence.keys, ...clients.flatMap((client) => client.keys)].map(
    ({ spki }) => new Uint8Array(spki),
  );
  const byHash = new Map([...named, ...found.keys.keys()].map((spki) => [fingerprintOf(spki), spki]));
  const clocks = new Set([...clients.map(({ device }) => device), ...found.keys.nodes()]);
  return lostReports(evidence, { doubts: found.doubts(), keys }).map((report): Reentry => {
    if (report.kind === 'key') {
      const [spki, { since }] = [byHash.get(hexOf(report.key)), report];
      const description = `key ${hexOf(report.key).slice(0, 16)} was reported stolen, ${sinceText(since)}`;
      return spki === undefined
        ? impossible(
            description,
            'its registration is lost too, so give its certificate to taactl key compromise',
          )
        : { description, action: { spki, since } };
    }
    const { order } = report;
    const period = `${sinceText(order.since)} until ${utc(order.until)}`;
    const clock = order.command === 'addDoubt' ? (order.device ?? order.node) : undefined;
    const description =
      order.command === 'addDoubt'
        ? `the clock of ${clock} was in doubt ${period}`
        : `doubt ${order.doubt} applied ${period}`;
    if (clock !== undefined && !clocks.has(clock))
      return impossible(description, 'its registration is lost too, with all its audits');
    return versionFor(order) > version
      ? impossible(description, `entering it needs state machine version ${versionFor(order)}`)
      : { description, action: order };
  });
}

const impossible = (description: string, why: string): Reentry => ({
  description: `${description}; ${why}`,
  action: null,
});

export const isEnterable = ({ action }: Reentry): boolean => action !== null;

/** Can be repeated after an interruption. @returns the leaves of the proposals that wait for approval */
export async function reenter(
  connected: ClusterAccess,
  reentries: readonly Reentry[],
): Promise<readonly string[]> {
  const { connection, credentials } = connected;
  const orders: (CommittedOrder | null)[] = [];
  for (const action of reentries.flatMap((reentry) => reentry.action ?? [])) {
    if ('command' in action) orders.push(await signAndSubmit(connection, credentials.person, action));
    else {
      await connection.askNewest();
      const { steps } = await planReport(
        connected,
        { spki: action.spki, certificate: null },
        action.since,
        REENTRY_REASON,
      );
      orders.push(...(await submitSteps(connected, steps)).map(({ committed }) => committed));
    }
  }
  return orders.flatMap((order) => (order?.waiting == null ? [] : [String(order.leaf)]));
}
