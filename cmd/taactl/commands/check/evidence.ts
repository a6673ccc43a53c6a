/** Chooses the evidence of `taactl check` by its flags. The code that reads a log is loaded only when it is needed. */

import { existsSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { equalBytes, hexOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { OutsideDateDemand } from '#evidence/answer/outside-date.js';
import { MAX_EVIDENCE_BYTES } from '#evidence/coverage/file.js';
import type { VerifiedGenesis } from '#evidence/genesis.js';
import { hourlyListIn } from '#evidence/proof/hourly-list.js';
import { distinctGeneses, TaaPools, type TaaPool } from '#evidence/proof/taa-pools.js';
import { CliError, exitCodes, usageError } from '#operations/cluster-client/errors.js';
import { evidenceFilesIn, isFolder } from './copied-folder.js';
import { diskFile } from './document-files.js';
import { readFileOf } from '#operations/operator/trust.js';
import type { TokenEvidence } from '#verifier/documents/combine-taas.js';
import {
  examineDocuments,
  type DocumentsExamination,
  type DocumentsRequest,
} from '#verifier/examination/documents.js';
import { FileEvidence } from '#verifier/examination/file-evidence.js';
import { withLog } from '#verifier/examination/log-evidence.js';
import { unarmoured } from '#verifier/examination/kinds.js';
import { trustedTaa, type Circumstances } from '#verifier/documents/record.js';
import { requireSetting, resolveFlags, warnerOf, type Session } from '../../cli/settings.js';
import { NAME_THE_TAA } from '../../cli/named-taa.js';
import { globalFlagsOf, isAddress, type GenesisFlags } from './geneses.js';
import type { OpenLog } from './logs.js';
import type { PublishedSources } from './published.js';
import { explainRefusal } from '#evidence/messages/render.js';

export interface EvidenceFlags extends GenesisFlags {
  readonly tsaRoots?: string | undefined;
  readonly saveProof: boolean;
}

export interface Evidence extends Pick<Circumstances, 'geneses'> {
  readonly examination: DocumentsExamination;
  /** Without evidence, `geneses` is empty even if the reader has named a TAA. */
  readonly hasGenesis: boolean;
  readonly refused: Circumstances['refusedEvidence'];
  /** Evidence that a flag names is not of a trusted TAA. The command ends with this error, after its report. */
  readonly failure: CliError | null;
}

export interface ProofSource extends Pick<TokenEvidence, 'partsFor'>, Pick<OpenLog, 'possiblyOld'> {
  readonly newPools: () => TaaPools;
  /** Pools that demand no outside date, whatever the flags say. */
  readonly newPlainPools: () => TaaPools;
}

/** The files to check, with whatever evidence lies among them, and how to check them. */
type Request = Omit<DocumentsRequest, 'evidence' | 'withLog'>;

/** What the reader has named, apart from logs. */
export interface Named {
  readonly pinned: readonly VerifiedGenesis[];
  /** Null without an address. */
  readonly published: PublishedSources | null;
}

export async function withEvidence(
  flags: EvidenceFlags,
  session: Session,
  { pinned, published }: Named,
  request: Request,
  work: (evidence: Evidence | (Evidence & ProofSource)) => Promise<void>,
): Promise<void> {
  const { evidence = [], dataDir: directories = [] } = flags;
  const named = evidence
    .filter((value) => !isAddress(value))
    .flatMap((path) => (isFolder(path) ? evidenceFilesIn(path) : path));
  const resolved = resolveFlags(globalFlagsOf(flags), session);
  const hasCluster = resolved.endpoints !== undefined;
  const isNamed = evidence.length + directories.length > 0;
  const roots =
    flags.tsaRoots === undefined
      ? undefined
      : (await import('../archive/shared.js')).readRoots(flags.tsaRoots);
  if (named.length > 0 && pinned.length === 0 && published === null)
    requireSetting(resolved, 'genesis', 'it says whose evidence to trust');
  const withoutEvidence = ({ examination }: Evidence, warning: string, remedy: string): Promise<void> => {
    if (flags.saveProof) throw usageError(`--save-proof needs evidence; ${remedy}`);
    warnerOf(session)(warning);
    return work({
      examination,
      geneses: [],
      hasGenesis: pinned.length > 0,
      refused: new Map(),
      failure: null,
    });
  };
  const withoutSources = () => new Sources(request, { pinned, published }, [], [], roots).open();
  if (directories.length > 0 && pinned.length === 0)
    return withoutEvidence(
      await withoutSources(),
      `anybody can make a genesis, so only alterations are found until you name the TAA of ${directories.join(' and ')}; ${NAME_THE_TAA}`,
      NAME_THE_TAA,
    );
  if (!isNamed && !hasCluster) {
    const found = await withoutSources();
    const { refusedEvidence, unreadEvidence } = found.examination.roles();
    if (found.hasFiles || refusedEvidence.size > 0) return work(found);
    if (request.roots !== undefined && pinned.length + unreadEvidence.length === 0 && !flags.saveProof)
      return work({ ...found, hasGenesis: false });
    return withoutEvidence(
      found,
      unreadEvidence.length > 0
        ? "the evidence beside the documents counts only with the TAA's --genesis, so only alterations are found"
        : 'without --evidence, --endpoints or --data-dir there is no evidence about clocks, so only alterations are found',
      'give --endpoints, --data-dir or --evidence',
    );
  }
  const withCluster = async (then: (log: OpenLog) => Promise<void>): Promise<void> =>
    (await import('./logs.js')).withCluster(globalFlagsOf(flags), session, then);
  const workWith = async (logs: readonly OpenLog[]): Promise<void> => {
    const sources = new Sources(request, { pinned, published }, named, logs, roots);
    if (!hasCluster || !isNamed || sources.isNamedForEachTaa) return work(await sources.open());
    return withCluster(async (cluster) => work(await sources.open(cluster)));
  };
  if (directories.length > 0) return (await import('./logs.js')).withCopies(directories, session, workWith);
  return hasCluster && !isNamed ? withCluster((cluster) => workWith([cluster])) : workWith([]);
}

const isOf = (log: OpenLog, { hash }: VerifiedGenesis): boolean => equalBytes(log.genesis.hash, hash);

/** Sorts the files, addresses and logs that flags name by their TAA. Hourly lists are sought beside each evidence file. */
class Sources {
  readonly #geneses: readonly VerifiedGenesis[];
  readonly #isPinned: boolean;
  readonly #logs: readonly OpenLog[];
  readonly #outsideDateRoots: readonly Uint8Array[] | undefined;
  readonly #request: Request;
  readonly #pools: TaaPools;
  readonly #files: FileEvidence;
  readonly #published: PublishedSources | null;
  readonly #withNamedFile = new Set<TaaPool>();
  #failure: CliError | null = null;

  /** @throws CliError usage if a named file is no evidence, or the logs do not go together */
  constructor(
    request: Request,
    { pinned, published }: Named,
    named: readonly string[],
    logs: readonly OpenLog[],
    outsideDateRoots: readonly Uint8Array[] | undefined,
  ) {
    const stated = distinctGeneses(logs.map(({ genesis }) => genesis));
    if (stated.length < logs.length)
      throw usageError('--data-dir names two copies of the log of one TAA; give only the newer copy');
    // Without a named genesis, the only log is that of the authenticated connection.
    this.#isPinned = pinned.length > 0;
    this.#geneses = this.#isPinned ? pinned : stated;
    this.#request = request;
    this.#logs = logs;
    this.#outsideDateRoots = outsideDateRoots;
    this.#pools = new TaaPools(this.#geneses, nodeVerifier, request.now, { outsideDateRoots });
    const folders = [...new Set(named.map((path) => dirname(path)))];
    this.#files = new FileEvidence(this.#pools, async (name, token) => [
      ...folders
        .map((folder) => join(folder, basename(name)))
        .filter((path) => existsSync(path))
        .map(diskFile),
      ...((await published?.findList(name, token)) ?? []),
    ]);
    this.#published = published;
    if (this.#geneses.length > 0) for (const path of named) this.#addNamed(path);
  }

  /** With one TAA, even a file of another TAA shows that the user wants no connection. */
  get isNamedForEachTaa(): boolean {
    const isNamed = (pool: TaaPool, i: number): boolean =>
      this.#withNamedFile.has(pool) ||
      this.#published?.hasFolderOf(pool) === true ||
      this.#logOf(i, this.#logs) !== undefined;
    return this.#geneses.length === 1 || this.#pools.all.every(isNamed);
  }

  async open(cluster?: OpenLog): Promise<Evidence & ProofSource & { readonly hasFiles: boolean }> {
    const files = this.#files;
    const logs = [...this.#logs, ...(cluster ? [cluster] : [])];
    for (const log of logs) if (!this.#geneses.some((one) => isOf(log, one))) this.#refuseLog(log);
    const demand = this.#outsideDateRoots && new OutsideDateDemand(this.#outsideDateRoots, this.#request.now);
    const published = this.#published;
    const examination = await examineDocuments({
      ...this.#request,
      evidence: files,
      isUnfetched: published?.isUnfetched,
      withLog: (pool, own) => {
        const log = this.#logOf(this.#pools.all.indexOf(pool), logs);
        const hasFiles = files.added.size > 0 || published !== null;
        const evidence =
          log === undefined ? own : withLog(own, pool, { ...log, ...log.gatherWith(demand) }, hasFiles);
        return published?.around(evidence, files) ?? evidence;
      },
    });
    await published?.addTo(files, examination.folder);
    return {
      examination,
      hasFiles: files.added.size > 0,
      partsFor: examination.partsFor,
      newPools: () => this.#pools.withoutEvidence(),
      newPlainPools: () => this.#pools.withoutEvidence({}),
      possiblyOld: () => logs.flatMap((log) => log.possiblyOld() ?? [])[0] ?? null,
      refused: files.refused,
      geneses: this.#geneses.map((one) => trustedTaa(one, this.#isPinned)),
      hasGenesis: true,
      failure: this.#failure ?? published?.failure ?? null,
    };
  }

  #logOf(position: number, logs: readonly OpenLog[]): OpenLog | undefined {
    return logs.find((log) => isOf(log, this.#geneses[position] as VerifiedGenesis));
  }

  #addNamed(path: string): void {
    const file = readFileOf('--evidence', path, { name: 'an evidence file', most: MAX_EVIDENCE_BYTES });
    const bytes = unarmoured(file, true);
    // A list is read again instead of being kept, which a pipe does not allow.
    const isList = hourlyListIn(bytes) !== null && statSync(path).isFile();
    const { taken, refusal } = isList
      ? this.#files.addHourlyList(diskFile(path), bytes)
      : this.#files.addBytes(path, bytes);
    for (const { by } of taken) this.#withNamedFile.add(by);
    if (refusal === null) return;
    const message = `${taken.length > 0 ? 'a part of ' : ''}${path}: ${explainRefusal(refusal).en}`;
    if (refusal.code === 'EVIDENCE_UNREADABLE') throw new CliError(exitCodes.usage, refusal.code, message);
    // The file may be of the TAA whose genesis could not be fetched.
    if (this.#published?.lacksGenesis === true) return;
    this.#failure ??= new CliError(exitCodes.verificationFailed, refusal.code, message);
  }

  #refuseLog({ name, genesis: { genesis, hash } }: OpenLog): void {
    const reason = { code: 'LOG_OF_UNKNOWN_TAA', taa: genesis.clusterId, fingerprint: hexOf(hash) } as const;
    this.#files.refused.set(name, { reason, isPartlyUsed: false });
    const message = `${name}: ${explainRefusal({ reason }).en}; check --genesis`;
    this.#failure ??= new CliError(exitCodes.verificationFailed, 'ANOTHER_CLUSTER', message);
  }
}
