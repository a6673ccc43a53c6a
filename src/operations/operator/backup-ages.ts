/** The ages of the nodes' backups, as people read them. */

import type { BackupStatus__Output } from '#platform/wire/gen/taa/v1/BackupStatus.js';
import type { StatusAnswer } from '../cluster-client/answers.js';

function formatAge(seconds: number): string {
  if (seconds < 2 * 3_600) return `${Math.floor(seconds / 60)} min`;
  return seconds < 2 * 86_400 ? `${Math.floor(seconds / 3_600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

/** Null if the node has never tried such a backup. */
function describeBackup({ ageSeconds, failed }: BackupStatus__Output): string | null {
  const age = Number(ageSeconds) < 0 ? null : formatAge(Number(ageSeconds));
  return failed ? `${age ?? 'none'} (the last run failed)` : age;
}

/** Such as "tokyo 5 h, osaka 3 days"; null if no node reports a backup of this kind. */
export function backupAges(answers: readonly StatusAnswer[], kind: string): string | null {
  const ages = answers.flatMap((answer) => {
    const backup = 'value' in answer ? answer.value.backups.find((each) => each.kind === kind) : undefined;
    const age = backup === undefined ? null : describeBackup(backup);
    return age === null ? [] : [`${answer.node} ${age}`];
  });
  return ages.length === 0 ? null : ages.join(', ');
}
