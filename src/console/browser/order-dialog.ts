/** The dialog for giving an order. It only proposes the order, which must be confirmed in the terminal. */

import { failureOf } from '../view/api.js';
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
  const send = async (reason: string): Promise<void> => {
    show([banner('quiet', say.confirm, h('p', {}, say.confirmHow)), note(say.withdrawn)], close(say.cancel));
    try {
      const { leaf, missing } = await order.send(reason);
      show(
        missing === 0 ? banner('good', say.done(leaf)) : banner('warn', say.waits(leaf, missing)),
        close(say.close),
      );
    } catch (error) {
      const failure = failureOf(error);
      // Orders are never retried automatically, so the banner must not promise a retry.
      const kind = failure.kind === 'unreachable' ? 'failed' : failure.kind;
      show(failureBanner({ ...failure, kind }, language), close(say.close));
    }
  };
  show(
    [
      h('p', {}, order.explanation),
      order.reason !== undefined && field(order.reason, { name: 'reason', required: true, maxlength: 256 }),
      note(say.unsigned),
    ],
    close(say.cancel),
    h('button', { type: 'submit', class: 'primary' }, order.action),
  );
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
