/** Orders about people: who may give orders, in which role, with which key. ./membership-orders.ts explains why they are declared here. */

import { oneOf, orderFormat, reason, spki, text, type OrderOf } from '../order-fields.js';

/** The roles of those who run or audit the TAA. Nodes, clients and subscribers' users are registered in other ways. */
export const personRoles = ['admin', 'operator', 'security-officer', 'auditor'] as const;
export type PersonRole = (typeof personRoles)[number];

const name = text({ min: 1, max: 64 });

export const personOrders = {
  /** Appoints a person: from now on this key can sign the orders that the role allows. */
  registerPerson: orderFormat('registerPerson', { name, role: oneOf(personRoles), spki }),
  /** Lets this key read what belongs to the subscriber with this opaque id. */
  registerSubscriberPerson: orderFormat('registerSubscriberPerson', {
    name,
    subscriber: text({ min: 1, max: 64 }),
    spki,
  }),
  /** The person's orders are refused from now on, and so are the person's connections. */
  suspendPerson: orderFormat('suspendPerson', { name, reason }),
  restorePerson: orderFormat('restorePerson', { name, reason }),
  /** Replaces the person's key. The old one is never accepted again. */
  rotatePerson: orderFormat('rotatePerson', { name, spki, reason }),
};

export type PersonOrder = OrderOf<(typeof personOrders)[keyof typeof personOrders]>;
