/** Compliance checks on drills. Only runs of `taactl drill` count, and the newest outcome decides, even if its register entry was edited later. */

import { hexOf } from '#base/bytes.js';
import { DRILL_DAYS, drillDaysOf, PASSED, type DrillKind } from '#state-machine/register/drills.js';
import { entryKinds } from '#state-machine/register/kinds.js';
import { dueSoonDays } from '#state-machine/register/entry-status.js';
import { dayOf, lastStepOf, type EntryHistory, type Step } from '../entry-history.js';
import {
  amber,
  dateOf,
  dayText,
  green,
  red,
  remark,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import { evidenceOf } from './entry-evidence.js';
import { servedDevices } from '../cluster-facts.js';

const commands: Readonly<Record<DrillKind, string>> = {
  'drill-restore': 'taactl drill restore --from BACKUP_DIR',
  'drill-stop': 'taactl drill stop DEVICE',
  'drill-site-loss': 'taactl drill site-loss SITE',
  'drill-leap-second': 'taactl drill leap-second',
};

/** Fills in the device id if there is only one device, so that the command matches that device's own finding. */
function drillCommand({ facts }: CheckContext, kind: DrillKind): string {
  const [only, another] = servedDevices(facts);
  return only === undefined || another !== undefined
    ? commands[kind]
    : commands[kind].replace('DEVICE', only.id);
}

export interface Attempt {
  readonly entry: number;
  readonly step: Step;
  /** `begun`: the command is still running, or was killed. */
  readonly outcome: 'begun' | 'failed' | 'passed';
}

/**
 * Finds the drill attempts in an entry's history. Only `taactl drill` sets `since` in the steps of a drill. Its earlier releases did not;
 * they are recognised by an entry opened without a document list and closed with a fixed reason.
 */
export function attemptsIn(history: EntryHistory): readonly Attempt[] {
  const { number: entry, steps } = history;
  const wasOpenedByDrill = steps[0].fields.documents === undefined;
  // Anybody can type this reason, so it counts only if every step of the entry looks like that of an earlier release.
  const wasClosedByDrill =
    wasOpenedByDrill &&
    steps.every(({ fields }) => fields.since == null) &&
    lastStepOf(history).closing?.reason === PASSED;
  const seen = new Set<string>();
  return steps.flatMap((step, place): readonly Attempt[] => {
    const before = seen.size;
    for (const hash of step.fields.documents ?? []) seen.add(hexOf(hash));
    const isMarked = step.fields.since != null;
    if (place === 0 || seen.size === before) return isMarked ? [{ entry, step, outcome: 'begun' }] : [];
    if (step.stage === 'held')
      return isMarked || wasClosedByDrill ? [{ entry, step, outcome: 'passed' }] : [];
    return isMarked || wasOpenedByDrill ? [{ entry, step, outcome: 'failed' }] : [];
  });
}

/** The attempts, oldest first. A pass whose entry was withdrawn is left out; a failure always stays. */
const attemptsOf = ({ histories }: CheckContext, kind: DrillKind): readonly Attempt[] =>
  [...histories.values()]
    .filter((history) => history.kind === kind)
    .flatMap((history) => {
      const isWithdrawn = (lastStepOf(history).closing?.outcome ?? 'done') !== 'done';
      return attemptsIn(history).filter(({ outcome }) => outcome !== 'passed' || !isWithdrawn);
    })
    .sort((a, b) => a.step.leaf - b.step.leaf);

export function drillFinding(context: CheckContext, kind: DrillKind): CriterionFinding {
  const attempts = attemptsOf(context, kind);
  const ended = attempts.findLast(({ outcome }) => outcome !== 'begun');
  const newest = ended?.outcome === 'failed' ? ended : attempts.at(-1);
  if (newest === undefined) return neverRun(context, kind);
  const { entry, step, outcome } = newest;
  const date = dateOf(step.time);
  const isOpen = context.facts.entries.some(
    (one) => one.number === entry && one.closed === null && one.stage === 'planned',
  );
  const again = `${drillCommand(context, kind)}${isOpen ? ` --entry ${entry}` : ''}`;
  const more = { entries: [entry], records: [step], remedy: [again] };
  if (outcome === 'failed') return red(`failed on ${date}`, `${date} の訓練は不合格でした`, more);
  if (outcome === 'begun')
    return amber(
      `begun on ${date}, and without an outcome`,
      `${date} に開始した訓練の結果が記録されていません`,
      more,
    );
  const today = dayOf(context.now);
  const last = dayOf(step.time) + (drillDaysOf(kind, context.facts.policy.drillDays) ?? DRILL_DAYS.most);
  const failures = attempts.filter(
    (one) => one.outcome === 'failed' && dayOf(one.step.time) + DRILL_DAYS.most >= today,
  ).length;
  const [en, ja] =
    failures === 0
      ? [`passed on ${date}`, `${date} に合格`]
      : [
          `passed on ${date} (failures within a year: ${failures})`,
          `${date} に合格（1 年以内の不合格 ${failures} 回）`,
        ];
  const end = dayText(last);
  if (!isNeeded(context, kind)) return green(en, ja, more);
  if (last < today) return red(`${en}, expired on ${end}`, `${ja}、${end} に期限が切れました`, more);
  return last <= today + dueSoonDays(kind)
    ? amber(`${en}, expires on ${end}`, `${ja}、${end} に期限が切れます`, more)
    : green(`${en}, valid until ${end}`, `${ja}、${end} まで有効です`, more);
}

const isNeeded = ({ facts }: CheckContext, kind: DrillKind): boolean =>
  entryKinds[kind].needed || drillDaysOf(kind, facts.policy.drillDays) !== undefined;

function neverRun(context: CheckContext, kind: DrillKind): CriterionFinding {
  const command = drillCommand(context, kind);
  const entries = context.facts.entries.filter(
    (entry) => entry.kind === kind && (entry.outcome ?? 'done') === 'done',
  );
  const declared = entries.findLast(({ stage }) => stage === 'held');
  if (declared !== undefined)
    return amber('declared, not run', '申告のみで、実施の記録がありません', {
      ...evidenceOf(context, declared),
      remedy: [command],
    });
  const planned = entries.findLast(({ closed }) => closed === null);
  if (planned === undefined)
    return isNeeded(context, kind)
      ? red('not in the register', '台帳に未登録です', { remedy: [command] })
      : remark('the policy asks for none', '実施は任意の設定です', {});
  const more = { ...evidenceOf(context, planned), remedy: [`${command} --entry ${planned.number}`] };
  return planned.due !== null && planned.due >= dayOf(context.now)
    ? amber(`planned for ${dayText(planned.due)}`, `${dayText(planned.due)} に実施予定です`, more)
    : red('planned, not run', '計画のみで、未実施です', more);
}
