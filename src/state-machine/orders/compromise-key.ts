import { equalBytes } from '#base/bytes.js';
import { asText } from '#base/cbor-reader.js';
import { EVERYBODY } from '../register/entry.js';
import { taiNs, type TaiNs } from '#base/time/types.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import type { KeyUses } from '#evidence/doubts/causes.js';
import { bytes, optional, orderFormat, orNull, reason, type Field } from '#evidence/order-fields.js';
import {
  canPublish,
  majorityOf,
  votersOf,
  type Member,
  type Membership,
} from '#evidence/members/membership.js';
import { personWithKey } from '#evidence/members/people.js';
import { updateDoubts } from '../doubts.js';
import { viewOf } from '../members/members.js';
import { notify } from '../subscribers/outbox.js';
import { accept, refuse } from '../refusals.js';
import { openIncident } from '../entries/register.js';
import { isKeyRetired, keyDigest, MAX_RETIRED_KEYS, retireKey } from '../members/retired-keys.js';
import { tlsKeyOwner } from '../members/tls-keys.js';
import type { State } from '../state.js';
import { instant } from './fields.js';
import { orderKind } from './kind.js';
import type { RecordFields } from '../records.js';

/** The number of device ids that fit into a statement. `enterDoubts` adds further devices. */
export const MAX_UNIT_DEVICES = 256;

/** A key of ML-DSA-87 has 2,614 bytes. */
const MAX_KEY_BYTES = 4_096;
const MAX_KEY_BYTES_BEFORE_ML_DSA = 1_024;

const usesBody = ({
  units,
  node,
  retired,
  partial,
}: KeyUses): NonNullable<RecordFields<'keyCompromised'>['uses']> => ({
  units,
  node: node ?? undefined,
  retired: retired ?? undefined,
  partial,
});

const keyUses: Field<KeyUses> = {
  read: (reader, key) =>
    reader.map(key, (uses) => ({
      units: uses.array('units', (value, path) => asText(value, { min: 1, max: 64 }, path), MAX_UNIT_DEVICES),
      node: uses.optionalText('node', { min: 1, max: 64 }) ?? null,
      retired: uses.has('retired') ? taiNs(uses.int64('retired')) : null,
      partial: uses.optionalBool('partial') === true ? true : undefined,
    })),
  write: usesBody,
};

export interface KeyReport {
  readonly spki: Uint8Array;
  /** Since when somebody else may have had the key; null if unknown. */
  readonly since: TaiNs | null;
  /** The uses of the key that the signer found in the log. `taactl audit verify` checks them. */
  readonly uses?: KeyUses | undefined;
  readonly reason: string;
}

/**
 * Reports a key as compromised: no order can introduce it again in any role, and if it is an issuing key, its later signatures do not
 * count. The device or person that uses the key is restricted by a separate order (`revokeCredential`, `suspendPerson`).
 */
export const compromiseKey = orderKind(
  orderFormat<'compromiseKey', KeyReport>('compromiseKey', {
    spki: bytes({ min: 1, max: MAX_KEY_BYTES }),
    since: orNull(instant),
    uses: optional(keyUses),
    reason,
  }),
  {
    since: 6,
    requiredVersion: ({ spki, uses }) => {
      if (spki.length > MAX_KEY_BYTES_BEFORE_ML_DSA) return firstVersionWith.mlDsa;
      return uses === undefined ? firstVersionWith.keyCompromise : firstVersionWith.doubts;
    },
    notes: {
      spki: 'refused for ever, in every role; from version 11 up to 4,096 bytes, as for ML-DSA',
      since: 'TAI ns, or `null`',
      uses: 'optional, from version 7: the units and the node that had it',
    },
    roles: ['admin', 'security-officer'],
    approval: 'atOnce',
    outlivesClosing: () => true,
    record: 'keyCompromised',
    recordFields: ({ spki, since, uses, reason }) => ({
      spki,
      since: since ?? undefined,
      uses: uses && usesBody(uses),
      reason,
    }),
    apply: (context, { spki, since, uses }, { record }) => {
      const { state } = context;
      const digest = keyDigest(spki);
      const known = state.spentKeys.get(digest);
      if (known?.why === 'compromised') return refuse('KEY_COMPROMISED');
      if (isUsedByDevice(state, spki))
        return refuse(
          'CREDENTIAL_EXISTS',
          'a device still uses this key; taactl key compromise refuses it there first',
        );
      const { current } = viewOf(state.members);
      const logKeyOwner = current.members.find(({ logKey }) => equalBytes(ed25519Spki(logKey), spki));
      if (logKeyOwner !== undefined)
        return refuse(
          'NAME_OR_KEY_USED',
          `it is the log key of ${logKeyOwner.id}, by which the others know it: replace that node (taactl node replace)`,
        );
      const holder = current.members.find((member) => hasKey(member, spki));
      const subscribers = ownersOf(state, spki, uses?.units ?? []);
      const isInUse =
        (holder ??
          personWithKey(state.people.known, spki) ??
          tlsKeyOwner(state.tlsKeys, spki) ??
          ownersOf(state, spki, [])[0]) !== undefined;
      // Otherwise a thief could report invented keys until the stolen one cannot be reported any more.
      const isKnown = known !== undefined || isInUse;
      if (state.spentKeys.size >= MAX_RETIRED_KEYS && !isKnown)
        return refuse('TOO_MANY_CREDENTIALS', `${MAX_RETIRED_KEYS} keys were reported, which is the limit`);
      if (holder !== undefined && !keepsQuorumWithout(state, current, spki))
        return refuse(
          'TOO_FEW_REMAIN',
          'the others refuse a node with a compromised TLS key, and without this one too few would remain; replace a node first',
        );
      const signs = holder !== undefined && equalBytes(holder.issuingKey, spki);
      const keepsDoubts = hasFeature(state.version, 'doubts');
      // The key may be a unit's key or a former issuing key. The resulting doubts are then unknown until somebody enters them.
      const unattributed =
        keepsDoubts && (uses === undefined ? !isInUse : uses.partial === true) ? true : undefined;
      const leaf = record({ holder: holder?.id, issuing: signs ? true : undefined, unattributed });
      retireKey(state, digest, {
        why: 'compromised',
        heldBy: known?.heldBy ?? (signs ? holder.id : undefined),
      });
      context.events.push({ kind: 'membershipChanged' });
      const sites = holder === undefined ? [] : [holder.site];
      const concernsAll = keepsDoubts && (signs || typeof uses?.node === 'string');
      openIncident(context, {
        cause: 'keyCompromised',
        leaf,
        sites,
        subscribers: concernsAll ? [EVERYBODY] : subscribers,
      });
      if (signs || concernsAll)
        notify(context, {
          kind: 'keyCompromised',
          leaf,
          subscribers: 'all',
          facts: { node: signs ? holder.id : (uses?.node ?? undefined), since: since ?? undefined },
        });
      updateDoubts(context, leaf);
      return accept(leaf);
    },
  },
);

const hasKey = ({ issuingKey, tlsKey }: Member, spki: Uint8Array): boolean =>
  equalBytes(issuingKey, spki) || (tlsKey !== null && equalBytes(tlsKey, spki));

/** A member that joined by an order cannot change its TLS key. If too few members remained, no order could ever be committed again. */
function keepsQuorumWithout(state: State, membership: Membership, spki: Uint8Array): boolean {
  const isOut = ({ tlsKey }: Member): boolean =>
    tlsKey !== null && (equalBytes(tlsKey, spki) || isKeyRetired(state, tlsKey));
  const voters = votersOf(membership);
  if (!voters.some(({ tlsKey }) => tlsKey !== null && equalBytes(tlsKey, spki))) return true;
  const rest = voters.filter((member) => !isOut(member));
  return rest.length >= majorityOf(voters.length) && canPublish(membership, rest);
}

/** Subscribers whose devices had the key, or a time-stamping unit with it. */
const ownersOf = ({ devices }: State, spki: Uint8Array, units: readonly string[]): readonly string[] =>
  [
    ...new Set(
      [...devices.values()]
        .filter(
          ({ device }) =>
            units.includes(device.id) || device.credentials.some((key) => equalBytes(key.spki, spki)),
        )
        .map(({ device }) => device.subscriber),
    ),
  ].sort();

function isUsedByDevice({ devices }: State, spki: Uint8Array): boolean {
  for (const { device } of devices.values())
    if (device.credentials.some((key) => key.compromised !== true && equalBytes(key.spki, spki))) return true;
  return false;
}
