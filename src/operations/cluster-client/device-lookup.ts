/** Resolves what a person typed to a device. Commands accept an id, a name, or an unambiguous prefix of either; the nodes know only ids. */

import type { ClusterAccess } from './connection.js';
import { usageError, notFoundError } from './errors.js';
import type { Client } from './messages.js';
import { nullIfNotFound } from './refusals.js';
import { fetchClients } from './answers.js';
import { normaliseName } from '#platform/files/device-list.js';

type Named = Pick<Client, 'device' | 'identity'>;

/**
 * The devices that match a text: by id, else by whole name or identity, else by prefix. Ids come first because scripts use them, and a
 * device must not capture another's orders by its choice of name.
 */
export function matchDevices<T extends Named>(devices: readonly T[], text: string): readonly T[] {
  const wanted = normaliseName(text);
  if (wanted === '') return [];
  const byId = devices.filter(({ device }) => device === wanted);
  if (byId.length > 0) return byId;
  const whole = devices.filter((each) => [nameOf(each), each.identity].includes(wanted));
  if (whole.length > 0) return whole;
  return devices.filter((each) => each.device.startsWith(wanted) || nameOf(each).startsWith(wanted));
}

/** Whether the text is the whole id, name or identity of the device, and not only a prefix. */
export const isNamedExactly = (named: Named, text: string): boolean =>
  [named.device, nameOf(named), named.identity].includes(normaliseName(text));

/** Whether the text has the form of a whole id. The cluster checks whether the device exists. */
export const isDeviceId = (text: string): boolean => /^d-[0-9a-f]{16}$/.test(text);

/** How many candidates an error message lists, so that it stays readable. */
const MAX_CANDIDATES = 8;

/** @throws CliError unless exactly one device matches */
export function selectDevice<T extends Named>(devices: readonly T[], text: string): T {
  const [found, ...others] = matchDevices(devices, text);
  if (found === undefined)
    throw notFoundError(`there is no device ${text}; taactl client list shows names and ids`);
  if (others.length === 0) return found;
  const named = [found, ...others].slice(0, MAX_CANDIDATES).map((each) => `${nameOf(each)} (${each.device})`);
  const more = others.length + 1 - named.length;
  throw usageError(
    `${text} matches ${named.join(', ')}${more === 0 ? '' : ` and ${more} more`}; give more of the name, or the id`,
  );
}

/** @throws CliError unless exactly one device matches */
export async function lookUpDevice({ connection }: ClusterAccess, text: string): Promise<Client> {
  const named = await connection.call('ListClients', { device: normaliseName(text) }).catch(nullIfNotFound);
  const [found, ...others] = named?.value.clients ?? [];
  if (found !== undefined && others.length === 0) return found;
  return selectDevice(await fetchClients(connection), text);
}

/** What people call a device: the last part of taa://<cluster>/client/<name>. */
export const nameOf = ({ identity }: { readonly identity: string }): string =>
  identity.slice(identity.lastIndexOf('/') + 1);
