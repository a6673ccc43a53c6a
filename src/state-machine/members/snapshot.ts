/** Encodes and decodes the members and people in a snapshot. */

import { type CborObject, type CborValue } from '#base/cbor.js';
import { asBytes, type CborReader } from '#base/cbor-reader.js';
import { roles } from '#evidence/identity.js';
import { MAX_STEP_PEOPLE, membershipAfter, recoveryOf } from '#evidence/members/membership-chain.js';
import { memberBody, readMember } from '#evidence/members/membership-orders.js';
import { MAX_MEMBERS, MAX_MEMBERSHIP_VERSION, type Membership } from '#evidence/members/membership.js';
import { readSignedOrder, type SignedOrder } from '#evidence/orders.js';
import { MAX_FORMER_KEYS, MAX_PEOPLE, MAX_SUBSCRIBER_PEOPLE, type Person } from '#evidence/members/people.js';
import { readSignatures, signaturesBody, type MemberSignature } from '#evidence/members/recovery.js';
import { malformedState } from '../errors.js';
import { asMap, orNull, readMapOf } from '../snapshot-readers.js';
import {
  initialMembers,
  currentMembership,
  replayChanges,
  type Issuer,
  type MembersState,
  type PendingMembership,
} from './members.js';
import type { PeopleState } from './people.js';
import type { State } from '../state.js';

/** Whether everything about the members is still as in the genesis. */
export function hasInitialMembers({ members }: State): boolean {
  const { changes, pending, configuration, preferredSite, issuers } = members;
  const isUntouched =
    changes.length === 0 && pending === null && configuration === null && issuers.size === 0;
  return isUntouched && preferredSite === null && withdrawnBody(members) === undefined;
}

const readIssuer = (reader: CborReader): Issuer => ({
  issuingKey: reader.bytes('issuingKey'),
  issuingCertificate: reader.bytes('issuingCertificate'),
});

/** Undefined if no addition was withdrawn. */
const withdrawnBody = ({ withdrawn }: MembersState): readonly CborObject[] | undefined =>
  withdrawn.length === 0 ? undefined : withdrawn.map(memberBody);

export function membersBody({ members }: State): CborObject {
  const { changes, pending, configuration, preferredSite } = members;
  return {
    changes: changes.map(({ order, inForce, attested, people, allowed }) => ({
      ...order,
      inForce,
      attested: attested === null ? null : { ...attested },
      ...evidenceBody(people, allowed),
    })),
    pending:
      pending === null
        ? null
        : { ...pending.order, leaf: pending.leaf, ...evidenceBody(pending.people, pending.allowed) },
    configuration:
      configuration === null
        ? null
        : {
            index: configuration.index,
            payload: configuration.payload,
            incarnations: new Map(configuration.incarnations),
          },
    withdrawn: withdrawnBody(members),
    preferredSite: preferredSite ?? undefined,
    issuers:
      members.issuers.size === 0
        ? undefined
        : new Map([...members.issuers].map(([node, issuer]) => [node, { ...issuer }])),
  };
}

/** Omits the fields that are empty. */
const evidenceBody = (
  people: readonly SignedOrder[],
  allowed: readonly MemberSignature[] | null,
): CborObject => ({
  people: people.length === 0 ? undefined : people.map((order) => ({ ...order })),
  allowed: allowed === null ? undefined : signaturesBody(allowed),
});

export const peopleBody = ({ known, appointments }: PeopleState): CborObject => ({
  known: known.map((person) => ({ ...person })),
  appointments: appointments.map((order) => ({ ...order })),
});

// ---- reading -------------------------------------------------------------------------------------------------------

export function readMembers(reader: CborReader, first: Membership): MembersState {
  const changes = replayChanges(
    first,
    reader.maps(
      'changes',
      (change) => ({
        order: readSignedOrder(change),
        inForce: change.uint('inForce'),
        attested: orNull(change, 'attested', (attested) => ({
          leaf: attested.uint('leaf'),
          note: attested.bytes('note'),
        })),
        ...readEvidence(change),
      }),
      MAX_MEMBERSHIP_VERSION,
    ),
  );
  if (changes === null) throw malformedState('its orders about members contradict each other');
  const members: MembersState = { ...initialMembers(first), changes };
  const pending = orNull(reader, 'pending', (inner) => ({
    order: readSignedOrder(inner),
    leaf: inner.uint('leaf'),
    ...readEvidence(inner),
  }));
  members.pending = pending === null ? null : pendingFrom(pending, currentMembership(members));
  members.configuration = orNull(reader, 'configuration', (inner) => ({
    index: inner.uint('index'),
    payload: inner.bytes('payload'),
    incarnations: readIncarnations(inner.value('incarnations')),
  }));
  members.withdrawn = reader.has('withdrawn') ? reader.maps('withdrawn', readMember, MAX_MEMBERS) : [];
  members.preferredSite = reader.optionalText('preferredSite') ?? null;
  if (reader.has('issuers')) members.issuers = readMapOf(reader, 'issuers', readIssuer);
  return members;
}

function pendingFrom(
  pending: Omit<PendingMembership, 'target'>,
  current: Membership,
): MembersState['pending'] {
  const { order, allowed } = pending;
  const made = allowed === null ? membershipAfter(order, current) : recoveryOf(order, current);
  if (!made.ok) throw malformedState(made.detail);
  return { ...pending, target: made.membership };
}

const readEvidence = (reader: CborReader): Pick<PendingMembership, 'people' | 'allowed'> => ({
  people: reader.has('people') ? reader.maps('people', readSignedOrder, MAX_STEP_PEOPLE) : [],
  allowed: reader.has('allowed') ? readSignatures(reader, 'allowed') : null,
});

export const readPeople = (reader: CborReader): PeopleState => ({
  changed: true,
  known: reader.maps('known', readPerson, MAX_PEOPLE + MAX_SUBSCRIBER_PEOPLE),
  appointments: reader.maps('appointments', readSignedOrder, MAX_STEP_PEOPLE),
  waiting: new Map(),
});

const readPerson = (reader: CborReader): Person => ({
  name: reader.text('name'),
  role: reader.oneOf('role', roles),
  ...(reader.has('subscriber') ? { subscriber: reader.text('subscriber') } : {}),
  spki: reader.bytes('spki'),
  suspended: reader.bool('suspended'),
  ...(reader.optionalBool('unconfirmed') === true ? { unconfirmed: true } : {}),
  formerKeys: reader.array(
    'formerKeys',
    (value, path) => asBytes(value, { length: 32 }, path),
    MAX_FORMER_KEYS,
  ),
});

function readIncarnations(value: CborValue): ReadonlyMap<string, Uint8Array | null> {
  const entries = [...asMap(value, 'incarnations')];
  return new Map(
    entries.map(([name, item]) => [name, item === null ? null : asBytes(item, { length: 16 }, name)]),
  );
}
