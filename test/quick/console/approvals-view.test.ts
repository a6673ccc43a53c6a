/** Tests how the Register page shows an order that awaits approval, and which actions the page offers to each role. */

import test from 'ava';
import { flat, textOf, type Child, type Tag } from '#console/view/html.js';
import { approvalsCard, type LoadedOrder } from '#console/view/register/approvals.js';
import type { Visit } from '#console/view/visit.js';

const waiting: LoadedOrder = {
  order: 7,
  command: 'setClusterPolicy',
  signer: 'ada',
  approvedBy: [],
  approvers: ['bob'],
  missing: 1,
  until: '2026-12-26T00:00:00Z',
  seen: {
    sha256: 'ab12',
    refusal: null,
    fields: [['command', 'setClusterPolicy']],
    changes: [{ what: 'limit', from: '500 ms', to: '2 s' }],
  },
};

const tagsIn = (child: Child): readonly Tag[] =>
  flat(child).flatMap((each) => (typeof each === 'string' ? [] : [each, ...tagsIn(each.children)]));

/** With a dialog that is answered at once. */
function shownTo(person: string, order = waiting) {
  const sent: unknown[] = [];
  const visit = {
    language: 'en',
    session: { person },
    request: ({ name }: { name: string }, asked: object) => Promise.resolve(sent.push({ name, ...asked })),
    order: ({ send }: { send: (reason: string) => Promise<unknown> }) => send('too wide'),
  } as unknown as Visit;
  const card = approvalsCard(visit, [order], () => undefined);
  const buttons = tagsIn(card).filter(({ name }) => name === 'button');
  for (const { attributes } of buttons) attributes.onClick?.();
  return { text: textOf(card), sent };
}

test('whoever may approve sees the difference, and approves the hash of what was shown', (t) => {
  const { text, sent } = shownTo('bob');
  t.regex(text, /limit500 ms2 s/);
  t.deepEqual(sent, [
    { name: 'register/approve', order: 7, sha256: 'ab12' },
    { name: 'register/reject', order: 7, reason: 'too wide' },
  ]);
});

test('the proposer can only withdraw an order, an auditor only read it, and nobody can approve one that cannot be shown', (t) => {
  t.deepEqual(shownTo('ada').sent, [{ name: 'register/withdraw', order: 7, reason: 'too wide' }]);
  t.deepEqual(shownTo('auditor').sent, []);
  const unseen = shownTo('bob', { ...waiting, seen: 'ada did not sign this order' });
  t.deepEqual(unseen.sent, []);
  t.regex(unseen.text, /cannot be shown.*ada did not sign/);
});
