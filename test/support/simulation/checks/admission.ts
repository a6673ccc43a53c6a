/**
 * Decides which simulated nodes may talk to each other. It applies the production rule of the peers listener (src/rpc/peers/admission.ts)
 * to the lists of members that the nodes have given to the network. As in production, a node keeps dialling a silent peer, and presents the
 * membership changes that it knows. From these attempts the dialling node learns if the peer refuses it.
 */
import type { PeerNetwork } from '#platform/wire/peers/peer-network.js';
import { PeerAdmission } from '#rpc/peers/admission.js';
import { memberNamed } from '../genesis.js';
import type { Life, Scheduler } from '../scheduler.js';
import { MS } from '../units.js';

const DIAL_EVERY = 150 * MS;

type Caller = Pick<PeerNetwork, 'setDirectory' | 'onRefused' | 'onHistory' | 'incarnationOf'>;

/** One process as its peers know it. */
interface Endpoint {
  readonly life: Life;
  readonly name: string;
  readonly tlsKey: Uint8Array;
  readonly incarnation: Uint8Array;
  readonly admission: PeerAdmission;
  refused: (peer: string, reason: string) => void;
  /** What each peer named when it connected. */
  readonly shown: Map<string, Uint8Array>;
}

export class Admission {
  readonly #scheduler: Scheduler;
  readonly #configured: readonly string[];
  readonly #isCut: (from: string, to: string) => boolean;
  readonly #endpoints = new Map<string, Endpoint>();

  constructor(
    scheduler: Scheduler,
    configured: readonly string[],
    isCut: (from: string, to: string) => boolean,
  ) {
    this.#scheduler = scheduler;
    this.#configured = configured;
    this.#isCut = isCut;
  }

  attach(node: string, life: Life, incarnation: Uint8Array): Caller {
    const admission = new PeerAdmission(this.#configured.filter((name) => name !== node));
    const endpoint: Endpoint = {
      life,
      name: node,
      tlsKey: memberNamed(node).tlsKey as Uint8Array,
      incarnation,
      admission,
      refused: () => undefined,
      shown: new Map(),
    };
    this.#endpoints.set(node, endpoint);
    this.#dial(endpoint);
    return {
      setDirectory: (directory) => admission.setDirectory(directory),
      onRefused: (handler) => {
        endpoint.refused = handler;
      },
      onHistory: (handler) => admission.onHistory(handler),
      incarnationOf: (peer) => endpoint.shown.get(peer) ?? null,
    };
  }

  /** The receiver dials: it must know the sender, and the sender must admit it. */
  mayTalk(from: string, to: string): boolean {
    const sender = this.#endpoints.get(from);
    const receiver = this.#endpoints.get(to);
    return (
      sender !== undefined &&
      receiver?.admission.known.has(from) === true &&
      receiver.admission.isExpected(from, sender.incarnation) &&
      sender.admission.refusal(receiver) === null
    );
  }

  #dial(endpoint: Endpoint): void {
    this.#scheduler.inLife(endpoint.life, DIAL_EVERY, () => {
      for (const peer of this.#endpoints.values()) {
        const isUp = peer.life.alive && peer.life.pausedUntil <= this.#scheduler.now;
        const isWanted = endpoint.admission.known.has(peer.name) && !this.#isCut(endpoint.name, peer.name);
        if (endpoint.life.alive && isUp && isWanted) this.#reach(endpoint, peer);
      }
      this.#dial(endpoint);
    });
  }

  #reach(endpoint: Endpoint, peer: Endpoint): void {
    const refusal = peer.admission.admit({ ...endpoint, history: endpoint.admission.history });
    if (refusal !== null) {
      endpoint.admission.learn(peer.name, peer.admission.history);
      if (endpoint.life.alive) endpoint.refused(peer.name, refusal);
      return;
    }
    peer.shown.set(endpoint.name, endpoint.incarnation);
    if (!endpoint.admission.isExpected(peer.name, peer.incarnation))
      endpoint.refused(peer.name, 'DIRECTORY_UNKNOWN');
  }
}
