/** Gathers the facts about a token from the files and the log of one TAA. It chooses what to fetch, and never an answer. */

import { isCovered } from '#evidence/moment/rules/answer.js';
import { decideToken } from '#evidence/answer/decide/token.js';
import { isUnrelated } from '#evidence/answer/outcome.js';
import type { EvidenceFacts, TaaFacts } from '#evidence/answer/taa-facts.js';
import { isTheftOf, type Theft } from '#evidence/moment/doubts/theft.js';
import type { GatherHints, TokenVerdict } from '#evidence/answer/token-verdict.js';
import { isAboutKey, type Doubt } from '#evidence/doubts/doubt.js';
import type { FromLog } from '#evidence/moment/index.js';
import type { TaaPool } from '#evidence/proof/taa-pools.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import type { TaaEvidence } from '../documents/combine-taas.js';
import type { FilesOfTaa } from './file-evidence.js';

/** The log of a running cluster, or a copy of it. */
export interface Log extends Required<GatherHints> {
  readonly gather: (token: TimeStampToken) => Promise<EvidenceFacts>;
  readonly fetch: (token: TimeStampToken) => Promise<FromLog>;
  readonly doubts: () => Promise<readonly Doubt[]>;
  readonly doubtsFile: (device: string) => Promise<{ ok: true; file: Uint8Array } | { ok: false }>;
  readonly possiblyOld: () => { readonly node: string } | null;
}

const verdictOf = (facts: TaaFacts): TokenVerdict | undefined => decideToken([facts])?.verdict;

const isSilent = (verdict: TokenVerdict | undefined): boolean =>
  verdict === undefined || isUnrelated(verdict);

export function withLog(files: FilesOfTaa, pool: TaaPool, log: Log, hasFiles: boolean): TaaEvidence {
  let lacksDoubts: boolean | undefined;
  const gatherBoth: TaaEvidence['gather'] = async (token, bytes) => {
    const areFilesNeeded =
      hasFiles &&
      (!isSilent(verdictOf(await files.gather(token, bytes))) ||
        (lacksDoubts ??= await knowsLess(log, pool)));
    if (!areFilesNeeded) return { log: await log.gather(token) };
    const together = await files.gather(token, bytes, await log.fetch(token));
    const verdict = verdictOf(together);
    const answer = verdict?.answer ?? 'notShown';
    const mayLogDiffer =
      isSilent(verdict) || answer === 'provisional' || (isCovered(answer) && log.possiblyOld() !== null);
    return mayLogDiffer ? { ...together, log: await log.gather(token) } : together;
  };
  return {
    taa: files.taa,
    gather: async (token, bytes) => ({
      ...(await gatherBoth(token, bytes)),
      isFromLog: true,
      possiblyOldNode: log.possiblyOld()?.node,
    }),
    knowsSigner: log.knowsSigner,
    expect: log.expect,
    partsFor: async (token, bytes) => files.partsFor(token, bytes, await log.fetch(token)),
    theftOf: theftFinder(pool, log),
  };
}

/** A doubt in the user's files counts for every token, also if the log is an older copy, or was rewritten without the doubt. */
async function knowsLess(log: Log, { pool }: TaaPool): Promise<boolean> {
  for (const device of pool.devices) {
    // A failed call only chooses the slower way, which reads the files and the log together.
    const fetched = await log.doubtsFile(device).catch(() => null);
    if (fetched?.ok !== true || pool.knowsMoreThan(fetched.file)) return true;
  }
  return false;
}

/** Asks by the key and not by the token, because a subscriber or a backup no longer knows a stolen unit that was removed. */
function theftFinder({ pool }: TaaPool, log: Log): TaaEvidence['theftOf'] {
  let listed: readonly Doubt[] | undefined;
  const fetched = new Set<string>();
  return async (key): Promise<Theft | null> => {
    listed ??= await log.doubts();
    const reports = listed.filter((doubt) => isAboutKey(doubt, key));
    for (const device of reports.flatMap(({ devices }) => devices.slice(0, 1))) {
      if (fetched.has(device)) continue;
      fetched.add(device);
      const doubts = await log.doubtsFile(device);
      if (doubts.ok) pool.add(doubts.file);
    }
    // A copy of the log may end between the report and the next doubts file.
    const doubt = reports.find((one) => isTheftOf(one, key));
    return pool.theftOf(key) ?? (doubt === undefined ? null : { doubt, knownAt: doubt.reported, files: [] });
  };
}
