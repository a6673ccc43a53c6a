/** Combines the evidence of several TAAs into one `Judge`, which gives the answer for each time-stamp token. */

import { combineAnswers, hasWeight, keysAtStake, type TaaAnswer } from '#evidence/answer/several-taas.js';
import type { Theft } from '#evidence/answer/theft.js';
import { type TaaName, type Judge, type JudgeHints, type Verdict } from '#evidence/answer/token-verdict.js';
import type { TimeStampToken } from '#evidence/time-stamp-token.js';

export interface TokenEvidence {
  readonly judge: Judge;
  /** What a proof file must hold to give the same verdict. */
  readonly partsFor: (token: TimeStampToken, bytes: Uint8Array) => Promise<readonly Uint8Array[]>;
}

/** All the evidence of one TAA, from whatever source. */
export interface TaaEvidence extends TokenEvidence {
  readonly taa: TaaName;
  /** `TaaAnswer.isFromLog` */
  readonly isFromLog?: boolean;
  /** @param key SHA-256 of the key of a unit */
  readonly theftOf: (key: Uint8Array) => Promise<Theft | null>;
}

/** Asks each TAA about each token. Every verdict names its TAA. */
export function combineTaas(taas: readonly TaaEvidence[]): TokenEvidence {
  const askEach = async (token: TimeStampToken, bytes: Uint8Array) => {
    const verdicts: (Verdict | null)[] = [];
    for (const { judge } of taas) verdicts.push(await judge(token, bytes));
    const keys = keysAtStake(verdicts);
    const answers: (TaaAnswer & TaaEvidence)[] = [];
    for (const [i, one] of taas.entries()) {
      const thefts: Theft[] = [];
      for (const key of keys) {
        const theft = await one.theftOf(key);
        if (theft !== null) thefts.push(theft);
      }
      answers.push({ ...one, verdict: verdicts[i] ?? null, thefts });
    }
    return answers;
  };
  const judge: Judge = async (token, bytes) => combineAnswers(await askEach(token, bytes));
  const logs = taas.map((one) => one.judge).filter(({ knowsSigner }) => knowsSigner !== undefined);
  const hints: JudgeHints = {
    knowsSigner: async (token) =>
      (await Promise.all(logs.map(async (log) => log.knowsSigner?.(token)))).includes(true),
    expect: (tokens) => {
      for (const log of logs) log.expect?.(tokens);
    },
  };
  const partsFor: TokenEvidence['partsFor'] = async (token, bytes) => {
    const answers = await askEach(token, bytes);
    const deciding = combineAnswers(answers)?.taa;
    const parts: Uint8Array[] = [];
    // A verifier that lacks one of the geneses warns about its parts, so a TAA that has no say is left out.
    for (const answer of answers) {
      if (answer.taa === deciding || hasWeight(answer)) parts.push(...(await answer.partsFor(token, bytes)));
      parts.push(...answer.thefts.flatMap(({ files }) => files));
    }
    return parts;
  };
  const [only] = taas.length === 1 ? taas : [];
  return {
    judge: logs.length === 0 ? judge : Object.assign(judge, hints),
    partsFor: only?.partsFor ?? partsFor,
  };
}
