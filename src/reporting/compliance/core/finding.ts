/** Defines the input of a compliance check (`CheckContext`) and its result (`CriterionFinding`), with helpers that build such results. */

import type { PosixSeconds } from '#base/calendar.js';
import type { EntryKind } from '#state-machine/register/kinds.js';
import { civilFromDays } from '#base/time/utc-label.js';
import { hasFeature } from '#evidence/features.js';
import type { ClusterFacts, MemberFacts } from './cluster-facts.js';
import type { Histories } from './entry-history.js';
import type { PastRecords, PastRecord } from './past-records.js';
import { DAY_S } from '#base/time/types.js';
import type { Bilingual } from '#base/language.js';

/** From the best to the worst. */
export const colours = ['green', 'amber', 'red'] as const;
export type Colour = (typeof colours)[number];

/**
 * The kinds of evidence, from the strongest to the weakest: the software saw it itself; several people signed it; one person says so.
 */
export const bases = ['observed', 'signed', 'declared'] as const;
export type Basis = (typeof bases)[number];

export const basisMessages: Readonly<
  Record<Basis, { readonly name: Bilingual; readonly meaning: Bilingual }>
> = {
  observed: {
    name: { en: 'observed', ja: '観測' },
    meaning: { en: 'observed by the software', ja: 'システムが自動で記録・確認' },
  },
  signed: {
    name: { en: 'signed', ja: '複数署名' },
    meaning: { en: 'signed by several people', ja: '複数名が署名' },
  },
  declared: {
    name: { en: 'declared', ja: '申告' },
    meaning: { en: 'declared by one person', ja: '1 名による申告' },
  },
};

export interface CriterionFinding {
  readonly colour: Colour;
  /** Null if the finding concerns the whole TAA. */
  readonly site: string | null;
  readonly says: Bilingual;
  /** Set if `says` concerns one of several nodes, sites, keys or TSAs. The dossier joins findings that differ only in their subject. */
  readonly statement?: { readonly subject: string; readonly says: Bilingual };
  /** The kind of its evidence; null if it has none. */
  readonly basis: Basis | null;
  /** The people who vouch for the finding; empty if it was observed. */
  readonly signers: readonly string[];
  /** Its evidence: leaves of the log, and numbers of entries of the register. */
  readonly records: readonly number[];
  readonly entries: readonly number[];
  /** Command lines that fix the problem, with placeholders in capitals. Empty if no command does. */
  readonly remedy: readonly string[];
  /** Set on a green finding that only informs, or that names something that is not on record. The dossier gives it no ○. */
  readonly isRemark?: true;
  /** Set if the only problem is a missing paper. Missing papers can be imported together. */
  readonly missingDocument?: RequiredEntry;
}

/** One entry that the register must have. */
export interface RequiredEntry {
  readonly kind: EntryKind;
  readonly site: string | null;
  readonly subscriber: string | null;
}

export interface CheckContext {
  readonly facts: ClusterFacts;
  readonly past: PastRecords;
  readonly histories: Histories;
  /** Maps the number of each incident that a stop drill opened to the number of the drill's entry. */
  readonly drillIncidents: ReadonlyMap<number, number>;
  /** Maps a document's hexadecimal hash to the entry kinds that use it. */
  readonly kindsByDocument: ReadonlyMap<string, ReadonlySet<EntryKind>>;
  /** The time of the last record, so that no local clock affects the result. */
  readonly now: PosixSeconds;
}

export type Check = (context: CheckContext) => readonly CriterionFinding[];

interface FindingOptions {
  /** Defaults to `observed` if there are records. */
  readonly basis?: Basis;
  readonly signers?: readonly string[];
  readonly site?: string | null;
  readonly records?: readonly (Pick<PastRecord, 'leaf'> | undefined)[];
  readonly entries?: readonly number[];
  readonly remedy?: readonly string[];
}

export function finding(colour: Colour, en: string, ja: string, more: FindingOptions = {}): CriterionFinding {
  const records = (more.records ?? []).flatMap((record) => (record === undefined ? [] : [record.leaf]));
  return {
    colour,
    site: more.site ?? null,
    says: { en, ja },
    basis: more.basis ?? (records.length === 0 ? null : 'observed'),
    signers: more.signers ?? [],
    records,
    entries: more.entries ?? [],
    remedy: colour === 'green' ? [] : (more.remedy ?? []),
  };
}

/** The evidence kind and signers of a finding that rests on people's declarations. */
export const signedBy = (
  signers: readonly string[],
): Required<Pick<FindingOptions, 'basis' | 'signers'>> => ({
  basis: signers.length > 1 ? 'signed' : 'declared',
  signers,
});

/** The weakest kind of evidence among the findings, which determines that of their row. */
export const weakestOf = (findings: readonly Pick<CriterionFinding, 'basis'>[]): Basis | null =>
  bases.findLast((basis) => findings.some((one) => one.basis === basis)) ?? null;

export const green = (en: string, ja: string, more: FindingOptions): CriterionFinding =>
  finding('green', en, ja, more);
export const amber = (en: string, ja: string, more?: FindingOptions): CriterionFinding =>
  finding('amber', en, ja, more);
export const red = (en: string, ja: string, more: FindingOptions): CriterionFinding =>
  finding('red', en, ja, more);

/** A finding that lowers no colour, and that is no evidence for its criterion either. */
export const remark = (en: string, ja: string, more: FindingOptions): CriterionFinding => ({
  ...green(en, ja, more),
  isRemark: true,
});

export const worstOf = (findings: readonly { readonly colour: Colour }[]): Colour =>
  colours.findLast((colour) => findings.some((one) => one.colour === colour)) ?? 'green';

/** Puts the name of a node or a TSA before a finding. */
export const about = (subject: string, found: CriterionFinding): CriterionFinding => ({
  ...found,
  says: { en: `${subject}: ${found.says.en}`, ja: `${subject}：${found.says.ja}` },
  // A node's finding may be about a paper of its site, and then has a sentence without the site's name already.
  statement: { subject, says: found.statement?.says ?? found.says },
});

/** Runs a check for every member, and labels each finding with that node and its site. */
export const perNodeCheck =
  (check: (context: CheckContext, member: MemberFacts) => readonly CriterionFinding[]): Check =>
  (context) =>
    context.facts.members.flatMap((member) =>
      check(context, member).map((found) => about(member.id, { ...found, site: member.site })),
    );

export const needsVersion6: CriterionFinding = red(
  'the cluster runs version 5 of the state machine, which does not record this',
  '状態機械がバージョン 5 のため、この事項は記録されていません',
  { remedy: ['taactl node raise-version 6'] },
);

export const sinceVersion6 =
  (check: Check): Check =>
  (context) =>
    hasFeature(context.facts.version, 'register') ? check(context) : [needsVersion6];

/** The record of the policy in force. */
export const policyRecord = ({ past }: CheckContext): Pick<PastRecord, 'leaf'> =>
  past.newest({ type: 'clusterPolicy' }) ?? { leaf: 0 };

export const policyChange = ({ facts }: CheckContext): string =>
  `taactl policy change POLICY_FILE --based-on ${facts.policy.version}`;

// ---- lengths and values in sentences -------------------------------------------------------------------------------

/** Unit: s. */
export const YEAR = 366 * DAY_S;

export function dateOf(time: PosixSeconds): string {
  const { year, month, day } = civilFromDays(Math.floor(time / DAY_S));
  return [year, month, day].map((part) => String(part).padStart(2, '0')).join('-');
}

/** @param day since 1970-01-01 */
export const dayText = (day: number): string => dateOf(day * DAY_S);

export const millisecondsOf = (ns: bigint): string => `${Number((Number(ns) / 1e6).toFixed(3))} ms`;

/** The most items that one finding names or cites as evidence. */
export const MAX_NAMED_ITEMS = 5;

export const abbreviatedList = (names: readonly string[]): string =>
  names.slice(0, MAX_NAMED_ITEMS).join(', ') + (names.length > MAX_NAMED_ITEMS ? ` … (${names.length})` : '');
