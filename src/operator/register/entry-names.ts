/**
 * Resolves typed names of sites, people and subscribers to those that the cluster knows. An entry under a misspelt name would never be
 * found.
 */

import { ELSEWHERE, EVERYBODY, MAX_SITES, MAX_SUBSCRIBERS, NAME } from '../../register/entry.js';
import { plain, type Fault } from '../../register/entry-list.js';
import type { EntryKind } from '../../register/kinds.js';
import type { Connected } from '../connection.js';

export interface Surrounding {
  readonly people: readonly string[];
  readonly sites: readonly string[];
  readonly subscribers: readonly string[];
}

/** @param options ask for subscribers only if some were named: the list is long, and reading it is recorded */
export async function surroundingOf(
  { connection }: Connected,
  wish = { subscribers: false },
): Promise<Surrounding> {
  const { people } = (await connection.call('ListPeople', {})).value;
  const { nodes } = (await connection.call('GetStatus', {})).value;
  const served = wish.subscribers
    ? [
        ...(await connection.call('ListClients', {})).value.clients,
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
function meant(typed: string, known: readonly string[]): string | undefined {
  if (known.includes(typed)) return typed;
  const alike = known.filter((name) => plain(name) === plain(typed));
  return alike.length === 1 ? alike[0] : undefined;
}

function faultOfList(named: readonly string[], most: number): Fault | null {
  if (named.length > most) return { fault: `${named.length} are named, and at most ${most} are possible` };
  const odd = named.find(({ length }) => length < NAME.min || length > NAME.max);
  return odd === undefined
    ? null
    : { fault: `${JSON.stringify(odd)} is no name of ${NAME.min} to ${NAME.max} characters` };
}

/** @param isNew also accept sites that have no node yet */
export function sitesAs(
  named: readonly string[],
  { sites }: Surrounding,
  isNew: boolean,
): readonly string[] | Fault {
  const unknown = isNew ? undefined : named.find((name) => meant(name, sites) === undefined);
  if (unknown === undefined)
    return faultOfList(named, MAX_SITES) ?? named.map((name) => meant(name, sites) ?? name);
  return {
    fault: `no node stands at ${JSON.stringify(unknown)}; the sites are ${sites.join(', ')}. For one that is to come: --new-site`,
  };
}

/** Only an incident needs known subscribers, or nobody would be notified. A contract may come before the first device. */
export function subscribersAs(
  named: readonly string[],
  { subscribers }: Surrounding,
  kind: EntryKind,
): readonly string[] | Fault {
  const known = [EVERYBODY, ...subscribers];
  const unknown = kind === 'incident' ? named.find((name) => meant(name, known) === undefined) : undefined;
  if (unknown === undefined)
    return faultOfList(named, MAX_SUBSCRIBERS) ?? named.map((name) => meant(name, known) ?? name);
  return {
    fault: `the subscriber ${JSON.stringify(unknown)} has neither device nor contact, so nobody would be told; taactl client list -o wide shows their ids`,
  };
}

/** Registered people are named in the log; anybody else only in the texts, which can be erased. */
export function responsibleAs(
  name: string,
  { people }: Surrounding,
): { readonly responsible: string | null; readonly people: string } {
  const registered = meant(name, people);
  return registered === undefined
    ? { responsible: name === '' ? null : ELSEWHERE, people: name }
    : { responsible: registered, people: '' };
}
