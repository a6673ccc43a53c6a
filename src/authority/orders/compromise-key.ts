import { equalBytes } from '../../base/bytes.js';
import { taiNs, type TaiNs } from '../../time/types.js';
import { ed25519Spki } from '../../verify/checkpoint-policy.js';
import { orderFormat, orNull, reason, spki, type Field } from '../../verify/order-fields.js';
import { canPublish, majorityOf, votersOf, type Member, type Membership } from '../../verify/membership.js';
import { personWith } from '../../verify/people.js';
import { viewOf } from '../members.js';
import { tell } from '../outbox.js';
import { accept, refuse } from '../refusals.js';
import { openIncident } from '../register.js';
import { isSpent, keyDigest, MAX_SPENT_KEYS, spendKey } from '../spent-keys.js';
import type { State } from '../state.js';
import { orderKind } from './kind.js';

const instant: Field<TaiNs> = {
  read: (reader, key) => taiNs(reader.int64(key)),
  write: (value) => value,
};

/**
 * Somebody else may have this key: no order brings it in any more, in any role, and what an issuing key signs from now on does not count.
 * Whoever uses the key is restricted by an order of its own (`revokeCredential`, `suspendPerson`), which says what that means for them.
 */
export const compromiseKey = orderKind(
  orderFormat('compromiseKey', {
    spki,
    /** Since when somebody else may have had it; null: nobody knows. */
    since: orNull(instant),
    reason,
  }),
  {
    since: 6,
    notes: { spki: 'refused for ever, in every role', since: 'TAI ns, or `null`' },
    roles: ['admin', 'security-officer'],
    approval: 'atOnce',
    record: 'keyCompromised',
    repeats: ({ spki, since, reason }) => ({ spki, since: since ?? undefined, reason }),
    obey: (turn, { spki, since }, { record }) => {
      const { state } = turn;
      const digest = keyDigest(spki);
      const known = state.spentKeys.get(digest);
      if (known?.why === 'compromised') return refuse('KEY_COMPROMISED');
      if (isUsedByDevice(state, spki))
        return refuse(
          'CREDENTIAL_EXISTS',
          'a device still uses this key; taactl key compromise refuses it there first',
        );
      const { current } = viewOf(state.members);
      const logger = current.members.find(({ logKey }) => equalBytes(ed25519Spki(logKey), spki));
      if (logger !== undefined)
        return refuse(
          'NAME_OR_KEY_USED',
          `it is the log key of ${logger.id}, by which the others know it: replace that node (taactl node replace)`,
        );
      const holder = current.members.find((member) => hasKey(member, spki));
      const subscribers = ownersOf(state, spki);
      // Otherwise a thief could report invented keys until the stolen one cannot be reported any more.
      const isKnown =
        (known ?? holder ?? personWith(state.people.known, spki) ?? subscribers[0]) !== undefined;
      if (state.spentKeys.size >= MAX_SPENT_KEYS && !isKnown)
        return refuse('TOO_MANY_CREDENTIALS', `${MAX_SPENT_KEYS} keys were reported, which is the most`);
      if (holder !== undefined && !canDoWithout(state, current, spki))
        return refuse(
          'TOO_FEW_REMAIN',
          'the others refuse a node with a compromised TLS key, and without this one too few would remain; replace a node first',
        );
      const signs = holder !== undefined && equalBytes(holder.issuingKey, spki);
      const leaf = record({ holder: holder?.id, issuing: signs ? true : undefined });
      spendKey(state, digest, {
        why: 'compromised',
        heldBy: known?.heldBy ?? (signs ? holder.id : undefined),
      });
      turn.events.push({ kind: 'membershipChanged' });
      const sites = holder === undefined ? [] : [holder.site];
      openIncident(turn, { cause: 'keyCompromised', leaf, sites, subscribers });
      if (signs)
        tell(turn, {
          kind: 'keyCompromised',
          leaf,
          subscribers: 'all',
          facts: { node: holder.id, since: since ?? undefined },
        });
      return accept(leaf);
    },
  },
);

const hasKey = ({ issuingKey, tlsKey }: Member, spki: Uint8Array): boolean =>
  equalBytes(issuingKey, spki) || (tlsKey !== null && equalBytes(tlsKey, spki));

/** A member that was ordered in keeps its TLS key for good. Without enough of them nothing could ever be ordered again. */
function canDoWithout(state: State, membership: Membership, spki: Uint8Array): boolean {
  const isOut = ({ tlsKey }: Member): boolean =>
    tlsKey !== null && (equalBytes(tlsKey, spki) || isSpent(state, tlsKey));
  const voters = votersOf(membership);
  if (!voters.some(({ tlsKey }) => tlsKey !== null && equalBytes(tlsKey, spki))) return true;
  const rest = voters.filter((member) => !isOut(member));
  return rest.length >= majorityOf(voters.length) && canPublish(membership, rest);
}

/** Subscribers whose devices had the key. They were told when their devices lost it. */
const ownersOf = ({ devices }: State, spki: Uint8Array): readonly string[] =>
  [
    ...new Set(
      [...devices.values()]
        .filter(({ device }) => device.credentials.some((key) => equalBytes(key.spki, spki)))
        .map(({ device }) => device.subscriber),
    ),
  ].sort();

function isUsedByDevice({ devices }: State, spki: Uint8Array): boolean {
  for (const { device } of devices.values())
    if (device.credentials.some((key) => key.compromised !== true && equalBytes(key.spki, spki))) return true;
  return false;
}
