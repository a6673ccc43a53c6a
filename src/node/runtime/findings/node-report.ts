/** Gathers all that a running node knows to be wrong, for the mails to the staff (src/reporting/diagnosis/alarm-mail). */

import { formatRoughly } from '#base/time/duration-text.js';
import { parseIdentity } from '#evidence/identity.js';
import { memberOf } from '#evidence/members/membership.js';
import type { NodeFinding, NodeReport, Role } from '#reporting/diagnosis/alarm-mail/alarms.js';
import { declarationOf } from '#reporting/diagnosis/catalogue.js';
import { HOLDOVER_DELAY } from '#reporting/diagnosis/clock-states.js';
import { conditionFactsOf, conditionOf } from '#state-machine/audits/device-condition.js';
import type { Interruption } from '#state-machine/subscribers/interruption-state.js';
import type { NodeCore } from '../../core/node.js';
import type { NodeBackendAdapter } from '../backends/node.js';
import { BEHIND, type ServiceMonitor } from '../monitors/service.js';
import { holdoverAge, holdoverLeft } from '../timekeeping/holdover.js';
import type { ShownFinding } from './board.js';

export interface ReportSources {
  readonly core: Pick<NodeCore, 'options' | 'stateMachine'>;
  /** Null while the node takes no part in consensus. */
  readonly raft: Pick<NodeCore['raft'], 'status'> | null;
  readonly served: Pick<
    NodeBackendAdapter,
    'impairments' | 'explainedImpairments' | 'findings' | 'clockStatus'
  >;
  readonly service: Pick<ServiceMonitor, 'now' | 'closures' | 'held'>;
  /** All findings of the board. */
  readonly logged: readonly ShownFinding[];
}

export function reportOf(sources: ReportSources): NodeReport {
  const { core, served, service, logged } = sources;
  const { now } = service;
  const suspensions = core.stateMachine.interruptions().filter((one) => isInForce(one, now));
  const isSuspended = (site: string): boolean =>
    suspensions.some(({ scope }) => scope.of === 'all' || (scope.of === 'site' && scope.name === site));
  const { members } = core.stateMachine.membership().current;
  return {
    node: core.options.node,
    role: roleOf(sources),
    members: members.map(({ id, kind, site }) => ({ id, kind, isSuspended: isSuspended(site) })),
    findings: [
      ...impairments(sources),
      ...served.findings(logged).map(toNodeFinding),
      ...longHoldover(sources),
      ...closedTsas(sources),
    ],
  };
}

/** Judged by the time, because without a quorum the state neither begins nor ends a suspension. */
const isInForce = ({ from, until }: Interruption, now: bigint): boolean =>
  from <= now && (until === null || now < until);

function roleOf({ raft, served }: ReportSources): Role {
  if (raft?.status().role === 'leader') return 'leader';
  return served.impairments().some((reason) => BEHIND.includes(reason)) ? 'detached' : 'follower';
}

const impairments = ({ served }: ReportSources): readonly NodeFinding[] => [
  ...served.impairments().map((name) => ({ name, message: '' })),
  ...served.explainedImpairments.map(({ reason, detail }) => ({ name: reason, message: detail })),
];

function toNodeFinding({
  subject,
  code = subject,
  kind,
  about,
  peer,
  message,
  isNote,
}: ShownFinding): NodeFinding {
  const name = declarationOf(code) === undefined ? subject : code;
  return { name: kind === 'unheard' ? 'UNREACHABLE' : name, about, peer, message, isNote };
}

/** A witness or a standby needs no clock to be healthy. */
function longHoldover({ core, served }: ReportSources): readonly NodeFinding[] {
  const { node, environment } = core.options;
  const reading = environment.clockReading();
  const age = holdoverAge(served.clockStatus, reading);
  const kind = memberOf(core.stateMachine.membership().current, node)?.kind;
  if (kind !== 'full' || age < HOLDOVER_DELAY) return [];
  const left = formatRoughly(holdoverLeft(served.clockStatus, reading));
  const message = `the clock of ${node} has been in holdover for ${formatRoughly(age)}; without its reference, it serves time for another ${left}`;
  return [{ name: 'longHoldover', message }];
}

/** Without a lease, a TSA is closed for a reason that the TAA knows, such as a stop. */
function closedTsas({ core: { stateMachine }, service }: ReportSources): readonly NodeFinding[] {
  const closed: NodeFinding[] = [];
  for (const [id, cause] of service.closures) {
    const device = stateMachine.device(id);
    if (device === undefined) continue;
    const facts = conditionFactsOf(stateMachine, device, service.held.resultsOf(device));
    if (conditionOf(facts, service.now) !== 'certified') continue;
    const { name } = parseIdentity(device.identity);
    closed.push({
      name: 'TSA_CLOSED',
      about: name,
      message: `${name} is closed, and names the cause ${cause}`,
    });
  }
  return closed;
}
