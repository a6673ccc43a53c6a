/** The browser's implementation of `Visit` (../view/visit.ts), the interface through which a page uses the rest of the console. */

import { failureOf, type EncodedFile, type Session } from '../view/api.js';
import { address, h, type Child } from '../view/html.js';
import type { Language } from '../view/language.js';
import { shellMessages } from '../view/shell-messages.js';
import { failureBanner } from '../view/shell.js';
import type { Visit } from '../view/visit.js';
import { callApi } from './api-client.js';
import { keepLive } from './live.js';
import { showOrder } from './order-dialog.js';
import { elements } from './elements.js';
import { render } from './render.js';
import { possiblyOldBanner, type PossiblyOld } from '../view/possibly-old.js';

const TOAST_MS = 10_000;

export interface VisitOptions {
  readonly page: string;
  readonly params: Visit['params'];
  readonly language: Language;
  readonly session: Session;
  /** Aborted when the visit ends. */
  readonly signal: AbortSignal;
}

export function createVisit({ page, params, language, session, signal }: VisitOptions): Visit {
  /** Set while a dialog sends its order, so that closing the dialog withdraws the prompt in the terminal. */
  let sending: { readonly signal: AbortSignal; readonly onSigned: () => void } | null = null;
  const attempt = (work: Promise<unknown>): void => {
    work.catch((error: unknown) => {
      if (!signal.aborted) toast(failureBanner(failureOf(error), language));
    });
  };
  const announce = (text: Child): void => toast(h('p', { class: 'said' }, text));
  /** By route, because one old part marks the page until that part is loaded again. */
  const marks = new Map<string, PossiblyOld | undefined>();
  const mark = (route: string, freshness: PossiblyOld | undefined): void => {
    const old = [...marks.set(route, freshness).values()].find((each) => each !== undefined);
    if (!signal.aborted)
      render(elements.possiblyOld, old === undefined ? null : possiblyOldBanner(old, language));
  };
  signal.addEventListener('abort', () => render(elements.possiblyOld, null));
  return {
    language,
    session,
    params,
    attempt,
    announce,
    request: (route, query) =>
      callApi(route, query, sending?.signal ?? signal, {
        onFreshness: (old) => mark(route.name, old),
        onSigned: sending?.onSigned,
      }),
    live: (load, view, everyMs) => keepLive({ load, view, everyMs, language, signal }),
    save: (route, query) =>
      attempt(
        callApi(route, query).then((file) => {
          download(file);
          announce(shellMessages[language].saved(file.name));
        }),
      ),
    order: async (dialog) => {
      const closed = new AbortController();
      const send = (reason: string, onSigned: () => void) => {
        sending = { signal: closed.signal, onSigned };
        try {
          return dialog.send(reason);
        } finally {
          sending = null;
        }
      };
      await showOrder({ ...dialog, send }, language);
      closed.abort();
    },
    go: (to, withParams) => goTo(address(to, withParams)),
    replaceParams: (newParams) => history.replaceState(null, '', address(page, newParams)),
  };
}

/** A browser ignores the address that it shows already, but a person who asks again expects a new answer. */
export function goTo(hash: string): void {
  if (new URL(hash, location.href).href === location.href) dispatchEvent(new Event('hashchange'));
  else location.assign(hash);
}

let toastTimer: number | undefined;

function toast(content: Child): void {
  render(elements.toast, content);
  clearTimeout(toastTimer);
  toastTimer = setTimeout(() => render(elements.toast, null), TOAST_MS);
}

/** Files are always downloaded, because an HTML report must not run in the console's origin. */
function download({ name, base64 }: EncodedFile): void {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const href = URL.createObjectURL(new Blob([bytes], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  setTimeout(() => URL.revokeObjectURL(href), TOAST_MS);
}
