/** Tests that the verification of a log notices a missing register entry, or a missing step of an entry. */

import test from 'ava';
import { RegisterInLog } from '#operations/auditor/checks/register.js';
import { decode, type CborMap } from '#base/cbor.js';
import type { Order } from '#state-machine/orders/index.js';
import { Cluster } from '../../../../support/state-machine/cluster.js';

/** Two entries, of which the first is changed and closed. */
function records(): readonly (readonly [leaf: number, record: CborMap])[] {
  const cluster = new Cluster();
  const by = (order: Order): number => cluster.order('olga', order).leaf ?? -1;
  const opened = by({
    command: 'openEntry',
    entries: [
      { kind: 'finding', fields: {} },
      { kind: 'training', fields: {} },
    ],
  });
  const step = { entry: 1, kind: 'finding' } as const;
  const changed = by({ command: 'changeEntry', ...step, after: opened, stage: 'treated', change: {} });
  by({ command: 'openEntry', entries: [{ kind: 'training', fields: {} }] });
  by({ command: 'closeEntry', ...step, after: changed, outcome: 'done', reason: 'corrected' });
  return cluster.leaves.map((leaf, index) => [index, decode(leaf) as CborMap]);
}

const faultsIn = (log: ReturnType<typeof records>): readonly string[] => {
  const register = new RegisterInLog();
  return log.flatMap(([leaf, record]) => register.inspect(leaf, record.get('type') as string, record) ?? []);
};

test('the auditor accepts a complete register, and names what an incomplete one lacks', (t) => {
  const log = records();
  t.deepEqual(faultsIn(log), []);
  const without = (type: string) => {
    const found = log.find(([, record]) => record.get('type') === type);
    return log.filter((item) => item !== found);
  };
  t.deepEqual(faultsIn(without('entryChanged')), ['a step of entry 1 does not go on from the last one']);
  t.deepEqual(faultsIn(without('entryOpened')), [
    'entry 1 of the register was not open',
    'the register goes on with entry 1, not 3',
    'a step of entry 1 does not go on from the last one',
  ]);
});
