/** Builds the answer to AdminService.GetRecoveryState. */

import { knownMembers } from '../../node/membership/reconciler.js';
import type { Authority } from '../../state-machine/api.js';
import { standingOf } from '../../state-machine/audits/device-standing.js';
import type { GetRecoveryStateResponse } from '../../wire/gen/taa/v1/GetRecoveryStateResponse.js';

export function recoveryState(authority: Authority, logSize: number): GetRecoveryStateResponse {
  const steps = authority.membershipSteps(Infinity).filter(({ allowed }) => allowed !== undefined);
  const view = authority.membership();
  const members = [...knownMembers(view), ...view.current.former].flatMap(
    ({ id }) => authority.member(id) ?? [],
  );
  return {
    logSize,
    recoveries: authority.recoveries().flatMap(({ leaf, at, lostFrom, firstAudit, isConfirmed }, n) => {
      const statement = steps[n]?.order.statement;
      // The membership of a recovery comes into force one entry after its record.
      if (statement === undefined) return [];
      const times = { atTaiNs: String(at), lostFromTaiNs: String(lostFrom ?? 0) };
      return { leaf, statement, ...times, firstAudit: firstAudit ?? 0, unreviewed: isConfirmed === false };
    }),
    restrictions: Object.fromEntries(
      authority.devices().map((device) => [device.id, standingOf(device).restrictions]),
    ),
    compromisedKeys: [...authority.retiredKeys()].flatMap(([digest, { why }]) =>
      why === 'compromised' ? [Buffer.from(digest, 'hex')] : [],
    ),
    issuingKeys: Object.fromEntries(members.map(({ id, issuingKey }) => [id, issuingKey])),
  };
}
