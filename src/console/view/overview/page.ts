/** Overview: is all well, and if not, who has to do what. */

import { stateBadge, stateText, type ClockLimits } from '../clock-state.js';
import { count, length, time } from '../format.js';
import { h, theirs, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import { badge, banner, card, columns, figures, heading, link, type Tone } from '../parts.js';
import { legend } from '../plot.js';
import type { Visit } from '../visit.js';
import { overview, type Concern, type Member, type Overview, type Verdict } from './api.js';
import { siteMap } from './site-map.js';
import { words } from './words.js';

export function open(visit: Visit): void {
  visit.live(
    () => visit.ask(overview, {}),
    (answer) => overviewView(answer, visit.language),
    2_000,
  );
}

const verdictTones: Readonly<Record<Verdict, Tone>> = {
  well: 'good',
  ownWell: 'good',
  attention: 'warn',
  ownAttention: 'warn',
  fragile: 'warn',
  interrupted: 'warn',
  noTime: 'bad',
  noMajority: 'bad',
};

export function overviewView(shown: Overview, language: Language): Child {
  const say = words[language];
  const { verdict, members, links, devices, concerns } = shown;
  const answering = members.filter(({ clock }) => clock !== null);
  const bounds = answering.flatMap(({ clock }) => clock?.bound ?? []);
  const item = (concern: Concern): Tag => concernItem(concern, language, links === null);
  return [
    heading(say.title, [shown.now !== null && time(shown.now), shown.laboratory && [' · ', say.laboratory]]),
    h('div', { role: 'status' }, banner(verdictTones[verdict], say.verdicts[verdict])),
    figures([
      { name: say.issuing, value: say.of(count(devices.issuing), count(devices.all)) },
      { name: say.answering, value: say.of(count(answering.length), count(members.length)) },
      { name: say.worst, value: bounds.length === 0 ? '–' : `±${length(Math.max(...bounds))}` },
      { name: say.records, value: count(shown.records) },
    ]),
    concerns.length > 0 && card(say.concerns, h('ul', { class: 'items' }, concerns.map(item))),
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

function concernItem(concern: Concern, language: Language, isOfSubscriber: boolean): Tag {
  const [what, remedy] = concernText(concern, language);
  const isGrave =
    ['noLeader', 'silent', 'impaired'].includes(concern.kind) ||
    ('state' in concern && concern.state === 'failed');
  return h(
    'li',
    { class: 'concern' },
    badge(isGrave ? 'bad' : 'warn', h('strong', {}, what)),
    h('p', {}, isOfSubscriber && concern.kind === 'silent' ? words[language].silentToYou : remedy),
  );
}

function concernText(concern: Concern, language: Language): readonly [what: Child, remedy: Child] {
  const say = words[language];
  const clockOf = (node: string): Tag => link(theirs(node), 'clocks', { node });
  switch (concern.kind) {
    case 'noLeader':
      return say.noLeader;
    case 'silent':
      return say.silentNode(theirs(concern.node));
    case 'notAsked':
      return say.notAsked(theirs(concern.node));
    case 'cut':
      return say.cut(theirs(concern.between[0]), theirs(concern.between[1]));
    case 'fragile':
      return say.fragile(listed(concern.sites.map(theirs), say.comma));
    case 'clock': {
      const [what, remedy] = say.clock(clockOf(concern.node), stateText(concern.state, language));
      return [what, concern.state === 'quarantined' ? say.quarantined : remedy];
    }
    case 'uncertain':
      return say.uncertain(clockOf(concern.node));
    case 'impaired':
    case 'warning':
      return [say[concern.kind](theirs(concern.node)), h('span', { lang: 'en' }, theirs(concern.says))];
    case 'devices': {
      const { state, first } = concern;
      const [what, remedy] = say[state](concern.count);
      const names = first.map(({ id, name }) => link(theirs(name), 'tsas', { device: id }));
      const more =
        concern.count > first.length && link(say.more(concern.count - first.length), 'tsas', { state });
      return [[what, say.colon, listed(names, say.comma), more], remedy];
    }
    case 'interrupted':
      return say.interrupted(theirs(concern.reason));
    case 'orders': {
      const [what, remedy] = say.orders(concern.count);
      return [link(what, 'register'), remedy];
    }
  }
}

function clockItem({ name, clock }: Member, limits: ClockLimits | null, language: Language): Tag {
  const bound = clock?.bound ?? null;
  return h(
    'li',
    { key: name, class: 'clock' },
    link(theirs(name), 'clocks', { node: name }),
    clock === null ? badge('bad', words[language].silent) : stateBadge(clock.state, language),
    h('strong', {}, bound === null ? '–' : `±${length(bound)}`),
    limits !== null && gauge(bound, limits),
  );
}

/** Powers of ten that a gauge covers. */
const DECADES = 3.5;

/** It says nothing that the text beside it does not. */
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
