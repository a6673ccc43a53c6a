/**
 * Tests that every row of the compliance table can turn red or amber. After a row or check is added, this test fails until it has a
 * scenario that turns the addition red or amber.
 */

import test from 'ava';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { checks, type CheckName } from '#reporting/compliance/core/checks/index.js';
import type { ClusterFacts } from '#reporting/compliance/core/cluster-facts.js';
import type { Scheme } from '#reporting/compliance/core/scheme.js';
import { schemeNames, schemes } from '#reporting/compliance/core/schemes/index.js';
import { rowsOf } from '#reporting/compliance/core/table.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import { S } from '../../../support/state-machine/cluster.js';
import { personKey } from '../../../support/state-machine/people-story.js';
import { Story } from '../../../support/reporting/compliance/story.js';

/** The rows that say something good of a neglected TAA with a lax policy. */
async function greenDespiteNeglect(scheme: Scheme): Promise<readonly string[]> {
  const story = new Story(SUPPORTED_VERSION);
  story.cluster.device('tsa');
  story.order({ command: 'compromiseKey', spki: personKey('lost'), since: null, reason: 'lost' });
  story.cluster.propose('n1', { kind: 'diverged', detail: 'another root' });
  story.passDays(100);
  const { facts, find } = await story.look();
  const lax: ClusterFacts = {
    ...facts,
    brokenLinks: [{ from: 'n1', to: 'n2', passesSmallMessages: false }],
    policy: { ...facts.policy, suspensionNotice: 0n, anchors: ['https://tsa.example/'] },
    devices: facts.devices.map((device) => ({ ...device, limit: 2n * S, held: true })),
    expiries: [newExpiry('node', 'n1', { until: 1, keySince: 1 })],
  };
  // Without any finding, a check only adds nothing to the others of its row.
  return rowsOf(await gatherTable(scheme, lax, find))
    .filter(({ id, colour, findings }) => colour === 'green' && (findings.length > 0 || !(id in checks)))
    .map(({ id }) => id);
}

for (const name of schemeNames)
  test(`neglect turns every row of ${name} red or amber`, async (t) => {
    t.deepEqual(await greenDespiteNeglect(schemes[name]), []);
  });

test('neglect leaves only those checks green that state a fact of the program, or a figure', async (t) => {
  const title = { en: '', ja: '' };
  const rows = (Object.keys(checks) as CheckName[]).map(
    (id) => ({ id, number: id, title, software: 'proves', checks: [id], entries: [] }) as const,
  );
  t.deepEqual(await greenDespiteNeglect({ ...schemes['japan-taa'], sections: [{ title, rows }] }), [
    'clocksStopThemselves',
    'accessByRole',
    'recordsHavePeriods',
    'keyAges',
  ]);
});
