/** Collects what a recovered cluster knows about its recovery, its people and its devices. */

import { decodeOrderStatement } from '#state-machine/orders/index.js';
import { HOLD_REASON } from '#state-machine/recovery/hold.js';
import { bytesOf, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import type { Connection } from '../../cluster-client/connection.js';
import { EVERYBODY } from '#state-machine/register/entry.js';
import { taiNs, type TaiNs, NS_PER_S } from '#base/time/types.js';
import type { People } from '#evidence/members/people.js';
import { fetchRecord } from '../../operator/orders/proposal.js';
import { fetchEntries } from '../../operator/register/entries.js';
import { listDoubts } from '../../cluster-client/doubts.js';
import { readKeptFiles, type KeptEvidence, type KeptFiles } from './kept-files.js';
import { isEnterable, planReentries, type Reentry } from './reentry.js';
import { lostReceipts, type LostAudits } from './receipts.js';
import { lostStoredStops, type StoredStop } from './stored-stops.js';
import { fetchSurvivingState, stateUnlessIndexed, type RecordedRecovery } from './surviving-state.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { fingerprintOf } from '../../cluster-client/answers.js';
import { fetchPeople } from '../../operator/orders/approvers.js';
import { utc } from '../../operator/time-text.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Client, Status } from '../../cluster-client/messages.js';
import { commonOf } from '#state-machine/records/index.js';

export interface DeviceFindings {
  readonly device: string;
  readonly name: string;
  readonly identity: string;
  readonly subscriber: string;
  /** The SHA-256 of each key that the device may use. */
  readonly keys: readonly string[];
  readonly isHeld: boolean;
  /** The reason of a stop that is unrelated to the hold; null if there is none. */
  readonly stop: string | null;
  /** Before version 7: whether the stop order that precedes the release of the hold has been given. */
  readonly hasHoldStop: boolean;
  /** What the device's SDK has reported since the recovery. */
  readonly report: 'notHeard' | 'noLostStop' | 'lostStop';
  readonly lostStop: { readonly order: string; readonly reason: string } | null;
  /** An unsigned hint from its store. It stays when the device is stopped again. */
  readonly storedStop: StoredStop | null;
  readonly lostAudits: LostAudits | null;
  /** The leaf index of a proposal to release the device that waits for approval; null if there is none. */
  readonly waitingRelease: string | null;
}

export interface RecoveryFindings {
  readonly recovery: RecordedRecovery;
  readonly version: number;
  readonly needsSecondMember: boolean;
  /** Nodes that did not answer, so that the devices' reports to them are missing. */
  readonly silentNodes: readonly string[];
  /** The incident for all subscribers; null if none was opened since the recovery. */
  readonly incident: number | null;
  readonly people: People;
  readonly devices: readonly DeviceFindings[];
  /** Devices that lost receipts name, and whose registration is lost. */
  readonly unknownDevices: readonly string[];
  /** Lost stops in stores whose receipts name no registered device. */
  readonly unassignedStops: readonly StoredStop[];
  /** Reports of stolen keys and wrong clocks that the kept files hold and the cluster lacks. */
  readonly lostReports: readonly Reentry[];
  readonly lostRestrictions: KeptEvidence['restrictions'];
  readonly unusedFiles: KeptEvidence['unused'];
  readonly uncomparedFiles: KeptEvidence['uncompared'];
  /** No answer is final until the review is confirmed, even if no device is held. */
  readonly awaitsReview: boolean;
  /** A short hash of the active people and keys, which must be quoted to release a device. */
  readonly confirmation: string;
}

/** @throws CliError if the cluster was never recovered */
export async function collectFindings(
  connection: Connection,
  kept: KeptFiles | null,
): Promise<RecoveryFindings> {
  const { status, clients, reports, silentNodes } = await queryNodes(connection);
  const surviving = await fetchSurvivingState(connection);
  if (surviving === null)
    throw new CliError(
      exitCodes.failed,
      'NOT_RECOVERED',
      'the cluster has never been recovered, so no device is held',
    );
  const { recovery } = surviving;
  const log = openLog(connection);
  const evidence = await readKeptFiles(log, kept);
  const state = kept && (await stateUnlessIndexed(log, surviving));
  // An old record may have come from a member that has not caught up.
  connection.preferNode(status.node);
  const lostReports = await planReentries(connection, evidence, clients, status.stateMachineVersion, state);
  const lost =
    kept === null
      ? new Map<string, LostAudits>()
      : await lostReceipts(log, evidence, kept, { forks: surviving.forks, state });
  const stored = await lostStoredStops(log, evidence, kept?.genesis.clusterId ?? '', clients);
  connection.preferNode(status.node);
  const waiting = await waitingReleases(connection, recovery);
  const people = (await fetchPeople(connection)).filter(({ suspended }) => !suspended);
  const devices = clients
    .map((client) => ({
      ...deviceIn(
        client,
        reports.filter(({ device }) => device === client.device),
      ),
      storedStop: stored.byDevice.get(client.device) ?? null,
      lostAudits: lost.get(client.device) ?? null,
      waitingRelease: waiting.get(client.device) ?? null,
    }))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const entries = await fetchEntries(connection, { withoutTexts: true });
  const incident = entries.find(
    ({ kind, opened, subscribers }) =>
      kind === 'incident' && opened > recovery.leaf && subscribers.includes(EVERYBODY),
  );
  const confirmed = [
    recovery.at,
    ...people.map(({ name, role, spki }) => `${name} ${role} ${fingerprintOf(spki)}`),
    // Include the lost restrictions, so that a release cannot skip them by leaving out the receipts.
    ...devices.map(
      ({ device, keys, lostAudits }) => `${device} ${keys.join()} ${lostAudits?.restrictions ?? 0}`,
    ),
    ...(stored.hasAny ? ['stored stops'] : []),
    ...lostReports.filter(isEnterable).map(({ description }) => description),
    ...evidence.uncompared.map(() => 'not compared'),
  ];
  return {
    recovery,
    version: status.stateMachineVersion,
    needsSecondMember: status.impairments.includes('SECOND_MEMBER_NEEDED'),
    silentNodes,
    incident: incident?.number ?? null,
    people,
    devices,
    unknownDevices: [...lost.keys()].filter((id) => clients.every(({ device }) => device !== id)),
    unassignedStops: stored.unassigned,
    lostReports,
    lostRestrictions: evidence.restrictions,
    unusedFiles: evidence.unused,
    uncomparedFiles: evidence.uncompared,
    awaitsReview: (await listDoubts(connection))?.awaitsReview === true,
    confirmation: hexOf(sha256(bytesOf(confirmed.join('\n'))))
      .slice(0, 8)
      .replace(/^..../, '$&-'),
  };
}

/**
 * Holds come from an up-to-date node. Stop reports come from all nodes, because a device reports to whichever it
 * reaches.
 */
async function queryNodes(connection: Connection) {
  const [statuses, lists] = await Promise.all([
    connection.callAll('GetStatus', {}),
    connection.callAll('ListClients', { device: '' }),
  ]);
  const answers = statuses.flatMap((answer, i) => {
    const list = lists[i];
    return 'value' in answer && list !== undefined && 'value' in list
      ? [{ status: answer.value, clients: list.value.clients }]
      : [];
  });
  const [best] = answers
    .filter(({ status }) => knowsHolds(status))
    .sort((a, b) => Number(b.status.logSize) - Number(a.status.logSize));
  if (best === undefined)
    throw new CliError(
      exitCodes.notReachable,
      'HOLDS_UNKNOWN',
      'no node that answers knows which devices are held: each is catching up; wait, and try again',
    );
  connection.preferNode(best.status.node);
  const answered = new Set(answers.map(({ status }) => status.node));
  const silentNodes = best.status.nodes.map(({ node }) => node).filter((node) => !answered.has(node));
  return {
    ...best,
    silentNodes,
    reports: answers.flatMap(({ clients }) => clients.filter(({ reportedStop }) => reportedStop !== null)),
  };
}

const knowsHolds = ({ node, nodes, impairments }: Status): boolean =>
  !impairments.includes('CATCHING_UP') && nodes.some((member) => member.node === node && member.inForce);

function deviceIn(
  client: Client,
  reports: readonly Client[],
): Omit<DeviceFindings, 'storedStop' | 'lostAudits' | 'waitingRelease'> {
  const hasHoldStop = client.stopped && client.stopReason === HOLD_REASON;
  const lost = reports.find(({ reportedStop }) => reportedStop?.lost === true)?.reportedStop ?? null;
  return {
    device: client.device,
    name: nameOf(client),
    identity: client.identity,
    subscriber: client.subscriber,
    keys: client.keys.filter(({ suspended }) => !suspended).map(({ spki }) => fingerprintOf(spki)),
    isHeld: client.held,
    stop: client.stopped && !hasHoldStop ? client.stopReason : null,
    hasHoldStop,
    report: lost !== null ? 'lostStop' : reports.length === 0 ? 'notHeard' : 'noLostStop',
    lostStop: lost && { order: String(lost.order), reason: lost.reason },
  };
}

/** The proposals that would end a hold, by device. From version 7 on, the release from a stop is refused while its device is held. */
export async function waitingReleases(
  connection: Connection,
  { firstAudit }: Pick<RecordedRecovery, 'firstAudit'>,
): Promise<ReadonlyMap<string, string>> {
  const ending = firstAudit === null ? 'releaseClient' : 'releaseHeld';
  const releases = new Map<string, string>();
  for (const { command, leafIndex } of (await connection.call('ListWaitingOrders', {})).value.orders) {
    if (command !== ending) continue;
    const { statement = new Uint8Array(0) } = commonOf(await fetchRecord(connection, Number(leafIndex)));
    const { order } = decodeOrderStatement(statement);
    if (order.command === 'releaseClient') releases.set(order.device, String(leafIndex));
    if (order.command === 'releaseHeld')
      for (const device of order.devices) releases.set(device, String(leafIndex));
  }
  return releases;
}

export const second = (time: TaiNs): string => utc(time).replace(/\.\d+/, '');

/** The lost period, rounded outwards to whole seconds. */
export const lostPeriod = ({ recovery }: RecoveryFindings): string =>
  `from ${second(recovery.lostFrom)} until ${second(taiNs(recovery.at + NS_PER_S - 1n))}`;

/** Whether the device reports a lost stop, or is held and stores one, and nobody has stopped it again. */
export const needsStopAgain = ({ stop, lostStop, storedStop, isHeld }: DeviceFindings): boolean =>
  stop === null && (lostStop !== null || (isHeld && storedStop !== null));

/** Contains no text from the device, because it is printed as part of a shell command. */
export function reasonToStopAgain({ lostStop, storedStop }: DeviceFindings): string {
  const order = (lostStop ?? storedStop)?.order ?? null;
  return `lost stop${order === null ? '' : ` order ${order}`}, entered again after the recovery`;
}
