import { byPrecedence, type TokenJudge, type TokenVerdict } from '../verify/answer/token-verdict.js';

/** Makes one judge of several, for evidence about several TSAs. To add up evidence about one TSA, use an `EvidencePool`. */
export const combineJudges =
  (judges: readonly TokenJudge[]): TokenJudge =>
  async (token, bytes) => {
    let chosen: TokenVerdict | null = null;
    for (const judge of judges) {
      const verdict = await judge(token, bytes);
      if (verdict !== null && (chosen === null || byPrecedence(verdict, chosen) < 0)) chosen = verdict;
    }
    return chosen;
  };
