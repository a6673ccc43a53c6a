/** What a person has to do for the accreditation: orders to approve, entries that are due, criteria that are not met. */

import { time } from '../format.js';
import { h, theirs, type Child } from '../html.js';
import { translated, type Language } from '../language.js';
import { matterFacts } from '../matters.js';
import {
  badge,
  banner,
  button,
  card,
  choices,
  code,
  empty,
  figures,
  heading,
  link,
  note,
  table,
  type Figure,
  type Tone,
} from '../parts.js';
import type { Visit } from '../visit.js';
import {
  criteria,
  documentFile,
  openEntries,
  seenOrder,
  waitingOrders,
  type Criteria,
  type Entry,
  type Seen,
} from './api.js';
import { approvalsCard, type Shown } from './approvals.js';
import { criteriaCards, tasksCard } from './criteria.js';
import { words } from './words.js';

const views = ['todo', 'criteria', 'entries'] as const;

const EVERY_MS = 5_000;
/** Evaluating the criteria takes a few hundred calls to a node. */
const JUDGE_EVERY_MS = 60_000;

const tones = {
  failed: 'bad',
  expired: 'bad',
  overdue: 'bad',
  incomplete: 'warn',
  soon: 'warn',
  complete: 'good',
} as const satisfies Record<Entry['standing'], Tone>;

const whyOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function entryTable(visit: Visit, label: string, entries: readonly Entry[]): Child {
  const { language } = visit;
  const { columns, standings, lacks, stages } = words[language];
  return table<Entry>(
    label,
    [
      { title: columns.number, cell: ({ number, changed }) => link(number, 'log', { leaf: changed }) },
      {
        title: columns.title,
        cell: ({ title, kind, incident }) =>
          incident !== null
            ? [
                theirs(incident.title[language]),
                h('div', { class: 'muted' }, matterFacts(incident, language)),
              ]
            : title === ''
              ? kind[language]
              : [theirs(title), h('div', { class: 'muted' }, kind[language])],
      },
      {
        title: columns.standing,
        cell: (entry) => [
          // An open incident needs a person even if no field of it is missing.
          entry.incident !== null && tones[entry.standing] !== 'bad'
            ? badge('warn', translated(stages, entry.incident.stage))
            : badge(tones[entry.standing], standings[entry.standing]),
          entry.lacks.map((lack) => h('div', { class: 'muted' }, translated(lacks, lack))),
        ],
      },
      { title: columns.next, cell: ({ next }) => next !== null && h('span', { class: 'time' }, next) },
      { title: columns.responsible, cell: ({ responsible }) => responsible !== '' && theirs(responsible) },
      {
        title: columns.documents,
        cell: ({ documents }) =>
          documents.map((one) => button(theirs(one.name), () => visit.save(documentFile, one))),
      },
    ],
    entries,
    ({ number }) => number,
  );
}

function summary({ language }: Visit, waiting: number, due: number, judged: Criteria | string | null): Child {
  const say = words[language].figures;
  const rows = typeof judged === 'object' ? judged?.sections.flatMap((section) => section.rows) : undefined;
  const figure = (name: string, value: number | undefined, tone: Tone): Figure => ({
    name,
    value: value ?? '…',
    tone: value === undefined ? 'quiet' : value === 0 ? 'good' : tone,
  });
  return figures([
    figure(say.waiting, waiting, 'warn'),
    figure(say.due, due, 'warn'),
    figure(say.red, rows?.filter(({ colour }) => colour === 'red').length, 'bad'),
    figure(say.amber, rows?.filter(({ colour }) => colour === 'amber').length, 'warn'),
  ]);
}

/** Explains to newcomers that a new cluster is expected to be red, because most criteria require papers. */
export function whyRed({ tasks }: Criteria, laboratory: boolean, language: Language): Child {
  const say = words[language].whyRed;
  const papers = tasks.filter(({ isPaper }) => isPaper).length;
  if (laboratory) return banner('quiet', say.laboratory, h('p', {}, say.laboratoryWhy));
  return papers > 1 && banner('quiet', say.papers(papers), h('p', {}, say.papersWhy));
}

/** Caches each order's content. The cache is cleared when an order leaves the list, as that may alter what the others change. */
function orderLoader(visit: Visit): () => Promise<readonly Shown[]> {
  const seen = new Map<number, Seen>();
  return async () => {
    const waiting = await visit.ask(waitingOrders, {});
    if ([...seen.keys()].some((number) => waiting.every(({ order }) => order !== number))) seen.clear();
    const shown: Shown[] = [];
    for (const each of waiting) {
      const found = seen.get(each.order) ?? (await visit.ask(seenOrder, { order: each.order }).catch(whyOf));
      if (typeof found !== 'string') seen.set(each.order, found);
      shown.push({ ...each, seen: found });
    }
    return shown;
  };
}

export function open(visit: Visit): void {
  const { language } = visit;
  const say = words[language];
  const loadOrders = orderLoader(visit);
  let view = views.find((name) => name === visit.params['view']) ?? 'todo';
  /** The evaluated criteria or an error message; null until the first answer. Orders are shown without waiting for it. */
  let judged: Criteria | string | null = null;
  let judgeAt = 0;
  const judge = async (): Promise<void> => {
    judgeAt = Infinity;
    judged = await visit.ask(criteria, {}).catch(whyOf);
    judgeAt = typeof judged === 'string' ? 0 : Date.now() + JUDGE_EVERY_MS;
    live.redraw();
  };
  const load = async () => {
    const [orders, { entries, laboratory }] = await Promise.all([loadOrders(), visit.ask(openEntries, {})]);
    if (Date.now() >= judgeAt) void judge();
    return {
      orders,
      entries,
      laboratory,
      due: entries.filter(({ standing, incident }) => standing !== 'complete' || incident !== null),
    };
  };
  const ofCriteria = (draw: typeof tasksCard): Child => {
    if (judged === null) return note(say.judging);
    if (typeof judged === 'string') return banner('warn', say.unjudged, theirs(judged));
    return [
      draw(judged, language),
      note(judged.time === null ? say.noTime : say.asOf(judged.title[language], time(judged.time))),
    ];
  };
  const choose = (chosen: typeof view): void => {
    view = chosen;
    visit.remember({ view });
    live.redraw();
  };
  const live = visit.live(
    load,
    ({ orders, entries, laboratory, due }) => [
      heading(
        say.title,
        null,
        choices(
          say.show,
          views.map((name) => [name, say.views[name]] as const),
          view,
          choose,
        ),
      ),
      summary(visit, orders.length, due.length, judged),
      typeof judged === 'object' && judged !== null && whyRed(judged, laboratory, language),
      view === 'todo' && [
        approvalsCard(visit, orders, () => live.refresh()),
        card(
          say.due,
          due.length === 0
            ? empty(say.noneDue)
            : [entryTable(visit, say.due, due), note(say.mend(code('taactl register change')))],
        ),
        ofCriteria(tasksCard),
      ],
      view === 'criteria' && ofCriteria(criteriaCards),
      view === 'entries' &&
        card(
          say.entries,
          entries.length === 0 ? empty(say.noEntries) : entryTable(visit, say.entries, entries),
        ),
    ],
    EVERY_MS,
  );
}
