import { isAllowed } from '#base/allow-list.js';
import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { keyFault } from '#evidence/members/member-fault.js';
import { personNamed, personWithKey } from '#evidence/members/people.js';
import { personRoles } from '#evidence/members/person-orders.js';
import { bytes, orderFormat, reason, spki, text } from '#evidence/order-fields.js';
import { tlsKeyInForce, tlsKeyOwner } from '../members/tls-keys.js';
import { accept, refuse } from '../refusals.js';
import { orderKind } from './kind.js';

/**
 * Lets a person connect with a key that signs no orders, for as long as `signingKey` is their registered key. For a new card it is given
 * before `rotatePerson`, so that the person is never locked out. It cannot be a field of that order, which released SDKs decode.
 */
export const setPersonTlsKey = orderKind(
  orderFormat('setPersonTlsKey', {
    name: text({ min: 1, max: 64 }),
    signingKey: bytes({ length: 32 }),
    spki,
    reason,
  }),
  {
    since: 7,
    notes: { signingKey: 'SHA-256 of the present or the next registered key', spki: 'for TLS only' },
    roles: personRoles,
    approval: 'permits',
    record: 'personTlsKey',
    recordFields: (order) => ({
      name: order.name,
      signingKey: order.signingKey,
      spki: order.spki,
      reason: order.reason,
    }),
    introducedKeys: (order) => [order.spki],
    apply: ({ state, events }, { name, signingKey, spki: key }, { by, record }) => {
      const person = personNamed(state.people.known, name);
      if (person === undefined) return refuse('PERSON_UNKNOWN');
      if (by.name !== name && by.role !== 'admin')
        return refuse('ROLE_NOT_ALLOWED', 'only an administrator sets the TLS key of somebody else');
      if (person.role === 'subscriber')
        return refuse(
          'PERSON_NOT_ALLOWED',
          'the people of subscribers sign nothing, so they need only one key',
        );
      const fault = keyFault('the TLS key', key, (algorithm) => isAllowed(algorithm, 'certificate'));
      if (fault !== null) return refuse('PERSON_NOT_ALLOWED', fault);
      if (equalBytes(sha256(key), signingKey))
        return refuse('PERSON_NOT_ALLOWED', 'the TLS key must differ from the signing key');
      // The file that has done both may stay for TLS when a card takes over the signing.
      const owner = tlsKeyOwner(state.tlsKeys, key) ?? (equalBytes(key, person.spki) ? name : undefined);
      if (owner === undefined ? personWithKey(state.people.known, key) !== undefined : owner !== name)
        return refuse('KEY_USED');
      const leaf = record();
      // A person has at most two: one in force, and one for the next signing key.
      const inForce = tlsKeyInForce(state.tlsKeys, person);
      const kept = state.tlsKeys.filter(
        (each) => each.name !== name || (each === inForce && !equalBytes(each.signingKey, signingKey)),
      );
      state.tlsKeys = [...kept, { name, signingKey, spki: key }];
      events.push({ kind: 'peopleChanged' });
      return accept(leaf);
    },
  },
);
