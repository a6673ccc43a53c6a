/**
 * Answers for tokens from any number of proof files, evidence files and list files. The sources add up before a token is judged, not
 * afterwards: a doubt in one file counts against the audits in another, and a list in one lifts a theft that another reports.
 *
 * Two kinds of evidence can answer for a token. A *bracket* holds the audits around it. It is *settled* if it was fetched so late that no
 * stop or failure can be recorded any more. A coverage *statement* is made when its whole day is settled. It lists the periods that get a
 * yes, and gives no reason for the others.
 *
 * Invariant: the evidence that knows more decides, in whatever order the files were added.
 *
 *   true time    ─ token ── next audit ─────── two days ─────── the day's statement ──▶
 *   bracket        [──── unsettled ────────────────────][──── settled ────────────────▶
 *   decides        the statement, if there is one        the bracket; the statement if the bracket shows nothing about this token
 */

import { hexOf } from '#base/bytes.js';
import { orNull } from '#base/cbor-reader.js';
import { sha256, type SignatureVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/signature-cache.js';
import type { TaiNs } from '#base/time/types.js';
import { readPresent, type PresentSource } from '../age/present.js';
import { OutsideDateDemand } from '../answer/outside-date.js';
import { refusalReason } from '../answer/refusal-messages.js';
import type { Theft } from '../answer/several-taas.js';
import { isTheftOf } from '../answer/stance.js';
import type { BundleTrust } from '../certificate/bundle.js';
import {
  excerptOfEvidence,
  verifyEvidenceFile,
  type EvidenceFileRefusal,
  type VerifiedEvidence,
} from '../coverage/file.js';
import { hasStatementFor, judgeByCoverage, summaryOf, type EvidenceSummary } from '../coverage/judge.js';
import {
  byPrecedence,
  unverifiedEvidence,
  verdictOfMoment,
  withContradiction,
  type TokenVerdict,
} from '../answer/token-verdict.js';
import { verifyDoubts } from '../doubts/file.js';
import type { MergedDoubts } from '../doubts/histories.js';
import { kindOfEvidence } from '../file-kinds.js';
import { theftsReportedElsewhere } from '../moment/cases/key-holder.js';
import { sharedChecks, type SharedChecks } from '../moment/shared-checks.js';
import {
  judgeFiles,
  queryOfToken,
  readMomentQuery,
  type FromLog,
  type JudgedMoment,
  type MomentRefusal,
} from '../moment/index.js';
import { filesHolding, hourOf, listFileName, type VerifiedTokenLists } from '../moment/list-file.js';
import { tokenHash, type TimeStampToken } from '../time-stamp-token.js';
import {
  bestAlone,
  bracketOrStatement,
  type BracketCandidate,
  type Candidate,
  type StatementCandidate,
} from './candidates.js';
import { decodeProofFile } from './file.js';
import { excerptsOfLists } from './list-excerpts.js';
import { PooledDoubts } from './pooled-doubts.js';

/** A year of hourly files can take gigabytes. Beyond this the oldest are dropped, and a verdict names them again when it needs them. */
const MAX_HOURLY_BYTES = 1 << 27;

/** What `EvidencePool.add` found in a file. */
export type AddedEvidence =
  | ({ readonly ok: true; readonly kind: 'evidence' } & EvidenceSummary)
  | { readonly ok: true; readonly kind: 'proof' | 'lists' | 'doubts' };

/** What the user of an `EvidencePool` demands beyond the word of the TAA. */
export interface PoolOptions {
  /**
   * DER root certificates of outside time-stamping services. One of these services must have seen a token's record within two days of the
   * token's time. Otherwise a yes becomes `notShown`, or `provisional` until the two days are over.
   */
  readonly outsideDateRoots?: readonly Uint8Array[] | undefined;
}

/** Files that were fetched together, without their doubts. */
interface Source {
  readonly ok: true;
  /** Brackets and supplements, which can be verified only with a question. */
  readonly brackets: Uint8Array[];
  readonly coverage: VerifiedEvidence[];
  readonly lists: VerifiedTokenLists[];
}

const unreadable: EvidenceFileRefusal = {
  ok: false,
  code: 'EVIDENCE_UNREADABLE',
  message:
    'this is not an evidence file, a proof file or a list file, or it is incomplete or of a newer version',
};

/** Names what a failed download leaves. */
function refusalOfForeign(file: Uint8Array): EvidenceFileRefusal {
  if (file.length === 0) return { ...unreadable, message: 'the file is empty; get it again' };
  return /^\s*<(!doctype )?html/i.test(new TextDecoder().decode(file.subarray(0, 64)))
    ? { ...unreadable, message: 'this is not an evidence file but a web page; download the file itself' }
    : unreadable;
}

const notProven = ({ message }: { readonly message: string }): EvidenceFileRefusal => ({
  ok: false,
  code: 'EVIDENCE_NOT_PROVEN',
  message,
});

/** Judges tokens offline by all the evidence that was added to it. No method throws, whatever the bytes. */
export class EvidencePool {
  readonly #trust: BundleTrust;
  #verifier: SignatureVerifier;
  /** Without the cache, since a statement's judge verifies each token only once. */
  readonly #tokenVerifier: SignatureVerifier;
  #checks: SharedChecks;
  readonly #now: PresentSource;
  readonly #options: PoolOptions;
  readonly #demand: OutsideDateDemand | undefined;
  #general: Source[] = [];
  /** By the hexadecimal hash of a token. */
  #ofToken = new Map<string, readonly Source[]>();
  /** By hour, and then by the digest of the file. */
  #hourly = new Map<number, ReadonlyMap<string, Source & { readonly size: number }>>();
  #hourlyBytes = 0;
  #doubts = new PooledDoubts();

  /**
   * @param trust from `trustOfGenesis`
   * @param now the present time, against which the evidence ages. For a pool that is kept, give a function such as `() => new Date()`
   */
  constructor(
    trust: BundleTrust,
    verifier: SignatureVerifier,
    now: PresentSource,
    options: PoolOptions = {},
  ) {
    this.#trust = trust;
    this.#verifier = cachingVerifier(verifier);
    this.#checks = sharedChecks(trust, this.#verifier);
    this.#tokenVerifier = verifier;
    this.#now = now;
    this.#options = options;
    this.#demand = options.outsideDateRoots && new OutsideDateDemand(options.outsideDateRoots, now);
  }

  /**
   * A pool for one check at another present time, with all the evidence of this pool. A file that is added to either pool stays out of the
   * other, but its doubts count in both.
   */
  forkAt(now: TaiNs): EvidencePool {
    const fork = new EvidencePool(this.#trust, this.#tokenVerifier, now, this.#options);
    fork.#verifier = this.#verifier;
    fork.#checks = this.#checks;
    fork.#doubts = this.#doubts;
    fork.#general = [...this.#general];
    fork.#ofToken = new Map(this.#ofToken);
    fork.#hourly = new Map(this.#hourly);
    fork.#hourlyBytes = this.#hourlyBytes;
    return fork;
  }

  /** Adds a proof file, an evidence file, a list file or a doubts file. */
  add(file: Uint8Array): AddedEvidence | EvidenceFileRefusal {
    const kind = kindOfEvidence(file);
    if (kind === null) return refusalOfForeign(file);
    if (kind === 'proof') return this.#addProof(file);
    const source = this.#open([file]);
    if (!source.ok) return source;
    const hour = source.lists[0]?.hour;
    if (hour === undefined) this.#general.push(source);
    else this.#addHour(hour, source, file);
    if (kind !== 'evidence') return { ok: true, kind };
    return { ok: true, kind, ...summaryOf(source.coverage[0] as VerifiedEvidence) };
  }

  /** Keeps only the doubts of a proof file, so that thousands of proofs need not stay in memory. Give it to `judge` with its token. */
  addDoubtsOf(proof: Uint8Array): AddedEvidence | EvidenceFileRefusal {
    const stamps = this.#openProof(proof);
    return 'ok' in stamps ? stamps : { ok: true, kind: 'proof' };
  }

  /**
   * A `TokenJudge` for `checkDocuments`. `further` are files of any kind for this token alone; only their doubts are kept.
   * @param fromLog for `taactl`, which has just made some of these files from the log
   */
  readonly judge = (
    token: TimeStampToken,
    _bytes?: Uint8Array,
    further: readonly Uint8Array[] = [],
    fromLog?: FromLog,
  ): TokenVerdict | null => {
    const sources = this.#sourcesOf(token, further);
    if ('ok' in sources) return unverifiedEvidence(refusalReason({ ...sources, codes: [sources.code] }));
    const decided = this.#decide(token, sources, fromLog);
    return decided && this.#withOutsideDate(decided.verdict, token, sources);
  };

  /** The answer with all its parts. Null if coverage statements decide it, or an outside date is demanded; `judge` then has the answer. */
  judgeMoment(token: Uint8Array): JudgedMoment | MomentRefusal | null {
    const query = readMomentQuery({ token });
    if ('ok' in query) return query;
    if (this.#demand !== undefined) return null;
    const decided = query.token && this.#decide(query.token, this.#keptFor(query.token));
    return decided !== null && 'judged' in decided ? decided.judged : null;
  }

  /** The files that give the same answer for this token, for `encodeProofFile`. Empty if there is no evidence for it. */
  partsFor(
    token: TimeStampToken,
    _bytes?: Uint8Array,
    further: readonly Uint8Array[] = [],
    fromLog?: FromLog,
  ): readonly Uint8Array[] {
    const sources = this.#sourcesOf(token, further);
    if ('ok' in sources) return [];
    const { devices = [], files, verdict } = this.#decide(token, sources, fromLog) ?? {};
    // Only the file of another device may report the theft.
    const theft =
      verdict?.theftReportedAt !== undefined && verdict.stance ? this.theftOf(verdict.stance.key) : null;
    const doubts = new Set([...this.#doubts.filesOf(devices), ...(theft?.files ?? [])]);
    const lists = sources.flatMap((source) => source.lists).filter(({ device }) => devices.includes(device));
    return [...(files?.() ?? []), ...doubts, ...excerptsOfLists(lists, token)];
  }

  /** A report in any of the doubts files that this key of a unit was stolen. @param key SHA-256 of its SubjectPublicKeyInfo */
  theftOf(key: Uint8Array): Theft | null {
    for (const device of this.#doubts.devices) {
      const known = this.#doubts.of(device);
      const doubt = known?.doubts.find((one) => isTheftOf(one, key));
      if (known && doubt) return { doubt, knownAt: known.asOf, files: this.#doubts.filesOf([device]) };
    }
    return null;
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
    const doubts = verifyDoubts(doubtsFile, this.#trust, this.#verifier);
    return !doubts.ok || this.#doubts.knowMoreThan(doubts);
  }

  #withOutsideDate(verdict: TokenVerdict, token: TimeStampToken, sources: readonly Source[]): TokenVerdict {
    if (this.#demand === undefined) return verdict;
    const { lists, coverage } = joined(sources);
    const dated = this.#demand.applyTo(verdict, token, lists);
    if (dated.outsideDate?.timing === 'inTime' || coverage.length === 0) return dated;
    // A proof that was saved before the anchor shows the record, so nothing else would ask for the hourly file.
    const holding = filesHolding(lists, token);
    if (holding.length === 0 || holding.some(({ hour }) => hour !== undefined)) return dated;
    return {
      ...dated,
      missingLists: [...new Set(holding.map(({ device }) => listFileName(device, hourOf(token))))],
    };
  }

  #addProof(file: Uint8Array): AddedEvidence | EvidenceFileRefusal {
    const stamps = this.#openProof(file);
    if ('ok' in stamps) return stamps;
    for (const [token, source] of stamps)
      this.#ofToken.set(token, [...(this.#ofToken.get(token) ?? []), source]);
    return { ok: true, kind: 'proof' };
  }

  /** The source of each token. Each part is verified once, however many tokens name it. */
  #openProof(file: Uint8Array): ReadonlyMap<string, Source> | EvidenceFileRefusal {
    const proof = orNull(() => decodeProofFile(file));
    if (proof === null) return unreadable;
    const opened = new Map<Uint8Array, Source>();
    for (const part of proof.files) {
      const source = this.#open([part]);
      if (!source.ok) return source;
      opened.set(part, source);
    }
    return new Map(
      [...proof.stamps].map(([token, parts]) => [
        token,
        joined(parts.flatMap((part) => opened.get(part) ?? [])),
      ]),
    );
  }

  #addHour(hour: number, source: Source, file: Uint8Array): void {
    const files = new Map(this.#hourly.get(hour));
    const digest = hexOf(sha256(file));
    if (!files.has(digest)) this.#hourlyBytes += file.length;
    this.#hourly.set(hour, files.set(digest, { ...source, size: file.length }));
    for (const [oldest, dropped] of this.#hourly) {
      if (this.#hourlyBytes <= MAX_HOURLY_BYTES) return;
      if (oldest === hour) continue;
      this.#hourly.delete(oldest);
      for (const { size } of dropped.values()) this.#hourlyBytes -= size;
    }
  }

  /** Sorts the files by kind, verifies what can be verified without a token, and keeps their doubts. */
  #open(files: readonly Uint8Array[]): Source | EvidenceFileRefusal {
    const source = joined([]);
    for (const file of files) {
      const refusal =
        kindOfEvidence(file) === 'evidence'
          ? this.#openCoverage(file, source)
          : this.#openOther(file, source);
      if (refusal !== null) return refusal;
    }
    return source;
  }

  #openCoverage(file: Uint8Array, into: Source): EvidenceFileRefusal | null {
    const evidence = verifyEvidenceFile(file, this.#trust, this.#verifier);
    if (!evidence.ok) return evidence;
    for (const [i, doubts] of evidence.doubts.entries())
      this.#doubts.keep(doubts, evidence.file.doubts[i] as Uint8Array);
    into.coverage.push(evidence);
    return null;
  }

  #openOther(file: Uint8Array, into: Source): EvidenceFileRefusal | null {
    const { excerpt, doubts, lists } = this.#checks.open(file);
    if (excerpt !== null) into.brackets.push(file);
    if (doubts !== null) {
      const verified = verifyDoubts(doubts, this.#trust, this.#verifier);
      if (!verified.ok) return notProven(verified);
      this.#doubts.keep(verified, doubts);
    }
    if (lists !== undefined) {
      const verified = this.#checks.lists(lists);
      if (!verified.ok) return notProven(verified);
      into.lists.push(verified);
    }
    return (excerpt ?? doubts ?? lists) === undefined ? unreadable : null;
  }

  #keptFor(token: TimeStampToken): readonly Source[] {
    const hourly = this.#hourly.get(hourOf(token));
    const own = this.#ofToken.size === 0 ? [] : this.#ofToken.get(hexOf(tokenHash(token)));
    return [...this.#general, ...(hourly?.values() ?? []), ...(own ?? [])];
  }

  #sourcesOf(token: TimeStampToken, further: readonly Uint8Array[]): readonly Source[] | EvidenceFileRefusal {
    const proofs = further.filter((file) => kindOfEvidence(file) === 'proof');
    const sources = [...this.#keptFor(token)];
    for (const proof of proofs) {
      const stamps = this.#openProof(proof);
      if ('ok' in stamps) return stamps;
      sources.push(stamps.get(hexOf(tokenHash(token))) ?? joined([]));
    }
    const rest = this.#open(further.filter((file) => !proofs.includes(file)));
    return rest.ok ? [...sources, rest] : rest;
  }

  #decide(
    token: TimeStampToken,
    sources: readonly Source[],
    fromLog?: FromLog,
  ): Candidate | BracketCandidate | null {
    const all = joined(sources);
    const exact = this.#byBrackets(token, sources, all, fromLog);
    const published = this.#byCoverage(token, all, exact?.verdict.isAccuracyDisproved === true);
    return exact === null || published === null ? (exact ?? published) : bracketOrStatement(exact, published);
  }

  #byCoverage(
    token: TimeStampToken,
    { coverage, lists }: Source,
    isAccuracyJudged: boolean,
  ): StatementCandidate | null {
    const context = {
      lists,
      now: readPresent(this.#now),
      closed: this.#doubts.closed,
      verifier: this.#tokenVerifier,
      cluster: this.#trust.clusterId,
    };
    const candidates = coverage.flatMap((evidence) => {
      const doubts = evidence.doubts.map((own): MergedDoubts => this.#doubts.of(own.device) ?? own);
      const judge = (files: readonly MergedDoubts[]) =>
        judgeByCoverage({ ...evidence, doubts: files }, token, { ...context, isAccuracyJudged });
      const first = judge(doubts);
      // The first answer tells which key has signed the token.
      const completed = first?.stance && this.#withTheftsOf(first.stance.key, doubts);
      const covered = completed ? judge(completed) : first;
      if (covered === null) return [];
      const verdict = withContradiction(covered, doubts.find((one) => one.contradiction)?.contradiction);
      const devices = doubts.map(({ device }) => device);
      const files = () => [excerptOfEvidence(evidence, token.made)];
      return { verdict, devices, files, hasStatement: hasStatementFor(evidence, token) };
    });
    const detail = ({ verdict, hasStatement }: StatementCandidate): number =>
      Number(hasStatement) + Number(verdict.missingLists !== undefined);
    return candidates.sort((a, b) => byPrecedence(a.verdict, b.verdict) || detail(b) - detail(a))[0] ?? null;
  }

  /** Null unless only the files of other devices report the theft of this key. */
  #withTheftsOf(key: Uint8Array, files: readonly MergedDoubts[]): readonly MergedDoubts[] | null {
    const reports = this.#doubts.theftReports;
    const thefts = files.map((file) => theftsReportedElsewhere(key, file.device, file, reports));
    if (thefts.flat().length === 0) return null;
    return files.map((file, i) => ({ ...file, doubts: [...file.doubts, ...(thefts[i] ?? [])] }));
  }

  #byBrackets(
    token: TimeStampToken,
    sources: readonly Source[],
    all: Source,
    fromLog?: FromLog,
  ): BracketCandidate | null {
    const context = {
      lists: all.lists,
      now: readPresent(this.#now),
      closed: this.#doubts.closed,
      inLog: [],
      doubtsOf: (device: string) => this.#doubts.of(device),
      theftReports: this.#doubts.theftReports,
    };
    const judge = ({ brackets }: Source): BracketCandidate => {
      const opened = brackets.map(this.#checks.open);
      const hasFetched = fromLog?.files.some((file) => brackets.includes(file)) === true;
      const query = { ...queryOfToken(token), ...(hasFetched && { fromLog }) };
      const judged = judgeFiles(opened, query, {
        ...context,
        checks: this.#checks,
        verifier: this.#verifier,
      });
      const devices = [...new Set(opened.flatMap(({ device }) => device ?? []))];
      // Damaged evidence says nothing about the token, so it must not make a document look altered.
      const verdict: TokenVerdict = { ...verdictOfMoment(judged), ...(!judged.ok && { answer: 'notShown' }) };
      return { judged, verdict, devices, files: () => brackets };
    };
    const alone = sources.filter(({ brackets }) => brackets.length > 0).map(judge);
    if (alone.length <= 1) return alone[0] ?? null;
    const together = judge(all);
    if (!together.judged.ok) return bestAlone(alone) ?? null;
    // One source is enough if it says the same, so that a proof does not grow each time that it is saved again.
    const { answer, reason } = together.verdict;
    return (
      alone.findLast(({ verdict }) => verdict.answer === answer && verdict.reason.en === reason.en) ??
      together
    );
  }
}

const joined = (sources: readonly Source[]): Source => ({
  ok: true,
  brackets: sources.flatMap(({ brackets }) => brackets),
  coverage: sources.flatMap(({ coverage }) => coverage),
  lists: sources.flatMap(({ lists }) => lists),
});
