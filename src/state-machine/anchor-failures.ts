/** The reasons why an outside service gave no anchor. ./anchors.ts applies the attempts. */

import { tsaFailures } from '#evidence/token/audit.js';

export const anchorFailures = [
  ...tsaFailures,
  'WRONG_IMPRINT',
  'WRONG_SIGNATURE',
  'CERTIFICATE_NOT_VALID',
  'AUDITED_HERE',
  'DATED_AHEAD',
] as const;
export type AnchorFailure = (typeof anchorFailures)[number];
