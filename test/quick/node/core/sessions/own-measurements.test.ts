import test from 'ava';
import { OwnMeasurements } from '#node/core/sessions/own-measurements.js';
import type { CommandResult, Proposals } from '#node/core/proposing/proposals.js';
import type { SignedProposals } from '#node/core/proposing/signed-proposals.js';
import type { Spool } from '#node/core/proposing/spool.js';
import { NodeCommands } from '#node/core/proposing/node-commands.js';
import { durNs, monoNs } from '#base/time/types.js';
import { factsOf } from '../../../../support/state-machine/cluster.js';

test('a node remembers its measurement until the audit ends, or for a day if it is never applied', (t) => {
  const DAY = 86_400_000_000_000n;
  let now = 0n;
  const measured = new OwnMeasurements(() => monoNs(now));
  const facts = (request: number) => factsOf('d-1', 'tsa1', request, 0n);
  measured.add(facts(1));
  t.true(measured.has(facts(1)));
  t.false(measured.has({ ...facts(1), taaLow: durNs(7n) }), 'another difference');
  measured.ended(facts(1));
  t.false(measured.has(facts(1)));

  measured.add(facts(2));
  now = 2n * DAY;
  for (let request = 3; request < 3 + 1023; request += 1) measured.add(facts(request));
  t.false(measured.has(facts(2)));
  t.true(measured.has(facts(3)));
});

test('a node forgets a measurement that was refused', (t) => {
  const measured = new OwnMeasurements(() => monoNs(0n));
  const submit: Proposals['submit'] = (_nonce, _payload, _timeout, done) => done(result);
  const submitBatched: SignedProposals['submitBatched'] = (group) => {
    for (const { done } of group) done(result);
  };
  const ways = { proposals: { submit }, signedProposals: { submit, submitBatched } };
  const random = (length: number): Uint8Array => new Uint8Array(length);
  const nodeCommands = new NodeCommands(
    'n1',
    random(16),
    random,
    ways,
    {} as unknown as Spool,
    () => 5,
    measured,
  );
  const facts = factsOf('d-1', 'tsa1', 1, 0n);
  let result: CommandResult = { status: 'refused', reason: 'REQUEST_FORGOTTEN', detail: '' };
  nodeCommands.measure(facts, () => undefined);
  t.false(measured.has(facts));
  result = { status: 'unknown', leader: null };
  nodeCommands.measure(facts, () => undefined);
  t.true(measured.has(facts), 'it may still be committed');
});
