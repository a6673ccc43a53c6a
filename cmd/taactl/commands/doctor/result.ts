/** The machine-readable result of `taactl doctor`: the JSON and the exit code. */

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

const exitCodeByState = {
  ok: exitCodes.ok,
  problem: exitCodes.failed,
  notChecked: exitCodes.notFullyChecked,
};

export const doctorExitCode = (findings: readonly DoctorFinding[]) => exitCodeByState[stateOf(findings)];
