/** The dialog for giving an order. It only proposes the order, which must be confirmed in the terminal. */

import { failureOf, MAX_REASON_BYTES } from '../view/api.js';
import { h, type Child } from '../view/html.js';
import type { Language } from '../view/language.js';
import { banner, button, field, note } from '../view/components.js';
import { shellMessages } from '../view/shell-messages.js';
import { failureBanner } from '../view/shell.js';
import type { OrderDialog } from '../view/visit.js';
import { elements } from './elements.js';
import { render } from './render.js';

/** Resolves when the dialog is closed. */
export function showOrder(order: OrderDialog, language: Language): Promise<void> {
  const say = shellMessages[language];
  const { dialog } = elements;
  let isOpen = true;
  const close = (text: string): Child => button(text, () => dialog.close());
  const show = (content: Child, ...actions: readonly Child[]): void => {
    if (!isOpen) return;
    render(
      dialog,
      h(
        'form',
        { onSubmit: ({ reason = '' }) => void send(reason) },
        h('h2', { id: 'dialog-title' }, order.title),
        h('div', { 'aria-live': 'polite' }, content),
        h('div', { class: 'actions' }, actions),
      ),
    );
    dialog.querySelector<HTMLElement>('input, button')?.focus();
  };
  /** @param refusal why the reason that was typed before has not become an order */
  const ask = (reason: string, refusal: Child): void =>
    show(
      [
        h('p', {}, order.explanation),
        refusal,
        order.reason !== undefined && field(order.reason, { name: 'reason', required: true, value: reason }),
        note(say.unsigned),
      ],
      close(say.cancel),
      h('button', { type: 'submit', class: 'primary' }, order.action),
    );
  const send = async (reason: string): Promise<void> => {
    const bytes = new TextEncoder().encode(reason.trim()).length;
    if (bytes > MAX_REASON_BYTES) {
      ask(reason, banner('bad', say.longReason(bytes, MAX_REASON_BYTES)));
      return;
    }
    show([banner('quiet', say.confirm, h('p', {}, say.confirmHow)), note(say.withdrawn)], close(say.cancel));
    try {
      const { leaf, missing } = await order.send(reason);
      show(
        missing === 0
          ? banner('good', say.done(leaf))
          : banner('warn', say.waits(leaf, missing), order.whileWaiting ?? null),
        close(say.close),
      );
    } catch (error) {
      const failure = failureOf(error);
      // Orders are never retried automatically, so the banner must not promise a retry.
      const kind = failure.kind === 'unreachable' ? 'failed' : failure.kind;
      const why = failureBanner({ ...failure, kind }, language);
      // An order that may have taken effect is not offered again.
      if (failure.kind === 'failed' && failure.code !== 'OUTCOME_UNKNOWN') ask(reason, why);
      else show(why, close(say.close));
    }
  };
  ask('', null);
  dialog.showModal();
  return new Promise((resolve) => {
    const closed = (): void => {
      isOpen = false;
      render(dialog, null);
      resolve();
    };
    dialog.addEventListener('close', closed, { once: true });
  });
}
