/**
 * The *evidence pool*: the one place where files of evidence are merged, whatever their kind and whoever has sent them. The files are merged
 * before a question is judged, not afterwards. So a doubt in one file counts against the audits in another file, and a token list in one
 * file can clear a token although another file reports its key as stolen.
 *
 * Two kinds of evidence speak about a token. A *bracket* holds the audits around the token. A bracket is *settled* if it was fetched so late
 * that no stop or failure can be recorded any more. A coverage *statement* is made when its whole day is settled. A statement lists the
 * periods that get a Yes, and gives no reason for the other periods. ./outcomes.ts collects the facts of both kinds.
 *
 * Invariant: the answer does not depend on the order in which the files were added.
 */

import { hexOf } from '#base/bytes.js';
import type { SignatureVerifier } from '#base/crypto.js';
import { contentKey } from '#base/caches/remember.js';
import type { TaiNs } from '#base/time/types.js';
import { JUST_FETCHED, timeOfAgeing, type PresentOrFetched } from '../age/present.js';
import { certificateWithDoubts, type JudgedCertificate } from '../answer/certificate.js';
import { OutsideDateDemand } from '../answer/outside-date.js';
import type { Theft } from '../moment/doubts/theft.js';
import type { BundleTrust, VerifiedBundle } from '../certificate/bundle.js';
import type { EvidenceFileRefusal } from '../coverage/file.js';
import { summariseEvidence, type EvidenceSummary } from '../coverage/judge.js';
import { answerToken } from '../answer/explain-token.js';
import { unverifiedEvidence } from '../answer/outcome.js';
import type { EvidenceFacts, OutsideDateFacts } from '../answer/taa-facts.js';
import type { Verdict } from '../answer/token-verdict.js';
import type { Doubt } from '../doubts/doubt.js';
import { verifyDoubts } from '../doubts/file.js';
import { kindOfEvidence, recogniseEvidence } from '../file-kinds.js';
import {
  queryOfToken,
  type FromLog,
  type JudgedMoment,
  type MomentQuery,
  type MomentRefusal,
} from '../moment/index.js';
import { filesHolding, hourOf, listFileName } from '../moment/list-file.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import { collectOutcomes, type JudgedSource } from './outcomes.js';
import { hourlyListIn } from './hourly-list.js';
import { excerptsOfLists } from './list-excerpts.js';
import { looseSourcesFor, type LooseAudits } from './loose-audits.js';
import { PooledDoubts } from './pooled-doubts.js';
import {
  causeOfRefusal,
  isEmptySource,
  joined,
  refusalOfForeign,
  SourceOpener,
  type KeepDoubts,
  type OpenedProof,
  type Source,
} from './sources.js';

/** What `PooledEvidence.add` found in a file. */
export type AddedEvidence =
  | ({ readonly ok: true; readonly kind: 'evidence' } & EvidenceSummary)
  | { readonly ok: true; readonly kind: 'proof' | 'lists' | 'doubts' | 'bracket' | 'supplement' | 'receipt' };

/** What the reader demands beyond the word of the TAA. */
export interface PoolOptions {
  /**
   * DER root certificates of outside time-stamping services. One of these services must have seen a token's record within two days of the
   * token's time. Otherwise a yes becomes `notShown`, or `provisional` until the two days are over.
   */
  readonly outsideDateRoots?: readonly Uint8Array[] | undefined;
}

/** The facts about a token, and the files that prove them. */
export interface PoolAnswer {
  readonly facts: EvidenceFacts;
  /** For `encodeProofFile`. Empty if there is no evidence for the token. */
  readonly parts: () => readonly Uint8Array[];
}

/** The answer to a question about a token or a time, with what lies behind it. */
export interface DetailedAnswer extends PoolAnswer {
  /** By this pool alone. Null if no evidence concerns the question. */
  readonly verdict: Verdict | null;
  /** What the single audits say; null if no source has any. */
  readonly byAudits: JudgedMoment | MomentRefusal | null;
  /** False if a coverage statement or the demand for an outside date decides, and not `byAudits`. */
  readonly isByAudits: boolean;
  /** The names of the hourly lists that could change the answer. Nothing proves a list complete, so the pool may hold a list of that name. */
  readonly usefulLists: readonly string[];
  /** The proofs among the further evidence whose brackets do not verify, and that other evidence has replaced. */
  readonly replacedProofs: ReadonlyMap<OpenedProof, MomentRefusal>;
}

/** A file of any kind, or the result of the same pool's `openProof` or `openFile`. */
export type FurtherEvidence = Uint8Array | OpenedProof | Source;

const isOpened = (file: FurtherEvidence): file is OpenedProof => 'stamps' in file;

/** The evidence of one TAA, and the answers that it gives. No method throws, whatever the bytes. */
export class PooledEvidence {
  readonly #trust: BundleTrust;
  /** Without a cache, since a statement's judge verifies each token only once. */
  readonly #tokenVerifier: SignatureVerifier;
  #opener: SourceOpener;
  readonly #now: PresentOrFetched;
  readonly #options: PoolOptions;
  readonly #demand: OutsideDateDemand | undefined;
  /** By the digest of the file, so that a file which is added again costs nothing. Hourly lists are kept apart. */
  readonly #added = new Map<string, AddedEvidence>();
  #general: Source[] = [];
  #loose: LooseAudits[] = [];
  /** By the hexadecimal hash of a token. `position` counts the files that were added before the proof. */
  readonly #ofToken = new Map<string, readonly { readonly source: Source; readonly position: number }[]>();
  /** The proofs of a token in the pool from which this one was forked. A copy of all proofs would slow each check of a large pool. */
  #inherited: (token: string) => readonly Source[] = () => [];
  /** By hour, and then by the digest of the file. */
  #hourly = new Map<number, ReadonlyMap<string, Source>>();
  #hourlyBytes = 0;
  #doubts = new PooledDoubts();

  /**
   * @param trust from `trustOfGenesis`
   * @param now the present time, against which the evidence ages. For a pool that is kept, give a function such as `() => new Date()`
   * @throws TypeError if an outside date is demanded without a present time
   */
  constructor(
    trust: BundleTrust,
    verifier: SignatureVerifier,
    now: PresentOrFetched,
    options: PoolOptions = {},
  ) {
    this.#trust = trust;
    this.#opener = new SourceOpener(trust, verifier);
    this.#tokenVerifier = verifier;
    this.#now = now;
    this.#options = options;
    if (options.outsideDateRoots === undefined) return;
    if (now === JUST_FETCHED) throw new TypeError('the demand for an outside date needs the present time');
    this.#demand = new OutsideDateDemand(options.outsideDateRoots, now);
  }

  /**
   * A pool for one check at another present time, with all the evidence of this pool. A file that is added to either pool stays out of the
   * other, but its doubts count in both.
   */
  forkAt(now: TaiNs): this {
    const fork = this.withoutEvidence(this.#options, now);
    const added = this.#added.size;
    fork.#doubts = this.#doubts;
    fork.#general = [...this.#general];
    fork.#loose = [...this.#loose];
    fork.#inherited = (token) => this.#proofsOf(token, added);
    fork.#hourly = new Map(this.#hourly);
    fork.#hourlyBytes = this.#hourlyBytes;
    return fork;
  }

  /** An empty pool with the same trust. It answers as a new pool does, but need not verify again what this pool has verified. */
  withoutEvidence(options: PoolOptions = this.#options, now: PresentOrFetched = this.#now): this {
    const OwnClass = this.constructor as typeof PooledEvidence;
    const empty = new OwnClass(this.#trust, this.#tokenVerifier, now, options) as this;
    empty.#opener = this.#opener;
    return empty;
  }

  /**
   * Adds a proof file, an evidence file, a list file, a doubts file, a bracket, a supplement or a receipt. The same file may be added again.
   * @param name for a reason that must say where a doubt stands
   */
  add(file: Uint8Array, name?: string): AddedEvidence | EvidenceFileRefusal {
    const kind = recogniseEvidence(file);
    if (kind === null) return refusalOfForeign(file);
    const digest = contentKey(file);
    const known = this.#added.get(digest);
    if (known !== undefined) return known;
    if (kind === 'bracket' || kind === 'supplement' || kind === 'receipt')
      return this.#addLoose(file, kind, digest, name);
    const opened =
      kind === 'proof' ? this.openProof(file, name) : this.#opener.open(file, this.#keepDoubts(name));
    if (!opened.ok) return opened;
    if ('stamps' in opened) return this.#addProof(opened, digest);
    const hour = opened.lists[0]?.hour;
    if (hour !== undefined) return this.#addHour(hour, opened, file.length, digest);
    // The doubts are kept apart, and a newer file replaces an older one there.
    if (isEmptySource(opened)) return { ok: true, kind: 'doubts' };
    this.#general.push(opened);
    const [evidence] = opened.coverage;
    const added: AddedEvidence =
      evidence === undefined
        ? { ok: true, kind: 'lists' }
        : { ok: true, kind: 'evidence', ...summariseEvidence(evidence) };
    this.#added.set(digest, added);
    return added;
  }

  /**
   * Keeps only the doubts of a proof file, so that thousands of proofs need not stay in memory. Give the result to `answer` in place of the
   * file, so that a proof of many tokens is opened only once.
   */
  openProof(proof: Uint8Array, name?: string): OpenedProof | EvidenceFileRefusal {
    return this.#opener.openProof(proof, this.#keepDoubts(name));
  }

  /** Verifies an evidence file or a list file, and keeps only its doubts. Give the result to `answer` for as long as you keep it. */
  openFile(file: Uint8Array): Source | EvidenceFileRefusal {
    return recogniseEvidence(file) === null
      ? refusalOfForeign(file)
      : this.#opener.open(file, this.#keepDoubts());
  }

  /** False if the file is an hourly list that would take the added hourly lists beyond this size. The pool itself sets no limit. */
  hasRoomFor(file: Uint8Array, maxHourlyBytes: number): boolean {
    if (this.#hourlyBytes + file.length <= maxHourlyBytes) return true;
    const list = hourlyListIn(file);
    return list === null || this.#hourly.get(list.hour)?.has(contentKey(file)) === true;
  }

  /** Changes whenever the evidence about this token may have changed. Until then, the same question at the same time gets the same answer. */
  revisionFor(token: TimeStampToken): string {
    return [this.#added.size, this.#doubts.changes, this.#hourly.get(hourOf(token))?.size].join();
  }

  /** Null if no unit in the evidence signed the token. */
  verdictFor(token: TimeStampToken): Verdict | null {
    return this.answerToken(token, []).verdict;
  }

  /**
   * @param further files of any kind for this token alone; only their doubts are kept
   * @param fromLog for `taactl`, which has just made some of these files from the log
   */
  answerToken(token: TimeStampToken, further: readonly FurtherEvidence[], fromLog?: FromLog): DetailedAnswer {
    return this.answer({ ...queryOfToken(token), fromLog }, further);
  }

  /**
   * Answers for a token or for a time. A proof file holds the audits of its tokens, so for a time only its doubts count.
   * @param inLog doubts that the caller has read from the log, and that no file proves
   */
  answer(
    query: MomentQuery,
    further: readonly FurtherEvidence[],
    inLog: readonly Doubt[] = [],
  ): DetailedAnswer {
    const { token } = query;
    const sources = this.#sourcesOf(query, further);
    if ('ok' in sources) return refusedAnswer(sources);
    const collected = collectOutcomes(query, sources, {
      opener: this.#opener,
      doubts: this.#doubts,
      inLog,
      now: timeOfAgeing(this.#now),
      cluster: this.#trust.clusterId,
      tokenVerifier: this.#tokenVerifier,
    });
    const outsideDate = token === null ? undefined : this.#findOutsideDate(token, sources);
    const facts = { outcomes: collected.outcomes, outsideDate };
    const verdict = answerToken([{ files: facts }]);
    const lists =
      token === null ? [] : collected.listedBy.map((device) => listFileName(device, hourOf(token)));
    return {
      facts,
      verdict,
      parts: () => (verdict && token ? this.#partsOf(collected.counted(), verdict, token, sources) : []),
      byAudits: collected.byAudits,
      isByAudits: collected.isByAudits && this.#demand === undefined,
      usefulLists: [...new Set([...(verdict?.missingLists ?? []), ...lists])],
      replacedProofs: proofsAmong(collected.replaced, further),
    };
  }

  /** Says whether a verified certificate can be relied on, given the doubts in all the added files. */
  judgeCertificate(audit: VerifiedBundle, inLog: readonly Doubt[] = []): JudgedCertificate {
    const file = this.#doubts.of(audit.statement.audited.device);
    return certificateWithDoubts(audit, { file, inLog, now: timeOfAgeing(this.#now) });
  }

  /** `PooledDoubts.theftOf` */
  theftOf(key: Uint8Array): Theft | null {
    return this.#doubts.theftOf(key);
  }

  /** The devices whose doubts files were added. */
  get devices(): readonly string[] {
    return this.#doubts.devices;
  }

  /** The doubts files of a device that count, from whatever kind of file. */
  doubtsFilesOf(device: string): readonly Uint8Array[] {
    return this.#doubts.filesOf([device]);
  }

  /** Whether the added files are newer than this doubts file, have a doubt that it lacks, or contradict it. */
  knowsMoreThan(doubtsFile: Uint8Array): boolean {
    const doubts = verifyDoubts(doubtsFile, this.#trust, this.#opener.verifier);
    return !doubts.ok || this.#doubts.knowMoreThan(doubts);
  }

  #keepDoubts(name?: string): KeepDoubts {
    return (doubts, bytes) => this.#doubts.keep(doubts, bytes, name);
  }

  #partsOf(
    counted: readonly JudgedSource[],
    { theftReportedAt, facts }: Verdict,
    token: TimeStampToken,
    sources: readonly Source[],
  ): readonly Uint8Array[] {
    const devices = counted.flatMap((source) => source.devices);
    // Only the file of another device may report the theft.
    const theft = theftReportedAt !== undefined && facts?.key ? this.theftOf(facts.key) : null;
    const doubts = new Set([...this.#doubts.filesOf(devices), ...(theft?.files ?? [])]);
    const lists = sources.flatMap((source) => source.lists).filter(({ device }) => devices.includes(device));
    return [...counted.flatMap(({ files }) => files()), ...doubts, ...excerptsOfLists(lists, token)];
  }

  #findOutsideDate(token: TimeStampToken, sources: readonly Source[]): OutsideDateFacts | undefined {
    if (this.#demand === undefined) return undefined;
    const { lists, coverage } = joined(sources);
    const facts = this.#demand.findFacts(token, lists);
    // A proof that was saved before the anchor shows the record, so nothing else would ask for the hourly file.
    const holding = filesHolding(lists, token);
    if (coverage.length === 0 || holding.some(({ hour }) => hour !== undefined)) return facts;
    return {
      ...facts,
      hourlyLists: [...new Set(holding.map(({ device }) => listFileName(device, hourOf(token))))],
    };
  }

  #addProof({ stamps }: OpenedProof, digest: string): AddedEvidence {
    const position = this.#added.size;
    for (const [token, source] of stamps)
      this.#ofToken.set(token, [...(this.#ofToken.get(token) ?? []), { source, position }]);
    const added: AddedEvidence = { ok: true, kind: 'proof' };
    this.#added.set(digest, added);
    return added;
  }

  #addLoose(
    file: Uint8Array,
    kind: 'bracket' | 'supplement' | 'receipt',
    digest: string,
    name: string | undefined,
  ): AddedEvidence | EvidenceFileRefusal {
    const loose = this.#opener.openLoose(file, this.#keepDoubts(name));
    if (!loose.ok) return loose;
    this.#loose.push(loose);
    const added: AddedEvidence = { ok: true, kind };
    this.#added.set(digest, added);
    return added;
  }

  #addHour(hour: number, source: Source, size: number, digest: string): AddedEvidence {
    const files = new Map(this.#hourly.get(hour));
    if (!files.has(digest)) this.#hourlyBytes += size;
    this.#hourly.set(hour, files.set(digest, source));
    return { ok: true, kind: 'lists' };
  }

  /** @param added only the proofs among this many first files count */
  #proofsOf(token: string, added = Infinity): readonly Source[] {
    const own = (this.#ofToken.get(token) ?? []).filter(({ position }) => position < added);
    return [...this.#inherited(token), ...own.map(({ source }) => source)];
  }

  #keptFor(token: TimeStampToken, hash: string): readonly Source[] {
    const hourly = this.#hourly.get(hourOf(token))?.values() ?? [];
    return [...this.#general, ...hourly, ...this.#proofsOf(hash)];
  }

  #sourcesOf(
    { when, token, fromLog }: MomentQuery,
    further: readonly FurtherEvidence[],
  ): readonly Source[] | EvidenceFileRefusal {
    const hash = token === null ? '' : hexOf(tokenHash(token));
    const sources = [
      ...looseSourcesFor(this.#loose, 'read' in when ? when.read : when),
      ...(token === null ? [] : this.#keptFor(token, hash)),
    ];
    const together: Uint8Array[] = [];
    for (const file of further) {
      if ('coverage' in file) {
        sources.push(file);
        continue;
      }
      if (!isOpened(file) && kindOfEvidence(file) !== 'proof') {
        together.push(file);
        continue;
      }
      const proof = isOpened(file) ? file : this.openProof(file);
      if (!proof.ok) return proof;
      sources.push(proof.stamps.get(hash) ?? joined([]));
    }
    const rest = this.#openTogether(together, fromLog);
    return rest.ok ? [...sources, rest] : rest;
  }

  #openTogether(files: readonly Uint8Array[], fromLog?: FromLog): Source | EvidenceFileRefusal {
    const sources: Source[] = [];
    for (const file of files) {
      const source = this.#opener.open(file, this.#keepDoubts());
      if (!source.ok) return source;
      const isFetched = source.brackets.length > 0 && fromLog?.files.includes(file) === true;
      sources.push({ ...source, isFetched });
    }
    return joined(sources);
  }
}

function refusedAnswer(refusal: EvidenceFileRefusal): DetailedAnswer {
  const byAudits = causeOfRefusal(refusal);
  const facts = { outcomes: [unverifiedEvidence({ codes: [refusal.code], message: byAudits.message })] };
  return {
    facts,
    verdict: answerToken([{ files: facts }]),
    parts: () => [],
    byAudits,
    isByAudits: true,
    usefulLists: [],
    replacedProofs: new Map(),
  };
}

function proofsAmong(
  refused: ReadonlyMap<Source, MomentRefusal>,
  further: readonly FurtherEvidence[],
): DetailedAnswer['replacedProofs'] {
  const proofs = new Map<OpenedProof, MomentRefusal>();
  for (const [source, refusal] of refused)
    for (const proof of further.filter(isOpened))
      if ([...proof.stamps.values()].includes(source)) proofs.set(proof, refusal);
  return proofs;
}
