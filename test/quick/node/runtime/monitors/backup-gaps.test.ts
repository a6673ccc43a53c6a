import test from 'ava';
import { ownBackupGaps } from '#node/runtime/monitors/recoverability.js';
import type { NodeCore } from '#node/core/node.js';
import type { Membership } from '#evidence/members/membership.js';

/** Osaka has been replaced by osaka-2. */
const current = {
  quorum: 2,
  distinctSites: 2,
  members: [
    { id: 'tokyo', site: 'tokyo', kind: 'full' },
    { id: 'osaka-2', site: 'osaka', kind: 'full' },
    { id: 'fukuoka', site: 'fukuoka', kind: 'witness' },
    { id: 'nagoya', site: 'nagoya', kind: 'standby' },
  ],
  former: [{ id: 'osaka', site: 'osaka' }],
} as unknown as Membership;

function gapsOf(
  node: string,
  keysCopied: Readonly<Record<string, boolean>>,
  safe: { readonly hasLogKey: boolean } | null | 'unread' = null,
  hasHistory = true,
): string {
  const made = Object.entries({ tokyo: true, fukuoka: true, ...keysCopied });
  const backups = () => new Map(made.map(([name, is]) => [name, { keysCopied: is }]));
  const stateMachine = { membership: () => ({ current }), backups } as unknown as NodeCore['stateMachine'];
  const { warnings, notes } = ownBackupGaps(stateMachine, node, safe, hasHistory);
  return [...warnings, ...notes.map((note) => `note ${note}`)].join();
}

test('a node that replaces another warns until it has the backup and the copy of the keys that its site had', (t) => {
  t.regex(gapsOf('osaka-2', { osaka: true }), /^BACKUP_NOT_RESUMED: osaka-2 has neither a backup nor a copy/);
  t.regex(gapsOf('osaka-2', { osaka: false }), /^BACKUP_NOT_RESUMED: .*neither/);
  t.regex(gapsOf('osaka-2', { osaka: true, 'osaka-2': false }), /^BACKUP_NOT_RESUMED: osaka-2 has no copy/);
  t.is(gapsOf('osaka-2', { osaka: true, 'osaka-2': true }), '');
  t.regex(gapsOf('osaka-2', {}), /^note BACKUP_ELSEWHERE: .*neither/, 'the site never had a backup');
  t.regex(gapsOf('osaka-2', { osaka: false, 'osaka-2': false }), /^note BACKUP_ELSEWHERE: .*no copy/);
  t.is(gapsOf('nagoya', { osaka: true }), '', 'a standby signs no recovery');
  t.is(gapsOf('osaka-2', { osaka: true, tokyo: false }), '', 'BACKUP_KEYS_MISSING says it');
});

test('the advice for a new node names only the steps that are still missing', (t) => {
  const advice = (hasLogKey: boolean | null, hasHistory = true): string =>
    gapsOf('osaka-2', { osaka: true }, hasLogKey === null ? null : { hasLogKey }, hasHistory);
  t.regex(advice(null), /^BACKUP_NOT_RESUMED: .*Fill its safe\. .*systemctl start taad-backup/);
  t.regex(advice(false), /^BACKUP_NOT_RESUMED: .*Fill its safe with --spare-log-key/);
  t.regex(advice(true), /^BACKUP_NOT_RESUMED: .*Its safe is filled\. .*systemctl start taad-backup/);
  t.notRegex(advice(true), /fill-safe|Enable/);
  t.regex(advice(true, false), /^note .*once the history has arrived/, 'nobody can do anything yet');
  t.regex(advice(null, false), /^BACKUP_NOT_RESUMED: /);
});

test('a safe that has not been read yet is not taken for one that was never filled', (t) => {
  t.regex(gapsOf('osaka-2', { osaka: true }, 'unread'), /Fill its safe, unless that is done\./);
  t.regex(gapsOf('osaka-2', { osaka: true }, 'unread', false), /^note BACKUP_ELSEWHERE/);
});
