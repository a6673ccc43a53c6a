/**
 * Takes the steps of an audit that only the measuring node can take: it confirms the measurement, then signs and issues the certificate, or
 * else declares the measurement void. The next step follows from replicated state alone (src/state-machine/audits/issuance.ts); this file
 * remembers only which steps are under way, so that a restart at any point continues from the log.
 */

import type { StateMachine, IssuanceStep } from '#state-machine/api.js';
import { ROUNDS_TO_CONFIRM, confirmedBy, nextSteps } from '#state-machine/audits/issuance.js';
import type { Audit, MeasurementFacts } from '#state-machine/model.js';
import { clockReason } from '#state-machine/audits/verdict.js';
import { type ClockReading, type MonoNs, durNs, isContradicted, NS_PER_MS } from '#base/time/types.js';
import { equalBytes } from '#base/bytes.js';
import { hasFeature } from '#evidence/features.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';
import type { Environment } from '../environment.js';
import { CheckAlarm } from '../health/check-alarm.js';
import type { NodeCommands } from '../proposing/node-commands.js';
import { isPending } from '#state-machine/audits/summary.js';

export interface IssuanceListener {
  /** Whether this node may confirm and sign now, given that its clock serves time. */
  readonly mayIssue: (reading: ClockReading) => boolean;
  /** Whether this process really made a measurement that the log attributes to this node. */
  readonly isOwn: (facts: MeasurementFacts) => boolean;
  /** Called before each step. Only tests that kill the node between steps use it. */
  readonly step: (kind: IssuanceStep['kind'] | 'propose', audit: Audit) => void;
}

/** Two requested peer rounds finish within this time, unless an answer was lost. */
const PEER_ROUNDS_TIMEOUT = durNs(100n * NS_PER_MS);

export class Issuance {
  readonly #env: Environment;
  readonly #stateMachine: StateMachine;
  readonly #node: string;
  readonly #run: Uint8Array;
  readonly #nodeCommands: NodeCommands;
  readonly #listener: IssuanceListener;
  readonly #signingAlarm: CheckAlarm;
  /** Steps that were begun and not yet answered: "device/sequence/kind". */
  readonly #underWay = new Set<string>();
  /** Since when a measurement has waited for the peer rounds that were requested last. */
  #waitsSince: MonoNs | null = null;

  constructor(
    env: Environment,
    stateMachine: StateMachine,
    node: string,
    run: Uint8Array,
    nodeCommands: NodeCommands,
    listener: IssuanceListener,
  ) {
    this.#env = env;
    this.#stateMachine = stateMachine;
    this.#node = node;
    this.#run = run;
    this.#nodeCommands = nodeCommands;
    this.#listener = listener;
    this.#signingAlarm = new CheckAlarm('SIGNING_FAILED', env.logger);
  }

  /** Called after anything that may have made a step possible: an applied entry, a clock sample, a timer. */
  advance(): void {
    if (this.#stateMachine.pending(this.#node).length === 0) {
      this.#waitsSince = null;
      return;
    }
    const reading = this.#env.clockReading();
    const clock = {
      run: this.#run,
      now: reading.best,
      epoch: reading.epoch,
      samples: reading.samples,
      peerRounds: reading.peerRounds,
      mayIssue:
        clockReason(reading.state) === null && !isContradicted(reading) && this.#listener.mayIssue(reading),
    };
    this.#requestMoreRounds(reading);
    const asked = (audit: Audit, kind: IssuanceStep['kind']): boolean =>
      this.#underWay.has(stepKey(audit, kind));
    for (const step of nextSteps(this.#stateMachine, this.#node, clock, asked)) {
      if (step.kind !== 'confirm' || this.#listener.isOwn(step.audit.facts)) this.#take(step, reading);
      else if (!asked(step.audit, 'void')) this.#refuseForged(step.audit, reading);
    }
  }

  /**
   * By confirming, this node vouches for a measurement. So it confirms only what this
   * process measured itself; what an earlier process confirmed was checked then.
   */
  #refuseForged(audit: Audit, reading: ClockReading): void {
    const message = `audit ${audit.sequence} of ${audit.device} is logged as measured by this node, but this node did not measure it: somebody else wrote the record`;
    this.#env.logger.notify({ severity: 'alarm', code: 'FORGED_MEASUREMENT', message });
    this.#take({ kind: 'void', audit, reason: 'NOT_CONFIRMED' }, reading);
  }

  /**
   * Peer rounds were requested when the measurement ended. If they did not confirm it, this requests more, so that it does not wait for the
   * regular ones.
   */
  #requestMoreRounds(reading: ClockReading): void {
    const { confirmBy } = this.#stateMachine.policy();
    if (confirmBy !== 'peers' || reading.peers === 'disagree') return;
    const waiting = this.#stateMachine
      .pending(this.#node)
      .some(({ stage, facts }) => stage === 'measured' && confirmedBy(confirmBy, facts, reading) === null);
    if (!waiting) this.#waitsSince = null;
    else if (this.#waitsSince === null) this.#waitsSince = reading.mono;
    else if (reading.mono - this.#waitsSince >= PEER_ROUNDS_TIMEOUT) {
      this.#waitsSince = reading.mono;
      this.#env.requestPeerRounds(ROUNDS_TO_CONFIRM);
    }
  }

  /** The outcome if apply is going to find a failure, otherwise null. The client is sent a failure before it is recorded. */
  foresee(facts: MeasurementFacts): OutcomeMessage | null {
    const judgement = this.#stateMachine.judge(facts);
    if (judgement?.verdict !== 'fail') return null;
    return {
      kind: 'outcome',
      request: facts.request,
      sequence: 0,
      verdict: 'fail',
      reason: 'OFFSET_OUTSIDE_LIMIT',
      low: judgement.low,
      high: judgement.high,
      receipt: new Uint8Array(0),
      lease: durNs(0n),
      voided: false,
    };
  }

  #take(step: IssuanceStep, reading: ClockReading): void {
    const { audit } = step;
    const key = stepKey(audit, step.kind);
    this.#underWay.add(key);
    const answered = (): void => {
      this.#underWay.delete(key);
    };
    this.#listener.step(step.kind, audit);
    switch (step.kind) {
      case 'confirm':
        this.#confirm(audit, reading, answered);
        break;
      case 'void':
        this.#nodeCommands.voidAudit(audit.device, audit.sequence, step.reason, answered);
        break;
      case 'sign':
        this.#sign(audit, step.toBeSigned, answered);
        break;
    }
  }

  /**
   * From version 6 on, the certificate goes into the same entry as the confirmation. Its content follows from the committed measurement and
   * the current clock reading. If that entry is never committed, nobody has seen either.
   */
  #confirm(audit: Audit, reading: ClockReading, answered: () => void): void {
    const by = confirmedBy(this.#stateMachine.policy().confirmBy, audit.facts, reading);
    const confirmed: Audit = { ...audit, stage: 'confirmed', confirmedBy: by };
    const toBeSigned = hasFeature(this.#stateMachine.stateMachineVersion(), 'signedBatches')
      ? this.#stateMachine.toBeSigned(confirmed)
      : null;
    if (toBeSigned === null) {
      this.#nodeCommands.confirm(audit.device, audit.sequence, reading, answered);
      return;
    }
    this.#listener.step('sign', audit);
    this.#signCertificate(confirmed, toBeSigned, answered, (der) =>
      this.#nodeCommands.confirmAndIssue(audit.device, audit.sequence, reading, der, answered),
    );
  }

  #sign(audit: Audit, toBeSigned: Uint8Array, answered: () => void): void {
    this.#signCertificate(audit, toBeSigned, answered, (der) =>
      this.#nodeCommands.issue(audit.device, audit.sequence, der, answered),
    );
  }

  /** @param failed called instead of `issue` if there is no certificate, or the audit does not wait for one any more */
  #signCertificate(
    audit: Audit,
    toBeSigned: Uint8Array,
    failed: () => void,
    issue: (der: Uint8Array) => void,
  ): void {
    this.#env.signer.issue(toBeSigned, (error, signature) => {
      if (error !== null || signature === undefined) {
        // The key could not be used: alarm, and try again at the next tick until the deadline voids the audit.
        const message = `the issuing key could not be used: ${error?.message ?? 'no signature'}; check the key store`;
        this.#signingAlarm.update(message);
        failed();
        return;
      }
      this.#signingAlarm.update(null);
      this.#listener.step('propose', audit);
      const current = this.#stateMachine.audit(audit.device, audit.sequence);
      const isWaiting = current !== undefined && isPending(current);
      if (isWaiting && equalBytes(current.facts.run, audit.facts.run) && this.#isUnchanged(toBeSigned, audit))
        issue(this.#stateMachine.assemble(audit, signature));
      else failed();
    });
  }

  /** Whether the statement is unchanged. With a new issuing certificate, an audit yields a different statement, or none. */
  #isUnchanged(toBeSigned: Uint8Array, audit: Audit): boolean {
    const now = this.#stateMachine.toBeSigned(audit);
    return now !== null && equalBytes(now, toBeSigned);
  }
}

const stepKey = (audit: Audit, kind: string): string => `${audit.device}/${audit.sequence}/${kind}`;
