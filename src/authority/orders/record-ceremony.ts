import { equalBytes } from '../../base/bytes.js';
import { orNull } from '../../base/cbor-reader.js';
import { decodeSignedMinutes, MAX_MINUTES_BYTES, signingKeyOf } from '../../register/ceremony.js';
import { personNamed } from '../../verify/members/people.js';
import { bytes, orderFormat } from '../../verify/order-fields.js';
import { accept, refuse } from '../refusals.js';
import { orderKind } from './kind.js';

/** Puts the minutes of a key ceremony on record. It needs no approval, because everybody who was present has signed them. */
export const recordCeremony = orderKind(
  orderFormat('recordCeremony', { minutes: bytes({ min: 1, max: MAX_MINUTES_BYTES }) }),
  {
    since: 7,
    notes: { minutes: 'the [signed minutes](formats.md#minutes-of-a-key-ceremony)' },
    roles: ['admin', 'operator', 'security-officer'],
    approval: 'atOnce',
    record: 'keyCeremony',
    recordFields: ({ minutes }) => ({ minutes }),
    apply: ({ state, deps }, { minutes }, { record }) => {
      const signed = orNull(() => decodeSignedMinutes(minutes));
      if (signed === null) return refuse('MALFORMED', 'these are not the minutes of a key ceremony');
      for (const name of signed.minutes.people) {
        const person = personNamed(state.people.known, name);
        const key = signingKeyOf(signed, name, deps.verifier);
        const isStaff = person !== undefined && person.role !== 'subscriber' && !person.suspended;
        if (!isStaff || key === null || !equalBytes(key, person.spki))
          return refuse('MINUTES_NOT_SIGNED', `the signature of ${name} is missing or does not count`);
      }
      return accept(record());
    },
  },
);
