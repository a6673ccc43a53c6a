/** Whom and what a record is about, as far as people ask for records by it. */

import type { CborMap } from '../base/cbor.js';

export interface Subject {
  readonly type: string;
  /** The node that brought it into the log. */
  readonly node: string;
  /** Empty: it is about no device. */
  readonly device: string;
  /** Who signed it, and who it is about. */
  readonly people: readonly string[];
}

/** What is absent matches everything. */
export interface RecordFilter {
  readonly type?: string | undefined;
  /** Any of these. */
  readonly types?: readonly string[] | undefined;
  readonly node?: string | undefined;
  readonly device?: string | undefined;
  readonly person?: string | undefined;
}

/** What `subjectOf` reads of a record. */
export const subjectKeys = ['type', 'node', 'device', 'signer', 'name', 'identity'] as const;

export function subjectOf(record: CborMap): Subject {
  const text = (key: string): string => {
    const value = record.get(key);
    return typeof value === 'string' ? value : '';
  };
  const type = text('type');
  const about = type === 'person' ? text('name') : personBehind(text('identity'));
  return { type, node: text('node'), device: text('device'), people: named(text('signer'), about) };
}

const nobody: readonly string[] = [];

/** Most records name nobody. */
function named(signer: string, about: string): readonly string[] {
  if (signer === '' && about === '') return nobody;
  return [...new Set([signer, about])].filter((name) => name !== '');
}

/** Of an identity that was refused, or that read; empty for a device or a node. */
function personBehind(identity: string): string {
  if (identity === '') return '';
  const [, role = '', name = ''] = /^taa:\/\/[^/]+\/([^/]+)\/([^/]+)$/.exec(identity) ?? [];
  return role === 'client' || role === 'node' ? '' : name;
}

export const isAbout = (subject: Subject, { type, types, node, device, person }: RecordFilter): boolean =>
  (type === undefined || subject.type === type) &&
  (types === undefined || types.includes(subject.type)) &&
  (node === undefined || subject.node === node) &&
  (device === undefined || subject.device === device) &&
  (person === undefined || subject.people.includes(person));
