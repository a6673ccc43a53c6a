/** The findings and notes of `taactl doctor` about a node's clock and its time sources. */

import { enumLabel } from '../../client/answers.js';
import { MONITOR_VOTES_NEEDED, monitorVotes } from '../../time/monitor-votes.js';
import type { GetClockResponse__Output } from '../../wire/gen/taa/v1/GetClockResponse.js';
import type { GetStatusResponse__Output } from '../../wire/gen/taa/v1/GetStatusResponse.js';
import { notChecked, problem, type Finding, type Note } from './finding.js';

type Status = GetStatusResponse__Output;

export function clockFindings({ node, nodes }: Status, clock: GetClockResponse__Output): readonly Finding[] {
  const findings: Finding[] = [];
  const add = (code: string, message: string): number =>
    findings.push(problem('clocks', node, code, message));
  const state = enumLabel(clock.state) ?? 'unknown';
  const kind = nodes.find((member) => member.node === node)?.kind;
  // A witness or a standby needs no clock to be healthy.
  if (state !== 'synchronised' && kind !== 'witness' && kind !== 'standby')
    add(
      'clockState',
      `its clock is in the state ${state}; taactl clock status and taactl clock sources say why`,
    );
  for (const { name, verdict } of clock.clockPeers)
    if (verdict === 'disagree')
      add(
        'peerDisagrees',
        `its clock contradicts that of ${name}; compare their references with taactl clock sources`,
      );
  for (const { name, reach, unanswered, rejected } of clock.sources) {
    if (reach !== 0) continue;
    if (unanswered === '0' && rejected === '0')
      findings.push(
        notChecked('clocks', node, 'untried', `the source ${name} has not answered yet; ask again later`),
      );
    else
      add(
        'sourceUnusable',
        `the source ${name} gave no usable answer to its last queries; check the server and the firewall, and see taactl clock sources`,
      );
  }
  return findings;
}

/** @param kind the node's kind of membership, if known */
export function clockNotes(
  node: string,
  kind: string | undefined,
  clock: GetClockResponse__Output,
): readonly Note[] {
  if (kind === 'witness') return [];
  const votes = monitorVotes(
    clock.sources.filter(
      ({ role, authenticated, reach }) => role === 'monitor' && authenticated && reach !== 0,
    ),
  );
  const message = `a false reference would not stop its clock: that takes authenticated monitors of ${MONITOR_VOTES_NEEDED} operators, and it hears ${votes}; add them to clock.sources (docs/guides/operator.md)`;
  return votes < MONITOR_VOTES_NEEDED ? [{ area: 'clocks', node, code: 'fewMonitors', message }] : [];
}
