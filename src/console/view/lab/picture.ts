/** The laboratory as a drawing: time flows from the reference, through the nodes, down to the TSAs. */

import { timeText } from '../format.js';
import { h, textOf, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import type { Tone } from '../components.js';
import type { LabView, LabNodeView, LabTsaView } from './api.js';
import { siteNameOf, messages } from './messages.js';

type Point = readonly [x: number, y: number];

const LINE = 19;
const TOKYO: Point = [190, 126];
const OSAKA: Point = [82, 212];
const FUKUOKA: Point = [298, 212];

const tones: Readonly<Record<LabNodeView['state'], Tone>> = {
  leads: 'good',
  follows: 'good',
  alone: 'warn',
  searching: 'warn',
  silent: 'warn',
  held: 'bad',
  stopped: 'bad',
};

const text = ([x, y]: Point, kind: string, content: string): Tag =>
  // The space separates the texts for screen readers.
  h('text', { x, y, class: kind }, `${content} `);

const line = ([x1, y1]: Point, [x2, y2]: Point, isWhole: boolean): Tag =>
  h('line', { x1, y1, x2, y2, class: isWhole ? 'whole' : 'broken' });

function box([x, y]: Point, width: number, tone: Tone, lines: readonly string[]): Tag {
  const height = lines.length * LINE + 14;
  const top = y - height / 2;
  return h(
    'g',
    { class: `box ${tone}` },
    h('rect', { x: x - width / 2, y: top, width, height, rx: 9 }),
    lines.map((each, at) => text([x, top + 21 + at * LINE], at === 0 ? 'name' : 'state', each)),
  );
}

const arrow = (x: number, from: number, to: number, isWhole: boolean): Child => [
  line([x, from], [x, to - 4], isWhole),
  isWhole && h('path', { d: `M${x - 5} ${to - 8}h10l-5 8z` }),
];

function cluster({ nodes, isLinkCut, time }: LabView, language: Language): Child {
  const say = messages[language];
  const [tokyo, osaka, fukuoka] = nodes.map(({ state }) => state !== 'stopped');
  return [
    h('rect', { x: 1, y: 70, width: 378, height: 212, rx: 14, class: 'frame' }),
    text([14, 91], 'caption', say.authority),
    line(TOKYO, OSAKA, tokyo === true && osaka === true),
    line(TOKYO, FUKUOKA, tokyo === true && fukuoka === true),
    line(OSAKA, FUKUOKA, !isLinkCut && osaka === true && fukuoka === true),
    [TOKYO, OSAKA, FUKUOKA].map((at, index) => {
      const node = nodes[index];
      if (node === undefined) return null;
      return box(at, 128, tones[node.state], [siteNameOf(node.name)[language], say.nodes[node.state]]);
    }),
    isLinkCut && text([190, 204], 'state bad', `× ${say.cut}`),
    text([190, 267], 'clock', time === null ? say.noTime : timeText(time)),
  ];
}

function tsa(x: number, { name, mayIssue, certificate, offset }: LabTsaView, language: Language): Child {
  const say = messages[language];
  const given = mayIssue && certificate !== null ? say.certificate(certificate) : say.noCertificate;
  return [
    box([x, 366], 178, mayIssue ? 'good' : 'bad', [
      name,
      offset === null ? say.unmeasured : say.measured(offset),
      mayIssue ? say.mayIssue : say.mayNot,
    ]),
    arrow(x - 60, 282, 330, mayIssue),
    text([x - 50, 310], 'caption', given),
  ];
}

export function picture(labView: LabView, language: Language): Tag {
  const say = messages[language];
  const { isReferenceMoved, isReferenceSilent } = labView;
  const fault = isReferenceSilent ? say.silent : isReferenceMoved ? say.moved : null;
  const parts = [
    box([190, 19], 230, fault === null ? 'quiet' : 'warn', [fault ?? say.reference]),
    arrow(190, 36, 70, !isReferenceSilent),
    cluster(labView, language),
    tsa(90, labView.honest, language),
    tsa(290, labView.wrong, language),
  ];
  const attributes = {
    class: 'lab-picture',
    viewBox: '0 0 380 404',
    role: 'img',
    'aria-label': textOf(parts),
  };
  return h('svg', attributes, parts);
}
