/** Warns before an order shows documents to all subscribers. If the sharing looks like a mistake, a person at a terminal must also confirm it. */

import { READ_BY_ALL, type Sharing } from '#operations/operator/register/sharing.js';
import { warnerOf, type GlobalFlags, type Session } from '../../cli/settings.js';
import { confirm } from '../../order/confirm.js';

export function warnOfSharings(session: Session, sharings: readonly Sharing[]): void {
  const warn = warnerOf(session);
  for (const { entry } of sharings) warn(`warning: ${entry}: ${READ_BY_ALL}`);
  if (sharings.some(({ isLikelyMistake }) => isLikelyMistake))
    warn('to show a contract only to its own subscriber, give --readers subscribers --subscriber ID');
}

/** @throws CliError if the person does not answer yes */
export async function confirmSharings(
  flags: GlobalFlags,
  session: Session,
  sharings: readonly Sharing[],
): Promise<void> {
  warnOfSharings(session, sharings);
  const doubtful = sharings.filter(({ isLikelyMistake }) => isLikelyMistake).map(({ entry }) => entry);
  if (doubtful.length > 0) await confirm(flags, session, `Let all subscribers read ${doubtful.join(', ')}?`);
}
