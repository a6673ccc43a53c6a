/** Tests the rows of the compliance table that depend on expiring certificates and keys, and on caps that fill up. */

import test from 'ava';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { schemes } from '#reporting/compliance/core/schemes/index.js';
import { rowsOf } from '#reporting/compliance/core/table.js';
import { gatherTable } from '#reporting/compliance/gather.js';
import { DAY_S } from '#base/time/types.js';
import { Story } from '../../../support/reporting/compliance/story.js';

test('the criteria show an expired certificate, the age of its key, and a cap that fills up', async (t) => {
  const story = new Story();
  const { facts, find } = await story.look();
  const { time } = await story.table();
  const expiries = [
    newExpiry('tsa', 'client/acme', { device: 'd-1', until: time - DAY_S, keySince: time - 900 * DAY_S }),
    newExpiry('cap', 'devices', { used: 3277, limit: 4096 }),
  ];
  const rows = rowsOf(await gatherTable(schemes['japan-taa'], { ...facts, expiries }, find));
  const text = rows
    .flatMap(({ id, findings }) => findings.map(({ colour, says }) => `${id} ${colour} ${says.en}`))
    .join('\n');
  t.regex(text, /^O10.3 red the certificate of d-1 expired/m);
  t.regex(text, /^O10.3 green age of the keys of TSAs.*d-1 900 days/m);
  t.regex(text, /^S4 amber the cluster has 3277 of at most 4096 TSAs/m);
});

test('the criteria state the lifetime of keys, turn amber 60 days before a key is due, and turn red when the key is overdue', async (t) => {
  const story = new Story();
  const { facts, find } = await story.look();
  const { time } = await story.table();
  for (const kind of ['tlsKey', 'ntpKey'] as const)
    for (const [daysLeft, colours] of [
      [61, ['green']],
      [59, ['amber', 'green']],
      [-1, ['red']],
    ] as const) {
      const until = time + daysLeft * DAY_S;
      const expiries = [newExpiry(kind, 'client/acme', { until, keySince: until - 730 * DAY_S })];
      const rows = rowsOf(await gatherTable(schemes['japan-taa'], { ...facts, expiries }, find));
      const findings = rows
        .find(({ id }) => id === 'O10.3')
        ?.findings.filter(({ says }) => /keyLife|lifetime of 730 days/.test(says.en));
      t.deepEqual(
        findings?.map(({ colour }) => colour),
        [...colours],
      );
    }
});
