/** The register backend of the gRPC services: entries with their texts, and the documents on this node's disk. */

import { documentsNamedBy, decodeOrderStatement } from '#state-machine/orders/index.js';
import type { RegisterState } from '#state-machine/entries/register-state.js';
import { equalBytes, hexOf } from '#base/bytes.js';
import { parse } from '#base/cbor-reader.js';
import type { NodeCore } from '../../core/node.js';
import { isReplicated, type DocumentReplicator } from '../../core/catch-up/documents.js';
import type { Document, DocumentStore } from '../../core/environment.js';
import type { Entry } from '#state-machine/register/entry.js';
import { decodeTexts, type EntryTexts } from '#state-machine/register/texts.js';
import type { RegisterBackend } from '#rpc/backend.js';
import { promisifyCall } from '../../store/index.js';
import { durNs, NS_PER_S } from '#base/time/types.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { DocumentSizes } from '../monitors/document-sizes.js';
import type { DocumentPiece, ReplicationProgress } from '#platform/wire/node-types.js';

/** How long the upload of a document's last piece waits for replication; after that the caller retries. */
const UPLOAD_REPLICATION_TIMEOUT = durNs(3n * NS_PER_S);
/** How long an order waits until a majority has the documents that it names. */
const ORDER_REPLICATION_TIMEOUT = durNs(10n * NS_PER_S);
const PIECE_BYTES = 1 << 18;
/** Size of the cache of texts. They are keyed by hash, so they never go stale. */
const MAX_TEXTS = 8_192;

const NO_TEXTS: EntryTexts = { title: '', people: '', note: '', files: [] };

export class NodeRegisterBackend implements RegisterBackend {
  readonly #core: NodeCore;
  readonly #texts = new Map<string, EntryTexts>();
  readonly #sizes: DocumentSizes;

  constructor(core: NodeCore) {
    this.#core = core;
    this.#sizes = new DocumentSizes(core.options.environment.documents);
  }

  async entries({ withoutTexts = false, start = 0, count = Infinity } = {}): ReturnType<
    RegisterBackend['entries']
  > {
    const { entries, erased } = this.#state;
    const wanted = [...entries.values()].filter(({ number }) => number >= start).slice(0, count);
    return Promise.all(
      wanted.map(async (entry) => {
        const texts = entry.texts === null || withoutTexts ? NO_TEXTS : await this.#textsOf(entry.texts);
        const sizes = await Promise.all(entry.documents.map((hash) => this.#sizes.of(hash)));
        return messageOf(entry, texts, erased, sizes);
      }),
    );
  }

  async documents(): ReturnType<RegisterBackend['documents']> {
    const { store } = this.#storage;
    const named = await this.#names();
    return [...this.#state.documents.values()].map(({ hash, leaf }) => ({
      hash,
      leafIndex: String(leaf),
      here: store.has(hash),
      entry: String(named.get(hexOf(hash))?.entry ?? 0),
      name: named.get(hexOf(hash))?.name ?? '',
    }));
  }

  async read(
    hash: Uint8Array,
    at: number,
    { role }: Parameters<RegisterBackend['read']>[2],
  ): Promise<DocumentPiece> {
    if (role === 'auditor' && !this.#isForAuditors(hash))
      throw new RpcError('ROLE_NOT_ALLOWED', 'only the staff of the TAA may read this document');
    const { store } = this.#storage;
    // The file of an erased document may remain on disk for some seconds.
    const isErased = this.#state.erased.has(hexOf(hash));
    const piece = isErased
      ? null
      : await promisifyCall<DocumentPiece | null>((done) => store.read(hash, at, PIECE_BYTES, done));
    if (piece !== null) return piece;
    const isNamed = this.#state.documents.has(hexOf(hash));
    throw isNamed
      ? new RpcError('CATCHING_UP', 'this node is still fetching the document from the others')
      : new RpcError('NOT_FOUND', 'there is no document with this hash, or it was erased');
  }

  async write(hash: Uint8Array, piece: DocumentPiece): ReturnType<RegisterBackend['write']> {
    const { store, documents } = this.#storage;
    const have = await promisifyCall<number>((done) => store.add(hash, piece, done)).catch(
      (cause: unknown) => {
        throw new RpcError('DOCUMENT_NOT_TAKEN', cause instanceof Error ? cause.message : undefined, {
          cause,
        });
      },
    );
    const spread =
      have < piece.size
        ? { holders: [], needed: 0 }
        : await awaitReplication(documents, [hash], UPLOAD_REPLICATION_TIMEOUT);
    return { have, ...spread };
  }

  /** Warnings for the operator, one sentence each. */
  get warnings(): readonly string[] {
    const { documents } = this.#core;
    if (documents === null || documents.lacking === 0) return [];
    const why = documents.problem === null ? '' : `: ${documents.problem}`;
    return [`${documents.lacking} documents of the register are not on this node yet${why}`];
  }

  /**
   * Called before an order is proposed.
   * @throws RpcError DOCUMENT_NOT_SPREAD unless a majority has stored the documents that the order names
   */
  async requireDocuments(statement: Uint8Array): Promise<void> {
    // An unreadable order is passed on, so that apply refuses it and records the refusal.
    const read = parse(() => decodeOrderStatement(statement));
    const hashes = read.ok ? documentsNamedBy(read.value.order) : [];
    if (hashes.length === 0) return;
    const spread = await awaitReplication(this.#storage.documents, hashes, ORDER_REPLICATION_TIMEOUT);
    if (isReplicated(spread)) return;
    const who = spread.holders.length === 0 ? 'no node has' : `only ${spread.holders.join(' and ')} has`;
    throw new RpcError(
      'DOCUMENT_NOT_SPREAD',
      `${who} all ${hashes.length} documents that the order names, and ${spread.needed} nodes must`,
    );
  }

  get #state(): RegisterState {
    return this.#core.stateMachine.register();
  }

  get #storage(): { readonly store: DocumentStore; readonly documents: DocumentReplicator } {
    const { documents } = this.#core;
    const store = this.#core.options.environment.documents;
    if (documents === null || store === undefined)
      throw new RpcError('INTERNAL', 'this node keeps no documents');
    return { documents, store };
  }

  /** Whether auditors may read the document. False if its entry is no longer in the state, because its readers are unknown then. */
  #isForAuditors(hash: Uint8Array): boolean {
    return [...this.#state.entries.values()].some(
      ({ texts, documents, readers }) =>
        (texts !== null && equalBytes(texts, hash)) ||
        (readers !== 'team' && documents.some((document) => equalBytes(document, hash))),
    );
  }

  /** Null if this node lacks the document, or it does not decode as texts. */
  async #textsOf(hash: Uint8Array): Promise<EntryTexts | null> {
    const name = hexOf(hash);
    const known = this.#texts.get(name);
    const { store } = this.#storage;
    if (!store.has(hash)) this.#texts.delete(name);
    else if (known !== undefined) return known;
    const document = await promisifyCall<Document | null>((done) => store.get(hash, done));
    const texts = document === null ? null : decodeTexts(document.bytes);
    const [oldest] = this.#texts.keys();
    if (this.#texts.size >= MAX_TEXTS && oldest !== undefined) this.#texts.delete(oldest);
    if (texts !== null) this.#texts.set(name, texts);
    return texts;
  }

  /** The entry number and file name of each document, by hexadecimal hash. */
  async #names(): Promise<ReadonlyMap<string, { readonly entry: number; readonly name: string }>> {
    const names = new Map<string, { readonly entry: number; readonly name: string }>();
    for (const { number, documents, texts } of this.#state.entries.values()) {
      const files = texts === null ? [] : ((await this.#textsOf(texts))?.files ?? []);
      if (texts !== null) names.set(hexOf(texts), { entry: number, name: '' });
      documents.forEach((hash, n) => names.set(hexOf(hash), { entry: number, name: files[n] ?? '' }));
    }
    return names;
  }
}

/** @param texts null if this node does not have them */
function messageOf(
  entry: Entry,
  texts: EntryTexts | null,
  erased: RegisterState['erased'],
  sizes: readonly number[],
): Awaited<ReturnType<RegisterBackend['entries']>>[number] {
  const { title, people, note, files } = texts ?? NO_TEXTS;
  return {
    number: String(entry.number),
    kind: entry.kind,
    stage: entry.stage,
    of: String(entry.of ?? 0),
    sites: [...entry.sites],
    subscribers: [...entry.subscribers],
    responsible: entry.responsible ?? '',
    fromDay: entry.from ?? 0,
    untilDay: entry.until ?? 0,
    dueDay: entry.due ?? 0,
    readers: entry.readers,
    documents: entry.documents.map((hash, n) => ({
      hash,
      name: files[n] ?? '',
      erased: erased.has(hexOf(hash)),
      size: String(sizes[n] ?? 0),
    })),
    texts: entry.texts ?? new Uint8Array(0),
    textsMissing: texts === null,
    title,
    people,
    note,
    openedLeaf: String(entry.opened),
    changedLeaf: String(entry.changed),
    closedTaiNs: String(entry.closed ?? 0),
    outcome: entry.outcome ?? '',
    sinceTaiNs: String(entry.since ?? 0),
    expectedTaiNs: String(entry.expected ?? 0),
  };
}

const awaitReplication = (
  documents: DocumentReplicator,
  hashes: readonly Uint8Array[],
  timeout: typeof ORDER_REPLICATION_TIMEOUT,
): Promise<ReplicationProgress> => new Promise((resolve) => documents.replicate(hashes, timeout, resolve));
