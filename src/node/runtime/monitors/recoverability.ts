/** Raises findings while backups or copies of keys are missing. A recovery, and so every restore, needs the log keys of a quorum of nodes. */
import type { StateMachine } from '#state-machine/api.js';
import type { NodeCore } from '../../core/node.js';
import { allowsRecovery, keysForRecovery, votersAmong } from '../backup/keys.js';
import type { SafeNote } from '../backup/safe-note.js';

/** The note about the node's own safe, of which the log learns only with the next backup. Null if it was never filled. */
type OwnSafe = Pick<SafeNote, 'hasLogKey'> | null | 'unread';

type KeyRecords = Pick<StateMachine, 'membership' | 'backups'>;

/** What a recovery needs and what is on record; null if the copies suffice. */
function shortfallOf(stateMachine: KeyRecords): string | null {
  const { current } = stateMachine.membership();
  const onRecord = [...stateMachine.backups()].flatMap(([node, { keysCopied }]) =>
    keysCopied ? [node] : [],
  );
  const copied = votersAmong(current, onRecord).map(({ id }) => id);
  if (allowsRecovery(current, copied)) return null;
  const known =
    copied.length === 0 ? 'no copy is on record' : `copies are on record only for ${copied.join(', ')}`;
  return `a recovery needs ${keysForRecovery(current)}, but ${known}`;
}

function fillRemedy(safe: OwnSafe): string {
  if (safe === 'unread') return 'Fill its safe, unless that is done';
  if (safe === null) return 'Fill its safe';
  return safe.hasLogKey
    ? 'Its safe is filled'
    : 'Fill its safe with --spare-log-key URI, because the log key is on a token';
}

/** Names only the steps that are still missing. */
function copyRemedy(safe: OwnSafe, hasHistory: boolean): string {
  const report = hasHistory
    ? 'Its next backup reports the copy, and systemctl list-timers says when. If that is too late, run sudo systemctl start taad-backup'
    : 'The daily backup reports the copy once the history has arrived';
  return `${fillRemedy(safe)}. ${report} (docs/guides/backup.md)`;
}

/** The warning in `taactl status` of a node whose log key is on a token, and would be lost with that token. */
export function recoverabilityWarnings({ signer, stateMachine }: NodeCore): readonly string[] {
  const shortfall = signer.status().some(({ key }) => key === 'log') ? shortfallOf(stateMachine) : null;
  if (shortfall === null) return [];
  return [
    `the log key is lost with its token, and ${shortfall}; keep a spare token elsewhere, and make a backup with --spare-log-key URI`,
  ];
}

/**
 * What this voter lacks although the cluster could be restored. That is a warning if a former member at its site had it, because a new node
 * takes over neither the backup nor the copy of the keys. Otherwise people may have chosen it, and it is a note. So it is while
 * the node only waits for its history.
 */
export function ownBackupGaps(
  stateMachine: KeyRecords,
  node: string,
  safe: OwnSafe,
  hasHistory: boolean,
): { readonly warnings: readonly string[]; readonly notes: readonly string[] } {
  const { current } = stateMachine.membership();
  const backups = stateMachine.backups();
  const member = votersAmong(current, [node])[0];
  const own = backups.get(node);
  if (member === undefined || own?.keysCopied === true || shortfallOf(stateMachine) !== null)
    return { warnings: [], notes: [] };
  const lacks = own === undefined ? 'neither a backup nor a copy of its keys' : 'no copy of its keys';
  const remedy = copyRemedy(safe, hasHistory);
  const former = current.former.findLast(({ id, site }) => {
    const made = backups.get(id);
    return site === member.site && made !== undefined && (own === undefined || made.keysCopied);
  });
  const mayBeFilled = safe === 'unread' || safe?.hasLogKey === true;
  return former === undefined || (mayBeFilled && !hasHistory)
    ? {
        warnings: [],
        notes: [
          `BACKUP_ELSEWHERE: ${node} has ${lacks} on record, so a restore needs the other sites. ${remedy}`,
        ],
      }
    : {
        warnings: [
          `BACKUP_NOT_RESUMED: ${node} has ${lacks} on record, unlike ${former.id} before it. ${remedy}`,
        ],
        notes: [],
      };
}

/** The problem of a voter whose keys would help to make the cluster's backups restorable. Null before the first backup. */
export function missingKeysProblem(
  stateMachine: KeyRecords,
  node: string,
  safe: OwnSafe,
  hasHistory: boolean,
): string | null {
  const backups = stateMachine.backups();
  const isVoter = votersAmong(stateMachine.membership().current, [node]).length > 0;
  const shortfall =
    backups.size > 0 && isVoter && !backups.get(node)?.keysCopied ? shortfallOf(stateMachine) : null;
  return (
    shortfall &&
    `no backup could be restored after the loss of the sites: ${shortfall}. No copy of the keys of ${node} is on record. ${copyRemedy(safe, hasHistory)}`
  );
}
