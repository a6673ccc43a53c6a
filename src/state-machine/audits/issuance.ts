/**
 * Decides the measuring node's next step for each audit. The step follows from the replicated state alone, so a node that restarts in the
 * middle of the pipeline continues exactly where it was.
 *
 * A measurement can only be confirmed in the run and the clock epoch that made it, by a later sample of the reference or by two later
 * rounds in which a majority of the clocks agreed. That shows that the clock was right before and after the measurement. A confirmed audit
 * depends only on committed facts, and any later run may sign it.
 */

import type { StateMachine, IssuanceStep } from '../api.js';
import type { Audit, ConfirmBy, MeasurementFacts } from '../model.js';
import { equalBytes } from '#base/bytes.js';
import { isBackdated } from '#evidence/certificate/dating.js';
import { bestSample, measuredAt } from './verdict.js';

/** The present state of the node's clock. */
export interface IssuingClock {
  readonly run: Uint8Array;
  /** TAI, ns. */
  readonly now: bigint;
  readonly epoch: number;
  /** Accepted reference samples since start. */
  readonly samples: number;
  /** Comparison rounds since start in which a majority agreed with this clock. */
  readonly peerRounds: number;
  /** The clock is within policy and the node is sound. While false, nothing is confirmed or signed. */
  readonly mayIssue: boolean;
}

/** Two rounds are needed, because the first may have begun before the measurement ended. */
export const ROUNDS_TO_CONFIRM = 2;

/** How this clock state confirms the measurement, or null if it does not. The caller must check that the run is the same. */
export function confirmedBy(
  how: ConfirmBy,
  facts: Pick<MeasurementFacts, 'clockEpoch' | 'clockSamples' | 'peerRounds'>,
  clock: Pick<IssuingClock, 'epoch' | 'samples' | 'peerRounds'>,
): ConfirmBy | null {
  if (clock.epoch !== facts.clockEpoch) return null;
  if (clock.samples > facts.clockSamples) return 'reference';
  return how === 'peers' && clock.peerRounds >= facts.peerRounds + ROUNDS_TO_CONFIRM ? 'peers' : null;
}

/** The steps to take now, oldest audit first. `isInFlight` excludes steps that are under way. */
export function nextSteps(
  stateMachine: StateMachine,
  node: string,
  clock: IssuingClock,
  isInFlight: (audit: Audit, kind: IssuanceStep['kind']) => boolean,
): IssuanceStep[] {
  const steps: IssuanceStep[] = [];
  for (const audit of stateMachine.pending(node)) {
    const step = stepOf(stateMachine, audit, clock, isInFlight);
    if (step !== null && !isInFlight(audit, step.kind)) steps.push(step);
  }
  return steps;
}

function stepOf(
  stateMachine: StateMachine,
  audit: Audit,
  clock: IssuingClock,
  isInFlight: (audit: Audit, kind: IssuanceStep['kind']) => boolean,
): IssuanceStep | null {
  switch (audit.stage) {
    case 'measured': {
      const { facts } = audit;
      if (!equalBytes(facts.run, clock.run)) return { kind: 'void', audit, reason: 'NOT_CONFIRMED' };
      if (facts.clockEpoch !== clock.epoch) return { kind: 'void', audit, reason: 'CLOCK_DISRUPTED' };
      if (isRecordedTooLate(audit, clock)) return { kind: 'void', audit, reason: 'NOT_ISSUED_IN_TIME' };
      const by = confirmedBy(stateMachine.policy().confirmBy, facts, clock);
      return clock.mayIssue && by !== null ? { kind: 'confirm', audit } : null;
    }
    case 'confirmed': {
      if (!clock.mayIssue || isInFlight(audit, 'sign')) return null;
      const toBeSigned = stateMachine.toBeSigned(audit);
      return toBeSigned === null
        ? { kind: 'void', audit, reason: 'NOT_ISSUED_IN_TIME' }
        : { kind: 'sign', audit, toBeSigned };
    }
    case 'issued':
      return null;
  }
}

/** A long pause may lie between a measurement and its record. Verifiers would refuse its certificate, and all evidence that holds it. */
function isRecordedTooLate({ facts, deadline, policy }: Audit, { now }: IssuingClock): boolean {
  const best = bestSample(facts.samples);
  return best !== null && isBackdated(measuredAt(facts, best), deadline - policy.voidAfter, now);
}
