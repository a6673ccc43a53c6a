/**
 * The stop drill. A device is stopped without notice, signs that it has stopped, is released, and passes an audit again. The drill does this
 * twice: first by a stop order, then by an immediate suspension of the device's service (an *emergency stop*).
 */

import type { Order } from '#state-machine/orders/index.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import { deviceTarget } from '../../operator/orders/target.js';
import { fetchEntry } from '../../operator/register/entries.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { CliError, exitCodes } from '../../cluster-client/errors.js';
import { findRecords } from '../../cluster-client/log/log.js';
import { openLog } from '../../cluster-client/log/open-log.js';
import type { Client } from '../../cluster-client/messages.js';
import { drillFailed, stopwatch, type Drill, type DrillContext } from './entry.js';
import { recordAs } from '#state-machine/records/index.js';
import { DRILL_REASON } from '#state-machine/register/stop-drill.js';

const reason = DRILL_REASON;

interface StopMethod {
  readonly name: string;
  readonly stop: Order;
  /** @param stop the leaf index of the stop order */
  readonly release: (stop: number) => Order;
  /** The commands with which a person releases the device if the drill cannot. */
  readonly byHand: string;
}

const stopMethods = (device: string): readonly StopMethod[] => [
  {
    name: 'stop order',
    stop: { command: 'stopClient', device, reason },
    release: () => ({ command: 'releaseClient', device, reason }),
    byHand: `taactl client show ${device}, and taactl client release`,
  },
  {
    name: 'emergency stop',
    stop: {
      command: 'suspendService',
      scope: { of: 'device', name: device },
      from: null,
      until: null,
      reason,
    },
    release: (service) => ({ command: 'resumeService', service, reason }),
    byHand: 'taactl service list, and taactl service resume',
  },
];

export function stopDrill(connected: ClusterAccess, client: Client, withinMs: number): Drill {
  if (connected.credentials.identity.role !== 'admin')
    throw new CliError(exitCodes.denied, 'DRILL_REFUSED', 'only an admin could release the device again');
  const { device, stopped, tokenAudit, checks } = client;
  const name = nameOf(client);
  if (tokenAudit != null)
    throw new CliError(
      exitCodes.failed,
      'DRILL_REFUSED',
      `${name} is audited by token and has no interlock, so it cannot acknowledge a stop; name a device that runs the SDK or taa-agent`,
    );
  if (stopped)
    throw new CliError(
      exitCodes.failed,
      'DRILL_REFUSED',
      `${name} is stopped already; name a device that issues`,
    );
  const hold = async (context: DrillContext): Promise<void> => {
    if (checks === 'hostClock')
      context.note(
        'the agent has no gate, so check at the TSA that it refuses requests; an agent whose configuration stops nothing acknowledges no stop (taa-agent check)',
      );
    for (const method of stopMethods(device)) await stopAndRelease({ ...context, device, method, withinMs });
  };
  return {
    kind: 'drill-stop',
    title: `Stop of the device ${device}`,
    target: deviceTarget(client),
    sites: [],
    stops: { subscriber: client.subscriber, device, withinMs },
    hold,
  };
}

interface StopContext extends DrillContext {
  readonly device: string;
  readonly method: StopMethod;
  readonly withinMs: number;
}

/** Warns that an order whose response was lost may still have taken effect, and rethrows. */
const warnMayBeStopped =
  ({ note, method }: StopContext) =>
  (error: unknown): never => {
    note(`THE DEVICE MAY BE STOPPED: ${method.byHand}`);
    throw error;
  };

async function stopAndRelease(stopping: StopContext): Promise<void> {
  const { connection, note, order, until, device, method, withinMs } = stopping;
  if (stopping.interruption().aborted) throw drillFailed(`interrupted before the ${method.name}`);
  const took = stopwatch();
  const { leaf: stop } = await order(method.stop).catch(warnMayBeStopped(stopping));
  note(`the ${method.name} is on record (leaf ${stop})`);
  const reader = openLog(connection);
  const first = async (type: string, start: number) => {
    return (await findRecords(reader, { filter: { type, device }, start, limit: 1 }))[0]?.index ?? null;
  };
  let isReleased: boolean;
  try {
    const leaf = await until('the device to acknowledge its stop', withinMs, () =>
      first('stopAcknowledgement', stop),
    );
    note(`the device has signed that it stopped (leaf ${leaf}), within ${took()}`);
  } finally {
    isReleased = await release(stopping, stop);
  }
  const released = await until('the release', withinMs, () => first('stopRelease', stop));
  note(`the device is released (leaf ${released})`);
  if (!isReleased) await closeIncident(stopping, stop);
  const passing = stopwatch();
  const leaf = await until('a certificate after the release', withinMs, () => first('certificate', released));
  note(`the device passed an audit again (leaf ${leaf}), within ${passing()}`);
}

/** @returns false if the release waits for approvals */
async function release(stopping: StopContext, stop: number): Promise<boolean> {
  const { note, order, method } = stopping;
  const { waiting } = await order(method.release(stop)).catch(warnMayBeStopped(stopping));
  if (waiting === null) await closeIncident(stopping, stop);
  else note('THE DEVICE STAYS STOPPED until that is approved');
  return waiting === null;
}

/** Closes the incident that the stop opened, if any. */
async function closeIncident(context: DrillContext, stop: number): Promise<void> {
  const { connection, note, order } = context;
  const reader = openLog(connection);
  const query = { filter: { type: 'incident' }, start: stop, limit: 1 };
  const [found] = await findRecords(reader, query);
  const record = found === undefined ? null : recordOf(found.leaf);
  const incident = recordAs('incident', record);
  const number = incident?.because === stop ? incident.entry : undefined;
  if (number === undefined) return;
  const { kind, changed: after, closed } = await fetchEntry(context, number);
  if (closed === null)
    await order({ command: 'closeEntry', entry: number, kind, after, outcome: 'done', reason });
  note(`the stop opened incident ${number}, which is over`);
}
