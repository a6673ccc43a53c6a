/** Builds the response to AdminService.GetStatus: the status of this node and of the other members. */

import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { NodeCore } from '../../core/node.js';
import { knownMembers } from '../../core/membership/reconciler.js';
import type { RaftStatus } from '#raft/driver-api.js';
import type { StatusMessage } from '#rpc/backend.js';
import { criticalSites, type BrokenLink } from '#evidence/members/membership.js';
import { clockStates } from '#platform/wire/mapping/common.js';
import type { LinkMonitor } from '../monitors/links.js';
import { awaitedHistory, historyOfMember, lastCopySite } from '../monitors/history-copies.js';
import type { ProgressMonitor } from '../monitors/progress.js';
import type { ServiceMonitor } from '../monitors/service.js';
import { restartObstacles, type RestartObstacle } from '../timekeeping/restart-safety.js';

const raftRoles = {
  follower: 'RAFT_ROLE_FOLLOWER',
  preCandidate: 'RAFT_ROLE_PRE_CANDIDATE',
  candidate: 'RAFT_ROLE_CANDIDATE',
  leader: 'RAFT_ROLE_LEADER',
} as const;

/** The status fields that come from the host rather than from the core. */
type HostStatus = Pick<
  StatusMessage,
  | 'impairments'
  | 'impairmentDetails'
  | 'impairmentDetailReasons'
  | 'storageEngine'
  | 'warnings'
  | 'reportIssuer'
  | 'links'
  | 'brokenLinks'
  | 'criticalSites'
  | 'restartObstacles'
  | 'service'
  | 'backups'
  | 'alarms'
  | 'warningSubjects'
  | 'warningFacts'
  | 'notes'
  | 'diskFreeBytes'
  | 'diskSizeBytes'
>;

export function nodeStatus(
  core: NodeCore,
  host: HostStatus,
  administrationOf: (peer: string) => string | null,
): StatusMessage {
  const raft = core.raft.status();
  const { genesis, node, version, environment } = core.options;
  const view = core.stateMachine.membership();
  const head = core.ledger.head();
  return {
    ...host,
    cluster: genesis.clusterId,
    laboratory: genesis.lab,
    node,
    site: core.site,
    version,
    role: raftRoles[raft.role],
    term: String(raft.term),
    leader: raft.leader ?? '',
    lastIndex: String(raft.lastIndex),
    commitIndex: String(raft.commitIndex),
    appliedIndex: String(raft.appliedIndex),
    logSize: String(head.size),
    root: head.root,
    publishedSize: String(core.publication.publishedSize),
    clusterTimeTaiNs: String(core.clusterTimeNow),
    clockState: clockStates.proto(environment.clockReading().state),
    membershipVersion: String(view.current.version),
    membershipPending: view.pending,
    membershipAttested: view.attested,
    membershipAwaits: core.members.awaited ?? '',
    membershipProblem: core.members.problem ?? awaitedHistory(core) ?? '',
    criticalSitesByDesign: criticalSites(view.current),
    preferredSite: view.preferredSite ?? '',
    stateMachineVersion: core.stateMachine.stateMachineVersion(),
    supportsVersion: SUPPORTED_VERSION,
    nodes: memberStatuses(core, raft, administrationOf),
    sessions: String(core.sessionCount),
  };
}

/** Which sites must keep running now, and which are not safe to restart. */
export function currentSiteSafety(
  core: Pick<NodeCore, 'raft' | 'stateMachine' | 'catchUp' | 'impairments'>,
  links: Pick<LinkMonitor, 'broken' | 'obstacleOf'>,
  progress: Pick<ProgressMonitor, 'contributionOf'>,
  service: Pick<ServiceMonitor, 'unreachable'>,
): { criticalSites: string[]; restartObstacles: RestartObstacle[] } {
  const critical = currentCriticalSites(core, links.broken, progress, service);
  const { members } = core.stateMachine.membership().current;
  return {
    criticalSites: critical,
    restartObstacles: restartObstacles(members, critical, (id) => links.obstacleOf(id), lastCopySite(core)),
  };
}

/** Sites whose loss now would stop the service. */
export function currentCriticalSites(
  { raft, stateMachine }: Pick<NodeCore, 'raft' | 'stateMachine'>,
  broken: readonly BrokenLink[],
  progress: Pick<ProgressMonitor, 'contributionOf'>,
  { unreachable }: Pick<ServiceMonitor, 'unreachable'>,
): string[] {
  const status = raft.status();
  const { current } = stateMachine.membership();
  const contributions = new Map(current.members.map(({ id }) => [id, progress.contributionOf(id) ?? 'all']));
  const members = current.members.map(({ id, site, kind }) => ({
    id,
    site,
    // A full member that cannot audit, or that the TSAs cannot reach, does the work of a witness.
    kind: kind === 'full' && (contributions.get(id) !== 'all' || unreachable.includes(id)) ? 'witness' : kind,
    lacksTime: contributions.get(id) === 'votes',
  }));
  const counts = (id: string): boolean => isUp(status, id) && contributions.get(id) !== 'nothing';
  return criticalSites({ ...current, members }, counts, broken);
}

/** Only a leader knows who is down, or is not counted any more because its disk lost what it had acknowledged. */
const isUp = (raft: RaftStatus, id: string): boolean =>
  raft.role !== 'leader' ||
  id === raft.id ||
  raft.peers.some((peer) => peer.id === id && peer.recentlyActive && !peer.regressed);

function memberStatuses(
  core: NodeCore,
  raft: RaftStatus,
  administrationOf: (peer: string) => string | null,
): StatusMessage['nodes'] {
  const view = core.stateMachine.membership();
  return knownMembers(view).map(({ id, site, kind, address }) => {
    const own = {
      match: raft.lastIndex,
      recentlyActive: true,
      participation: raft.participation,
      regressed: false,
    };
    const seen = id === raft.id ? own : raft.peers.find((peer) => peer.id === id);
    const program = core.stateMachine.programOf(id);
    return {
      node: id,
      site,
      kind,
      address,
      administration: administrationOf(id) ?? '',
      clients: core.options.environment.clientAddressOf?.(id) ?? '',
      inForce: view.current.members.some((member) => member.id === id),
      matchIndex: String(seen?.match ?? 0),
      recentlyActive: seen?.recentlyActive ?? false,
      standing: seen?.participation ?? '',
      suspect: seen?.regressed ?? false,
      history: historyOfMember(core, id) ?? '',
      cosignedSize: String(core.publication.cosignedSize(id)),
      incarnation: view.configuration?.incarnations.get(id) ?? new Uint8Array(0),
      programVersion: program?.version ?? '',
      supportsVersion: program?.supports ?? 0,
    };
  });
}
