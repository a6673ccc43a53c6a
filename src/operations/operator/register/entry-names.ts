/** Resolves typed names of sites, people and subscribers to those that the cluster knows. A register entry under a misspelt name would never be found. */

import {
  UNREGISTERED_PERSON,
  EVERYBODY,
  MAX_SITES,
  MAX_SUBSCRIBERS,
  NAME,
} from '#state-machine/register/entry.js';
import { plain, type CellFault } from '#state-machine/register/entry-list.js';
import type { EntryKind } from '#state-machine/register/kinds.js';
import type { ClusterAccess } from '../../cluster-client/connection.js';
import { fetchCurrentStatus, fetchClients } from '../../cluster-client/answers.js';

export interface KnownNames {
  readonly people: readonly string[];
  readonly sites: readonly string[];
  readonly subscribers: readonly string[];
}

/** @param options ask for subscribers only if some were named: the list is long, and reading it is recorded */
export async function fetchKnownNames(
  { connection }: ClusterAccess,
  options = { subscribers: false },
): Promise<KnownNames> {
  const { people } = (await connection.call('ListPeople', {})).value;
  const { nodes } = await fetchCurrentStatus(connection);
  const served = options.subscribers
    ? [
        ...(await fetchClients(connection)),
        ...(await connection.call('ListSubscribers', {})).value.subscribers,
      ]
    : [];
  return {
    // Include suspended people: the cluster refuses their names, which would otherwise pass for those of outsiders.
    people: people.map(({ name }) => name),
    sites: [...new Set(nodes.map(({ site }) => site))],
    subscribers: [...new Set(served.map(({ subscriber }) => subscriber))],
  };
}

/** The exact name, or the only one that differs just in the case and width of its letters. */
function matchName(typed: string, known: readonly string[]): string | undefined {
  if (known.includes(typed)) return typed;
  const alike = known.filter((name) => plain(name) === plain(typed));
  return alike.length === 1 ? alike[0] : undefined;
}

function faultOfList(named: readonly string[], most: number): CellFault | null {
  if (named.length > most) return { fault: `${named.length} are named, but the limit is ${most}` };
  const odd = named.find(({ length }) => length < NAME.min || length > NAME.max);
  return odd === undefined
    ? null
    : { fault: `${JSON.stringify(odd)} is not a name of ${NAME.min} to ${NAME.max} characters` };
}

/** @param isNew also accept sites that have no node yet */
export function resolveSites(
  named: readonly string[],
  { sites }: KnownNames,
  isNew: boolean,
): readonly string[] | CellFault {
  const unknown = isNew ? undefined : named.find((name) => matchName(name, sites) === undefined);
  if (unknown === undefined)
    return faultOfList(named, MAX_SITES) ?? named.map((name) => matchName(name, sites) ?? name);
  return {
    fault: `no node is at ${JSON.stringify(unknown)}; the sites are ${sites.join(', ')}. For a planned site, add --new-site`,
  };
}

/** Only an incident needs known subscribers, or nobody would be notified. A contract may come before the first device. */
export function resolveSubscribers(
  named: readonly string[],
  { subscribers }: KnownNames,
  kind: EntryKind,
): readonly string[] | CellFault {
  const known = [EVERYBODY, ...subscribers];
  const unknown =
    kind === 'incident' ? named.find((name) => matchName(name, known) === undefined) : undefined;
  if (unknown === undefined)
    return faultOfList(named, MAX_SUBSCRIBERS) ?? named.map((name) => matchName(name, known) ?? name);
  return {
    fault: `the subscriber ${JSON.stringify(unknown)} has neither device nor contact, so nobody would be told; taactl client list -o wide shows their ids`,
  };
}

/** Registered people are named in the log; anybody else only in the texts, which can be erased. */
export function resolveResponsible(
  name: string,
  { people }: KnownNames,
): { readonly responsible: string | null; readonly people: string } {
  const registered = matchName(name, people);
  return registered === undefined
    ? { responsible: name === '' ? null : UNREGISTERED_PERSON, people: name }
    : { responsible: registered, people: '' };
}
