/** Formats the closing of a cluster for `taactl`, as JSON and as text. */

import { hexOf } from '#base/bytes.js';
import { closingSentences } from '#evidence/messages/details/closing.js';
import type { Closing } from '#evidence/doubts/closing.js';
import { utc } from './time-text.js';

export const closingJson = ({ at, successor }: Closing): { at: string; successor: string | null } => ({
  at: utc(at),
  successor: successor === undefined ? null : hexOf(successor),
});

export const closingFields = (closed: Closing | null | undefined): readonly (readonly [string, string])[] =>
  closed == null ? [] : [['closed', closingSentences(closed).en]];
