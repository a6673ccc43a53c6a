/** Computes when a simulated device was forbidden to issue, from the orders, leases and registrations of the simulation. */

import { contains, type Fact, type Period, type Token } from './facts.js';

/** Each reason of a No asserts one of these. */
export type Prohibition =
  | 'stopped'
  | 'awaitsAudit'
  | 'keyRevoked'
  | 'failed'
  | 'noLease'
  | 'unregistered'
  | 'expired';

type Signature = Pick<Token, 'unit' | 'written'>;

export class Prohibitions {
  readonly #events: readonly Fact[];
  readonly #hasInterlock: boolean;

  constructor(events: readonly Fact[], hasInterlock: boolean) {
    this.#events = events;
    this.#hasInterlock = hasInterlock;
  }

  /** @param withLost whether events count that a recovery has lost */
  throughout(period: Period, device: string, token: Signature, withLost = false): readonly Prohibition[] {
    return this.#during(period, device, token, withLost).reduce((common, next) =>
      common.filter((one) => next.includes(one)),
    );
  }

  atSomeTime(period: Period, device: string, token: Signature): readonly Prohibition[] {
    return this.#during(period, device, token, false).flat();
  }

  /** A unit counts for both hosts of a pair as soon as people have approved it for one. */
  isUnitOfPartner(device: string, { unit }: Signature, instant: number): boolean {
    const keys = this.#keysAt(instant);
    const own = keys.get(device) ?? [];
    return [...keys.values()].some(
      (list) => list.includes(unit.key) && list.some((key) => own.includes(key)),
    );
  }

  /** The devices for which the key of this unit is registered. */
  holdersOf({ key }: Signature['unit'], instant: number): readonly string[] {
    return [...this.#keysAt(instant)].filter(([, keys]) => keys.includes(key)).map(([device]) => device);
  }

  /** Whether no key is registered for both. */
  areApart(a: string, b: string, instant: number): boolean {
    const keys = this.#keysAt(instant);
    return !(keys.get(a) ?? []).some((key) => keys.get(b)?.includes(key));
  }

  #keysAt(instant: number): ReadonlyMap<string, readonly Token['unit']['key'][]> {
    return new Map(
      this.#events.flatMap((fact) =>
        fact.kind === 'units' && fact.at <= instant && instant < (fact.lostAt ?? Infinity)
          ? [[fact.device, fact.units.map(({ key }) => key)] as const]
          : [],
      ),
    );
  }

  #during(period: Period, device: string, token: Signature, withLost: boolean): (readonly Prohibition[])[] {
    const events = this.#events.filter((fact) => fact.device === device);
    const changes = events
      .flatMap((fact) => (fact.kind === 'certified' ? [fact.at, fact.leaseEnd + 1] : [fact.at]))
      .filter((at) => contains(period, at));
    return [period.from, period.to, ...changes].map((instant) =>
      this.#after(
        events.filter(({ at, lostAt = Infinity }) => at <= instant && (withLost || instant < lostAt)),
        instant,
        token,
      ),
    );
  }

  #after(events: readonly Fact[], instant: number, { unit, written }: Signature): readonly Prohibition[] {
    const last = (kind: Fact['kind']): number => events.findLastIndex((fact) => fact.kind === kind);
    const registered =
      events.findLast((fact) => fact.kind === 'units')?.units.filter(({ key }) => key === unit.key) ?? [];
    const certificates = registered.includes(unit) || registered.length === 0 ? [unit] : registered;
    const holds: Record<Prohibition, boolean> = {
      stopped: last('stopped') > last('released') || last('held') > last('holdReleased'),
      awaitsAudit:
        Math.max(...(['stopped', 'released', 'held', 'holdReleased', 'keySuspended'] as const).map(last)) >
        last('certified'),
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
