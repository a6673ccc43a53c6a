/** What must hold for every audit by token in a world, checked against what the simulated TSA truly did. */
import type { AuthorityEvent } from '../../../../src/authority/api.js';
import type { Audit, Judgement, MeasurementFacts } from '../../../../src/authority/model.js';
import { tokenPolicyOf } from '../../../../src/authority/token-audits/policy.js';
import type { TsaFailure } from '../../../../src/verify/token/audit.js';
import { readStamp } from '../../../../src/verify/token/response.js';
import type { Scheduler } from '../scheduler.js';
import { MS } from '../units.js';
import { demand } from '../violation.js';
import type { IssuedToken, SimulatedTokenTsa, TsaFault } from './tsa.js';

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
  readonly #certified = new Set<number>();

  constructor(scheduler: Scheduler, tsa: SimulatedTokenTsa) {
    this.#scheduler = scheduler;
    this.#tsa = tsa;
  }

  get certificates(): number {
    return this.#certified.size;
  }

  /** Each audit is checked when the first node applies it. */
  event(event: AuthorityEvent): void {
    if (!('audit' in event) || event.audit.device !== this.#tsa.device) return;
    const { audit } = event;
    if (event.kind === 'measured' && audit.sequence > (this.#last?.sequence ?? 0)) this.#measured(audit);
    if (event.kind !== 'issued' || this.#certified.has(audit.sequence)) return;
    this.#certified.add(audit.sequence);
    this.#count('tokenCertificate');
    demandHonestInterval(this.#tsa, audit.node, audit.facts, audit.judgement);
  }

  /**
   * NoLeaseByToken. WithinBudget. FailureIsNamed: an outcome names only what the TSA did. SitesAlternate: a node, each of which has a site of
   * its own, follows itself only after the others had a turn.
   */
  #measured({ sequence, node, facts, policy, judgement }: Audit): void {
    const { failure, requests = Infinity } = facts.tokenAudit ?? {};
    const [last, at] = [this.#last, this.#scheduler.now];
    this.#last = { sequence, node, at };
    truthBehind(this.#tsa, node, facts);
    demand(policy.lease === 0n, 'NoLeaseByToken', () => `audit ${sequence} has a lease`);
    demand(
      requests <= tokenPolicyOf({}).maxTokens,
      'WithinBudget',
      () => `audit ${sequence} took ${requests} tokens`,
    );
    demand(
      failure === undefined ||
        (judgement.reason === failure && causes[failure]?.some((one) => this.#tsa.shown.has(one)) === true),
      'FailureIsNamed',
      () => `audit ${sequence} says ${judgement.reason}, and the TSA was ${[...this.#tsa.shown].join(', ')}`,
    );
    demand(
      last?.node !== node || facts.request !== last.sequence || at - last.at >= TAKE_OVER_AFTER,
      'SitesAlternate',
      () => `${node} made audits ${sequence - 1} and ${sequence} without waiting for another site`,
    );
    if (judgement.verdict !== 'pass')
      this.#count(judgement.verdict === 'fail' ? 'tokenFail' : (failure ?? 'tokenInconclusive'));
  }

  #count(name: string): void {
    this.counts[name] = (this.counts[name] ?? 0) + 1;
  }
}
