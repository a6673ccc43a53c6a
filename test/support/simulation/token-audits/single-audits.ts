/** Runs audits by token without a cluster: the production measurement and verdict against a simulated TSA, on a clock that errs within its bound. */
import type { Judgement, MeasurementFacts } from '#state-machine/model.js';
import { judgeTokens } from '#state-machine/token-audits/verdict.js';
import { TokenAuditRun, type TokenAuditResult } from '#node/core/token-audits/measurement.js';
import { durNs, monoNs, taiNs, type ClockReading } from '#base/time/types.js';
import { simulatedVerifier } from '../environment/signatures.js';
import { Prng } from '../prng.js';
import { newLife, Scheduler } from '../scheduler.js';
import { MS, S, WORLD_START_TAI } from '../units.js';
import { drawProfile } from './description.js';
import { demandHonestInterval } from './invariants.js';
import { SimulatedTokenTsa, type TokenTsaProfile } from './tsa.js';

export interface SingleAudit extends TokenAuditResult {
  readonly facts: MeasurementFacts;
  readonly judgement: Judgement;
}

const defaults = {
  policy: { limit: durNs(BigInt(500 * MS)), maxDelay: durNs(BigInt(400 * MS)) },
  taaStop: durNs(BigInt(50 * MS)),
  barred: null,
};

export class LoneAuditor {
  readonly scheduler = new Scheduler();
  readonly tsa: SimulatedTokenTsa;
  /** When the certificates of the units end, in POSIX seconds. */
  notAfter = 2_200_000_000;
  readonly #prng: Prng;
  readonly #boundNs: number;
  #last: Judgement | null = null;

  /** @param boundMs the half-width of the node's own clock */
  constructor(prng: Prng, profile: TokenTsaProfile, boundMs = 1) {
    this.#prng = prng;
    this.#boundNs = boundMs * MS;
    this.tsa = new SimulatedTokenTsa(this.scheduler, prng.fork(), profile, () => this.#truth());
  }

  /** One audit after a pause, aimed by the last one. */
  audit(maxTokens = 10, maxDelay = defaults.policy.maxDelay, version = Infinity): SingleAudit {
    const criteria = { ...defaults, policy: { ...defaults.policy, maxDelay } };
    const scheduler = this.scheduler;
    const prng = this.#prng;
    const life = newLife();
    // Often at the very edge of its bound, where a missing term would show.
    const error = BigInt(Math.trunc(prng.pick([-1, 1, prng.float() * 2 - 1]) * this.#boundNs));
    const env = {
      clockReading: () => this.#reading(error),
      timers: {
        after: (delay: bigint, task: () => void) =>
          scheduler.after(Number(delay) + prng.between(0, 2 * MS), task),
      },
      verifier: simulatedVerifier,
    };
    const id = new Uint8Array(16);
    const plan = {
      ...criteria.policy,
      url: '',
      maxTokens,
      version,
      expected: this.#last,
      units: () => this.tsa.keys.map((spki) => ({ spki, serial: 1n, notBefore: 0, notAfter: this.notAfter })),
      binding: {
        cluster: 'c',
        node: 'n1',
        device: 'd',
        run: id,
        session: id,
        request: 0,
        seed: prng.bytes(16),
        checkpoint: id,
      },
      judge: (facts: MeasurementFacts) => judgeTokens(facts, criteria),
    };
    const results: TokenAuditResult[] = [];
    const transport = this.tsa.transportFor('n1', life, () => 0n);
    scheduler.after(prng.between(S, 60 * S), () =>
      new TokenAuditRun(env, transport, plan, (result) => results.push(result)).advance(),
    );
    while (scheduler.step(Infinity));
    const [result] = results;
    if (result?.facts == null || results.length > 1)
      throw new Error('the audit did not end exactly once, with facts');
    const judgement = judgeTokens(result.facts, criteria);
    this.#last = result.problem === null && judgement.verdict !== 'fail' ? judgement : null;
    return { ...result, facts: result.facts, judgement };
  }

  #truth(): bigint {
    return WORLD_START_TAI + BigInt(Math.floor(this.scheduler.now));
  }

  #reading(error: bigint): ClockReading {
    const best = this.#truth() + error;
    const bound = BigInt(this.#boundNs);
    return {
      earliest: taiNs(best - bound),
      best: taiNs(best),
      latest: taiNs(best + bound),
      mono: monoNs(best),
      state: 'synchronised',
      epoch: 1,
      samples: 1,
      rhoPpb: 15_000,
      taiMinusUtc: 37,
      leap: 'none',
      unmonitored: true,
      anomaly: 'none',
      peers: 'agree',
      peerRounds: 1,
    };
  }
}

/**
 * Audits drawn TSAs, five times each, until `passes` audits have passed.
 * @throws Violation if the truth is outside the interval of any audit, whatever its verdict
 */
export function auditUntil(passes: number): { readonly fails: number; readonly inconclusive: number } {
  const verdicts = { pass: 0, fail: 0, inconclusive: 0 };
  for (let seed = 1; verdicts.pass < passes; seed++) {
    const prng = new Prng(seed);
    const auditor = new LoneAuditor(prng, drawProfile(prng), prng.pick([0.1, 1, 10, 45]));
    for (let round = 0; round < 5; round++) {
      auditor.tsa.fault = prng.chance(0.1) ? 'slow' : null;
      const { facts, judgement } = auditor.audit(prng.pick([2, 4, 10, 10, 16]));
      demandHonestInterval(auditor.tsa, 'n1', facts, judgement);
      verdicts[judgement.verdict] += 1;
    }
  }
  return { fails: verdicts.fail, inconclusive: verdicts.inconclusive };
}
