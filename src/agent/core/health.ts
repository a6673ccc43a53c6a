/**
 * Decides whether a load balancer should send clients to this host, which `/healthz` reports.
 *
 * The host is unhealthy while its gate would turn down every request, and healthy again when the gate would accept requests. Neither change
 * needs a client's request, because a balancer sends no clients to an unhealthy host. What happens to a single request never changes the
 * health, so no client can take a host out of service.
 */

import {
  closedBy,
  tsaDown,
  type AgentStatus,
  type Closed,
  type GateFault,
  type HostClocks,
  type Snapshot,
  type TokenStatus,
} from './status.js';

/** A used-up quota has room for one more token every few milliseconds. A load balancer must see the flood, and not these moments. */
const QUOTA_HOLD_MS = 3_000;

/** Says why every request would have this outcome now; null if the outcome would not hit every request. */
type LastingState = (snapshot: Snapshot, now: HostClocks) => Closed | null;

/**
 * Every way in which a request to the gate can end, with its meaning for the health. The gate can answer only with one of these outcomes,
 * so a new reason to refuse needs a line here. `served`: the client got what it asked for. `oneRequest`: the next request may fare better.
 * If several lasting states hold at once, `/healthz` names the first.
 */
const outcomeClasses = {
  granted: 'served',
  publicPath: 'served',

  // The TSA objects to this request, for example to its hash algorithm.
  rejectedByTsa: 'oneRequest',
  // The gate objects to this request, or is overloaded. An overloaded host still issues tokens, and its partner needs the help.
  refused: 'oneRequest',
  // While the closure lasts, the outcome is `closed`.
  closedMeanwhile: 'oneRequest',
  // A wrong time starts a round of probes. If the TSA's clock is wrong, those probes close the gate.
  wrongTime: 'oneRequest',
  cached: 'oneRequest',
  // If the agent's own requests get a page in place of a token too, the TSA counts as down.
  unreadable: 'oneRequest',

  // A closed agent is unhealthy anyway. An agent that is ending stays open for the requests under way, but its gate takes no new ones.
  closed: ({ isDraining }) => (isDraining === true ? closedBy('AGENT_STOPPED') : null),
  tsaFailed: ({ tokens }) => (tokens?.outage === undefined ? null : tsaDown(tokens.outage)),
  notRecorded: ({ tokens }) => gateFaultOf(tokens, ['TOKEN_NOT_STORED', 'TOKENS_NOT_RECORDED']),
  wrongSigner: ({ tokens }) => gateFaultOf(tokens, ['NO_REGISTERED_SIGNER']),
  overQuota: (snapshot, now) => (isOverQuota(snapshot, now) ? closedBy('TOKEN_QUOTA_EXCEEDED') : null),
} as const satisfies Readonly<Record<string, 'served' | 'oneRequest' | LastingState>>;

/** How a request to the gate ended. docs/reference/agent-metrics.md explains each outcome. */
export type GateOutcome = keyof typeof outcomeClasses;
export const gateOutcomes = Object.keys(outcomeClasses) as readonly GateOutcome[];

/** The status for load balancers: it is closed while the agent is, and also while the gate turns down every request. */
export function healthStatus(status: AgentStatus, snapshot: Snapshot, now: HostClocks): AgentStatus {
  if (!status.open) return status;
  for (const outcomeClass of Object.values(outcomeClasses)) {
    const closed = typeof outcomeClass === 'function' ? outcomeClass(snapshot, now) : null;
    if (closed !== null) return closed;
  }
  return status;
}

/**
 * The causes that the agent adds to those of the SDK, which tells its node of its own. An agent that is ending has no fault, and a gate
 * beyond its quota still issues at the rate of that quota.
 */
const reportedCodes: readonly Closed['code'][] = [
  'TSA_DOWN',
  'TSA_CLOCK_WRONG',
  'NO_REGISTERED_SIGNER',
  'TOKEN_NOT_STORED',
  'TOKENS_NOT_RECORDED',
  'TIME_UNKNOWN',
  'LEAP_SECOND_IN_DOUBT',
];

/** The code that the TAA should see for this health; null if there is none. */
export const closureToReport = (health: AgentStatus): string | null =>
  !health.open && reportedCodes.includes(health.code) ? health.code : null;

function gateFaultOf(tokens: TokenStatus | undefined, faults: readonly GateFault[]): Closed | null {
  const fault = tokens?.gateFault;
  return fault !== undefined && faults.includes(fault) ? closedBy(fault) : null;
}

function isOverQuota({ tokens, statistics }: Snapshot, now: HostClocks): boolean {
  if (tokens?.recording == null) return false;
  const sinceRefusalMs = Math.abs(now.wallMs - (statistics.errors['TOKEN_QUOTA_EXCEEDED'] ?? -Infinity));
  return tokens.recording.refusal === 'TOKEN_QUOTA_EXCEEDED' || sinceRefusalMs < QUOTA_HOLD_MS;
}
