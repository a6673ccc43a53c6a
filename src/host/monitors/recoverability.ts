/** A log key on a token is lost with that token, and a recovery needs the log keys of a quorum. */
import type { NodeCore } from '../../node/node.js';
import { allowsRecovery, votersAmong } from '../backup/keys.js';

/** The warning in `taactl status` of a node whose log key is on a token, while too few copies are on record. */
export function recoverabilityWarnings({ signer, authority }: NodeCore): readonly string[] {
  if (!signer.status().some(({ key }) => key === 'log')) return [];
  const { current } = authority.membership();
  const onRecord = [...authority.backups()].flatMap(([node, { keysCopied }]) => (keysCopied ? [node] : []));
  const copied = votersAmong(current, onRecord).map(({ id }) => id);
  if (allowsRecovery(current, copied)) return [];
  const known =
    copied.length === 0 ? 'no copy is on record' : `copies are on record only for ${copied.join(', ')}`;
  return [
    `the log key is lost with its token, and a recovery needs the log keys of ${current.quorum} members at ${current.distinctSites} sites, but ${known}; keep a spare token elsewhere, and run taad backup with --spare-log-key URI`,
  ];
}
