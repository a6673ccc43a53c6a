/** The output of `taactl doctor` for people: the verdict, a line for each area, and below them every cause with its remedy. */

import { bestView } from '#operations/cluster-client/answers.js';
import { backupAges } from '#operations/operator/backup-ages.js';
import { areas, type Area } from '#reporting/diagnosis/declaration.js';
import { stateOf } from '#operations/operator/doctor/finding.js';
import { valuesOf } from '#operations/operator/doctor/findings.js';
import type { Situation, Summary } from '#operations/operator/doctor/summary.js';
import { verdictLine } from '#reporting/diagnosis/verdicts.js';
import { tsaSummary } from '#operations/operator/doctor/tsas.js';
import { renderTable } from '../../../shared/output/table.js';
import { messageText } from './lines.js';
import { stateMachine } from '../node/list.js';

const stateTexts = { ok: 'ok', problem: 'PROBLEM', notChecked: 'not checked' } as const;

/** What each area covers, with the figures that the nodes have reported. */
function subjectsOf({ statuses, devices }: Situation): Readonly<Record<Area, string>> {
  const best = bestView(statuses);
  const free = valuesOf(statuses)
    .filter(({ diskSizeBytes }) => diskSizeBytes !== '0')
    .map(({ node, diskFreeBytes }) => `${node} ${(Number(diskFreeBytes) / 2 ** 30).toFixed(1)} GiB`);
  const ages = (kind: string): string => backupAges(statuses, kind) ?? 'none reported';
  return {
    tsas: tsaSummary(devices),
    cluster: 'leader, members, and whether one site may fail',
    links: 'TCP, large messages and UDP between all members',
    clocks: 'clocks and their time sources',
    signers: 'issuing and log keys',
    disks: free.length === 0 ? '' : `free: ${free.join(', ')}`,
    backups: `local: ${ages('local')}; off-site: ${ages('offsite')}`,
    versions: best === undefined ? '' : `state machine ${stateMachine(best)}`,
    expiry: 'certificates, the leap-second list and caps',
    service: 'notices, NTP, the index, the register and doubts',
  };
}

export function doctorText(situation: Situation, summary: Summary, isWide: boolean): string {
  const { findings } = summary;
  const subjects = subjectsOf(situation);
  const table = renderTable<Area>(
    [
      { title: 'area', value: (area) => area },
      { title: 'state', value: (area) => stateTexts[stateOf(findings.filter((each) => each.area === area))] },
      { title: 'covers', value: (area) => subjects[area] },
    ],
    areas,
  );
  return `${verdictLine(summary)}\n\n${table}${messageText(summary, 'doctor', isWide)}`;
}
