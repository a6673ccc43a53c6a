/** Who has a claim to a TLS certificate, and for which keys. Suspended, stolen, replaced and unregistered keys have none. */

import { equalBytes, hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { formatIdentity, type Identity } from '#evidence/identity.js';
import type { Member } from '#evidence/members/membership.js';
import { personNamed, type Person } from '#evidence/members/people.js';
import { currentMembership, memberInForce } from '../members/members.js';
import { tlsKeyInForce } from '../members/tls-keys.js';
import type { Device } from '../model.js';
import { keysInUse, type State } from '../state.js';
import { isTerminated } from '../subscribers/interruptions.js';
import type { TlsCertificate } from './state.js';

export interface Holder {
  readonly kind: 'person' | 'node' | 'tsa';
  /** As records name the holder: the same as `name`, or the opaque id of a device. */
  readonly id: string;
  /** The end of its identity, such as `admin/yamada`. */
  readonly name: string;
  /** The SHA-256 of each key with which it may connect. */
  readonly keys: readonly Uint8Array[];
}

/** The list is made for each scrape of the metrics, and hashing thousands of keys would be most of that work. */
const digests = new WeakMap<Uint8Array, Uint8Array>();

function digestOf(spki: Uint8Array): Uint8Array {
  const digest = digests.get(spki) ?? sha256(spki);
  digests.set(spki, digest);
  return digest;
}

const withoutRetired = ({ spentKeys }: State, keys: readonly Uint8Array[]): readonly Uint8Array[] =>
  spentKeys.size === 0 ? keys : keys.filter((key) => !spentKeys.has(hexOf(key)));

function personHolder(state: State, person: Person): Holder {
  const name = `${person.role}/${person.name}`;
  const { spki } = tlsKeyInForce(state.tlsKeys, person) ?? person;
  return {
    kind: 'person',
    id: name,
    name,
    keys: person.suspended ? [] : withoutRetired(state, [digestOf(spki)]),
  };
}

/** The genesis names no TLS keys, so its members have the key that they last reported. */
function nodeHolder(state: State, { id, tlsKey }: Member): Holder {
  const name = `node/${id}`;
  const reported = state.certificates.get(name)?.tls.map(({ key }) => key) ?? [];
  return {
    kind: 'node',
    id: name,
    name,
    keys: withoutRetired(state, tlsKey === null ? reported : [digestOf(tlsKey)]),
  };
}

export const deviceHolder = (state: State, device: Device): Holder => ({
  kind: 'tsa',
  id: device.id,
  name: `client${device.identity.slice(device.identity.lastIndexOf('/'))}`,
  keys: isTerminated(state, device) ? [] : withoutRetired(state, keysInUse(device).map(digestOf)),
});

export const peopleAndNodes = (state: State): readonly Holder[] => [
  ...state.people.known.map((person) => personHolder(state, person)),
  ...currentMembership(state.members).members.map((member) => nodeHolder(state, member)),
];

export function holderOf(state: State, identity: Identity): Holder | undefined {
  if (identity.clusterId !== state.members.first.clusterId) return undefined;
  if (identity.role === 'client') {
    const entry = state.devices.get(state.identities.get(formatIdentity(identity)) ?? '');
    return entry && deviceHolder(state, entry.device);
  }
  if (identity.role === 'node') {
    const member = memberInForce(state, identity.name);
    return member && nodeHolder(state, member);
  }
  const person = personNamed(state.people.known, identity.name);
  return person?.role === identity.role ? personHolder(state, person) : undefined;
}

export const hasKey = ({ keys }: Holder, key: Uint8Array): boolean =>
  keys.some((own) => equalBytes(own, key));

/** Those on record for the keys that the holder may use now. */
export const certificatesOf = (state: State, holder: Holder): readonly TlsCertificate[] =>
  state.certificates.get(holder.id)?.tls.filter(({ key }) => hasKey(holder, key)) ?? [];
