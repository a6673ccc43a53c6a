/** The Log page: the newest matching records, or a single record if the `leaf` parameter is given. */

import { count, recordedTime } from '../format.js';
import { h, type Child } from '../html.js';
import { button, card, empty, field, heading, link, table, toolbar } from '../components.js';
import type { Visit } from '../visit.js';
import {
  filterNames,
  findRecords,
  filterOptions,
  type Filter,
  type FilterOptions,
  type LogRecord,
} from './api.js';
import { openRecord } from './record.js';
import { describeRecord } from './sentences.js';
import { typeName } from './types.js';
import { messages } from './messages.js';

const EVERY_MS = 2_000;

const numberIn = (text = ''): number | null => (/^\d{1,15}$/.test(text) ? Number(text) : null);

const given = (values: Readonly<Record<string, string>>) =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== ''));

/** The search runs only on submit, so that the options can be browsed with the keyboard. */
function filterForm(visit: Visit, names: FilterOptions, filter: Filter, isSubscriber: boolean): Child {
  const say = messages[visit.language];
  const choice = (
    name: keyof Filter,
    options: readonly (readonly [value: string, text: string])[],
  ): Child => {
    // A removed node or a deregistered device still appears in the log.
    const isListed = filter[name] === '' || options.some(([value]) => value === filter[name]);
    const all = [
      ...(isSubscriber ? [] : [['', say.any]]),
      ...options,
      ...(isListed ? [] : [[filter[name], filter[name]]]),
    ];
    const list = all.map(([value, text = '']) =>
      h('option', { value, selected: value === filter[name] }, text),
    );
    return h('label', { class: 'field' }, h('span', {}, say.filters[name]), h('select', { name }, list));
  };
  const types = names.types.map((type) => [type, typeName(type, visit.language)] as const);
  return h(
    'form',
    { class: 'filters', onSubmit: (values) => visit.go('log', given(values)) },
    toolbar(
      !isSubscriber &&
        choice(
          'type',
          types.sort(([, a], [, b]) => a.localeCompare(b, visit.language)),
        ),
      choice(
        'device',
        names.devices.map(({ id, name }) => [id, name]),
      ),
      !isSubscriber && [
        choice(
          'node',
          names.nodes.map((name) => [name, name]),
        ),
        choice(
          'person',
          names.people.map((name) => [name, name]),
        ),
        field(say.filters.until, { name: 'until', value: filter.until, placeholder: '2026-11-24 12:00' }),
      ],
      h('button', { type: 'submit', class: 'primary' }, say.find),
    ),
  );
}

function recordTable({ language }: Visit, names: FilterOptions, records: readonly LogRecord[]): Child {
  const { columns, records: label } = messages[language];
  return table<LogRecord>(
    label,
    [
      { title: columns.leaf, cell: ({ leaf }) => link(leaf, 'log', { leaf }) },
      {
        title: columns.time,
        cell: ({ time, isFrozen }) => time !== null && recordedTime(time, isFrozen, language),
      },
      { title: columns.type, cell: ({ type }) => h('span', { class: 'kind' }, typeName(type, language)) },
      { title: columns.says, cell: (record) => describeRecord(record, names, language) },
    ],
    records,
    ({ leaf }) => leaf,
  );
}

export function open(visit: Visit): void {
  const leaf = numberIn(visit.params['leaf']);
  if (leaf === null) openList(visit);
  else openRecord(visit, leaf);
}

function openList(visit: Visit): void {
  const say = messages[visit.language];
  const isSubscriber = visit.session.role === 'subscriber';
  const asked = Object.fromEntries(filterNames.map((name) => [name, visit.params[name] ?? ''])) as Filter;
  const end = numberIn(visit.params['end']) ?? 0;
  const isNewest = end === 0 && asked.until === '';
  // New records are followed only on request, because moving rows are hard to read and lose the focus.
  const follows = isNewest && visit.params['follow'] === 'yes';
  let loaded: FilterOptions | undefined;
  const load = async () => {
    const names = (loaded ??= await visit.request(filterOptions, {}));
    // A subscriber must query one device at a time.
    const filter =
      isSubscriber && asked.device === '' ? { ...asked, device: names.devices[0]?.id ?? '' } : asked;
    const found =
      isSubscriber && filter.device === '' ? null : await visit.request(findRecords, { ...filter, end });
    return { names, filter, found };
  };
  visit.live(
    load,
    ({ names, filter, found }) => {
      if (found === null) return [heading(say.title, say.ownLead), empty(say.noDevice)];
      const { records, older, size, fault } = found;
      const toggle = (): void => visit.go('log', given({ ...filter, follow: follows ? '' : 'yes' }));
      return [
        heading(
          say.title,
          isSubscriber ? say.ownLead : say.lead(count(size)),
          isNewest && button(follows ? say.pause : say.follow, toggle),
        ),
        filterForm(visit, names, filter, isSubscriber),
        card(
          say.records,
          records.length > 0
            ? recordTable(visit, names, records)
            : empty(fault ? say.unreadable : older > 0 ? say.noneHere : say.none),
          h(
            'div',
            { class: 'actions' },
            end > 0 && link(say.newest, 'log', given(filter)),
            older > 0 && link(say.older, 'log', { ...given(filter), end: older }),
          ),
        ),
      ];
    },
    follows ? EVERY_MS : null,
  );
}
