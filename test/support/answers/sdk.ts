/** One run of the SDK on a TSA's host: the production state machine, whose effects are carried out against the nodes of a world. */

import type { SessionPeer } from '../../../src/node/node-api.js';
import type { SynchronousSigner } from '../../../src/pki/signer.js';
import { DisciplinedClock, type ServedTime } from '../../../src/sdk/core/disciplined-clock.js';
import type {
  ClientEffect,
  ClientEvent,
  ClientNotification,
  OwnReading,
} from '../../../src/sdk/core/events.js';
import {
  InterlockClosedError,
  type InterlockStatus,
  type LocalClocks,
  type StoredStop,
} from '../../../src/sdk/core/interlock.js';
import { verifyClaim } from '../../../src/sdk/core/receipts.js';
import { ClientSession } from '../../../src/sdk/core/session.js';
import { TICK_MS } from '../../../src/sdk/ticks.js';
import { durNs } from '../../../src/time/types.js';
import { newLife } from '../simulation/scheduler.js';
import { MS } from '../simulation/units.js';
import { clusterId } from '../verify/genesis-fixture.js';
import { verifier } from './signatures.js';
import { trust, type Cluster, type Node } from './cluster.js';
import type { Timeline } from './timeline.js';
import type { Prng } from '../simulation/prng.js';

/** What outlasts a run of the SDK. */
export interface Installation {
  readonly identity: string;
  readonly key: SynchronousSigner;
  /** One way, to any node. */
  readonly latency: number;
  /** Null if tokens carry distributed time. */
  readonly ownClock: (() => OwnReading) | null;
  storedStop: StoredStop;
}

export type Direction = 'toNode' | 'toTsa';

export class Sdk {
  readonly session: ClientSession;
  readonly life = newLife();
  readonly listeners: ((notice: ClientNotification) => void)[] = [];
  /** Messages wait in the connection until these instants. */
  readonly heldUntil: Record<Direction, number> = { toNode: 0, toTsa: 0 };
  isConnected = false;
  readonly #time: Timeline;
  readonly #cluster: Cluster;
  readonly #nodes: readonly string[];
  readonly #installation: Installation;
  readonly #clock = new DisciplinedClock();
  readonly #links = new Map<number, { readonly node: Node; readonly peer: SessionPeer }>();

  /** @param nodes in the order of preference */
  constructor(
    time: Timeline,
    prng: Prng,
    cluster: Cluster,
    installation: Installation,
    nodes: readonly string[],
  ) {
    this.#time = time;
    this.#cluster = cluster;
    this.#nodes = nodes;
    this.#installation = installation;
    const { key, ownClock, storedStop } = installation;
    const cadence = durNs(BigInt(TICK_MS * MS));
    this.session = new ClientSession(
      {
        cluster: clusterId,
        software: 'simulated',
        nodes,
        auditEvery: null,
        hasOwnClock: ownClock !== null,
        cadence,
      },
      {
        clocks: () => this.#clocks(),
        ownClock: ownClock ?? (() => this.#distributedReading()),
        random: (length) => prng.bytes(length),
        sign: (statement) => key.signNow(statement),
        verify: (receipt, claim) => verifyClaim(receipt, claim, trust, verifier),
      },
      this.#clock,
      storedStop,
    );
    this.#later(0, () => this.#tick(1));
  }

  now(): ServedTime {
    return this.#clock.now(this.#time.mono());
  }

  /** What `assertMayIssue` says. */
  interlock(): InterlockStatus {
    try {
      return { open: true, permission: this.session.assertMayIssue() };
    } catch (error) {
      if (!(error instanceof InterlockClosedError)) throw error;
      return { open: false, code: error.code, reason: error.reason, remedy: error.remedy };
    }
  }

  kill(): void {
    this.life.alive = false;
    for (const link of this.#links.keys()) this.#hangUp(link);
  }

  handle(event: ClientEvent): void {
    for (const effect of this.session.handle(event)) this.#carryOut(effect);
  }

  #clocks(): LocalClocks {
    const mono = this.#time.mono();
    return { before: mono, uptime: mono, after: mono };
  }

  #distributedReading(): OwnReading | null {
    const served = this.now();
    return served.state === 'unsynchronised' ? null : { tai: served.best, timescale: 'tai' };
  }

  #tick(ticks: number): void {
    const isDue = this.session.isDue(ticks, this.#clocks());
    if (isDue) this.handle({ kind: 'tick', ticks });
    this.#later(TICK_MS * MS, () => this.#tick(isDue ? 1 : ticks + 1));
  }

  #carryOut(effect: ClientEffect): void {
    const answer = (event: ClientEvent): void => this.#later(2 * MS, () => this.handle(event));
    switch (effect.kind) {
      case 'dial':
        return this.#dial(effect.link, effect.node);
      case 'hangUp':
        return this.#hangUp(effect.link);
      case 'send':
        return this.#toNode(effect.link, (peer) => peer.receive(effect.message));
      case 'storeStop':
        this.#installation.storedStop = { kind: 'stop', stop: effect.stop };
        return answer({ kind: 'stopStored', order: effect.stop.order });
      case 'clearStop':
        this.#installation.storedStop = { kind: 'none' };
        return;
      case 'storeCertificate':
        return answer({ kind: 'certificateStored', certificate: effect.certificate });
      case 'checkHistory':
        return answer({
          ...effect,
          kind: 'historyChecked',
          wasRecovered: this.#cluster.authority.recoveries().length > 0,
        });
      case 'survey': {
        const roundTrip = durNs(BigInt(2 * this.#installation.latency));
        for (const { id: node, isReady, core } of this.#cluster.nodes.filter(({ id }) =>
          this.#nodes.includes(id),
        ))
          answer(
            isReady
              ? { kind: 'surveyed', node, roundTrip, fit: core.canCertify() }
              : { kind: 'unanswered', node },
          );
        return;
      }
      case 'notify':
        if (effect.notice.kind === 'connection')
          this.isConnected = effect.notice.connection.kind === 'connected';
        for (const listener of this.listeners) listener(effect.notice);
    }
  }

  #dial(link: number, name: string): void {
    const toTsa = (event: ClientEvent): void => this.#later(this.#delay('toTsa'), () => this.handle(event));
    const broken = (): void => toTsa({ kind: 'linkLost', link, failure: null });
    const node = this.#cluster.nodes.find(({ id, isReady }) => id === name && isReady);
    if (node === undefined) return broken();
    const { identity, key } = this.#installation;
    const peer = node.core.openSession(
      { identity, spki: key.spki, address: 'simulated' },
      (message) => {
        toTsa({ kind: 'received', link, message });
        return true;
      },
      (refusal) =>
        toTsa({
          kind: 'linkLost',
          link,
          failure: refusal && { code: refusal.reason, message: refusal.detail, retryable: true },
        }),
    );
    node.life.atDeath.push(broken);
    this.#links.set(link, { node, peer });
  }

  #hangUp(link: number): void {
    this.#toNode(link, (peer) => peer.closed());
    this.#links.delete(link);
  }

  #toNode(link: number, deliver: (peer: SessionPeer) => void): void {
    const open = this.#links.get(link);
    if (open !== undefined)
      this.#time.scheduler.inLife(open.node.life, this.#delay('toNode'), () => deliver(open.peer));
  }

  #delay(direction: Direction): number {
    return Math.max(this.#installation.latency, this.heldUntil[direction] - this.#time.now);
  }

  #later(delay: number, task: () => void): void {
    this.#time.scheduler.inLife(this.life, delay, task);
  }
}
