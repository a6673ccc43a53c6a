import { orNull } from '#base/cbor-reader.js';
import { decodeSignedMinutes, MAX_MINUTES_BYTES, missingSigner } from '../register/ceremony.js';
import { bytes, orderFormat } from '#evidence/order-fields.js';
import { isKeyRetired } from '../members/retired-keys.js';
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
      const missing =
        missingSigner(signed, state.people.known, deps.verifier) ??
        signed.signatures.find(({ spki }) => isKeyRetired(state, spki))?.name;
      if (missing !== undefined)
        return refuse('MINUTES_NOT_SIGNED', `the signature of ${missing} is missing or does not count`);
      return accept(record());
    },
  },
);
