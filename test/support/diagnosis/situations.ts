/**
 * Generates situations of a cluster for tests of `taactl doctor`: the true state, and the statuses that the nodes then return. Real nodes
 * notice a fault with a delay, and respond at different moments. So some situations leave out a report of a fault that a node may not have
 * made yet.
 */

import { deviceOf } from '#operations/cluster-client/devices.js';
import type { Survey, SurveyedNode } from '#operations/cluster-client/survey.js';
import { surveyOf } from '#operations/cluster-client/survey.js';
import type { Situation } from '#operations/operator/doctor/summary.js';
import type { Client } from '#platform/wire/gen/taa/v1/Client.js';
import type { GetStatusResponse } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { linkFrom, names, NOW, seen } from '../console/surveyed.js';
import { Prng } from '../simulation/prng.js';
import { receivedClients } from '../operations/received.js';

const MINUTE = 60_000_000_000n;
const LEASE = 3n * MINUTE;

/** A TSA whose last certificate and last audit are so many minutes old. */
const audited = (certified: bigint, last = certified, lease = LEASE): Client => ({
  lastSequence: 9,
  certifiedSequence: 5,
  lastVerdict: 'VERDICT_PASS',
  policy: { intervalNs: String(MINUTE), leaseNs: String(lease) },
  certifiedTaiNs: String(NOW - certified * MINUTE),
  leaseEndTaiNs: String(NOW - certified * MINUTE + lease),
  lastAuditTaiNs: String(NOW - last * MINUTE),
});
const inconclusive = { lastVerdict: 'VERDICT_INCONCLUSIVE' } as const;

/** TSAs whose gates have closed for want of a certificate. */
const lapsedTsas = {
  cutOff: audited(9n),
  askingInVain: audited(9n, 0n),
  undecided: { ...audited(9n, 0n), ...inconclusive, evidenceGap: 'inconclusive' },
  notRecording: { ...audited(9n, 0n), ...inconclusive, evidenceGap: 'notRecording' },
} satisfies Record<string, Client>;
/** TSAs that may not issue, through no fault of the service. */
const excusedTsas = {
  neverAudited: { policy: audited(0n).policy ?? null },
  neverPassed: { ...audited(0n), ...inconclusive, certifiedSequence: 0 },
  shutDown: audited(9n),
  stopped: { ...audited(9n), stopped: true },
  held: { ...audited(9n), held: true },
  retired: { ...audited(9n), retired: true, keys: [{ suspended: true }] },
  failing: { ...audited(9n, 0n), failed: true, lastVerdict: 'VERDICT_FAIL' },
  plainClock: audited(9n, 9n, 0n),
} satisfies Record<string, Client>;
const drawnTsas = { served: audited(0n), ...lapsedTsas, ...excusedTsas };
/** TSAs that say that they refuse their customers. */
const closedTsas = {
  slewed: { ...audited(0n), closure: 'CHRONY_SLEW' },
  notRecorded: { ...audited(0n), closure: 'TOKENS_NOT_RECORDED' },
  closedByOwnCode: { ...audited(0n), closure: 'HSM_LOCKED' },
  closedAndStopped: { ...audited(0n), stopped: true, closure: 'TSA_DOWN' },
} satisfies Record<string, Client>;
const tsas = { ...drawnTsas, ...closedTsas };
type Tsa = keyof typeof tsas;

/** `hidden` runs, but does not answer the operator; `unasked` is not among the operator's endpoints. */
const faults = ['dead', 'cutOff', 'hidden', 'unasked', 'noTime', 'stalled', 'backupFailed'] as const;
type NodeState = (typeof faults)[number] | 'sound';

export interface Truth {
  readonly nodes: Readonly<Record<string, NodeState>>;
  /** Whether fukuoka is a witness without a clock. */
  readonly hasWitness: boolean;
  readonly tsas: readonly Tsa[];
  readonly order: 'interruption' | 'closing' | null;
  /** Whether the nodes have yet to notice what has happened. */
  readonly isFresh: boolean;
  /** Whether a node answers when it is asked for the TSAs. */
  readonly areListed: boolean;
}

export function truthOf(seed: number): Truth {
  const prng = new Prng(seed);
  const shared = prng.pick(faults);
  const share = prng.pick([0, 0, 0.3, 0.7, 1]);
  const fault = (): NodeState => (prng.chance(0.7) ? shared : prng.pick(faults));
  const order = prng.chance(0.1) ? prng.pick(['interruption', 'closing'] as const) : null;
  const kinds = Object.keys(prng.pick([drawnTsas, drawnTsas, excusedTsas, lapsedTsas])) as Tsa[];
  const tsa = (): Tsa =>
    order === 'interruption' ? 'stopped' : order === 'closing' ? 'retired' : prng.pick(kinds);
  return {
    nodes: Object.fromEntries(names.map((name) => [name, prng.chance(share) ? fault() : 'sound'])),
    hasWitness: prng.chance(0.3),
    tsas: Array.from({ length: prng.between(0, 4) }, tsa),
    order,
    isFresh: prng.chance(0.5),
    areListed: prng.chance(0.95),
  };
}

const takingPart = ({ nodes }: Truth): readonly string[] =>
  names.filter((name) => nodes[name] !== 'dead' && nodes[name] !== 'cutOff');

export const hasMajority = (truth: Truth): boolean => takingPart(truth).length >= 2;
export const countOf = (truth: Truth, ...kinds: readonly string[]): number =>
  truth.tsas.filter((kind) => kinds.includes(kind)).length;
export const lapsedIn = (truth: Truth): number => countOf(truth, ...Object.keys(lapsedTsas));

function serviceStatus(truth: Truth): GetStatusResponse {
  const leased = countOf(truth, 'served', 'slewed', 'notRecorded', 'closedByOwnCode');
  const unleased = lapsedIn(truth) + countOf(truth, 'neverAudited', 'neverPassed', 'shutDown');
  const note = (subject: string, text: string) => ({ subject, message: `${subject}: ${text}`, facts: {} });
  const shutDown = truth.tsas.flatMap((kind, i) => (kind === 'shutDown' ? [`tsa-${i}`] : []));
  return {
    service: { expected: leased + unleased, leased, shutDowns: { tsas: shutDown } },
    notes: [
      ...shutDown.map((name) => note('TSA_SHUT_DOWN', `taa://x/client/${name} was shut down`)),
      ...(truth.order === 'closing' ? [note('CLUSTER_CLOSED', 'by order')] : []),
    ],
  };
}

function answerOf(truth: Truth, node: string): SurveyedNode {
  const { isFresh, hasWitness } = truth;
  const state = truth.nodes[node];
  const active = takingPart(truth);
  const isWitness = hasWitness && node === 'fukuoka';
  const hasLeader = active.includes(node) && hasMajority(truth);
  // The first leader is tokyo, and everybody goes on naming it for a moment.
  const leader = isFresh ? 'tokyo' : hasLeader ? (active.at(-1) ?? '') : '';
  const isLost = !isFresh && hasLeader && lapsedIn(truth) > countOf(truth, 'served');
  const subjects = [
    ...(isLost ? ['SERVICE_LOST'] : []),
    ...(state === 'backupFailed' ? ['BACKUP_FAILED'] : []),
  ];
  const broken = { connection: 'LINK_CHECK_FAILED', clockDatagrams: 'LINK_CHECK_FAILED' } as const;
  return seen(
    node,
    {
      ...serviceStatus(truth),
      leader,
      role: leader === node ? 'RAFT_ROLE_LEADER' : 'RAFT_ROLE_FOLLOWER',
      clusterTimeTaiNs: String(NOW),
      nodes: names.map((name) => ({
        node: name,
        site: name,
        inForce: true,
        kind: hasWitness && name === 'fukuoka' ? 'witness' : 'full',
      })),
      links: names
        .filter((peer) => peer !== node)
        .map((peer) =>
          active.includes(peer) && active.includes(node)
            ? linkFrom(peer)
            : {
                peer,
                ...broken,
                problem: `the link from ${peer} to ${node} passes nothing`,
                fault: 'passesNothing',
              },
        ),
      impairments: [
        ...(leader === '' ? ['NO_QUORUM'] : []),
        ...(state === 'stalled' ? ['NOT_PUBLISHED'] : []),
        ...(state === 'noTime' && !isWitness && !isFresh ? ['CLOCK_NOT_SYNCHRONISED'] : []),
      ],
      criticalSites: !isFresh && active.length === 2 ? [...active] : [],
      warningSubjects: subjects,
      warningFacts: subjects.map(() => ({})),
      warnings: subjects.map((subject) => `${subject}: so it is`),
    },
    state === 'noTime' || isWitness ? { state: 'CLOCK_STATE_ACQUIRING' } : {},
  );
}

/** Whether a node that answers has a clock that serves time. The witness has none. */
export const isTimeServed = ({ nodes, hasWitness }: Truth): boolean =>
  Object.entries(nodes).some(
    ([node, state]) =>
      ['sound', 'cutOff', 'stalled', 'backupFailed'].includes(state) && !(hasWitness && node === 'fukuoka'),
  );

/** Null if no node answers, which ends every command with an error of its own. */
export function observationsOf(truth: Truth): { situation: Situation; survey: Survey } | null {
  const among = (...states: readonly NodeState[]) =>
    names.filter((name) => states.some((state) => truth.nodes[name] === state));
  const silent = among('dead', 'hidden').map((node) => ({ node, error: new RpcError('DEADLINE_EXCEEDED') }));
  const answers = among('sound', 'cutOff', 'noTime', 'stalled', 'backupFailed').map((node) =>
    answerOf(truth, node),
  );
  if (answers.length === 0) return null;
  const survey = surveyOf(answers, silent);
  const listed = truth.tsas.map((kind, i) => ({
    identity: `taa://x/client/tsa-${i}`,
    keys: [{}],
    ...tsas[kind],
  }));
  const clients = receivedClients(listed);
  const situation = {
    statuses: [...answers.map(({ node, status }) => ({ node, value: status })), ...silent],
    clocks: [...answers.map(({ node, clock }) => ({ node, value: clock })), ...silent],
    expiry: [],
    devices: truth.areListed ? clients.map((client) => deviceOf(client, survey)) : null,
    interruptions: truth.order === null ? [] : [{ scope: 'all' }],
  };
  return { situation, survey };
}
