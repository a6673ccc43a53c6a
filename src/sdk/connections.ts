/**
 * Carries a client's traffic with the nodes: session streams, periodic *surveys* of each node's distance and health, and calls for receipts
 * and reports.
 */

import { setTimeout as delay } from 'node:timers/promises';
import type { ClientEvent, Connection } from './core/events.js';
import type { NoticeMessage, SessionRequest, MembersMessage } from '#platform/wire/messages.js';
import type { Directory } from './core/directory.js';
import { NodePool, FIRST_SURVEY_MS } from './node-pool.js';
import { durNs } from '#base/time/types.js';
import type { SessionStream, NodeChannel } from './node-channel.js';
import type { CheckedOptions } from './options.js';
import type { ListPage, ListSearch } from './records/log-questions.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { SdkError } from './errors.js';

/**
 * Interval of surveys, which ask the other nodes for their round trip and whether they can certify. The first comes at a random time in the
 * second interval, and later pauses double. So surveys do not delay the first audits when hundreds of TSAs start together.
 */
const SURVEY_MS = 60_000;
const LONGEST_SURVEY_MS = 8 * SURVEY_MS;

export interface ConnectionListener {
  /** Gets what the client's state machine must know. */
  readonly handle: (event: ClientEvent) => void;
  readonly notice: (message: NoticeMessage, acknowledge: (answer: SessionRequest) => void) => void;
  /** The directory may have changed. Called only during a session, which only the holder of the store's lock has. */
  readonly directoryChanged: () => void;
  readonly rootDistrusted: () => void;
}

export class Connections {
  /** The session as the state machine last reported it. */
  session: Connection = { kind: 'disconnected' };
  readonly #directory: Directory;
  readonly #nodes: NodePool;
  readonly #listener: ConnectionListener;
  /** By the number that the state machine gave to the link. */
  readonly #streams = new Map<number, SessionStream>();
  #nextSurvey: NodeJS.Timeout | undefined;
  #stopped = false;

  constructor(options: CheckedOptions, directory: Directory, listener: ConnectionListener) {
    this.#directory = directory;
    this.#listener = listener;
    this.#nodes = new NodePool(options, directory, (event) => {
      if (!this.#stopped) listener.handle(event);
    });
  }

  /** Resolves when the nearest node is known, or when the first session may wait no longer. Surveys follow until `stop`. */
  async start(): Promise<void> {
    const timeout = new AbortController();
    await Promise.race([
      this.#nodes.findNearest(),
      delay(FIRST_SURVEY_MS, undefined, { signal: timeout.signal }).catch(() => undefined),
    ]);
    timeout.abort();
    if (!this.#stopped) this.#scheduleSurvey((1 + Math.random()) * SURVEY_MS, SURVEY_MS);
  }

  /** Tells the node that the session is about to end on purpose. Otherwise the TAA could not tell a shutdown from a firewall. */
  announceShutDown(): void {
    for (const stream of this.#streams.values())
      stream.send({ kind: 'timeQuery', nonce: new Uint8Array(8), shutsDown: true });
  }

  /** Ends the session, once its node has got the last messages. */
  async signOff(): Promise<void> {
    const streams = [...this.#streams.values()];
    this.#streams.clear();
    await Promise.all(streams.map((stream) => stream.flushAndHangUp()));
  }

  /** Ends the surveys, and refuses new calls. Calls in progress continue until `close`. */
  stop(): void {
    this.#stopped = true;
    clearTimeout(this.#nextSurvey);
  }

  close(): void {
    this.#nodes.close();
  }

  dial(link: number, node: string): void {
    const stream = this.#nodes.openSession(node, {
      received: (message) => {
        if (message.kind === 'notice') this.#listener.notice(message, (answer) => stream.send(answer));
        else if (message.kind === 'members') this.#onMembers(message, node);
        else if (message.kind === 'rootDistrusted') this.#onRootDistrusted(message.proof, node);
        else this.#listener.handle({ kind: 'received', link, message });
      },
      lost: (failure) => {
        this.#streams.delete(link);
        this.#listener.handle({ kind: 'linkLost', link, failure });
      },
    });
    this.#streams.set(link, stream);
  }

  send(link: number, message: SessionRequest): void {
    this.#streams
      .get(link)
      ?.send(message.kind === 'timeQuery' ? { ...message, reach: this.#nodes.reach } : message);
  }

  hangUp(link: number): void {
    this.#streams.get(link)?.hangUp();
    this.#streams.delete(link);
  }

  /** Surveys all nodes except that of the session, which answers time queries anyway. */
  async survey(): Promise<void> {
    await this.#nodes.survey(this.#sessionNode);
    this.#onDirectoryChanged();
  }

  connect(node: string): void {
    if (!this.#stopped) this.#nodes.channelTo(node).warm();
  }

  async askTime(round: number, node: string): Promise<void> {
    const answer = await this.#nodes.answerOf(node);
    this.#listener.handle({ kind: 'timeAnswered', round, node, exchange: answer?.exchange ?? null });
  }

  /** Null if that audit has no certificate. @throws SdkError if there is no session, or its node does not answer */
  async fetchReceipt(device: string, sequence: number): Promise<Uint8Array | null> {
    const node = this.#sessionNode;
    if (node === null || this.#stopped)
      throw new SdkError('UNREACHABLE', 'there is no session', { retryable: true });
    return this.#nodes.channelTo(node).receipt(device, sequence);
  }

  /** Null if the node gives none, or has no known address. */
  async fetchConsistencyProof(
    node: string,
    first: number,
    second: number,
  ): Promise<readonly Uint8Array[] | null> {
    if (this.#stopped || !this.#directory.nodes.includes(node)) return null;
    return this.#nodes.channelTo(node).consistencyProof(first, second);
  }

  /** Null if the node gives no answer, or has no known address. */
  async findTokenLists(node: string, search: ListSearch): Promise<ListPage | null> {
    if (this.#stopped || !this.#directory.nodes.includes(node)) return null;
    return this.#nodes.channelTo(node).tokenLists(search);
  }

  /** Null without a session, which only the holder of the store's lock has. */
  async fetchOwnCertificate(): Promise<Uint8Array | null> {
    const node = this.#sessionNode;
    return node === null || this.#stopped ? null : this.#nodes.channelTo(node).ownCertificate();
  }

  /** Replaces all connections, because a node ends one when the certificate of its handshake expires. The lease runs on meanwhile. */
  reconnect(): void {
    if (this.#stopped) return;
    const links = [...this.#streams.keys()];
    for (const link of links) this.hangUp(link);
    this.#nodes.closeAllBut([]);
    const failure = {
      code: 'SESSION_ENDED',
      message: 'the certificate was renewed',
      retryable: true,
      cause: undefined,
      retryAfter: durNs(0n),
    };
    for (const link of links) this.#listener.handle({ kind: 'linkLost', link, failure });
  }

  /** One call for each node that may have a report. The session's node is first, because it may have the report before the others. */
  reportSources(): readonly NodeChannel['reportPart'][] {
    const first = this.#sessionNode;
    const names = new Set([...(first === null ? [] : [first]), ...this.#directory.nodes]);
    return [...names].map((node) => async (request) => {
      if (this.#stopped) throw new SdkError('CANCELLED', 'the client was closed');
      try {
        return await this.#nodes.channelTo(node).reportPart(request);
      } catch (cause) {
        const { reason, detail } = RpcError.from(cause);
        throw new SdkError(reason, `${node}: ${detail}`, { cause });
      }
    });
  }

  get #sessionNode(): string | null {
    return this.session.kind === 'connected' ? this.session.node : null;
  }

  #scheduleSurvey(afterMs: number, pauseMs: number): void {
    this.#nextSurvey = setTimeout(() => {
      void this.survey();
      this.#scheduleSurvey(pauseMs, Math.min(2 * pauseMs, LONGEST_SURVEY_MS));
    }, afterMs);
  }

  #onMembers({ history, addresses }: MembersMessage, from: string): void {
    this.#directory.learn(history, addresses);
    this.#listener.handle({ kind: 'nodesChanged', nodes: this.#directory.nodes });
    this.#nodes.closeFormer(from);
    this.#onDirectoryChanged();
  }

  #onRootDistrusted(proof: Uint8Array, from: string): void {
    if (!this.#directory.distrust(proof)) return;
    this.#nodes.closeAllBut([from]);
    this.#onDirectoryChanged();
    this.#listener.rootDistrusted();
  }

  #onDirectoryChanged(): void {
    if (!this.#stopped && this.#sessionNode !== null) this.#listener.directoryChanged();
  }
}
