/**
 * Words the line "Time anomalies" of a monthly report. One fault may show in audits, in a doubt and in withheld tokens, so the line lists
 * these counts separately and gives no total.
 */

import type { DeviceReport } from '../core/format.js';
import { countText } from './figures.js';
import type { RenderContext } from './context.js';

export function anomaliesText(devices: readonly DeviceReport[], { report, words }: RenderContext): string {
  const ids = new Set(['', ...devices.map(({ device }) => device)]);
  const doubts = report.content.concerns.filter(
    ({ kind, withdrawn, device }) => kind === 'doubt' && !withdrawn && ids.has(device),
  );
  // A doubt about several devices has a row for each.
  const doubtsFor = (...causes: string[]): number =>
    new Set(doubts.filter(({ cause }) => causes.includes(cause)).map(({ number }) => number)).size;
  const byAudits = devices.reduce((sum, { anomalies }) => sum + anomalies, 0);
  const others = [
    [doubtsFor('wrongTime'), words.wrongTimeDoubts],
    [doubtsFor('clockFault'), words.clockFaultDoubts],
    [doubtsFor('wrongTimeProposed', 'clockFaultProposed'), words.proposedDoubts],
    [devices.reduce((sum, { withheldTokens }) => sum + withheldTokens, 0), words.withheldTokens],
  ] as const;
  const failed = devices.reduce((sum, { audits }) => sum + audits.failed, 0);
  const explained = (text: string): string =>
    failed > byAudits ? `${text} ${words.failedInRuns(countText(failed))}` : text;
  if (others.every(([count]) => count === 0)) return explained(words.anomaliesOf(byAudits));
  return [[byAudits, (count: string) => explained(words.foundByAudits(count))] as const, ...others]
    .flatMap(([count, say]) => (count === 0 ? [] : [say(countText(count))]))
    .join('\n');
}
