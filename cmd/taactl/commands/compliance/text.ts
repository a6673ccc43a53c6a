/** Renders the compliance table for a terminal. */

import { posixLabel } from '#base/calendar.js';
import {
  bases,
  basisMessages,
  type Colour,
  type CriterionFinding,
} from '#reporting/compliance/core/finding.js';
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
import { messages as registerMessages } from '#console/view/register/messages.js';
import { printable, renderTable } from '../../../shared/output/table.js';
import type { Language } from '#base/language.js';

/** Red is in capitals, so that it stands out without colours. */
const colourText = (colour: Colour | null): string => (colour === 'red' ? 'RED' : (colour ?? '-'));

const evidenceOf = ({ entries, records }: CriterionFinding): string =>
  [...entries.map((number) => `entry ${number}`), ...records.map((leaf) => `leaf ${leaf}`)].join(', ');

const basisOf = ({ basis, signers }: CriterionFinding, language: Language): string =>
  basis === null
    ? ''
    : `${basisMessages[basis].name[language]}${signers.length === 0 ? '' : ` (${signers.join(', ')})`}`;

const lines = (texts: readonly string[]): string => texts.map((text) => `${printable(text)}\n`).join('');

const summaryOf = (table: Table, language: Language): readonly string[] => [
  `${table.title[language]}: ${countOf(table, 'green')} green, ${countOf(table, 'amber')} amber, ${countOf(table, 'red')} red`,
  `${table.cluster}${table.laboratory ? ' (a laboratory)' : ''}, ${table.time > 0 ? `as of ${posixLabel(table.time)}` : 'which has no time yet'}, ${table.size} records`,
  `Green rows, by their weakest evidence: ${bases.map((basis) => `${greenBy(table, basis)} ${basisMessages[basis].meaning.en}`).join(', ')}`,
];

/** The first piece of a row's evidence, and how many more there are. */
function firstEvidence({ findings }: JudgedRow): string {
  const all = findings.filter(({ colour }) => colour === 'green').map(evidenceOf);
  const [first = '-', ...others] = new Set(all.flatMap((text) => (text === '' ? [] : text.split(', '))));
  return others.length === 0 ? first : `${first} +${others.length}`;
}

const lacksDocument = ({ finding }: Task): boolean => finding.missingDocument !== undefined;

const legend: Readonly<Record<Language, string>> = {
  en: 'Each row is a criterion for accreditation: green is met, amber is weak or due soon, RED lacks evidence. What to do follows the table.',
  ja: '各行は認定基準の項目です。green は適合、amber は証拠が弱いか期限が近いもの、RED は証拠がないものです。対処は表の後に示します。',
};

/** Says what the table is, and why nearly all of it is red at first. */
function introductionOf({ laboratory }: Table, documents: number, language: Language): readonly string[] {
  const why = registerMessages[language].whyRed;
  const stop = language === 'en' ? '. ' : '。';
  if (laboratory) return [legend[language], why.laboratory + stop + why.laboratoryWhy];
  return [legend[language], ...(documents > 1 ? [why.documentsWhy] : [])];
}

export function overviewOf(table: Table, language: Language): string {
  const grid = renderTable<JudgedRow>(
    [
      { title: 'row', value: ({ id }) => id },
      { title: 'criterion', value: ({ title }) => title[language] },
      ...[null, ...table.sites].map((site) => ({
        title: site ?? 'TAA',
        value: (row: JudgedRow) => colourText(colourAt(row, site)),
      })),
      {
        title: 'basis',
        detail: true,
        value: ({ basis }) => (basis === null ? '-' : basisMessages[basis].name[language]),
      },
      { title: 'evidence', detail: true, value: firstEvidence },
    ],
    rowsOf(table),
  );
  const tasks = tasksOf(rowsOf(table));
  const documents = tasks.filter(lacksDocument).length;
  const together = [
    `RED    ${documents} papers are not in the register; fill in their list, and import it`,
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
  const more = 'taactl compliance status ROW shows all evidence of a row.';
  return (
    lines([...introductionOf(table, documents, language), '']) +
    grid +
    lines(['', ...toDo, ...(toDo.length > 0 ? [''] : []), ...summaryOf(table, language), more])
  );
}

/** Consecutive tasks with the same remedy print it only once. */
function taskLines(tasks: readonly Task[], language: Language): readonly string[] {
  return tasks.flatMap(({ finding: { colour, says, remedy }, rows }, place) => {
    const isRepeated = tasks[place + 1]?.finding.remedy.join() === remedy.join();
    const which =
      rows.length > 4 ? `${rows.slice(0, 3).join(', ')} and ${rows.length - 3} more` : rows.join(', ');
    return [
      `${colourText(colour).padEnd(5)}  ${says[language]} [${which}]`,
      ...(isRepeated ? [] : remedy.map((line) => `         ${line}`)),
    ];
  });
}

export const detailsOf = (table: Table, language: Language): string =>
  lines(
    rowsOf(table).flatMap(({ id, title, colour, findings }) => [
      `${id}  ${title[language]}: ${colourText(colour)}`,
      ...findings.flatMap((found) => {
        const evidence = [basisOf(found, language), evidenceOf(found)]
          .filter((part) => part !== '')
          .join(': ');
        return [
          `  ${colourText(found.colour).padEnd(5)}  ${found.says[language]}${evidence === '' ? '' : ` [${evidence}]`}`,
          ...found.remedy.map((line) => `           ${line}`),
        ];
      }),
      '',
    ]),
  ) + lines(summaryOf(table, language));
