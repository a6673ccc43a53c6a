/** Which doubts apply to the certificate of a past audit. */

import { doubtsAbout, type Doubt } from '../verify/doubts/doubt.js';
import type { AuditRow } from './audit-row.js';

/** Empty for an audit without a certificate: it vouches for nothing that could be doubted. */
export function doubtsOfAudit(
  doubts: readonly Doubt[],
  device: string,
  { node, found, end }: Pick<AuditRow, 'node' | 'found' | 'end'>,
): readonly Doubt[] {
  if (end?.kind !== 'certified' || found === null) return [];
  return doubtsAbout(doubts, { device, certificates: [{ node, measured: found }] });
}
