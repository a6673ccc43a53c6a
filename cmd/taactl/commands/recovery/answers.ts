/** Formats the description of a recovery, the point at which a cluster continued after losing its majority, as JSON and as text. */

import type { RecoveredBoundary } from '#evidence/members/membership-chain.js';

export const recoveryJson = ({ lastIndex, allowedBy, ...recovery }: RecoveredBoundary) => ({
  ...recovery,
  lastIndex: String(lastIndex),
  allowedBy: [...allowedBy],
});

export const recoveryText = ({ node, lastIndex, reason, orderedBy, allowedBy }: RecoveredBoundary): string =>
  `${node} went on alone after entry ${lastIndex} of the consensus log: ${reason}; ordered by ${orderedBy}, ` +
  `allowed with the keys of ${allowedBy.join(', ')}; what only the lost nodes held is not in this log`;
