/** The rules for Prometheus and the dashboard for Grafana ask for what a node exports, and alerts lead to the guide. */

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parse } from 'yaml';
import { findPackageRoot } from '#platform/files/package-root.js';
import { Metrics } from '#node/runtime/metrics/index.js';
import { publicationMetrics } from '#operations/procedures/coverage-publication.js';
import { snapshot } from '../../support/rpc/metrics-snapshot.js';

const root = findPackageRoot();
const read = (...path: readonly string[]): string => readFileSync(join(root, ...path), 'utf8');

interface Rule {
  readonly record?: string;
  readonly alert?: string;
  readonly expr: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
}
interface Story {
  readonly alert_rule_test?: readonly {
    readonly alertname: string;
    readonly exp_alerts: readonly unknown[];
  }[];
}
interface Panel {
  readonly id: number;
  readonly title: string;
  readonly type: string;
  readonly datasource?: { readonly uid: string };
  readonly gridPos: { readonly x: number; readonly y: number; readonly w: number; readonly h: number };
  readonly targets?: readonly { readonly expr: string; readonly refId: string }[];
}

const { groups } = parse(read('deploy/prometheus/taa.rules.yml')) as {
  readonly groups: readonly { readonly rules: readonly Rule[] }[];
};
const rules = groups.flatMap((group) => group.rules);
const alerts = rules.filter(({ alert }) => alert !== undefined);
const { tests: stories } = parse(read('deploy/prometheus/taa.test.yml')) as {
  readonly tests: readonly Story[];
};
const { panels } = JSON.parse(read('deploy/grafana/taa.json')) as { readonly panels: readonly Panel[] };

/** Metrics that an expression names, each with the labels that it asks for. */
const named = (expr: string): readonly (readonly [name: string, labels: readonly string[]])[] =>
  [...expr.matchAll(/(?<![\w:])((?:taa|process|nodejs)_\w+)(?:\{([^}]*)\})?/g)].map(
    ([, name = '', selector = '']) => [
      name,
      [...selector.matchAll(/(\w+)\s*(?:=~|!~|!=|=)/g)].map(([, label = '']) => label),
    ],
  );

async function checkNames(t: ExecutionContext, exprs: readonly string[]): Promise<void> {
  const metrics = new Metrics();
  const text = (await metrics.render(snapshot)) + publicationMetrics([], 0);
  const served = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name));
  const labelsOf = new Map(metrics.list().map(({ name, labels }) => [name, labels]));
  const names = exprs.flatMap(named);
  t.true(names.length >= exprs.length / 2);
  for (const [name, labels] of names) {
    const family = name.replace(/_(bucket|sum|count)$/, '');
    t.true(served.has(name) || served.has(family), `${name} is not exported`);
    const known = ['job', 'instance', 'le', ...(labelsOf.get(name) ?? labelsOf.get(family) ?? [])];
    t.deepEqual(
      labels.filter((label) => !known.includes(label)),
      [],
      `${name} has no such labels`,
    );
  }
}

test('every rule asks only for metrics and labels that nodes export', (t) =>
  checkNames(
    t,
    rules.map(({ expr }) => expr),
  ));

test('every panel asks only for metrics and labels that nodes export', (t) =>
  checkNames(
    t,
    panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr)),
  ));

test('every alert says what to do, and how urgent it is', (t) => {
  t.true(alerts.length > 10);
  for (const { alert, labels, annotations } of alerts) {
    t.regex(labels?.['severity'] ?? '', /^(warning|critical)$/, alert);
    t.regex(annotations?.['summary'] ?? '', /^.{20,}\.$/, alert);
  }
});

test('every alert is seen to fire, and to be silent while all is well', (t) => {
  const [healthy, ...others] = stories.map((story) => story.alert_rule_test ?? []);
  const firing = others.flat().filter((expected) => expected.exp_alerts.length > 0);
  const names = alerts.map(({ alert }) => alert).sort();
  t.deepEqual((healthy ?? []).map(({ alertname }) => alertname).sort(), names);
  t.true((healthy ?? []).every((expected) => expected.exp_alerts.length === 0));
  t.deepEqual([...new Set(firing.map(({ alertname }) => alertname))].sort(), names);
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

const promtool = (args: readonly string[], input = '') => {
  const { status, stdout, stderr } = spawnSync('promtool', args, { encoding: 'utf8', input });
  return { status, output: stdout + stderr };
};
const available = promtool(['--version']).status === 0;
const promtoolTest = available ? test : test.skip;
const reason = available ? '' : ' (promtool is absent: it comes with Prometheus)';

promtoolTest(`the alerts fire in their stories, as promtool sees them${reason}`, (t) => {
  const { status, output } = promtool(['test', 'rules', join(root, 'deploy/prometheus/taa.test.yml')]);
  t.is(status, 0, output);
});

promtoolTest(`promtool finds nothing wrong with names and texts of the metrics${reason}`, async (t) => {
  const text = await new Metrics().render(snapshot);
  const ours = text.split('\n').filter((line) => /^(# (HELP|TYPE) )?taa_/.test(line));
  const { output } = promtool(['check', 'metrics'], `${ours.join('\n')}\n`);
  // Names stay as they were published, also these two, which count days.
  const complaints = output.split('\n').filter((line) => !/^$|^taa_\w+_left_days /.test(line));
  t.deepEqual(complaints, []);
  for (const [, name] of text.matchAll(/^# TYPE (taa_\w+)_days /gm))
    t.true(text.includes(`# TYPE ${name}_seconds `), `${name} is not there in the base unit`);
});
