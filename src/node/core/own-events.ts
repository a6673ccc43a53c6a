/**
 * Handles the state machine's events about this node itself: its start, its audits, and the orders that release its clock. Events from
 * entries that were already in the log at start are not handled again, because the node handled them before its restart.
 */

import type { StateMachine, StateMachineEvent } from '#state-machine/api.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Entry } from '#raft/types.js';
import { durNs, NS_PER_MS } from '#base/time/types.js';
import { SHUTTING_DOWN } from './health/condition.js';
import type { NodeContext, Components } from './components.js';

const ANNOUNCE_AGAIN = durNs(100n * NS_PER_MS);

export class OwnEvents {
  readonly #node: NodeContext;
  /** Audits of this node by outcome, since the process started. */
  readonly outcomes = { certified: 0, failed: 0, inconclusive: 0, voided: 0 };
  /** Where this node's log ended when the process started; null before it takes part. */
  #logAtStart: number | null = null;
  /** Whether the start of this process has been recorded. */
  #isAnnounced = false;

  constructor(node: NodeContext) {
    this.#node = node;
  }

  /** Entries that a snapshot covers are never applied here, so clock releases among them are taken from the state. */
  restored(stateMachine: StateMachine): void {
    const { env, options } = this.#node;
    const releases = stateMachine
      .clockReleases(options.node)
      .map(({ what, leaf }) => ({ what, number: leaf }))
      .sort((a, b) => a.number - b.number);
    if (this.#logAtStart === null) env.releasesOnRecord(releases);
    else for (const { what, number } of releases) env.releaseClock(what, number);
  }

  /** Called when this node begins to take part in consensus. */
  joined(components: Components): void {
    this.#logAtStart ??= components.raft.status().lastIndex;
    this.#announce(components);
  }

  applied(event: StateMachineEvent, { index }: Entry): void {
    const { env, options, measured, components } = this.#node;
    const isNew = this.#logAtStart !== null && index > this.#logAtStart;
    if (event.kind === 'clockReleased' && event.node === options.node) {
      const { what, leaf: number } = event;
      // A release from before this start may be older than the clock's current latch, which a clock without stored state cannot tell.
      if (isNew) env.releaseClock(what, number);
      else env.releasesOnRecord([{ what, number }]);
    }
    if (!('audit' in event) || event.audit.node !== options.node) return;
    const { outcome, facts } = event.audit;
    if (outcome === null) return;
    if (isNew) this.outcomes[outcome.kind] += 1;
    measured.ended(facts);
    if (outcome.kind === 'certified') components().publication.wanted();
  }

  /** Puts this start on record; a node that waits for its order to join goes on trying until it is a member. */
  #announce(components: Components): void {
    const { env, options, condition } = this.#node;
    if (this.#isAnnounced || condition.unable === SHUTTING_DOWN || components !== this.#node.components())
      return;
    components.nodeCommands.nodeStarted(
      options.version,
      SUPPORTED_VERSION,
      options.lastEnd ?? null,
      ({ status }) => {
        if (status !== 'unknown') this.#isAnnounced = true;
        else env.timers.after(ANNOUNCE_AGAIN, () => this.#announce(components));
      },
    );
  }
}
