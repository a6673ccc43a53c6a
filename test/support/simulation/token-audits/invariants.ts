/** Checks the invariants of every audit by token in a simulation, against what the simulated TSA truly did. */
import type { StateMachineEvent } from '#state-machine/api.js';
import type { Audit, Judgement, MeasurementFacts } from '#state-machine/model.js';
import { isRestricting } from '#state-machine/token-audits/evidence.js';
import { readMeasurementRecord } from '#evidence/log/audit-records.js';
import { mayLieBetween } from '#evidence/moment/audits.js';
import { readRestrictionNumber } from '#evidence/moment/restriction.js';
import type { TsaFailure } from '#evidence/token/audit.js';
import { readStamp } from '#evidence/token/response.js';
import type { Scheduler } from '../scheduler.js';
import { MS } from '../units.js';
import { demand } from '../violation.js';
import type { IssuedToken, SimulatedTokenTsa, TsaFault } from './tsa.js';
import { tokenPolicyOf } from '#state-machine/policy.js';

/** The faults that justify each outcome. */
export const causes: Readonly<Partial<Record<TsaFailure, readonly TsaFault[]>>> = {
  TSA_UNREACHABLE: ['down'],
  TSA_TIMEOUT: ['silent', 'slow'],
  TSA_REJECTED: ['rejecting'],
  TSA_BAD_RESPONSE: ['garbling'],
  TSA_REPLAYED: ['replaying'],
  TSA_WRONG_SIGNER: ['otherKey'],
};

/** The shortest turn, less what the fastest oscillator of a world takes from it. */
const TAKE_OVER_AFTER = 1_900 * MS;

/** TokensAreFresh: a registered unit made each token for this node. */
function truthBehind(
  tsa: SimulatedTokenTsa,
  node: string,
  { tokenAudit }: MeasurementFacts,
): readonly IssuedToken[] {
  const tokens = tokenAudit?.tokens ?? [];
  const made = tokens.flatMap((token) => tsa.issued.get(readStamp(token)?.nonce ?? 0n) ?? []);
  demand(
    made.length === tokens.length && made.every((token) => token.node === node),
    'TokensAreFresh',
    () => `${node} uses a token that no registered unit made for it`,
  );
  return made;
}

/** HonestTokenInterval: the interval contains the TSA's true offset at each of its tokens. */
export function demandHonestInterval(
  tsa: SimulatedTokenTsa,
  node: string,
  facts: MeasurementFacts,
  { low, high }: Judgement,
): void {
  const made = truthBehind(tsa, node, facts);
  const allowance = made.reduce((most, token) => (token.allowance > most ? token.allowance : most), 0n);
  demand(
    made.length > 0 && made.every(({ offset }) => low - allowance <= offset && offset <= high + allowance),
    'HonestTokenInterval',
    () => `${node} states [${low}, ${high}], the truth is ${made.map(({ offset }) => offset).join(', ')}`,
  );
}

export class TokenInvariants {
  /** Outcomes, so that a campaign can show what it has checked. */
  readonly counts: Record<string, number> = {};
  readonly #scheduler: Scheduler;
  readonly #tsa: SimulatedTokenTsa;
  #last: { readonly sequence: number; readonly node: string; readonly at: number } | null = null;
  #tokensOfRound = 0;
  readonly #certified = new Set<number>();
  /** The recorded passes, with the true time of their last token. */
  readonly #passes: { readonly sequence: number; readonly at: number }[] = [];
  /** The true time of the newest token that showed a wrong clock or a wrong signer on record. */
  #lastFailureAt = -1;
  /** The highest number that a failure which was recorded late has among the restrictions. */
  #lastRestriction = 0;

  constructor(scheduler: Scheduler, tsa: SimulatedTokenTsa) {
    this.#scheduler = scheduler;
    this.#tsa = tsa;
  }

  get certificates(): number {
    return this.#certified.size;
  }

  /** Each audit is checked when the first node applies it. @param leafAt reads a leaf that the node has just appended */
  event(event: StateMachineEvent, leafAt: (index: number) => Uint8Array): void {
    if (!('audit' in event) || event.audit.device !== this.#tsa.device) return;
    const { audit } = event;
    if (event.kind === 'measured' && audit.sequence > (this.#last?.sequence ?? 0)) {
      this.#measured(audit);
      if (audit.judgement.verdict === 'pass' || isRestricting(audit.facts, audit.judgement))
        this.#ordered(audit, leafAt(audit.leaf));
    }
    if (event.kind !== 'issued' || this.#certified.has(audit.sequence)) return;
    this.#certified.add(audit.sequence);
    this.#count('tokenCertificate');
    demandHonestInterval(this.#tsa, audit.node, audit.facts, audit.judgement);
  }

  /**
   * NoLeaseByToken. WithinBudget. FailureIsNamed: an outcome names only what the TSA did. SitesAlternate: a node, each of which has a site of
   * its own, follows itself only after the others had a turn, or to measure another unit within the same budget.
   */
  #measured({ sequence, node, facts, policy, judgement }: Audit): void {
    const { failure, requests = Infinity } = facts.tokenAudit ?? {};
    const last = this.#last;
    const at = this.#scheduler.now;
    this.#last = { sequence, node, at };
    truthBehind(this.#tsa, node, facts);
    demand(policy.lease === 0n, 'NoLeaseByToken', () => `audit ${sequence} has a lease`);
    const followsItself =
      last?.node === node && facts.request === last.sequence && at - last.at < TAKE_OVER_AFTER;
    this.#tokensOfRound = requests + (followsItself && this.#tsa.keys.length > 1 ? this.#tokensOfRound : 0);
    demand(
      this.#tokensOfRound <= tokenPolicyOf({}).maxTokens,
      'WithinBudget',
      () => `the round of audit ${sequence} took ${this.#tokensOfRound} tokens`,
    );
    demand(
      failure === undefined ||
        (judgement.reason === failure && causes[failure]?.some((one) => this.#tsa.shown.has(one)) === true),
      'FailureIsNamed',
      () => `audit ${sequence} says ${judgement.reason}, and the TSA was ${[...this.#tsa.shown].join(', ')}`,
    );
    demand(
      !followsItself || this.#tsa.keys.length > 1,
      'SitesAlternate',
      () => `${node} made audits ${sequence - 1} and ${sequence} without waiting for another site`,
    );
    if (judgement.verdict !== 'pass')
      this.#count(judgement.verdict === 'fail' ? 'tokenFail' : (failure ?? 'tokenInconclusive'));
  }

  /**
   * FailureReachesItsTime: a failure or a wrong signer breaks the two passes between which it truly happened, in whatever order they were
   * recorded. If it was recorded after both, every later measurement counts it, so that settled evidence cannot leave it out.
   */
  #ordered({ sequence, facts, judgement }: Audit, leaf: Uint8Array): void {
    const { tokens = [], rejected } = facts.tokenAudit ?? {};
    const times = (rejected === undefined ? tokens : [rejected]).map(
      (token) => this.#tsa.madeAt.get(readStamp(token)?.nonce ?? 0n) ?? NaN,
    );
    const record = readMeasurementRecord(leaf);
    const holds = (condition: boolean, what: string): void =>
      demand(condition, 'FailureReachesItsTime', () => `audit ${sequence} ${what}`);
    holds((record?.standing?.restrictions ?? -1) >= this.#lastRestriction, 'does not count a late failure');
    if (judgement.verdict === 'pass') {
      holds(Math.min(...times) >= this.#lastFailureAt, 'passed before a failure that precedes it in the log');
      this.#passes.push({ sequence, at: Math.max(...times) });
      return;
    }
    this.#lastFailureAt = Math.max(this.#lastFailureAt, ...times);
    const overtaking = this.#passes.find(({ at }) => at > Math.min(...times));
    if (overtaking === undefined) return;
    const number = readRestrictionNumber(leaf)?.number ?? 0;
    holds(
      record !== null && mayLieBetween(record, 0, overtaking.sequence) && number > this.#lastRestriction,
      `failed before audit ${overtaking.sequence} passed, and its record does not show that`,
    );
    this.#lastRestriction = number;
    this.#count('tokenLateFailure');
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
