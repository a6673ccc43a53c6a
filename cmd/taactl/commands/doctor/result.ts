/** The machine-readable result of `taactl doctor`: the JSON and the exit code. */

import type { DeviceTrouble } from '#operations/cluster-client/device-troubles.js';
import { exitCodes } from '#operations/cluster-client/errors.js';
import { stateOf, type DoctorFinding } from '#operations/operator/doctor/finding.js';
import { areas } from '#reporting/diagnosis/declaration.js';

export const doctorJson = (findings: readonly DoctorFinding[]) => ({
  state: stateOf(findings),
  areas: Object.fromEntries(
    areas.map((area) => [area, stateOf(findings.filter((each) => each.area === area))]),
  ),
  findings: findings
    .filter(({ state }) => state !== 'note')
    .map(({ area, node, state, code, message }) => ({ area, node, state, code, message })),
  notes: findings
    .filter(({ state }) => state === 'note')
    .map(({ area, node, code, message }) => ({ area, node, code, message })),
});

/** The TSAs that the text names below the table, each once. They are no faults of the TAA, so they change neither `state` nor the exit code. */
export function troubledTsasJson(troubles: readonly DeviceTrouble[]) {
  const troubled = new Set(troubles.flatMap(({ devices }) => devices));
  return [...troubled].map(({ id, name, state, closure = '', evidenceGap }) => ({
    device: id,
    name,
    state,
    closure,
    evidenceGap: evidenceGap ?? '',
  }));
}

const exitCodeByState = {
  ok: exitCodes.ok,
  problem: exitCodes.failed,
  notChecked: exitCodes.notFullyChecked,
};

export const doctorExitCode = (findings: readonly DoctorFinding[]) => exitCodeByState[stateOf(findings)];
