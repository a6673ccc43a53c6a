/** The drill of a stop: a device is stopped without notice, signs that it has stopped, is released, and passes an audit again. */

import { LogReader } from '../../src/operator/log-reader.js';
import { recordOf } from '../../src/verify/audit-records.js';
import type { Client__Output } from '../../src/wire/gen/taa/v1/Client.js';
import { deviceNamed } from './devices.js';
import { stopwatch, type Drill, type Holding } from './drill-entry.js';
import { CliError, exitCodes } from './outcome.js';
import { entryNumbered } from './register-entries.js';
import type { Connected } from './settings.js';

const REASON = 'drill';

export async function stopDrill(connected: Connected, name: string, withinMs: number): Promise<Drill> {
  if (connected.credentials.identity.role !== 'admin')
    throw new CliError(exitCodes.denied, 'DRILL_REFUSED', 'only an admin could release the device again');
  const { device, stopped } = await deviceNamed(connected, name);
  if (stopped)
    throw new CliError(
      exitCodes.failed,
      'DRILL_REFUSED',
      `${name} is stopped already; name a device that issues`,
    );
  const hold = (holding: Holding): Promise<void> => stopAndRelease(holding, device, withinMs);
  return { kind: 'drill-stop', title: `Stop of the device ${device}`, sites: [], hold };
}

/** An order whose answer is lost may have taken effect, or not. */
const inDoubt =
  ({ note }: Holding, device: string) =>
  (error: unknown): never => {
    note(`THE DEVICE MAY BE STOPPED: taactl client show ${device}, and taactl client release`);
    throw error;
  };

async function stopAndRelease(holding: Holding, device: string, withinMs: number): Promise<void> {
  const { connection, note, order, until } = holding;
  const now = async (): Promise<Client__Output | undefined> =>
    (await connection.call('ListClients', { device })).value.clients[0];
  const stopping = stopwatch();
  holding.interruption();
  const { leaf: stop } = await order({ command: 'stopClient', device, reason: REASON }).catch(
    inDoubt(holding, device),
  );
  note(`the stop order is on record (leaf ${stop})`);
  let released: number | null;
  try {
    await until('the device to acknowledge its stop', withinMs, async () =>
      (await now())?.stopAcknowledged === true ? true : null,
    );
    note(`the device has signed that it stopped, within ${stopping()}`);
  } finally {
    released = await release(holding, device, stop);
  }
  if (released === null) return;
  const passing = stopwatch();
  const reader = new LogReader(connection);
  const filter = { type: 'certificate', device };
  const { index } = await until('a certificate after the release', withinMs, async () => {
    const question = { filter, start: released, end: await reader.size(), limit: 1, newest: false };
    return (await reader.find(question))[0] ?? null;
  });
  note(`the device passed an audit again (leaf ${index}), within ${passing()}`);
}

/** With the incident that the stop has opened. @returns the leaf of the release; null while it waits for approvals */
async function release(holding: Holding, device: string, stop: number): Promise<number | null> {
  const { connection, note, order } = holding;
  const { leaf, waiting } = await order({ command: 'releaseClient', device, reason: REASON }).catch(
    inDoubt(holding, device),
  );
  if (waiting !== null) {
    note(
      'THE DEVICE STAYS STOPPED until that is approved; then close the incident of this stop, if one was opened',
    );
    return null;
  }
  note(`the device is released (leaf ${leaf})`);
  const question = { filter: { type: 'incident' }, start: stop, end: leaf, limit: 256, newest: false };
  const incidents = (await new LogReader(connection).find(question)).map((found) => recordOf(found.leaf));
  const number = incidents.find((record) => record?.get('because') === stop)?.get('entry');
  if (typeof number !== 'number') return leaf;
  const { kind, changed: after, closed } = await entryNumbered(holding, number);
  if (closed === null)
    await order({ command: 'closeEntry', entry: number, kind, after, outcome: 'done', reason: REASON });
  note(`the stop opened incident ${number}, which is over`);
  return leaf;
}
