/** The output of `taactl doctor` for people: the verdict, a line for each area, and below them every cause with its remedy. */

import type { Language } from '#base/language.js';
import { bestView } from '#operations/cluster-client/answers.js';
import { backupAges } from '#operations/operator/backup-ages.js';
import { areas, type Area } from '#reporting/diagnosis/declaration.js';
import { stateOf } from '#operations/operator/doctor/finding.js';
import { valuesOf } from '#operations/operator/doctor/findings.js';
import type { Situation, Summary } from '#operations/operator/doctor/summary.js';
import { verdictLine } from '#reporting/diagnosis/verdicts.js';
import { tsaSummary } from '#operations/operator/doctor/tsas.js';
import { renderTable } from '../../../shared/output/table.js';
import { messageText, type TextStyle } from './lines.js';
import { messages } from './messages.js';
import { stateMachine } from '../node/list.js';

/** What each area covers, with the figures that the nodes have reported. */
function subjectsOf({ statuses, devices }: Situation, language: Language): Readonly<Record<Area, string>> {
  const { covers, comma } = messages[language];
  const best = bestView(statuses);
  const free = valuesOf(statuses)
    .filter(({ diskSizeBytes }) => diskSizeBytes !== 0n)
    .map(({ node, diskFreeBytes }) => `${node} ${(Number(diskFreeBytes) / 2 ** 30).toFixed(1)} GiB`);
  const ages = (kind: string): string => backupAges(statuses, kind, language) ?? covers.noBackup;
  return {
    ...covers,
    tsas: tsaSummary(devices, language),
    disks: free.length === 0 ? '' : covers.disks(free.join(comma)),
    backups: covers.backups(ages('local'), ages('offsite')),
    versions: best === undefined ? '' : covers.versions(stateMachine(best, language)),
  };
}

export function doctorText(situation: Situation, summary: Summary, style: TextStyle): string {
  const { language } = style;
  const { areaNames, states, seeBelow, columns } = messages[language];
  const subjects = subjectsOf(situation, language);
  const stateIn = (area: Area): string => {
    const state = stateOf(summary.findings.filter((each) => each.area === area));
    // A TSA that cannot issue is no fault of the TAA, but "ok" would keep the reader from reading on.
    const hasTroubles = area === 'tsas' && summary.troubles.length > 0;
    return state === 'ok' && hasTroubles ? seeBelow : states[state];
  };
  const table = renderTable<Area>(
    [
      { title: columns.area, value: (area) => areaNames[area] },
      { title: columns.state, value: stateIn },
      { title: columns.covers, value: (area) => subjects[area] },
    ],
    areas,
  );
  return `${verdictLine(summary, language)}\n\n${table}${messageText(summary, 'doctor', style)}`;
}
