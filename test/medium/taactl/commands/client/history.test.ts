/** Tests `taactl client history`, against the log of a real state machine. */

import test, { type ExecutionContext } from 'ava';
import { taiFromDate } from '#base/time/leap-table.js';
import { DAY, MINUTE, NS_PER_MS, taiNs } from '#base/time/types.js';
import { NodeDoubtsBackend } from '#node/runtime/backends/doubts.js';
import { utc } from '#operations/operator/time-text.js';
import { block } from '../../../../sites/support/guides.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { taactl, taactlOnScreen } from '../../../../support/taactl/run.js';
import { twoNodes } from '../../../../support/taactl/two-nodes.js';
import { linesNotShown } from '../../../../support/terminal.js';

/** @returns the command line that lists every audit of the log's TSA */
async function historyOf(t: ExecutionContext, log: LongLog): Promise<readonly string[]> {
  const { auditor, backend } = await log.listen(t, directoryFor(t));
  const status = backend.admin.status();
  backend.admin.status = () => ({ ...status, clusterTimeTaiNs: String(log.cluster.now) });
  const core = { stateMachine: log.cluster.stateMachine, nodeCommands: { doubtRoot: () => undefined } };
  backend.doubts.known = () => new NodeDoubtsBackend(core, backend.log).known();
  return ['client', 'history', log.device, '--since', '2000-01', '--until', '2099-12', ...auditor];
}

const WRONG = 700n * NS_PER_MS;

/** The count, the worst offset and the result of each folded row. */
async function foldedRows(args: readonly string[]): Promise<readonly string[]> {
  const { out } = await taactlOnScreen(args, 100);
  const rows = out.matchAll(/^[\d-]+ [\d:]+ {2}[\d-]+ [\d:]+ +(.*)$/gm);
  return [...rows].map(([, cells = '']) => cells.replaceAll(/ +/g, ' '));
}

test.serial(
  'a terminal shows equal audits as one row, and -o wide and a pipe show every audit',
  async (t) => {
    const log = new LongLog();
    log.audits(2, 3n * NS_PER_MS);
    log.audits(1, -9n * NS_PER_MS);
    log.audits(2, WRONG);
    log.audits(1, NS_PER_MS);
    const history = await historyOf(t, log);
    t.deepEqual(await foldedRows(history), ['3 -9.000 passed', '2 +700.000 failed', '1 +1.000 passed']);
    const [, , ...sample] = block('token-audits.md', 'WORST', 'text').split('\n');
    t.deepEqual(linesNotShown(sample.join('\n'), (await taactlOnScreen(history, 100)).out), []);
    const wide = await taactlOnScreen([...history, '-o', 'wide'], 1_000);
    t.is(wide.out.match(/ (passed|failed) +[-+]/g)?.length, 6);
    t.is(wide.out, (await taactl(history)).out);
    const csv = [...history, '--csv'];
    t.is((await taactlOnScreen(csv, 1_000)).out, (await taactl(csv)).out);
  },
);

test.serial('a pause is a row of its own, so that "passed" hides no outage', async (t) => {
  const log = new LongLog();
  log.audits(2);
  // The lease of three minutes bridges one missed audit, but not two.
  log.wait(MINUTE);
  log.audits(1);
  log.wait(2n * MINUTE);
  log.audits(2);
  t.deepEqual(await foldedRows(await historyOf(t, log)), [
    '3 0.000 passed',
    '0 - no audit for 3 min',
    '2 0.000 passed',
  ]);
});

test.serial(
  'a last silence ends with the period or at the cluster’s time, and only a terminal shows it',
  async (t) => {
    const log = new LongLog();
    log.audits(2);
    const last = log.cluster.now;
    log.wait(2n * DAY + 30n * MINUTE);
    const history = await historyOf(t, log);
    const during = (since: bigint, until: bigint) =>
      history.map((word) => ({ '2000-01': utc(taiNs(since)), '2099-12': utc(taiNs(until)) })[word] ?? word);
    t.deepEqual(await foldedRows(history), ['2 0.000 passed', '0 - no audit for 48 h']);
    t.deepEqual(await foldedRows(during(last - DAY, last + DAY + 30n * MINUTE)), [
      '2 0.000 passed',
      '0 - no audit for 24 h',
    ]);
    t.notRegex((await taactlOnScreen(history, 100)).out, /\(JST\)/);
    for (const more of [[], ['--csv'], ['--json']])
      t.notRegex((await taactl([...history, ...more])).out, /no audit/);
  },
);

test.serial('a pause that began before the period is a row from the beginning of the period', async (t) => {
  const log = new LongLog();
  log.audits(1);
  log.wait(2n * DAY);
  const since = utc(taiNs(log.cluster.now - DAY));
  log.audits(1);
  const history = (await historyOf(t, log)).map((word) => (word === '2000-01' ? since : word));
  t.deepEqual(await foldedRows(history), ['0 - no audit for 24 h', '1 0.000 passed']);
});

test.serial('a folded row of audits ends at a doubt', async (t) => {
  const log = new LongLog();
  log.audits(2);
  const since = taiNs(log.cluster.now);
  log.audits(2);
  log.order({ command: 'addDoubt', node: 'n1', since, until: taiNs(log.cluster.now), reason: 'found' });
  log.audits(1);
  t.regex(
    (await foldedRows(await historyOf(t, log))).join(),
    /^2 0.000 passed,2 0.000 in doubt: doubt \d+,1 0.000 passed$/,
  );
});

test.serial(
  '--failed folds no failures across the passed audits that it leaves out, and takes them for no pause',
  async (t) => {
    const log = new LongLog();
    log.audits(2, WRONG);
    log.audits(5);
    log.audits(1, WRONG);
    const failed = [...(await historyOf(t, log)), '--failed'];
    t.deepEqual(await foldedRows(failed), ['2 +700.000 failed', '1 +700.000 failed']);
  },
);

test.serial('the history of a released TSA speaks of its stop in the past tense', async (t) => {
  const log = new LongLog();
  log.order({ command: 'stopClient', device: log.device, reason: 'maintenance' });
  log.audits(1);
  log.order({ command: 'releaseClient', device: log.device, reason: 'repaired' });
  log.audits(1);
  const history = await historyOf(t, log);
  t.deepEqual(await foldedRows(history), ['1 0.000 inconclusive: CLIENT_STOPPED', '1 0.000 passed']);
  const { out } = await taactl(history);
  t.regex(out, /: 2 audits, 1 passed, 1 inconclusive\n/);
  t.regex(out, /^CLIENT_STOPPED: A stop order stood against this device at that time\.$/m);
});

test.serial('a narrow terminal leaves out the year of an audit only if the period tells it', async (t) => {
  const log = new LongLog();
  log.order({ command: 'stopClient', device: log.device, reason: 'maintenance' });
  log.audits(1);
  const history = await historyOf(t, log);
  const month = utc(taiNs(log.cluster.now)).slice(0, 7);
  const ofMonth = history.map((word) => (['2000-01', '2099-12'].includes(word) ? month : word));
  t.regex((await taactlOnScreen(ofMonth)).out, /^\d\d-\d\d [\d:]{8} .* inconclusive: CLIENT_STOPPED$/m);
  t.regex((await taactlOnScreen(history)).out, /^\d{4}-\d\d-\d\d [\d:]{8} /m);
});

test.serial('client history reaches to the end of a log that is ahead of this computer', async (t) => {
  const { first, ask } = await twoNodes(t);
  const clusterTimeTaiNs = String(taiFromDate(Date.parse('2199-01-05T00:00Z')));
  const status = { ...first.backend.admin.status(), clusterTimeTaiNs };
  first.backend.admin.status = () => status;
  const history = async (...period: readonly string[]): Promise<string> =>
    (await ask('client', 'history', 'd-1', '--since', '2026-01', ...period)).out;
  t.regex(await history(), /^from 2026-01-01 00:00:00 to 2199-01-05 00:00:01 UTC$/m);
  t.regex(await history('--until', '2026-01'), /to 2026-02-01 00:00:00 UTC$/m);
});
