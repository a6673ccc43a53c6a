/** Renders the panels that show the open compliance tasks, and each accreditation criterion with its evidence. */

import { h, untrustedText, type Child } from '../html.js';
import type { Language } from '../language.js';
import { badge, card, empty, link, type Tone } from '../components.js';
import type { Basis, Colour, Criteria, FindingView } from './api.js';
import { messages } from './messages.js';

const tones = { green: 'good', amber: 'warn', red: 'bad' } as const satisfies Record<Colour, Tone>;

const mark = (colour: Colour, language: Language): Child =>
  badge(tones[colour], messages[language].colours[colour]);

const bases = {
  en: {
    observed: ['observed', 'observed by the software'],
    signed: ['signed', 'signed by several people'],
    declared: ['declared', 'declared by one person'],
    title: 'Green criteria, by their weakest evidence',
  },
  ja: {
    observed: ['観測', 'システムが自動で記録・確認'],
    signed: ['複数署名', '複数名が署名'],
    declared: ['申告', '1 名による申告'],
    title: '緑の基準の内訳（最も弱い証拠の種類別）',
  },
} as const;

const basisMark = (basis: Basis | null, language: Language): Child =>
  basis !== null && badge('quiet', bases[language][basis][0]);

const commands = (lines: readonly string[]): Child =>
  lines.length > 0 &&
  h(
    'pre',
    { dir: 'ltr' },
    lines.map((line) => h('div', {}, untrustedText(line))),
  );

/** @param rows the criteria that it bears on */
function findingItem(
  { colour, says, remedy, records, entries, basis, signers }: FindingView,
  language: Language,
  rows: readonly string[] = [],
): Child {
  const say = messages[language];
  const beside = [
    ...rows,
    ...(basis === null
      ? []
      : [[bases[language][basis][1], signers.length > 0 && untrustedText(` (${signers.join(', ')})`)]]),
    ...entries.map(say.entry),
    ...records.map((leaf) => link(say.record(leaf), 'log', { leaf })),
  ];
  return h(
    'li',
    { class: 'finding' },
    mark(colour, language),
    h(
      'div',
      {},
      h('p', {}, untrustedText(says[language])),
      beside.length > 0 &&
        h(
          'p',
          { class: 'muted evidence' },
          beside.map((each) => h('span', {}, each)),
        ),
      commands(remedy),
    ),
  );
}

export function tasksCard({ tasks }: Criteria, language: Language): Child {
  const say = messages[language];
  const documents = tasks.filter(({ lacksDocument }) => lacksDocument);
  const isTogether = documents.length > 1;
  const together = h(
    'li',
    { class: 'finding', key: 'papers' },
    mark('red', language),
    h(
      'div',
      {},
      h('p', {}, say.documents(documents.length)),
      commands(['taactl compliance papers > papers.csv', 'taactl register import papers.csv']),
      h(
        'details',
        {},
        h('summary', {}, say.whichDocuments),
        h(
          'ul',
          {},
          documents.map(({ says }) => h('li', {}, untrustedText(says[language]))),
        ),
      ),
    ),
  );
  const others = tasks.filter(({ lacksDocument }) => !(lacksDocument && isTogether));
  // Consecutive tasks with the same remedy show it only once.
  const items = others.map((task, at) =>
    findingItem(
      others[at + 1]?.remedy.join() === task.remedy.join() ? { ...task, remedy: [] } : task,
      language,
      task.rows,
    ),
  );
  return card(
    say.tasks,
    tasks.length === 0 ? empty(say.allGreen) : h('ul', { class: 'items' }, isTogether && together, items),
  );
}

function basesCard({ sections }: Criteria, language: Language): Child {
  const green = sections.flatMap(({ rows }) => rows).filter(({ colour }) => colour === 'green');
  const counts = (['observed', 'signed', 'declared'] as const).map((basis) =>
    h(
      'li',
      {},
      basisMark(basis, language),
      ` ${bases[language][basis][1]}: `,
      h('b', {}, green.filter((row) => row.basis === basis).length),
    ),
  );
  return card(bases[language].title, h('ul', { class: 'items' }, counts));
}

export const criteriaCards = (criteria: Criteria, language: Language): Child => [
  basesCard(criteria, language),
  sectionCards(criteria, language),
];

const sectionCards = ({ sections }: Criteria, language: Language): Child =>
  sections.map(({ title, rows }) =>
    card(
      title[language],
      h(
        'div',
        {},
        rows.map(({ id, title: name, scope, colour, basis, findings }) =>
          h(
            'details',
            { key: id, class: 'row' },
            h(
              'summary',
              {},
              mark(colour, language),
              ' ',
              h('b', {}, id),
              ' ',
              name[language],
              ' ',
              basisMark(basis, language),
            ),
            scope.map(({ label, text }) =>
              h('p', { class: 'muted' }, h('b', {}, label[language]), ' ', text[language]),
            ),
            h(
              'ul',
              { class: 'items' },
              findings.map((found) => findingItem(found, language)),
            ),
          ),
        ),
      ),
    ),
  );
