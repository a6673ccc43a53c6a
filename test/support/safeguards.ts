/**
 * Checks that the failure of a safeguard, such as a backup, is reported in `taactl doctor`, in `taactl status`, in the console and by an
 * alert rule, and that all four fall silent after the repair. The tables of failures are in test/slow/safeguards.
 */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { parse } from 'yaml';
import { surveyOf } from '#operations/cluster-client/survey.js';
import { assess, type StaffOverviewFacts } from '#console/routes/assessment.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { FindingBoard } from '#node/runtime/findings/board.js';
import { encodeFindings, joinFindings, type MonitorFindings } from '#node/runtime/findings/shown.js';
import { AlarmAges } from '#node/runtime/metrics/alarm-ages.js';
import { Metrics, type MetricsSnapshot } from '#node/runtime/metrics/index.js';
import type { Logger } from '#node/core/environment.js';
import type { StatusMessage } from '#rpc/backend.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { snapshot } from './rpc/metrics-snapshot.js';
import { twoNodes } from './taactl/two-nodes.js';
import { receivedStatus, receivedClock } from './operations/received.js';

/** What a node's monitors compute on demand, beside what they log. */
export interface Computed {
  /** By subject, as `NodeBackendAdapter.findings` collects them. */
  readonly warnings?: MonitorFindings;
  readonly notes?: MonitorFindings;
  readonly metrics?: Partial<MetricsSnapshot>;
}

/** A safeguard that works, with one ordinary way in which it stops working. Each step lets the time pass that the node may take. */
export interface Safeguard {
  readonly fail: () => unknown;
  readonly repair: () => unknown;
  readonly computed?: () => Computed | Promise<Computed>;
}

/** The node that the code under test reports to. */
export interface WatchingNode {
  readonly logger: Logger;
  /** The monotonic clock by which findings expire. Unit: ms. */
  readonly clock: { ms: number };
}

/** @param finding matches the line of the failure; usually its code, and the words that name the cause */
export async function checkSafeguard(
  t: ExecutionContext,
  finding: RegExp,
  setUp: (node: WatchingNode) => Safeguard | Promise<Safeguard>,
): Promise<void> {
  const clock = { ms: 0 };
  const board = new FindingBoard({ notify: () => undefined }, () => clock.ms);
  const logger = new AlarmAges(board, () => clock.ms);
  const safeguard = await setUp({ logger, clock });
  const observe = await observer(t);
  const look = async () => observe(board, logger.ages, (await safeguard.computed?.()) ?? {});

  const sound = await look();
  t.deepEqual([sound.doctorExit, sound.console], [0, ''], `a sound safeguard raises:\n${sound.doctor}`);
  await safeguard.fail();
  const broken = await look();
  t.is(broken.doctorExit, 1, `doctor finds no problem:\n${broken.doctor}`);
  for (const where of ['doctor', 'status', 'console'] as const) t.regex(broken[where], finding, where);
  t.true(
    broken.alerts.some((alert) => !sound.alerts.includes(alert)),
    'no alert rule fires',
  );
  await safeguard.repair();
  const repaired = await look();
  t.deepEqual([repaired.doctorExit, repaired.console, repaired.alerts], [0, '', sound.alerts]);
  t.notRegex(repaired.status, finding);
}

const OK = 'LINK_CHECK_OK';
const nothing = { count: 0, newest: [] };
const quietLog: StaffOverviewFacts = {
  limits: null,
  waitingOrders: 0,
  expiries: [],
  interruptions: [],
  doubts: { ...nothing, isLasting: false, known: 'all' },
  proposedDoubts: nothing,
  restatedWarnings: [],
};

/** Two nodes that are sound but for what the second one has found, and what people see of them. */
async function observer(t: ExecutionContext) {
  const { first, second, ask } = await twoNodes(t);
  const model = first.backend.admin.status();
  const modelClock = first.backend.admin.clock();
  const soundStatus = (node: string, peer: string): StatusMessage => ({
    ...model,
    node,
    supportsVersion: SUPPORTED_VERSION,
    role: node === 'n1' ? 'RAFT_ROLE_LEADER' : 'RAFT_ROLE_FOLLOWER',
    nodes: ['n1', 'n2'].flatMap((name) => model.nodes.map((member) => ({ ...member, node: name }))),
    links: [{ peer, connection: OK, largeMessages: OK, clockDatagrams: OK, problem: '', fault: '' }],
    backups: [{ kind: 'local', ageSeconds: '7200', failed: false }],
    diskFreeBytes: String(2 ** 36),
    diskSizeBytes: String(2 ** 37),
  });
  first.backend.admin.status = () => soundStatus('n1', 'n2');
  first.backend.admin.clock = second.backend.admin.clock = () => modelClock;

  return async (board: FindingBoard, alarmAges: AlarmAges['ages'], computed: Computed) => {
    const findings = joinFindings({ warnings: {}, notes: {}, ...computed }, board.shown, []);
    second.backend.admin.status = () => ({
      ...soundStatus('n2', 'n1'),
      ...encodeFindings(findings),
      alarms: Object.entries(alarmAges).map(([code, age]) => ({ code, ageSeconds: String(Math.floor(age)) })),
    });
    const seen = [first, second].map(({ backend: { admin } }, i) => ({
      node: `n${i + 1}`,
      status: receivedStatus(admin.status()),
      clock: receivedClock(admin.clock()),
    }));
    const doctor = await ask('doctor');
    const status = await ask('status');
    const { concerns } = assess(surveyOf(seen, []), [], quietLog);
    const quiet = { backups: [], oldestWaitingNoticeNs: 0n };
    const metrics = new Metrics().render({ ...snapshot, ...quiet, alarmAges, findings, ...computed.metrics });
    return {
      doctorExit: doctor.code,
      doctor: doctor.out,
      status: status.out,
      console: concerns
        .flatMap((each) => (each.kind === 'finding' ? each.details.map(({ says }) => says.en) : each.kind))
        .join('\n'),
      alerts: firingAlerts(await metrics),
    };
  };
}

const { groups } = parse(
  readFileSync(join(findPackageRoot(), 'deploy/prometheus/taa.rules.yml'), 'utf8'),
) as {
  readonly groups: readonly {
    readonly rules: readonly { readonly alert?: string; readonly expr: string }[];
  }[];
};

/** `metric{labels} > 2 * 86400`, perhaps inside `max by`. Rules of other forms never fire here; promtool tests them all. */
const PLAIN_RULE = /^(?:max by \([^)]*\) \()?(\w+)(?:\{([^}]*)\})?\)?(?: (>|<|==) ([\d *]+))?$/;

/** Each alert with the series that makes it fire, once its delay has passed. */
function firingAlerts(metrics: string): readonly string[] {
  return groups
    .flatMap(({ rules }) => rules)
    .flatMap(({ alert, expr }) => {
      const [, name, selector = '', operator, product = ''] = PLAIN_RULE.exec(expr) ?? [];
      if (alert === undefined || name === undefined) return [];
      const limit = product.split('*').reduce((all, factor) => all * Number(factor), 1);
      const sign = { '>': 1, '<': -1, '==': 0 }[operator ?? ''];
      return [...metrics.matchAll(new RegExp(`^(${name}(?:\\{.*\\})?) (\\S+)$`, 'gm'))]
        .filter(([, series = '']) => isSelected(series, selector))
        .filter(([, , value]) => sign === undefined || Math.sign(Number(value) - limit) === sign)
        .map(([, series]) => `${alert} ${series}`);
    });
}

const isSelected = (series: string, selector: string): boolean =>
  [...selector.matchAll(/(\w+)(=~|!~|!=|=)"([^"]*)"/g)].every(
    ([, label, operator = '', pattern]) =>
      new RegExp(`[{,]${label}="(?:${pattern})"`).test(series) !== operator.startsWith('!'),
  );
