/** Turns the reports of stolen keys and wrong clocks that a recovery has lost into orders, and submits the orders to the recovered cluster. */

import { bodyOf } from '../../auditor/evidence/doubts-from-log.js';
import { scanning, WHOLE_LOG } from '../../auditor/scanning.js';
import { versionFor, type Order } from '#state-machine/orders/index.js';
import { hexOf } from '#base/bytes.js';
import { fingerprintOf } from '../../cluster-client/answers.js';
import type { ClusterAccess, Connection } from '../../cluster-client/connection.js';
import { listDoubts } from '../../cluster-client/doubts.js';
import { findRecords } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Client } from '../../cluster-client/messages.js';
import { signAndSubmit, type CommittedOrder } from '../../operator/submit-order.js';
import { utc } from '../../operator/time-text.js';
import type { TaiNs } from '#base/time/types.js';
import { isAboutKey } from '#evidence/doubts/doubt.js';
import { unitCertificatesIn } from '#evidence/moment/units.js';
import { fetchDoubtsInLog } from '../doubts.js';
import { planReport, submitSteps } from '../key-compromise.js';
import { keyReportIn, type KeptEvidence } from './kept-files.js';
import { lostReports, REENTRY_REASON, type Reports } from './lost-reports.js';
import type { SurvivingState } from './surviving-state.js';

export interface Reentry {
  /** What was reported; and what people must do, if `action` is null. */
  readonly description: string;
  /** Null if this cluster cannot take the report. */
  readonly action: Order | { readonly spki: Uint8Array; readonly since: TaiNs | null } | null;
}

const sinceText = (since: TaiNs | null): string => `since ${since === null ? 'an unknown time' : utc(since)}`;

/** What the recovered cluster knows. */
interface Known extends Reports {
  /** The keys of nodes and of time-stamping units, each a DER SubjectPublicKeyInfo. */
  readonly usedKeys: readonly Uint8Array[];
  readonly nodes: readonly string[];
}

async function knownFromLog(connection: Connection): Promise<Known> {
  const log = openLog(connection);
  const { found, size } = await fetchDoubtsInLog(connection, () => undefined);
  for (const hash of found.keys.unreadUnits()) found.keys.learnUnits(hash, await bodyOf(log, hash));
  const query = { filter: { type: 'keyCompromised' }, end: size };
  const keys = (await findRecords(scanning(log, WHOLE_LOG), query)).flatMap(({ leaf }) => keyReportIn(leaf));
  return { doubts: found.doubts(), keys, usedKeys: found.keys.keys(), nodes: found.keys.nodes() };
}

/** Lacks the keys that units and nodes have replaced. */
async function knownFromState(
  connection: Connection,
  { compromisedKeys, issuingKeys }: NonNullable<SurvivingState['state']>,
  clients: readonly Client[],
): Promise<Known> {
  const log = openLog(connection);
  const doubts = (await listDoubts(connection))?.doubts ?? [];
  const usedKeys: Uint8Array[] = Object.values(issuingKeys);
  for (const { units } of clients.filter((client) => client.units.length > 0))
    usedKeys.push(...unitCertificatesIn(await bodyOf(log, units)).map(({ spki }) => spki));
  const keys = compromisedKeys.map((key) => ({ key, since: null }));
  return { doubts, keys, usedKeys, nodes: Object.keys(issuingKeys) };
}

/**
 * @param evidence a file whose stolen key only the index could identify is noted in it as uncompared
 * @param version of the state machine
 * @param state null if the log is to be searched
 */
export async function planReentries(
  connection: Connection,
  evidence: KeptEvidence,
  clients: readonly Client[],
  version: number,
  state: SurvivingState['state'],
): Promise<readonly Reentry[]> {
  if (evidence.doubts.length + evidence.keys.length === 0) return [];
  const known = await (state === null
    ? knownFromLog(connection)
    : knownFromState(connection, state, clients));
  // A doubts file names a key only by its hash.
  const named = [...evidence.keys, ...clients.flatMap((client) => client.keys)].map(({ spki }) => spki);
  const byHash = new Map([...named, ...known.usedKeys].map((spki) => [fingerprintOf(spki), spki]));
  const clocks = new Set([...clients.map(({ device }) => device), ...known.nodes]);
  return lostReports(evidence, known).map((report): Reentry => {
    if (report.kind === 'key') {
      const spki = byHash.get(hexOf(report.key));
      const { since } = report;
      const description = `key ${hexOf(report.key).slice(0, 16)} was reported stolen, ${sinceText(since)}`;
      if (spki !== undefined) return { description, action: { spki, since } };
      const remedy = 'so give its certificate to taactl key compromise';
      if (state === null) return impossible(description, `its registration is lost too, ${remedy}`);
      const [, file = ''] = [...evidence.fileOf].find(([doubt]) => isAboutKey(doubt, report.key)) ?? [];
      evidence.uncompared.push({
        file,
        why: 'it names a stolen key that only the index of the log can identify',
      });
      return impossible(description, `nobody uses the key now, ${remedy}`);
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

export interface Reentered {
  /** The leaves of the proposals that wait for approval. */
  readonly waiting: readonly string[];
  /** Whether a stolen key was reported without its former users, which `taactl doubt enter` must add. */
  readonly partial: boolean;
  /** The commands that remove stolen units, once cluster time runs again. */
  readonly unitsToRemove: readonly string[];
}

/** Can be repeated after an interruption. */
export async function reenter(connected: ClusterAccess, reentries: readonly Reentry[]): Promise<Reentered> {
  const { connection, credentials } = connected;
  const orders: (CommittedOrder | null)[] = [];
  let partial = false;
  const unitsToRemove: string[] = [];
  for (const action of reentries.flatMap((reentry) => reentry.action ?? [])) {
    if ('command' in action) orders.push(await signAndSubmit(connection, credentials.person, action));
    else {
      const { steps } = await planReport(
        connected,
        { spki: action.spki, certificate: null },
        action.since,
        REENTRY_REASON,
      );
      partial ||= steps.some(
        ({ order }) => order.command === 'compromiseKey' && order.uses?.partial === true,
      );
      const submitted = await submitSteps(connected, steps);
      orders.push(...submitted.done.map(({ committed }) => committed));
      unitsToRemove.push(...submitted.unitsToRemove);
    }
  }
  return {
    waiting: orders.flatMap((order) => (order?.waiting == null ? [] : [String(order.leaf)])),
    partial,
    unitsToRemove,
  };
}
