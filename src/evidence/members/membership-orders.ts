/**
 * An administrator's orders about the members of a cluster. They are declared here and not in src/state-machine/orders, because a
 * verifier follows them from the genesis to the membership under which a checkpoint was signed (./membership-chain.ts). The same
 * holds for orders about people (./person-orders.ts): they say whose orders about members count.
 */

import type { CborObject } from '#base/cbor.js';
import type { CborReader } from '#base/cbor-reader.js';
import type { Member, MemberRole } from './membership.js';
import { orderFormat, reason, text, type Field, type OrderOf } from '../order-fields.js';

export const memberBody = (member: Member): CborObject => ({ ...member });

const roles: readonly MemberRole[] = ['full', 'witness', 'standby'];

/** Checks only types and lengths; `changeMembership` decides whether the member is allowed. @throws CborError */
export const readMember = (reader: CborReader): Member => ({
  id: reader.text('id', { max: 64 }),
  site: reader.text('site', { max: 64 }),
  kind: reader.oneOf('kind', roles),
  issuingKey: reader.bytes('issuingKey', { max: 1024 }),
  issuingCertificate: reader.bytes('issuingCertificate', { max: 8192 }),
  logKey: reader.bytes('logKey', { length: 32 }),
  tlsIdentity: reader.text('tlsIdentity', { max: 400 }),
  tlsKey: reader.value('tlsKey') === null ? null : reader.bytes('tlsKey', { max: 1024 }),
  address: reader.text('address', { max: 300 }),
});

const member: Field<Member> = { read: (reader, key) => reader.map(key, readMember), write: memberBody };
const node = text({ max: 64 });

export const membershipOrders = {
  /** Adds a member. A voter takes part once it holds the whole log; a standby follows the log and does not vote. */
  addNode: orderFormat('addNode', { member }),
  /** Removes a member for good, also a standby that is being promoted; or withdraws an addition that is not in force yet. */
  removeNode: orderFormat('removeNode', { node, reason }),
  /** Removes a member for good and adds a new one, with its own name and keys, in one step. */
  replaceNode: orderFormat('replaceNode', { node, member, reason }),
  /** Makes a standby member a voter. */
  promoteNode: orderFormat('promoteNode', { node }),
};

export type MembershipOrder = OrderOf<(typeof membershipOrders)[keyof typeof membershipOrders]>;
