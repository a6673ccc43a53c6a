/** The messages that the order dialog shows after the order has been signed. */

import type { OrderResult } from './api.js';
import { banner, link, note } from './components.js';
import { h, type Child } from './html.js';
import type { Language } from './language.js';
import { shellMessages } from './shell-messages.js';

/** @param whileWaiting what holds while the order waits for more signatures */
export function resultView(result: OrderResult, whileWaiting: Child, language: Language): Child {
  const say = shellMessages[language];
  switch (result.outcome) {
    case 'committed':
      return result.missing === 0
        ? banner('good', say.done(result.leaf))
        : banner('warn', say.waits(result.leaf, result.missing), whileWaiting);
    case 'recorded':
      return banner('quiet', say.recorded(result.leaf), link(say.showRecord, 'log', { leaf: result.leaf }));
    case 'unknown':
      return [banner('warn', say.unknown.title, h('p', {}, say.unknown.text)), note(say.unknown.ifClosed)];
    case 'expired':
      return [
        banner('bad', say.expired.title, h('p', {}, say.expired.text)),
        result.id !== null && note(say.expired.lateStop),
      ];
  }
}
