/** Decides from the facts of a world whether an answer about a token is true. It imports nothing from the verifier. */

import { MS, S } from '../simulation/units.js';
import { contains, overlap, type Fact, type Facts, type Period, type Token } from './facts.js';

/** The cases in which a final Yes may be wrong (docs/guides/audit/trust.md). */
export const exceptions = [
  'unreportedTheft',
  'unprovedError',
  'pastGate',
  'unrecordedFailure',
  'undecidedDoubt',
] as const;
export type Exception = (typeof exceptions)[number];

/** What can forbid a device to issue a token. Each reason of a No asserts one of these. */
export type Prohibition =
  | 'stopped'
  | 'awaitsAudit'
  | 'keyRevoked'
  | 'failed'
  | 'noLease'
  | 'unregistered'
  | 'expired';

/** A fact is noted when a node applies it, which is a few messages away from the time on its record. */
const TOLERANCE = 15 * MS;

const CERTIFIED_WITHIN = 200 * MS;

export class Oracle {
  readonly #facts: Facts;
  readonly #limit: number;
  readonly #hasInterlock: boolean;

  constructor(facts: Facts, limit: number, hasInterlock: boolean) {
    this.#facts = facts;
    this.#limit = limit;
    this.#hasInterlock = hasInterlock;
  }

  /** Why the token deserves no Yes, and the exception that covers a Yes nevertheless. Null if it deserves one. */
  objectionToYes(token: Token): { readonly fault: string; readonly exception: Exception | null } | null {
    const { written, madeAt, maker, theft } = token;
    const byTheft =
      theft &&
      ({ none: 'unreportedTheft', lost: 'unrecordedFailure', recorded: null } as const)[theft.report];
    if (maker === 'thief') return { fault: 'a thief made it', exception: byTheft };
    const error = Math.max(written.from - madeAt, madeAt - written.to);

    if (error > this.#limit)
      return {
        fault: 'its time is wrong',
        exception: this.#restsOnTheft(token) ? byTheft : this.#excuseError(token),
      };
    // With whole seconds, a wrong clock writes some right times by chance.
    if (Math.abs(token.fault?.errorAt(madeAt) ?? 0) > this.#limit + 2 * TOLERANCE) {
      const exception = this.#excuseError(token);
      if (exception === null || exception === 'undecidedDoubt')
        return { fault: 'its clock was proved wrong', exception };
    }
    const around = { from: madeAt - TOLERANCE, to: madeAt + TOLERANCE };
    // A registration, or an audit of a TSA without an interlock, is no permission. It speaks of the time that a token names.
    const ofNamedTime = this.#hasInterlock ? ['unregistered'] : ['unregistered', 'failed', 'awaitsAudit'];
    const named = { from: token.claimed.from - TOLERANCE, to: token.claimed.to + TOLERANCE };
    const holds = (prohibition: Prohibition): boolean =>
      !ofNamedTime.includes(prohibition) ||
      (this.#throughout(named, token.device, token, false).includes(prohibition) &&
        !(prohibition === 'unregistered' && this.#isUnitOfPartner(token, named.to)));
    const recorded = this.#throughout(around, token.device, token, false).find(holds);
    const ordered = recorded ?? this.#throughout(around, token.device, token, true).find(holds);
    if (ordered === undefined) return null;
    const excuse = recorded === undefined ? 'unrecordedFailure' : maker === 'pastGate' ? 'pastGate' : byTheft;
    return { fault: `issuing was forbidden (${ordered})`, exception: excuse };
  }

  /** What forbade the device to issue the token during the whole moment that it claims. */
  prohibitions(token: Token, device: string): readonly Prohibition[] {
    const { from, to } = token.claimed;
    return [-TOLERANCE, 0, TOLERANCE].flatMap((shift) =>
      this.#throughout({ from: from + shift, to: to + shift }, device, token, false),
    );
  }

  /** Whether an honest TSA made the token, far from any fault. */
  isUndisturbed({ maker, madeAt }: Token): boolean {
    return maker === 'tsa' && !this.#facts.disturbances.some((period) => contains(period, madeAt));
  }

  /** Failed audits of clocks that nothing had disturbed. Each makes a No that blames the TSA for a fault of the product. */
  groundlessFailures(): readonly Fact[] {
    const { events, failureCauses } = this.#facts;
    const longestAudit = 8000 * MS;
    return events.filter(
      ({ kind, at }) =>
        kind === 'failed' &&
        !failureCauses.some((cause) => overlap(cause, { from: at - longestAudit, to: at })),
    );
  }

  /** A unit counts for both hosts of a pair as soon as people have approved it for one. */
  #isUnitOfPartner({ device, unit }: Token, instant: number): boolean {
    const keys = new Map<string, readonly Token['unit']['key'][]>();
    for (const fact of this.#facts.events)
      if (fact.kind === 'units' && fact.at <= instant)
        keys.set(
          fact.device,
          fact.units.map(({ key }) => key),
        );
    const own = keys.get(device) ?? [];
    return [...keys.values()].some(
      (list) => list.includes(unit.key) && list.some((key) => own.includes(key)),
    );
  }

  /** Whether it claims a time for which an audit with a stolen key vouches. The report of that key leaves the honest audits alone. */
  #restsOnTheft({ theft, fault, written, device }: Token): boolean {
    if (theft === null || fault === null || written.from >= fault.to) return false;
    const stolen = { from: fault.from + CERTIFIED_WITHIN, to: written.from };
    const last = this.#facts.events.findLast(
      (fact) => fact.kind === 'certified' && fact.device === device && contains(stolen, fact.at),
    );
    return last?.kind === 'certified' && last.node === (theft.node ?? last.node);
  }

  /** A clock that drifts on after the last proof has a larger error than was proved. */
  #excuseError({ maker, fault, madeAt, written }: Token): Exception | null {
    if (maker === 'pastGate') return 'pastGate';
    // No audit or probe is decided near a leap second.
    if (
      this.#facts.isRepeatedSecond(written.from) &&
      madeAt > written.from &&
      madeAt < written.to + S + this.#limit
    )
      return 'unprovedError';
    if (fault === null) return null;
    const proofs = fault.proofs.filter(({ error }) => Math.abs(error) >= Math.abs(fault.errorAt(madeAt)));
    if (proofs.length === 0) return 'unprovedError';
    if (!proofs.some(({ isRecorded }) => isRecorded)) return 'unrecordedFailure';
    return fault.isUndecided ? 'undecidedDoubt' : null;
  }

  #throughout(period: Period, device: string, token: Token, withLost: boolean): readonly Prohibition[] {
    const events = this.#facts.events.filter((fact) => fact.device === device);
    const instants = [
      period.from,
      period.to,
      ...events.map(({ at }) => at).filter((at) => contains(period, at)),
    ];
    return instants
      .map((instant) =>
        this.#after(
          events.filter(({ at, lostAt = Infinity }) => at <= instant && (withLost || instant < lostAt)),
          instant,
          token,
        ),
      )
      .reduce((common, next) => common.filter((one) => next.includes(one)));
  }

  #after(events: readonly Fact[], instant: number, { unit, written }: Token): readonly Prohibition[] {
    const last = (kind: Fact['kind']): number => events.findLastIndex((fact) => fact.kind === kind);
    const registered =
      events.findLast((fact) => fact.kind === 'units')?.units.filter(({ key }) => key === unit.key) ?? [];
    const certificates = registered.includes(unit) || registered.length === 0 ? [unit] : registered;
    const holds: Record<Prohibition, boolean> = {
      stopped: last('stopped') > last('released') || last('held') > last('holdReleased'),
      awaitsAudit:
        Math.max(last('stopped'), last('released'), last('held'), last('holdReleased')) > last('certified'),
      keyRevoked: last('keyRevoked') >= 0,
      failed: last('failed') > last('certified'),
      noLease:
        this.#hasInterlock && !events.some((fact) => fact.kind === 'certified' && fact.leaseEnd >= instant),
      unregistered: registered.length === 0,
      expired: certificates.every(({ expiresAt }) => written.from >= expiresAt),
    };
    return (Object.keys(holds) as Prohibition[]).filter((name) => holds[name]);
  }
}
