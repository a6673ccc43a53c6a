/**
 * Checks the service interruptions in the log. One order for an interruption stops and later releases many devices, whose own records are
 * therefore unsigned. Such a stop is valid only while the interruption is in force, and such a release only when the interruption ends.
 */

import type { LeafIndex } from '#audit/types.js';
import type { CborMap } from '#base/cbor.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';

interface OrderedInterruption {
  readonly of: unknown;
  readonly name: unknown;
  readonly from: bigint;
  readonly until: bigint | null;
  readonly stands: 'planned' | 'inForce' | 'ended';
  /** The entry of the log that ended it. */
  readonly endedBy?: unknown;
}

/** The result for a record that follows from an interruption and has no order of its own. */
interface CheckResult {
  readonly fault: string | null;
}

const derivedRecordTypes: ReadonlySet<string> = new Set(['stopOrder', 'stopRelease']);

export class InterruptionsInLog {
  private readonly ordered = new Map<number, OrderedInterruption>();
  private readonly subscribers = new Map<unknown, unknown>();
  /** Devices that an interruption stopped, and that no person has stopped or released since. */
  private readonly stopped = new Set<unknown>();
  /** The interruption that the last `serviceResumed` order cancelled or ended. */
  private resumed: unknown = null;

  /** @returns null if the record needs a signed order of its own, or is unrelated to interruptions */
  follow(leaf: LeafIndex, type: string, record: CborMap): CheckResult | null {
    if (type === 'registration')
      this.subscribers.set(commonOf(record).raw('device'), fieldsOf(type, record).raw('subscriber'));
    if (type === 'serviceResumed') this.resumed = fieldsOf(type, record).raw('service');
    if (type === 'serviceSuspended' || type === 'serviceTerminated') this.#order(leaf, record);
    if (type === 'interruption') return { fault: this.#change(record) };
    if (!derivedRecordTypes.has(type)) return null;
    if (fieldsOf('stopOrder', record).has('service')) return { fault: this.#judge(type, record) };
    // A record that only backdates a stop does not change the device's state.
    if (!fieldsOf('stopOrder', record).has('extends')) this.stopped.delete(commonOf(record).raw('device'));
    return null;
  }

  #order(leaf: LeafIndex, record: CborMap): void {
    const { scope, from, until, time } = fieldsOf('serviceSuspended', record);
    this.ordered.set(leaf, {
      of: scope?.of,
      name: scope?.raw('name'),
      from: from ?? time ?? 0n,
      until: until ?? null,
      stands: 'planned',
    });
  }

  #change(record: CborMap): string | null {
    const fields = fieldsOf('interruption', record);
    const service = fields.raw('service');
    const change = fields.change === 'began' ? 'began' : 'ended';
    const time = fields.time ?? 0n;
    const ordered = this.ordered.get(Number(service));
    if (ordered === undefined) return 'an interruption of the service that nobody ordered';
    const { stands, from, until } = ordered;
    const isDue =
      change === 'began'
        ? stands === 'planned' && from <= time
        : stands === 'inForce' && (this.resumed === service || (until !== null && until <= time));
    this.ordered.set(
      Number(service),
      change === 'began'
        ? { ...ordered, stands: 'inForce' }
        : { ...ordered, stands: 'ended', endedBy: commonOf(record).raw('index') },
    );
    return isDue ? null : `the interruption ${Number(service)} ${change} at another time than was ordered`;
  }

  #judge(type: string, record: CborMap): string | null {
    const service = fieldsOf('stopOrder', record).raw('service');
    const device = commonOf(record).raw('device');
    const ordered = this.ordered.get(Number(service));
    const isRelease = type === 'stopRelease';
    const isDue = isRelease
      ? ordered?.endedBy === commonOf(record).raw('index') && this.stopped.has(device)
      : ordered?.stands === 'inForce';
    if (isRelease) this.stopped.delete(device);
    else this.stopped.add(device);
    return ordered !== undefined && isDue && this.#concerns(ordered, device)
      ? null
      : `the ${type} rests on an interruption of the service that does not concern its device then`;
  }

  #concerns({ of, name }: OrderedInterruption, device: unknown): boolean {
    if (of === 'subscriber') return this.subscribers.get(device) === name;
    return of === 'all' || (of === 'device' && name === device);
  }
}
