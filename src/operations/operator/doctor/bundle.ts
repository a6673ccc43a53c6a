/**
 * Builds the file of `taactl doctor --bundle`, for remote support. It is built from an allow-list, so that a field which a later release adds
 * stays out until somebody has judged it. The nodes' messages are not on the list, because they may quote subscribers, devices and URLs. The
 * only texts are codes, versions, and the names of the cluster, its nodes, sites and time sources.
 */

import { withProtoChecks, type NodeAnswer } from '../../cluster-client/answers.js';
import { protoNameOf } from '../../cluster-client/decode.js';
import type { DoctorFinding } from './finding.js';
import type { Observations } from './findings.js';

const pick = <T, K extends keyof T>(value: T, ...keys: readonly K[]): Pick<T, K> =>
  Object.fromEntries(keys.map((key) => [key, value[key]])) as Pick<T, K>;

const answerOf = <T>(answer: NodeAnswer<T> | undefined, allowed: (value: T) => object): object | null =>
  answer === undefined ? null : 'value' in answer ? allowed(answer.value) : { error: answer.error.reason };

export function supportBundle(
  { statuses, clocks, expiry }: Observations,
  findings: readonly DoctorFinding[],
): object {
  return {
    findings: findings
      .filter(({ state }) => state !== 'note')
      .map((finding) => pick(finding, 'area', 'node', 'state', 'code')),
    expiry:
      expiry?.map(({ urgency, entries }) => ({ urgency, kind: entries[0]?.kind, count: entries.length })) ??
      null,
    nodes: statuses.map((answer) => ({
      node: answer.node,
      status: answerOf(answer, (status) => ({
        ...pick(status, 'cluster', 'laboratory', 'site', 'version', 'storageEngine', 'impairments'),
        role: protoNameOf('RAFT_ROLE_', status.role),
        ...pick(status, 'term', 'leader', 'lastIndex', 'commitIndex', 'appliedIndex'),
        ...pick(status, 'logSize', 'publishedSize', 'clusterTimeTaiNs', 'sessions'),
        ...pick(status, 'membershipVersion', 'membershipPending', 'membershipAttested', 'membershipAwaits'),
        ...pick(status, 'criticalSites', 'preferredSite', 'stateMachineVersion', 'supportsVersion'),
        ...pick(status, 'diskFreeBytes', 'diskSizeBytes'),
        service: status.service && {
          ...pick(status.service, 'expected', 'leased', 'connected'),
          reach: status.service.reach.map((counts) => pick(counts, 'node', 'reached', 'failed')),
        },
        members: status.nodes.map((member) => ({
          ...pick(member, 'node', 'site', 'kind', 'standing', 'inForce', 'suspect', 'recentlyActive'),
          ...pick(member, 'matchIndex', 'cosignedSize', 'programVersion', 'supportsVersion'),
        })),
        links: status.links.map((link) =>
          pick(withProtoChecks(link), 'peer', 'connection', 'largeMessages', 'clockDatagrams'),
        ),
        alarms: status.alarms.map((alarm) => pick(alarm, 'code', 'ageSeconds')),
        backups: status.backups.map((backup) => pick(backup, 'kind', 'ageSeconds', 'failed')),
      })),
      clock: answerOf(
        clocks.find(({ node }) => node === answer.node),
        (clock) => ({
          state: protoNameOf('CLOCK_STATE_', clock.state),
          ...pick(clock, 'epoch', 'acceptedSamples', 'rhoPpb'),
          leap: protoNameOf('LEAP_STATE_', clock.leap),
          ...pick(clock, 'unmonitored', 'anomaly', 'peers', 'toSynchronisationNs', 'correctionsNs'),
          now: clock.now && pick(clock.now, 'earliestTaiNs', 'latestTaiNs'),
          leapStatus: clock.leapStatus && pick(clock.leapStatus, 'decision', 'tableDaysLeft', 'approved'),
          sources: clock.sources.map((source) => ({
            ...pick(
              source,
              'name',
              'role',
              'authenticated',
              'reach',
              'accepted',
              'rejected',
              'unanswered',
              'timeStamps',
            ),
            ...pick(source, 'lastOffsetNs', 'lastUncertaintyNs', 'lastDelayNs', 'lastAgeNs', 'questionsLeft'),
            rejections: source.rejections.map((rejection) => pick(rejection, 'test', 'count')),
          })),
          clockPeers: clock.clockPeers.map((peer) => ({
            ...pick(peer, 'name', 'verdict', 'silent', 'answered', 'missed', 'compared'),
            ...pick(peer, 'differenceLowNs', 'differenceHighNs', 'delayNs', 'ageNs'),
          })),
        }),
      ),
    })),
  };
}
