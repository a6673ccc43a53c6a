/**
 * Gives `taactl check` the answer for each token from the log of a cluster, or from a copy of that log. A coverage statement answers if it
 * gives a Yes, because one statement serves a whole day. Any other token gets its bracket.
 */

import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/signature-cache.js';
import { CliError } from '../../cluster-client/errors.js';
import { JudgeNotReady } from '#evidence/answer/judge-not-ready.js';
import type { OutsideDateDemand } from '#evidence/answer/outside-date.js';
import { nextStep } from '#evidence/answer/reason.js';
import { bilingual, joinClauses, type Bilingual } from '#evidence/answer/text.js';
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
import { SearchCutShort } from './device-search.js';
import { anchoredLists, proofPartsOf, withPartners, type FoundLists } from './proof-parts.js';
import { sharedJudging, type EvidenceSource, type FetchedDoubts, type MomentEvidence } from './source.js';
import { statementJudge } from './statement-judge.js';
import { evidenceAmong, rulesOutOtherHolders, type UnitDirectory } from './token-signer.js';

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
  // Finding the devices verifies the token's signature.
  const known = new WeakMap<TimeStampToken, readonly EvidenceSource[]>();
  const sourcesOf = (token: TimeStampToken): readonly EvidenceSource[] => {
    const sources = known.get(token) ?? directory.devicesOf(token, verifier).map(sourceOf).map(cached);
    known.set(token, sources);
    return sources;
  };
  const expect = (tokens: readonly TimeStampToken[]): void => {
    for (const source of new Set(tokens.flatMap(sourcesOf)))
      source.expect?.(tokens.filter((token) => sourcesOf(token).includes(source)));
  };
  const { indexRefusal } = directory;
  const brackets = async (
    sources: readonly EvidenceSource[],
    token: TimeStampToken,
  ): Promise<MomentEvidence> => {
    const query = queryOfToken(token);
    const fetch = () => evidenceAmong(sources, query, query.when, shared);
    if (indexRefusal === undefined) return fetch();
    // Whatever the present holders of the key cannot show, an earlier holder may.
    const evidence = sources.length === 0 ? null : await fetch().catch(nullIfGap);
    if (evidence === null || !rulesOutOtherHolders(evidence)) throw needsIndex(indexRefusal);
    return evidence;
  };
  let byStatement: ReturnType<typeof statementJudge> | undefined;
  const judge = async (token: TimeStampToken, bytes: Uint8Array): Promise<TokenVerdict | null> => {
    const sources = sourcesOf(token);
    if (sources.length === 0 && indexRefusal !== undefined) throw needsIndex(indexRefusal);
    if (sources.length === 0) return checkSignature(token, directory.units) === 'wrong' ? forgedToken : null;
    for (const source of sources) {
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
    const { files, inLog, joint } = await brackets(sources, token);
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
    let found: readonly FoundLists[] = await listsAmong(sourcesOf(token), token);
    // A host may record the tokens of a unit that is registered only for its partner.
    if (found.length === 0) found = withPartners(await brackets(sourcesOf(token), token));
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
      knowsSigner: (token: TimeStampToken) => Promise.resolve(sourcesOf(token).length > 0),
      expect,
      partsFor: (token: TimeStampToken) =>
        withRetries(
          async () => {
            const sources = sourcesOf(token);
            if (sources.length === 0 && indexRefusal === undefined) return [];
            return proofPartsOf(await brackets(sources, token));
          },
          () => [],
        ),
    },
  );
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

function nullIfGap(error: unknown): null {
  if (reasonOfGap(error) === null) throw error;
  return null;
}

/** Null unless the error concerns only this token, so that the run can go on. */
function reasonOfGap(error: unknown): Bilingual | null {
  if (error instanceof RpcError && error.reason === 'NOT_FOUND')
    return bilingual('the log holds no audit around that time', 'その時点の前後の監査がログにありません');
  if (error instanceof RpcError && error.reason === 'NOT_YET_PUBLISHED')
    return joinClauses(
      bilingual('no checkpoint covers its audits yet', '監査の記録を含むチェックポイントがまだありません'),
      nextStep('check again later', '後でもう一度検証してください'),
    );
  if (error instanceof SearchCutShort)
    return joinClauses(
      bilingual('the search for its audits ended at its limit', '監査の検索が上限に達しました'),
      nextStep(
        'check the token against an archive with --data-dir',
        '--data-dir でアーカイブを指定して確認してください',
      ),
    );
  if (error instanceof CliError && error.code === 'USAGE')
    return joinClauses(
      bilingual('several devices had this unit', 'このユニットは複数の機器に登録されていました'),
      nextStep(
        'ask about one device with taactl cert get DEVICE --token FILE',
        'taactl cert get DEVICE --token FILE で機器を指定してください',
      ),
    );
  return null;
}
