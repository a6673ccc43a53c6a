/** Applies an audit by token that found a wrong clock or signer, and that may have waited on its node's disk for any time. */

import { equalBytes } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { tokenFault } from '#evidence/token/audit.js';
import type { ApplyContext } from '../apply-context.js';
import { applyMeasure, judgeFor } from '../audits/apply.js';
import { factsBody } from '../audits/measurement-facts.js';
import { doubtWrittenTimes, recordFailingUnits } from '../doubts.js';
import type { MeasurementFacts } from '../model.js';
import { accept, refuse, type CommandOutcome, type RefusalReason } from '../refusals.js';
import { policyFor } from '../state.js';
import { deviceFailed } from '../subscribers/alerts.js';
import { isRestricting, isUnitInForce } from './evidence.js';

/** What can have changed since an honest node measured. The last is given for a unit that was removed meanwhile. */
const causedByDelay: readonly RefusalReason[] = [
  'CHECKPOINT_NOT_RECENT',
  'SERVICE_SUSPENDED',
  'NOT_SIGNED_BY_DEVICE',
];

/**
 * It is an ordinary audit if it still can be. Otherwise it gets a record without a number: verifiers would take the yes from all tokens
 * between the beginning of a numbered audit and its record, and no order could give it back.
 */
export function applyTokenFailure(context: ApplyContext, facts: MeasurementFacts): CommandOutcome {
  const { state, genesis, deps, node } = context;
  const [entry, { tokenAudit }] = [state.devices.get(facts.device), facts];
  if (entry === undefined) return refuse('DEVICE_UNKNOWN');
  const { device } = entry;
  if (tokenAudit === undefined || device.tokenAudit === undefined) return refuse('WRONG_AUDIT_METHOD');
  const judgement = judgeFor(state, entry, facts);
  if (!isRestricting(facts, judgement))
    return refuse('POLICY_CHANGED', 'the audit is no failure under the present policy');
  const outcome = applyMeasure(context, { kind: 'measure', facts });
  if (outcome.ok || !causedByDelay.includes(outcome.reason)) return outcome;
  const { unitKey } = tokenAudit;
  const isRemoved = unitKey !== undefined && !isUnitInForce(state, device, unitKey);
  if (isRemoved && device.unitClocks?.some(({ unit }) => equalBytes(unit, sha256(unitKey))) !== true)
    return refuse(
      'NOT_SIGNED_BY_DEVICE',
      'the key is not that of a registered or audited time-stamping unit',
    );
  const fault = tokenFault(genesis.clusterId, node, { ...facts, tokenAudit }, deps.verifier, state.version);
  if (fault !== null) return refuse('NOT_SIGNED_BY_DEVICE', fault);
  const leaf = context.record('delayedFailure', {
    ...factsBody(facts),
    policy: policyFor(state.policy, device),
    judgement,
    ...context.delay,
  });
  if (tokenAudit.failure !== undefined) deviceFailed(context, { device: device.id, leaf, facts });
  doubtWrittenTimes(context, entry, leaf);
  if (isRemoved) recordFailingUnits(context, entry);
  return accept(leaf);
}
