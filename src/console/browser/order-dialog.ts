/** The dialog for giving an order. It only proposes the order, which must be confirmed in the terminal. */

import { failureOf, followOrder, MAX_REASON_BYTES, type OrderResult } from '../view/api.js';
import { h, type Child } from '../view/html.js';
import type { Language } from '../view/language.js';
import { banner, button, field, note } from '../view/components.js';
import { resultView } from '../view/order-result.js';
import { shellMessages } from '../view/shell-messages.js';
import { failureBanner } from '../view/shell.js';
import type { OrderDialog } from '../view/visit.js';
import { callApi } from './api-client.js';
import { elements } from './elements.js';
import { render } from './render.js';

const FOLLOW_EVERY_MS = 2_000;

interface ShownOrder extends Omit<OrderDialog, 'send'> {
  readonly send: (reason: string, onSigned: () => void) => Promise<OrderResult>;
}

/** Resolves when the dialog is closed. */
export function showOrder(order: ShownOrder, language: Language): Promise<void> {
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
  const showSigned = (): void =>
    show(
      [banner('quiet', say.signed.title, h('p', {}, say.signed.text)), note(say.unknown.ifClosed)],
      close(say.close),
    );
  const send = async (reason: string): Promise<void> => {
    const bytes = new TextEncoder().encode(reason.trim()).length;
    if (order.reason !== undefined && bytes === 0) {
      ask('', banner('bad', say.noReason));
      return;
    }
    if (bytes > MAX_REASON_BYTES) {
      ask(reason, banner('bad', say.longReason(bytes, MAX_REASON_BYTES)));
      return;
    }
    show([banner('quiet', say.confirm, h('p', {}, say.confirmHow)), note(say.withdrawn)], close(say.cancel));
    let result: OrderResult;
    try {
      result = await order.send(reason, showSigned);
    } catch (error) {
      const failure = failureOf(error);
      // An order that has failed is never retried automatically, so the banner must not promise a retry.
      const kind = failure.kind === 'unreachable' ? 'failed' : failure.kind;
      const why = failureBanner({ ...failure, kind }, language);
      if (failure.kind === 'failed') ask(reason, why);
      else show([why, failure.kind === 'closed' && note(say.withdrawn)], close(say.close));
      return;
    }
    await follow(result);
  };
  const follow = async (result: OrderResult): Promise<void> => {
    show(resultView(result, order.whileWaiting ?? null, language), close(say.close));
    if (!('id' in result) || result.id === null) return;
    await new Promise((resolve) => setTimeout(resolve, FOLLOW_EVERY_MS));
    if (!isOpen) return;
    try {
      void follow(await callApi(followOrder, { id: result.id }));
    } catch (error) {
      const failure = failureOf(error);
      const why = failureBanner(failure, language);
      // Only the cluster's refusal decides the order. After any other failure, such as the end of the console, it stays undecided.
      const isRefused = failure.code === 'COMMAND_REFUSED';
      show(isRefused ? why : [banner('warn', say.unknown.title), why], close(say.close));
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
