/**
 * Generates the monthly report on a month without a fault, for the manual's pictures. The measurements are simulated; the state machine
 * records them, and the report is derived as usual.
 */

import type { Language } from '#base/language.js';
import { MINUTE, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { renderReportFile } from '#operations/auditor/reports/file.js';
import type { DerivedReport } from '#reporting/reports/derive.js';
import type { ReportNames } from '#reporting/reports/rendering/names.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { Random } from '../evidence/random.js';
import { MonthLog } from '../reporting/reports/month-log.js';
import { namesIn } from '../reporting/reports/pages.js';
import { genesisOf } from '../state-machine/cluster.js';

const TSAS = ['tsa-1', 'tsa-2'];
const SUBSCRIBER = 'acme';
/** Longer than the default, so that the month takes seconds to simulate. */
const INTERVAL = 60n * MINUTE;
/** A report takes a silence of more than five minutes for an outage. */
const COMPARED_EVERY_S = 240;

const organisations = {
  en: { issuer: 'Example Time Assessment Authority', subscriber: 'Acme Time Stamps' },
  ja: { issuer: 'サンプル時刻監査センター', subscriber: 'アクメタイムスタンプ株式会社' },
} as const;

type HealthyMonth = DerivedReport & { readonly names: ReportNames };

export async function healthyMonth(): Promise<HealthyMonth> {
  const audit = new Map([
    ['interval', Number(INTERVAL)],
    ['lease', Number(2n * INTERVAL)],
  ]);
  const genesis = { ...genesisOf(false), policy: new Map([['audit', audit]]) };
  const log = new MonthLog('2026-10-31', SUPPORTED_VERSION, genesis);
  const random = new Random(1);
  log.synchronised('n2', '2026-10-31');
  const devices = TSAS.map((name) => ({ name, id: log.register(name, '2026-10-31T22:00:00Z', SUBSCRIBER) }));
  const end = Date.parse('2026-12-01T01:00:00Z');
  for (let ms = Date.parse('2026-10-31T23:00:00Z'); ms < end; ms += Number(INTERVAL / NS_PER_MS)) {
    const after = (seconds: number): string => new Date(ms + seconds * 1_000).toISOString();
    for (const [i, { name, id }] of devices.entries())
      log.audit(id, name, after(10 * (i + 1)), BigInt(random.below(3) - i));
    for (let second = 60; second < Number(INTERVAL / NS_PER_S); second += COMPARED_EVERY_S)
      log.compared(`n${1 + random.below(2)}`, after(second), BigInt(random.below(600_000) - 300_000));
  }
  log.synchronised('n1', '2026-12-05');
  const derived = await log.report('2026-11', SUBSCRIBER);
  return { ...derived, names: await namesIn(log, derived.report) };
}

export async function reportPdf(derived: HealthyMonth, language: Language): Promise<Uint8Array | string> {
  const names = { ...derived.names, ...organisations[language] };
  return (await renderReportFile(derived, () => Promise.resolve({ names, language }), { format: 'pdf' }))
    .contents;
}
