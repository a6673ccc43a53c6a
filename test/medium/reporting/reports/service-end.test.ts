/** Tests that the availability in a monthly report counts only the time in which the TAA owed the service, such as the time before a termination. */

import test from 'ava';
import { durNs } from '#base/time/types.js';
import type { MonthlyReport } from '#reporting/reports/core/format.js';
import { textOf } from '#reporting/reports/rendering/page.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';
import { LastHours, minute } from '../../../support/reporting/reports/last-hours.js';
import { at } from '../../../support/reporting/reports/month-log.js';
import { S } from '../../../support/state-machine/cluster.js';

const pageOf = (report: MonthlyReport, changes: Partial<MonthlyReport['content']> = {}): string =>
  textOf(
    reportPage(
      { ...report, content: { ...report.content, ...changes } },
      new Uint8Array(32),
      withoutNames(report),
      'en',
    ),
  );

const source = { name: 'UTC(NICT)', oid: '1.2.3', policyOid: '1.2.4' };

/** The TSA is served from minute 1 to 31, and its service is to end at minute 41. */
function ending(isCancelled: boolean): LastHours {
  const log = new LastHours();
  log.audits(1, 28);
  const change = { audit: {}, terminationNotice: durNs(60n * S) };
  log.order(minute(29), { command: 'setClusterPolicy', basedOn: 1, change });
  const scope = { of: 'device', name: log.device } as const;
  const service = log.order(minute(30), {
    command: 'terminateService',
    scope,
    from: at(minute(41)),
    reason: 'gone',
  });
  if (isCancelled) log.order(minute(31), { command: 'resumeService', service, reason: 'back' });
  log.idle(32, 239);
  return log;
}

test('the availability counts the time before a termination, and none after it', async (t) => {
  const log = ending(false);
  const { report } = await log.november();
  t.true(report.content.devices[0]?.availability.totals.some(({ cause }) => cause === 'interruption'));
  const page = pageOf(report, { source });
  t.regex(
    page,
    /was retired on 30 November.*Service ended\n2026-11-30 20:41:00.*Availability\n(74\.9|75\.0)/s,
  );
  t.notRegex(page, /service suspended or ended/);
  const concerns = report.content.concerns.map((concern) => ({ ...concern, device: 'd-other' }));
  t.regex(pageOf(report, { source, concerns }), /Availability\n12\.5/);

  log.synchronised('n1', '2027-01-02');
  const later = pageOf((await log.report('2026-12')).report, { source });
  t.regex(later, /^No TSA was audited.*\(retired\)\nretired\nnone\nnone\n/ms);
  t.notRegex(later, /ended its service|out of service/);
});

test('a cancelled termination takes no time out of the availability', async (t) => {
  t.regex(pageOf((await ending(true).november()).report, { source }), /Availability\n12\.5/);
});

test('only a laboratory leaves the skipped rest of its month out of the availability', async (t) => {
  const log = new LastHours();
  log.audits(1, 30);
  const { report } = await log.november();
  t.regex(
    pageOf(report),
    /laboratory that was switched off.*Availability\n(99\.9\d\d|100\.000) % while the laboratory ran/s,
  );
  t.regex(pageOf(report, { source }), /Availability\n13\.\d+ %\n/);
});

test('a laboratory leaves time that it skipped within the month out of the availability, but not a short fault', async (t) => {
  const availabilityAfter = async (outageMinutes: number): Promise<string | undefined> => {
    const log = new LastHours();
    log.audits(1, 30);
    log.synchronised('n1', minute(30 + outageMinutes));
    log.audits(31 + outageMinutes, 239);
    return /Availability\n(\d.*)/.exec(pageOf((await log.november()).report))?.[1];
  };
  t.regex((await availabilityAfter(180)) ?? '', /^9\d\.\d+ % while the laboratory ran$/);
  t.regex((await availabilityAfter(30)) ?? '', /^8\d\.\d+ %$/);
});

test('a report says one audit in the singular, a site and its node once, and one remark for all clocks', async (t) => {
  const log = new LastHours();
  log.audits(1, 1);
  log.idle(2, 2);
  const { report } = await log.november();
  const offset = { lowest: durNs(0n), mean: durNs(0n), highest: durNs(S) };
  const clocks = report.content.clocks
    .slice(0, 1)
    .flatMap((clock) => ['tokyo', 'osaka'].map((site) => ({ ...clock, site, node: site, offset })));
  const page = pageOf(report, { clocks });
  t.regex(page, /1, of which 1 was certified/);
  t.notRegex(page, /tokyo \/ tokyo/);
  t.deepEqual(page.match(/A sample of .* lay/g), ['A sample of each of tokyo and osaka lay']);
});
