/** Lays out a monthly report as blocks (./page.ts), from the report's content and the separately stored names. */

import { hexOf } from '#base/bytes.js';
import { safeText, shellQuote } from '#base/safe-text.js';
import { formatMonth, daysOf } from '#base/time/month.js';
import type { ClockReport, DeviceReport, MonthlyReport, Results } from '../core/format.js';
import { anomaliesText } from './anomalies.js';
import { availabilityRow, availabilityText, unservedText } from './availability-blocks.js';
import { concernBlocks, drillBlocks, retirementBlocks } from './concern-blocks.js';
import { renderContext, type RenderContext } from './context.js';
import { deviceBlocks, hasIncident, recordedTokensRows, standardRows } from './device-blocks.js';
import {
  auditCount,
  countText,
  lengthText,
  msText,
  plusMinus,
  nsOfPs,
  periodText,
  posixText,
  rangeText,
} from './figures.js';
import { referenceOutageBlocks } from './reference-outage-blocks.js';
import { monthPlot } from './month-plot.js';
import { clockName, documentNumber, nameOf, noteOf, type ReportNames } from './names.js';
import { isolated, type Block, type Page } from './page.js';
import type { ReportMessages } from './messages.js';
import type { Language } from '#base/language.js';
import { resultBox } from './result/result-box.js';
import { laboratoryOffSpans, lengthOfSpans } from './service-end.js';

/** The most devices with their own section. If there are more, only those with failures, gaps or stops get one. */
const MAX_DETAILED = 60;
/** The summary names this many devices that have a standard of their own. */
const MAX_OWN_STANDARDS = 3;

export function reportPage(
  report: MonthlyReport,
  hash: Uint8Array,
  given: ReportNames,
  language: Language,
): Page {
  const shown = renderContext(report, given, language);
  const { names, words } = shown;
  const number = documentNumber(report);
  return {
    language,
    title: words.title,
    addressee: words.addressee(isolated(names.subscriber)),
    issuer: names.issuer,
    head: [
      [words.documentNumber, number],
      [words.asOf, shown.recorded(report.log.time, ' UTC')],
    ],
    blocks: [
      resultBox(shown),
      ...correction(shown),
      ...laboratoryNotice(shown),
      ...results(shown),
      ...summary(shown),
      ...concernBlocks(shown),
      ...drillBlocks(shown),
      ...retirementBlocks(shown),
      ...notes(shown),
      ...terms(shown),
      ...details(shown),
      ...clocks(shown),
      ...referenceOutageBlocks(shown),
      ...laterCorrections(shown),
      ...about(shown, hash),
    ],
    foot: `${number}   SHA-256 ${hexOf(hash)}`,
    pageNumber: words.page,
    fontNote: words.fontNote,
  };
}

const part = (text: string): Block => ({ kind: 'heading', text, begins: 'part' });
const paragraph = (text: string): Block => ({ kind: 'text', text });

const correction = ({ report, words }: RenderContext): readonly Block[] =>
  report.replaces === null ? [] : [paragraph(words.correction(report.number - 1))];

function laboratoryNotice({ report, words }: RenderContext): readonly Block[] {
  const off = laboratoryOffSpans(report);
  return off.length === 0 ? [] : [paragraph(words.laboratoryOff(lengthText(lengthOfSpans(off), words)))];
}

function summary(shown: RenderContext): readonly Block[] {
  const { report, words } = shown;
  const { content } = report;
  const { period, devices } = content;
  const sum = (of: (device: (typeof devices)[number]) => number | bigint): bigint =>
    devices.reduce((total, device) => total + BigInt(of(device)), 0n);
  const all = sum(({ audits }) => auditCount(audits));
  const inDoubt = sum(({ audits }) => audits.inDoubt);
  const leap = period.offsetTo - period.offsetFrom;
  return [
    part(devices.length > 1 ? words.summaryOfAll : words.summary),
    {
      kind: 'facts',
      rows: [
        [words.period, periodText(report, 'utc', words)],
        ['', `${words.inJst}: ${periodText(report, 'jst', words)}`],
        ...(leap === 0 ? [] : [['', words.leapSecond(leap > 0)] as const]),
        ...(shown.reference === content.source.name
          ? []
          : [[words.source, safeText(content.source.name)] as const]),
        ...summaryStandards(shown),
        [words.anomalies, anomaliesText(devices, shown)],
        [words.audits, words.auditsOf(countText(all), countText(sum(({ audits }) => audits.certified)))],
        ...(inDoubt === 0n ? [] : [[words.inDoubt, words.inDoubtOf(countText(inDoubt))] as const]),
        ...recordedTokensRows(devices, shown),
        // A length of time is stated only for a single TSA, because a sum could exceed the month.
        ...(devices.length > 1 ? [availabilityRow(devices, shown)] : []),
      ],
    },
  ];
}

/** States only standards by which this subscriber's devices were audited. */
function summaryStandards(shown: RenderContext): ReturnType<typeof standardRows> {
  const {
    words,
    report: { content },
  } = shown;
  const ofDevices = content.devices.map(({ standards }) =>
    standardRows(standards.length === 0 ? content.standards : standards, words.standard, shown),
  );
  const [first = []] = ofDevices;
  if (ofDevices.every((rows) => rows.join() === first.join())) return first;
  const own = content.devices.filter(({ standards }) => standards.length > 0);
  return [
    ...own
      .slice(0, MAX_OWN_STANDARDS)
      .flatMap(({ device, standards }) =>
        standardRows(standards, words.standardOf(nameOf(shown.names, device)), shown),
      ),
    ...(own.length > MAX_OWN_STANDARDS
      ? [['', words.moreStandards(countText(own.length - MAX_OWN_STANDARDS))] as const]
      : []),
    ...(own.length < content.devices.length
      ? standardRows(content.standards, words.standardOfOthers, shown)
      : []),
  ];
}

function results(shown: RenderContext): readonly Block[] {
  const { report, names, words, reference, serviceEndOf } = shown;
  const { devices } = report.content;
  const hasDoubts = devices.some(({ audits }) => audits.inDoubt > 0);
  const labelOf = ({ device, withoutInterlock }: DeviceReport): string => {
    const name = `${withoutInterlock ? '* ' : ''}${nameOf(names, device)}`;
    return serviceEndOf(device).retiredSince === null ? name : words.retiredTsa(name);
  };
  return [
    part(words.devices),
    {
      kind: 'table',
      columns: [
        // The widths are points on an A4 sheet, chosen so that no figure is broken across lines.
        { title: words.device, width: hasDoubts ? 79 : 99 },
        { title: words.availability, width: 60, right: true },
        { title: words.unservedShort, width: 60, right: true },
        { title: words.uncoveredShort, width: 60, right: true },
        { title: words.certified, width: 52, right: true },
        ...(hasDoubts ? [{ title: words.inDoubt, width: 42, right: true }] : []),
        { title: words.failed, width: 42, right: true },
        { title: words.undecided, width: 42, right: true },
        { title: words.range(reference), width: hasDoubts ? 66 : 88, right: true },
      ],
      rows: devices.map((device) => {
        const { audits, offset, uncovered } = device;
        return [
          labelOf(device),
          availabilityText([device], shown),
          unservedText(device, shown),
          uncovered === 0n ? words.none : lengthText(uncovered, words),
          countText(audits.certified),
          ...(hasDoubts ? [countText(audits.inDoubt)] : []),
          countText(audits.failed),
          countText(othersOf(audits)),
          rangeText(offset, words),
        ];
      }),
    },
    ...(devices.some(({ withoutInterlock }) => withoutInterlock) ? [paragraph(words.byTokenText)] : []),
    ...(shown.hasAvailability ? [] : [paragraph(words.notRecordedText)]),
  ];
}

/** Explains the columns of the table of results. */
function terms({ report, words, reference, serviceEndOf, hasAvailability }: RenderContext): readonly Block[] {
  const { devices } = report.content;
  const isCut = devices.some(({ device }) => serviceEndOf(device).notOwed.length > 0);
  const hasWaited = devices.some(({ availability }) =>
    availability.totals.some(({ cause }) => cause === 'notStarted'),
  );
  const leftOut = [...(hasWaited ? [words.waitLeftOutText] : []), ...(isCut ? [words.leftOutText] : [])];
  const rows = [
    ...(hasAvailability ? [[words.availability, words.availabilityText] as const] : []),
    ...(hasAvailability ? [[words.unservedShort, words.unservedText] as const] : []),
    [
      words.uncoveredShort,
      report.version === 1 ? words.uncoveredUnstoppedText : words.uncoveredText,
    ] as const,
    ...(devices.some(({ audits }) => othersOf(audits) > 0)
      ? [[words.undecided, words.undecidedText] as const]
      : []),
    [words.range(reference), words.rangeText] as const,
    ...(leftOut.length === 0 ? [] : [[words.leftOut, leftOut.join('\n')] as const]),
  ];
  return [part(words.terms), { kind: 'facts', rows }];
}

const othersOf = ({ inconclusive, voided, waiting }: Results): number => inconclusive + voided + waiting;

/** Whether a sample lies further out than the largest bound and the largest uncertainty together can explain. */
const hasOutlier = ({ offset, bound, uncertainty }: ClockReport): boolean =>
  offset !== null && (offset.highest > bound + uncertainty || offset.lowest < -(bound + uncertainty));

const hasMeanBeyondBound = ({ offset, bound }: ClockReport): boolean =>
  offset !== null && (offset.mean > bound || offset.mean + bound < 0n);

/** Explains figures that seem to contradict the stated bound. */
function remarksOn(all: readonly ClockReport[], words: ReportMessages): readonly Block[] {
  const remarks = [
    [all.filter(hasOutlier), words.beyondBound],
    [all.filter((clock) => !hasOutlier(clock) && hasMeanBeyondBound(clock)), words.meanBeyondBound],
  ] as const;
  return remarks.flatMap(([some, say]) =>
    some.length === 0 ? [] : [paragraph(say(words.eachOf(some.map(clockName))))],
  );
}

function clocks({ report, words, reference }: RenderContext): readonly Block[] {
  const { content, month } = report;
  const title: Block = { kind: 'heading', text: words.clocks, begins: 'section' };
  if (content.clocks.length === 0) return [title, paragraph(words.noClocks)];
  return [
    title,
    paragraph(words.clocksText(safeText(content.source.name))),
    {
      kind: 'table',
      columns: [
        { title: words.clock, width: 15 },
        { title: words.bound, width: 14, right: true },
        { title: words.exceeded, width: 10, right: true },
        { title: words.comparisons, width: 11, right: true },
        { title: words.mean, width: 11, right: true },
        { title: words.taaRange(reference), width: 22, right: true },
        { title: words.uncertainty, width: 17, right: true },
      ],
      rows: content.clocks.map(({ site, node, comparisons, offset, uncertainty, bound, exceeded }) => [
        clockName({ site, node }),
        plusMinus(bound),
        countText(exceeded),
        countText(comparisons),
        offset === null ? '' : msText(offset.mean),
        rangeText(offset, words),
        plusMinus(uncertainty),
      ]),
    },
    paragraph(words.samplesText),
    ...remarksOn(content.clocks, words),
    ...content.clocks.map(({ site, node, days }): Block => {
      const plot = {
        title: words.plotOfClock(clockName({ site, node }), reference),
        days: daysOf(month),
        period: content.period,
        values: days.map(({ day, offset }) => ({ day, offset, failed: false })),
        unserved: [],
        gaps: [],
        stops: [],
        legend: [],
        dayName: words.dayOfMonth,
      };
      return { kind: 'drawing', drawing: monthPlot(plot) };
    }),
  ];
}

function laterCorrections({ report, words }: RenderContext): readonly Block[] {
  const { corrections } = report.content;
  if (corrections.length === 0) return [];
  return [
    part(words.corrections),
    paragraph(words.correctionsText),
    {
      kind: 'table',
      columns: [
        { title: words.what, width: 46 },
        { title: words.when, width: 39 },
        { title: words.value, width: 15, right: true },
      ],
      rows: corrections.map(({ what, number, node, from, to, value, uncertainty }) => [
        what === 'circularT' ? words.circularT(number.toString()) : words.commonView(node),
        from === to ? posixText(from) : words.between(posixText(from), posixText(to)),
        `${nsOfPs(value)}${uncertainty === null ? '' : ` ± ${nsOfPs(uncertainty).replace('+', '')}`}`,
      ]),
    },
  ];
}

function notes({ report, names, words }: RenderContext): readonly Block[] {
  const all = report.content.notes.map(({ details }) => noteOf(names, details) ?? words.noteErased);
  return [part(words.notes), ...(all.length === 0 ? [words.noNotes] : all).map(paragraph)];
}

function details(shown: RenderContext): readonly Block[] {
  const { devices } = shown.report.content;
  const detailed = (devices.length <= MAX_DETAILED ? devices : devices.filter(hasIncident)).slice(
    0,
    MAX_DETAILED,
  );
  const others = devices.length - detailed.length;
  return [
    ...(others === 0 ? [] : [paragraph(shown.words.notDetailed(countText(others)))]),
    ...detailed.flatMap((device) => deviceBlocks(device, shown)),
  ];
}

/** Splits a hash over two lines, because it is too wide for one. */
const halves = (hash: Uint8Array): string => `${hexOf(hash.subarray(0, 16))}\n${hexOf(hash.subarray(16))}`;

function about({ report, words }: RenderContext, hash: Uint8Array): readonly Block[] {
  const { replaces, log, subscriber, month, number } = report;
  const command = `taactl report verify ${shellQuote(subscriber)} ${formatMonth(month)} --number ${number}`;
  return [
    part(words.about),
    paragraph(words.aboutText),
    {
      kind: 'facts',
      rows: [
        [words.hash, halves(hash)],
        ...(replaces === null ? [] : [[words.replaces, halves(replaces.hash)] as const]),
        [words.log, words.logIs(countText(log.size))],
        [words.lastRecord, halves(log.last)],
        [words.command, `${command}\n${words.commandText}`],
      ],
    },
  ];
}
