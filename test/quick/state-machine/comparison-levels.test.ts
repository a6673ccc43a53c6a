import test from 'ava';
import { durNs, NS_PER_MS } from '#base/time/types.js';
import { firstVersionWith } from '#evidence/features.js';
import { Cluster, genesisOf } from '../../support/state-machine/cluster.js';

/** The levels of comparisons, each given as offset and uncertainty in ms, under the default limits of 10 ms and 50 ms. */
function levelsOf(
  stateMachineVersion: number,
  role: 'reference' | 'monitor',
  ...measured: [bigint, bigint][]
) {
  const cluster = new Cluster({ ...genesisOf(false), stateMachineVersion });
  const same = {
    source: 's',
    address: 'a',
    role,
    authenticated: true,
    state: 'synchronised',
    sample: 0,
  } as const;
  return measured.map(([offsetMs, uncertaintyMs]) => {
    const offset = durNs(offsetMs * NS_PER_MS);
    const uncertainty = durNs(uncertaintyMs * NS_PER_MS);
    const step = cluster.propose('n1', {
      kind: 'clockComparison',
      ...same,
      offset,
      uncertainty,
      delay: uncertainty,
    });
    return step.records.find((record) => record.get('type') === 'clockComparison')?.get('level');
  });
}

test('the level of a comparison with a monitor follows the difference that is proved', (t) => {
  t.deepEqual(
    levelsOf(firstVersionWith.provedLevels, 'monitor', [0n, 125n], [135n, 125n], [-136n, 125n], [176n, 125n]),
    ['ok', 'ok', 'alarm', 'stop'],
  );
});

test('the level of a reference, and any level of version 9, follows the largest difference that is possible', (t) => {
  t.deepEqual(levelsOf(firstVersionWith.provedLevels, 'reference', [0n, 125n], [4n, 7n]), ['stop', 'alarm']);
  t.deepEqual(levelsOf(9, 'monitor', [0n, 125n]), ['stop']);
});
