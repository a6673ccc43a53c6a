/** Fetches evidence for `taactl check` from the web addresses that `--evidence` names. This module is loaded only if an address is given. */

import { join } from 'node:path';
import { hexOf } from '#base/bytes.js';
import type { Language } from '#base/language.js';
import { safeText } from '#base/safe-text.js';
import type { TaiNs } from '#base/time/types.js';
import { bilingual } from '#evidence/messages/text.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { distinctGeneses, type TaaPool } from '#evidence/proof/taa-pools.js';
import { tokenHash, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { EvidenceCache } from '#operations/fetching/cache.js';
import { CachedServer } from '#operations/fetching/cached-server.js';
import {
  failuresOf,
  warningsOf,
  type FetchFailure,
  type FetchWarning,
} from '#operations/fetching/fetch-report.js';
import { openPublishedFolder } from '#operations/fetching/open-folder.js';
import type { FetchedList, PublishedFolder } from '#operations/fetching/published-folder.js';
import { parseFolderAddress, WebServer, type WebOptions } from '#operations/fetching/web-server.js';
import { sizeText } from '#platform/files/named-file.js';
import type { TaaEvidence } from '#verifier/documents/combine-taas.js';
import type { Folder } from '#verifier/documents/folder.js';
import { unfetchedLine } from '#verifier/documents/output/summary.js';
import type { CheckRecord, ServedLists } from '#verifier/documents/record.js';
import { bytesSource, type DocumentFile } from '#verifier/documents/source.js';
import { tokensIn } from '#verifier/documents/tokens.js';
import type { IsUnfetched } from '#verifier/documents/unfetched.js';
import type { FileEvidence, ListFinder } from '#verifier/examination/file-evidence.js';
import { NAME_THE_TAA } from '../../cli/named-taa.js';
import { warnerOf, type Session } from '../../cli/settings.js';
import { dataCacheFolder } from '../../code-cache.js';
import { noGenesisWith, type NamedTaas } from './geneses.js';

/** A dead server fails for every hour of a year. `-o json` has all failures. */
const MAX_WARNINGS = 5;
const PROGRESS_MS = { terminal: 2_000, other: 10_000 } as const;

export class PublishedSources {
  /** Those that the reader has given, and those that the folders have given for the reader's fingerprints. */
  geneses: readonly VerifiedGenesis[];
  /** An address is of no trusted TAA. The command ends with this error, after its report. */
  failure: CliError | null = null;
  /** A fingerprint has no genesis, because a server has failed. */
  lacksGenesis = false;
  readonly #cache: EvidenceCache;
  readonly #servers: CachedServer[] = [];
  readonly #folders: PublishedFolder[] = [];
  /** The hexadecimal hashes of the tokens for which a server has failed, with no copy to stand in. */
  readonly #unfetched = new Set<string>();

  private constructor(geneses: readonly VerifiedGenesis[], cache: EvidenceCache) {
    this.geneses = geneses;
    this.#cache = cache;
  }

  /** Fetches the index of each address, and the geneses that the reader has named only by fingerprint. @throws CliError */
  static async open(
    addresses: readonly string[],
    named: NamedTaas,
    {
      session,
      language,
      now,
    }: { readonly session: Session; readonly language: Language; readonly now: TaiNs },
  ): Promise<PublishedSources> {
    const urls = new Map(addresses.map(requireAddress).map((url) => [url.href, url]));
    if (named.geneses.length + named.missing.length === 0)
      throw usageError(
        `anybody can make a genesis, so the one at an address does not count by itself; ${NAME_THE_TAA}`,
      );
    const folder = dataCacheFolder(session.environment);
    const sources = new PublishedSources(
      named.geneses,
      new EvidenceCache(folder && join(folder, 'evidence')),
    );
    await sources.#cache.removeLeftovers();
    const options = { variables: session.environment, onProgress: progressPrinter(session, language) };
    const found = new Set<string>();
    for (const url of urls.values()) {
      const server = new CachedServer(new WebServer(url, options), sources.#cache, now);
      for (const name of await sources.#openFolder(server, named.missing)) found.add(name);
    }
    const missing = named.missing.find((fingerprint) => !found.has(fingerprint));
    if (missing === undefined) return sources;
    if (sources.failure !== null) throw sources.failure;
    if (sources.#areAllOpen) throw usageError(noGenesisWith(missing, []));
    sources.lacksGenesis = true;
    return sources;
  }

  get failures(): readonly FetchFailure[] {
    return this.#servers.flatMap(failuresOf);
  }

  get warnings(): readonly FetchWarning[] {
    return this.#servers.flatMap(warningsOf);
  }

  get servedLists(): readonly ServedLists[] {
    return this.#servers.map(({ address, absent, failures }) => ({
      address,
      absent: new Map([...absent].map(([name, { status }]) => [name, status])),
      failed: new Set(failures.keys()),
    }));
  }

  close(): void {
    for (const server of this.#servers) server.close();
  }

  hasFolderOf({ taa }: TaaPool): boolean {
    return this.#folders.some(({ fingerprint }) => fingerprint === taa.hash);
  }

  /** Adds the kept doubts, and the evidence files of the documents. A doubt in any of these must count for the first document too. */
  async addTo(files: FileEvidence, documents: Folder): Promise<void> {
    for (const { taa, pool } of files.pools.all)
      for (const doubts of await this.#cache.doubtsOf(taa.hash))
        pool.add(doubts, this.#cache.folder ?? undefined);
    for await (const token of tokensIn(documents)) await this.#addEvidenceFor(token, files);
  }

  readonly findList: ListFinder = async (name, token) => {
    const files: DocumentFile[] = [];
    for (const folder of this.#folders) {
      const list = await folder.findList(name, token);
      if (list !== null) files.push(fileOf(list));
    }
    return files;
  };

  /** Fetches for a token that `addTo` has missed. */
  around(evidence: TaaEvidence, files: FileEvidence): TaaEvidence {
    const gather: TaaEvidence['gather'] = async (token, bytes) => {
      await this.#addEvidenceFor(token, files);
      return evidence.gather(token, bytes);
    };
    return { ...evidence, gather };
  }

  readonly isUnfetched: IsUnfetched = (tokens, missingLists, unrecorded) =>
    unrecorded.some((token) => this.#folders.some((folder) => folder.isOutdatedFor(token))) ||
    tokens.some((token) => !this.#areAllOpen || this.#unfetched.has(hexOf(tokenHash(token)))) ||
    missingLists.some((name) => this.#folders.some((folder) => folder.hasListFailed(name)));

  warn(session: Session, record: CheckRecord): void {
    const warn = warnerOf(session);
    const { failures } = this;
    for (const { url, reason } of failures.slice(0, MAX_WARNINGS))
      warn(safeText(`${url} could not be fetched: ${reason}`));
    if (failures.length > MAX_WARNINGS)
      warn(`${failures.length - MAX_WARNINGS} more files could not be fetched`);
    if (failures.length > 0 && unfetchedLine(record) === null)
      warn('the answers rest on the files that are in the cache or were fetched');
    for (const { url, reason } of this.warnings) warn(safeText(`${url}: ${reason}`));
    const { fault } = this.#cache;
    if (fault !== null)
      warn(
        `the fetched files are not kept (${fault}), so a later check cannot do without the server; set XDG_CACHE_HOME to a directory that you can write`,
      );
  }

  /** Otherwise nobody knows which tokens the other folders would speak about. */
  get #areAllOpen(): boolean {
    return this.#folders.length === this.#servers.length;
  }

  /** @returns those of the fingerprints that name the folder's genesis */
  async #openFolder(server: CachedServer, fingerprints: readonly string[]): Promise<readonly string[]> {
    this.#servers.push(server);
    const opened = await openPublishedFolder(server, { geneses: this.geneses, fingerprints });
    if (opened.kind === 'ofOtherTaa') {
      const message = `${server.address} is the folder of a TAA with the fingerprint ${opened.fingerprint}, which you have not named; check the address, and --genesis-hash or --genesis`;
      this.failure ??= new CliError(exitCodes.verificationFailed, 'OTHER_GENESIS', message);
    }
    if (opened.kind !== 'open') return [];
    this.#folders.push(opened.folder);
    this.geneses = distinctGeneses([...this.geneses, opened.genesis]);
    return opened.hashes;
  }

  async #addEvidenceFor(token: TimeStampToken, files: FileEvidence): Promise<void> {
    for (const folder of this.#folders)
      if (!(await folder.addEvidenceFor(token, (url, bytes) => files.addBytes(url, bytes))))
        this.#unfetched.add(hexOf(tokenHash(token)));
  }
}

function requireAddress(text: string): URL {
  const url = parseFolderAddress(text);
  if (url !== null) return url;
  // The text may hold a password, and is not repeated.
  throw usageError(
    '--evidence takes the address of a folder, such as https://taa.example.jp/evidence/, without a user name, a password or a query',
  );
}

function fileOf({ url, isFromCache, read }: FetchedList): DocumentFile {
  const open: DocumentFile['open'] = async () => {
    const bytes = await read();
    if (bytes === null) throw new Error('the cache has not kept it');
    return bytesSource(bytes);
  };
  return { name: isFromCache ? `${url} (cached)` : url, open };
}

/** A terminal shows the first request at once. Elsewhere a short run stays silent, so that a nightly job sends no mail. */
function progressPrinter({ stdout, stderr }: Session, language: Language): WebOptions['onProgress'] {
  const isWatched = stdout.isTTY === true;
  const intervalMs = isWatched ? PROGRESS_MS.terminal : PROGRESS_MS.other;
  let dueAt = performance.now() + (isWatched ? 0 : intervalMs);
  let total = 0;
  return (url, bytes) => {
    total += bytes;
    if (performance.now() < dueAt) return;
    dueAt = performance.now() + intervalMs;
    const size = sizeText(total);
    const text =
      total === 0
        ? bilingual(`fetching ${url}`, `${url} を取得しています`)
        : bilingual(`fetching ${url}; ${size} so far`, `${url} を取得しています（これまでに ${size}）`);
    stderr.write(`taactl: ${text[language]}\n`);
  };
}
