/** The output of `taactl doctor` for people: a line for each area, and below them every cause with its remedy. */

import { bestView, type StatusAnswer } from '#operations/cluster-client/answers.js';
import { backupAges } from '#operations/operator/backup-ages.js';
import { areas, type Area } from '#reporting/diagnosis/declaration.js';
import { stateOf, type Finding } from '#operations/operator/doctor/finding.js';
import { valuesOf } from '#operations/operator/doctor/findings.js';
import { leaseSummary } from '#operations/operator/doctor/tsas.js';
import { renderTable } from '../../../shared/output/table.js';
import { findingLines } from './lines.js';
import { stateMachine } from '../node/list.js';

const stateTexts = { ok: 'ok', problem: 'PROBLEM', notChecked: 'not checked' } as const;

/** What each area covers, with the figures that the nodes have reported. */
function subjectsOf(statuses: readonly StatusAnswer[]): Readonly<Record<Area, string>> {
  const best = bestView(statuses);
  const free = valuesOf(statuses)
    .filter(({ diskSizeBytes }) => diskSizeBytes !== '0')
    .map(({ node, diskFreeBytes }) => `${node} ${(Number(diskFreeBytes) / 2 ** 30).toFixed(1)} GiB`);
  const ages = (kind: string): string => backupAges(statuses, kind) ?? 'none reported';
  return {
    tsas: (best && leaseSummary(best)) ?? '',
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

export function doctorText(statuses: readonly StatusAnswer[], findings: readonly Finding[]): string {
  const subjects = subjectsOf(statuses);
  const table = renderTable<Area>(
    [
      { title: 'area', value: (area) => area },
      { title: 'state', value: (area) => stateTexts[stateOf(findings.filter((each) => each.area === area))] },
      { title: 'covers', value: (area) => subjects[area] },
    ],
    areas,
  );
  const below = [...findingLines(findings)].map(
    ([line, where]) => `[${where.length === areas.length ? 'all' : where.join(', ')}] ${line}\n`,
  );
  return below.length === 0 ? table : `${table}\n${below.join('')}`;
}
