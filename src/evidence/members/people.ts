/**
 * The people who may give orders, and how they change: one value, and one pure function from an order to the next
 * value. Every node uses it during apply and verifiers use it offline, so that all know the same people.
 *
 * Invariants: a name is used once and keeps its role for good (a person who takes on another role gets another name and
 * key); a key belongs to one person and, once replaced, to nobody; nobody grants themselves anything; there is always
 * an administrator who is not suspended.
 */

import { isAllowed } from '#base/allow-list.js';
import { equalBytes } from '#base/bytes.js';
import { sha256, type SignatureAlgorithm } from '#base/crypto.js';
import type { Genesis } from '../genesis.js';
import { isIdentityName, type Role } from '../identity.js';
import { keyFault } from './member-fault.js';
import type { PersonOrder } from './person-orders.js';

export interface Person {
  readonly name: string;
  readonly role: Role;
  /** Only for the role `subscriber`: the opaque id of the subscriber whose data this person reads. */
  readonly subscriber?: string;
  /** DER SubjectPublicKeyInfo of the key with which this person signs and connects. */
  readonly spki: Uint8Array;
  readonly suspended: boolean;
  /** Set if one signature suspended the person where more are required. The person still votes on orders about people. */
  readonly unconfirmed?: true;
  /** SHA-256 of every key that was replaced, oldest first. */
  readonly formerKeys: readonly Uint8Array[];
}

export type People = readonly Person[];

/** The limit over the whole life of a cluster, because names are not reused. */
export const MAX_PEOPLE = 256;
/** The same for subscribers' users. They are counted separately, so that they cannot use up the places for administrators. */
export const MAX_SUBSCRIBER_PEOPLE = 4_096;
/** Maximum number of replaced keys per person. */
export const MAX_FORMER_KEYS = 64;

export const peopleOfGenesis = ({ administrators }: Pick<Genesis, 'administrators'>): People =>
  administrators.map(({ name, role, spki }) => ({ name, role, spki, suspended: false, formerKeys: [] }));

export const personNamed = (people: People, name: string): Person | undefined =>
  people.find((person) => person.name === name);

/** Finds the person who has or once had this key. */
export function personWithKey(people: People, spki: Uint8Array): Person | undefined {
  const digest = sha256(spki);
  return people.find(
    (person) =>
      equalBytes(person.spki, spki) || person.formerKeys.some((former) => equalBytes(former, digest)),
  );
}

/** Whether the person's signing key would still work although it was reported as compromised. Only a confirmed suspension ends it. */
export const keepsReportedKey = (person: {
  readonly role: string;
  readonly suspended: boolean;
  readonly unconfirmed?: boolean;
}): boolean => person.role !== 'subscriber' && (!person.suspended || person.unconfirmed === true);

export type PersonFault =
  | 'PERSON_UNKNOWN'
  | 'PERSON_EXISTS'
  | 'PERSON_NOT_ALLOWED'
  | 'KEY_USED'
  | 'OWN_AFFAIRS'
  | 'ROLE_NOT_ALLOWED'
  | 'LAST_ADMINISTRATOR'
  | 'ALREADY_SUSPENDED'
  | 'NOT_SUSPENDED'
  | 'TOO_MANY_PEOPLE';

export type PeopleChange =
  | { readonly ok: true; readonly people: People }
  | { readonly ok: false; readonly fault: PersonFault; readonly detail: string };

const fault = (name: PersonFault, detail: string): PeopleChange => ({ ok: false, fault: name, detail });

/** The people after an order given by `by`, or why it is refused. Never throws; deterministic. */
export function changePeople(people: People, order: PersonOrder, by: Person): PeopleChange {
  if (order.command === 'registerPerson' || order.command === 'registerSubscriberPerson') {
    return by.role === 'admin' ? registerPerson(people, newcomerOf(order)) : roleRefusal(by, 'appoints');
  }
  const person = personNamed(people, order.name);
  if (person === undefined) return fault('PERSON_UNKNOWN', `nobody is registered as ${order.name}`);
  const own = person.name === by.name;
  switch (order.command) {
    case 'suspendPerson':
      // Suspension only restricts, so people may suspend themselves, for example when their key was stolen.
      if (!own && by.role !== 'admin' && by.role !== 'security-officer') return roleRefusal(by, 'suspends');
      return suspended(people, person);
    case 'restorePerson':
      if (own) return fault('OWN_AFFAIRS', 'you cannot restore yourself; ask another administrator');
      if (by.role !== 'admin') return roleRefusal(by, 'restores');
      if (!person.suspended) return fault('NOT_SUSPENDED', `${person.name} is not suspended`);
      return replacePerson(people, withSuspension(person, false));
    case 'rotatePerson':
      if (!own && by.role !== 'admin') return roleRefusal(by, 'replaces the key of');
      return rotateKey(people, person, order.spki);
  }
}

const roleRefusal = (by: Person, does: string): PeopleChange =>
  fault('ROLE_NOT_ALLOWED', `an order that ${does} somebody else is not for the role ${by.role}`);

const newcomerOf = (order: Extract<PersonOrder, { command: `register${string}` }>): Person => ({
  name: order.name,
  ...('role' in order ? { role: order.role } : { role: 'subscriber', subscriber: order.subscriber }),
  spki: order.spki,
  suspended: false,
  formerKeys: [],
});

function registerPerson(people: People, newcomer: Person): PeopleChange {
  const { name, role, spki } = newcomer;
  if (!isIdentityName(name)) return fault('PERSON_NOT_ALLOWED', 'the name is not one of an identity');
  const known = personNamed(people, name);
  if (known !== undefined) {
    return fault(
      'PERSON_EXISTS',
      `${name} is, or was, registered as ${known.role}; a name is used once and keeps its role`,
    );
  }
  const isOfSubscriber = role === 'subscriber';
  const most = isOfSubscriber ? MAX_SUBSCRIBER_PEOPLE : MAX_PEOPLE;
  if (people.filter((person) => (person.role === 'subscriber') === isOfSubscriber).length >= most)
    return fault('TOO_MANY_PEOPLE', `${most} people were registered, which is the limit`);
  return keyRefusal(people, spki) ?? { ok: true, people: [...people, newcomer] };
}

function suspended(people: People, person: Person): PeopleChange {
  if (person.suspended && person.unconfirmed !== true)
    return fault('ALREADY_SUSPENDED', `${person.name} is suspended already`);
  const isActive = ({ role, suspended: out }: Person): boolean => role === 'admin' && !out;
  if (isActive(person) && people.filter(isActive).length === 1) {
    return fault(
      'LAST_ADMINISTRATOR',
      `${person.name} is the only administrator left who can order anything; appoint another one first`,
    );
  }
  return replacePerson(people, withSuspension(person, true));
}

/** Sets `suspended` and clears `unconfirmed`. */
const withSuspension = ({ unconfirmed: _lifted, ...person }: Person, isSuspended: boolean): Person => ({
  ...person,
  suspended: isSuspended,
});

/** Marks a person's suspension as not yet confirmed by others. */
export const unconfirmed = (people: People, name: string): People =>
  people.map((person) => (person.name === name ? { ...person, unconfirmed: true } : person));

function rotateKey(people: People, person: Person, spki: Uint8Array): PeopleChange {
  if (person.formerKeys.length >= MAX_FORMER_KEYS)
    return fault('TOO_MANY_PEOPLE', `${person.name} had ${MAX_FORMER_KEYS} keys, which is the limit`);
  const unusable = keyRefusal(people, spki);
  const formerKeys = [...person.formerKeys, sha256(person.spki)];
  return unusable ?? replacePerson(people, { ...person, spki, formerKeys });
}

function keyRefusal(people: People, spki: Uint8Array): PeopleChange | null {
  const unusable = commandKeyFault(spki);
  if (unusable !== null) return fault('PERSON_NOT_ALLOWED', unusable);
  const owner = personWithKey(people, spki);
  return owner === undefined
    ? null
    : fault('KEY_USED', `this key is, or was, that of ${owner.name}; make a new one`);
}

const replacePerson = (people: People, changed: Person): PeopleChange => ({
  ok: true,
  people: people.map((person) => (person.name === changed.name ? changed : person)),
});

const commandKeyFault = (spki: Uint8Array): string | null =>
  keyFault('the key', spki, (algorithm: SignatureAlgorithm) => isAllowed(algorithm, 'command'));
