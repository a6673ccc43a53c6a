/** What people are told when no node in reach could prove that its state is current. */

import { formatRoughly } from '#base/time/duration-text.js';
import { NS_PER_S } from '#base/time/types.js';
import { bilingual, type Bilingual } from '#evidence/answer/text.js';
import { CliError, exitCodes } from './errors.js';

export interface PossiblyOld {
  readonly node: string;
  /** The age of the newest record behind the answer; null if the node cannot tell. */
  readonly ageSeconds: number | null;
}

/** A clause without a final stop. */
export const possiblyOldReason = ({ node }: PossiblyOld): Bilingual =>
  bilingual(
    `${node} cannot prove that it is current, so newer doubts may be missing`,
    `${node} の状態が最新であることを確認できないため、新しい疑義が反映されていない可能性があります`,
  );

export function possiblyOldWarning({ node, ageSeconds }: PossiblyOld): string {
  const age = ageSeconds === null ? 'of unknown age' : `${formatRoughly(BigInt(ageSeconds) * NS_PER_S)} old`;
  return `this may be out of date: ${node} cannot prove that it is current, and its state is ${age}; taactl status says why`;
}

/** @param what is refused, such as `no proof file is made` @throws CliError unless `old` is null */
export function requireCurrent(old: PossiblyOld | null, what: string): void {
  if (old === null) return;
  const message = `${what}: ${possiblyOldReason(old).en}. Try again when taactl status shows a quorum`;
  throw new CliError(exitCodes.notReachable, 'POSSIBLY_OLD', message);
}
