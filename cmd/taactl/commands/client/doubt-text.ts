/** Describes a doubt in one line, for `taactl client list`, `show` and `history`. */

import { isOpenEnded, type Doubt } from '#evidence/doubts/doubt.js';
import { utc } from '#operations/operator/time-text.js';
import { causeCodeOf, concernTitle } from '#state-machine/concerns/titles.js';

export function doubtText(doubt: Doubt): string {
  const { id, since, until, reported } = doubt;
  const title = concernTitle({ kind: 'doubt', cause: causeCodeOf(doubt) }, 'en');
  const from = since === null ? 'an unknown time' : utc(since);
  const to = isOpenEnded(doubt) ? 'on' : `to ${utc(until)}`;
  return `doubt ${id}: ${title}; from ${from} ${to}, reported at ${utc(reported)}`;
}
