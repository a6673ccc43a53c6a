/** Reports in a node's log output and metrics which things expire soon, such as certificates, and which caps are nearly reached. */

import { expiryKinds, urgencies, urgencyOf, type Expiry } from '#state-machine/expiry/expiry.js';
import { warningLine, warningsOf } from '#state-machine/expiry/texts.js';
import type { Logger } from '../../core/environment.js';
import type { PulledMetrics, Sample } from '#platform/program/pulled-metric.js';
import { DailyJob } from '../reporting/daily-job.js';
import type { ContainedFaults } from '../../core/health/contained-faults.js';

export const startExpiryLog = (
  list: () => readonly Expiry[],
  logger: Logger,
  faults: ContainedFaults,
): DailyJob =>
  new DailyJob(() => {
    const job = { name: 'the daily list of what expires', consequence: 'The node tries again' };
    const warnings = faults.attempt(job, () => warningsOf(list(), Date.now() / 1000));
    for (const warning of warnings ?? []) {
      const severity = warning.urgency === 'soon' ? 'warning' : 'alarm';
      logger.notify({ severity, code: 'EXPIRY_DUE', message: warningLine(warning) });
    }
    return Promise.resolve(warnings !== null);
  });

export const expiryMetrics: PulledMetrics<{ readonly expiries: readonly Expiry[] }> = {
  taa_compliance_expiry_entries: [
    'Entries of taactl expiry by kind and urgency: ok, soon (60 days, or 80 % of a cap), urgent (30 days, or 95 %) and over.',
    ({ expiries }) =>
      expiryKinds.flatMap((kind) => {
        const now = Date.now() / 1000;
        const found = expiries.filter((entry) => entry.kind === kind).map((entry) => urgencyOf(entry, now));
        return urgencies.map((urgency): Sample => [
          { kind, urgency },
          found.filter((each) => each === urgency).length,
        ]);
      }),
    ['kind', 'urgency'],
  ],
};
