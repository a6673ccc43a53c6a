/** Draws the cluster's members on a ring, with a line for the link between each pair of members. */

import { h, type Tag } from '../html.js';
import type { Language } from '../language.js';
import type { Link, Member } from './api.js';
import { messages } from './messages.js';

const WIDTH = 400;
const HEIGHT = 250;
/** Longer names are cut in the picture; the list of clocks has them whole. */
const MOST_LETTERS = 16;

function placeOf(index: number, count: number): { readonly x: number; readonly y: number } {
  const angle = (2 * Math.PI * index) / count + (count === 2 ? Math.PI / 2 : 0);
  // With an odd number of members, none is at the very bottom of the ring.
  const lowest = count % 2 === 1 ? Math.cos(Math.PI / count) : 1;
  const down = count <= 2 ? 0.5 : (1 - Math.cos(angle)) / (1 + lowest);
  return { x: Math.round(WIDTH / 2 + 130 * Math.sin(angle)), y: Math.round(62 + (HEIGHT - 124) * down) };
}

const cut = (text: string): string =>
  text.length > MOST_LETTERS ? `${text.slice(0, MOST_LETTERS - 1)}…` : text;

export function siteMap(
  members: readonly Member[],
  links: readonly Link[],
  leader: string | null,
  language: Language,
): Tag {
  const say = messages[language];
  const at = (name: string) =>
    placeOf(
      members.findIndex((member) => member.name === name),
      members.length,
    );
  const line = ({ between: [a, b], state }: Link): Tag =>
    h('line', { class: `link-${state}`, x1: at(a).x, y1: at(a).y, x2: at(b).x, y2: at(b).y });
  const roleOf = ({ name, clock }: Member): string =>
    name === leader ? say.leader : clock === null ? say.silent : '';
  const node = (member: Member): Tag => {
    const { name, site, clock } = member;
    const { x, y } = at(name);
    const [first, second] = y < HEIGHT / 2 ? [-44, -28] : [38, 54];
    const below = [site === name ? '' : cut(site), roleOf(member)].filter((part) => part !== '').join(' · ');
    return h(
      'g',
      { key: name, class: clock === null ? 'bad' : 'good', transform: `translate(${x} ${y})` },
      name === leader && h('circle', { r: 20, class: 'crown' }),
      h('circle', { r: 14 }),
      h('path', { d: clock === null ? 'M-5-5 5 5M5-5-5 5' : 'M-6 0-2 4.5 6-4.5' }),
      h('text', { y: below === '' && first < 0 ? second : first, class: 'name' }, cut(name)),
      h('text', { y: second }, below),
    );
  };
  const inWords = [
    ...members.filter((member) => roleOf(member) !== '').map((member) => `${member.name}: ${roleOf(member)}`),
    ...links.map(({ between, state }) => `${between.join(say.comma)}: ${say.links[state]}`),
  ];
  const key = (state: Link['state']): Tag =>
    h(
      'span',
      {},
      h('svg', { width: 22, height: 8 }, h('line', { class: `link-${state}`, x1: 0, y1: 4, x2: 22, y2: 4 })),
      say.links[state],
    );
  return h(
    'figure',
    { class: 'site-map' },
    h(
      'svg',
      { viewBox: `0 0 ${WIDTH} ${HEIGHT}`, role: 'img', 'aria-label': [say.sites, ...inWords].join('. ') },
      links.map(line),
      members.map(node),
    ),
    h(
      'figcaption',
      { class: 'legend', 'aria-hidden': 'true' },
      [...new Set(links.map(({ state }) => state))].map(key),
    ),
  );
}
