/** The records of changes to the cluster's membership. */

import { evidence, ordered, reason, signatureFields } from './declaration.js';
import { array, bool, bytes, int64, map, nullable, oneOf, optional, text, uint } from './fields.js';

export const site = text('The site of the node.');
export const memberKind = text('The kind of member: `full`, `witness` or `standby`.');
const node = text('The name of the node.');
const directory = bytes('The id of the node’s data directory; in a configuration, null until it is known.');
const incarnation = nullable(directory);
const configuration = {
  voters: array(map('The voters of the consensus configuration.', { node, incarnation })),
  outgoing: nullable(array(text('The previous voters during joint consensus; null otherwise.'))),
  learners: array(
    map('The nodes that get the log without a vote.', {
      node,
      incarnation,
      kind: text('Whether the node stays a `standby` or is on its way to a vote.'),
    }),
  ),
};

export const memberRecords = {
  sitePreference: ordered(5, 'An administrator ordered at which site the leader should be, if at any.', {
    site: nullable(text('The preferred site; null if there is none.')),
  }),
  membershipOrder: ordered(5, 'A member was ordered in, out, or to vote; the signed order.', {
    order: oneOf(['addNode', 'removeNode', 'replaceNode', 'promoteNode'], 'The name of the order.'),
    added: optional(text('The node that is added; `site` and `kind` describe it.')),
    site: optional(site),
    kind: optional(memberKind),
    removed: optional(text('The node that is removed.')),
    promoted: optional(text('The standby that gets a vote.')),
    reason: optional(reason),
    withdraws: optional(uint('The leaf of the unfulfilled order that this one ends.')),
  }),
  membershipChanged: evidence(
    5,
    'Consensus took a configuration; with `inForce` an order is fulfilled by it.',
    {
      ...configuration,
      inForce: bool('True if the configuration fulfils an order. The optional fields are present then.'),
      version: uint('The version of the membership that is in force after this record.'),
      hash: optional(bytes('The hash of the new membership.')),
      order: optional(uint('The leaf of the `membershipOrder` or `recovery` that is fulfilled.')),
      members: optional(array(map('The members from now on.', { node, site, kind: memberKind }))),
      quorum: optional(uint('How many voters must sign a checkpoint.')),
      distinctSites: optional(uint('At how many different sites those voters must be.')),
    },
  ),
  membershipAttested: evidence(5, 'A published checkpoint states the new membership; the checkpoint.', {
    version: uint('The version of the membership.'),
    size: uint('The tree size of the checkpoint.'),
    note: bytes('The checkpoint, as a signed note.'),
  }),
  membershipAnomaly: evidence(5, 'Consensus took a configuration that no order covers.', configuration),
  recovery: evidence(
    5,
    'The majority was lost for good and one member goes on alone: a new incarnation of the cluster; the signed order and who allowed it.',
    {
      survivor: text('The member that goes on.'),
      directory,
      lastIndex: uint('The index of the last entry in the survivor’s consensus log.'),
      lastTerm: uint('The term of that entry.'),
      reason,
      lost: array(text('The members that are given up.')),
      version: uint('The version of the membership that the recovery makes.'),
      ...signatureFields,
      allowed: array(
        map('The signatures by which members allowed the recovery.', {
          node,
          signature: bytes('The Ed25519 signature by the node’s log key.'),
        }),
      ),
      at: optional(int64('When the recovery was carried out, in TAI ns.'), 7),
      firstAudit: optional(uint('No later audit of any device has a lower `sequence`.'), 7),
      firstNotice: optional(
        uint('The number that a notice at this leaf would have; later ones count on.'),
        7,
      ),
    },
  ),
};
