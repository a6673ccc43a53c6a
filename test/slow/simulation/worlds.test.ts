import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import test from 'ava';
import { runs } from '../../support/runs.js';

/** `npm run simulate -- --seeds N` runs more. */
const SEEDS = runs(200);
/** A few worlds may fall further below the average than many. */
const MIN_EVENTFUL_PERCENT = SEEDS < 100 ? 80 : 95;

test(`${SEEDS} worlds without a violation, nearly all of them eventful`, (t) => {
  t.timeout(20 * 60_000);
  const main = join(import.meta.dirname, '../../support/simulation/main.js');
  const run = spawnSync(process.execPath, [main, '--seeds', String(SEEDS), '--jobs', '1'], {
    encoding: 'utf8',
  });
  t.log(run.stdout);
  const [, seeds, violations] = /^seeds (\d+), violations (\d+), /m.exec(run.stdout) ?? [];
  t.is(violations, '0', run.stdout + run.stderr);
  t.is(Number(seeds), SEEDS, run.stdout);
  const eventful = Number(/all three (\d+\.\d) %/.exec(run.stdout)?.[1]);
  t.true(eventful >= MIN_EVENTFUL_PERCENT, run.stdout);
  t.is(run.status, 0);
});
