/** Tests what the Overview says while the register and the log are unread or old. */

import test from 'ava';
import type { Concern, Overview, Verdict } from '#console/view/overview/api.js';
import { withLastRecords } from '#console/view/overview/page.js';

const stateWith = (verdict: Verdict, ...concerns: readonly Concern[]) => ({ verdict, concerns }) as Overview;

const recordsWith = (...concerns: readonly Concern[]) => ({
  value: { concerns, awaitingDecision: [7] },
  askedAt: 0,
  answeredAt: 1_000,
});

const incident: Concern = { kind: 'incidents', count: 1, newest: [] };
const oldDoubt: Concern = { kind: 'doubts', count: 1, newest: [], isLasting: false };

test('the Overview says that all is well only once it has read the register and the log', (t) => {
  t.is(withLastRecords(stateWith('well'), null, 2_000).verdict, 'readingRecords');
  t.is(withLastRecords(stateWith('well'), recordsWith(), 2_000).verdict, 'well');
  t.is(withLastRecords(stateWith('well'), recordsWith(incident), 2_000).verdict, 'openMatters');
});

test('a verdict against the service does not wait for the register and the log', (t) => {
  t.is(withLastRecords(stateWith('closed'), null, 2_000).verdict, 'closed');
  t.is(withLastRecords(stateWith('closed'), recordsWith(incident), 2_000).verdict, 'closed');
});

test('an incident comes before an old doubt, and changes its verdict', (t) => {
  t.like(withLastRecords(stateWith('doubts', oldDoubt), recordsWith(incident), 2_000), {
    verdict: 'openMatters',
    concerns: [incident, oldDoubt],
  });
});

test('a proposed doubt gets the incidents that ask for its decision', (t) => {
  const proposed: Concern = { kind: 'proposedDoubts', count: 1, newest: [], incidents: [] };
  t.like(withLastRecords(stateWith('openMatters', proposed), recordsWith(), 2_000).concerns, [
    { incidents: [7] },
  ]);
});

test('records of a minute ago stay on the page with their time, and do not say that all is well', (t) => {
  const old = { kind: 'oldRecords', asOf: '1970-01-01T00:00:00.000Z' };
  t.like(withLastRecords(stateWith('well'), recordsWith(), 60_000), {
    verdict: 'readingRecords',
    concerns: [old],
  });
  t.like(withLastRecords(stateWith('well'), recordsWith(incident), 60_000).concerns, [incident, old]);
});
