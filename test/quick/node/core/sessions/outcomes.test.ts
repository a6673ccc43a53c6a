/** Tests when a node sends a client the outcome of an audit, such as after the client has switched nodes. */

import test from 'ava';
import type { Audit } from '#state-machine/model.js';
import { Outcomes } from '#node/core/sessions/outcomes.js';
import type { OutcomeMessage } from '#platform/wire/messages.js';

const certified = {
  device: 'd1',
  sequence: 1,
  node: 'n1',
  policy: { lease: 0n },
  judgement: { verdict: 'pass', low: 0n, high: 0n },
  outcome: { kind: 'certified', leaf: 7 },
} as Audit;

test('a node asks for publication when a client that has changed nodes waits for a certificate', (t) => {
  const told: OutcomeMessage[] = [];
  let published = 7;
  let wanted = 0;
  const outcomes = new Outcomes(
    {
      current: () => certified,
      publishedSize: () => published,
      wanted: () => (wanted += 1),
      receipt: (_audit, done) => done(Uint8Array.of(1)),
    },
    'n2',
  );
  outcomes.tell(certified, 1, (outcome) => told.push(outcome));
  t.deepEqual([told.length, wanted], [0, 1], 'the node that measured it may be gone');
  outcomes.advance();
  t.is(wanted, 1, 'not at each entry');
  published = 8;
  outcomes.advance();
  t.is(told[0]?.verdict, 'pass');
  outcomes.tell(certified, 1, (outcome) => told.push(outcome));
  t.deepEqual([told.length, wanted], [2, 1], 'it is published already');
});
