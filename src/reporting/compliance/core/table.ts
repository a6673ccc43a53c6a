/** Builds the compliance table, with a verdict for each accreditation criterion and site, as a pure function of the replicated state and the log. */

import type { PosixSeconds } from '#base/calendar.js';
import { kindsByDocument } from '#state-machine/register/implausible-files.js';
import { hasFeature } from '#evidence/features.js';
import { checks } from './checks/index.js';
import { newestReports, type MemberReport } from './checks/node-reports.js';
import { entryFindings } from './checks/register.js';
import { sitesOf, type ClusterFacts } from './cluster-facts.js';
import { drillIncidentsIn, forgottenCeremonies, historiesIn, withFilingDays } from './entry-history.js';
import {
  colours,
  needsVersion6,
  weakestOf,
  worstOf,
  type Basis,
  type Colour,
  type CriterionFinding,
  type CheckContext,
} from './finding.js';
import type { PastRecords } from './past-records.js';
import { rankOf } from './remedies.js';
import type { Row, Scheme } from './scheme.js';
import { DAY_S } from '#base/time/types.js';
import type { Bilingual } from '#base/language.js';

export interface Table {
  readonly title: Bilingual;
  readonly cluster: string;
  readonly laboratory: boolean;
  /** The time of the last record (0 until a clock has synchronised), and the number of records. */
  readonly time: PosixSeconds;
  readonly size: number;
  readonly sites: readonly string[];
  readonly sections: readonly { readonly title: Bilingual; readonly rows: readonly JudgedRow[] }[];
  /** The inputs of the evaluation, for the examiner's pages. */
  readonly scene: Omit<CheckContext, 'past'>;
  readonly reports: readonly MemberReport[];
}

export interface JudgedRow extends Pick<Row, 'id' | 'number' | 'title' | 'scope' | 'software'> {
  /** The worst of its findings. */
  readonly colour: Colour;
  /** The weakest kind of evidence among its findings; null if none has any, or the row is red. */
  readonly basis: Basis | null;
  /** Rows that rest on the same check share the same objects. */
  readonly findings: readonly CriterionFinding[];
}

/**
 * The result is valid only if `past` has no unanswered queries afterwards.
 * @throws CborError for a record that does not match its type
 */
export function tableOf(scheme: Scheme, given: ClusterFacts, past: PastRecords): Table {
  const last = past.newest({});
  const now = Math.max(0, last?.time ?? 0);
  const histories = historiesIn(past);
  const entries = withFilingDays(
    [...forgottenCeremonies(given.entries, histories), ...given.entries],
    histories,
  );
  const devices = byId(inService({ facts: given, past, now }));
  const facts = { ...given, members: byId(given.members), devices, entries };
  const inUse = entries.filter(({ outcome }) => (outcome ?? 'done') === 'done');
  const drillIncidents = drillIncidentsIn(past, histories);
  const scene = { facts, past, now, histories, drillIncidents, kindsByDocument: kindsByDocument(inUse) };
  const judge = rowJudge(scene);
  return {
    title: scheme.title,
    cluster: facts.cluster,
    laboratory: facts.laboratory,
    time: now,
    size: last === undefined ? 0 : last.leaf + 1,
    sites: sitesOf(facts),
    sections: scheme.sections.map(({ title, rows }) => ({ title, rows: rows.map(judge) })),
    scene,
    reports: newestReports(scene),
  };
}

/** How long a device must be stopped to count as gone. By then the report on its last month is complete. */
const GONE_AFTER = 90 * DAY_S;
const STOPS = 256;

/** Leaves out devices that are gone, which need no drill or contract. A device that was ever measured stays registered for ever. */
function inService({
  facts: { devices },
  past,
  now,
}: Pick<CheckContext, 'facts' | 'past' | 'now'>): ClusterFacts['devices'] {
  if (!devices.some(({ stopped }) => stopped)) return devices;
  const recent = past.records({ type: 'stopOrder' }, STOPS).filter(({ time }) => now - time < GONE_AFTER);
  const lately = new Set(recent.map(({ fields }) => fields('measurement').device));
  // If the query hit its limit, recent stops may be missing, so all devices are kept.
  return recent.length === STOPS
    ? devices
    : devices.filter(({ id, stopped, held }) => !stopped || held || lately.has(id));
}

/** Sorts by id, so that the table does not depend on the order of the input. */
const byId = <T extends { readonly id: string }>(items: readonly T[]): readonly T[] =>
  items.toSorted((a, b) => (a.id < b.id ? -1 : 1));

function rowJudge(scene: CheckContext): (row: Row) => JudgedRow {
  const known = new Map<string, readonly CriterionFinding[]>();
  const once = (key: string, find: () => readonly CriterionFinding[]): readonly CriterionFinding[] => {
    const found = known.get(key) ?? find();
    known.set(key, found);
    return found;
  };
  return ({ checks: names, entries, ...row }) => {
    const all = [
      ...names.flatMap((name) => once(name, () => checks[name](scene))),
      ...entries.flatMap(({ kind, stage }) =>
        hasFeature(scene.facts.version, 'register')
          ? once(`${kind} ${stage}`, () => entryFindings(scene, kind, stage))
          : [needsVersion6],
      ),
    ];
    // Several checks may report the same finding.
    const findings = [...new Map(all.map((found) => [identityOf(found), found])).values()];
    const colour = worstOf(findings);
    return { ...row, colour, basis: colour === 'red' ? null : weakestOf(findings), findings };
  };
}

const identityOf = ({ site, says, entries }: CriterionFinding): string =>
  JSON.stringify([site, says.en, entries]);

export const rowsOf = ({ sections }: Table): readonly JudgedRow[] => sections.flatMap(({ rows }) => rows);

/**
 * @param site null for the whole TAA
 * @returns null if the row has no finding for that site
 */
export function colourAt({ findings }: JudgedRow, site: string | null): Colour | null {
  const here = findings.filter((found) => found.site === site);
  return here.length === 0 ? null : worstOf(here);
}

export const countOf = (table: Table, colour: Colour): number =>
  rowsOf(table).filter((row) => row.colour === colour).length;

/** Green rows whose weakest evidence is of this kind. */
export const greenBy = (table: Table, basis: Basis): number =>
  rowsOf(table).filter((row) => row.colour === 'green' && row.basis === basis).length;

export interface Task {
  readonly finding: CriterionFinding;
  /** The ids of the rows that this finding keeps from being green. */
  readonly rows: readonly string[];
}

/** The distinct findings that are not green, in the order in which to fix them, grouped by remedy. */
export function tasksOf(rows: readonly JudgedRow[]): readonly Task[] {
  const tasks = new Map<string, Task>();
  for (const { id, findings } of rows)
    for (const finding of findings.filter(({ colour }) => colour !== 'green')) {
      const key = identityOf(finding);
      tasks.set(key, { finding, rows: [...(tasks.get(key)?.rows ?? []), id] });
    }
  const rank = ({ finding }: Task): number =>
    rankOf(finding.remedy) * colours.length - colours.indexOf(finding.colour);
  const ranked = [...tasks.values()].sort((a, b) => rank(a) - rank(b));
  const byRemedy = Map.groupBy(ranked, ({ finding }) => finding.remedy.join('\n'));
  return [...byRemedy.values()].flat();
}
