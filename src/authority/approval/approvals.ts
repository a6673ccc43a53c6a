/**
 * How many people must sign an order, and who they are: one rule for apply and for auditors. It holds against one stolen key, whoever
 * acts first.
 *
 * - Nobody votes on an order about themselves.
 * - A suspension that one person signed where more are asked takes effect, but is unconfirmed: until others have signed it, too, whom
 *   it concerns still votes on orders about people. So a thief cannot first put out all who would outvote the thief.
 * - Nobody is suspended without whom the others could not go on, unless as many sign as for any other permission.
 *
 * A number that a cluster's people cannot reach counts only as far as they can; otherwise nobody could order anything any more.
 */

import { personNamed, type People, type Person } from '../../verify/members/people.js';
import type { PersonOrder } from '../../verify/members/person-orders.js';
import type { Approval, Approvals } from '../model.js';

/** One signature is enough. Administrators decide about an order that waits from when it was not. */
export const ALONE: Approval = { signatures: 1, roles: ['admin'] };

/** What is asked about an order. */
export interface Question {
  readonly approval: Approval;
  /** The order that it is, if it is about a person. */
  readonly about: PersonOrder | null;
}

const hasRole = ({ role }: Person, { roles }: Approval): boolean => roles.some((allowed) => allowed === role);

export const mayApprove = (person: Person, { approval, about }: Question): boolean =>
  hasRole(person, approval) &&
  person.name !== about?.name &&
  (!person.suspended || (person.unconfirmed === true && about !== null));

/** Who can approve what `by` proposes. */
export const approversOf = (question: Question, people: People, by: string): People =>
  people.filter((person) => person.name !== by && mayApprove(person, question));

export function signaturesNeeded({ approval, about }: Question, people: People, by: string): number {
  // Whom the order is about counts, although they have no vote: otherwise one of two could take the other's place. Only who is to be
  // restored does not: the last who is left must be able to call the others back.
  const isRestored = (name: string): boolean => about?.command === 'restorePerson' && about.name === name;
  const others = people.filter(
    (person) =>
      person.name !== by &&
      hasRole(person, approval) &&
      (!person.suspended || person.unconfirmed === true) &&
      !isRestored(person.name),
  );
  return Math.min(approval.signatures, 1 + others.length);
}

/** Whether an administrator can find enough others to sign. */
export function canApprove(people: People, { permits = ALONE }: Approvals): boolean {
  const able = people.filter((person) => !person.suspended && hasRole(person, permits)).length;
  const others = permits.roles.includes('admin') ? able - 1 : able;
  return others >= permits.signatures - 1;
}

/** Whether a suspension takes as many signatures as a permission does. */
export function isGraveSuspension(name: string, people: People, approvals: Approvals): boolean {
  const { permits = ALONE } = approvals;
  const person = personNamed(people, name);
  if (person === undefined || permits.signatures === 1) return false;
  // It confirms the one before.
  if (person.suspended) return person.unconfirmed === true;
  const rest = people.filter((other) => other !== person);
  // Only administrators propose to restore somebody, and the last of them cannot be suspended.
  const isLastButOne =
    person.role === 'admin' &&
    rest.filter(({ role, suspended }) => role === 'admin' && !suspended).length < 2;
  return isLastButOne || (hasRole(person, permits) && !canApprove(rest, approvals));
}

/**
 * Whether a suspension leaves a vote on orders about people, until others have signed it, too.
 * @param hasWaited whether it had to wait for its signatures
 */
export function isUnconfirmed(
  order: PersonOrder,
  people: People,
  by: string,
  { permits = ALONE }: Approvals,
  hasWaited: boolean,
): boolean {
  const person = personNamed(people, order.name);
  return (
    order.command === 'suspendPerson' &&
    !hasWaited &&
    permits.signatures > 1 &&
    // Whoever gives up their own key has no doubt about it.
    order.name !== by &&
    person !== undefined &&
    hasRole(person, permits)
  );
}
