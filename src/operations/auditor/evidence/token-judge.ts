/**
 * Gives `taactl check` the answer for each token from the log of a cluster, or from a copy of that log. A coverage statement answers if it
 * gives a Yes, because one statement serves a whole day. Any other token gets its bracket.
 */

import { nodeVerifier, type SignatureVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/signature-cache.js';
import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import type { OutsideDateDemand } from '#evidence/answer/outside-date.js';
import { bilingual, type Bilingual } from '#evidence/answer/text.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import {
  forgedToken,
  verdictAsJustFetched,
  verdictOfMoment,
  type TokenJudge,
  type TokenVerdict,
} from '#evidence/answer/token-verdict.js';
import { judgeMoment, queryOfToken } from '#evidence/moment/index.js';
import { decodeTokenListsFile, verifyTokenLists } from '#evidence/moment/list-file.js';
import { checkSignature, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { indexProgressIn, isWorthRepeating } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { retrying, THROUGH_ELECTION, type RetryRule } from '../../cluster-client/retry.js';
import { reasonOfGap } from './gaps.js';
import { anchoredLists, proofPartsOf, withPartners, type FoundLists } from './proof-parts.js';
import { sharedJudging, type EvidenceSource, type FetchedDoubts, type MomentEvidence } from './source.js';
import { statementJudge } from './statement-judge.js';
import { conclusiveEvidence, evidenceAmong } from './token-signer.js';
import type { UnitDirectory } from './unit-directory.js';

/** A gap in the evidence and a missing index outlast any election, so the run reports both at once. */
const RETRY: RetryRule = {
  ...THROUGH_ELECTION,
  isPassing: (error) =>
    isWorthRepeating(error) && reasonOfGap(error) === null && indexProgressIn(error) === null,
};

export interface LogJudge extends TokenJudge {
  /** The files that `taactl cert get --token` would write, and the lists under their anchors; none if the log has no evidence for the token. */
  readonly partsFor: (token: TimeStampToken, bytes: Uint8Array) => Promise<readonly Uint8Array[]>;
}

/**
 * The judge throws JudgeNotReady if a token needs the index that the nodes are still building, an RpcError if the cluster stays out of reach,
 * and a CliError or ProofError if the log is damaged. `trust` must be of the log's own genesis.
 */
export function logJudge<Device>(
  directory: UnitDirectory<Device>,
  sourceOf: (device: Device) => EvidenceSource,
  trust: BundleTrust,
  demand?: OutsideDateDemand,
): LogJudge {
  const verifier = cachingVerifier(nodeVerifier);
  const shared = sharedJudging(verifier);
  const cached = sourceCache();
  const holders = new UnitHolders(directory, (device) => cached(sourceOf(device)), verifier);
  /** Null if no device has had the token's unit. */
  const brackets = async (token: TimeStampToken): Promise<MomentEvidence | null> => {
    const query = queryOfToken(token);
    if (directory.withEarlierUnits !== undefined) {
      const evidence = await conclusiveEvidence(holders.atFirst(token), query, shared);
      if (evidence !== null) return evidence;
    }
    const sources = await holders.ever(token);
    return sources.length === 0 ? null : evidenceAmong(sources, query, query.when, shared);
  };
  let byStatement: ReturnType<typeof statementJudge> | undefined;
  const judge = async (token: TimeStampToken, bytes: Uint8Array): Promise<TokenVerdict | null> => {
    for (const source of holders.atFirst(token)) {
      if (source.indexedLog === null) break;
      byStatement ??= statementJudge(
        source.indexedLog,
        (device) => doubtsOf(source, device),
        async (device) => (await source.ofDevice(device))?.indexedLog ?? null,
        trust,
        verifier,
      );
      const verdict = await byStatement(source.device, token);
      if (verdict !== null) return verdict;
    }
    const evidence = await brackets(token);
    if (evidence === null) return checkSignature(token, holders.units) === 'wrong' ? forgedToken : null;
    const { files, inLog, joint } = evidence;
    const judged =
      joint !== null && inLog.length === 0
        ? joint
        : judgeMoment(files, { token: bytes }, trust, verifier, inLog);
    return verdictAsJustFetched(verdictOfMoment(judged));
  };
  const judgeWithDemand: typeof judge = async (token, bytes) => {
    const verdict = await judge(token, bytes);
    if (verdict === null || demand === undefined) return verdict;
    if (verdict.recordedAt === undefined) return demand.applyTo(verdict, token, []);
    let found: readonly FoundLists[] = await listsAmong(holders.known(token), token);
    // A host may record the tokens of a unit that is registered only for its partner.
    const evidence = found.length === 0 ? await brackets(token) : null;
    if (evidence !== null) found = withPartners(evidence);
    const lists = (await anchoredLists(found)).map((file) => verifyTokenLists(file, trust, verifier));
    return demand.applyTo(
      verdict,
      token,
      lists.filter((file) => file.ok),
    );
  };
  return Object.assign(
    (token: TimeStampToken, bytes: Uint8Array) => withRetries(() => judgeWithDemand(token, bytes), notShown),
    {
      knowsSigner: (token: TimeStampToken) => Promise.resolve(holders.known(token).length > 0),
      expect: (tokens: readonly TimeStampToken[]) => holders.expect(tokens),
      partsFor: (token: TimeStampToken) =>
        withRetries(
          async () => {
            const evidence = await brackets(token);
            return evidence === null ? [] : proofPartsOf(evidence);
          },
          () => [],
        ),
    },
  );
}

/** Finds the sources of the devices that have had a token's unit, and tells each source which tokens it will be asked about. */
class UnitHolders<Device> {
  readonly #first: UnitDirectory<Device>;
  /** The directory with the earlier units, once a token has needed them. */
  #complete: UnitDirectory<Device> | null = null;
  readonly #sourceOf: (device: Device) => EvidenceSource;
  readonly #verifier: SignatureVerifier;
  /** Finding the devices verifies the token's signature, so the results are kept. */
  readonly #inFirst = new WeakMap<TimeStampToken, readonly EvidenceSource[]>();
  readonly #inComplete = new WeakMap<TimeStampToken, readonly EvidenceSource[]>();
  #expected: readonly TimeStampToken[] = [];

  constructor(
    directory: UnitDirectory<Device>,
    sourceOf: (device: Device) => EvidenceSource,
    verifier: SignatureVerifier,
  ) {
    this.#first = directory;
    this.#sourceOf = sourceOf;
    this.#verifier = verifier;
  }

  /** All units that are known so far. */
  get units(): UnitDirectory<Device>['units'] {
    return (this.#complete ?? this.#first).units;
  }

  /** The holders according to the directory that the run began with, whatever earlier tokens have made it fetch. */
  atFirst(token: TimeStampToken): readonly EvidenceSource[] {
    return this.#find(token, this.#first, this.#inFirst);
  }

  /** The holders that are known so far. */
  known(token: TimeStampToken): readonly EvidenceSource[] {
    return this.#complete === null
      ? this.atFirst(token)
      : this.#find(token, this.#complete, this.#inComplete);
  }

  /** All holders. @throws JudgeNotReady */
  async ever(token: TimeStampToken): Promise<readonly EvidenceSource[]> {
    const complete = (await this.#first.withEarlierUnits?.()) ?? null;
    if (complete instanceof RpcError) throw needsIndex(complete);
    if (complete !== this.#complete) {
      this.#complete = complete;
      // The other tokens of a removed unit can now share one search too.
      this.expect(this.#expected);
    }
    return this.known(token);
  }

  expect(tokens: readonly TimeStampToken[]): void {
    this.#expected = tokens;
    for (const source of new Set(tokens.flatMap((token) => this.known(token))))
      source.expect?.(tokens.filter((token) => this.known(token).includes(source)));
  }

  #find(
    token: TimeStampToken,
    directory: UnitDirectory<Device>,
    found: WeakMap<TimeStampToken, readonly EvidenceSource[]>,
  ): readonly EvidenceSource[] {
    const sources = found.get(token) ?? directory.devicesOf(token, this.#verifier).map(this.#sourceOf);
    found.set(token, sources);
    return sources;
  }
}

async function listsAmong(
  sources: readonly EvidenceSource[],
  token: TimeStampToken,
): Promise<readonly FoundLists[]> {
  const found: FoundLists[] = [];
  for (const source of sources) {
    const tokens = await source.listFile(token);
    if (decodeTokenListsFile(tokens).records.length > 0) found.push({ source, tokens });
  }
  return found;
}

const doubtsOf = async (source: EvidenceSource, device: string): Promise<FetchedDoubts> =>
  (await source.ofDevice(device))?.doubts() ?? { ok: false, message: `${device} is not registered` };

/** @param withoutEvidence gives the result if the log has no evidence for this one token */
async function withRetries<T>(
  fetch: () => Promise<T>,
  withoutEvidence: (reason: Bilingual) => T,
): Promise<T> {
  try {
    return await retrying(RETRY, fetch);
  } catch (error) {
    const reason = reasonOfGap(error);
    if (reason !== null) return withoutEvidence(reason);
    throw error instanceof RpcError && indexProgressIn(error) !== null ? needsIndex(error) : error;
  }
}

/** Fetches the doubts of a device once in a run, because the cluster may write a record to date each file. Rows state that date. */
function sourceCache(): (source: EvidenceSource) => EvidenceSource {
  const sources = new Map<string, EvidenceSource>();
  return function cached(source) {
    let doubts: FetchedDoubts | undefined;
    let genesisFile: Uint8Array | undefined;
    const known: EvidenceSource = sources.get(source.device) ?? {
      ...source,
      doubts: async () => {
        const fetched = doubts ?? (await source.doubts());
        // Otherwise one refused call would make every answer provisional.
        if (!fetched.ok && fetched.error?.reason === 'RATE_LIMITED') throw fetched.error;
        return (doubts = fetched);
      },
      genesisFile: async () => (genesisFile ??= await source.genesisFile()),
      ofDevice: async (device) => {
        const other = sources.get(device) ?? (await source.ofDevice(device));
        return other && cached(other);
      },
    };
    sources.set(source.device, known);
    return known;
  };
}

const notShown = (reason: Bilingual): TokenVerdict => ({
  answer: 'notShown',
  reason,
  tsa: null,
  device: null,
  knownAt: null,
});

function needsIndex(refusal: RpcError): JudgeNotReady {
  const progress = indexProgressIn(refusal);
  const [en, ja] =
    progress === null
      ? [refusal.detail, refusal.detail]
      : [
          `${progress.read} of ${progress.size} records are read`,
          `${progress.size} 件中 ${progress.read} 件を読み込み済み`,
        ];
  const reason = bilingual(
    `this stamp needs the index of the log, which the nodes are still building (${en}); check again later`,
    `このタイムスタンプの判定には、ノードが作成中のログの索引が必要です（${ja}）。後でもう一度検証してください`,
  );
  return new JudgeNotReady(reason, { cause: refusal });
}
