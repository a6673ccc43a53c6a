import test from 'ava';
import { HeldLeases } from '#node/core/health/held-leases.js';
import type { AuditSummary } from '#state-machine/audits/summary.js';
import type { Device } from '#state-machine/model.js';

/** A log of one device, with one record for each audit. Like the state machine, it remembers the last eight audits. */
function oneDevice() {
  const outcomes: string[] = [];
  const device = () => ({ id: 'd', lastSequence: outcomes.length }) as Device;
  const audit = (_id: string, sequence: number) =>
    sequence <= outcomes.length - 8
      ? undefined
      : ({
          outcome: { kind: outcomes[sequence - 1], leaf: sequence - 1 },
          deadline: 0n,
          policy: { voidAfter: 0n, lease: 1n },
        } as AuditSummary);
  const ledger = { size: 0 };
  const publication = { publishedSize: 0 };
  const held = new HeldLeases({
    ledger,
    publication,
    stateMachine: { devices: () => [device()], audit, uncovered: () => 0 },
  });
  return {
    add: (kind: string, { isPublished }: { readonly isPublished: boolean }): void => {
      ledger.size = outcomes.push(kind);
      if (isPublished) publication.publishedSize = ledger.size;
      held.sample();
    },
    heldSequence: () => held.resultsOf(device()).certified?.sequence,
  };
}

test('a new certificate counts at once, but not once its checkpoint is overdue, however many follow it', (t) => {
  const { add, heldSequence } = oneDevice();
  add('certified', { isPublished: true });
  add('certified', { isPublished: false });
  t.is(heldSequence(), 2);
  for (let i = 0; i < 20; i += 1) {
    add('certified', { isPublished: false });
    t.is(heldSequence(), 1);
  }
  add('certified', { isPublished: true });
  t.is(heldSequence(), 23);
});

test('a lease outlasts any number of inconclusive audits, but no failed one', (t) => {
  const { add, heldSequence } = oneDevice();
  const undecided = Array.from({ length: 12 }, () => 'inconclusive');
  for (const kind of ['certified', ...undecided]) add(kind, { isPublished: true });
  t.is(heldSequence(), 1);
  for (const kind of ['failed', ...undecided]) add(kind, { isPublished: true });
  t.is(heldSequence(), undefined);
});
