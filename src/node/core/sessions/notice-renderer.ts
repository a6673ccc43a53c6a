/**
 * Renders a notice for a subscriber from the log: the notice, the record that it is about, and their detached bodies. Anything that has been
 * erased meanwhile is left out. If this node has yet to fetch one of these parts from its peers, the notice waits for that part.
 *
 * If a bug keeps a notice from being worded, its bare facts are sent. Holding the notice back would delay later notices, such as that of a
 * stolen key. Skipping it would lose it, because acknowledging a notice also acknowledges all earlier ones.
 */

import type { DetachedBody } from '#audit/types.js';
import type { StateMachine } from '#state-machine/api.js';
import { decodeDetails, type SubscriberDetails } from '#state-machine/subscribers/details.js';
import { decode, type CborMap } from '#base/cbor.js';
import { isMap, parse } from '#base/cbor-reader.js';
import { type RenderedNotice, bareMessageOf, messageOf, policyWords } from '#reporting/notices/index.js';
import { withTimeCaveat, type RecordedTime } from '#reporting/notices/recorded-time.js';
import { severalLines } from '#reporting/notices/template.js';
import { decodeVersion } from '#reporting/practice/version.js';
import type { CatchUp } from '../catch-up/catch-up.js';
import type { NodeContext } from '../components.js';
import {
  instantText,
  readNoticeRecord,
  plainValuesOf,
  unitTheftOf,
  valuesOf,
  type NoticeRecord,
} from '#reporting/notices/values.js';
import { builtinLeapTable, type LeapTable } from '#base/time/leap-table.js';
import { sha256 } from '#base/crypto.js';
import { nameUnitKey } from '#evidence/doubts/unit-names.js';
import { parseIdentity } from '#evidence/identity.js';
import { recordAs } from '#state-machine/records/index.js';
import type { Language } from '#base/language.js';
import type { Job } from '../health/contained-faults.js';
import { NoticeTimes, type NoticeTimesDeps } from './notice-times.js';

const utf8 = new TextDecoder('utf-8');

type Done<T> = (value: T) => void;

export interface NoticeRendererDeps extends NoticeTimesDeps {
  readonly cluster: string;
  readonly stateMachine: Pick<StateMachine, 'device' | 'noticeText'>;
  /** Null if it was erased, or is not here. */
  readonly body: (hash: Uint8Array, done: Done<DetachedBody | null>) => void;
  /** A document of the register; null if it was erased, or is not here. */
  readonly document: (hash: Uint8Array, done: Done<Uint8Array | null>) => void;
  readonly catchUp: () => Pick<CatchUp, 'hasBodies' | 'ledgerComplete'>;
  readonly leapTable: () => LeapTable;
  /** The operator's contact for subscribers. */
  readonly contact: string | undefined;
}

/** Names the time-stamping unit of a device that has the key with this SHA-256. It must answer soon, because the notice waits. */
export type UnitNamer = (device: string, key: Uint8Array, done: Done<string>) => void;

/** Whom a notice is worded for. Staff who read a notice to nobody in particular have only a language. */
type Addressee = Pick<SubscriberDetails, 'language'> & Partial<SubscriberDetails>;

/** The data that was read to render one notice. */
interface Sources {
  readonly notice: NoticeRecord;
  readonly behind: CborMap | null;
  readonly words: string | undefined;
  readonly unit: string | undefined;
  readonly template: Uint8Array | null;
  readonly recordedTime: RecordedTime;
}

const READING_DETAILS: Job = {
  name: "reading a subscriber's details",
  consequence: 'Its e-mails and webhooks wait',
};

function wordingOf({ leaf, kind, facts }: NoticeRecord): Job {
  const device = facts.get('device');
  return {
    name: `wording a notice ${kind}${typeof device === 'string' ? ` about ${device}` : ''}`,
    consequence: `Notice ${leaf} is sent as bare facts, so explain it to the subscriber`,
  };
}

export class NoticeRenderer {
  readonly #deps: NoticeRendererDeps;
  readonly #times: NoticeTimes;
  #nameUnit: UnitNamer = (_device, key, done) => done(nameUnitKey(key, [], () => ''));

  constructor(deps: NoticeRendererDeps) {
    this.#deps = deps;
    this.#times = new NoticeTimes(deps);
  }

  /** Whether a notice that cannot be rendered now may only lack a record or a body that is still being fetched. */
  get isFetching(): boolean {
    return !this.#deps.catchUp().ledgerComplete;
  }

  /** The state forgets the certificate of a stolen unit. Without the host's index of the log, a notice names only the hash of the key. */
  useUnitNames(nameUnit: UnitNamer): void {
    this.#nameUnit = nameUnit;
  }

  /** Name, language and contacts; null if they were erased, or were never given. */
  details(hash: Uint8Array | null, done: Done<SubscriberDetails | null>): void {
    this.#body(hash, (bytes) =>
      done(bytes && this.#deps.faults.attempt(READING_DETAILS, () => decodeDetails(bytes))),
    );
  }

  /** Null if the notice cannot be read here, or is of a kind that this program does not know. */
  write(leaf: number, to: Addressee | null, done: Done<RenderedNotice | null>): void {
    const language = to?.language ?? 'en';
    const { stateMachine, faults } = this.#deps;
    const reading = {
      name: 'reading a notice',
      consequence: `Notice ${leaf} is not sent, so tell the subscriber yourself`,
    };
    this.#record(leaf, (record) => {
      const notice = record && faults.attempt(reading, () => readNoticeRecord(leaf, record));
      if (notice === null || !this.#deps.catchUp().hasBodies) {
        done(null);
        return;
      }
      this.#record(notice.about, (behind) => {
        if (behind === null && this.isFetching) {
          done(null);
          return;
        }
        const wording = wordingOf(notice);
        const hashes = faults.attempt(wording, () => ({
          words: textHashOf(behind),
          policy: notice.kind === 'disclosureChanged' ? policyHashOf(behind) : null,
          template: stateMachine.noticeText(notice.kind, language),
        }));
        this.#words(hashes, language, (words) => {
          this.#body(hashes?.template ?? null, (template) => {
            this.#stolenUnit(notice, (unit) => {
              this.#times.judge(notice, (recordedTime) => {
                const sources = { notice, behind, words, unit, template, recordedTime };
                const rendered = hashes && faults.attempt(wording, () => this.#render(sources, to));
                done(rendered ?? this.#renderBare(sources, language));
              });
            });
          });
        });
      });
    });
  }

  #render(
    { notice, behind, words, unit, template, recordedTime }: Sources,
    to: Addressee | null,
  ): RenderedNotice {
    const { cluster, contact, faults, leapTable } = this.#deps;
    const language = to?.language ?? 'en';
    const reader = { language, leapTable: leapTable(), nameOf: (id: string) => this.#nameOf(id) };
    const values = {
      ...valuesOf(notice, behind, reader),
      service: cluster,
      contact,
      subscriber: to?.name,
      unit,
      words: words === undefined ? undefined : severalLines(words),
    };
    // Only taactl checks a template. Apply accepts any text.
    const job = {
      name: `your own text of ${notice.kind} (${language})`,
      consequence: 'The built-in text is used instead',
    };
    const own =
      template && faults.attempt(job, () => messageOf(notice.kind, language, utf8.decode(template), values));
    const { subject, text } = own ?? messageOf(notice.kind, language, null, values);
    return {
      notice: notice.leaf,
      topic: notice.kind,
      values: plainValuesOf(notice, reader.leapTable),
      recordedTime,
      subject,
      text: withTimeCaveat(text, instantText(notice.time, reader.leapTable), recordedTime, language),
    };
  }

  #renderBare({ notice, words, recordedTime }: Sources, language: Language): RenderedNotice {
    const { cluster, contact, faults, leapTable } = this.#deps;
    const values = faults.attempt(wordingOf(notice), () => plainValuesOf(notice, leapTable())) ?? {};
    const shown = {
      ...values,
      recordedTime: recordedTime === 'exact' ? undefined : recordedTime,
      words,
      service: cluster,
      contact,
    };
    return {
      notice: notice.leaf,
      topic: notice.kind,
      values,
      recordedTime,
      ...bareMessageOf(notice.kind, language, shown),
    };
  }

  /**
   * What a person wrote to the subscribers, or the facts about a new version of the policy. A notice never waits for the policy's document,
   * because it would hold up later notices.
   */
  #words(
    hashes: Readonly<{ words: Uint8Array | null; policy: Uint8Array | null }> | null,
    language: Language,
    done: Done<string | undefined>,
  ): void {
    const policy = hashes?.policy ?? null;
    if (policy === null) {
      this.#body(hashes?.words ?? null, (bytes) => done(bytes === null ? undefined : utf8.decode(bytes)));
      return;
    }
    this.#deps.document(policy, (bytes) => {
      const version = bytes && decodeVersion(bytes);
      done(version === null ? undefined : policyWords(version, language));
    });
  }

  /** Undefined unless the notice is about a stolen time-stamping unit. */
  #stolenUnit(notice: NoticeRecord, done: Done<string | undefined>): void {
    const theft = unitTheftOf(notice);
    const device = notice.facts.get('device');
    if (theft === null) {
      done(undefined);
      return;
    }
    this.#record(theft, (record) => {
      const spki = recordAs('keyCompromised', record)?.spki;
      if (spki === undefined) done(undefined);
      else this.#nameUnit(typeof device === 'string' ? device : '', sha256(spki), done);
    });
  }

  #nameOf(id: string): string | undefined {
    const device = this.#deps.stateMachine.device(id);
    return device === undefined ? undefined : parseIdentity(device.identity).name;
  }

  /** Null if this node cannot read it now. */
  #record(leaf: number, done: Done<CborMap | null>): void {
    this.#deps.ledger().leaves(leaf, 1, (_error, [bytes] = []) => {
      const record = bytes === undefined ? null : parse(() => decode(bytes));
      done(record?.ok === true && isMap(record.value) ? record.value : null);
    });
  }

  #body(hash: Uint8Array | null, done: Done<Uint8Array | null>): void {
    if (hash === null) done(null);
    else this.#deps.body(hash, (body) => done(body?.bytes ?? null));
  }
}

/** Creates a renderer that always reads the node's current components. */
export const createNoticeRenderer = ({ env, options, faults, components }: NodeContext): NoticeRenderer =>
  new NoticeRenderer({
    cluster: options.genesis.clusterId,
    faults,
    stateMachine: {
      device: (id) => components().stateMachine.device(id),
      noticeText: (...which) => components().stateMachine.noticeText(...which),
    },
    ledger: () => components().ledger,
    leaderHasTime: () => components().leaderHasTime(),
    body: (hash, done) => components().replica.readBody(hash, (_error, body) => done(body ?? null)),
    document: (hash, done) => {
      if (env.documents === undefined) done(null);
      else env.documents.get(hash, (_error, document) => done(document?.bytes ?? null));
    },
    catchUp: () => components().catchUp,
    leapTable: options.notices?.leapTable ?? (() => builtinLeapTable),
    contact: options.notices?.contact ?? undefined,
  });

/** The hash of a text that a person wrote to subscribers, or null. Other bodies are not meant for subscribers. */
function textHashOf(behind: CborMap | null): Uint8Array | null {
  return recordAs('noticeOrder', behind)?.details ?? null;
}

/** The hash of the version that a step of the policy's register entry publishes, which is the first of its documents. */
function policyHashOf(step: CborMap | null): Uint8Array | null {
  const opened = recordAs('entryOpened', step)?.entries?.find((entry) => entry?.kind === 'taa-policy');
  const fields = opened ?? recordAs('entryChanged', step)?.change;
  return fields?.documents?.[0] ?? null;
}
