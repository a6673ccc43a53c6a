/** Renders a monthly report as one CSV table. Each row is self-contained, with its subject, period, counts, clock offsets and the report's hash. */

import { hexOf } from '#base/bytes.js';
import { csvOf as csvText } from '#base/csv.js';
import { beginningOf } from '#base/time/month.js';
import { durNs } from '#base/time/types.js';
import type { CausedSpan, Extent, MonthlyReport, ReportedOutage, Results, Span } from '../core/format.js';
import { msText, utcLabels } from './figures.js';
import { nameOf, type ReportNames } from './names.js';
import type { Language } from '#base/language.js';

const columns = {
  about: { en: 'about', ja: '区分' },
  id: { en: 'id', ja: 'ID' },
  name: { en: 'name', ja: '名称' },
  from: { en: 'from_utc', ja: '開始（UTC）' },
  to: { en: 'to_utc', ja: '終了（UTC）' },
  certified: { en: 'certified', ja: '証明書発行' },
  failed: { en: 'failed', ja: '不合格' },
  inconclusive: { en: 'inconclusive', ja: '判定不能' },
  voided: { en: 'voided', ja: '取りやめ' },
  waiting: { en: 'waiting', ja: '結果待ち' },
  lowest: { en: 'lowest_ms', ja: '最小 [ms]' },
  mean: { en: 'mean_ms', ja: '平均 [ms]' },
  highest: { en: 'highest_ms', ja: '最大 [ms]' },
  comparisons: { en: 'comparisons', ja: '測定回数' },
  reason: { en: 'reason', ja: '理由' },
  report: { en: 'report_sha256', ja: '報告書のSHA-256' },
} as const;

/** These columns exist from version 2 on. They come last, so that the other columns keep their positions. */
const laterColumns = {
  inDoubt: { en: 'in_doubt', ja: '疑義あり' },
  kind: { en: 'kind', ja: '種類' },
  cause: { en: 'cause', ja: '原因' },
  number: { en: 'number', ja: '番号' },
  reported: { en: 'reported_utc', ja: '記録日時（UTC）' },
  withdrawn: { en: 'withdrawn', ja: '取り下げ' },
  node: { en: 'node', ja: 'ノード' },
  responses: { en: 'ntp_responses', ja: 'NTP 応答数' },
} as const;

const tokenColumns = {
  recordedTokens: { en: 'recorded_tokens', ja: '記録したトークン' },
  withheldTokens: { en: 'withheld_tokens', ja: '差し止めたトークン' },
} as const;

const titles = {
  ...columns,
  ...laterColumns,
  ...tokenColumns,
  seconds: { en: 'length_s', ja: '長さ [s]' },
  periods: { en: 'periods', ja: '回数' },
  bound: { en: 'bound_ms', ja: '保証限界 [ms]' },
} as const;

const columnsOfVersion = {
  1: columns,
  2: { ...columns, ...laterColumns },
  3: { ...columns, ...laterColumns, ...tokenColumns },
  4: titles,
} as const;

type Column = keyof typeof titles;
type Row = Readonly<Partial<Record<Column, string>>>;

/** Values of `about`: the same in every language, because programs read them. */
type About =
  | 'device'
  | 'device-day'
  | 'failure'
  | 'gap'
  | 'stop'
  | 'unserved-total'
  | 'unserved'
  | 'outage'
  | 'reference-outage'
  | 'ntp'
  | 'clock'
  | 'clock-day';

export function csvOf(
  report: MonthlyReport,
  hash: Uint8Array,
  names: ReportNames,
  language: Language,
): string {
  const keys = Object.keys(columnsOfVersion[report.version]) as Column[];
  const lines = rowsOf(report, names).map((row) =>
    keys.map((key) => (key === 'report' ? hexOf(hash) : (row[key] ?? ''))),
  );
  return csvText([keys.map((key) => titles[key][language]), ...lines]);
}

function rowsOf(report: MonthlyReport, names: ReportNames): readonly Row[] {
  const { devices, clocks, concerns, outages, referenceOutages, period } = report.content;
  const utc = utcLabels(report);
  const row = (about: About, id: string, name: string, span: Span, more: Row): Row => ({
    about,
    id,
    name,
    from: utc(span.from),
    to: utc(span.to),
    ...more,
  });
  return [
    ...devices.flatMap((device): readonly Row[] => {
      const id = device.device;
      const name = nameOf(names, id);
      return [
        row('device', id, name, period, {
          ...counts(device.audits),
          ...range(device.offset),
          kind: device.withoutInterlock ? 'withoutInterlock' : '',
          recordedTokens: device.recordedTokens.toString(),
          withheldTokens: device.withheldTokens.toString(),
        }),
        ...device.days.map(({ day, offset, ...results }) => ({
          about: 'device-day',
          id,
          name,
          ...dates(report, day),
          ...counts(results),
          ...range(offset),
        })),
        ...device.failures.map((failure) =>
          row('failure', id, name, failure, {
            [failure.result]: failure.count.toString(),
            reason: failure.reason,
            ...range(failure.offset),
          }),
        ),
        ...device.gaps.map((gap) => row('gap', id, name, gap, {})),
        ...device.stops.map((stop) => row('stop', id, name, stop, { reason: stop.reason })),
        ...device.availability.totals.map(({ cause, count, length }) =>
          row('unserved-total', id, name, period, {
            cause,
            seconds: secondsText(length),
            periods: count.toString(),
          }),
        ),
        ...device.availability.periods.map((span) => row('unserved', id, name, span, causeAndLength(span))),
        ...device.ntp.map(({ node, first, last, responses }) =>
          row('ntp', id, name, { from: first, to: last }, { node, responses: responses.toString() }),
        ),
      ];
    }),
    ...clocks.flatMap(({ node, site, comparisons, offset, days }): readonly Row[] => [
      row('clock', node, site, period, { comparisons: comparisons.toString(), ...range(offset) }),
      ...days.map((day) => ({
        about: 'clock-day',
        id: node,
        name: site,
        ...dates(report, day.day),
        comparisons: day.comparisons.toString(),
        ...range(day.offset),
      })),
    ]),
    ...outages.map((outage) => row('outage', '', '', outage, causeAndLength(outage))),
    ...referenceOutages.map(({ node, site, since, until, bound, standardPpb, comparison, contradicted }) => ({
      ...row(
        'reference-outage',
        node,
        site,
        { from: since, to: until ?? since },
        range(extentOf(comparison)),
      ),
      ...(until === null ? { to: '' } : { seconds: secondsText(until - since) }),
      kind: standardPpb === null ? 'oscillator' : 'standard',
      reason: contradicted ? 'contradicted' : '',
      bound: bound === null ? '' : msText(bound),
    })),
    ...concerns.map(
      ({ kind, cause, reason, number, device, node, site, since, until, reported, withdrawn }) => ({
        about: 'concern',
        id: device || node,
        name: device === '' ? site : nameOf(names, device),
        from: since === null ? '' : utc(since),
        to: until === null ? '' : utc(until),
        kind,
        cause,
        reason,
        number: number === 0 ? '' : number.toString(),
        reported: utc(reported),
        withdrawn: String(withdrawn),
      }),
    ),
  ];
}

const counts = ({ certified, inDoubt, failed, inconclusive, voided, waiting }: Results): Row => ({
  certified: certified.toString(),
  inDoubt: inDoubt.toString(),
  failed: failed.toString(),
  inconclusive: inconclusive.toString(),
  voided: voided.toString(),
  waiting: waiting.toString(),
});

const secondsText = (ns: bigint): string => (Number(ns) / 1e9).toFixed(3);

const causeAndLength = ({ from, to, cause }: CausedSpan): Row => ({ cause, seconds: secondsText(to - from) });

const extentOf = (compared: ReportedOutage['comparison']): Extent | null =>
  compared && {
    lowest: durNs(compared.offset - compared.uncertainty),
    mean: compared.offset,
    highest: durNs(compared.offset + compared.uncertainty),
  };

const range = (offset: Extent | null): Row =>
  offset === null
    ? {}
    : { lowest: msText(offset.lowest), mean: msText(offset.mean), highest: msText(offset.highest) };

/** From midnight to midnight; a leap second belongs to the last day. */
function dates({ month }: MonthlyReport, day: number): Row {
  const date = (at: number): string =>
    new Date(Number(beginningOf(month) + BigInt(at - 1) * 86_400n) * 1_000).toISOString().slice(0, 10);
  return { from: `${date(day)} 00:00:00`, to: `${date(day + 1)} 00:00:00` };
}
