/** The agent's metrics in the text format of Prometheus. deploy/agent/taa-agent.rules.yml has the alerts on them. */

import {
  flag,
  seconds,
  type Labels,
  type PulledMetrics,
  type Sample,
} from '#platform/program/pulled-metric.js';
import { gateOutcomes } from '../core/health.js';
import { timeAt } from '../core/status.js';
import type { Observation, SharedState } from '../shared-state.js';
import type { Output } from './output.js';

interface Sources extends Observation {
  readonly shared: Pick<SharedState, 'counted'>;
  readonly outputs: readonly Output[];
}

export const agentMetrics: PulledMetrics<Sources> = {
  taa_agent_open: ['1 while the TSA may issue, otherwise 0.', ({ status }) => flag(status.open)],
  taa_agent_closed: [
    '1 for the code by which the agent is closed; absent while it is open.',
    ({ status }) => (status.open ? [] : [[{ code: status.code }, 1]]),
    ['code'],
  ],
  taa_agent_closings_total: ['How often the agent has closed.', ({ snapshot }) => snapshot.closings],
  taa_agent_lease_left_seconds: [
    'Time until the agent closes unless another audit is passed.',
    ({ status, clocks }) => (status.open ? seconds(status.permission.until - clocks.after) : 0),
  ],
  taa_agent_connected: [
    '1 while there is a session with a node, otherwise 0.',
    ({ snapshot }) => flag(snapshot.statistics.connection.kind === 'connected'),
  ],
  taa_agent_audits_total: [
    'Audits by their verdict: pass, fail or inconclusive.',
    ({ snapshot }) => Object.entries(snapshot.statistics.audits).map(([verdict, n]) => [{ verdict }, n]),
    ['verdict'],
  ],
  taa_agent_clock_error_seconds: [
    'The most that the audited clock was from UTC(NICT), by the newest certificate.',
    ({ snapshot }) => {
      const { certificate } = snapshot.statistics;
      return certificate === null ? [] : Math.max(-seconds(certificate.low), seconds(certificate.high));
    },
  ],
  taa_agent_clock_limit_seconds: [
    'How far the policy lets the audited clock be from UTC(NICT).',
    ({ snapshot }) => (snapshot.sdk.limit === null ? [] : seconds(snapshot.sdk.limit)),
  ],
  taa_agent_time_uncertainty_seconds: [
    'Half the width of the interval of distributed time.',
    ({ snapshot, clocks }) => {
      const time = timeAt(snapshot, clocks);
      return time === null ? [] : seconds(time.latest - time.earliest) / 2;
    },
  ],
  taa_agent_gate_requests_total: [
    'Requests to the gate by their outcome.',
    ({ shared }) => gateOutcomes.map((outcome) => [{ outcome }, shared.counted(outcome)]),
    ['outcome'],
  ],
  taa_agent_tsa_down: [
    "1 while the TSA behind the gate gives no tokens, not even for the agent's own requests.",
    ({ snapshot }) => flag(snapshot.tokens?.outage !== undefined),
  ],
  taa_agent_gate_fault: [
    '1 for the code by which the gate lets no token out, although the TSA is up; absent otherwise.',
    ({ snapshot: { tokens } }) => (tokens?.gateFault === undefined ? [] : [[{ code: tokens.gateFault }, 1]]),
    ['code'],
  ],
  taa_agent_tokens_recorded_total: [
    "Tokens whose record in the TAA's log the agent has verified; absent unless the gate records.",
    ({ snapshot }) => snapshot.tokens?.recording?.recorded ?? [],
  ],
  taa_agent_tokens_unconfirmed_total: [
    'Those of the recorded tokens whose time is not confirmed. Their Yes rests on the audits.',
    ({ snapshot: { tokens } }) => (tokens?.recording ? (tokens.recording.unconfirmed ?? 0) : []),
  ],
  taa_agent_tokens_waiting: [
    "Tokens that are on the agent's disk, and not yet in the TAA's log.",
    ({ snapshot }) => snapshot.tokens?.recording?.waiting ?? [],
  ],
  taa_agent_tokens_expired_total: [
    "Tokens that were refuted, did not reach the TAA's log in time or lost their record, and will never get a Yes.",
    ({ snapshot }) => snapshot.tokens?.recording?.expired ?? [],
  ],
  taa_agent_finding: [
    '1 for each finding about the tokens. With the level problem, they would get no Yes or may be wrong.',
    ({ snapshot }) => (snapshot.tokens?.findings ?? []).map(({ code, level }) => [{ code, level }, 1]),
    ['code', 'level'],
  ],
  taa_agent_log_conflicts: [
    "How often the TAA's log was found rewritten, until people move the evidence out of the store.",
    ({ snapshot }) => snapshot.statistics.logConflicts,
  ],
  taa_agent_output_failing: [
    '1 if the last attempt of an output failed: commands, signServer or statusFile.',
    ({ outputs }) => outputs.map(({ health }) => [{ output: health.name }, flag(health.isFailing)]),
    ['output'],
  ],
  taa_agent_last_error_timestamp_seconds: [
    'When an error with this code was last seen.',
    ({ snapshot }) => Object.entries(snapshot.statistics.errors).map(([code, ms]) => [{ code }, ms / 1000]),
    ['code'],
  ],
  taa_agent_credential_expiry_timestamp_seconds: [
    'When the certificate expires with which the agent connects to the nodes.',
    ({ snapshot }) => snapshot.statistics.credentialEndMs / 1000,
  ],
  taa_agent_certificate_expiry_timestamp_seconds: [
    'When the certificate expires that the agent uses for this section of its configuration: gate or signServer.',
    ({ snapshot }) =>
      (snapshot.tokens?.certificates ?? []).map(({ user, notAfter }) => [{ certificate: user }, notAfter]),
    ['certificate'],
  ],
  taa_agent_certificate_state: [
    '1 for the state of that certificate: valid, ending (in the last sixth of its lifetime, at most 30 days) or invalid.',
    ({ snapshot }) =>
      (snapshot.tokens?.certificates ?? []).map(({ user, state }) => [{ certificate: user, state }, 1]),
    ['certificate', 'state'],
  ],
  taa_agent_certificate_not_renewed: [
    '1 while the agent keeps that certificate, because its files do not fit, are worse or cannot be read; otherwise 0.',
    ({ snapshot }) =>
      (snapshot.tokens?.certificates ?? []).map(({ user, isRenewalRefused }) => [
        { certificate: user },
        flag(isRenewalRefused),
      ]),
    ['certificate'],
  ],
  process_start_time_seconds: ['When the agent started.', () => Math.round(performance.timeOrigin / 1000)],
};

/** Label values come from closed lists of names, so none needs escaping. */
function labelsText(labels: Labels): string {
  const pairs = Object.entries(labels).map(([name, value]) => `${name}="${value}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}

export function renderMetrics(sources: Sources): string {
  const lines = Object.entries(agentMetrics).flatMap(([name, [help, read]]) => {
    const value = read(sources);
    const samples: readonly Sample[] = typeof value === 'number' ? [[{}, value]] : value;
    return [
      `# HELP ${name} ${help}`,
      `# TYPE ${name} ${name.endsWith('_total') ? 'counter' : 'gauge'}`,
      ...samples.map(([labels, number]) => `${name}${labelsText(labels)} ${number}`),
    ];
  });
  return `${lines.join('\n')}\n`;
}
