/**
 * Tests that the Prometheus rules and the Grafana dashboard query only metrics that are exported, and that every alert has test scenarios.
 * test/slow/deploy/monitoring.test.ts runs those scenarios with promtool.
 */

import test, { type ExecutionContext } from 'ava';
import { agentMetrics } from '#agent/outputs/metrics.js';
import { Metrics } from '#node/runtime/metrics/index.js';
import { publicationMetrics } from '#operations/procedures/coverage-publication.js';
import {
  AGENT_RULES,
  AGENT_STORIES,
  NODE_RULES,
  NODE_STORIES,
  readAlerts,
  readRules,
  readStories,
} from '../../support/alert-rules.js';
import { DASHBOARD, panels } from '../../support/dashboard/panels.js';
import { snapshot } from '../../support/rpc/metrics-snapshot.js';

const nodes = {
  rules: NODE_RULES,
  alerts: readAlerts(NODE_RULES),
  file: NODE_STORIES,
  stories: readStories(NODE_STORIES),
};
const agent = {
  rules: AGENT_RULES,
  alerts: readAlerts(AGENT_RULES),
  file: AGENT_STORIES,
  stories: readStories(AGENT_STORIES),
};

/** Metrics that an expression names, each with the labels that it asks for. */
const named = (expr: string): readonly (readonly [name: string, labels: readonly string[]])[] =>
  [...expr.matchAll(/(?<![\w:])((?:taa|process|nodejs)_\w+)(?:\{([^}]*)\})?/g)].map(
    ([, name = '', selector = '']) => [
      name,
      [...selector.matchAll(/(\w+)\s*(?:=~|!~|!=|=)/g)].map(([, label = '']) => label),
    ],
  );

async function checkNames(t: ExecutionContext, file: string, exprs: readonly string[]): Promise<void> {
  const metrics = new Metrics();
  const text = (await metrics.render(snapshot)) + publicationMetrics([], 0);
  const served = new Set([...text.matchAll(/^# TYPE (\S+)/gm)].map(([, name]) => name));
  const labelsOf = new Map(metrics.list().map(({ name, labels }) => [name, labels]));
  const ofAgents = file === DASHBOARD ? Object.entries(agentMetrics) : [];
  for (const [name, [, , labels = []]] of ofAgents) {
    served.add(name);
    labelsOf.set(name, labels);
  }
  const names = exprs.flatMap(named);
  t.true(names.length >= exprs.length / 2);
  for (const [name, labels] of names) {
    const family = name.replace(/_(bucket|sum|count)$/, '');
    t.true(
      served.has(name) || served.has(family),
      `${file} asks for ${name}, which no node or agent exports. Correct the name, or declare the metric in src/node/runtime/metrics`,
    );
    const known = ['job', 'instance', 'le', ...(labelsOf.get(name) ?? labelsOf.get(family) ?? [])];
    for (const label of labels)
      t.true(known.includes(label), `${file} asks for the label ${label}, which ${name} does not declare`);
  }
}

test('every rule asks only for metrics and labels that nodes export', (t) =>
  checkNames(
    t,
    NODE_RULES,
    readRules(NODE_RULES).map(({ expr }) => expr),
  ));

test('every panel asks only for metrics and labels that nodes or agents export', (t) =>
  checkNames(
    t,
    DASHBOARD,
    panels.flatMap(({ targets = [] }) => targets.map(({ expr }) => expr)),
  ));

for (const { rules, alerts, file, stories } of [nodes, agent]) {
  test(`every alert of ${rules} says what to do, and how urgent it is`, (t) => {
    t.true(alerts.length > 10);
    for (const { alert, labels, annotations } of alerts) {
      t.regex(labels?.severity ?? '', /^(warning|critical)$/, `Give ${alert} the label severity`);
      t.regex(annotations?.summary ?? '', /^.{20,}\.$/, `Give ${alert} a summary in whole sentences`);
    }
  });

  test(`every alert of ${rules} is seen to fire in a story`, (t) => {
    const expectations = stories.flatMap((story) => story.alert_rule_test ?? []);
    for (const { alert } of alerts)
      t.true(
        expectations.some(({ alertname, exp_alerts }) => alertname === alert && exp_alerts.length > 0),
        `Add a story to ${file} in which ${alert} fires`,
      );
    // promtool lets a misspelt alert pass for a silent one.
    for (const { alertname } of expectations)
      t.true(
        alerts.some(({ alert }) => alert === alertname),
        `${file} names ${alertname}, which is not in ${rules}`,
      );
  });

  // Ten beginnings in three hours reveal a fault that pauses once in 15 minutes, but not one that pauses once in an hour.
  test(`no missed scrape restarts a delay in ${rules} that is too long for the alert about recurring faults`, (t) => {
    for (const { alert, expr, for: delay = '0m' } of alerts) {
      const isShort = /^\d+m$/.test(delay) && parseInt(delay, 10) <= 15;
      t.true(
        isShort || expr.startsWith('max by (job') || expr.includes('_over_time('),
        `${alert} waits for ${delay}. Let it ask all nodes with max by (job), or one node with last_over_time`,
      );
    }
  });
}

test('every alert of the nodes is seen to be silent while all is well', (t) => {
  const healthy = nodes.stories[0]?.alert_rule_test ?? [];
  for (const { alert } of nodes.alerts)
    t.true(
      healthy.some(({ alertname, exp_alerts }) => alertname === alert && exp_alerts.length === 0),
      `Add "- { alertname: ${alert}, eval_time: 2h, exp_alerts: [] }" to the first story of ${NODE_STORIES}, with a healthy series of its metric`,
    );
});
