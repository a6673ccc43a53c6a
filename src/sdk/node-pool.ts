/**
 * Holds one client's connections to the cluster's nodes, each opened when first needed. It also *surveys* the nodes, to learn which are near
 * and healthy.
 */

import { randomBytes } from 'node:crypto';
import type { Directory } from './core/directory.js';
import type { ClientEvent } from './core/events.js';
import { NodeReach } from './core/node-reach.js';
import { distanceTo } from './distance.js';
import { type DurNs, durNs } from '#base/time/types.js';
import { NodeChannel, type SessionListener, type SessionStream, type TimeSurvey } from './node-channel.js';
import type { CheckedOptions, Endpoint } from './options.js';
import type { ReachReport } from '#platform/wire/messages.js';
import { SharedQueryCache } from './shared-query-cache.js';

/** Longest time that the first session waits to learn which node is near and fit. */
export const FIRST_SURVEY_MS = 400;

/** Nodes whose round trips differ by less than this count as equally near, and each client picks one at random. Unit: ns. */
const EQUALLY_NEAR = 500_000;

/** A node that could not be reached is tried again after these pauses, so that the report about the node soon follows its return. */
const FIRST_RETRY_MS = 4_000;
const LONGEST_RETRY_MS = 60_000;

const knownDistances = new SharedQueryCache<DurNs>();
/** Only positive results are shared between clients, because a node may refuse one client and accept the next. */
const knownFit = new SharedQueryCache<true>();

type SurveyEvent = Extract<ClientEvent, { readonly kind: 'located' | 'surveyed' | 'unanswered' }>;

export class NodePool {
  readonly #options: Pick<CheckedOptions, 'cluster' | 'credential'>;
  readonly #directory: Directory;
  readonly #onEvent: (event: SurveyEvent) => void;
  readonly #channels = new Map<string, NodeChannel>();
  readonly #reach = new NodeReach();
  readonly #retries = new Map<string, NodeJS.Timeout>();
  #closed = false;

  constructor(
    options: Pick<CheckedOptions, 'cluster' | 'credential'>,
    directory: Directory,
    found: (event: SurveyEvent) => void,
  ) {
    this.#options = options;
    this.#directory = directory;
    this.#onEvent = found;
  }

  get reach(): ReachReport {
    return this.#reach.report(this.#directory.nodes);
  }

  channelTo(node: string): NodeChannel {
    const directory = this.#directory;
    const address = directory.addressOf(node);
    const known = this.#channels.get(node);
    if (known !== undefined && (known.address === address || known.isConnected)) return known;
    known?.close();
    const { cluster, credential } = this.#options;
    const expected = {
      cluster,
      node,
      tlsKey: () => directory.tlsKeyOf(node),
      remainingRoots: () => directory.remainingRoots,
    };
    const channel = new NodeChannel(address, expected, credential, () => directory.confirm(node, address));
    this.#channels.set(node, channel);
    return channel;
  }

  /** If the session ends without a connection, the node's next address is tried the next time. */
  openSession(node: string, listener: SessionListener): SessionStream {
    this.closeFormer(node);
    const channel = this.channelTo(node);
    const stream = channel.openSession({
      received: (message) => listener.received(message),
      lost: (failure) => {
        this.#noteIfUnreachable(node, channel);
        listener.lost(failure);
      },
    });
    return {
      send: (message) => stream.send(message),
      flushAndHangUp: () => stream.flushAndHangUp(),
      hangUp: () => {
        this.#noteIfUnreachable(node, channel);
        stream.hangUp();
      },
    };
  }

  /** The nearest node is asked whether it can certify, and the others only if it cannot. */
  async findNearest(): Promise<void> {
    const { endpoints } = this.#directory;
    if (endpoints.length === 1) return;
    const distances = await Promise.all(
      endpoints.map(async ({ node, address }) => {
        const distance = await knownDistances.get(address, () => distanceTo(address, FIRST_SURVEY_MS));
        this.#tried(node, distance !== null);
        if (distance === null) {
          this.#directory.failed(node, address);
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
    await Promise.all(this.#directory.nodes.filter((node) => node !== except).map((node) => this.#ask(node)));
  }

  /** Closes the connections to former members, except to the node of the session, which the session leaves by itself. */
  closeFormer(except: string): void {
    this.closeAllBut([...this.#directory.nodes, except]);
  }

  /** A closed connection is opened again when it is needed, with a new handshake. */
  closeAllBut(nodes: readonly string[]): void {
    for (const [node, channel] of this.#channels) {
      if (nodes.includes(node)) continue;
      channel.close();
      this.#channels.delete(node);
    }
  }

  close(): void {
    this.#closed = true;
    for (const retry of this.#retries.values()) clearTimeout(retry);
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
    const answer = await this.answerOf(node);
    this.#onEvent(answer === null ? { kind: 'unanswered', node } : { kind: 'surveyed', node, ...answer });
  }

  /** Asks a node for the time; null if it does not answer. */
  async answerOf(node: string): Promise<TimeSurvey | null> {
    if (this.#closed) return null;
    const channel = this.channelTo(node);
    // Discard the first call, whose round trip would include the handshake.
    if (!channel.isConnected) await channel.survey(randomBytes(16));
    const answer = await channel.survey(randomBytes(16));
    this.#noteIfUnreachable(node, channel);
    return answer;
  }

  #noteIfUnreachable(node: string, channel: NodeChannel): void {
    if (!channel.isConnected) this.#directory.failed(node, channel.address);
    this.#tried(node, channel.isConnected);
  }

  #tried(node: string, isConnected: boolean): void {
    this.#reach.tried(node, isConnected);
    if (!isConnected && !this.#retries.has(node)) this.#retryAfter(node, FIRST_RETRY_MS);
  }

  /** The jitter spreads out the handshakes at a node that has come back. */
  #retryAfter(node: string, pauseMs: number): void {
    if (this.#closed) return;
    const isWanted = (): boolean => this.#reach.hasFailed(node) && this.#directory.nodes.includes(node);
    const retry = async (): Promise<void> => {
      if (isWanted()) await this.answerOf(node);
      if (isWanted()) this.#retryAfter(node, Math.min(2 * pauseMs, LONGEST_RETRY_MS));
      else this.#retries.delete(node);
    };
    this.#retries.set(node, setTimeout(() => void retry(), (pauseMs * (1 + Math.random())) / 2).unref());
  }
}
