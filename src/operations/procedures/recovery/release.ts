/** Plans and submits the orders that release held devices, under each version of the state machine. */

import type { Order } from '#state-machine/orders/index.js';
import { activeStaff, MAX_RELEASED } from '#state-machine/orders/release-held.js';
import { HOLD_REASON } from '#state-machine/recovery/hold.js';
import { readDeviceList } from '#platform/files/device-list.js';
import { TableError } from '#platform/files/written-table.js';
import type { DocumentMaker } from '../../cluster-client/documents.js';
import { deviceLabel } from '../../operator/orders/target.js';
import { signAndSubmit } from '../../operator/submit-order.js';
import { EVERYBODY } from '#state-machine/register/entry.js';
import { hasFeature } from '#evidence/features.js';
import { type DeviceFindings, type RecoveryFindings, lostPeriod, reasonToStopAgain } from './findings.js';
import { isEnterable } from './reentry.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { usageError, CliError, exitCodes } from '../../cluster-client/errors.js';
import { sendDocuments, textsDocument } from '../../operator/register/entry-documents.js';
import { RpcError } from '#platform/wire/rpc-error.js';

export interface ReleasePlan {
  readonly released: readonly DeviceFindings[];
  readonly skipped: readonly { readonly name: string; readonly why: string }[];
  readonly orders: readonly Order[];
}

/** @throws CliError usage */
export function parseListedDevices(
  file: string,
  text: string,
  { devices }: RecoveryFindings,
): readonly DeviceFindings[] {
  // Ids are added last, so that a device's name cannot shadow another's id.
  const byName = new Map(devices.flatMap((one) => [[one.name, one] as const, [one.identity, one] as const]));
  for (const one of devices) byName.set(one.device, one);
  try {
    return readDeviceList(text, (name) => byName.get(name));
  } catch (cause) {
    if (!(cause instanceof TableError)) throw cause;
    throw usageError(`${file}, line ${cause.line}: ${cause.message}. Nothing was released`, { cause });
  }
}

/**
 * @param named the devices that the person named one by one; null: all
 * @param waivesUncompared whether people release although kept files could not be compared
 * @throws CliError if a lost report has not been entered again, or may be hidden in such a file
 */
export function planRelease(
  findings: RecoveryFindings,
  named: readonly DeviceFindings[] | null,
  givenReason: string,
  waivesUncompared = false,
): ReleasePlan {
  const lost = findings.lostReports.find(isEnterable);
  if (lost !== undefined)
    throw new CliError(
      exitCodes.notFullyChecked,
      'NOT_CONFIRMED',
      `a lost report is not in force again (${lost.description}); run taactl recovery reenter with the same --receipts first. No device was released`,
    );
  const [uncompared] = findings.uncomparedFiles;
  if (uncompared !== undefined && !waivesUncompared)
    throw new CliError(
      exitCodes.notFullyChecked,
      'NOT_CONFIRMED',
      `${uncompared.file} may show a lost restriction (${uncompared.why}); repeat the review when a node has the history and its index, or accept the risk with --waive-uncompared. No device was released`,
    );
  // The approver and the auditors must see the waiver.
  const reason =
    uncompared === undefined
      ? givenReason
      : `${givenReason} (kept files not compared: ${findings.uncomparedFiles.length})`;
  const meant = [...new Set(named ?? findings.devices.filter(({ isHeld }) => isHeld))];
  const judged = meant.map((one) => ({ one, why: obstacleOf(one, findings, named !== null) }));
  const released = judged.flatMap(({ one, why }) => (why === null ? [one] : []));
  const skipped = judged.flatMap(({ one, why }) => (why === null ? [] : [{ name: one.name, why }]));
  return {
    released,
    skipped,
    orders:
      findings.recovery.firstAudit === null
        ? stopsAndReleases(released, reason)
        : holdReleases(findings, released, reason),
  };
}

function obstacleOf(one: DeviceFindings, { recovery }: RecoveryFindings, isNamed: boolean): string | null {
  if (!one.isHeld) return 'it is not held';
  if (one.waitingRelease !== null)
    return `its release waits for approval: taactl approval show ${one.waitingRelease}`;
  if (one.lostStop !== null && one.stop === null)
    return `it obeys a lost stop; enter that first: taactl client stop ${one.device} --reason '${reasonToStopAgain(one)}'`;
  if (one.stop !== null && recovery.firstAudit === null)
    return 'it is stopped; taactl client release ends the stop and the hold together';
  if (!isNamed && one.storedStop !== null && one.stop === null)
    return `its store holds a stop that the log lacks; release it by its name, or enter the stop again: taactl client stop ${one.device} --reason '${reasonToStopAgain(one)}'`;
  if (!isNamed && (one.lostAudits?.restrictions ?? 0) > 0)
    return 'a lost receipt shows that it was restricted; find out why, then release it by its name';
  return null;
}

function holdReleases(
  { recovery, people, devices, awaitsReview }: RecoveryFindings,
  released: readonly DeviceFindings[],
  reason: string,
): Order[] {
  // The first order confirms the review, so it is needed even without a device.
  const least = awaitsReview && devices.every(({ waitingRelease }) => waitingRelease === null) ? 1 : 0;
  return Array.from({ length: Math.max(least, Math.ceil(released.length / MAX_RELEASED)) }, (_, i) => ({
    command: 'releaseHeld',
    recoveredAt: recovery.at,
    devices: released.slice(i * MAX_RELEASED, (i + 1) * MAX_RELEASED).map(({ device }) => device),
    staff: activeStaff(people),
    reason,
  }));
}

/**
 * Before version 7, the only signed permission for a device is the release from a stop. The pair of orders also shows verifiers the break.
 */
const stopsAndReleases = (released: readonly DeviceFindings[], reason: string): Order[] =>
  released.flatMap(({ device, hasHoldStop }) => [
    ...(hasHoldStop ? [] : [{ command: 'stopClient', device, reason: HOLD_REASON } as const]),
    { command: 'releaseClient', device, reason } as const,
  ]);

/** Under version 6 a recovery opens no incident by itself. */
export async function openMissingIncident(
  connected: ClusterAccess,
  findings: RecoveryFindings,
  make: DocumentMaker,
): Promise<void> {
  if (findings.incident !== null || !hasFeature(findings.version, 'register')) return;
  const texts = textsDocument(
    { title: `Records ${lostPeriod(findings)} were lost`, people: '', note: '', files: [] },
    make,
  );
  const { person } = connected.credentials;
  const fields = {
    subscribers: [EVERYBODY],
    since: findings.recovery.lostFrom,
    responsible: person.name,
    texts: texts.hash,
  };
  await sendDocuments(connected, [texts]);
  await signAndSubmit(connected.connection, person, {
    command: 'openEntry',
    entries: [{ kind: 'incident', fields }],
  });
}

export interface ReleaseResult {
  /** Names of the devices whose hold has ended. */
  readonly released: readonly string[];
  /** The same devices, each with its subscriber. */
  readonly targets: readonly string[];
  /** Leaves of the proposals that wait for approval. */
  readonly waiting: readonly string[];
  readonly skipped: ReleasePlan['skipped'];
}

/** Signs and submits the orders of the plan, one after the other. @throws CliError if too many of them wait for approval */
export async function executeRelease(
  { connection, credentials }: ClusterAccess,
  { released, skipped, orders }: ReleasePlan,
): Promise<ReleaseResult> {
  const done = new Set<string>();
  const waiting = [] as string[];
  for (const order of orders) {
    const committed = await signAndSubmit(connection, credentials.person, order).catch((cause: unknown) => {
      if (!(cause instanceof RpcError) || cause.refusal !== 'TOO_MANY_WAITING') throw cause;
      const message =
        'as many releases wait for approval as one person may propose; have them approved (taactl approval list), then repeat this command for the rest';
      throw new CliError(exitCodes.waiting, 'TOO_MANY_WAITING', message, { cause });
    });
    if (committed.waiting !== null) waiting.push(String(committed.leaf));
    else if (order.command === 'releaseClient') done.add(order.device);
    else if (order.command === 'releaseHeld') for (const device of order.devices) done.add(device);
  }
  const ended = released.filter(({ device }) => done.has(device));
  return {
    released: ended.map(({ name }) => name),
    targets: ended.map(deviceLabel),
    waiting,
    skipped,
  };
}

/** Whether the release has left out a device that is held. */
export const leavesDeviceHeld = ({ skipped }: ReleasePlan, { devices }: RecoveryFindings): boolean =>
  skipped.some(({ name }) => devices.some((device) => device.name === name && device.isHeld));

/** @param typed the code that `taactl recovery review` printed @throws CliError usage if people or keys have changed since */
export function requireConfirmed({ confirmation }: RecoveryFindings, typed: string): void {
  const code = typed
    .normalize('NFKC')
    .toLowerCase()
    .replace(/[^0-9a-z]/g, '');
  if (code !== confirmation.replace('-', ''))
    throw usageError(
      '--confirm is not the code of the people and keys as they are now; run taactl recovery review again, and give both commands the same --receipts',
    );
}
