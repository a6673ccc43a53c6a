/** The table of a scheme, row × site: a function of the replicated state and of the log, and of nothing else. */

import type { PosixSeconds } from '../../base/calendar.js';
import { checks } from './checks/index.js';
import { entryFindings } from './checks/register.js';
import { sitesOf, type ClusterFacts } from './cluster-facts.js';
import { DAY, needsVersion6, worstOf, type Colour, type Finding, type Scene, type Words } from './finding.js';
import type { Past } from './past.js';
import type { Row, Scheme } from './scheme.js';

export interface Table {
  readonly title: Words;
  readonly cluster: string;
  readonly laboratory: boolean;
  /** Of the last record, and how many there are. */
  readonly time: PosixSeconds;
  readonly size: number;
  readonly sites: readonly string[];
  readonly sections: readonly { readonly title: Words; readonly rows: readonly JudgedRow[] }[];
}

export interface JudgedRow extends Pick<Row, 'id' | 'title' | 'software'> {
  /** The worst of its findings. */
  readonly colour: Colour;
  /** Rows that rest on the same check share the same objects. */
  readonly findings: readonly Finding[];
}

/** Only valid if it leaves no question of `past` unanswered. @throws CborError for a record that is not as its type says */
export function tableOf(scheme: Scheme, given: ClusterFacts, past: Past): Table {
  const last = past.newest({});
  const now = last?.time ?? 0;
  const devices = byId(inService({ facts: given, past, now }));
  const facts = { ...given, members: byId(given.members), devices };
  const judge = rowJudge({ facts, past, now });
  return {
    title: scheme.title,
    cluster: facts.cluster,
    laboratory: facts.laboratory,
    time: now,
    size: last === undefined ? 0 : last.leaf + 1,
    sites: sitesOf(facts),
    sections: scheme.sections.map(({ title, rows }) => ({ title, rows: rows.map(judge) })),
  };
}

/** By then the report on its last month is through. */
const RETIRED_AFTER = 90 * DAY;
const STOPS = 256;

/** A device that was measured stays registered for ever. One that is stopped for long has left, and is owed no drill and no contract. */
function inService({ facts: { devices }, past, now }: Scene): ClusterFacts['devices'] {
  if (!devices.some(({ stopped }) => stopped)) return devices;
  const recent = past.records({ type: 'stopOrder' }, STOPS).filter(({ time }) => now - time < RETIRED_AFTER);
  const lately = new Set(recent.map(({ fields }) => fields.text('device')));
  // With so many there may be more.
  return recent.length === STOPS ? devices : devices.filter(({ id, stopped }) => !stopped || lately.has(id));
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
    return { id, title, software, colour: worstOf(findings), findings };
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

export interface Task {
  readonly finding: Finding;
  /** Those that it keeps from being green. */
  readonly rows: readonly string[];
}

/** After a change of the policy, other remedies may need a second signature. The TAA policy states what the others set. */
const DONE_LAST = ['taactl policy change', 'taactl practice'];

/** Each thing that is not green once, red first, in the order in which it is best done. */
export function tasksOf(rows: readonly JudgedRow[]): readonly Task[] {
  const tasks = new Map<string, Task>();
  for (const { id, findings } of rows)
    for (const finding of findings.filter(({ colour }) => colour !== 'green')) {
      const key = identityOf(finding);
      tasks.set(key, { finding, rows: [...(tasks.get(key)?.rows ?? []), id] });
    }
  const rank = ({ finding: { colour, remedy } }: Task): number =>
    colour === 'amber'
      ? DONE_LAST.length
      : DONE_LAST.findLastIndex((start) => remedy.some((line) => line.startsWith(start)));
  return [...tasks.values()].sort((a, b) => rank(a) - rank(b));
}
