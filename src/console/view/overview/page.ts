/** The Overview page: whether the service is healthy and, if not, who has to do what. */

import type { AlertState, ToldState } from '../../../operations/cluster-client/device-troubles.js';
import type { FindingGroup } from '../../../reporting/diagnosis/finding-group.js';
import { clockBadge, holdoverText, type ClockLimits } from '../clock-state.js';
import { deviceAdvice, gapAdvice, gapMessages, deviceMessages, deviceTones } from '../devices.js';
import { count, labelOfMs, length, recordedTime, time } from '../format.js';
import { h, untrustedText, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import { matterFacts, matterItem, matterTitle, theftAdvice, type Matter } from '../matters.js';
import {
  badge,
  banner,
  card,
  code,
  columns,
  figures,
  heading,
  link,
  note,
  type Tone,
} from '../components.js';
import { failureOf } from '../api.js';
import { isOverdue, timed, type Loaded } from '../overdue.js';
import { legend } from '../plot.js';
import { serviceTones } from '../outage.js';
import type { Visit } from '../visit.js';
import {
  overview,
  overviewRecords,
  type Concern,
  type NamedDevices,
  type Member,
  type Overview,
  type OverviewRecords,
  type Verdict,
} from './api.js';
import { withoutCurrentRecords, withRecords } from './records.js';
import { siteMap } from './site-map.js';
import { messages } from './messages.js';
import { idleTexts } from '../../../reporting/diagnosis/verdicts.js';

const EVERY_MS = 2_000;
/** An incident is less urgent than the state of the service, and costs a node more. */
const RECORDS_EVERY_MS = 5_000;

export function open(visit: Visit): void {
  const isOfStaff = visit.session.role !== 'subscriber';
  let records: Loaded<OverviewRecords> | null = null;
  let readAt = 0;
  const readRecords = async (): Promise<void> => {
    readAt = Infinity;
    records = await timed(() => visit.request(overviewRecords, {}).catch(unreadRecords));
    readAt = records.answeredAt + RECORDS_EVERY_MS;
    live.redraw();
  };
  const load = async (): Promise<Overview> => {
    const answer = await visit.request(overview, {});
    // Only now, so that the searches of the log do not compete with the first figures.
    if (isOfStaff && Date.now() >= readAt) void readRecords();
    return answer;
  };
  const view = (answer: Overview): Child =>
    overviewView(isOfStaff ? withLastRecords(answer, records, Date.now()) : answer, visit.language);
  const live = visit.live(load, view, EVERY_MS);
}

const unreadRecords = (error: unknown): OverviewRecords => ({
  concerns: [{ kind: 'unread', message: failureOf(error).message }],
  awaitingDecision: [],
});

/** @param now POSIX ms */
export function withLastRecords(
  answer: Overview,
  last: Loaded<OverviewRecords> | null,
  now: number,
): Overview {
  if (last === null) return withoutCurrentRecords(answer);
  // The question for the records waits for the next answer about the service.
  if (!isOverdue(last, RECORDS_EVERY_MS + EVERY_MS, now)) return withRecords(answer, last.value);
  const old = withoutCurrentRecords(withRecords(answer, last.value));
  return { ...old, concerns: [...old.concerns, { kind: 'oldRecords', asOf: labelOfMs(last.askedAt) }] };
}

const verdictTones: Readonly<Record<Verdict, Tone>> = {
  ...serviceTones,
  readingRecords: 'quiet',
  ownWell: 'good',
  openMatters: 'warn',
  ownAttention: 'warn',
  doubts: 'warn',
  ownDoubts: 'warn',
  ownUnknown: 'quiet',
};

function verdictBanner({ verdict, isIdle }: Overview, language: Language): Tag {
  const title = (isIdle ? idleTexts[language] : '') + messages[language].verdicts[verdict];
  return banner(verdictTones[verdict], title);
}

export function overviewView(shown: Overview, language: Language): Child {
  const say = messages[language];
  const { members, links, devices, byToken, concerns, notes, otherMatters } = shown;
  const answering = members.filter(({ clock }) => clock !== null);
  const bounds = answering.flatMap(({ clock }) => clock?.bound ?? []);
  const tally = (some: number, all: number): string =>
    shown.areDevicesCountable ? say.of(count(some), count(all)) : deviceMessages[language].outdated;
  const item = (concern: Concern): Tag =>
    concern.kind === 'finding'
      ? findingItem(concern, language)
      : concernItem(concern, language, links === null);
  return [
    heading(
      say.title,
      listed(
        [shown.now === null ? say.noTime : time(shown.now), ...(shown.laboratory ? [say.laboratory] : [])],
        ' · ',
      ),
    ),
    h('div', { role: 'status', class: 'verdict' }, verdictBanner(shown, language)),
    shown.isAtLeapSecond && banner('quiet', say.leapSecond.title, h('p', {}, say.leapSecond.text)),
    figures([
      { name: say.issuing, value: tally(devices.issuing, devices.all) },
      ...(byToken.all === 0 ? [] : [{ name: say.byToken, value: tally(byToken.passing, byToken.all) }]),
      { name: say.answering, value: say.of(count(answering.length), count(members.length)) },
      { name: say.worst, value: bounds.length === 0 ? '–' : `±${length(Math.max(...bounds))}` },
      { name: say.records, value: count(shown.records) },
    ]),
    concerns.length > 0 &&
      card(links === null ? say.ownConcerns : say.concerns, h('ul', { class: 'items' }, concerns.map(item))),
    notes.length > 0 &&
      card(
        say.notes,
        h(
          'ul',
          { class: 'items' },
          notes.map((each) => findingItem(each, language)),
        ),
      ),
    otherMatters.length > 0 && card(say.otherMatters, matterList(otherMatters, language)),
    columns(
      links !== null && card(say.sites, siteMap(members, links, shown.leader, language)),
      card(
        say.clocks,
        h(
          'ul',
          { class: 'items' },
          members.map((member) => clockItem(member, shown.limits, language)),
        ),
        shown.limits !== null &&
          legend([
            ['accent', 'band', say.scale],
            ['warn', 'rule', say.alarm(length(shown.limits.alarm))],
            ['bad', 'rule', say.stop(length(shown.limits.stop))],
          ]),
      ),
    ),
  ];
}

const listed = (items: readonly Child[], comma: string): Child =>
  items.map((item, i) => [i > 0 && comma, item]);

/** How many of a subscriber's planned or ended matters are shown before the list is expanded. */
const FIRST_MATTERS = 5;

function matterList(matters: readonly Matter[], language: Language): Child {
  const list = (some: readonly Matter[]): Tag =>
    h(
      'ul',
      { class: 'items' },
      some.map((matter) => matterItem(matter, language)),
    );
  const rest = matters.slice(FIRST_MATTERS);
  return [
    list(matters.slice(0, FIRST_MATTERS)),
    rest.length > 0 &&
      h('details', {}, h('summary', {}, messages[language].earlier(rest.length)), list(rest)),
  ];
}

type OtherConcern = Exclude<Concern, { readonly kind: 'finding' }>;

/** The state under which the page of the TSAs lists these devices. */
function listedAs(state: ToldState): AlertState {
  if (state === 'retiring') return 'suspended';
  if (state === 'interrupted') return 'stopped';
  return state === 'noTime' ? 'outdated' : state;
}

function concernItem(concern: OtherConcern, language: Language, isOfSubscriber: boolean): Tag {
  const [what, remedy] = concernText(concern, language, isOfSubscriber);
  const isGrave =
    concern.kind === 'silent' ||
    (concern.kind === 'devices' && deviceTones[listedAs(concern.state)] === 'bad');
  return h(
    'li',
    { class: 'concern' },
    badge(isGrave ? 'bad' : 'warn', h('strong', {}, what)),
    'newest' in concern &&
      concern.newest.map((matter) =>
        h(
          'p',
          { class: 'matter' },
          h('b', {}, matterTitle(matter, language)),
          h('br'),
          matterFacts(matter, language),
        ),
      ),
    h('p', {}, remedy),
  );
}

const findingTones = { problem: 'bad', notChecked: 'warn', note: 'quiet' } as const;

/** How many of the nodes' messages about one finding are shown before the list is expanded. */
const FIRST_DETAILS = 3;
const FIRST_NAMES = 7;

function findingItem(finding: FindingGroup, language: Language): Tag {
  const { state, codes, title, remedy, names, isOfClocks, details, consequences } = finding;
  const say = messages[language];
  const about = isOfClocks
    ? clockLinks(names, language)
    : [
        listed(names.slice(0, FIRST_NAMES).map(untrustedText), say.comma),
        names.length > FIRST_NAMES && say.more(names.length - FIRST_NAMES),
      ];
  const detailLine = ({ nodes, says }: FindingGroup['details'][number], lang: Language): Tag =>
    h(
      'p',
      { class: 'matter' },
      nodes.length > 0 && [h('b', {}, listed(nodes.map(untrustedText), say.comma)), say.colon],
      h('span', { lang }, untrustedText(says[lang])),
    );
  const told = details.filter(({ says }) => says[language] !== '');
  const untranslated = language === 'en' ? [] : details.filter(({ says }) => says.isUntranslated === true);
  // The title of a missing node has said it all.
  const shown = codes.includes('UNREACHABLE') ? [] : told.slice(0, FIRST_DETAILS);
  // A message that is shown names its node itself. In Japanese, the messages of other nodes may be folded away.
  const areNodesShown = untranslated.length === 0 && shown.some(({ nodes }) => nodes.length > 0);
  const isNamed = names.length > 0 && (isOfClocks || !areNodesShown);
  const folded = [
    ...told.slice(shown.length).map((detail) => detailLine(detail, language)),
    ...untranslated.map((detail) => detailLine(detail, 'en')),
    ...consequences.map((each) => h('p', { class: 'matter' }, say.consequence, each[language])),
  ];
  return h(
    'li',
    { class: 'concern' },
    badge(
      findingTones[state],
      h(
        'strong',
        {},
        untrustedText(title[language]),
        isNamed && [say.colon, about],
        h('span', { class: 'aside' }, codes.join(', ')),
      ),
    ),
    remedy[language].split('\n').map(
      (line) =>
        line !== '' &&
        h(
          'p',
          {},
          line.split('`').map((part, i) => (i % 2 === 1 ? code(part) : part)),
        ),
    ),
    shown.map((detail) => detailLine(detail, language)),
    folded.length > 0 && h('details', {}, h('summary', {}, say.details), folded),
  );
}

const clockLinks = (nodes: readonly string[], language: Language): Child =>
  listed(
    nodes.map((node) => link(untrustedText(node), 'clocks', { node })),
    messages[language].comma,
  );

function concernText(
  concern: OtherConcern,
  language: Language,
  isOfSubscriber: boolean,
): readonly [what: Child, remedy: Child] {
  const say = messages[language];
  const about = ([device]: NamedDevices['first']) => ({ isOfSubscriber, name: device?.name ?? '' });
  switch (concern.kind) {
    case 'silent':
      return say.silentNode(untrustedText(concern.node));
    case 'disrupted':
      return say.disrupted(
        clockLinks(concern.nodes, language),
        concern.jumpNs === null ? null : length(concern.jumpNs),
        recordedTime(concern.last, concern.isFrozen, language),
      );
    case 'devices': {
      const { state, count, kinds, isRemedyWaiting, closure } = concern;
      return [
        [say.devices[state](count), deviceLinks(concern, language, { state: listedAs(state) })],
        deviceAdvice(state, kinds, language, { ...about(concern.first), isRemedyWaiting, closure }),
      ];
    }
    case 'evidenceGap':
      return [
        [gapMessages(concern.gap, language).title, deviceLinks(concern, language, {})],
        gapAdvice(concern.gap, language, about(concern.first)),
      ];
    case 'interrupted':
      return say.interrupted(untrustedText(concern.reason));
    case 'orders':
    case 'incidents': {
      const [what, remedy] = say[concern.kind](concern.count);
      return [link(what, 'register'), remedy];
    }
    case 'doubts': {
      const [what, remedy] = say.doubts(concern.count);
      return [what, concern.isLasting ? say.lasting : remedy];
    }
    case 'proposedDoubts': {
      const [what, remedy] = say.proposedDoubts(concern.count);
      return [
        what,
        [remedy, concern.incidents.length > 0 && say.thenClose(concern.incidents.join(say.comma))],
      ];
    }
    case 'matter': {
      const { matter } = concern;
      const advice = matter.deviceState && [
        h('br'),
        deviceAdvice(matter.deviceState, [], language, about(matter.devices)),
      ];
      return [
        matterTitle(matter, language),
        [matterFacts(matter, language), advice ?? null, theftAdvice(matter, language)],
      ];
    }
    case 'untold':
      return say.untold[concern.what];
    case 'unread':
      return [say.unread, h('span', { lang: 'en' }, untrustedText(concern.message))];
    case 'oldRecords':
      return say.oldRecords(time(concern.asOf));
  }
}

function clockItem({ name, clock }: Member, limits: ClockLimits | null, language: Language): Tag {
  const bound = clock?.bound ?? null;
  return h(
    'li',
    { key: name, class: 'clock' },
    link(untrustedText(name), 'clocks', { node: name }),
    clock === null ? badge('bad', messages[language].silent) : h('span', {}, clockBadge(clock, language)),
    h('strong', {}, bound === null ? '–' : `±${length(bound)}`),
    limits !== null && gauge(bound, limits),
    clock !== null && clock.lastsS !== null && note(holdoverText(clock, language)),
  );
}

/** Powers of ten that a gauge covers. */
const DECADES = 3.5;

/** The gauge is hidden from screen readers, because it only repeats the adjacent text. */
function gauge(bound: number | null, { alarm, stop }: ClockLimits): Tag {
  const place = (ns: number): string =>
    `${Math.min(100, Math.max(2, 94 + (94 * Math.log10(ns / stop)) / DECADES)).toFixed(1)}%`;
  const mark = (tone: Tone, ns: number): Tag =>
    h('line', { class: tone, x1: place(ns), x2: place(ns), y1: 0, y2: 16 });
  const bar = (kind: string, width: string): Tag => h('rect', { class: kind, y: 4, width, height: 8, rx: 4 });
  return h(
    'svg',
    { class: 'gauge', height: 16, width: '100%', 'aria-hidden': 'true' },
    bar('track', '100%'),
    bound !== null && bar(bound > alarm ? 'warn' : 'accent', place(bound)),
    mark('warn', alarm),
    mark('bad', stop),
  );
}

function deviceLinks(
  { count, first }: NamedDevices,
  language: Language,
  filter: Readonly<Record<string, string>>,
): Child {
  const say = messages[language];
  const names = first.map(({ id, name }) => link(untrustedText(name), 'tsas', { device: id }));
  return [
    say.colon,
    listed(names, say.comma),
    count > first.length && [' ', link(say.more(count - first.length).trim(), 'tsas', filter)],
  ];
}
