/** Builds the attachments of the e-mail about a monthly report: PDF, CSV, and the report itself with its receipt. */

import type { DetachedBody } from '#audit/types.js';
import type { SubscriberDetails } from '#state-machine/subscribers/details.js';
import { hexOf } from '#base/bytes.js';
import { CborReader } from '#base/cbor-reader.js';
import { messageOf } from '#base/thrown.js';
import type { Document } from '../../core/environment.js';
import type { NodeCore } from '../../core/node.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import type { ReportBackground } from '#reporting/reports/core/background.js';
import type { DeviceNames, ReportNames } from '#reporting/reports/rendering/names.js';
import { promisifyCall } from '../../store/index.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { parseIdentity } from '#evidence/identity.js';
import type { ProvenLeaf } from '#evidence/log/receipt.js';
import { encodeReportReceipt } from '#evidence/report-receipt.js';
import { decodeUnits } from '#evidence/moment/units.js';
import type { Attachment } from './transport.js';
import { ReportRenderer } from '../reporting/report-renderer.js';
import type { NamesRequest } from '../reporting/report-worker.js';
import { printedSubjectOf } from '#platform/files/certificate-chain.js';
import { LedgerError } from '#audit/errors.js';
import { StoreError } from '../../store/errors.js';
import { nameStolenUnits, unitsInLists } from '#evidence/doubts/unit-names.js';
import type { SubscriberIndexBackend } from '#rpc/backend.js';
import type { RenderedNotice } from '#reporting/notices/index.js';

type Files = readonly Attachment[] | null;

/** The contacts of a subscriber are mailed at about the same time, so one rendering is cached for all of them. */
const CACHE_MS = 60_000;

/** A node that has just started may need several queries, each of which waits three seconds, until it has searched its log. */
const BACKGROUND_ATTEMPTS = 10;

export type ReportIndex = Pick<SubscriberIndexBackend, 'reportBackground' | 'unitLists'>;

export class ReportAttachments {
  readonly #core: NodeCore;
  readonly #issuer: string;
  readonly #index: () => ReportIndex;
  readonly #renderer = new ReportRenderer();
  readonly #recent = new Map<string, Promise<Files>>();
  #isClosed = false;

  /**
   * @param issuer name of the Time Assessment Authority on the pages
   * @param index is opened later than the delivery
   */
  constructor(core: NodeCore, issuer: string, index: () => ReportIndex) {
    this.#index = index;
    this.#core = core;
    this.#issuer = issuer;
  }

  /** The attachments; empty for other topics, and null while this node lacks the report or its receipt. Never rejects. */
  filesOf({ notice, topic }: RenderedNotice, to: SubscriberDetails): Promise<Files> {
    if (topic !== 'reportMade') return Promise.resolve([]);
    const key = `${notice} ${to.language} ${to.name}`;
    const known = this.#recent.get(key);
    if (known !== undefined) return known;
    const made = this.#make(notice, to).catch((error: unknown) => {
      // A node that has just caught up may still be fetching the records, and damage has its own finding.
      const isExpected = this.#isClosed || error instanceof LedgerError || error instanceof StoreError;
      const consequence = `Notice ${notice} is sent without files; taactl report get writes them`;
      if (!isExpected) this.#core.faults.report({ name: 'attaching a report', consequence }, error);
      return null;
    });
    this.#recent.set(key, made);
    void made.then((files) =>
      setTimeout(() => this.#recent.delete(key), files === null ? 0 : CACHE_MS).unref(),
    );
    return made;
  }

  close(): void {
    this.#isClosed = true;
    this.#renderer.close();
  }

  async #make(notice: number, to: SubscriberDetails): Promise<Files> {
    const about = (await this.#record(notice)).uint('about');
    const referenced = await this.#record(about);
    // In a one-node cluster, the notice is the report's only confirmation.
    const [made, confirmed] =
      referenced.text('type') === 'report' ? [about, notice] : [referenced.uint('report'), about];
    const record = await this.#record(made);
    const hash = record.bytes('document');
    const { documents } = this.#core.options.environment;
    // The report was erased; the message explains how else to obtain it.
    if (documents === undefined || !this.#core.stateMachine.register().documents.has(hexOf(hash))) return [];
    const document = await promisifyCall<Document | null>((done) => documents.get(hash, done));
    const receipt = await this.#receipt(made, confirmed);
    if (document === null || receipt === null) return null;
    const title = `report-${record.text('subscriber')}-${record.text('month')}-${record.uint('number')}`;
    const name = title.replace(/[^\w.-]/g, '_');
    const background = await this.#background(record.text('subscriber'), record.uint('size'));
    const pages = await this.#pages(name, document.bytes, to, background);
    if (this.#isClosed) return null;
    return [
      ...pages,
      { name: `${name}.cbor`, type: 'application/cbor', bytes: document.bytes },
      { name: `${name}.cbor.receipt`, type: 'application/cbor', bytes: receipt },
    ];
  }

  /** Undefined while the index is being rebuilt. That can take hours, and the pages are sound without a background. */
  async #background(subscriber: string, size: number): Promise<ReportBackground | undefined> {
    for (let attempt = 0; attempt < BACKGROUND_ATTEMPTS && !this.#isClosed; attempt++)
      try {
        return await this.#index().reportBackground(subscriber, size);
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
      }
    return undefined;
  }

  /** Renders PDF and CSV. Empty if that fails: the report itself has all the data, and later notices must not be held up. */
  async #pages(
    name: string,
    file: Uint8Array,
    to: SubscriberDetails,
    background: ReportBackground | undefined,
  ): Promise<readonly Attachment[]> {
    try {
      const namesOf = async (wanted: NamesRequest): Promise<ReportNames> => ({
        ...(await this.#names(wanted, to.name)),
        background,
      });
      const { pdf, csv, result } = await this.#renderer.render({ file, language: to.language }, namesOf);
      return [
        { name: `${name}.pdf`, type: 'application/pdf', bytes: pdf, summary: result },
        { name: `${name}.csv`, type: 'text/csv; charset=utf-8', bytes: csv },
      ];
    } catch (error) {
      const why = messageOf(error);
      const message = `${name} is sent without its pages, which cannot be made here (${why}); taactl report get writes them`;
      const { logger } = this.#core.options.environment;
      if (!this.#isClosed) logger.notify({ severity: 'warning', code: 'REPORT_FAILED', message });
      return [];
    }
  }

  async #names(wanted: NamesRequest, subscriber: string): Promise<ReportNames> {
    const devices = new Map<string, DeviceNames>();
    for (const id of wanted.devices) {
      const device = this.#core.stateMachine.device(id);
      if (device === undefined) continue;
      const body = await this.#body(device.standing?.units ?? null);
      const units = (body === null ? null : decodeUnits(body)) ?? [];
      devices.set(id, { name: parseIdentity(device.identity).name, units: units.map(printedSubjectOf) });
    }
    const notes = new Map<string, string>();
    for (const hash of wanted.notes) {
      const text = await this.#body(hash);
      if (text !== null) notes.set(hexOf(hash), new TextDecoder().decode(text));
    }
    const stolenUnits = await this.#stolenUnits(wanted.devicesWithStolenUnits);
    return { issuer: this.#issuer, subscriber, devices, notes, stolenUnits };
  }

  /** While the index is being rebuilt, a stolen unit is named by the hash of its key. */
  async #stolenUnits(devices: readonly string[]): Promise<ReportNames['stolenUnits']> {
    if (devices.length === 0) return undefined;
    const bodies: (Uint8Array | null)[] = [];
    try {
      for (const { units } of await this.#index().unitLists(devices)) bodies.push(await this.#body(units));
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
    }
    return nameStolenUnits(this.#core.stateMachine.doubts().doubts, unitsInLists(bodies), printedSubjectOf);
  }

  /** Null until a published checkpoint holds both records. */
  async #receipt(report: number, confirmation: number): Promise<Uint8Array | null> {
    const { stateMachine, ledger, publication } = this.#core;
    const checkpoint = publication.newest();
    if (checkpoint === null || checkpoint.size <= confirmation) return null;
    const proven = async (index: number): Promise<ProvenLeaf> => ({
      index,
      leaf: await promisifyCall((done) => ledger.leaf(index, done)),
      path: await promisifyCall((done) => ledger.inclusionProof(index, checkpoint.size, done)),
    });
    const members = stateMachine.membershipSteps(checkpoint.size);
    return encodeReportReceipt({
      checkpoint: checkpoint.note,
      members: members.length === 0 ? undefined : members,
      report: await proven(report),
      confirmation: await proven(confirmation),
    });
  }

  async #record(leaf: number): Promise<CborReader> {
    const bytes = await promisifyCall<Uint8Array>((done) => this.#core.ledger.leaf(leaf, done));
    return new CborReader(recordOf(bytes) ?? new Map(), `leaf ${leaf}`);
  }

  /** Null if the detached body was erased. */
  async #body(hash: Uint8Array | null): Promise<Uint8Array | null> {
    if (hash === null) return null;
    const { ledger } = this.#core.options.environment.storage;
    return (await promisifyCall<DetachedBody | null>((done) => ledger.readBody(hash, done)))?.bytes ?? null;
  }
}
