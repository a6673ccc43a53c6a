/**
 * The lives of a node's parts. Each begins with what the disk has. When a snapshot is installed or a damaged log has been repaired, one
 * ends and the next begins; the last one ends with the process.
 */

import { decodeKept } from '../audit/kept-snapshot.js';
import type { LedgerOrigin } from '../audit/storage.js';
import { durNs, NS_PER_MS } from '../time/types.js';
import { INSTALLING, SHUTTING_DOWN, SUSPECT } from './health/condition.js';
import type { SuspectLog } from './environment.js';
import type { LogRepairDeps } from './catch-up/log-repair.js';
import type { OwnEvents } from './own-events.js';
import { baseOf, Parts, type Beginning, type Foundation, type Reactions } from './components.js';
import type { Sessions } from './sessions/sessions.js';
import type { SettledStorage } from './settled-storage.js';
import type { ProvenSnapshot } from './catch-up/snapshot-pull.js';
import type { Upkeep } from './tick.js';

/** Clock words, cosigner repetitions, images, issuance: what must go on even when nothing arrives. */
const TICK = durNs(100n * NS_PER_MS);

/** What goes on from one life to the next, beside the foundation. */
export interface Company {
  readonly sessions: Sessions;
  readonly upkeep: Upkeep;
  readonly own: OwnEvents;
  readonly grown: Reactions['grown'];
}

export class Lives {
  readonly #node: Foundation;
  readonly #storage: SettledStorage;
  readonly #company: Company;
  readonly #mustEnd: (error: Error) => void;
  #parts: Parts | null = null;
  /** From the reading of the disk until this node takes part again. */
  #isBeginning = false;
  /** Asked to stop in that time. */
  #stopLater: (() => void) | null = null;
  #hasFailed = false;
  #suspect: SuspectLog | null;
  #cancelTick: () => void = () => undefined;

  /** @param mustEnd told once of the error after which the process must end */
  constructor(
    node: Foundation,
    storage: SettledStorage,
    company: Company,
    suspect: SuspectLog | null,
    mustEnd: (error: Error) => void,
  ) {
    this.#node = node;
    this.#storage = storage;
    this.#company = company;
    this.#suspect = suspect;
    this.#mustEnd = mustEnd;
    if (suspect !== null) node.condition.unable = SUSPECT;
  }

  /** Null before the first life. */
  get parts(): Parts | null {
    return this.#parts;
  }

  /** Somebody can commit what this node proposes, as far as it knows. */
  get hasLeader(): boolean {
    return !this.#isBeginning && this.#parts !== null && this.#parts.raft.status().leader !== null;
  }

  /** Loads the ledger's image, then consensus; `ready` runs when this node takes part. */
  begin(ready: () => void): void {
    const { ledger } = this.#storage;
    this.#isBeginning = true;
    ledger.loadOrigin((noOrigin, origin = null) => {
      ledger.loadKept((noKept, kept = null) => {
        ledger.loadImage((noImage, image = null) => {
          const error = noImage ?? noOrigin ?? noKept;
          const repair = this.#repair(origin);
          if (error !== null) this.fail(error);
          else this.#live({ image, origin, kept: kept === null ? null : decodeKept(kept), repair }, ready);
        });
      });
    });
  }

  /** Hands leadership over, ends sessions, writes the last image. */
  stop(done: () => void): void {
    if (this.#isStopping) return;
    if (this.#isBeginning) {
      this.#stopLater = done;
      return;
    }
    this.#node.condition.unable = SHUTTING_DOWN;
    this.#company.sessions.endAll(SHUTTING_DOWN);
    const { raft, replica, proposals, testimony, members } = this.#node.parts();
    const end = (): void => {
      this.#halt();
      proposals.stop();
      replica.close((error) => {
        if (error === null) done();
        else this.fail(error);
      });
    };
    if (this.#suspect === null && !members.isRemoved)
      testimony.nodeStopping(() => raft.transferLeadership(null, end));
    else end();
  }

  /**
   * An error after which the process must end, whoever found it. Until it has, this node writes and acknowledges nothing more, and
   * a stop that was under way does not come to its end: it would pass for a clean one.
   */
  fail(error: Error): void {
    if (this.#hasFailed) return;
    this.#hasFailed = true;
    this.#storage.shut();
    this.#mustEnd(error);
    if (this.#parts !== null) this.#halt();
  }

  get #isStopping(): boolean {
    return this.#node.condition.unable === SHUTTING_DOWN;
  }

  #halt(): void {
    this.#cancelTick();
    this.#node.parts().halt();
  }

  #live(beginning: Beginning, ready: () => void): void {
    const { sessions, own, grown } = this.#company;
    const parts = new Parts(this.#node, beginning, {
      event: (event, entry) => {
        own.applied(event, entry);
        sessions.applied(event);
      },
      grown,
      install: (snapshot) => this.#install(snapshot),
    });
    this.#parts = parts;
    own.restored(parts.authority);
    const { authority, ledger, raft, publication, members } = parts;
    const suspect = this.#suspect;
    // Up for inspection: it says what is wrong, and neither votes, nor stands, nor acknowledges, nor signs.
    if (suspect !== null) publication.stop();
    publication.start(ledger.size - authority.uncovered(), () => {
      if (suspect !== null) {
        this.#inspect(parts, suspect);
        this.#goOn(ready);
        return;
      }
      raft.start(() => {
        own.joined(parts);
        members.start();
        this.#goOn(ready);
      });
    });
  }

  #inspect({ catchUp, members }: Parts, { message }: SuspectLog): void {
    const { env, condition } = this.#node;
    env.transport.onMessage((from, kind, bytes) => {
      if (kind === 'snapshot') catchUp.receive(from, bytes);
    });
    env.transport.onPeerLost((peer) => catchUp.lost(peer));
    members.introduce();
    condition.note(SUSPECT.reason, message);
  }

  #goOn(ready: () => void): void {
    this.#node.parts().catchUp.start();
    this.#tick();
    ready();
    this.#isBeginning = false;
    const stop = this.#stopLater;
    if (stop !== null) this.stop(stop);
  }

  #tick(): void {
    // Armed first: something below may end this node or restart its parts, and that cancels the timer.
    this.#cancelTick = this.#node.env.timers.after(TICK, () => this.#tick());
    this.#company.upkeep.look();
    this.#node.parts().advance();
  }

  /**
   * A snapshot takes the place of what this node had applied. A crash before its write is durable leaves the node as it
   * was; after it, the next start begins the log behind it (`installed` of src/raft/driver-api.ts).
   */
  #install(snapshot: ProvenSnapshot): void {
    if (this.#isStopping) return;
    const { catchUp, proposals, replica } = this.#node.parts();
    this.#isBeginning = true;
    this.#halt();
    // Before their proposals are answered: each would be told that there is no quorum, and make room for one that waits.
    this.#company.sessions.endAll(INSTALLING);
    proposals.stop();
    const orFail =
      (next: () => void) =>
      (error: Error | null): void => {
        if (error === null) next();
        else this.fail(error);
      };
    // What the ledger holds is not fetched again: all of it is durable before the snapshot is there.
    this.#storage.whenSettled(() =>
      replica.close(
        orFail(() =>
          catchUp.write(
            snapshot,
            orFail(() => this.begin(() => undefined)),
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

  /** The log is whole again: the node begins a new life, in which it takes part. */
  #repaired(): void {
    if (this.#isStopping) return;
    const { condition, env, parts } = this.#node;
    this.#suspect = null;
    condition.unable = null;
    condition.clear(SUSPECT.reason);
    env.notifier.notify({
      severity: 'info',
      code: 'LOG_REPAIRED',
      message: 'the damaged part of the log was fetched again; this node takes part again',
    });
    this.#isBeginning = true;
    this.#halt();
    parts().proposals.stop();
    this.#storage.whenSettled(() => this.begin(() => undefined));
  }
}
