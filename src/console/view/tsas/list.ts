/** The searchable list of TSAs, with those that need attention first. */

import type { Device } from '../../../operations/cluster-client/device-summary.js';
import { deviceBadge, gapBadge, deviceStates, deviceMessages, foundText, shownState } from '../devices.js';
import { count, span } from '../format.js';
import { h, untrustedText, type Child, type Tag } from '../html.js';
import type { Language } from '../language.js';
import { choices, empty, field, heading, link, table, toolbar, type TableColumn } from '../components.js';
import type { Visit } from '../visit.js';
import { devices, type ShownDevice } from './api.js';
import { messages } from './messages.js';

/** Rows per page, so that rendering does not grow with the number of devices. */
const PAGE = 50;

export interface Filter {
  readonly text: string;
  /** Empty: any. */
  readonly state: string;
  readonly page: number;
}

export function openList(visit: Visit): void {
  let filter: Filter = { text: visit.params['text'] ?? '', state: visit.params['state'] ?? '', page: 0 };
  const change = (changed: Partial<Filter>): void => {
    filter = { ...filter, page: 0, ...changed };
    visit.replaceParams({ text: filter.text, state: filter.state });
    live.redraw();
  };
  const live = visit.live(
    () => visit.request(devices, {}),
    (all) => listView(all, filter, change, visit.language),
    2_000,
  );
}

const byName = new Intl.Collator('en', { numeric: true });

/** Normalises search text, because input methods may type capitals and full-width letters. */
const plain = (text: string): string => text.normalize('NFKC').trim().toLowerCase();

function matching(all: readonly Device[], { text, state }: Filter): readonly Device[] {
  const wanted = plain(text);
  return all
    .filter((device) => state === '' || shownState(device) === state)
    .filter(({ id, name, subscriber }) => [id, name, subscriber].some((each) => plain(each).includes(wanted)))
    .sort(
      (a, b) =>
        deviceStates.indexOf(shownState(a)) - deviceStates.indexOf(shownState(b)) ||
        byName.compare(a.name, b.name),
    );
}

export function listView(
  all: readonly ShownDevice[],
  filter: Filter,
  change: (changed: Partial<Filter>) => void,
  language: Language,
): Child {
  const say = messages[language];
  const found = matching(all, filter);
  const pages = Math.ceil(found.length / PAGE);
  const page = Math.max(0, Math.min(filter.page, pages - 1));
  const rows = found.slice(page * PAGE, (page + 1) * PAGE);
  const states = deviceStates.flatMap((state) => {
    const { length } = all.filter((device) => shownState(device) === state);
    return length > 0 || state === filter.state
      ? [[state, `${deviceMessages[language][state]} ${count(length)}`] as const]
      : [];
  });
  const pageButton = (text: string, to: number): Tag =>
    h(
      'button',
      { type: 'button', disabled: to < 0 || to >= pages, onClick: () => change({ page: to }) },
      text,
    );
  return [
    heading(say.title, say.lead),
    toolbar(
      field(say.search, { type: 'search', value: filter.text, onInput: (text) => change({ text }) }),
      choices<string>(
        say.state,
        [['', `${say.all} ${count(all.length)}`], ...states],
        filter.state,
        (state) => change({ state }),
      ),
    ),
    h(
      'div',
      { class: 'card' },
      rows.length === 0
        ? empty(all.length === 0 ? say.none : say.noMatch)
        : table(say.title, columnsIn(language, all[0]?.laboratory), rows, ({ id }) => id),
      pages > 1 &&
        h(
          'div',
          { class: 'pager' },
          h(
            'span',
            { role: 'status' },
            say.shown(page * PAGE + 1, page * PAGE + rows.length, count(found.length)),
          ),
          pageButton(say.previous, page - 1),
          pageButton(say.next, page + 1),
        ),
    ),
  ];
}

const ageText = (seconds: number | null, language: Language): string =>
  seconds === null ? messages[language].notKnown : messages[language].ago(span(seconds, language));

/** The cluster remembers only the last few audits; the history knows of older certificates. */
export function certificateText({ certificate, state }: Device, language: Language): string {
  if (certificate !== null) return ageText(certificate.ageS, language);
  return state === 'new' || state === 'unknown' ? '–' : messages[language].notRecent;
}

export const auditAgeText = ({ auditAgeS, isTimeKnown, state }: Device, language: Language): string =>
  state === 'new' || (auditAgeS === null && isTimeKnown) ? '–' : ageText(auditAgeS, language);

/** Rounded down, a running lease would show as 0 s. */
export function leaseText({ leaseLeftS, state, byToken }: Device, language: Language): string {
  if (leaseLeftS === null) return state === 'outdated' && !byToken ? messages[language].notKnown : '–';
  return leaseLeftS < 1 ? messages[language].underASecond : span(leaseLeftS, language);
}

function columnsIn(language: Language, laboratory?: boolean): readonly TableColumn<Device>[] {
  const say = messages[language];
  return [
    {
      title: say.name,
      cell: ({ id, name }) => link(h('strong', {}, untrustedText(name)), 'tsas', { device: id }),
    },
    { title: say.subscriber, cell: ({ subscriber }) => untrustedText(subscriber) },
    {
      title: say.state,
      cell: (device) => [deviceBadge(shownState(device), language), gapBadge(device, language)],
    },
    { title: say.found(laboratory), number: true, cell: ({ found }) => foundText(found) },
    { title: say.lastAudit, number: true, cell: (device) => auditAgeText(device, language) },
    {
      title: say.certificate,
      number: true,
      cell: (device) => certificateText(device, language),
    },
    {
      title: say.leaseLeft,
      number: true,
      cell: (device) => leaseText(device, language),
    },
  ];
}
