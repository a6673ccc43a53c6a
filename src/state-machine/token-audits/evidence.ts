/** What apply demands of an audit by token before it records it, and what the audit changes in its device. */

import { equalBytes } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import type { CheckpointPolicy } from '#evidence/log/checkpoint-policy.js';
import { readCheckpoint, verifyCheckpoint } from '#evidence/log/checkpoint.js';
import { tokenFault, type TokenFacts } from '#evidence/token/audit.js';
import type { ApplyContext } from '../apply-context.js';
import { bestSample, measuredAt } from '../audits/verdict.js';
import { policyAt } from '../members/members.js';
import { isKeyRetired } from '../members/retired-keys.js';
import type { Audit, Device, Judgement, MeasurementFacts } from '../model.js';
import { refuse, type CommandRefusal } from '../refusals.js';
import type { State } from '../state.js';
import { maxTokensFor } from '../policy.js';

/** Whether tokens with this key count for the device now. */
export const isUnitInForce = (state: State, { tokenAudit }: Device, key: Uint8Array): boolean =>
  tokenAudit?.keys.some((known) => equalBytes(known, key)) === true && !isKeyRetired(state, key);

/** Whether no answer may vouch for the time around this audit. */
export const isRestricting = ({ tokenAudit }: MeasurementFacts, { verdict }: Judgement): boolean =>
  verdict === 'fail' || tokenAudit?.failure === 'TSA_WRONG_SIGNER';

/**
 * Whether this is a failed audit or a wrong signer that other audits have overtaken. It may lie between two passes that are certified
 * already, so it counts as a restriction: an answer is settled only by evidence that holds every restriction that was recorded late.
 */
export const isLateFailure = (device: Device, facts: MeasurementFacts, judgement: Judgement): boolean =>
  facts.tokenAudit !== undefined && isRestricting(facts, judgement) && facts.request !== device.lastSequence;

/** Why the measurement is refused, or null. @param judgement what it would be judged */
export function refusalOfTokens(
  { state, genesis, deps, node, time, nextLeaf }: ApplyContext,
  device: Device,
  facts: MeasurementFacts & { readonly tokenAudit: TokenFacts },
  judgement: Judgement,
): CommandRefusal | null {
  const { checkpoint, requests, unitKey } = facts.tokenAudit;
  if (device.tokenAudit === undefined) return refuse('WRONG_AUDIT_METHOD');
  const { timescale, clientStatement, clientSignature } = facts;
  if (timescale !== 'utc' || clientStatement.length + clientSignature.length > 0) return refuse('MALFORMED');
  // Of two nodes that audit at once, the first counts. What restricts is recorded in any case, as long as its checkpoint is recent.
  const restricts = isRestricting(facts, judgement);
  if (!restricts && !equalBytes(facts.session, device.tokenAudit.session))
    return refuse('AUDIT_OVERTAKEN', 'the URL of the device was changed during the audit');
  if (!restricts && facts.request !== device.lastSequence) return refuse('AUDIT_OVERTAKEN');
  if (!restricts && requests > maxTokensFor(state.policy, device))
    return refuse('POLICY_CHANGED', 'the audit took more tokens than the policy allows');
  const size = publishedSize(checkpoint, (at) => policyAt(state.members, at), deps.verifier);
  if (size === null || size > nextLeaf || size < state.minuteSizes[0]) return refuse('CHECKPOINT_NOT_RECENT');
  if (unitKey !== undefined && !isUnitInForce(state, device, unitKey))
    return refuse('NOT_SIGNED_BY_DEVICE', 'the key is not that of a registered time-stamping unit');
  const fault = tokenFault(genesis.clusterId, node, facts, deps.verifier, state.version);
  if (fault !== null) return refuse('NOT_SIGNED_BY_DEVICE', fault);
  return judgement.verdict === 'pass' && !isBefore(facts, time) ? refuse('DATED_AHEAD') : null;
}

/**
 * Older verifiers conclude "permitted" from the time of the certificate's record to the end of its lease, which is counted from the
 * measurement. With a lease of zero, that period is empty only if the record is dated after the measurement.
 */
function isBefore(facts: MeasurementFacts, time: bigint): boolean {
  const best = bestSample(facts.samples);
  return best !== null && measuredAt(facts, best).earliest < time;
}

/** The size of the checkpoint in the note, if a quorum has signed it; otherwise null. */
export function publishedSize(
  note: Uint8Array,
  policyAtSize: (size: number) => CheckpointPolicy,
  verifier: SignatureVerifier,
): number | null {
  const size = readCheckpoint(note)?.checkpoint.size;
  return size !== undefined && verifyCheckpoint(note, policyAtSize(size), verifier).ok ? size : null;
}

/**
 * Whether a failed audit or a wrong signer was recorded after this pass. Another node may have measured it before the pass, and a
 * certificate for the pass would then vouch for that time.
 */
export const isContradicted = ({ standing, tokenAudit }: Device, { sequence }: Audit): boolean =>
  Math.max(standing?.lastFailure ?? 0, tokenAudit?.lastWrongSigner ?? 0) > sequence;

const hasWrongSigner = ({ facts }: Audit): boolean => facts.tokenAudit?.failure === 'TSA_WRONG_SIGNER';

/** The device after this audit was recorded. */
export const withSignerOf = (device: Device, audit: Audit): Device =>
  device.tokenAudit !== undefined && hasWrongSigner(audit)
    ? { ...device, tokenAudit: { ...device.tokenAudit, lastWrongSigner: audit.sequence } }
    : device;
