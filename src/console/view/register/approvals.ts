/** Renders the panel of orders that wait for approval: the changes that each order would make, and the votes that the user can cast. */

import { time } from '../format.js';
import { h, untrustedText, type Child } from '../html.js';
import { spelledOut } from '../log/types.js';
import { banner, button, card, empty, facts, link, table } from '../components.js';
import type { OrderDialog, Visit } from '../visit.js';
import { approve, reject, withdraw, type OrderContent, type WaitingOrderView } from './api.js';
import { messages } from './messages.js';

export interface LoadedOrder extends WaitingOrderView {
  /** The order's content, or the reason why it cannot be shown. */
  readonly seen: OrderContent | string;
}

function contents({ language }: Visit, seen: OrderContent | string): Child {
  const say = messages[language];
  if (typeof seen === 'string') return banner('bad', say.unseen, untrustedText(seen));
  const all = facts(seen.fields.map(([name, value]) => [untrustedText(name), untrustedText(value)]));
  if (seen.changes.length === 0) return all;
  return [
    table<OrderContent['changes'][number]>(
      say.difference,
      [
        { title: say.changes.what, cell: ({ what }) => untrustedText(what) },
        {
          title: say.changes.from,
          cell: ({ from }) => (from === null ? '–' : h('del', {}, untrustedText(from))),
        },
        { title: say.changes.to, cell: ({ to }) => (to === null ? '–' : h('ins', {}, untrustedText(to))) },
      ],
      seen.changes,
      ({ what }) => what,
    ),
    h('details', {}, h('summary', {}, say.statement), all),
  ];
}

function votes(visit: Visit, { order, signer, approvers, seen }: LoadedOrder, done: () => void): Child {
  if (typeof seen === 'string') return null;
  const say = messages[visit.language];
  const vote = (kind: 'primary' | 'danger', dialog: Omit<OrderDialog, 'title'>): Child =>
    button(
      dialog.action,
      () => void visit.order({ ...dialog, title: `${dialog.action}: ${say.order(order)}` }).then(done),
      kind,
    );
  const ending = (action: string, route: typeof reject): Child =>
    vote('danger', {
      action,
      explanation: say.endHow,
      reason: say.reason,
      send: (reason) => visit.request(route, { order, reason }),
    });
  const { person } = visit.session;
  if (signer === person) return h('div', { class: 'actions' }, ending(say.withdraw, withdraw));
  if (!approvers.includes(person)) return null;
  const send = () => visit.request(approve, { order, sha256: seen.sha256 });
  return h(
    'div',
    { class: 'actions' },
    vote('primary', { action: say.approve, explanation: say.approveHow, send }),
    ending(say.reject, reject),
  );
}

/** @param done called when a vote is over, whatever became of it */
export function approvalsCard(visit: Visit, orders: readonly LoadedOrder[], done: () => void): Child {
  const say = messages[visit.language];
  const itemOf = (shown: LoadedOrder): Child => {
    const { order, command, signer, missing, until, approvedBy, approvers, seen } = shown;
    return h(
      'li',
      { key: String(order), class: 'stack' },
      h(
        'h3',
        {},
        link(say.order(order), 'log', { leaf: order }),
        ': ',
        h('span', { lang: 'en' }, spelledOut(command)),
      ),
      h(
        'p',
        {},
        say.given(untrustedText(signer), missing, until === null ? say.lapsesAtFirstTime : time(until)),
        approvedBy.length > 0 && say.approvedBy(untrustedText(approvedBy.join(', '))),
        say.approvers(approvers.length > 0 ? untrustedText(approvers.join(', ')) : say.nobody),
      ),
      typeof seen !== 'string' &&
        seen.refusal !== null &&
        banner('warn', say.wouldBeRefused, h('span', { lang: 'en' }, untrustedText(seen.refusal))),
      contents(visit, seen),
      votes(visit, shown, done),
    );
  };
  return card(
    say.waiting,
    orders.length === 0 ? empty(say.noneWaiting) : h('ul', { class: 'items' }, orders.map(itemOf)),
  );
}
