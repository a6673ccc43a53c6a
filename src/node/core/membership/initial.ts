/**
 * Chooses the Raft membership at start: the last applied configuration or, in a new cluster, the members of the genesis. Raft also identifies
 * each member by the random id of its data directory (`incarnation`). The directories did not exist when the genesis was signed, so their ids
 * are unknown until the first leader records them.
 */

import type { MembershipView } from '#state-machine/api.js';
import type { KnownMembership } from '#raft/driver-api.js';
import { decodeMembership, type Membership } from '#raft/membership.js';
import { logIndex, nodeId } from '#raft/types.js';
import type { Genesis } from '#evidence/genesis.js';

export function initialMembership(genesis: Genesis): Membership {
  return {
    voters: genesis.members.map(({ id, site, kind }) => ({
      id: nodeId(id),
      site,
      incarnation: null,
      kind,
      priority: 0,
    })),
    outgoing: null,
    learners: [],
    retired: [],
  };
}

export const knownMembership = (
  { configuration }: MembershipView,
  genesis: Genesis,
  appliedIndex: number,
): KnownMembership => ({
  asOf: logIndex(appliedIndex),
  index: logIndex(configuration?.index ?? 0),
  membership: configuration === null ? initialMembership(genesis) : decodeMembership(configuration.payload),
});
