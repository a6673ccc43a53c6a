/** Compliance checks on the register: papers are in force, required work was done, and no entry such as an incident is left open. */

import { UNREGISTERED_PERSON, EVERYBODY, readers, type Day } from '#state-machine/register/entry.js';
import { isDrill } from '#state-machine/register/drills.js';
import { entryKinds, firstStage, stagesOf, type EntryKind } from '#state-machine/register/kinds.js';
import { dueSoonDays, lastDay } from '#state-machine/register/entry-status.js';
import { sitesOf, subscribersOf, type EntryFacts } from '../cluster-facts.js';
import { dayOf } from '../entry-history.js';
import {
  amber,
  colours,
  dayText,
  green,
  red,
  type CriterionFinding,
  type CheckContext,
  type RequiredEntry,
} from '../finding.js';
import {
  closeCommand,
  completionCommands,
  isDocumentKind,
  needsSeveral,
  openingCommands,
} from '../remedies.js';
import { stageName } from '../stage-names.js';
import { documentFault } from './documents.js';
import { drillFinding } from './drills.js';
import { evidenceOf, entryRemedy, signersOf } from './entry-evidence.js';

function requiredEntriesOf({ facts }: CheckContext, kind: EntryKind): readonly RequiredEntry[] {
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

/** Indexes entries by site or subscriber once, as thousands of subscribers may each have one. Lookups give the oldest first. */
function indexByRequirement(
  entries: readonly EntryFacts[],
  kind: EntryKind,
): (wanted: RequiredEntry) => readonly EntryFacts[] {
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

/** @param stage the stage that an entry must have reached; by default `held`, or a paper's only stage */
export function entryFindings(
  context: CheckContext,
  kind: EntryKind,
  stage?: string,
): readonly CriterionFinding[] {
  if (isDrill(kind)) return [named(kind, null, drillFinding(context, kind))];
  const entries = entriesAt(context, kind, firstStage(kind));
  if (!entryKinds[kind].needed)
    return openCases(context, kind, entries).map((found) => named(kind, null, found));
  const reached = stage ?? (isDocumentKind(kind) ? firstStage(kind) : 'held');
  const entriesFor = indexByRequirement(entries, kind);
  return requiredEntriesOf(context, kind).map((wanted) => {
    const best = bestOf(entriesFor(wanted).map((entry) => judge(context, entry, reached))) ?? missing(wanted);
    return { ...named(kind, wanted.site ?? wanted.subscriber, best), site: wanted.site };
  });
}

/** The best finding among a site's papers of a kind that only some sites need; undefined if the site has none. */
export function documentOf(
  context: CheckContext,
  kind: EntryKind,
  site: string,
): CriterionFinding | undefined {
  const documents = entriesAt(context, kind, firstStage(kind)).filter(({ sites }) => sites.includes(site));
  const best = bestOf(documents.map((entry) => judge(context, entry, firstStage(kind))));
  return best && named(kind, site, best);
}

/** The best finding among work entries signed after `leaf` and held on or after `day`; undefined if there are none. */
export function workSince(
  context: CheckContext,
  kind: EntryKind,
  leaf: number,
  day: Day,
): CriterionFinding | undefined {
  const later = entriesAt(context, kind, firstStage(kind)).filter(
    ({ changed, from }) => changed > leaf && (from ?? day) >= day,
  );
  const best = bestOf(later.map((entry) => judge(context, entry, 'held')));
  return best && named(kind, null, best);
}

/**
 * The best finding; the newest wins a tie.
 * @param findings oldest first
 */
const bestOf = (findings: readonly CriterionFinding[]): CriterionFinding | undefined =>
  findings.toReversed().sort((a, b) => colours.indexOf(a.colour) - colours.indexOf(b.colour))[0];

/** The entries of a kind that have reached `stage` and were not withdrawn. */
export const entriesAt = (context: CheckContext, kind: EntryKind, stage: string): readonly EntryFacts[] =>
  context.facts.entries.filter((entry) => entry.kind === kind && hasReached(entry, stage)).filter(counts);

const hasReached = ({ kind, stage }: EntryFacts, wanted: string): boolean =>
  stagesOf(kind).indexOf(stage) >= stagesOf(kind).indexOf(wanted);

/** A closed paper is no longer in force. Closed work still counts if its outcome is `done`. */
const counts = ({ kind, closed, outcome }: EntryFacts): boolean =>
  closed === null || (outcome === 'done' && !isDocumentKind(kind));

function named(kind: EntryKind, of: string | null, found: CriterionFinding): CriterionFinding {
  const { en, ja } = entryKinds[kind];
  const says = { en: `${en}: ${found.says.en}`, ja: `${ja}：${found.says.ja}` };
  if (of === null) return { ...found, says };
  return {
    ...found,
    says: { en: `${en} (${of}): ${found.says.en}`, ja: `${ja}（${of}）：${found.says.ja}` },
    statement: { subject: of, says },
  };
}

const missing = (wanted: RequiredEntry): CriterionFinding => ({
  ...red('not in the register', '台帳に未登録です', { remedy: openingCommands(wanted) }),
  ...(isDocumentKind(wanted.kind) && wanted.kind !== 'taa-policy' ? { missingDocument: wanted } : {}),
});

function judge(context: CheckContext, entry: EntryFacts, stage: string): CriterionFinding {
  const today = dayOf(context.now);
  const { kind, from } = entry;
  if (!hasReached(entry, stage)) return unfinishedFinding(context, entry, stage);
  const last = lastDay(entry);
  const date = dayText(last ?? 0);
  const renewal = isDocumentKind(kind)
    ? entryRemedy(context, entry, renewalOptions(entry))
    : { ...evidenceOf(context, entry), remedy: openingCommands({ kind }) };
  const [en, ja] = datedBy(entry);
  if (last !== null && last < today)
    return red(`${en}expired on ${date}`, `${ja}${date} に期限が切れました`, renewal);
  const fault =
    documentFault(context, entry) ??
    dateFault(context, entry) ??
    auditorFault(context, entry) ??
    responsibilityFault(context, entry) ??
    signatureFault(context, entry);
  if (fault !== null) return fault;
  // The due date is irrelevant for completed work.
  if (isDocumentKind(kind) && entry.due !== null && entry.due <= today + dueSoonDays(kind))
    return due(entry, today, entryRemedy(context, entry, '--due NEXT_DAY'));
  if (last !== null && last <= today + dueSoonDays(kind))
    return amber(`${en}expires on ${date}`, `${ja}${date} に期限が切れます`, renewal);
  if (last !== null)
    return green(`${en}valid until ${date}`, `${ja}${date} まで有効です`, evidenceOf(context, entry));
  return isDocumentKind(kind) || from === null
    ? green('in force', '有効な文書を登録済みです', evidenceOf(context, entry))
    : green(`held on ${dayText(from)}`, `${dayText(from)} に実施しました`, evidenceOf(context, entry));
}

/** Clears an explicit end date, which would otherwise also expire the renewed paper. */
const renewalOptions = ({ kind, until }: EntryFacts): string =>
  [
    '--from DAY',
    ...(until === null ? [] : ['--until none']),
    ...(kind === 'taa-policy' ? [] : ['--file NEW_FILE']),
  ].join(' ');

/** The opening of a finding about an entry's validity, naming the day from which its validity period runs. */
function datedBy({ kind, from, filed = null }: EntryFacts): readonly [en: string, ja: string] {
  if (filed !== null && entryKinds[kind].days !== null && (from === null || from > filed + 1))
    return [`filed on ${dayText(filed)}, `, `${dayText(filed)} 登録、`];
  if (from === null) return ['', ''];
  const date = dayText(from);
  return isDocumentKind(kind) ? [`dated ${date}, `, `${date} 付、`] : [`held on ${date}, `, `${date} 実施、`];
}

function dateFault(context: CheckContext, entry: EntryFacts): CriterionFinding | null {
  const { kind, from, documents } = entry;
  const dating = entryRemedy(context, entry, '--from DAY');
  if (from === null)
    return !isDocumentKind(kind) || (entryKinds[kind].days !== null && lastDay(entry) === null)
      ? amber(
          'it has no date, so its age is not known',
          '日付が未登録のため、作成時期を確認できません',
          dating,
        )
      : null;
  // One day of tolerance, because the local date east of Greenwich can be ahead of the UTC date.
  if (from <= dayOf(context.now) + 1) return null;
  const says = [`valid only from ${dayText(from)}`, `${dayText(from)} まで効力がありません`] as const;
  if (kind !== 'taa-policy') return red(...says, dating);
  // Each policy version has two documents. With more than two, an earlier version is in force while the new one is announced.
  return documents.length > 2 ? null : amber(...says, evidenceOf(context, entry));
}

/** Anyone who can give orders belongs to the audited department, and so cannot be its auditor. */
function auditorFault(context: CheckContext, entry: EntryFacts): CriterionFinding | null {
  const person = context.facts.people.find(({ name }) => name === entry.responsible);
  if (entry.kind !== 'business-audit' || person === undefined || person.role === 'auditor') return null;
  return amber(
    `${person.name} is responsible for it, and runs the service (role ${person.role}); the audit must come from outside the department`,
    `責任者 ${person.name} は運用担当者（役割 ${person.role}）です。業務監査は部署外の者が実施する必要があります`,
    entryRemedy(context, entry, '--responsible AUDITOR'),
  );
}

/** Checks that the entry has an active responsible person and that its intended readers may read it. */
function responsibilityFault(context: CheckContext, entry: EntryFacts): CriterionFinding | null {
  const { kind, responsible } = entry;
  const { readers: meant, demands } = entryKinds[kind];
  const somebody = entryRemedy(
    context,
    entry,
    `--responsible ${kind === 'business-audit' ? 'AUDITOR' : 'NAME'}`,
  );
  if (responsible === null && demands.includes('responsible'))
    return amber('nobody is responsible', '責任者が未登録です', somebody);
  if (entry.closed !== null) return null;
  if (readers.indexOf(entry.readers) < readers.indexOf(meant))
    return amber(
      'those whom it is for may not read it',
      '本来の開示先が閲覧できない設定になっています',
      entryRemedy(context, entry, `--readers ${meant}`),
    );
  const hasLeft =
    responsible !== UNREGISTERED_PERSON &&
    context.facts.people.some(({ name, suspended }) => suspended && name === responsible);
  return hasLeft
    ? amber(
        `${responsible} is responsible, and suspended`,
        `責任者 ${responsible} は権限停止中です`,
        somebody,
      )
    : null;
}

function signatureFault(context: CheckContext, entry: EntryFacts): CriterionFinding | null {
  const { kind, number, stage, closed } = entry;
  if (!needsSeveral(kind) || signersOf(context, entry).length > 1) return null;
  return amber(
    'declared by one person; it counts once a second person has approved the closing of its entry',
    '1 名の申告のみです。項目の完了を別の担当者が承認すると有効になります',
    {
      ...evidenceOf(context, entry),
      remedy: closed === null ? completionCommands(kind, number, stage) : openingCommands({ kind }),
    },
  );
}

function due({ due: day }: EntryFacts, today: Day, more: ReturnType<typeof entryRemedy>): CriterionFinding {
  const date = dayText(day ?? 0);
  return (day ?? today) < today
    ? red(`its next step was due on ${date}`, `期日 ${date} を過ぎています`, more)
    : amber(`its next step is due on ${date}`, `期日は ${date} です`, more);
}

/** The finding for unfinished work. A future due date gives amber, because an applicant for accreditation has no results yet. */
function unfinishedFinding(context: CheckContext, entry: EntryFacts, stage: string): CriterionFinding {
  const { kind, number } = entry;
  if (entry.closed !== null) return missing({ kind, site: null, subscriber: null });
  const more = { ...evidenceOf(context, entry), remedy: completionCommands(kind, number, entry.stage) };
  if (entry.due !== null) return due(entry, dayOf(context.now), more);
  return red(
    `${entry.stage}, not ${stage} yet`,
    `「${stageName(entry.stage, 'ja')}」の段階にあり、「${stageName(stage, 'ja')}」が未了です`,
    more,
  );
}

/** Findings for an optional entry kind: green if no entry is open, otherwise one finding per open entry. */
function openCases(
  context: CheckContext,
  kind: EntryKind,
  entries: readonly EntryFacts[],
): readonly CriterionFinding[] {
  const open = entries.filter(({ closed }) => closed === null);
  if (open.length === 0) {
    const all = context.facts.entries.filter((entry) => entry.kind === kind);
    const newest = all.at(-1);
    const dismissed = all.length - entries.length;
    const ofDrills = entries.filter(({ number }) => context.drillIncidents.has(number)).length;
    const shares = [
      { count: dismissed, en: 'as mistaken or replaced', ja: '誤登録・差し替え' },
      { count: ofDrills, en: 'after stop drills', ja: '停止訓練' },
    ].filter(({ count }) => count > 0);
    const en = shares.map((share) => `, ${share.count} of them ${share.en}`).join('');
    const ja = shares.map((share) => `（うち${share.ja} ${share.count} 件）`).join('');
    return [
      green(
        `none is open, ${all.length} closed${en}`,
        `対応中 0 件、完了 ${all.length} 件${ja}`,
        newest === undefined ? {} : evidenceOf(context, newest),
      ),
    ];
  }
  return open.map((entry) => {
    const { number, stage } = entry;
    // An incident may be closed at any stage. The others are closed when their work is done.
    const steps = kind === 'incident' ? [] : completionCommands(kind, number, stage);
    const more = { ...evidenceOf(context, entry), remedy: [...new Set([...steps, closeCommand(number)])] };
    return entry.due === null
      ? amber(
          `entry ${number} is open, at the stage ${stage}`,
          `台帳の項目 ${number} が未完了です（段階：${stageName(stage, 'ja')}）`,
          more,
        )
      : due(entry, dayOf(context.now), more);
  });
}
