/**
 * Which device a person means. Every command that asks for a device takes its id, its name, or the beginning of either, as long as only
 * one device fits. The nodes themselves know only ids.
 */

import { RpcError } from '../wire/rpc-error.js';
import type { Client__Output } from '../wire/gen/taa/v1/Client.js';
import type { Connected } from './connection.js';
import { CliError, exitCodes, usageError } from './errors.js';

type Named = Pick<Client__Output, 'device' | 'identity'>;

/** Ids and names hold no capitals, blanks or full-width letters, but people and their input methods type them. */
const asWritten = (text: string): string => text.normalize('NFKC').trim().toLowerCase();

/**
 * The devices that a text may mean: an id, before a whole name or identity, before all that begin so. An id comes first because scripts
 * use ids, and nobody may take over another's orders by his choice of a name.
 */
export function devicesMeant<T extends Named>(devices: readonly T[], text: string): readonly T[] {
  const wanted = asWritten(text);
  if (wanted === '') return [];
  const byId = devices.filter(({ device }) => device === wanted);
  if (byId.length > 0) return byId;
  const whole = devices.filter((each) => [nameOf(each), each.identity].includes(wanted));
  if (whole.length > 0) return whole;
  return devices.filter((each) => each.device.startsWith(wanted) || nameOf(each).startsWith(wanted));
}

/** Whole ids, as registrations make them. The cluster itself judges whether there is such a device. */
export const isDeviceId = (text: string): boolean => /^d-[0-9a-f]{16}$/.test(text);

/** So many fit on a line that a person reads. */
const MOST_NAMED = 8;

/** @throws CliError if none or several are meant */
export function theDevice<T extends Named>(devices: readonly T[], text: string): T {
  const [found, ...others] = devicesMeant(devices, text);
  if (found === undefined)
    throw new CliError(
      exitCodes.failed,
      'NOT_FOUND',
      `there is no device ${text}; taactl client list shows names and ids`,
    );
  if (others.length === 0) return found;
  const named = [found, ...others].slice(0, MOST_NAMED).map((each) => `${nameOf(each)} (${each.device})`);
  const more = others.length + 1 - named.length;
  throw usageError(
    `${text} may be any of ${named.join(', ')}${more === 0 ? '' : ` and ${more} more`}; give more of the name, or the id`,
  );
}

/** @throws CliError if none or several devices are meant */
export async function deviceNamed({ connection }: Connected, text: string): Promise<Client__Output> {
  await connection.askNewest();
  try {
    const { value } = await connection.call('ListClients', { device: asWritten(text) });
    const [found] = value.clients;
    if (found !== undefined && value.clients.length === 1) return found;
  } catch (error) {
    if (!(error instanceof RpcError) || error.reason !== 'NOT_FOUND') throw error;
  }
  const { value } = await connection.call('ListClients', { device: '' });
  return theDevice(value.clients, text);
}

/** What people call a device: the last part of taa://<cluster>/client/<name>. */
export const nameOf = ({ identity }: { readonly identity: string }): string =>
  identity.slice(identity.lastIndexOf('/') + 1);
