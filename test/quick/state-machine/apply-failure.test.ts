/** Tests the error message that the operator gets when a bug makes the state machine throw while applying a log entry. */

import test, { type ExecutionContext } from 'ava';
import { operatorMessage, stackOf } from '#platform/program/failure.js';
import { ApplyContext } from '#state-machine/apply-context.js';
import { encodeCommand } from '#state-machine/commands/commands.js';
import { batchToBeSigned, encodeSignedBatch, joinPayloads } from '#state-machine/commands/node-signature.js';
import type { RecordType } from '#state-machine/records.js';
import { ed25519Spki } from '#evidence/log/checkpoint-policy.js';
import { planted } from '../../support/node/core/contained-faults.js';
import { Cluster, factsOf, keysOf, S, signLine } from '../../support/state-machine/cluster.js';
import { appoint, personKey } from '../../support/state-machine/people-story.js';

/** The message of a node whose program throws when it writes a record of this type. */
function failureAt(t: ExecutionContext, type: RecordType, apply: () => void): string {
  const record = Reflect.get(ApplyContext.prototype, 'record') as (...given: unknown[]) => number;
  Reflect.set(ApplyContext.prototype, 'record', function (this: ApplyContext, ...given: unknown[]): number {
    return given[0] === type ? planted() : record.apply(this, given);
  });
  try {
    const error = t.throws(apply);
    t.regex(stackOf(error) ?? '', /^TypeError: planted\n +at planted/);
    return operatorMessage(error);
  } finally {
    Reflect.set(ApplyContext.prototype, 'record', record);
  }
}

test('a failure in a batch names the entry, and the one command and device that met the bug', (t) => {
  const cluster = new Cluster();
  const a = cluster.device('a');
  const b = cluster.device('b');
  const innocent = { kind: 'sessionClose', device: a, session: new Uint8Array(16), reason: 'GONE' } as const;
  const commands = [innocent, { kind: 'measure', facts: factsOf(b, 'b', 1, 0n) }, innocent] as const;
  const payload = joinPayloads(
    commands.map((command) => encodeCommand('n1', cluster.random.bytes(16), command)),
  );
  const signature = signLine(ed25519Spki(keysOf('n1').logKey), batchToBeSigned(payload, 4));
  t.is(
    failureAt(t, 'measurement', () => cluster.applyPayload(encodeSignedBatch(payload, 4, signature))).split(
      '. ',
    )[0],
    `APPLY_FAILED: entry 5 cannot be applied: the command measure about device ${b} (taa://taa.test/client/b), proposed by node n1, met a bug (TypeError: planted)`,
  );
});

test('a failure in an order names the person and the device', (t) => {
  const cluster = new Cluster();
  const stop = { command: 'stopClient', device: cluster.device('a'), reason: '' } as const;
  t.regex(
    failureAt(t, 'stopOrder', () => cluster.order('olga', stop)),
    /entry 3 .*the order stopClient of olga about device d-\w+ \(\S+client\/a\)/,
  );
});

test('a failure after an approval names the order that had waited, too', (t) => {
  const cluster = new Cluster();
  cluster.order('ada', appoint('bob', 'admin'));
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  cluster.order('ada', { command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  const waiting = cluster.order('ada', appoint('eve', 'auditor')).records[0]?.get('waiting') as Uint8Array;
  t.regex(
    failureAt(t, 'person', () =>
      cluster.order('bob', { command: 'approveOrder', waiting }, { key: personKey('bob') }),
    ),
    /the order approveOrder of bob, .* carried out the order registerPerson of ada about eve/,
  );
});

test('a failure at a deadline does not blame the command of the entry', (t) => {
  const cluster = new Cluster();
  cluster.measure('n1', factsOf(cluster.device('a'), 'a', 1, 0n));
  cluster.now += 3600n * S;
  t.regex(
    failureAt(t, 'voided', () => cluster.device('b')),
    /entry 4 cannot be applied: the work that was due at its time/,
  );
});
