import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { bytes, orderFormat } from '#evidence/order-fields.js';
import { personWithKey } from '#evidence/members/people.js';
import { trustedGenesis } from '../members/distrusted-roots.js';
import { issuerWith, memberInForce } from '../members/members.js';
import { accept, refuse } from '../refusals.js';
import { isKeyRetired, keyDigest, refusalOfKey, retireKey } from '../members/retired-keys.js';
import { tlsKeyOwner } from '../members/tls-keys.js';
import type { State } from '../state.js';
import { node } from './fields.js';
import { orderKind } from './kind.js';

/**
 * Gives a member a new issuing certificate, for its present key or for a new one that replaces the old key in the same entry. The
 * membership that checkpoints name does not change, because verifiers accept a statement by its certificate's own chain and identity. So
 * what the old key signed stays valid. A node's other keys are its identity: changing one of them makes it a new member.
 */
export const renewIssuer = orderKind(
  orderFormat('renewIssuer', { node, certificate: bytes({ min: 1, max: 8192 }) }),
  {
    since: 6,
    notes: { certificate: 'a new one for its issuing key, or for a new key in its place' },
    roles: ['admin'],
    approval: 'permits',
    record: 'issuerRenewed',
    recordFields: (order) => ({ renewed: order.node, certificate: order.certificate }),
    apply: (context, order, { record }) => {
      const { deps, state } = context;
      const member = memberInForce(state, order.node);
      if (member === undefined) return refuse('MEMBER_UNKNOWN');
      const issuingKey = deps.statements.keyOf(order.certificate);
      if (issuingKey === null) return refuse('MEMBER_NOT_ALLOWED', 'the certificate cannot be read');
      const issuer = { issuingKey, issuingCertificate: order.certificate };
      const fault = deps.statements.memberFault(
        { ...member, ...issuer },
        trustedGenesis(context),
        null,
        deps.verifier,
      );
      if (fault !== null) return refuse('MEMBER_NOT_ALLOWED', fault);
      const refusal = refusalOfKey(state, issuingKey);
      if (refusal !== null) return refusal;
      const isNew = !equalBytes(issuingKey, member.issuingKey);
      const owner = isNew ? ownerOf(state, issuingKey) : undefined;
      if (owner !== undefined)
        return refuse('NAME_OR_KEY_USED', `this key is, or was, that of ${owner}; make a new one`);
      const leaf = record({ replaces: isNew ? sha256(member.issuingKey) : undefined });
      const { members } = state;
      members.issuers = new Map([...members.issuers, [order.node, issuer]]);
      if (isNew && !isKeyRetired(state, member.issuingKey))
        retireKey(state, keyDigest(member.issuingKey), { why: 'replaced', heldBy: order.node });
      context.events.push({ kind: 'membershipChanged' });
      return accept(leaf);
    },
  },
);

/** Finds the device, node or person that has this key. A new key must have no owner, because each key has one purpose. */
function ownerOf(state: State, spki: Uint8Array): string | undefined {
  for (const { device } of state.devices.values())
    if (device.credentials.some((key) => equalBytes(key.spki, spki))) return device.id;
  return (
    issuerWith(state, spki) ??
    personWithKey(state.people.known, spki)?.name ??
    tlsKeyOwner(state.tlsKeys, spki)
  );
}
