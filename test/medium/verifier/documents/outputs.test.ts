/** Tests with random histories of an invoice that every output of a check shows the same result as a naive model. */

import test from 'ava';
import {
  exitCodeOfCheck,
  printReport,
  type CheckReport,
} from '../../../../cmd/taactl/commands/check/output.js';
import { stampedPdf } from '#lab/rfc3161/sample-pdf.js';
import { reportMarkup, resultHeadline } from '#verifier/documents/output/report/check-report.js';
import { htmlOf, tag } from '#verifier/documents/output/report/markup.js';
import { reportPage } from '#verifier/documents/output/report/html.js';
import type { AskTaas } from '#evidence/answer/token-verdict.js';
import {
  april,
  askOn,
  recordOf,
  replaced,
  withLastStampBroken,
} from '../../../support/verifier/documents/documents.js';
import {
  withAmountChanged,
  withStamp,
  withValidationData,
} from '../../../support/verifier/documents/pdf-updates.js';
import { Random } from '../../../support/evidence/random.js';
import { saying } from '../../../support/evidence/asking.js';

const SEEDS = 300;

/** From the least to the most grave. */
const failing = ['notShown', 'inDoubt', 'no'] as const;
const good = ['yes', 'yesWithoutInterlock', 'provisional'] as const;
const clocks = [...good, 'yes', 'yes', 'unknown', 'unknown', 'broken', ...failing] as const;

interface Stamp {
  /** Of April. */
  readonly day: number;
  readonly clock: (typeof clocks)[number];
  readonly isVisible: boolean;
}

interface History {
  readonly stamps: readonly Stamp[];
  /** What happened right after the stamp of `day`. Tampering happens in the first revision, after all stamps. */
  readonly event: { readonly is: 'validationData' | 'edit' | 'garbage' | 'tampering'; readonly day: number };
}

function historyOf(random: Random): History {
  const count = 1 + random.below(4);
  const is = random.pick([
    'edit',
    'garbage',
    'tampering',
    ...Array<'validationData'>(7).fill('validationData'),
  ] as const);
  const stamps = Array.from({ length: count }, (_, i) => ({
    day: i + 1,
    clock: random.pick(clocks),
    isVisible: i > 0 && is !== 'garbage' && random.below(3) === 0,
  }));
  return { stamps, event: { is, day: 1 + random.below(count) } };
}

async function pdfOf({ stamps, event }: History): Promise<Uint8Array> {
  let pdf = (await stampedPdf(askOn(1))) ?? new Uint8Array(0);
  for (const { day, clock, isVisible } of stamps) {
    if (day > 1) pdf = await withStamp(pdf, askOn(day), isVisible ? { rect: [72, 700, 300, 740] } : {});
    if (clock === 'broken') pdf = withLastStampBroken(pdf);
    if (day !== event.day) continue;
    if (event.is === 'edit') pdf = withAmountChanged(pdf);
    if (event.is === 'garbage') pdf = Buffer.concat([pdf, Buffer.from('garbage\n')]);
    if (event.is === 'validationData') pdf = withValidationData(pdf);
  }
  return event.is === 'tampering' ? replaced(pdf, '10000 yen', '90000 yen') : pdf;
}

/** The stamps of even days are confirmed. */
const judgeOf =
  ({ stamps }: History): AskTaas =>
  ({ genTime }) => {
    const day = Number(genTime.slice(6, 8));
    const clock = stamps[day - 1]?.clock ?? 'unknown';
    return clock === 'unknown' || clock === 'broken'
      ? null
      : {
          answer: clock,
          reasons: saying('audits'),
          tsa: null,
          device: 'd-1',
          knownAt: null,
          ...(day % 2 === 0 && { isConfirmed: true }),
        };
  };

/** The word for each result, and the state of the document with which its line begins. */
const words = {
  yes: ['Yes', 'Unchanged'],
  yesWithoutInterlock: ['Yes, by spot checks', 'Unchanged'],
  provisional: ['Provisional', 'Unchanged'],
  notShown: ['Not shown', 'Matches its stamp'],
  inDoubt: ['In doubt', 'Matches its stamp'],
  no: ['No', 'Matches its stamp'],
  noEvidence: ['No evidence', 'Matches its stamp'],
  unreadable: ['Unreadable', 'Unreadable'],
  visibleSignature: ['Visible signature added', 'Visible signature added'],
  cannotTell: ['Cannot tell', 'Cannot tell'],
  changed: ['Changed after the stamp', 'Changed after the stamp'],
  altered: ['Altered', 'Altered'],
} as const;

/** @returns the result, and for a good one the day since which the invoice is unchanged */
function model({ stamps, event }: History): readonly [keyof typeof words, number?] {
  if (event.is === 'tampering' && stamps.some(({ clock }) => clock !== 'broken')) return ['altered'];
  if (event.is === 'edit') return ['changed'];
  if (event.is === 'garbage') return ['cannotTell'];
  const lastVisible = stamps.findLast(({ isVisible }) => isVisible)?.day ?? 0;
  const since = (...wanted: readonly string[]): Stamp | undefined =>
    stamps.find(({ day, clock }) => day >= lastVisible && wanted.includes(clock));
  if (lastVisible > 0 && since(...good) === undefined) return ['visibleSignature'];
  const worst = failing.findLast((answer) => stamps.some(({ clock }) => clock === answer));
  if (worst !== undefined) return [worst];
  const best = since('yes', 'yesWithoutInterlock') ?? since('provisional');
  if (best !== undefined) return [best.clock as (typeof good)[number], best.day];
  return [since('unknown') === undefined ? 'unreadable' : 'noEvidence'];
}

function printed(report: CheckReport, format: 'table' | 'csv' | 'json'): string {
  let text = '';
  printReport(
    {
      environment: { TAACTL_COLUMNS: '1000' },
      stdout: { write: (part) => void (text += part) },
      stderr: { write: () => undefined },
    },
    format,
    'en',
    report,
  );
  return text;
}

function recordsOfCsv(csv: string): readonly Readonly<Record<string, string | undefined>>[] {
  const [titles = [], ...rows] = csv
    .trimEnd()
    .split('\r\n')
    .map((line) =>
      [...line.matchAll(/(?:^|,)(?:"((?:[^"]|"")*)"|([^,]*))/g)].map((cell) => cell[1] ?? cell[2] ?? ''),
    );
  return rows.map((cells) => Object.fromEntries(titles.map((title, i) => [title, cells[i]])));
}

/** The first coloured word after each of these marks. */
const wordsIn = (html: string): readonly (string | undefined)[] =>
  ['id="totals"', 'data-title="Document"'].map(
    (mark) => new RegExp(`${mark}.*?<strong[^>]*>([^<]*)`).exec(html)?.[1],
  );

test('line, summary, exit code, CSV, JSON, report, page and period agree on the result of a document', async (t) => {
  const seen = new Set<string>();
  for (let seed = 1; seed <= SEEDS; seed++) {
    const history = historyOf(new Random(seed));
    const files = { 'a.pdf': await pdfOf(history) };
    const judge = judgeOf(history);
    const [answer, day] = model(history);
    const [inRows, state] = words[answer];
    const story = `seed ${seed}: ${JSON.stringify(history)}`;
    const word = answer === 'yes' && (day ?? 0) % 2 === 1 ? 'Yes, by audits' : inRows;
    const report = { ...(await recordOf(files, {}, judge)), fileCount: 1, proofs: [] };
    const isGood = day !== undefined;
    const date = day === undefined ? '' : `2026-04-0${day} 00:00:00`;
    seen.add(word);

    const [, line = '', summary] = printed(report, 'table').split('\n');
    const [, document = '', clock] = line.split(/ {2,}/);
    t.true(document.startsWith(isGood ? `Unchanged since ${date}` : state), `${story}: ${line}`);
    if (state !== word) t.is(clock, word, story);
    const hasWarning =
      state !== word && history.stamps.some((one) => one.isVisible || one.clock === 'broken');
    t.is(summary, `1 document: 1 ${word}.${hasWarning ? ' 1 document has a warning.' : ''}`, story);
    t.is(exitCodeOfCheck(report, false), isGood ? 0 : answer === 'altered' ? 4 : 6, story);

    const rows = recordsOfCsv(printed(report, 'csv'));
    t.is(rows.length, history.stamps.length, story);
    const inCsv = {
      'Result of the document': inRows,
      'State of the document': answer === 'unreadable' ? 'Not checked' : state,
      'Unchanged since (UTC)': date,
    };
    for (const row of rows) t.like(row, inCsv, story);

    const result = isGood
      ? answer.replace('WithoutInterlock', '')
      : answer === 'altered'
        ? answer
        : 'incomplete';
    const inJson = {
      result,
      documentTotals: { [answer]: 1 },
      documents: [{ answer }],
      rows: { length: rows.length },
    };
    t.like(JSON.parse(printed(report, 'json')), inJson, story);

    const page = htmlOf(tag('div', {}, reportMarkup(report, 'en', { version: '1' })));
    for (const html of [reportPage(report, 'en'), page]) t.deepEqual(wordsIn(html), [word, state], story);
    t.is(resultHeadline(report).tone === 'good', result === 'yes' && !hasWarning, story);

    if (day === undefined) continue;
    const isStampedEarlier = history.stamps.some((one) => one.day < day && one.clock !== 'broken');
    for (const [period, count] of [
      [{ from: april(day), until: april(day + 1) }, 1],
      [{ from: april(day + 1) }, 0],
      [{ until: april(day) }, Number(isStampedEarlier)],
    ] as const)
      t.is((await recordOf(files, period, judge)).documents.length, count, story);
  }
  t.deepEqual([...seen].sort(), [...Object.values(words).map(([word]) => word), 'Yes, by audits'].sort());
});
