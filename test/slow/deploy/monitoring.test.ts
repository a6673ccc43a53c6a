/**
 * Tests with promtool that the Prometheus alerts fire in their scenarios, and that the metrics' names are valid.
 * test/quick/deploy/monitoring.test.ts has the tests that need no promtool.
 */

import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { Metrics } from '#node/runtime/metrics/index.js';
import { snapshot } from '../../support/rpc/metrics-snapshot.js';

const root = findPackageRoot();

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
