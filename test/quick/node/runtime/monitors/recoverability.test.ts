/** Tests that the warnings about too few backup copies of the nodes' log-signing keys name only the copies that can sign a recovery. */

import test from 'ava';
import { tooFewCopiesWarning } from '#node/runtime/backup/keys.js';
import { missingKeysProblem, recoverabilityWarnings } from '#node/runtime/monitors/recoverability.js';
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
} as unknown as Membership;

const statusWarnings = (copied: readonly string[]): readonly string[] =>
  recoverabilityWarnings({
    signer: { status: () => [{ key: 'log' }] },
    stateMachine: {
      membership: () => ({ current }),
      backups: () => new Map(copied.map((node) => [node, { keysCopied: true }])),
    },
  } as unknown as NodeCore);

test('the key copies of former and standby members are neither counted nor named', (t) => {
  const copied = ['osaka', 'tokyo', 'nagoya'];
  t.regex(statusWarnings(copied).join(), /copies are on record only for tokyo;/);
  t.regex(tooFewCopiesWarning(current, copied) ?? '', /only that of tokyo is known/);
  t.regex(statusWarnings(['osaka']).join(), /no copy is on record/);
});

test('the warnings about key copies end when a quorum of the current members has copied its keys', (t) => {
  t.deepEqual(statusWarnings(['tokyo', 'osaka-2']), []);
  t.is(tooFewCopiesWarning(current, ['tokyo', 'osaka-2']), null);
});

test('after the first backup, each voting node without a copy of its keys warns until a quorum has copies', (t) => {
  const complaining = (keysCopied: Readonly<Record<string, boolean>>): readonly string[] => {
    const stateMachine = {
      membership: () => ({ current }),
      backups: () => new Map(Object.entries(keysCopied).map(([node, is]) => [node, { keysCopied: is }])),
    } as unknown as NodeCore['stateMachine'];
    return current.members.flatMap(({ id }) =>
      missingKeysProblem(stateMachine, id, null, true) === null ? [] : id,
    );
  };
  t.deepEqual(complaining({}), []);
  t.deepEqual(complaining({ tokyo: false }), ['tokyo', 'osaka-2', 'fukuoka']);
  t.deepEqual(complaining({ tokyo: true, osaka: true, nagoya: true }), ['osaka-2', 'fukuoka']);
  t.deepEqual(complaining({ tokyo: true, 'osaka-2': false, fukuoka: true }), []);
});
