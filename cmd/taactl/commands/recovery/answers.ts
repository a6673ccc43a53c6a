/** Formats a recovery, the boundary between two incarnations of the cluster, as JSON and as text. */

import type { RecoveredBoundary } from '#evidence/members/membership-chain.js';

export const recoveryJson = ({ lastIndex, allowedBy, ...recovery }: RecoveredBoundary) => ({
  ...recovery,
  lastIndex: String(lastIndex),
  allowedBy: [...allowedBy],
});

export const recoveryText = ({ node, lastIndex, reason, orderedBy, allowedBy }: RecoveredBoundary): string =>
  `${node} went on alone after entry ${lastIndex} of the consensus log: ${reason}; ordered by ${orderedBy}, ` +
  `allowed with the keys of ${allowedBy.join(', ')}; what only the lost nodes held is not in this log`;
