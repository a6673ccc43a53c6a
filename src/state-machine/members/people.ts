/**
 * The people of the cluster as replicated state. `changePeople` (src/evidence/members/people.ts) decides what an order does, for
 * apply and for verifiers alike. This file keeps the result, and the orders that appointed administrators: a verifier
 * needs them to accept orders of administrators whom the genesis does not name.
 */

import type { Genesis } from '#evidence/genesis.js';
import { MAX_STEP_PEOPLE } from '#evidence/members/membership-chain.js';
import type { SignedOrder } from '#evidence/orders.js';
import {
  changePeople,
  peopleOfGenesis,
  personNamed,
  unconfirmed,
  type People,
} from '#evidence/members/people.js';
import type { PersonOrder } from '#evidence/members/person-orders.js';
import { isUnconfirmed } from '../approval/approvals.js';
import type { GivenFor } from '../orders/kind.js';
import { accept, refuse, type CommandOutcome } from '../refusals.js';
import { isKeyRetired } from './retired-keys.js';
import { tlsKeyOwner } from './tls-keys.js';
import type { State, WaitingOrder } from '../state.js';
import type { ApplyContext } from '../apply-context.js';

/** The most appointments between two membership changes: as many as one step of the membership chain can carry. */
export const MAX_APPOINTMENTS = MAX_STEP_PEOPLE;

export interface PeopleState {
  /** Whether any order about people has been accepted since the genesis. */
  readonly changed: boolean;
  readonly known: People;
  /**
   * Accepted orders since the last change of the members that appointed an administrator or replaced an administrator's
   * key; oldest first.
   */
  readonly appointments: readonly SignedOrder[];
  /** Orders that wait for more signatures, by the SHA-256 of their statement, hexadecimal. */
  readonly waiting: Map<string, WaitingOrder>;
}

export const initialPeople = (genesis: Genesis): PeopleState => ({
  changed: false,
  known: peopleOfGenesis(genesis),
  appointments: [],
  waiting: new Map(),
});

export function applyPersonOrder(
  context: ApplyContext,
  order: PersonOrder,
  given: GivenFor<'person'>,
): CommandOutcome {
  const { by, signed, record, proposal } = given;
  const { people, policy } = context.state;
  const changed = changePeople(people.known, order, by);
  if (!changed.ok) return refuse(changed.fault, changed.detail);
  // A key that was set for TLS is not on a card, and must not come to sign.
  if ('spki' in order && tlsKeyOwner(context.state.tlsKeys, order.spki) !== undefined)
    return refuse('KEY_USED');
  if (order.command === 'restorePerson' && hasLostKey(context.state, order.name))
    return refuse('KEY_COMPROMISED', `give ${order.name} a new key first: taactl person rotate`);
  const appoints = isAppointment(order, changed.people);
  if (appoints && people.appointments.length >= MAX_APPOINTMENTS) {
    return refuse(
      'TOO_MANY_PEOPLE',
      `administrators were appointed or got new keys ${MAX_APPOINTMENTS} times since the members last changed; ` +
        'add, replace or remove a node first (adding a standby is enough)',
    );
  }
  const isDoubtful = isUnconfirmed(
    order,
    people.known,
    by.name,
    policy.approvals ?? {},
    proposal !== undefined,
  );
  const leaf = record({ unconfirmed: isDoubtful ? true : undefined });
  context.state.people = {
    ...people,
    changed: true,
    known: isDoubtful ? unconfirmed(changed.people, order.name) : changed.people,
    appointments: appoints ? [...people.appointments, signed] : people.appointments,
  };
  context.events.push({ kind: 'peopleChanged' });
  return accept(leaf);
}

function hasLostKey(state: State, name: string): boolean {
  const person = personNamed(state.people.known, name);
  return person !== undefined && isKeyRetired(state, person.spki);
}

/** Whether the order makes a key an administrator's. Such a key can order changes of the members. */
const isAppointment = (order: PersonOrder, after: People): boolean =>
  'spki' in order && personNamed(after, order.name)?.role === 'admin';
