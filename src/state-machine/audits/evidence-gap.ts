/** Why the tokens that a TSA issues now would get no Yes, although no audit has failed and nobody has stopped it. */

import { hexOf } from '#base/bytes.js';
import type { Device } from '../model.js';
import { policyFor, type DeviceState, type State } from '../state.js';
import type { EvidenceGap } from './conditions.js';

/** Outcomes that measure a clock and decide nothing. The others have an alert of their own, or are faults of the TAA. */
const undecided: readonly string[] = ['DELAY_TOO_LONG', 'OFFSET_NOT_DECIDED', 'READINGS_INCONSISTENT'];
/** After this many such audits in a row, the last certificate has usually ceased to count. */
const UNDECIDED_AUDITS = 3;
/** Apply knows no leap-second table. A few seconds do not matter for a warning. */
const TAI_MINUS_UTC = 37;

/** Apply sends notices by it, so its result may change only with a new version. */
export function evidenceGapOf(state: State, { device, recent }: DeviceState): EvidenceGap | null {
  if (device.stop !== null) return null;
  const hasUnits = device.standing?.units != null;
  // A device with neither lease nor units is a clock that is only audited, and no TSA.
  if (device.tokenAudit === undefined && policyFor(state.policy, device).lease === 0n)
    return hasUnits ? 'noLease' : null;
  if (!hasUnits) return 'noUnit';
  if (device.units?.recording !== undefined && recent.at(-1)?.judgement.reason === 'TOKENS_NOT_RECORDED')
    return 'notRecording';
  const problem = device.unitReport?.signerProblem;
  if (problem !== undefined) return problem === 'expired' ? 'expiredSigner' : 'unregisteredSigner';
  // Cluster time is zero until a clock has synchronised.
  if (state.minute > 0n && !hasValidUnit(state, device, Number(state.minute) * 60 - TAI_MINUS_UTC))
    return 'noValidUnit';
  if (hasStoppedPartner(state, device)) return 'stoppedPartner';
  const last = recent
    .slice(-UNDECIDED_AUDITS)
    .filter(({ judgement }) => undecided.includes(judgement.reason));
  return last.length === UNDECIDED_AUDITS ? 'inconclusive' : null;
}

/** Before version 8 the state does not know the certificates. @param seconds the start of the present minute, in POSIX time */
const hasValidUnit = ({ spentKeys }: State, { units }: Device, seconds: number): boolean =>
  units?.certificates.some(
    ({ key, isIssuer, notBefore, notAfter }) =>
      !isIssuer && notBefore <= seconds + 60 && seconds <= notAfter && !spentKeys.has(hexOf(key)),
  ) ?? true;

/** A stopped device without interlock is neither audited nor closed, so its group gets no Yes. */
const hasStoppedPartner = ({ devices }: State, { units }: Device): boolean =>
  (units?.group ?? []).some((id) => {
    const partner = devices.get(id)?.device;
    return partner?.tokenAudit !== undefined && partner.stop !== null;
  });
