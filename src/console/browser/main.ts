/** The browser's entry point: handles language and colour scheme, and routes the URL to a page. */

import { failureOf, session as sessionRoute, type PageEntry, type Session } from '../view/api.js';
import { h } from '../view/html.js';
import { languages, type Language } from '../view/language.js';
import { shellMessages } from '../view/shell-messages.js';
import { failureBanner, masthead } from '../view/shell.js';
import type { Visit } from '../view/visit.js';
import { callApi, takeToken } from './api-client.js';
import { pausing } from './live.js';
import { elements } from './elements.js';
import { OutageWatch } from './outage-watch.js';
import { render } from './render.js';
import { createVisit, goTo } from './visit.js';

const systemIsDark = matchMedia('(prefers-color-scheme: dark)');
const outageWatch = new OutageWatch();
let session: Session | null = null;
let visiting = new AbortController();

function language(): Language {
  const wishes = [localStorage.getItem('language'), ...navigator.languages.map((tag) => tag.slice(0, 2))];
  return wishes.flatMap((wish) => languages.filter((known) => known === wish))[0] ?? 'en';
}

const isDark = (): boolean => (localStorage.getItem('dark') ?? String(systemIsDark.matches)) === 'true';

function currentRoute(): { readonly entry: PageEntry | undefined; readonly params: Visit['params'] } {
  const [, id, query] = /^#\/([^?]*)\??(.*)$/s.exec(location.hash) ?? [];
  const entry = session?.pages.find((each) => each.id === id) ?? session?.pages[0];
  return { entry, params: Object.fromEntries(new URLSearchParams(query)) };
}

function drawFrame(): void {
  const { entry } = currentRoute();
  document.documentElement.lang = language();
  document.documentElement.classList.toggle('dark', isDark());
  document.title = [entry?.title[language()], session?.cluster, 'TAA'].filter(Boolean).join(' · ');
  render(
    elements.header,
    masthead({
      language: language(),
      isDark: isDark(),
      isPaused: pausing.isOn,
      session,
      page: entry?.id ?? '',
      onLanguage: (chosen) => {
        localStorage.setItem('language', chosen);
        void navigate();
      },
      onDark: () => {
        localStorage.setItem('dark', String(!isDark()));
        recolour();
      },
      onPause: () => {
        pausing.toggle();
        drawFrame();
      },
      onSkip: () => elements.main.focus(),
    }),
  );
}

function recolour(): void {
  drawFrame();
  document.dispatchEvent(new Event('colours'));
}

async function signIn(): Promise<Session> {
  const answer = await callApi(sessionRoute, {});
  for (const { style } of answer.pages)
    if (style !== undefined)
      document.head.append(
        Object.assign(document.createElement('link'), { rel: 'stylesheet', href: `/${style}` }),
      );
  return answer;
}

async function navigate(): Promise<void> {
  visiting.abort();
  const { signal } = (visiting = new AbortController());
  if (takeToken()) session = null;
  elements.dialog.close();
  elements.main.ariaBusy = 'true';
  elements.page.classList.remove('old');
  render(elements.trouble, null);
  render(elements.page, h('p', { class: 'loading', key: 'loading' }, shellMessages[language()].loading));
  drawFrame();
  try {
    session ??= await signIn();
    drawFrame();
    const { entry, params } = currentRoute();
    if (entry === undefined) return;
    outageWatch.showOn(entry.id, language());
    const { open } = (await import(`/${entry.module}`).catch(async (error: unknown) => {
      // This call distinguishes a closed console from a broken page.
      await callApi(sessionRoute, {});
      throw error;
    })) as { readonly open: (visit: Visit) => void };
    if (!signal.aborted) open(createVisit({ page: entry.id, params, language: language(), session, signal }));
  } catch (error) {
    if (signal.aborted) return;
    render(elements.page, null);
    render(elements.trouble, failureBanner(failureOf(error), language()));
    elements.main.ariaBusy = 'false';
  }
}

systemIsDark.addEventListener('change', recolour);
addEventListener('hashchange', () => {
  elements.main.focus({ preventScroll: true });
  scrollTo(0, 0);
  void navigate();
});
document.addEventListener('click', (event) => {
  const link = event.target instanceof Element ? event.target.closest('a') : null;
  const opensElsewhere = event.ctrlKey || event.metaKey || event.shiftKey;
  if (link?.href !== location.href || opensElsewhere) return;
  event.preventDefault();
  goTo(link.hash);
});
await navigate();
