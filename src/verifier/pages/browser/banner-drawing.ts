// Draws the verification page's banner (its summary box), the button for the next step, and the details below both.

import type { Section } from '#evidence/messages/text.js';
import { actionWords, type Action, type Banner, type Detail } from '../banner/banner.js';
import { element, language, requireElement, show } from './drawing.js';

const button = requireElement('#action');
let shownAction: Action | undefined;
let act: ((action: Action) => void) | undefined;

export function drawBanner(
  { tone, title, lead, details = [], action }: Banner,
  sections: readonly Section[],
): void {
  show({ tone, title, lead, sections });
  // The button stays the same element, so that a click is not lost when the progress is drawn.
  shownAction = action;
  button.hidden = action === undefined;
  const label = action === undefined ? '' : actionWords[action.is][language()];
  if (button.textContent !== label) button.textContent = label;
  const list = requireElement('#remarks');
  list.hidden = details.length === 0;
  list.replaceChildren(...details.map(itemOf));
}

function itemOf(detail: Detail): HTMLElement {
  const { action } = detail;
  const item = element('li', {}, detail[language()]);
  if (action === undefined) return item;
  const own = element('button', { type: 'button' }, actionWords[action.is][language()]);
  own.addEventListener('click', () => act?.(action));
  item.append(' ', own);
  return item;
}

/**
 * If the drawing takes away the button that was just pressed, the focus moves to the banner. Otherwise a
 * visitor with a keyboard or a screen reader would be back at the top of the page.
 */
export function keepingFocus(draw: () => void): void {
  const focused = document.activeElement;
  draw();
  if (focused === null || (focused.isConnected && focused.closest('[hidden]') === null)) return;
  requireElement('#verdict').focus({ preventScroll: true });
}

export function whenActed(onAction: (action: Action) => void): void {
  act = onAction;
  button.addEventListener('click', () => {
    if (shownAction !== undefined) onAction(shownAction);
  });
}
