/** The cluster's values that a TAA policy can use as variables: `{limit}` in a text stands for the limit in force. */

import type { AuditPolicy } from '#state-machine/model.js';
import { recordCatalogue, retentionClasses, type RetentionClass } from '#state-machine/records.js';
import { formatNs } from '#base/time/duration-text.js';
import { NS_PER_S } from '#base/time/types.js';
import type { Language } from '#base/language.js';

/** Durations are in ns. */
export interface PracticeTerms extends Readonly<Record<Exclude<keyof AuditPolicy, 'voidAfter'>, bigint>> {
  readonly cluster: string;
  /** SHA-256 of the genesis, hexadecimal. */
  readonly genesis: string;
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
  readonly format: (value: string, language: Language) => string;
}

type Of<T> = { [K in keyof PracticeTerms]: PracticeTerms[K] extends T ? K : never }[keyof PracticeTerms];

const plain = (value: Variable['value']): Variable => ({ value, format: (text) => text });
const verbatim = (name: Of<string | number>): Variable => plain((terms) => String(terms[name]));
const length = (name: Of<bigint>): Variable => ({
  value: (terms) => String(terms[name]),
  format: (ns, language) => lengthText(BigInt(ns), language),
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

const classNames: Readonly<Record<Exclude<RetentionClass, 'laboratory'>, Record<Language, string>>> = {
  evidence: { en: 'Evidence', ja: '証拠記録' },
  operation: { en: 'Operation', ja: '運用記録' },
  access: { en: 'Access', ja: 'アクセス記録' },
};
const classes = Object.keys(classNames) as (keyof typeof classNames)[];

/** Renders one list item per retention class. The canonical value omits the record types, so a new type does not outdate a policy. */
const retention: Variable = {
  value: () => classes.map((name) => `${name} ${retentionClasses[name].minimumYears}`).join(', '),
  format: (_value, language) =>
    classes
      .map((name) => {
        const title = classNames[name][language];
        const years = retentionClasses[name].minimumYears;
        const types = recordCatalogue.flatMap(({ type, retention: of }) => (of === name ? [type] : []));
        return language === 'ja'
          ? `- ${title}（${years} 年以上）: ${types.join('、')}`
          : `- ${title} (at least ${years} years): ${types.join(', ')}`;
      })
      .join('\n'),
};

export const variables = {
  cluster: verbatim('cluster'),
  genesis: verbatim('genesis'),
  sites: plain(({ sites }) => [...new Set(sites)].sort().join(', ')),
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
