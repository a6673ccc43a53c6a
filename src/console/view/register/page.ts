/** The Register and compliance page: orders to approve, register entries that are due, and accreditation criteria that are not met. */

import { messageOf } from '../../../base/thrown.js';
import { time } from '../format.js';
import { h, untrustedText, type Child } from '../html.js';
import { translate, type Language } from '../language.js';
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
} from '../components.js';
import type { Visit } from '../visit.js';
import {
  criteria,
  documentFile,
  openEntries,
  orderContent,
  waitingOrders,
  type Criteria,
  type Entry,
  type OrderContent,
} from './api.js';
import { approvalsCard, type LoadedOrder } from './approvals.js';
import { criteriaCards, tasksCard } from './criteria.js';
import { messages } from './messages.js';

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
} as const satisfies Record<Entry['status'], Tone>;

export function entryTable(visit: Visit, label: string, entries: readonly Entry[]): Child {
  const { language } = visit;
  const { columns, statuses, lacks, stages } = messages[language];
  return table<Entry>(
    label,
    [
      { title: columns.number, cell: ({ number, changed }) => link(number, 'log', { leaf: changed }) },
      {
        title: columns.title,
        cell: ({ title, kind, incident }) =>
          incident !== null
            ? [
                untrustedText(incident.title[language]),
                h('div', { class: 'muted' }, matterFacts(incident, language)),
              ]
            : title === ''
              ? kind[language]
              : [untrustedText(title), h('div', { class: 'muted' }, kind[language])],
      },
      {
        title: columns.status,
        cell: (entry) => [
          // An open incident needs a person even if no field of it is missing.
          entry.incident !== null && tones[entry.status] !== 'bad'
            ? badge('warn', translate(stages, entry.incident.stage))
            : badge(tones[entry.status], statuses[entry.status]),
          entry.lacks.map((lack) => h('div', { class: 'muted' }, translate(lacks, lack))),
        ],
      },
      { title: columns.next, cell: ({ next }) => next !== null && h('span', { class: 'time' }, next) },
      {
        title: columns.responsible,
        cell: ({ responsible }) => responsible !== '' && untrustedText(responsible),
      },
      {
        title: columns.documents,
        cell: ({ documents }) =>
          documents.map((one) => button(untrustedText(one.name), () => visit.save(documentFile, one))),
      },
    ],
    entries,
    ({ number }) => number,
  );
}

function summary({ language }: Visit, waiting: number, due: number, judged: Criteria | string | null): Child {
  const say = messages[language].figures;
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
export function redExplanation({ tasks }: Criteria, laboratory: boolean, language: Language): Child {
  const say = messages[language].whyRed;
  const documents = tasks.filter(({ lacksDocument }) => lacksDocument).length;
  if (laboratory) return banner('quiet', say.laboratory, h('p', {}, say.laboratoryWhy));
  return documents > 1 && banner('quiet', say.documents(documents), h('p', {}, say.documentsWhy));
}

/** Caches each order's content. The cache is cleared when an order leaves the list, as that may alter what the others change. */
function orderLoader(visit: Visit): () => Promise<readonly LoadedOrder[]> {
  const seen = new Map<number, OrderContent>();
  return async () => {
    const waiting = await visit.request(waitingOrders, {});
    if ([...seen.keys()].some((number) => waiting.every(({ order }) => order !== number))) seen.clear();
    const shown: LoadedOrder[] = [];
    for (const each of waiting) {
      const found =
        seen.get(each.order) ?? (await visit.request(orderContent, { order: each.order }).catch(messageOf));
      if (typeof found !== 'string') seen.set(each.order, found);
      shown.push({ ...each, seen: found });
    }
    return shown;
  };
}

export function open(visit: Visit): void {
  const { language } = visit;
  const say = messages[language];
  const loadOrders = orderLoader(visit);
  let view = views.find((name) => name === visit.params['view']) ?? 'todo';
  /** The evaluated criteria or an error message; null until the first answer. Orders are shown without waiting for it. */
  let judged: Criteria | string | null = null;
  let judgeAt = 0;
  const judge = async (): Promise<void> => {
    judgeAt = Infinity;
    judged = await visit.request(criteria, {}).catch(messageOf);
    judgeAt = typeof judged === 'string' ? 0 : Date.now() + JUDGE_EVERY_MS;
    live.redraw();
  };
  const load = async () => {
    const [orders, { entries, laboratory }] = await Promise.all([
      loadOrders(),
      visit.request(openEntries, {}),
    ]);
    if (Date.now() >= judgeAt) void judge();
    return {
      orders,
      entries,
      laboratory,
      due: entries.filter(({ status, incident }) => status !== 'complete' || incident !== null),
    };
  };
  const ofCriteria = (draw: typeof tasksCard): Child => {
    if (judged === null) return note(say.judging);
    if (typeof judged === 'string') return banner('warn', say.unjudged, untrustedText(judged));
    return [
      draw(judged, language),
      note(judged.time === null ? say.noTime : say.asOf(judged.title[language], time(judged.time))),
    ];
  };
  const choose = (chosen: typeof view): void => {
    view = chosen;
    visit.replaceParams({ view });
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
      typeof judged === 'object' && judged !== null && redExplanation(judged, laboratory, language),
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
