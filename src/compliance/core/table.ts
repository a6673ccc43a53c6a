/** The table of a scheme, row × site: a function of the replicated state and of the log, and of nothing else. */

import type { PosixSeconds } from '../../base/calendar.js';
import { kindsByDocument } from '../../register/doubtful-files.js';
import { checks } from './checks/index.js';
import { newestReports, type Reported } from './checks/node-reports.js';
import { entryFindings } from './checks/register.js';
import { sitesOf, type ClusterFacts } from './cluster-facts.js';
import { forgottenCeremonies, historiesIn, withFilingDays } from './entry-history.js';
import {
  colours,
  needsVersion6,
  weakestOf,
  worstOf,
  type Basis,
  type Colour,
  type Finding,
  type Scene,
  type Words,
} from './finding.js';
import type { Past } from './past.js';
import { rankOf } from './remedies.js';
import type { Row, Scheme } from './scheme.js';
import { DAY_S } from '../../time/types.js';

export interface Table {
  readonly title: Words;
  readonly cluster: string;
  readonly laboratory: boolean;
  /** Of the last record, and how many there are. The time is 0 until the first clock has synchronised. */
  readonly time: PosixSeconds;
  readonly size: number;
  readonly sites: readonly string[];
  readonly sections: readonly { readonly title: Words; readonly rows: readonly JudgedRow[] }[];
  /** What it was judged from, for the examiner's pages. */
  readonly scene: Omit<Scene, 'past'>;
  readonly reports: readonly Reported[];
}

export interface JudgedRow extends Pick<Row, 'id' | 'title' | 'software'> {
  /** The worst of its findings. */
  readonly colour: Colour;
  /** The weakest kind of evidence among its findings; null if none has any, or the row is red. */
  readonly basis: Basis | null;
  /** Rows that rest on the same check share the same objects. */
  readonly findings: readonly Finding[];
}

/** Only valid if it leaves no question of `past` unanswered. @throws CborError for a record that is not as its type says */
export function tableOf(scheme: Scheme, given: ClusterFacts, past: Past): Table {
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
  const scene = { facts, past, now, histories, kindsByDocument: kindsByDocument(inUse) };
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

/** By then the report on its last month is through. */
const RETIRED_AFTER = 90 * DAY_S;
const STOPS = 256;

/** A device that was measured stays registered for ever. One that is stopped for long has left, and is owed no drill and no contract. */
function inService({
  facts: { devices },
  past,
  now,
}: Pick<Scene, 'facts' | 'past' | 'now'>): ClusterFacts['devices'] {
  if (!devices.some(({ stopped }) => stopped)) return devices;
  const recent = past.records({ type: 'stopOrder' }, STOPS).filter(({ time }) => now - time < RETIRED_AFTER);
  const lately = new Set(recent.map(({ fields }) => fields('measurement').device));
  // With so many there may be more.
  return recent.length === STOPS
    ? devices
    : devices.filter(({ id, stopped, held }) => !stopped || held || lately.has(id));
}

/** In which order somebody lists them must not show in the table. */
const byId = <T extends { readonly id: string }>(items: readonly T[]): readonly T[] =>
  items.toSorted((a, b) => (a.id < b.id ? -1 : 1));

function rowJudge(scene: Scene): (row: Row) => JudgedRow {
  const known = new Map<string, readonly Finding[]>();
  const once = (key: string, find: () => readonly Finding[]): readonly Finding[] => {
    const found = known.get(key) ?? find();
    known.set(key, found);
    return found;
  };
  return ({ id, title, software, checks: names, entries }) => {
    const all = [
      ...names.flatMap((name) => once(name, () => checks[name](scene))),
      ...entries.flatMap(({ kind, stage }) =>
        scene.facts.version < 6
          ? [needsVersion6]
          : once(`${kind} ${stage}`, () => entryFindings(scene, kind, stage)),
      ),
    ];
    // Several checks may miss the same thing.
    const findings = [...new Map(all.map((found) => [identityOf(found), found])).values()];
    const colour = worstOf(findings);
    return { id, title, software, colour, basis: colour === 'red' ? null : weakestOf(findings), findings };
  };
}

const identityOf = ({ site, says, entries }: Finding): string => JSON.stringify([site, says.en, entries]);

export const rowsOf = ({ sections }: Table): readonly JudgedRow[] => sections.flatMap(({ rows }) => rows);

/** @param site null: the whole TAA @returns null where the row asks nothing of it */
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
  readonly finding: Finding;
  /** Those that it keeps from being green. */
  readonly rows: readonly string[];
}

/** Each thing that is not green once, in the order in which it has to be done. Those with the same remedy stand together. */
export function tasksOf(rows: readonly JudgedRow[]): readonly Task[] {
  const tasks = new Map<string, Task>();
  for (const { id, findings } of rows)
    for (const finding of findings.filter(({ colour }) => colour !== 'green')) {
      const key = identityOf(finding);
      tasks.set(key, { finding, rows: [...(tasks.get(key)?.rows ?? []), id] });
    }
  const rank = ({ finding }: Task): number =>
    rankOf(finding.remedy) * colours.length - colours.indexOf(finding.colour);
  const byRemedy = new Map<string, Task[]>();
  for (const task of [...tasks.values()].sort((a, b) => rank(a) - rank(b))) {
    const key = task.finding.remedy.join('\n');
    byRemedy.set(key, [...(byRemedy.get(key) ?? []), task]);
  }
  return [...byRemedy.values()].flat();
}
