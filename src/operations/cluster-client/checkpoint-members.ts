/** Determines which members must have signed a checkpoint, from the membership changes that the node sent with it. */

import { CborError } from '#base/cbor.js';
import { readCheckpoint } from '#evidence/log/checkpoint.js';
import { nodeVerifier } from '#base/crypto.js';
import type { Genesis } from '#evidence/genesis.js';
import {
  decodeMembershipSteps,
  followMembership,
  membershipTrust,
  type FollowedMembership,
} from '#evidence/members/membership-chain.js';

/**
 * Follows the changes up to the membership that the checkpoint names. Never throws.
 * @param members as in GetCheckpoint; empty while the members are those of the genesis
 */
export function membersOf(genesis: Genesis, members: Uint8Array, note: Uint8Array): FollowedMembership {
  try {
    const steps = members.length === 0 ? [] : decodeMembershipSteps(members);
    const version = readCheckpoint(note)?.checkpoint.membership?.version ?? 0;
    return followMembership(steps.slice(0, version), membershipTrust(genesis), nodeVerifier);
  } catch (error) {
    if (!(error instanceof CborError)) throw error;
    return { ok: false, detail: `the changes of the members cannot be read: ${error.message}` };
  }
}
