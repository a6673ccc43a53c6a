/** Defines a record's *subject*: the fields, such as type, node and device, by which the history index finds records. */

import type { CborMap } from '#base/cbor.js';

export interface RecordSubject {
  readonly type: string;
  /** The node that brought it into the log. */
  readonly node: string;
  /** Empty if the record concerns no device. */
  readonly device: string;
  /** The person who signed the record, and the person whom it concerns. */
  readonly people: readonly string[];
}

/** An absent field matches everything. */
export interface RecordFilter {
  readonly type?: string | undefined;
  /** Matches any of these types. */
  readonly types?: readonly string[] | undefined;
  readonly node?: string | undefined;
  readonly device?: string | undefined;
  readonly person?: string | undefined;
}

/** The record fields that `subjectOf` reads. */
export const subjectKeys = ['type', 'node', 'device', 'signer', 'name', 'identity'] as const;

export function subjectOf(record: CborMap): RecordSubject {
  const text = (key: string): string => {
    const value = record.get(key);
    return typeof value === 'string' ? value : '';
  };
  const type = text('type');
  const about = type === 'person' || type === 'personTlsKey' ? text('name') : personBehind(text('identity'));
  return { type, node: text('node'), device: text('device'), people: named(text('signer'), about) };
}

const nobody: readonly string[] = [];

/** Most records name nobody. */
function named(signer: string, about: string): readonly string[] {
  if (signer === '' && about === '') return nobody;
  return [...new Set([signer, about])].filter((name) => name !== '');
}

/** The person's name in the identity of a refused caller or a reader; empty for a device or a node. */
function personBehind(identity: string): string {
  if (identity === '') return '';
  const [, role = '', name = ''] = /^taa:\/\/[^/]+\/([^/]+)\/([^/]+)$/.exec(identity) ?? [];
  return role === 'client' || role === 'node' ? '' : name;
}

export const matchesFilter = (
  subject: RecordSubject,
  { type, types, node, device, person }: RecordFilter,
): boolean =>
  (type === undefined || subject.type === type) &&
  (types === undefined || types.includes(subject.type)) &&
  (node === undefined || subject.node === node) &&
  (device === undefined || subject.device === device) &&
  (person === undefined || subject.people.includes(person));

/**
 * A compact summary of a log segment: one line of text for each pair of a record type and a node or person that such a record names. A
 * query for something rare can then skip most segments without reading their subjects.
 */
export function mentionsOf(subjects: readonly RecordSubject[]): string {
  const lines = subjects.flatMap(({ type, node, people }) =>
    [node, ...people].map((who) => `${type}\t${who}`),
  );
  return `\n${[...new Set(lines)].join('\n')}\n`;
}

/** The summary of several segments together. */
export const mergeMentions = (all: readonly string[]): string =>
  `${[...new Set([...new Set(all)].flatMap((mentions) => mentions.split('\n')))].join('\n')}\n`;

/** Returns false only if no record of the segment can match. */
export function mayMatchFilter(mentions: string, { type, types, node, person }: RecordFilter): boolean {
  const named = [node, person].flatMap((who) => (who === undefined ? [] : [`${who}\n`]));
  const beginnings = (type === undefined ? types : [type])?.map((one) => `\n${one}\t`) ?? ['\t'];
  return beginnings.some((begin) => ['', ...named].every((end) => mentions.includes(begin + end)));
}
