/** Gathers the facts of all trusted TAAs about each time-stamp token, and gives the answer that they add up to. */

import { decideToken, hasServed, isOnRecord, keysAtStake } from '#evidence/answer/decide/token.js';
import { answerToken } from '#evidence/answer/explain-token.js';
import type { TaaFacts } from '#evidence/answer/taa-facts.js';
import type { Theft } from '#evidence/moment/doubts/theft.js';
import type { TaaName, AskTaas, GatherHints } from '#evidence/answer/token-verdict.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';

export interface TokenEvidence {
  readonly askTaas: AskTaas;
  /** What a proof file must hold to give the same verdict. */
  readonly partsFor: (token: TimeStampToken, bytes: Uint8Array) => Promise<readonly Uint8Array[]>;
}

/** All the evidence of one TAA, from whatever source. */
export interface TaaEvidence extends GatherHints, Pick<TokenEvidence, 'partsFor'> {
  readonly taa: TaaName;
  readonly gather: (token: TimeStampToken, bytes: Uint8Array) => Promise<TaaFacts>;
  /** @param key SHA-256 of the key of a unit */
  readonly theftOf: (key: Uint8Array) => Promise<Theft | null>;
}

/** Asks each TAA about each token. Every verdict names its TAA. */
export function combineTaas(taas: readonly TaaEvidence[]): TokenEvidence {
  const gatherAll = async (token: TimeStampToken, bytes: Uint8Array) => {
    const all = [];
    for (const evidence of taas)
      all.push({
        ...(await evidence.gather(token, bytes)),
        taa: evidence.taa,
        evidence,
        thefts: [] as Theft[],
      });
    for (const key of keysAtStake(all))
      for (const { evidence, thefts } of all) {
        const theft = await evidence.theftOf(key);
        if (theft !== null) thefts.push(theft);
      }
    return all;
  };
  const askTaas: AskTaas = async (token, bytes) => answerToken(await gatherAll(token, bytes));
  const logs = taas.filter(({ knowsSigner }) => knowsSigner !== undefined);
  const hints: GatherHints = {
    knowsSigner: async (token) =>
      (await Promise.all(logs.map(async (log) => log.knowsSigner?.(token)))).includes(true),
    expect: (tokens) => {
      for (const log of logs) log.expect?.(tokens);
    },
  };
  const partsFor: TokenEvidence['partsFor'] = async (token, bytes) => {
    const all = await gatherAll(token, bytes);
    const deciding = decideToken(all)?.verdict.taa;
    const parts: Uint8Array[] = [];
    for (const facts of all) {
      const own = decideToken([facts])?.verdict;
      // A verifier that lacks one of the geneses warns about its parts, so a TAA that has no say is left out.
      if (facts.taa === deciding || hasServed(own) || isOnRecord(own))
        parts.push(...(await facts.evidence.partsFor(token, bytes)));
      parts.push(...facts.thefts.flatMap(({ files }) => files));
    }
    return parts;
  };
  const [only] = taas.length === 1 ? taas : [];
  return {
    askTaas: logs.length === 0 ? askTaas : Object.assign(askTaas, hints),
    partsFor: only?.partsFor ?? partsFor,
  };
}
