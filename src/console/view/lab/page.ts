/** The laboratory page: the current state, the fault-injection controls, and the narration of their effects. */

import { h, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import { badge, card, columns, heading, note, type Tone } from '../components.js';
import type { Visit } from '../visit.js';
import {
  controlSlots,
  labState,
  useControl,
  type LabControl,
  type ControlOffer,
  type LabView,
  type ControlNarration,
} from './api.js';
import { picture } from './picture.js';
import { messages } from './messages.js';

/** Often enough to show 23:59:60. */
const POLL_INTERVAL_MS = 500;

const tones: Readonly<Record<ControlNarration['ending'], Tone>> = {
  watching: 'quiet',
  goesOn: 'good',
  misled: 'warn',
  stopped: 'warn',
  wrong: 'bad',
  overtaken: 'quiet',
};

export function open(visit: Visit): void {
  const { language } = visit;
  const onControl = (lever: LabControl): void =>
    visit.attempt(
      visit.request(useControl, { lever }).then(({ blocker }) => {
        if (blocker !== null) visit.announce(blocker[language]);
        live.refresh();
      }),
    );
  const live = visit.live(
    () => visit.request(labState, {}),
    (state) => view(state, language, onControl),
    POLL_INTERVAL_MS,
  );
}

type OnControl = (lever: LabControl) => void;

const items = (all: readonly Tag[]): Tag => h('ul', { class: 'items' }, all);

function view(state: LabView, language: Language, onControl: OnControl): Child {
  const say = messages[language];
  const earlier = state.stories
    .slice(1)
    .map((narration) => h('li', { key: String(narration.number) }, narrationView(narration, language)));
  return [
    heading(say.title, say.lead),
    columns(
      card(say.picture, service(state, language), picture(state, language), note(say.real)),
      card(say.leversTitle, items(controlList(state, language, onControl)), note(say.further)),
    ),
    earlier.length > 0 && card(say.earlier, items(earlier)),
  ];
}

/** The newest narration appears below its control, where it is visible on a phone, even if the control itself has disappeared. */
function controlList(
  { offers, stories: [newest] }: LabView,
  language: Language,
  onControl: OnControl,
): readonly Tag[] {
  const shown = [...offers, ...(newest === undefined ? [] : [newest])];
  return [...new Set(shown.map(({ lever }) => controlSlots[lever]))].map((place) => {
    const offer = offers.find(({ lever }) => controlSlots[lever] === place);
    const isTold = newest !== undefined && controlSlots[newest.lever] === place;
    const question = h('p', {}, messages[language].questions[place]);
    return h(
      'li',
      { key: place },
      h(
        'div',
        { class: 'lab-lever' },
        question,
        offer !== undefined && controlButton(offer, language, onControl),
      ),
      h('div', { 'aria-live': 'polite' }, isTold && narrationView(newest, language)),
    );
  });
}

function service({ honest, obstacle, stories, isReferenceMoved }: LabView, language: Language): Tag {
  const say = messages[language];
  const said = (tone: Tone, text: string): Tag => h('p', { role: 'status' }, badge(tone, text));
  if (honest.mayIssue) return isReferenceMoved ? said('warn', say.misled) : said('good', say.issuing);
  if (honest.certificate === null && stories.length === 0) return said('quiet', say.starting);
  return said('warn', obstacle === null ? say.pausing : say.stopped);
}

/** A control's button. An unavailable one stays focusable, and explains why when it is pressed. */
const controlButton = ({ lever, blocker }: ControlOffer, language: Language, onControl: OnControl): Tag =>
  h(
    'button',
    {
      type: 'button',
      class: 'primary',
      'aria-disabled': String(blocker !== null),
      onClick: () => onControl(lever),
    },
    messages[language].levers[lever],
  );

const narrationView = ({ number, ending, sentences, activity }: ControlNarration, language: Language): Tag =>
  h(
    'div',
    { key: String(number), class: `lab-story ${tones[ending]}` },
    badge(tones[ending], messages[language].endings[ending]),
    sentences.map((sentence) => h('p', {}, sentence[language])),
    activity !== null && note(activity[language]),
  );
