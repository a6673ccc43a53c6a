/** The warning that is shown when no reachable node could prove that its state is current. */

import { formatRoughly } from '#base/time/duration-text.js';
import { NS_PER_S } from '#base/time/types.js';
import { cannotProveCurrent } from '#evidence/messages/sentences/covered.js';
import { CliError, exitCodes } from './errors.js';

export interface PossiblyOld {
  readonly node: string;
  /** The age of the newest record behind the answer; null if the node cannot tell. */
  readonly ageSeconds: number | null;
}

/** @param isOfSubscriber true if the reader is a subscriber's person, who may not run `taactl status` */
export function possiblyOldWarning({ node, ageSeconds }: PossiblyOld, isOfSubscriber: boolean): string {
  const age = ageSeconds === null ? 'of unknown age' : `${formatRoughly(BigInt(ageSeconds) * NS_PER_S)} old`;
  const warning = `this may be out of date: ${node} cannot prove that it is current, and its state is ${age}`;
  return isOfSubscriber ? warning : `${warning}; taactl status says why`;
}

/** @param what is refused, such as `no proof file is made` @throws CliError unless `old` is null */
export function requireCurrent(old: PossiblyOld | null, what: string): void {
  if (old === null) return;
  const message = `${what}: ${cannotProveCurrent(old.node).en}. Try again when taactl status shows a quorum`;
  throw new CliError(exitCodes.notReachable, 'POSSIBLY_OLD', message);
}
