/** Tests that a monthly report does not present a frozen cluster time as the exact time of an event. */

import test from 'ava';
import { taiNs } from '#base/time/types.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { namesIn, novemberPages, pagesOf } from '../../../support/reporting/reports/pages.js';

const NODES = ['n1', 'n2', 'n3'];

/** No clock serves from minute 110.5 to minute 114. The TSA is stopped at that time or earlier, and released at minute 116. */
function stopped(when: 'in the outage' | 'before the outage'): LastHours {
  const log = new LastHours();
  const stop = { command: 'stopClient', device: log.device, reason: 'precaution' } as const;
  for (const node of NODES) log.synchronised(node, minute(0.5));
  log.audits(1, 110);
  if (when === 'before the outage') log.order(minute(110.25), stop);
  for (const node of NODES) log.outOfTolerance(node, minute(110.5));
  if (when === 'in the outage') log.order(minute(110.5), stop);
  for (const node of NODES) log.synchronised(node, minute(114));
  log.order(minute(116), { ...stop, command: 'releaseClient' });
  log.audits(117, 240);
  return log;
}

test('a stop in an outage begins "not before" the outage, and is blamed only for the time after it', async (t) => {
  const log = stopped('in the outage');
  const { text, others } = await novemberPages(log);
  t.regex(text, /^not before 2026-11-30 21:50:30\n2026-11-30 21:56:00$/m);
  t.notRegex(text, /^2026-11-30 21:50:30$/m);
  t.regex(text, /^no clock of the TAA served time: 3 min 30 s$/m);
  t.regex(text, /^ordered to stop: 3 min( \d s)?$/m);
  t.true([...others, text].join().includes('for 3 min 30 s: no clock of the TAA served time'));
  t.regex((await novemberPages(log, 'ja')).text, /^2026-11-30 21:50:30 以降$/m);

  const { report, hash } = await log.report('2026-11');
  const names = await namesIn(log, report);
  t.is(csvOf(report, hash, names, 'en'), csvOf(report, hash, { ...names, background: undefined }, 'en'));
});

test('a stop from before an outage keeps its time and its blame', async (t) => {
  const { text } = await novemberPages(stopped('before the outage'));
  t.regex(text, /^2026-11-30 21:50:15\n2026-11-30 21:56:00$/m);
  t.notRegex(text, /no clock of the TAA served/);
});

for (const language of ['en', 'ja'] as const)
  test(`a TSA that was registered at time zero has no date of 1969, in ${language}`, async (t) => {
    const { report } = await stopped('in the outage').november();
    const zero = taiNs(0n);
    const content = {
      ...report.content,
      devices: report.content.devices.map((device) => ({ ...device, registered: zero })),
      concerns: report.content.concerns.map((concern) => ({ ...concern, since: zero, reported: zero })),
    };
    const names = { issuer: 'TAA', subscriber: 's-1', devices: new Map(), notes: new Map() };
    t.notRegex(pagesOf({ ...report, content }, names, language).text, /1969|1970/);
  });
