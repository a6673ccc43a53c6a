/** Holds an example monthly report with an event of every kind, for two devices of one subscriber with awkward names. */

import { createHash } from 'node:crypto';
import { equalBytes, hexOf } from '#base/bytes.js';
import type { DerivedReport } from '#reporting/reports/derive.js';
import type { ReportNames } from '#reporting/reports/rendering/names.js';
import { Random } from '../../evidence/random.js';
import { MonthLog } from './month-log.js';
import type { MonthlyReport } from '#reporting/reports/core/format.js';

const two = (value: number): string => value.toString().padStart(2, '0');

export interface Example {
  readonly derived: DerivedReport;
  readonly names: ReportNames;
}

/** Each name says what would happen if it were taken for anything but text. */
export const awkward = {
  subscriber: '株式会社 <b>みらい</b> & "電子"\u202e認証',
  first: '=1+1,TSA "一号機"',
  second: '<script>alert(1)</script>\n二号機',
} as const;

/** @param version 6 gives a report of format 1 */
export async function exampleReport(version?: number): Promise<Example> {
  const log = new MonthLog('2026-10-15', version);
  const random = new Random(11);
  log.synchronised('n2', '2026-10-15');
  const first = log.register('first', '2026-10-16');
  let second = '';
  log.audit(first, 'first', '2026-10-31T18:00:00Z');
  const offset = (mean: number): bigint => BigInt(mean + random.below(4) - 2);
  for (let day = 1; day <= 30; day++)
    for (const hour of [0, 6, 12, 18]) {
      const time = `2026-11-${two(day)}T${two(hour)}`;
      for (const node of ['n1', 'n2'])
        log.compared(node, `${time}:10:00Z`, BigInt(random.below(900_000) - 300_000));
      const isAstray = day === 12 && hour >= 6;
      // Away for two days, in the middle of the month.
      if (day < 20 || day > 21) log.audit(first, 'first', `${time}:30:00Z`, isAstray ? 640n : offset(3));
      if (day === 4 && hour === 6) second = log.register('second', `${time}:35:00Z`);
      if (day === 16 && hour === 12)
        log.cluster.order('ada', { command: 'stopClient', device: second, reason: '定期保守 <計画>' });
      if (day === 17 && hour === 12)
        log.cluster.order('ada', { command: 'releaseClient', device: second, reason: 'done' });
      if (day > 4) log.audit(second, 'second', `${time}:40:00Z`, offset(-8));
    }
  log.synchronised('n1', '2026-12-20');
  const derived = await log.report('2026-11');
  const names: ReportNames = {
    issuer: 'みどり時刻監査センター',
    subscriber: awkward.subscriber,
    devices: new Map([
      [first, { name: awkward.first, units: ['CN=TSU 01, O=Mirai Denshi, C=JP'] }],
      [second, { name: awkward.second, units: [] }],
    ]),
    notes: new Map(),
  };
  return { derived, names };
}

/** As anybody would compute it. */
export const isSha256 = (hash: Uint8Array, file: Uint8Array): boolean =>
  equalBytes(hash, createHash('sha256').update(file).digest()) && hexOf(hash).length === 64;

/** Ids stand in for names. */
export const withoutNames = ({ cluster, subscriber }: MonthlyReport): ReportNames => ({
  issuer: cluster,
  subscriber,
  devices: new Map(),
  notes: new Map(),
});
