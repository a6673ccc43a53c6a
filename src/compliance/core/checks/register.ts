/** What the register shows: papers that are in force, drills and audits that were held, and cases that nobody has left lying. */

import { drillDaysOf } from '../../../register/drills.js';
import { ELSEWHERE, EVERYBODY, readers } from '../../../register/entry.js';
import { entryKinds, firstStage, stagesOf, type EntryKind } from '../../../register/kinds.js';
import { lacksOf, lastDay, SOON } from '../../../register/standing.js';
import { sitesOf, subscribersOf, type EntryFacts } from '../cluster-facts.js';
import {
  amber,
  colours,
  dateOf,
  DAY,
  green,
  red,
  word,
  type Finding,
  type Scene,
  type Wanted,
} from '../finding.js';

/** It has no steps: it is there, or not. */
const isPaper = (kind: EntryKind): boolean => stagesOf(kind).length === 1;

/** What is not entered by hand: these commands do the thing, and leave its entry. */
const commands: Readonly<Partial<Record<EntryKind, readonly string[]>>> = {
  'taa-policy': [
    'taactl practice draft --out DIR',
    'taactl practice publish DIR --url URL --responsible NAME',
    'taactl practice export --out DIR',
  ],
  'drill-restore': ['taactl drill restore --from DIR'],
  'drill-stop': ['taactl drill stop DEVICE'],
  'drill-site-loss': ['taactl drill site-loss SITE'],
  'drill-leap-second': ['taactl drill leap-second'],
};

function wantedOf({ facts }: Scene, kind: EntryKind): readonly Wanted[] {
  const one = { kind, site: null, subscriber: null };
  switch (entryKinds[kind].each) {
    case 'authority':
      return [one];
    case 'site':
      return sitesOf(facts).map((site) => ({ ...one, site }));
    case 'subscriber':
      return subscribersOf(facts).map((subscriber) => ({ ...one, subscriber }));
  }
}

/** Sorted once, because thousands of subscribers may each have an entry. Oldest first. */
function byWanted(
  entries: readonly EntryFacts[],
  kind: EntryKind,
): (wanted: Wanted) => readonly EntryFacts[] {
  const { each } = entryKinds[kind];
  if (each === 'authority') return () => entries;
  const byName = new Map<string | null, EntryFacts[]>();
  for (const entry of entries)
    for (const name of each === 'site' ? entry.sites : entry.subscribers) {
      const known = byName.get(name);
      if (known === undefined) byName.set(name, [entry]);
      else known.push(entry);
    }
  const ofAll = each === 'subscriber' ? (byName.get(EVERYBODY) ?? []) : [];
  return ({ site, subscriber }) =>
    [...(byName.get(site ?? subscriber) ?? []), ...ofAll].sort((a, b) => a.number - b.number);
}

/** @param stage that it must have reached; by default `held`, or the only one of a paper */
export function entryFindings(scene: Scene, kind: EntryKind, stage?: string): readonly Finding[] {
  const entries = scene.facts.entries.filter((entry) => entry.kind === kind).filter(counts);
  const isNeeded = entryKinds[kind].needed || drillDaysOf(kind, scene.facts.policy.drillDays) !== undefined;
  if (!isNeeded) return openCases(scene, entries).map((found) => named(kind, null, found));
  const reached = stage ?? (isPaper(kind) ? firstStage(kind) : 'held');
  const rank = ({ colour }: Finding): number => colours.indexOf(colour);
  const entriesFor = byWanted(entries, kind);
  return wantedOf(scene, kind).map((wanted) => {
    // Of equally good ones the newest.
    const judged = entriesFor(wanted).map((entry) => judge(scene, entry, reached));
    const [best = missing(wanted, reached)] = judged.reverse().sort((a, b) => rank(a) - rank(b));
    return { ...named(kind, wanted.site ?? wanted.subscriber, best), site: wanted.site };
  });
}

/** Those of a kind that have come so far, and were not taken back. */
export const entriesAt = (scene: Scene, kind: EntryKind, stage: string): readonly EntryFacts[] =>
  scene.facts.entries.filter((entry) => entry.kind === kind && hasReached(entry, stage)).filter(counts);

const hasReached = ({ kind, stage }: EntryFacts, wanted: string): boolean =>
  stagesOf(kind).indexOf(stage) >= stagesOf(kind).indexOf(wanted);

/** A paper ends when it is closed. Work that was closed counts if it was done. */
const counts = ({ kind, closed, outcome }: EntryFacts): boolean =>
  closed === null || (outcome === 'done' && !isPaper(kind));

function named(kind: EntryKind, of: string | null, found: Finding): Finding {
  const { en, ja } = entryKinds[kind];
  const whose = of === null ? '' : ` (${of})`;
  return { ...found, says: { en: `${en}${whose}: ${found.says.en}`, ja: `${ja}${whose}：${found.says.ja}` } };
}

/** The commands that open such an entry, and take it to its stage. */
export function opening({ kind, site, subscriber }: Wanted, stage: string): readonly string[] {
  const own = commands[kind];
  if (own !== undefined) return own;
  const { demands } = entryKinds[kind];
  const open = [
    `taactl register open ${kind} --title TITLE`,
    ...(site === null ? [] : [`--site ${word(site)}`]),
    ...(subscriber === null ? [] : [`--subscriber ${word(subscriber)}`]),
    '--responsible NAME',
    ...(demands.includes('due') ? ['--due DAY'] : []),
    ...(isPaper(kind) ? ['--from DAY --file FILE'] : []),
  ].join(' ');
  return isPaper(kind) ? [open] : [open, stepTo('NUMBER', stage)];
}

const stepTo = (number: string | number, stage: string): string =>
  `taactl register change ${number} --stage ${stage} --from DAY --file FILE`;

const missing = (wanted: Wanted, stage: string): Finding => ({
  ...red('not in the register', '台帳にありません', { remedy: opening(wanted, stage) }),
  ...(isPaper(wanted.kind) && wanted.kind !== 'taa-policy' ? { paper: wanted } : {}),
});

const evidenceOf = (entry: EntryFacts) => ({ entries: [entry.number], records: [{ leaf: entry.changed }] });

/** What is closed cannot be changed: another entry takes its place. */
const mending = (entry: EntryFacts, options: string) => ({
  ...evidenceOf(entry),
  remedy:
    entry.closed === null
      ? [`taactl register change ${entry.number} ${options}`]
      : opening({ kind: entry.kind, site: null, subscriber: null }, entry.stage),
});

function judge(scene: Scene, entry: EntryFacts, stage: string): Finding {
  const today = Math.floor(scene.now / DAY);
  if (!hasReached(entry, stage)) return notYet(entry, stage, today);
  const last = lastDay(entry, scene.facts.policy.drillDays);
  const date = dateOf((last ?? 0) * DAY);
  const renewal = isPaper(entry.kind)
    ? mending(entry, entry.kind === 'taa-policy' ? '--from DAY' : '--until DAY --file FILE')
    : { ...evidenceOf(entry), remedy: opening({ kind: entry.kind, site: null, subscriber: null }, stage) };
  if (last !== null && last < today) return red(`expired on ${date}`, `${date} に期限が切れました`, renewal);
  const lack = lackOf(scene, entry, today);
  if (lack !== null) return lack;
  // When it was due says nothing of work that has been done.
  if (isPaper(entry.kind) && entry.due !== null && entry.due <= today + SOON)
    return due(entry, today, mending(entry, '--due DAY'));
  if (last !== null && last <= today + SOON)
    return amber(`expires on ${date}`, `${date} に期限が切れます`, renewal);
  return last === null
    ? green('in force', '有効です', evidenceOf(entry))
    : green(`valid until ${date}`, `${date} まで有効です`, evidenceOf(entry));
}

function lackOf({ facts }: Scene, entry: EntryFacts, today: number): Finding | null {
  const { days } = entryKinds[entry.kind];
  const { from, responsible } = entry;
  if (lacksOf(entry).includes('documents'))
    return red('it has no document', '文書がありません', mending(entry, '--file FILE'));
  // East of Greenwich, today is tomorrow for some hours. A new version of the TAA policy is announced while the last one holds.
  if (from !== null && from > today + 1 && entry.kind !== 'taa-policy') {
    const date = dateOf(from * DAY);
    return red(`valid only from ${date}`, `${date} まで効力がありません`, mending(entry, '--from DAY'));
  }
  if (days !== null && lastDay(entry) === null)
    return amber(
      'it has no date, so its age is not known',
      '日付がなく、有効期間が分かりません',
      mending(entry, '--from DAY'),
    );
  if (entry.closed !== null) return null;
  const { readers: meant } = entryKinds[entry.kind];
  if (
    readers.indexOf(meant) > readers.indexOf('auditors') &&
    readers.indexOf(entry.readers) < readers.indexOf(meant)
  )
    return amber(
      'those whom it is for may not read it',
      '開示先が閲覧できない設定です',
      mending(entry, `--readers ${meant}`),
    );
  const somebody = mending(entry, '--responsible NAME');
  if (lacksOf(entry).includes('responsible'))
    return amber('nobody is responsible', '責任者がいません', somebody);
  const hasLeft =
    responsible !== ELSEWHERE &&
    facts.people.some(({ name, suspended }) => suspended && name === responsible);
  return hasLeft
    ? amber(
        `${responsible} is responsible, and suspended`,
        `責任者 ${responsible} は権限停止中です`,
        somebody,
      )
    : null;
}

function due({ due: day }: EntryFacts, today: number, more: ReturnType<typeof mending>): Finding {
  const date = dateOf((day ?? 0) * DAY);
  return (day ?? today) < today
    ? red(`its next step was due on ${date}`, `期日 ${date} を過ぎています`, more)
    : amber(`its next step is due on ${date}`, `期日は ${date} です`, more);
}

/** A plan with a day ahead is amber: an applicant has no results yet. */
function notYet(entry: EntryFacts, stage: string, today: number): Finding {
  if (entry.closed !== null) return missing({ kind: entry.kind, site: null, subscriber: null }, stage);
  const more = { ...evidenceOf(entry), remedy: [stepTo(entry.number, stage)] };
  if (entry.due !== null) return due(entry, today, more);
  return red(`${entry.stage}, not ${stage} yet`, `段階は ${entry.stage} で、${stage} に達していません`, more);
}

/** There need not be any; each that is open is waited for. */
function openCases({ now }: Scene, entries: readonly EntryFacts[]): readonly Finding[] {
  const today = Math.floor(now / DAY);
  const open = entries.filter(({ closed }) => closed === null);
  if (open.length === 0) {
    const { length } = entries;
    const newest = entries.at(-1);
    return [
      green(
        `none is open, ${length} closed`,
        `未了なし、完了 ${length} 件`,
        newest === undefined ? {} : evidenceOf(newest),
      ),
    ];
  }
  return open.map((entry) => {
    const more = { ...evidenceOf(entry), remedy: [`taactl register close ${entry.number} --reason TEXT`] };
    return entry.due === null
      ? amber(`open, at the stage ${entry.stage}`, `未了です（段階 ${entry.stage}）`, more)
      : due(entry, today, more);
  });
}
