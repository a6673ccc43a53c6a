/** One client's connections to the cluster's nodes, each opened when first needed, and the surveys that measure their distance. */

import { randomBytes } from 'node:crypto';
import type { ClientEvent, Survey } from './core/events.js';
import { distanceTo } from './distance.js';
import type { DurNs } from '../time/types.js';
import { durNs } from '../time/types.js';
import { NodeChannel } from './node-channel.js';
import type { CheckedOptions, Endpoint } from './options.js';
import { SharedQueryCache } from './shared-query-cache.js';

/** Longest time that the first session waits to learn which node is near and fit. */
export const FIRST_SURVEY_MS = 400;

/** Nodes whose round trips differ by less than this count as equally near, and each client picks one at random. Unit: ns. */
const EQUALLY_NEAR = 500_000;

const knownDistances = new SharedQueryCache<DurNs>();
/** Only positive results are shared between clients, because a node may refuse one client and accept the next. */
const knownFit = new SharedQueryCache<true>();

type SurveyEvent = Extract<ClientEvent, { readonly kind: 'located' | 'surveyed' | 'unanswered' }>;

export class NodePool {
  readonly #options: Pick<CheckedOptions, 'cluster' | 'credential' | 'endpoints'>;
  readonly #onEvent: (event: SurveyEvent) => void;
  readonly #channels = new Map<string, NodeChannel>();
  #closed = false;

  constructor(
    options: Pick<CheckedOptions, 'cluster' | 'credential' | 'endpoints'>,
    found: (event: SurveyEvent) => void,
  ) {
    this.#options = options;
    this.#onEvent = found;
  }

  channelTo(node: string): NodeChannel {
    const known = this.#channels.get(node);
    if (known !== undefined) return known;
    const { endpoints, cluster, credential } = this.#options;
    const endpoint = endpoints.find((one) => one.node === node);
    if (endpoint === undefined) throw new Error(`${node} is not among the endpoints`);
    const channel = new NodeChannel(endpoint.address, node, cluster, credential);
    this.#channels.set(node, channel);
    return channel;
  }

  /** The nearest node is asked whether it can certify, and the others only if it cannot. */
  async findNearest(): Promise<void> {
    const { endpoints } = this.#options;
    if (endpoints.length === 1) return;
    const distances = await Promise.all(
      endpoints.map(async ({ node, address }) => {
        const distance = await knownDistances.get(address, () => distanceTo(address, FIRST_SURVEY_MS));
        if (distance === null) {
          this.#onEvent({ kind: 'unanswered', node });
          return null;
        }
        const roundTrip = durNs(distance + BigInt(Math.floor(Math.random() * EQUALLY_NEAR)));
        this.#onEvent({ kind: 'located', node, roundTrip });
        return { node, address, roundTrip };
      }),
    );
    const [nearest] = distances
      .filter((found) => found !== null)
      .sort((a, b) => Number(a.roundTrip - b.roundTrip));
    // If no node answered in time, this machine may be busy, and a survey would not help.
    if (nearest !== undefined && !(await this.#isFit(nearest))) await this.survey(null);
  }

  /** Surveys every node except `except`. */
  async survey(except: string | null): Promise<void> {
    const others = this.#options.endpoints.filter(({ node }) => node !== except);
    await Promise.all(others.map(({ node }) => this.#ask(node)));
  }

  close(): void {
    this.#closed = true;
    for (const channel of this.#channels.values()) channel.close();
  }

  /** Checks a node with a single query, since its distance is already known. */
  async #isFit({ node, address, roundTrip }: Endpoint & { readonly roundTrip: DurNs }): Promise<boolean> {
    const fit = await knownFit.get(`${node} ${address}`, async () => {
      const answer = this.#closed ? null : await this.channelTo(node).survey(randomBytes(16));
      return answer?.fit === true ? true : null;
    });
    this.#onEvent(fit === null ? { kind: 'unanswered', node } : { kind: 'surveyed', node, roundTrip, fit });
    return fit === true;
  }

  async #ask(node: string): Promise<void> {
    const answer = await this.#answerOf(node);
    this.#onEvent(answer === null ? { kind: 'unanswered', node } : { kind: 'surveyed', node, ...answer });
  }

  async #answerOf(node: string): Promise<Survey | null> {
    if (this.#closed) return null;
    const channel = this.channelTo(node);
    // Discard the first call, whose round trip would include the handshake.
    if (!channel.isConnected) await channel.survey(randomBytes(16));
    return channel.survey(randomBytes(16));
  }
}
