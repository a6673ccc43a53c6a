/**
 * Decides how many people must sign an order, and who may. Apply and auditors share these rules, which withstand one stolen key no matter
 * who acts first.
 *
 * - Nobody votes on an order about themselves.
 * - If several signatures are required, a suspension signed by one person takes effect but is unconfirmed: until others sign it too, the
 *   suspended person still votes on orders about people. So a thief cannot begin by suspending all who could outvote them.
 * - Suspending a person without whom the others could not approve orders takes as many signatures as a permission.
 *
 * The required number is capped at the number of eligible people; otherwise no order could be given any more.
 */

import { personNamed, type People, type Person } from '#evidence/members/people.js';
import type { Approval, Approvals } from '../model.js';

/** One signature is enough. Administrators vote on orders that began to wait while more signatures were required. */
export const SINGLE_SIGNATURE: Approval = { signatures: 1, roles: ['admin'] };

/** `name` is that of the person. */
export interface OrderAboutPerson {
  readonly command: string;
  readonly name: string;
}

/** The approval that an order requires. */
export interface ApprovalRequirement {
  readonly approval: Approval;
  /** The order itself if it is about a person; otherwise null. */
  readonly about: OrderAboutPerson | null;
}

const hasRole = ({ role }: Person, { roles }: Approval): boolean => roles.some((allowed) => allowed === role);

export const mayApprove = (person: Person, { approval, about }: ApprovalRequirement): boolean =>
  hasRole(person, approval) &&
  person.name !== about?.name &&
  (!person.suspended || (person.unconfirmed === true && about !== null));

/** The people who may approve an order that `by` proposes. */
export const approversOf = (requirement: ApprovalRequirement, people: People, by: string): People =>
  people.filter((person) => person.name !== by && mayApprove(person, requirement));

export function signaturesNeeded(
  { approval, about }: ApprovalRequirement,
  people: People,
  by: string,
): number {
  // The person whom the order is about is counted despite having no vote; otherwise one of two people could replace the other. A person who
  // is being restored is not counted, because the last active person must be able to restore the others.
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
export function canApprove(people: People, { permits = SINGLE_SIGNATURE }: Approvals): boolean {
  const able = people.filter((person) => !person.suspended && hasRole(person, permits)).length;
  const others = permits.roles.includes('admin') ? able - 1 : able;
  return others >= permits.signatures - 1;
}

/** Whether a suspension takes as many signatures as a permission does. */
export function suspensionNeedsFullApproval(name: string, people: People, approvals: Approvals): boolean {
  const { permits = SINGLE_SIGNATURE } = approvals;
  const person = personNamed(people, name);
  if (person === undefined || permits.signatures === 1) return false;
  // Suspending the person again confirms the earlier suspension.
  if (person.suspended) return person.unconfirmed === true;
  const rest = people.filter((other) => other !== person);
  // Only administrators can propose to restore a person, and the last administrator cannot be suspended.
  const isLastButOne =
    person.role === 'admin' &&
    rest.filter(({ role, suspended }) => role === 'admin' && !suspended).length < 2;
  return isLastButOne || (hasRole(person, permits) && !canApprove(rest, approvals));
}

/**
 * Whether the suspended person keeps a vote on orders about people until others have signed the suspension too.
 * @param hasWaited whether the order had to wait for its signatures
 */
export function isUnconfirmed(
  order: OrderAboutPerson,
  people: People,
  by: string,
  { permits = SINGLE_SIGNATURE }: Approvals,
  hasWaited: boolean,
): boolean {
  const person = personNamed(people, order.name);
  return (
    order.command === 'suspendPerson' &&
    !hasWaited &&
    permits.signatures > 1 &&
    // People who suspend themselves need no confirmation.
    order.name !== by &&
    person !== undefined &&
    hasRole(person, permits)
  );
}
