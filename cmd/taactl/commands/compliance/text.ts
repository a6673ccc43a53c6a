/** Renders the compliance table for a terminal. */

import { posixLabel } from '#base/calendar.js';
import {
  bases,
  basisMessages,
  type Colour,
  type CriterionFinding,
} from '#reporting/compliance/core/finding.js';
import { scopeLinesOf } from '#reporting/compliance/core/scheme.js';
import {
  colourAt,
  countOf,
  greenBy,
  rowsOf,
  tasksOf,
  type JudgedRow,
  type Table,
  type Task,
} from '#reporting/compliance/core/table.js';
import { messages } from './messages.js';
import { messages as registerMessages } from '#console/view/register/messages.js';
import { printable, renderTable } from '../../../shared/output/table.js';
import type { Language } from '#base/language.js';

const colourText = (colour: Colour | null, language: Language): string =>
  colour === null ? '-' : messages[language].colours[colour];

/** The colour at the beginning of a finding's line. The Japanese words all have the same width. */
const colourColumn = (colour: Colour, language: Language): string =>
  colourText(colour, language).padEnd(messages[language].colours.amber.length);

const evidenceOf = ({ entries, records }: CriterionFinding, language: Language): readonly string[] => [
  ...entries.map(messages[language].entry),
  ...records.map(messages[language].record),
];

const basisOf = ({ basis, signers }: CriterionFinding, language: Language): string =>
  basis === null
    ? ''
    : `${basisMessages[basis].name[language]}${signers.length === 0 ? '' : ` (${signers.join(', ')})`}`;

const lines = (texts: readonly string[]): string => texts.map((text) => `${printable(text)}\n`).join('');

function summaryOf(table: Table, language: Language): readonly string[] {
  const say = messages[language];
  const cluster = table.laboratory ? say.laboratory(table.cluster) : table.cluster;
  const time = table.time > 0 ? say.asOf(posixLabel(table.time)) : say.timeless;
  const byBasis = bases.map((basis) =>
    say.basis(greenBy(table, basis), basisMessages[basis].meaning[language]),
  );
  return [
    say.counts(
      table.title[language],
      countOf(table, 'green'),
      countOf(table, 'amber'),
      countOf(table, 'red'),
    ),
    say.source(cluster, time, table.size),
    say.bases(byBasis),
  ];
}

/** The first piece of a row's evidence, and how many more there are. */
function firstEvidence({ findings }: JudgedRow, language: Language): string {
  const all = findings
    .filter(({ colour }) => colour === 'green')
    .flatMap((found) => evidenceOf(found, language));
  const [first = '-', ...others] = new Set(all);
  return others.length === 0 ? first : `${first} +${others.length}`;
}

const lacksDocument = ({ finding }: Task): boolean => finding.missingDocument !== undefined;

/** Says what the table is, and why nearly all of it is red at first. */
function introductionOf({ laboratory }: Table, documents: number, language: Language): readonly string[] {
  const why = registerMessages[language].whyRed;
  const stop = language === 'en' ? '. ' : '。';
  if (laboratory) return [messages[language].legend, why.laboratory + stop + why.laboratoryWhy];
  return [messages[language].legend, ...(documents > 1 ? [why.documentsWhy] : [])];
}

/**
 * The sentence with which a terminal opens.
 * @param typed the rows that the person has chosen; empty for all
 */
export function openingOf(
  { green, amber, red }: Readonly<Record<Colour, number>>,
  typed: readonly string[],
  language: Language,
): string {
  const say = messages[language];
  const answer =
    red + amber === 0 ? registerMessages[language].allGreen : say.notGreen(green + amber + red, red, amber);
  return typed.length === 0 ? answer : say.aboutRows(typed, answer);
}

export function overviewOf(table: Table, language: Language): string {
  const say = messages[language];
  const grid = renderTable<JudgedRow>(
    [
      { title: say.columns.row, value: ({ id }) => id },
      { title: say.columns.criterion, value: ({ title }) => title[language] },
      ...[null, ...table.sites].map((site) => ({
        title: site ?? 'TAA',
        value: (row: JudgedRow) => colourText(colourAt(row, site), language),
      })),
      {
        title: say.columns.basis,
        detail: true,
        value: ({ basis }) => (basis === null ? '-' : basisMessages[basis].name[language]),
      },
      { title: say.columns.evidence, detail: true, value: (row) => firstEvidence(row, language) },
    ],
    rowsOf(table),
  );
  const tasks = tasksOf(rowsOf(table));
  const documents = tasks.filter(lacksDocument).length;
  const together = [
    `${colourColumn('red', language)}  ${say.missingPapers(documents)}`,
    '         taactl compliance papers > papers.csv',
    '         taactl register import papers.csv',
  ];
  const toDo =
    documents > 1
      ? [
          ...together,
          ...taskLines(
            tasks.filter((task) => !lacksDocument(task)),
            language,
          ),
        ]
      : taskLines(tasks, language);
  return (
    lines([...introductionOf(table, documents, language), '']) +
    grid +
    lines(['', ...toDo, ...(toDo.length > 0 ? [''] : []), ...summaryOf(table, language), say.details])
  );
}

/** Consecutive tasks with the same remedy print it only once. */
function taskLines(tasks: readonly Task[], language: Language): readonly string[] {
  return tasks.flatMap(({ finding: { colour, says, remedy }, rows }, place) => {
    const isRepeated = tasks[place + 1]?.finding.remedy.join() === remedy.join();
    const which =
      rows.length > 4
        ? messages[language].andMore(rows.slice(0, 3).join(', '), rows.length - 3)
        : rows.join(', ');
    return [
      `${colourColumn(colour, language)}  ${says[language]} [${which}]`,
      ...(isRepeated ? [] : remedy.map((line) => `         ${line}`)),
    ];
  });
}

export const detailsOf = (table: Table, language: Language): string =>
  lines(
    rowsOf(table).flatMap(({ id, title, scope, colour, findings }) => [
      `${id}  ${title[language]}: ${colourText(colour, language)}`,
      ...scopeLinesOf({ scope }).map(({ label, text }) => `  ${label[language]}: ${text[language]}`),
      ...findings.flatMap((found) => {
        const evidence = [basisOf(found, language), evidenceOf(found, language).join(', ')]
          .filter((part) => part !== '')
          .join(': ');
        return [
          `  ${colourColumn(found.colour, language)}  ${found.says[language]}${evidence === '' ? '' : ` [${evidence}]`}`,
          ...found.remedy.map((line) => `           ${line}`),
        ];
      }),
      '',
    ]),
  ) + lines(summaryOf(table, language));
