/** Tests the conditions that a standby must meet before it votes, and that a voter must meet before leadership is transferred to it. */

import test from 'ava';
import { isReady, type ReadinessFacts } from '#node/core/health/readiness.js';

const MEMBER: ReadinessFacts = {
  kind: 'full',
  hasEssentials: true,
  diverged: false,
  publishedSize: 0,
  backlog: 0,
  clockServes: true,
};
const NEWCOMER: ReadinessFacts = { ...MEMBER, kind: undefined, publishedSize: 7 };

test('a newcomer whose tree differs from the signed one is not ready to vote', (t) => {
  t.true(isReady(NEWCOMER));
  t.false(isReady({ ...NEWCOMER, diverged: true }));
  t.false(isReady({ ...NEWCOMER, publishedSize: 0 }), 'complete, and compared with nothing');
});

test('a member is ready with the essentials of its ledger, little to apply, and a time if it can have one', (t) => {
  t.true(isReady(MEMBER));
  t.false(isReady({ ...MEMBER, hasEssentials: false }));
  t.false(isReady({ ...MEMBER, backlog: 5_000 }));
  t.false(isReady({ ...MEMBER, clockServes: false }));
  t.true(isReady({ ...MEMBER, kind: 'witness', clockServes: false }));
});
