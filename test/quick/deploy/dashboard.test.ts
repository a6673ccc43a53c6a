/** Tests the layout, texts and colours of the dashboard for Grafana. test/slow/deploy/dashboard.test.ts lets promtool evaluate its queries. */

import test from 'ava';
import { clockStates } from '#base/time/types.js';
import { MAX_DEVICES } from '#state-machine/state.js';
import { panels, type Mapping, type MappingResult } from '../../support/dashboard/panels.js';
import { panelStories } from '../../support/dashboard/stories.js';

function resultOf(mapping: Mapping, value: string | number): MappingResult | undefined {
  switch (mapping.type) {
    case 'value':
      return mapping.options[value];
    case 'range': {
      const { from, to, result } = mapping.options;
      return Number(value) >= from && Number(value) <= (to ?? Infinity) ? result : undefined;
    }
    case 'regex':
      return new RegExp(`^${mapping.options.pattern}$`).test(String(value))
        ? mapping.options.result
        : undefined;
    case 'special':
      return undefined;
  }
}

/** Grafana applies the first mapping that matches. */
function mapped(title: string, value: string | number): MappingResult | undefined {
  const { mappings = [] } = panels.find((panel) => panel.title === title)?.fieldConfig?.defaults ?? {};
  return mappings.map((mapping) => resultOf(mapping, value)).find((result) => result !== undefined);
}

test('every panel of the dashboard has a story, in which a fault changes what it shows', (t) => {
  const titles = panels.filter(({ type }) => type !== 'row').map(({ title }) => title);
  t.deepEqual(Object.keys(panelStories), titles);
  for (const [title, { healthy, faulty }] of Object.entries(panelStories))
    t.notDeepEqual(faulty, healthy, title);
});

test('the dashboard answers "Do all nodes work?" with yes or no', (t) => {
  const answers = [0, 1, 3].map((problems) => mapped('Do all nodes work?', problems)?.text);
  t.deepEqual(answers, ['yes', 'no', 'no']);
});

test('the dashboard shows only a synchronised clock and an open agent in green', (t) => {
  const colours = clockStates.map((state) => [
    state,
    mapped('State of each clock', `osaka: ${state}`)?.color,
  ]);
  t.deepEqual(Object.fromEntries(colours), {
    unsynchronised: 'red',
    acquiring: 'orange',
    synchronised: 'green',
    holdover: 'orange',
    outOfTolerance: 'red',
    disrupted: 'red',
    quarantined: 'red',
  });
  const ofAgents = ['tsa-1: open', 'tsa-1: STOPPED', 'tsa-1 does not answer'];
  t.deepEqual(
    ofAgents.map((text) => mapped('May each TSA issue?', text)?.color),
    ['green', 'red', 'red'],
  );
});

test('a tile that lists rows has room for every TSA, where Grafana would show only the first 25', (t) => {
  const lists = panels.filter(
    ({ title, options }) => options?.reduceOptions?.values && title !== 'Who leads?',
  );
  t.true(lists.length > 0);
  for (const { title, options } of lists) t.true((options?.reduceOptions?.limit ?? 25) >= MAX_DEVICES, title);
});

test('the dashboard can be imported: its own data source, no panel over another', (t) => {
  const taken = new Map<string, string>();
  t.is(new Set(panels.map(({ id }) => id)).size, panels.length);
  for (const { title, type, datasource, gridPos, targets = [] } of panels) {
    if (type !== 'row') t.is(datasource?.uid, '${datasource}', title);
    t.is(new Set(targets.map(({ refId }) => refId)).size, targets.length, title);
    const { x, y, w, h } = gridPos;
    t.true(x + w <= 24, title);
    for (let column = x; column < x + w; column++) {
      for (let line = y; line < y + h; line++) {
        t.is(taken.get(`${column},${line}`), undefined, `${title} lies over another panel`);
        taken.set(`${column},${line}`, title);
      }
    }
  }
});
