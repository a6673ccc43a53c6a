/** Tests how a monthly report shows a TSA that is audited by token. */

import test from 'ava';
import { durNs } from '#base/time/types.js';
import { decodeReport } from '#reporting/reports/core/format.js';
import { csvOf } from '#reporting/reports/rendering/csv.js';
import { htmlOf } from '#reporting/reports/rendering/html.js';
import { reportPage } from '#reporting/reports/rendering/report-page.js';
import { MS } from '../../../support/state-machine/cluster.js';
import { MonthLog } from '../../../support/reporting/reports/month-log.js';
import { TokenStory } from '../../../support/evidence/stories/token-audit-stories.js';
import { withoutNames } from '../../../support/reporting/reports/example.js';

test('a report marks a TSA without interlock, and names the outcomes of its audits', async (t) => {
  const { tsa } = new TokenStory((story) => story.tsa.fail('TSA_WRONG_SIGNER')).passAgain();
  const log = Object.assign(new MonthLog(), { cluster: tsa.cluster });
  for (const day of ['2026-11-29', '2026-12-01', '2026-12-03']) log.synchronised('n1', day);
  const { file, hash } = await log.report('2026-11');
  const report = decodeReport(file);
  const [withSdk, byToken] = report.content.devices;
  t.like(withSdk, { withoutInterlock: false });
  t.like(byToken, { withoutInterlock: true, audits: { certified: 2, inconclusive: 1 } });
  t.is(byToken?.standards[0]?.maxDelay, durNs(400n * MS));
  const names = withoutNames(report);
  const page = (language: 'en' | 'ja'): string => htmlOf(reportPage(report, hash, names, language));
  t.regex(page('en'), /nothing stops this TSA.*token signed with an unregistered key/s);
  t.regex(page('ja'), /インターロックはありません.*未登録の鍵で署名されたトークン/s);
  t.regex(csvOf(report, hash, names, 'en'), /withoutInterlock.*TSA_WRONG_SIGNER/s);
});
