/** Tests that a monthly report blames the TAA, and not the TSA, for the periods in which none of the TAA's clocks served time. */

import test from 'ava';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { novemberPages } from '../../../support/reporting/reports/pages.js';

const NODES = ['n1', 'n2'];
const NO_CLOCK = 'no clock of the TAA served time';
const NO_AUDIT = 'no audit on record (TSA off, or TAA not reached)';
const CHECK_HOST = 'Unless you switched tsa-1 off on purpose, check the host and its connection to the TAA.';

interface Story {
  /** Their clocks serve no time from minute 110.5 to minute 115. */
  readonly nodes?: readonly string[];
  /** The TSA passes each audit, except between these minutes. */
  readonly lastAudit?: number;
  readonly nextAudit?: number;
  readonly endsInconclusive?: boolean;
}

async function pagesAfter({ nodes = NODES, lastAudit = 110, nextAudit = 115.25, endsInconclusive }: Story) {
  const log = new LastHours();
  for (const node of NODES) log.synchronised(node, minute(0.5));
  log.audits(1, lastAudit);
  log.idle(lastAudit + 1, 110);
  if (endsInconclusive) log.audits(110.25, 110.25, 500n);
  for (const node of nodes) log.outOfTolerance(node, minute(110.5));
  for (const node of nodes) log.synchronised(node, minute(115));
  log.idle(116, nextAudit - 1);
  log.audits(nextAudit, 239.5);
  const { text, advice } = await novemberPages(log);
  // The lines of the row "Time without service", without the seconds that an audit takes.
  const causes = text.match(/^(no clock|no audit|audits)[^:\n]*: \d+ min/gm);
  return { causes, advice: advice.filter((one) => /host|clock/.test(one)) };
}

test('a TSA that was on during an outage of all clocks is not blamed, not even for the wait until its next audit', async (t) => {
  t.deepEqual(await pagesAfter({}), { causes: [`${NO_CLOCK}: 2 min`], advice: [] });
});

test('an inconclusive audit just before the outage does not put the outage down to the TSA', async (t) => {
  t.deepEqual(await pagesAfter({ endsInconclusive: true }), { causes: [`${NO_CLOCK}: 2 min`], advice: [] });
});

test('no cause is claimed while one clock still served', async (t) => {
  const { causes, advice } = await pagesAfter({ nodes: ['n1'] });
  t.deepEqual(causes, [`${NO_AUDIT}: 2 min`]);
  t.true(advice.includes(CHECK_HOST));
});

test('a TSA that was off before the outage, or long after it, keeps that time and its advice', async (t) => {
  const before = await pagesAfter({ lastAudit: 90 });
  t.deepEqual(before.causes, [`${NO_AUDIT}: 17 min`, `${NO_CLOCK}: 4 min`]);
  t.true(before.advice.includes(CHECK_HOST));
  const after = await pagesAfter({ nextAudit: 135.25 });
  t.deepEqual(after.causes, [`${NO_AUDIT}: 20 min`, `${NO_CLOCK}: 2 min`]);
  t.true(after.advice.includes(CHECK_HOST));
});

test('a TSA whose clock had failed before the outage keeps that cause', async (t) => {
  const log = new LastHours();
  for (const node of NODES) log.synchronised(node, minute(0.5));
  log.audits(1, 109);
  log.audits(110, 110, 700n);
  for (const node of NODES) log.outOfTolerance(node, minute(110.5));
  for (const node of NODES) log.synchronised(node, minute(112));
  log.audits(112.25, 239.5);
  const { text } = await novemberPages(log);
  t.regex(text, /^clock outside the limit: 2 min/m);
  t.false(text.includes(NO_CLOCK));
});
