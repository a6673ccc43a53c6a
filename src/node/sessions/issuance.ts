/**
 * Makes the steps of an audit that only the measuring node can make: confirm, sign and issue, or void. What is to be done
 * follows from replicated state alone (src/authority/audits/issuance.ts); this file remembers only what is under way, so that
 * a restart at any point goes on from the log.
 */

import type { Authority, IssuanceStep } from '../../authority/api.js';
import { ROUNDS_TO_CONFIRM, confirmedBy, nextSteps } from '../../authority/audits/issuance.js';
import type { Audit, MeasurementFacts } from '../../authority/model.js';
import { clockReason } from '../../authority/audits/verdict.js';
import type { ClockReading, MonoNs } from '../../time/types.js';
import { durNs, NS_PER_MS } from '../../time/types.js';
import { equalBytes } from '../../base/bytes.js';
import type { OutcomeMessage } from '../../wire/messages.js';
import type { Environment } from '../environment.js';
import type { Testimony } from '../proposing/node-commands.js';

export interface IssuanceListener {
  /** Beside a clock that serves time: whether this node may confirm and sign at all now. */
  readonly mayIssue: (reading: ClockReading) => boolean;
  /** Whether this process made the measurement that stands under its name. */
  readonly isOwn: (facts: MeasurementFacts) => boolean;
  /** A step is about to be taken; only tests that kill between steps listen. */
  readonly step: (kind: IssuanceStep['kind'] | 'propose', audit: Audit) => void;
}

/** Two hurried rounds are over by then, unless an answer was lost. */
const ROUNDS_TAKE = durNs(100n * NS_PER_MS);

export class Issuance {
  readonly #env: Environment;
  readonly #authority: Authority;
  readonly #node: string;
  readonly #run: Uint8Array;
  readonly #testimony: Testimony;
  readonly #listener: IssuanceListener;
  /** Steps that were begun and not yet answered: "device/sequence/kind". */
  readonly #underWay = new Set<string>();
  /** Since when a measurement waits for rounds among the peers, or for those that were asked for last. */
  #waitsSince: MonoNs | null = null;

  constructor(
    env: Environment,
    authority: Authority,
    node: string,
    run: Uint8Array,
    testimony: Testimony,
    listener: IssuanceListener,
  ) {
    this.#env = env;
    this.#authority = authority;
    this.#node = node;
    this.#run = run;
    this.#testimony = testimony;
    this.#listener = listener;
  }

  /** After anything that may have made a step possible: an applied entry, a clock sample, a timer. */
  advance(): void {
    if (this.#authority.pending(this.#node).length === 0) {
      this.#waitsSince = null;
      return;
    }
    const reading = this.#env.clockReading();
    const clock = {
      run: this.#run,
      epoch: reading.epoch,
      samples: reading.samples,
      peerRounds: reading.peerRounds,
      mayIssue:
        clockReason(reading.state) === null &&
        reading.peers !== 'disagree' &&
        this.#listener.mayIssue(reading),
    };
    this.#hurry(reading);
    const asked = (audit: Audit, kind: IssuanceStep['kind']): boolean =>
      this.#underWay.has(stepKey(audit, kind));
    for (const step of nextSteps(this.#authority, this.#node, clock, asked)) {
      if (step.kind !== 'confirm' || this.#listener.isOwn(step.audit.facts)) this.#take(step, reading);
      else if (!asked(step.audit, 'void')) this.#refuseForged(step.audit, reading);
    }
  }

  /**
   * By confirming, this node vouches for a measurement. So it confirms only what this
   * process measured itself; what an earlier process confirmed was checked then.
   */
  #refuseForged(audit: Audit, reading: ClockReading): void {
    const message = `audit ${audit.sequence} of ${audit.device} stands in the log as measured by this node, which never did: somebody else wrote it`;
    this.#env.notifier.notify({ severity: 'alarm', code: 'FORGED_MEASUREMENT', message });
    this.#take({ kind: 'void', audit, reason: 'NOT_CONFIRMED' }, reading);
  }

  /**
   * Rounds among the peers were asked for when the measurement ended. If they did not confirm it, more are asked for: it must not wait
   * until the next ones come by themselves.
   */
  #hurry(reading: ClockReading): void {
    const { confirmBy } = this.#authority.policy();
    if (confirmBy !== 'peers' || reading.peers === 'disagree') return;
    const waiting = this.#authority
      .pending(this.#node)
      .some(({ stage, facts }) => stage === 'measured' && confirmedBy(confirmBy, facts, reading) === null);
    if (!waiting) this.#waitsSince = null;
    else if (this.#waitsSince === null) this.#waitsSince = reading.mono;
    else if (reading.mono - this.#waitsSince >= ROUNDS_TAKE) {
      this.#waitsSince = reading.mono;
      this.#env.requestPeerRounds(ROUNDS_TO_CONFIRM);
    }
  }

  /** A failure that apply is going to find: the client hears of it before it is recorded. */
  foresee(facts: MeasurementFacts): OutcomeMessage | null {
    const judgement = this.#authority.judge(facts);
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
        this.#testimony.voidAudit(audit.device, audit.sequence, step.reason, answered);
        break;
      case 'sign':
        this.#sign(audit, step.toBeSigned, answered);
        break;
    }
  }

  /**
   * From version 6 on, the certificate goes into the same entry. What it says follows from the committed measurement and from what this
   * node's clock has just shown. If that entry never comes to the log, neither has been said to anybody.
   */
  #confirm(audit: Audit, reading: ClockReading, answered: () => void): void {
    const by = confirmedBy(this.#authority.policy().confirmBy, audit.facts, reading);
    const confirmed: Audit = { ...audit, stage: 'confirmed', confirmedBy: by };
    const toBeSigned =
      this.#authority.stateMachineVersion() < 6 ? null : this.#authority.toBeSigned(confirmed);
    if (toBeSigned === null) {
      this.#testimony.confirm(audit.device, audit.sequence, reading, answered);
      return;
    }
    this.#listener.step('sign', audit);
    this.#certificateOf(confirmed, toBeSigned, answered, (der) =>
      this.#testimony.confirmAndIssue(audit.device, audit.sequence, reading, der, answered),
    );
  }

  #sign(audit: Audit, toBeSigned: Uint8Array, answered: () => void): void {
    this.#certificateOf(audit, toBeSigned, answered, (der) =>
      this.#testimony.issue(audit.device, audit.sequence, der, answered),
    );
  }

  /** @param failed called instead of `issue` if there is no certificate, or the audit does not wait for one any more */
  #certificateOf(
    audit: Audit,
    toBeSigned: Uint8Array,
    failed: () => void,
    issue: (der: Uint8Array) => void,
  ): void {
    this.#env.signer.issue(toBeSigned, (error, signature) => {
      if (error !== null || signature === undefined) {
        // The key could not be used: alarm, and try again at the next tick until the deadline voids the audit.
        const message = `the issuing key could not be used: ${error?.message ?? 'no signature'}; check the key store`;
        this.#env.notifier.notify({ severity: 'alarm', code: 'SIGNING_FAILED', message });
        failed();
        return;
      }
      this.#listener.step('propose', audit);
      const current = this.#authority.audit(audit.device, audit.sequence);
      // An audit that was voided meanwhile still has its stage.
      const isWaiting = current !== undefined && current.stage !== 'issued' && current.outcome === null;
      if (isWaiting && equalBytes(current.facts.run, audit.facts.run) && this.#isStill(toBeSigned, audit))
        issue(this.#authority.assemble(audit, signature));
      else failed();
    });
  }

  /** With a new issuing certificate, an audit makes another statement, or none. */
  #isStill(toBeSigned: Uint8Array, audit: Audit): boolean {
    const now = this.#authority.toBeSigned(audit);
    return now !== null && equalBytes(now, toBeSigned);
  }
}

const stepKey = (audit: Audit, kind: string): string => `${audit.device}/${audit.sequence}/${kind}`;
