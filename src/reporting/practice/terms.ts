/** The cluster's values that a TAA policy can use as variables: `{limit}` in a text stands for the limit in force. */

import type { AuditPolicy } from '#state-machine/model.js';
import { retentionClasses, type RetentionClass } from '#state-machine/records.js';
import { formatNs } from '#base/time/duration-text.js';
import { NS_PER_S } from '#base/time/types.js';
import type { Language } from '#base/language.js';
import type { GenesisHashes } from '#evidence/fingerprint.js';
import { retentionTable } from './retention.js';

/** Durations are in ns. */
export interface PracticeTerms extends Readonly<Record<Exclude<keyof AuditPolicy, 'voidAfter'>, bigint>> {
  readonly cluster: string;
  readonly genesis: GenesisHashes;
  readonly sites: readonly string[];
  readonly policyOid: string;
  readonly sourceName: string;
  /** Empty if the source has no published OID. */
  readonly sourceOid: string;
  readonly taaAlarm: bigint;
  readonly taaStop: bigint;
  readonly suspensionNotice: bigint;
  readonly terminationNotice: bigint;
  readonly reportDay: number;
  /** The number of people who must sign an order of the class `permits`. */
  readonly signatures: number;
}

interface Variable {
  /** The canonical value, the same in every language and release. It is used to compare a published policy with the one in force. */
  readonly value: (terms: PracticeTerms) => string;
  /** What the reader sees. */
  readonly format: (terms: PracticeTerms, language: Language) => string;
}

type Of<T> = { [K in keyof PracticeTerms]: PracticeTerms[K] extends T ? K : never }[keyof PracticeTerms];

const plain = (value: Variable['value']): Variable => ({ value, format: value });
const verbatim = (name: Of<string | number>): Variable => plain((terms) => String(terms[name]));
const length = (name: Of<bigint>): Variable => ({
  value: (terms) => String(terms[name]),
  format: (terms, language) => lengthText(terms[name], language),
});

const spans = [
  { ns: 86_400n * NS_PER_S, en: 'day', ja: '日' },
  { ns: 3_600n * NS_PER_S, en: 'hour', ja: '時間' },
  { ns: 60n * NS_PER_S, en: 'minute', ja: '分' },
  { ns: NS_PER_S, en: 'second', ja: '秒' },
] as const;

function lengthText(ns: bigint, language: Language): string {
  const span = spans.find((one) => ns >= one.ns && ns % one.ns === 0n);
  if (span === undefined) return formatNs(ns).replace(' us', ' µs');
  const count = ns / span.ns;
  return language === 'ja' ? `${count} ${span.ja}` : `${count} ${span.en}${count === 1n ? '' : 's'}`;
}

const statedClasses: readonly RetentionClass[] = ['evidence', 'operation', 'access'];

/** The canonical value omits the kinds of records, so a new kind does not outdate a policy. */
const retention: Variable = {
  value: () => statedClasses.map((name) => `${name} ${retentionClasses[name].minimumYears}`).join(', '),
  format: (_terms, language) => retentionTable(language),
};

/** Prints the fingerprint. The canonical value stays the hash of the file, because the published versions have stored that. */
const genesis: Variable = {
  value: ({ genesis: { fileHash } }) => fileHash,
  format: ({ genesis: { fingerprint } }) => fingerprint,
};

const siteNames = ({ sites }: PracticeTerms): readonly string[] => [...new Set(sites)].sort();
const sites: Variable = {
  value: (terms) => siteNames(terms).join(', '),
  format: (terms, language) => siteNames(terms).join(language === 'ja' ? '、' : ', '),
};

export const variables = {
  cluster: verbatim('cluster'),
  genesis,
  sites,
  policyOid: verbatim('policyOid'),
  source: plain(({ sourceName, sourceOid }) =>
    sourceOid === '' ? sourceName : `${sourceName} (OID ${sourceOid})`,
  ),
  greatestDifference: length('taaStop'),
  alarmDifference: length('taaAlarm'),
  limit: length('limit'),
  interval: length('interval'),
  maxDelay: length('maxDelay'),
  certificateLife: length('certificateLife'),
  lease: length('lease'),
  suspensionNotice: length('suspensionNotice'),
  terminationNotice: length('terminationNotice'),
  reportDay: verbatim('reportDay'),
  signatures: verbatim('signatures'),
  retention,
} as const satisfies Record<string, Variable>;

export type VariableName = keyof typeof variables;
export const variableNames = Object.keys(variables) as readonly VariableName[];

/**
 * @param stated the values, by name, with which a version was filled
 * @returns the names of the values that have changed since
 */
export const findOutdatedVariables = (
  stated: ReadonlyMap<string, string>,
  terms: PracticeTerms,
): readonly VariableName[] =>
  variableNames.filter((name) => stated.has(name) && stated.get(name) !== variables[name].value(terms));
