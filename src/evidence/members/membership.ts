/**
 * The members of a cluster and how they change: one value, and one pure function from an order to the next value. Every
 * node uses it during apply and verifiers use it offline, so that all reach the same membership from the genesis and
 * the orders.
 *
 * Invariants: names and keys are never reused in the life of a cluster, so that a name or a signature always means one
 * node; the voters are at no fewer sites than a published checkpoint must come from.
 */

import { equalBytes } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import {
  checkpointPolicy,
  CheckpointPolicyError,
  logOrigin,
  type CheckpointPolicy,
} from '../log/checkpoint-policy.js';
import { sha256 } from '#base/crypto.js';
import type { Genesis, GenesisMember } from '../genesis.js';
import { formatIdentity, isIdentityName } from '../identity.js';
import { memberBody, type MembershipOrder } from './membership-orders.js';

/** `standby`: a live copy of the log that neither votes nor cosigns, until it is promoted. */
export type MemberRole = GenesisMember['kind'] | 'standby';

/** A node of the cluster, with its role, keys and address. */
export interface Member extends Omit<GenesisMember, 'kind'> {
  readonly kind: MemberRole;
  /** DER SubjectPublicKeyInfo of its TLS key; null for members of the genesis, which the cluster's CA vouches for. */
  readonly tlsKey: Uint8Array | null;
  /** host:port of its peers listener; empty where only the nodes' own configuration says it. */
  readonly address: string;
}

/** What is kept of a former member. */
export type FormerMember = Pick<Member, 'id' | 'site' | 'issuingKey' | 'issuingCertificate' | 'logKey'>;

/** One version of the cluster's list of members, with the quorum that its checkpoints need. */
export interface Membership {
  /** 0 for the members of the genesis; grows by one with every change that takes effect. */
  readonly version: number;
  readonly clusterId: string;
  readonly members: readonly Member[];
  readonly former: readonly FormerMember[];
  /** How many plain signature lines a published checkpoint needs, and from how many sites. */
  readonly quorum: number;
  readonly distinctSites: number;
  /** How many signatures beyond a majority the genesis requires; kept when the number of voters changes. */
  readonly beyondMajority: number;
  /** `distinctSites` of the genesis. After a recovery has lowered that number, it rises to this again as sites are added. */
  readonly sitesWanted: number;
}

export const MAX_MEMBERS = 16;
/** The limit of the consensus module (src/raft/membership.ts). */
export const MAX_VOTERS = 7;
/** Receipts carry every membership change, and have space for this many. */
export const MAX_MEMBERSHIP_VERSION = 255;

export function membershipOfGenesis({ clusterId, members, trust }: Genesis): Membership {
  return {
    version: 0,
    clusterId,
    members: members.map((member) => ({ ...member, tlsKey: null, address: '' })),
    former: [],
    ...trust,
    beyondMajority: trust.quorum - majorityOf(members.length),
    sitesWanted: trust.distinctSites,
  };
}

export const majorityOf = (voters: number): number => Math.floor(voters / 2) + 1;

export const isVoter = ({ kind }: Pick<Member, 'kind'>): boolean => kind !== 'standby';
export const votersOf = ({ members }: Membership): readonly Member[] => members.filter(isVoter);
export const memberOf = ({ members }: Membership, id: string): Member | undefined =>
  members.find((member) => member.id === id);

/** SHA-256 by which the checkpoints that are signed under a membership name it. */
export const membershipHash = ({
  version,
  clusterId,
  members,
  quorum,
  distinctSites,
}: Membership): Uint8Array =>
  sha256(encode({ v: 1, clusterId, version, members: members.map(memberBody), quorum, distinctSites }));

/**
 * The policy for checkpoints that are signed under this membership.
 * @param previous while the change to it is not attested: the policy of the previous membership, which they must satisfy, too
 */
export function policyOfMembership(
  membership: Membership,
  previous: CheckpointPolicy | null = null,
): CheckpointPolicy {
  const { version, clusterId, quorum, distinctSites } = membership;
  return checkpointPolicy({
    origin: logOrigin(clusterId),
    nodes: votersOf(membership).map(({ id, site, logKey }) => ({ name: id, site, key: logKey })),
    quorum,
    distinctSites,
    // Checkpoints of the first members have only the three lines of the public format.
    membership: version === 0 ? null : { version, hash: membershipHash(membership) },
    previous,
  });
}

const sitesOf = (members: Placement['members']): number => new Set(members.map(({ site }) => site)).size;

/** Whether the signatures of these voters alone can publish a checkpoint: enough of them, from enough sites. */
export const canPublish = (membership: Placement, signers: Placement['members']): boolean =>
  signers.length >= membership.quorum && sitesOf(signers) >= membership.distinctSites;

/** A direction between two members in which log entries cannot travel. */
export interface BrokenLink {
  readonly from: string;
  readonly to: string;
  readonly passesSmallMessages: boolean;
}

/** As much of a membership as decides which losses it survives. */
export interface Placement extends Pick<Membership, 'quorum' | 'distinctSites'> {
  readonly members: readonly {
    readonly id: string;
    readonly site: string;
    readonly kind: string;
    /** Its clock cannot time-stamp a checkpoint now. */
    readonly lacksTime?: boolean;
  }[];
}

/** Whether a full node among `running` has working links to enough of the others to commit and to publish. */
function canServe(
  placement: Placement,
  running: (member: Placement['members'][number]) => boolean,
  broken: readonly BrokenLink[],
): boolean {
  const voters = placement.members.filter(({ kind }) => kind !== 'standby');
  const left = voters.filter(running);
  const areLinked = (a: string, b: string): boolean =>
    !broken.some(({ from, to }) => (from === a && to === b) || (from === b && to === a));
  return left.some((leader) => {
    const reached = left.filter(({ id }) => areLinked(leader.id, id));
    const dating = reached.filter(({ lacksTime }) => lacksTime !== true);
    return (
      leader.kind === 'full' &&
      reached.length >= majorityOf(voters.length) &&
      canPublish(placement, reached) &&
      dating.length >= Math.min(2, voters.length)
    );
  });
}

/**
 * Sites whose loss would leave too few linked voters to commit, too few cosigners to publish, or no node that can measure and lead.
 *
 * @param isUp whether a node is running now; by default all are
 */
export function criticalSites(
  placement: Placement,
  isUp: (node: string) => boolean = () => true,
  broken: readonly BrokenLink[] = [],
): string[] {
  const sites = new Set(placement.members.filter(({ kind }) => kind !== 'standby').map(({ site }) => site));
  return [...sites].filter(
    (lost) => !canServe(placement, ({ site, id }) => site !== lost && isUp(id), broken),
  );
}

/** A sentence for the operator: what the loss of a site would do. */
export function describeSiteLoss(membership: Membership): string {
  const critical = criticalSites(membership);
  return critical.length === 0
    ? 'the loss of any one site leaves the service running'
    : `the loss of ${critical.map((site) => `site ${site}`).join(', or of ')} stops the service; place voters at three sites, ` +
        'two of them of kind full';
}

export type MembershipFault =
  | 'MEMBER_UNKNOWN'
  | 'NAME_OR_KEY_USED'
  | 'MEMBER_NOT_ALLOWED'
  | 'NOT_A_STANDBY'
  | 'TOO_FEW_SITES'
  | 'TOO_MANY_MEMBERS'
  | 'TOO_MANY_CHANGES';

export type MembershipChange =
  | { readonly ok: true; readonly membership: Membership }
  | { readonly ok: false; readonly fault: MembershipFault; readonly detail: string };

const fault = (name: MembershipFault, detail: string): MembershipChange => ({
  ok: false,
  fault: name,
  detail,
});

/** The membership that results from an order, or why it is refused. Never throws; deterministic. */
export function changeMembership(membership: Membership, order: MembershipOrder): MembershipChange {
  if (membership.version >= MAX_MEMBERSHIP_VERSION) return tooManyChanges();
  switch (order.command) {
    case 'addNode':
      return membership.members.length >= MAX_MEMBERS
        ? fault('TOO_MANY_MEMBERS', `there are ${MAX_MEMBERS} members, which is the limit`)
        : withMember(membership, order.member);
    case 'removeNode':
      return withoutMember(membership, order.node);
    case 'replaceNode': {
      const left = memberOf(membership, order.node);
      if (left === undefined) return unknown(order.node);
      const added = withMember(membership, order.member);
      return added.ok ? withoutMember(added.membership, order.node, membership.version + 1) : added;
    }
    case 'promoteNode': {
      const member = memberOf(membership, order.node);
      if (member === undefined) return unknown(order.node);
      if (member.kind !== 'standby') return fault('NOT_A_STANDBY', `${order.node} votes already`);
      const members = membership.members.map((other) =>
        other === member ? { ...member, kind: 'full' as const } : other,
      );
      return nextMembership(membership, { members });
    }
  }
}

/** The membership of a cluster that lost its majority and continues with one member. Never throws; deterministic. */
export function recoverMembership(membership: Membership, node: string): MembershipChange {
  if (membership.version >= MAX_MEMBERSHIP_VERSION) return tooManyChanges();
  const survivor = memberOf(membership, node);
  if (survivor === undefined) return unknown(node);
  if (survivor.kind === 'witness')
    return fault('MEMBER_NOT_ALLOWED', `${node} is a witness, which has no clock and serves nobody alone`);
  const lost = membership.members.filter((member) => member !== survivor);
  return {
    ok: true,
    membership: {
      ...membership,
      version: membership.version + 1,
      members: [{ ...survivor, kind: 'full' }],
      former: [...membership.former, ...lost.map(formerOf)],
      quorum: 1,
      distinctSites: 1,
    },
  };
}

const formerOf = ({ id, site, issuingKey, issuingCertificate, logKey }: Member): FormerMember => ({
  id,
  site,
  issuingKey,
  issuingCertificate,
  logKey,
});

/** Node names as consensus accepts them: stricter than names in identities. */
export const isNodeName = (name: string): boolean => /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(name);

const unknown = (node: string): MembershipChange => fault('MEMBER_UNKNOWN', `${node} is not a member`);
const tooManyChanges = (): MembershipChange =>
  fault('TOO_MANY_CHANGES', `this cluster's members have changed ${MAX_MEMBERSHIP_VERSION} times`);

function withMember(membership: Membership, member: Member): MembershipChange {
  const { clusterId, members, former } = membership;
  if (!isNodeName(member.id) || !isIdentityName(member.site)) {
    return fault('MEMBER_NOT_ALLOWED', 'the name of the node or of its site is not allowed');
  }
  const identity = formatIdentity({ clusterId, role: 'node', name: member.id });
  if (member.tlsIdentity !== identity) {
    return fault('MEMBER_NOT_ALLOWED', `the TLS identity of ${member.id} must be ${identity}`);
  }
  const seen = [...members, ...former].find(
    ({ id, issuingKey, logKey }) =>
      id === member.id || equalBytes(issuingKey, member.issuingKey) || equalBytes(logKey, member.logKey),
  );
  if (seen !== undefined) {
    return fault('NAME_OR_KEY_USED', `the name or a key of ${member.id} is, or was, that of ${seen.id}`);
  }
  return nextMembership(membership, { members: [...members, member] });
}

function withoutMember(membership: Membership, node: string, version?: number): MembershipChange {
  const left = memberOf(membership, node);
  if (left === undefined) return unknown(node);
  return nextMembership(
    membership,
    {
      members: membership.members.filter((member) => member !== left),
      former: [...membership.former, formerOf(left)],
    },
    version,
  );
}

function nextMembership(
  before: Membership,
  change: Partial<Membership>,
  version: number = before.version + 1,
): MembershipChange {
  const changed = { ...before, ...change, version };
  const voters = votersOf(changed);
  const sites = sitesOf(voters);
  if (sites < changed.distinctSites) {
    return fault(
      'TOO_FEW_SITES',
      `the voters would be at ${sites} sites, a checkpoint must come from ${changed.distinctSites}; add a voter at another site first`,
    );
  }
  // After a recovery, `distinctSites` rises again as members at other sites join.
  const distinctSites = Math.max(changed.distinctSites, Math.min(changed.sitesWanted, sites));
  const needed = Math.max(majorityOf(voters.length) + changed.beyondMajority, distinctSites);
  const membership = { ...changed, distinctSites, quorum: Math.min(needed, voters.length) };
  try {
    policyOfMembership(membership);
  } catch (error) {
    if (error instanceof CheckpointPolicyError) return fault('MEMBER_NOT_ALLOWED', error.message);
    throw error;
  }
  return { ok: true, membership };
}
