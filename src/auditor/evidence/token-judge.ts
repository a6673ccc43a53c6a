/** Answers for the tokens of `taactl check` from a log, with the evidence that `taactl cert get --token` would fetch for each. */

import { setTimeout as delay } from 'node:timers/promises';
import { nodeVerifier } from '../../base/crypto.js';
import { cachingVerifier } from '../../base/signature-cache.js';
import { CliError } from '../../client/errors.js';
import { bilingual, type Bilingual } from '../../verify/answer/text.js';
import type { BundleTrust } from '../../verify/certificate/bundle.js';
import {
  forgedToken,
  verdictOfMoment,
  type TokenJudge,
  type TokenVerdict,
} from '../../verify/documents/judge.js';
import { judgeMoment, readMomentQuery } from '../../verify/moment/index.js';
import { checkSignature, type TimeStampToken } from '../../verify/time-stamp-token.js';
import { RpcError } from '../../wire/rpc-error.js';
import type { EvidenceSource, FetchedDoubts } from './source.js';
import { evidenceAmong, type UnitDirectory } from './token-signer.js';

/** A long run outlasts a rate limit or an election. The pause grows with each attempt, to 14 s in all. */
const RETRY = { attempts: 8, pauseMs: 500 } as const;

/** The judge throws an RpcError if the cluster stays out of reach, and a CliError or ProofError if the log is damaged. */
export function logJudge<Device>(
  directory: UnitDirectory<Device>,
  sourceOf: (device: Device) => EvidenceSource,
  trust: BundleTrust,
): TokenJudge {
  const verifier = cachingVerifier(nodeVerifier);
  const cached = sourceCache();
  const judge: TokenJudge = async (token, bytes) => {
    const sources = directory.devicesOf(token).map(sourceOf).map(cached);
    if (sources.length === 0) return checkSignature(token, directory.units) === 'wrong' ? forgedToken : null;
    const asked = { token: bytes };
    const query = readMomentQuery(asked);
    if ('ok' in query) return verdictOfMoment(query);
    for (let attempt = 1; ; attempt++) {
      try {
        const { files, inLog } = await evidenceAmong(sources, asked, query.when, verifier);
        return verdictOfMoment(judgeMoment(files, asked, trust, verifier, inLog));
      } catch (error) {
        const reason = reasonOfGap(error);
        if (reason !== null) return notShown(reason);
        if (!(error instanceof RpcError && error.retryable) || attempt === RETRY.attempts) throw error;
        await delay(attempt * RETRY.pauseMs);
      }
    }
  };
  return Object.assign(judge, {
    knowsSigner: (token: TimeStampToken) => Promise.resolve(directory.devicesOf(token).length > 0),
  });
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

/** Null unless the error concerns only this token, so that the run can go on. */
function reasonOfGap(error: unknown): Bilingual | null {
  if (error instanceof RpcError && error.reason === 'NOT_FOUND')
    return bilingual('the log holds no audit around that time', 'その時点の前後の監査がログにありません');
  if (error instanceof RpcError && error.reason === 'NOT_YET_PUBLISHED')
    return bilingual(
      'no checkpoint covers its audits yet',
      '監査の記録を含むチェックポイントがまだありません',
    );
  if (error instanceof CliError && error.code === 'USAGE')
    return bilingual(
      'several devices had this unit; ask for one with taactl cert get DEVICE --token FILE',
      'このユニットは複数の機器に登録されていました。taactl cert get DEVICE --token FILE で機器を指定してください',
    );
  return null;
}
