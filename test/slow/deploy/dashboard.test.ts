/** Tests the queries of each panel of the Grafana dashboard with promtool. test/quick/deploy/dashboard.test.ts has the dashboard's other tests. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { panels, type Panel, type Target } from '../../support/dashboard/panels.js';
import { healthySeries, panelStories, type Series, type Shown } from '../../support/dashboard/stories.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';

const promtoolTest = spawnSync('promtool', ['--version']).status === 0 ? test : needs('promtool', test.skip);

/** The query of a target, with each line's legend as its only label. */
function withLegend({ options }: Panel, { expr, legendFormat }: Target): string {
  const query = expr.replaceAll('$job', 'taa');
  if (legendFormat === undefined) {
    const [listed] = /\w+/.exec(options?.reduceOptions?.fields ?? '') ?? [];
    return `count by (legend) (label_join(${query}, "legend", "", "${listed}"))`;
  }
  // The parts at odd places are the names of labels.
  const legend = legendFormat
    .split(/\{\{|\}\}/)
    .reduce(
      (inner, part, place) =>
        place % 2 === 0
          ? `label_replace(${inner}, "legend", "\${1}${part}", "legend", "(.*)")`
          : `label_join(${inner}, "legend", "", "legend", "${part}")`,
      query,
    );
  return `round(sum by (legend) (${legend}), 0.0001)`;
}

function assertShows(t: ExecutionContext, panel: Panel, series: Series, shown: Shown): void {
  const expectation = {
    expr: (panel.targets ?? []).map((target) => withLegend(panel, target)).join(' or '),
    eval_time: '60m',
    exp_samples: Object.entries(shown).map(([legend, value]) => ({ labels: `{legend="${legend}"}`, value })),
  };
  const story = {
    interval: '1m',
    input_series: Object.entries(series)
      .filter(([, values]) => values !== null)
      .map(([name, values]) => ({ series: name, values })),
    promql_expr_test: [expectation],
  };
  const file = join(directoryFor(t), 'panel.test.yml');
  writeFileSync(file, JSON.stringify({ tests: [story] }));
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', file], { encoding: 'utf8' });
  t.is(status, 0, stdout + stderr);
}

for (const panel of panels) {
  const story = panelStories[panel.title];
  if (story === undefined) continue;
  promtoolTest(`the panel "${panel.title}" shows a healthy cluster, and its fault`, (t) => {
    assertShows(t, panel, healthySeries, story.healthy);
    assertShows(t, panel, { ...healthySeries, ...story.fault }, story.faulty);
  });
}
