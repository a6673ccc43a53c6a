/** Tests batches, in which a node puts several commands into one log entry under one signature, from state machine version 6 on. */

import test from 'ava';
import { encodeCommand, type Command } from '#state-machine/commands/commands.js';
import {
  joinPayloads,
  MAX_BATCH_COMMANDS,
  SIGNATURE_VALID_ENTRIES,
  encodeSignedCommand,
  encodeSignedBatch,
  commandToBeSigned,
  batchToBeSigned,
  logKeyInput,
} from '#state-machine/commands/node-signature.js';
import { hexOf } from '#base/bytes.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import {
  Cluster,
  bornAt,
  eventsOf,
  factsOf,
  keyOf,
  keysOf,
  signLine,
  typesOf,
  type Step,
} from '../../support/state-machine/cluster.js';

const nonceOf = (number: number): Uint8Array => new Uint8Array(16).fill(number);

/** Commands of `node`, with the nonces 1, 2, 3 …, as it proposes them. */
function together(cluster: Cluster, commands: readonly Command[], node = 'n1', signer = node): Uint8Array {
  const payload = joinPayloads(commands.map((command, i) => encodeCommand(node, nonceOf(i + 1), command)));
  const message = batchToBeSigned(payload, cluster.index);
  return encodeSignedBatch(payload, cluster.index, signLine(ed25519Spki(keysOf(signer).logKey), message));
}

/** By nonce: what each proposer is told. */
const answersOf = (step: Step): readonly string[] =>
  step.events.flatMap((event) => {
    if (event.kind === 'accepted') return [`${event.nonce[0]} accepted`];
    return event.kind === 'refused' ? [`${event.nonce[0]} ${event.reason}`] : [];
  });

const measure = (device: string, name: string): Command => ({
  kind: 'measure',
  facts: factsOf(device, name, 1, 0n),
});

test('a batch of commands under one seal has a fixed encoding', (t) => {
  const payload = joinPayloads([Uint8Array.of(0xa0), Uint8Array.of(0xa1, 1, 2)]);
  t.is(hexOf(payload), '00000001a000000003a10102');
  t.is(
    hexOf(encodeSignedBatch(payload, 5, new Uint8Array(64).fill(7))),
    `02${'07'.repeat(64)}0000000000000005${hexOf(payload)}`,
  );
  t.is(
    hexOf(batchToBeSigned(payload, 5)),
    `${Buffer.from('taa testimonies v1\0').toString('hex')}0000000000000005${hexOf(payload)}`,
  );
});

test('each command of a batch has its own outcome, and a refused one does not block the others', (t) => {
  const cluster = new Cluster();
  const one = cluster.device('tsa1');
  const two = cluster.device('tsa2');
  const unknown: Command = { kind: 'void', device: one, sequence: 9, reason: 'CLOCK_DISRUPTED' };
  const step = cluster.applyPayload(together(cluster, [measure(one, 'tsa1'), unknown, measure(two, 'tsa2')]));
  t.deepEqual(answersOf(step), ['1 accepted', '2 AUDIT_UNKNOWN', '3 accepted']);
  t.deepEqual(typesOf(step), ['measurement', 'refused', 'measurement']);
  t.is(eventsOf(step, 'accepted')[1]?.leaf, cluster.audit(two, 1).leaf);
  t.true(step.boundary);
});

test('a confirmation and its certificate share one entry, and give the same records as two entries', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  cluster.measure('n1', factsOf(device, 'tsa1', 1, 0n));
  const audit = cluster.audit(device, 1);
  const { facts, sequence } = audit;
  const { run, clockEpoch: epoch, clockSamples, peerRounds } = facts;
  const confirm: Command = {
    kind: 'confirm',
    device,
    sequence,
    run,
    epoch,
    samples: clockSamples + 1,
    peerRounds,
  };
  const der = cluster.certificate({ ...audit, stage: 'confirmed', confirmedBy: 'reference' }, keyOf('n1'));
  const issue: Command = { kind: 'issue', device, sequence, der };
  const without = cluster.applyPayload(together(cluster, [issue]));
  t.deepEqual(answersOf(without), ['1 NOT_CONFIRMED']);
  const step = cluster.applyPayload(together(cluster, [confirm, issue]));
  t.deepEqual(typesOf(step), ['confirmation', 'certificate']);
  t.is(cluster.audit(device, 1).outcome?.kind, 'certified');
});

test('a batch that is committed twice takes effect once, and its seal expires before it is forgotten', (t) => {
  const cluster = new Cluster();
  const device = cluster.device('tsa1');
  const stranger: Command = { kind: 'void', device, sequence: 9, reason: 'CLOCK_DISRUPTED' };
  const payload = together(cluster, [measure(device, 'tsa1'), stranger]);
  const sealedAt = cluster.index;
  cluster.applyPayload(payload);
  const again = cluster.applyPayload(payload);
  t.deepEqual([again.leaves, again.events], [[], []], 'nor is the refusal recorded twice');
  cluster.index = sealedAt + SIGNATURE_VALID_ENTRIES;
  t.deepEqual(answersOf(cluster.applyPayload(together(cluster, [stranger]))), ['1 AUDIT_UNKNOWN']);
  const late = together(cluster, [stranger]);
  cluster.index += SIGNATURE_VALID_ENTRIES;
  t.deepEqual(answersOf(cluster.applyPayload(late)), ['1 SEAL_OUTDATED']);
});

test('a batch holds only its own node’s commands, and none can be added or removed', (t) => {
  const cluster = new Cluster();
  const one = cluster.device('tsa1');
  const two = cluster.device('tsa2');
  const commands = [measure(one, 'tsa1'), measure(two, 'tsa2')];
  const forged = cluster.applyPayload(together(cluster, commands, 'n1', 'n2'));
  t.deepEqual(answersOf(forged), ['1 NOT_SIGNED_BY_NODE', '2 NOT_SIGNED_BY_NODE']);

  const payloads = commands.map((command, i) => encodeCommand('n1', nonceOf(i + 1), command));
  const both = joinPayloads(payloads);
  const sign = (message: Uint8Array): Uint8Array => signLine(ed25519Spki(keysOf('n1').logKey), message);
  const signature = sign(batchToBeSigned(both, cluster.index));
  for (const other of [joinPayloads(payloads.slice(0, 1)), joinPayloads([...payloads, ...payloads])])
    t.true(
      answersOf(cluster.applyPayload(encodeSignedBatch(other, cluster.index, signature))).every((answer) =>
        answer.endsWith('NOT_SIGNED_BY_NODE'),
      ),
    );
  const alone = payloads[0] as Uint8Array;
  t.is(
    cluster.applyPayload(encodeSignedCommand(alone, cluster.index, signature)).reason,
    'NOT_SIGNED_BY_NODE',
  );
  const single = sign(commandToBeSigned(joinPayloads([alone]), cluster.index));
  const asSeveral = encodeSignedBatch(joinPayloads([alone]), cluster.index, single);
  t.is(cluster.applyPayload(asSeveral).reason, 'NOT_SIGNED_BY_NODE', 'one seal is no seal of the other kind');

  const mixed = joinPayloads([alone, encodeCommand('n2', nonceOf(2), measure(two, 'tsa2'))]);
  const ofTwo = encodeSignedBatch(mixed, cluster.index, sign(batchToBeSigned(mixed, cluster.index)));
  t.deepEqual(answersOf(cluster.applyPayload(ofTwo)), ['1 accepted', '2 NOT_SIGNED_BY_NODE']);
});

test('restrictions, orders and laboratory records cannot be batched', (t) => {
  const cluster = new Cluster();
  const commands: readonly Command[] = [
    { kind: 'clockAnomaly', code: 'x', source: '', detail: '' },
    { kind: 'labAppend', items: [Uint8Array.of(1)] },
    { kind: 'stateDigest' },
    { kind: 'checkpoint' },
  ];
  t.deepEqual(
    answersOf(cluster.applyPayload(together(cluster, commands))),
    commands.map((_, i) => `${i + 1} MALFORMED`),
  );
});

test('a batch is not a valid command before version 6', (t) => {
  const cluster = bornAt(5);
  const device = cluster.device('tsa1');
  const step = cluster.applyPayload(together(cluster, [measure(device, 'tsa1')]));
  t.is(step.reason, 'MALFORMED');
  t.deepEqual(typesOf(step), ['refused']);
});

test('malformed batches are refused, and never throw', (t) => {
  const cluster = new Cluster();
  const whole = together(cluster, [measure(cluster.device('tsa1'), 'tsa1')]);
  for (const length of [1, 40, 73, 74, 76, 77, 80, whole.length - 1]) {
    const step = cluster.applyPayload(whole.slice(0, length));
    t.is(step.reason, 'MALFORMED', `${length}`);
  }
});

test('an entry has at most 64 commands: one with more is a single refusal, however many it claims to hold', (t) => {
  const cluster = new Cluster();
  const unknown: Command = {
    kind: 'void',
    device: cluster.device('tsa1'),
    sequence: 9,
    reason: 'CLOCK_DISRUPTED',
  };
  const full = Array.from({ length: 64 }, () => unknown);
  t.is(
    MAX_BATCH_COMMANDS,
    full.length,
    'a rule of the log: another number would make other records of the same entries',
  );
  t.is(cluster.applyPayload(together(cluster, full)).leaves.length, 64);
  const oneMore = cluster.applyPayload(together(cluster, [...full, unknown]));
  t.deepEqual([oneMore.reason, typesOf(oneMore)], ['MALFORMED', ['refused']]);

  // Four zeros are an empty command, which needs no key.
  const empty = new Uint8Array(4 * 100_000);
  const flood = cluster.applyPayload(encodeSignedBatch(empty, cluster.index, new Uint8Array(64)));
  t.deepEqual([flood.reason, typesOf(flood)], ['MALFORMED', ['refused']]);
});

test('a signature of the digest counts from version 8, and one of the whole message at every version', (t) => {
  const answers = (version: number, signedAt: number, isBatch: boolean, signer = 'n1'): readonly string[] => {
    const cluster = bornAt(version);
    const command = encodeCommand('n1', nonceOf(1), { kind: 'keyDestroyed', key: new Uint8Array(32) });
    const payload = isBatch ? joinPayloads([command]) : command;
    const message = (isBatch ? batchToBeSigned : commandToBeSigned)(payload, cluster.index);
    const signature = signLine(ed25519Spki(keysOf(signer).logKey), logKeyInput(message, signedAt));
    const encode = isBatch ? encodeSignedBatch : encodeSignedCommand;
    return answersOf(cluster.applyPayload(encode(payload, cluster.index, signature)));
  };
  for (const isBatch of [false, true]) {
    t.deepEqual(answers(7, 7, isBatch), ['1 accepted']);
    t.deepEqual(answers(7, 8, isBatch), ['1 NOT_SIGNED_BY_NODE']);
    t.deepEqual(answers(8, 7, isBatch), ['1 accepted'], 'in flight while the version was raised');
    t.deepEqual(answers(8, 8, isBatch), ['1 accepted']);
    t.deepEqual(answers(8, 8, isBatch, 'n2'), ['1 NOT_SIGNED_BY_NODE']);
  }
});

test('the bytes that a log key signs from version 8', (t) => {
  const sha256OfAbc = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';
  t.is(
    hexOf(logKeyInput(Buffer.from('abc'), 8)),
    hexOf(Buffer.from('taa testimony digest v1\0')) + sha256OfAbc,
  );
});
