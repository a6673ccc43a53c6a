/**
 * Starts, replaces and stops a node's components. Each set of components (./components.ts) starts from what is on disk. A new set replaces
 * the old one when a snapshot of the replicated state is installed or a damaged Raft log has been repaired. The last set ends with the
 * process.
 */

import { decodeKeptSnapshot } from '#audit/kept-snapshot.js';
import type { LedgerOrigin } from '#audit/storage.js';
import type { StateMachine } from '#state-machine/api.js';
import { restoreStateMachine } from '#state-machine/state-machine.js';
import { INSTALLING, SHUTTING_DOWN, SUSPECT } from './health/condition.js';
import { TICK, type SuspectLog } from './environment.js';
import type { LogRepairDeps } from './catch-up/log-repair.js';
import type { OwnEvents } from './own-events.js';
import {
  baseOf,
  Components,
  type LoadedState,
  type NodeContext,
  type ComponentCallbacks,
} from './components.js';
import { loadReplayedSnapshot } from './replay.js';
import type { Sessions } from './sessions/sessions.js';
import type { TrackedStorage } from './tracked-storage.js';
import type { ProvenSnapshot } from './catch-up/snapshot-pull.js';
import type { PeriodicTasks } from './tick.js';

/** The components that all incarnations share, in addition to the `NodeContext`. */
export interface SharedComponents {
  readonly sessions: Sessions;
  readonly periodicTasks: PeriodicTasks;
  readonly own: OwnEvents;
  readonly grown: ComponentCallbacks['grown'];
}

export class Lifecycle {
  readonly #node: NodeContext;
  readonly #storage: TrackedStorage;
  readonly #shared: SharedComponents;
  readonly #onFatal: (error: Error) => void;
  #components: Components | null = null;
  /** True from the start of loading until this node takes part again. */
  #isStarting = false;
  /** The callback of a stop that was requested while the node was starting. */
  #stopLater: (() => void) | null = null;
  #hasFailed = false;
  #suspect: SuspectLog | null;
  #cancelTick: () => void = () => undefined;

  /** @param onFatal called once, with the error after which the process must end */
  constructor(
    node: NodeContext,
    storage: TrackedStorage,
    shared: SharedComponents,
    suspect: SuspectLog | null,
    onFatal: (error: Error) => void,
  ) {
    this.#node = node;
    this.#storage = storage;
    this.#shared = shared;
    this.#suspect = suspect;
    this.#onFatal = onFatal;
    if (suspect !== null) node.condition.unable = SUSPECT;
  }

  /** Null before the first start. */
  get components(): Components | null {
    return this.#components;
  }

  /** Whether this node knows a leader that can commit its proposals. */
  get hasLeader(): boolean {
    return !this.#isStarting && this.#components !== null && this.#components.raft.status().leader !== null;
  }

  /** Loads the ledger snapshot and starts consensus; `ready` runs when this node takes part. */
  start(ready: () => void): void {
    const { ledger } = this.#storage;
    const { genesis, statements } = this.#node.options;
    const restore = (state: Uint8Array): StateMachine =>
      restoreStateMachine(state, genesis, { verifier: this.#node.env.verifier, statements });
    this.#isStarting = true;
    ledger.loadOrigin((noOrigin, origin = null) => {
      ledger.loadKept((noKept, kept = null) => {
        loadReplayedSnapshot(this.#storage, restore, (noSnapshot, snapshot = null) => {
          const error = noSnapshot ?? noOrigin ?? noKept;
          const repair = this.#repair(origin);
          if (error !== null) this.fail(error);
          else
            this.#startComponents(
              { snapshot, origin, kept: kept === null ? null : decodeKeptSnapshot(kept), repair },
              ready,
            );
        });
      });
    });
  }

  /** Hands leadership over, ends all sessions, and writes a last ledger snapshot. */
  stop(done: () => void): void {
    if (this.isStopping) return;
    if (this.#isStarting) {
      this.#stopLater = done;
      return;
    }
    this.#node.condition.unable = SHUTTING_DOWN;
    this.#shared.sessions.endAll(SHUTTING_DOWN);
    const { raft, replica, proposals, nodeCommands, members } = this.#node.components();
    const end = (): void => {
      this.#halt();
      proposals.stop();
      replica.close((error) => {
        if (error === null) done();
        else this.fail(error);
      });
    };
    if (this.#suspect === null && !members.isRemoved)
      nodeCommands.nodeStopping(() => raft.transferLeadership(null, end));
    else end();
  }

  /**
   * Handles a fatal error, wherever it was found. Until the process ends, this node writes and acknowledges nothing more. A stop that was
   * under way never completes, because it would look like a clean one.
   */
  fail(error: Error): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#storage.shut();
    this.#onFatal(error);
    if (this.#components !== null) this.#halt();
  }

  get isStopping(): boolean {
    return this.#node.condition.unable === SHUTTING_DOWN;
  }

  #halt(): void {
    this.#cancelTick();
    this.#node.components().halt();
  }

  #startComponents(loaded: LoadedState, ready: () => void): void {
    const { sessions, own, grown } = this.#shared;
    const components = new Components(this.#node, loaded, {
      event: (event, entry) => {
        own.applied(event, entry);
        sessions.applied(event);
      },
      grown,
      install: (snapshot) => this.#install(snapshot),
    });
    this.#components = components;
    own.restored(components.stateMachine);
    const { stateMachine, ledger, raft, publication, members } = components;
    const suspect = this.#suspect;
    // A node with a damaged log runs only for inspection: it reports the damage, and does not vote, campaign, acknowledge or sign.
    if (suspect !== null) publication.stop();
    publication.start(ledger.size - stateMachine.uncovered(), () => {
      if (suspect !== null) {
        this.#inspect(components, suspect);
        this.#finishStart(ready);
        return;
      }
      raft.start(() => {
        own.joined(components);
        members.start();
        this.#finishStart(ready);
      });
    });
  }

  #inspect({ catchUp, members }: Components, { message }: SuspectLog): void {
    const { env, condition } = this.#node;
    env.transport.onMessage((from, kind, bytes) => {
      if (kind === 'snapshot') catchUp.receive(from, bytes);
    });
    env.transport.onPeerLost((peer) => catchUp.lost(peer));
    members.introduce();
    condition.note(SUSPECT.reason, message);
  }

  #finishStart(ready: () => void): void {
    this.#node.components().catchUp.start();
    this.#tick();
    ready();
    this.#isStarting = false;
    const stop = this.#stopLater;
    if (stop !== null) this.stop(stop);
  }

  #tick(): void {
    // Arm the timer first: the calls below may stop this node or restart its components, which cancels the timer.
    this.#cancelTick = this.#node.env.timers.after(TICK, () => this.#tick());
    this.#shared.periodicTasks.run();
    this.#node.components().advance();
  }

  /**
   * Replaces the applied state by a snapshot. A crash before the write is durable leaves the node as it was; after that, the next start
   * begins the log after the snapshot (`installed` in src/raft/driver-api.ts).
   */
  #install(snapshot: ProvenSnapshot): void {
    if (this.isStopping) return;
    const { catchUp, proposals, replica } = this.#node.components();
    this.#isStarting = true;
    this.#halt();
    // End the sessions before their proposals fail: each would be told that there is no quorum, and admit a waiting client.
    this.#shared.sessions.endAll(INSTALLING);
    proposals.stop();
    const orFail =
      (next: () => void) =>
      (error: Error | null): void => {
        if (error === null) next();
        else this.fail(error);
      };
    // The ledger's records are not fetched again, so they must all be durable before the snapshot is written.
    this.#storage.whenIdle(() =>
      replica.close(
        orFail(() =>
          catchUp.write(
            snapshot,
            orFail(() => this.start(() => undefined)),
          ),
        ),
      ),
    );
  }

  #repair(origin: LedgerOrigin | null): LogRepairDeps | null {
    const repair = this.#suspect?.repair ?? null;
    if (repair === null) return null;
    return {
      until: repair.until,
      store: this.#storage.log,
      installed: origin === null ? null : baseOf(origin),
      repaired: () =>
        repair.finish((error) => {
          if (error === null) this.#repaired();
          else this.fail(error);
        }),
      fatal: (error) => this.fail(error),
    };
  }

  /** Restarts the components after the log has been repaired, so that the node takes part again. */
  #repaired(): void {
    if (this.isStopping) return;
    const { condition, env, components } = this.#node;
    this.#suspect = null;
    condition.unable = null;
    condition.clear(SUSPECT.reason);
    env.logger.notify({
      severity: 'info',
      code: 'LOG_REPAIRED',
      message: 'the damaged part of the log was fetched again; this node takes part again',
    });
    this.#isStarting = true;
    this.#halt();
    components().proposals.stop();
    this.#storage.whenIdle(() => this.start(() => undefined));
  }
}
