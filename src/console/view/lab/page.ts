/** The laboratory page: the current state, the fault-injection controls, and the narration of their effects. */

import { h, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import { badge, card, columns, heading, note, type Tone } from '../parts.js';
import type { Visit } from '../visit.js';
import { leverPlaces, look, pull, type Lever, type Offer, type Scene, type Told } from './api.js';
import { picture } from './picture.js';
import { words } from './words.js';

/** Often enough to show 23:59:60. */
const LOOK_MS = 500;

const tones: Readonly<Record<Told['ending'], Tone>> = {
  watching: 'quiet',
  goesOn: 'good',
  misled: 'warn',
  stopped: 'warn',
  wrong: 'bad',
  overtaken: 'quiet',
};

export function open(visit: Visit): void {
  const { language } = visit;
  const onPull = (lever: Lever): void =>
    visit.attempt(
      visit.ask(pull, { lever }).then(({ hindrance }) => {
        if (hindrance !== null) visit.announce(hindrance[language]);
        live.refresh();
      }),
    );
  const live = visit.live(
    () => visit.ask(look, {}),
    (scene) => view(scene, language, onPull),
    LOOK_MS,
  );
}

type OnPull = (lever: Lever) => void;

const items = (all: readonly Tag[]): Tag => h('ul', { class: 'items' }, all);

function view(scene: Scene, language: Language, onPull: OnPull): Child {
  const say = words[language];
  const earlier = scene.stories
    .slice(1)
    .map((told) => h('li', { key: String(told.number) }, story(told, language)));
  return [
    heading(say.title, say.lead),
    columns(
      card(say.picture, service(scene, language), picture(scene, language), note(say.real)),
      card(say.leversTitle, items(levers(scene, language, onPull)), note(say.further)),
    ),
    earlier.length > 0 && card(say.earlier, items(earlier)),
  ];
}

/** The newest narration appears below its control, where it is visible on a phone, even if the control itself has disappeared. */
function levers({ offers, stories: [newest] }: Scene, language: Language, onPull: OnPull): readonly Tag[] {
  const shown = [...offers, ...(newest === undefined ? [] : [newest])];
  return [...new Set(shown.map(({ lever }) => leverPlaces[lever]))].map((place) => {
    const offer = offers.find(({ lever }) => leverPlaces[lever] === place);
    const isTold = newest !== undefined && leverPlaces[newest.lever] === place;
    const question = h('p', {}, words[language].questions[place]);
    return h(
      'li',
      { key: place },
      h('div', { class: 'lab-lever' }, question, offer !== undefined && handle(offer, language, onPull)),
      h('div', { 'aria-live': 'polite' }, isTold && story(newest, language)),
    );
  });
}

function service({ honest, obstacle, stories, isReferenceMoved }: Scene, language: Language): Tag {
  const say = words[language];
  const said = (tone: Tone, text: string): Tag => h('p', { role: 'status' }, badge(tone, text));
  if (honest.mayIssue) return isReferenceMoved ? said('warn', say.misled) : said('good', say.issuing);
  if (honest.certificate === null && stories.length === 0) return said('quiet', say.starting);
  return said('warn', obstacle === null ? say.pausing : say.stopped);
}

/** A control's button. An unavailable one stays focusable, and explains why when it is pressed. */
const handle = ({ lever, hindrance }: Offer, language: Language, onPull: OnPull): Tag =>
  h(
    'button',
    {
      type: 'button',
      class: 'primary',
      'aria-disabled': String(hindrance !== null),
      onClick: () => onPull(lever),
    },
    words[language].levers[lever],
  );

const story = ({ number, ending, sentences }: Told, language: Language): Tag =>
  h(
    'div',
    { key: String(number), class: `lab-story ${tones[ending]}` },
    badge(tones[ending], words[language].endings[ending]),
    sentences.map((sentence) => h('p', {}, sentence[language])),
  );
