/** Applies what nodes report about devices: opened and closed sessions, and acknowledgements of stop orders. */

import { equalBytes } from '#base/bytes.js';
import { isStopSigned } from '#evidence/device-statements.js';
import type { Device } from '../model.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { keysInUse, type DeviceState } from '../state.js';
import type { NodeCommand } from '../commands/node-commands.js';
import type { ApplyContext } from '../apply-context.js';

type Of<K extends NodeCommand['kind']> = Extract<NodeCommand, { kind: K }>;

export function changeDevice(context: ApplyContext, entry: DeviceState, changes: Partial<Device>): void {
  entry.device = { ...entry.device, ...changes };
  context.events.push({ kind: 'deviceChanged', device: entry.device });
}

/** A device may continue a session at another node; request numbers keep counting up. */
export function openSession(context: ApplyContext, command: Of<'sessionOpen'>): CommandOutcome {
  const entry = context.state.devices.get(command.device);
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const known = entry.sessions.find(({ id }) => equalBytes(id, command.session));
  const leaf = context.record('sessionOpened', {
    ...command,
    kind: undefined,
    resumed: known !== undefined,
  });
  const { device } = entry;
  context.events.push({ kind: 'sessionOpened', device, session: command.session, node: context.node });
  return accept(leaf);
}

/** The reason in the record of a session whose client said that it shuts down. */
export const SHUT_DOWN = 'CLIENT_SHUT_DOWN';

/** Only records the closing. The session stays in the state, so that its requests still take effect only once. */
export function closeSession(context: ApplyContext, command: Of<'sessionClose'>): CommandOutcome {
  const leaf = context.record('sessionClosed', { ...command, kind: undefined });
  if (command.reason === SHUT_DOWN)
    context.events.push({ kind: 'shutDown', deviceId: command.device, at: context.time });
  return accept(leaf);
}

export function acknowledgeStop(context: ApplyContext, command: Of<'stopAcknowledged'>): CommandOutcome {
  const entry = context.state.devices.get(command.device);
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const { stop } = entry.device;
  if (stop?.leaf !== command.order) return refuse('STOP_UNKNOWN');
  if (stop.acknowledgedLeaf !== null) return accept(stop.acknowledgedLeaf);
  const { genesis, deps } = context;
  if (!isStopSigned(genesis.clusterId, command, keysInUse(entry.device), deps.verifier)) {
    return refuse('NOT_SIGNED_BY_DEVICE');
  }
  const leaf = context.record('stopAcknowledgement', { ...command, kind: undefined });
  entry.device = { ...entry.device, stop: { ...stop, acknowledgedLeaf: leaf } };
  context.events.push({ kind: 'stopAcknowledged', device: entry.device });
  return accept(leaf);
}
