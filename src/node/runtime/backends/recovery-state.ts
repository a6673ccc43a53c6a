/** Builds the response to AdminService.GetRecoveryState. */

import { knownMembers } from '../../core/membership/reconciler.js';
import type { StateMachine } from '#state-machine/api.js';
import { recordedHistoryOf } from '#state-machine/audits/device-state.js';
import type { GetRecoveryStateResponse } from '#platform/wire/gen/taa/v1/GetRecoveryStateResponse.js';

export function recoveryState(stateMachine: StateMachine, logSize: number): GetRecoveryStateResponse {
  const steps = stateMachine.membershipSteps(Infinity).filter(({ allowed }) => allowed !== undefined);
  const view = stateMachine.membership();
  const members = [...knownMembers(view), ...view.current.former].flatMap(
    ({ id }) => stateMachine.member(id) ?? [],
  );
  return {
    logSize,
    recoveries: stateMachine.recoveries().flatMap(({ leaf, at, lostFrom, firstAudit, isConfirmed }, n) => {
      const statement = steps[n]?.order.statement;
      // The membership of a recovery comes into force one entry after its record.
      if (statement === undefined) return [];
      const times = { atTaiNs: String(at), lostFromTaiNs: String(lostFrom ?? 0) };
      return { leaf, statement, ...times, firstAudit: firstAudit ?? 0, unreviewed: isConfirmed === false };
    }),
    restrictions: Object.fromEntries(
      stateMachine.devices().map((device) => [device.id, recordedHistoryOf(device).restrictions]),
    ),
    compromisedKeys: [...stateMachine.retiredKeys()].flatMap(([digest, { why }]) =>
      why === 'compromised' ? [Buffer.from(digest, 'hex')] : [],
    ),
    issuingKeys: Object.fromEntries(members.map(({ id, issuingKey }) => [id, issuingKey])),
  };
}
