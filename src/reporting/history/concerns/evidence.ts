/** Reads the concerns (./concern.ts) that make evidence unreliable from the log: stolen keys, and the doubts that src/evidence/doubts derives. */

import { hexOf } from '#base/bytes.js';
import { taiNs } from '#base/time/types.js';
import { causeCodeOf } from '#state-machine/concerns/titles.js';
import { hasFeature } from '#evidence/features.js';
import { listedDoubts } from '#evidence/doubts/proposals.js';
import { endOfPeriod, isWithdrawn, type Doubt } from '#evidence/doubts/doubt.js';
import { DoubtsInLog } from '#evidence/doubts/doubts-in-log.js';
import { beginConcern, type ConcernReader, type LogRecord, type TrackedConcern } from './concern.js';
import { recordAs, strictFieldsOf } from '#state-machine/records/index.js';

/**
 * `recorded`: the doubts that the state machine holds. They follow from the records alone, so a report that uses them can be derived again.
 * `all`: also those from before version 7 that nobody has entered yet. Some of these follow from detached bodies.
 */
export type DoubtScope = 'recorded' | 'all';

export class Doubts implements ConcernReader {
  readonly log = new DoubtsInLog();
  readonly #scope: DoubtScope;
  /** The record that gave each doubt its present form. A doubt is replaced whenever it changes. */
  readonly #revised = new WeakMap<Doubt, number>();
  /** A witness certifies nothing, so a doubt about its clock concerns no subscriber. */
  readonly #witnesses = new Set<unknown>();

  constructor(scope: DoubtScope) {
    this.#scope = scope;
  }

  add({ leaf, map }: LogRecord): void {
    for (const member of recordAs('genesis', map)?.members ?? [])
      if (member?.kind === 'witness') this.#witnesses.add(member.id);
    for (const member of recordAs('membershipChanged', map)?.members ?? [])
      if (member?.kind === 'witness') this.#witnesses.add(member.node);
    const before = this.log.recorded;
    this.log.inspect(leaf, map);
    const after = this.log.recorded;
    if (after === before) return;
    for (const doubt of [...(after?.doubts ?? []), ...(after?.proposed ?? [])])
      if (!this.#revised.has(doubt)) this.#revised.set(doubt, leaf);
  }

  get list(): readonly Doubt[] {
    const { recorded, version } = this.log;
    return this.#scope === 'all' ? this.log.doubts() : listedDoubts(recorded ?? { doubts: [] }, version);
  }

  #revisionOf(doubt: Doubt): number {
    const proposal = doubt.proposed && this.log.recorded?.proposed?.find(({ id }) => id === doubt.id);
    return this.#revised.get(proposal ?? doubt) ?? doubt.id;
  }

  /** Returns one concern for each device that a doubt names, so that no subscriber learns of another's devices. */
  all(): readonly TrackedConcern[] {
    return this.list
      .filter(({ node }) => !this.#witnesses.has(node))
      .flatMap((doubt) => {
        const { id, since, reported, devices } = doubt;
        const cause = causeCodeOf(doubt);
        const until = hasFeature(this.log.version, 'lastingDoubts') ? endOfPeriod(doubt) : doubt.until;
        const node = doubt.node ?? '';
        const withdrawn = isWithdrawn(doubt);
        const revised = this.#revisionOf(doubt);
        const said = { number: id, cause, node, since, until, open: !withdrawn, withdrawn, revised };
        return (devices.length === 0 ? [''] : devices).map((device) =>
          beginConcern({ leaf: id, time: reported }, { ...said, device }),
        );
      });
  }
}

/** The report of a stolen key. It stands even if its doubt is withdrawn, because the key stays refused. */
export class StolenKeys implements ConcernReader {
  readonly #doubts: Doubts;
  /** Stolen keys that devices and nodes were using. Only a doubt says which unit had a key, or which node had it earlier. */
  readonly #refused: { readonly key: string; readonly concern: TrackedConcern }[] = [];
  /** By the leaf of the report. */
  readonly #reasons = new Map<number, string>();

  constructor(doubts: Doubts) {
    this.#doubts = doubts;
  }

  add(record: LogRecord): void {
    const { type, leaf, time, map } = record;
    if (type === 'rootDistrusted') {
      const { key, reason } = strictFieldsOf(type, map, leaf);
      this.#reasons.set(leaf, reason);
      this.#refused.push({
        key: hexOf(key),
        concern: beginConcern(record, { cause: 'rootKey', since: null }),
      });
      return;
    }
    const fields = strictFieldsOf('keyCompromised', map, leaf);
    const credential = type === 'credential' ? strictFieldsOf(type, map, leaf) : null;
    if (credential !== null && credential.change !== 'compromised') return;
    const key = hexOf(fields.spki);
    const since = fields.since === undefined ? null : taiNs(fields.since);
    const first = { leaf: credential?.extends ?? leaf, time };
    const refuse = (whose: Partial<TrackedConcern>): void =>
      void this.#refused.push({ key, concern: beginConcern(first, { since, ...whose }) });
    this.#reasons.set(leaf, fields.reason);
    if (credential !== null) {
      refuse({ cause: 'deviceKey', device: credential.device });
      return;
    }
    // Before version 7 only this second record says since when the key of a device was stolen.
    for (const known of this.#refused) if (known.key === key) known.concern.since ??= since;
    if (fields.issuing === true) refuse({ cause: 'nodeKey', node: fields.holder ?? '' });
  }

  all(): readonly TrackedConcern[] {
    const ofDoubts = this.#doubts.all().filter(({ cause }) => cause.endsWith('Key'));
    const byReport = new Map(
      [...this.#refused.map(({ concern }) => concern), ...ofDoubts].map((concern) => [
        `${concern.leaf} ${concern.cause} ${concern.device}`,
        concern,
      ]),
    );
    return Array.from(byReport.values(), (concern) => ({
      ...concern,
      number: 0,
      reason: this.#reasons.get(concern.leaf) ?? '',
      until: concern.reported,
      open: false,
      withdrawn: false,
    }));
  }
}
