/** The shell around every page: the masthead, and the banner for failed requests. */

import type { Failure, Session } from './api.js';
import { address, h, untrustedText, type Child, type Tag } from './html.js';
import { languages, translate, type Language } from './language.js';
import { banner, button } from './components.js';
import { shellMessages } from './shell-messages.js';

export interface Masthead {
  readonly language: Language;
  readonly isDark: boolean;
  readonly isPaused: boolean;
  /** Null until the console has answered. */
  readonly session: Session | null;
  readonly page: string;
  readonly onLanguage: (language: Language) => void;
  readonly onDark: () => void;
  readonly onPause: () => void;
  readonly onSkip: () => void;
}

const languageNames = { en: 'EN', ja: '日本語' };

const icon = (...shapes: readonly Child[]): Tag =>
  h('svg', { viewBox: '0 0 24 24', class: 'icon', 'aria-hidden': 'true' }, shapes);

export function masthead(shown: Masthead): Child {
  const { language, session } = shown;
  const say = shellMessages[language];
  const role = session && translate(say.roles, session.role);
  return [
    h('button', { type: 'button', class: 'skip', onClick: shown.onSkip }, say.skip),
    h(
      'div',
      { class: 'brand' },
      icon(h('circle', { cx: 12, cy: 12, r: 9.5 }), h('path', { d: 'M12 6.5V12l3.5 2.5' })),
      h('div', {}, h('strong', {}, say.product), session && h('span', {}, untrustedText(session.cluster))),
    ),
    session &&
      h(
        'nav',
        { 'aria-label': say.pages },
        session.pages.map(({ id, title }) =>
          h('a', { href: address(id), 'aria-current': id === shown.page && 'page' }, title[language]),
        ),
      ),
    session &&
      h(
        'div',
        { class: 'person' },
        untrustedText(session.person),
        role !== session.person && h('span', {}, role),
      ),
    preferences(shown),
  ];
}

const toggle = (label: string, isOn: boolean, onClick: () => void, path: string): Tag =>
  h(
    'button',
    { type: 'button', title: label, 'aria-label': label, 'aria-pressed': String(isOn), onClick },
    icon(h('path', { d: path })),
  );

function preferences({ language, isDark, isPaused, onLanguage, onDark, onPause }: Masthead): Tag {
  const say = shellMessages[language];
  const choice = (lang: Language): Tag =>
    h(
      'button',
      { type: 'button', lang, 'aria-pressed': String(lang === language), onClick: () => onLanguage(lang) },
      languageNames[lang],
    );
  return h(
    'div',
    { class: 'preferences', key: 'preferences' },
    h('div', { class: 'choices', role: 'group', 'aria-label': say.language }, languages.map(choice)),
    toggle(say.pause, isPaused, onPause, 'M9 6v12M15 6v12'),
    toggle(say.dark, isDark, onDark, 'M20 14.5A8.5 8.5 0 0 1 9.5 4a8.5 8.5 0 1 0 10.5 10.5z'),
  );
}

/** @param asOf when the data shown below the banner was loaded; null if there is none */
export function failureBanner(
  { kind, message }: Failure,
  language: Language,
  asOf: string | null = null,
  onRetry: (() => void) | null = null,
): Tag {
  const say = shellMessages[language];
  const { title, remedy } = say.failures[kind];
  const sentences = [remedy, asOf === null ? '' : say.asOf(asOf)].join(' ').trim();
  return banner(
    kind === 'unreachable' || kind === 'failed' ? 'bad' : 'warn',
    title,
    sentences !== '' && h('p', {}, sentences),
    // The error's own remedy is about nodes that do not sign, which would mislead in an outage of the clocks.
    message !== '' && kind !== 'unpublished' && h('p', { class: 'note', lang: 'en' }, untrustedText(message)),
    onRetry !== null && (kind === 'failed' || kind === 'unpublished') && button(say.retry, onRetry),
  );
}
