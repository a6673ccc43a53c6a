/**
 * Gives `taactl check` the facts about each token from the log of a cluster, or from a copy of that log. A coverage statement is enough if it
 * gives a Yes, because one statement serves a whole day. Any other token gets its bracket.
 */

import { LruCache } from '#audit/lru-cache.js';
import { nodeVerifier } from '#base/crypto.js';
import { cachingVerifier } from '#base/caches/signature-cache.js';
import type { TaiNs } from '#base/time/types.js';
import type { OutsideDateDemand } from '#evidence/answer/outside-date.js';
import type { BundleTrust } from '#evidence/certificate/bundle.js';
import { bareOutcome, forgedToken, summariseMoment, type SourceOutcome } from '#evidence/answer/outcome.js';
import type { EvidenceFacts } from '#evidence/answer/taa-facts.js';
import type { GatherHints } from '#evidence/answer/token-verdict.js';
import type { FromLog } from '#evidence/moment/index.js';
import {
  decodeTokenListsFile,
  verifyTokenLists,
  type VerifiedTokenLists,
} from '#evidence/moment/list-file.js';
import type { Reason } from '#evidence/reasons/reason.js';
import { checkSignature, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { indexProgressIn, isWorthRepeating } from '#platform/wire/missing-history.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { retrying, THROUGH_ELECTION, type RetryRule } from '../../cluster-client/retry.js';
import { needsIndex, reasonsOfGap } from './gaps.js';
import { anchoredLists, proofPartsOf, withPartners, type FoundLists } from './proof-parts.js';
import { sharedJudging, type EvidenceSource, type FetchedDoubts, type MomentEvidence } from './source.js';
import { statementOutcomeFinder } from './statement-outcomes.js';
import type { UnitDirectory } from './unit-directory.js';
import { judgeEvidence, UnitHolders } from './unit-holders.js';

/** A gap in the evidence and a missing index outlast any election, so the run reports both at once. */
const RETRY: RetryRule = {
  ...THROUGH_ELECTION,
  isPassing: (error) =>
    isWorthRepeating(error) && reasonsOfGap(error) === null && indexProgressIn(error) === null,
};

/** The details and the proof of a document need the evidence of its tokens again, just after the check. */
const MAX_RECENT_TOKENS = 16;

export interface LogGatherer extends Required<GatherHints> {
  readonly gather: (token: TimeStampToken) => Promise<EvidenceFacts>;
  /** The files that `taactl cert get --token` would write, and the lists under their anchors; none if the log has no evidence for the token. */
  readonly fetch: (token: TimeStampToken) => Promise<FromLog>;
}

/**
 * The gatherer throws EvidenceNotReady if a token needs the index that the nodes are still building, or a scan that has failed. It throws an
 * RpcError if the cluster stays out of reach, and a CliError or ProofError if the log is damaged. `trust` must be of the log's own genesis.
 * @param now the reader's present time, against which the evidence in a copy of the log ages; absent for a running cluster
 */
export function logGatherer<Device>(
  directory: UnitDirectory<Device>,
  sourceOf: (device: Device) => EvidenceSource,
  trust: BundleTrust,
  demand?: OutsideDateDemand,
  now?: TaiNs,
): LogGatherer {
  const verifier = cachingVerifier(nodeVerifier);
  const shared = sharedJudging(verifier, now);
  const cached = sourceCache();
  const holders = new UnitHolders(directory, (device) => cached(sourceOf(device)), shared);
  const recent = new LruCache<TimeStampToken, MomentEvidence>(MAX_RECENT_TOKENS);
  const evidenceFor = async (token: TimeStampToken): Promise<MomentEvidence | null> => {
    const evidence = recent.get(token) ?? (await holders.evidenceFor(token));
    if (evidence !== null) recent.set(token, evidence);
    return evidence;
  };
  let byStatement: ReturnType<typeof statementOutcomeFinder> | undefined;
  const findOutcome = async (token: TimeStampToken): Promise<SourceOutcome | null> => {
    for (const source of holders.atFirst(token)) {
      if (source.indexedLog === null) break;
      byStatement ??= statementOutcomeFinder(
        source.indexedLog,
        (device) => doubtsOf(source, device),
        async (device) => (await source.ofDevice(device))?.indexedLog ?? null,
        trust,
        verifier,
      );
      const outcome = await byStatement(source.device, token);
      if (outcome !== null) return outcome;
    }
    const evidence = await evidenceFor(token);
    if (evidence === null) return checkSignature(token, holders.units) === 'wrong' ? forgedToken : null;
    return summariseMoment(judgeEvidence(evidence, token, shared));
  };
  const findAnchoredLists = async (token: TimeStampToken): Promise<readonly VerifiedTokenLists[]> => {
    let found: readonly FoundLists[] = await listsAmong(holders.known(token), token);
    // A host may record the tokens of a unit that is registered only for its partner.
    const evidence = found.length === 0 ? await evidenceFor(token) : null;
    if (evidence !== null) found = withPartners(evidence);
    const lists = (await anchoredLists(found)).map((file) => verifyTokenLists(file, trust, verifier));
    return lists.filter((file) => file.ok);
  };
  const gather = async (token: TimeStampToken): Promise<EvidenceFacts> => {
    const outcome = await findOutcome(token);
    if (outcome === null) return { outcomes: [] };
    const lists = demand && outcome.recordedAt !== undefined ? await findAnchoredLists(token) : [];
    return { outcomes: [outcome], outsideDate: demand?.findFacts(token, lists) };
  };
  return {
    gather: (token: TimeStampToken) => withRetries(() => gather(token), notShown),
    knowsSigner: (token: TimeStampToken) => Promise.resolve(holders.known(token).length > 0),
    expect: (tokens: readonly TimeStampToken[]) => holders.expect(tokens),
    fetch: (token: TimeStampToken) =>
      withRetries<FromLog>(
        async () => {
          const evidence = await evidenceFor(token);
          return evidence === null
            ? { files: [] }
            : { ...evidence.fromLog, files: await proofPartsOf(evidence) };
        },
        () => ({ files: [] }),
      ),
  };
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
  withoutEvidence: (reasons: readonly Reason[]) => T,
): Promise<T> {
  try {
    return await retrying(RETRY, fetch);
  } catch (error) {
    const reasons = reasonsOfGap(error);
    if (reasons !== null) return withoutEvidence(reasons);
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

const notShown = (reasons: readonly Reason[]): EvidenceFacts => ({
  outcomes: [bareOutcome('notShown', reasons)],
});
