/** Helpers for checks that read the nodes' daily reports. */

import { readNodeReport, type NodeReport } from '#state-machine/members/node-report.js';
import { firstVersionWith, hasFeature } from '#evidence/features.js';
import type { MemberFacts } from '../cluster-facts.js';
import {
  amber,
  perNodeCheck,
  red,
  sinceVersion6,
  type Check,
  type CriterionFinding,
  type CheckContext,
} from '../finding.js';
import type { PastRecord } from '../past-records.js';
import { REPORT_NOW } from '../remedies.js';
import { DAY_S } from '#base/time/types.js';

/** Two days, so that one missed daily report is tolerated. */
export const MAX_REPORT_AGE = 2 * DAY_S;

export interface MemberReport {
  readonly member: MemberFacts;
  readonly record: PastRecord;
  readonly report: NodeReport;
}

/** The newest daily report of each member that has one, whatever its age. */
export const newestReports = ({ facts, past }: CheckContext): readonly MemberReport[] =>
  facts.members.flatMap((member) =>
    past
      .records({ type: 'nodeReport', node: member.id }, 1)
      .map((record) => ({ member, record, report: readNodeReport(record.reader) })),
  );

/** Runs a check on each node's newest daily report. A missing or outdated report gives a red finding. */
export const dailyReportCheck = (
  check: (
    report: NodeReport,
    context: CheckContext,
    node: string,
  ) => CriterionFinding | readonly CriterionFinding[],
): Check =>
  sinceVersion6(
    perNodeCheck((context, { id }) => {
      const record = context.past.newest({ type: 'nodeReport', node: id });
      if (record === undefined || context.now - record.time > MAX_REPORT_AGE) {
        const more = { records: [record], remedy: [REPORT_NOW] };
        return [red('no daily report in the last two days', '直近 2 日間の日次報告がありません', more)];
      }
      return [check(readNodeReport(record.reader), context, id)].flat().map((found) => ({
        ...found,
        basis: found.basis ?? 'observed',
        records: [record.leaf, ...found.records],
      }));
    }),
  );

/**
 * An amber finding for a fact that state machine version 6 does not record.
 * @param remedy the command that records the fact once the version is raised
 */
export function withoutSafeguards(
  { facts }: CheckContext,
  en: string,
  ja: string,
  remedy = REPORT_NOW,
): CriterionFinding {
  return hasFeature(facts.version, 'safeguards')
    ? amber(`${en} is not on record yet`, `${ja}はまだ記録されていません`, { remedy: [remedy] })
    : amber(
        `${en} is not recorded before version ${firstVersionWith.safeguards} of the state machine`,
        `${ja}は、状態機械のバージョン ${firstVersionWith.safeguards} から記録されます`,
        {
          remedy: [`taactl node raise-version ${firstVersionWith.safeguards}`],
        },
      );
}
