/** Reads the structures that certificates, CRLs and OCSP responses have in common: a signed part, extensions and times. */

import { latin1Of } from '#base/bytes.js';
import { constantContentKey } from '#base/caches/remember.js';
import { decodeTime, type PosixSeconds } from '#base/calendar.js';
import { DerError, DerReader, Tag, type DerElement } from '#base/der.js';
import { oids } from '#base/oids.js';
import { isSignedWith, schemeOf, tokenHashes } from '../token/algorithms.js';

export interface Signed {
  /** The name of the signature's algorithm, if that is not accepted. */
  readonly unjudgedScheme: string | null;
  /** Verifies once for each key, because the same certificates and CRLs serve many documents. */
  readonly isSignedBy: (spki: Uint8Array) => boolean;
}

interface SignedParts {
  readonly signed: Signed;
  /** The contents of the signed part. */
  readonly body: DerReader;
  readonly algorithm: DerElement;
}

/** A file can bring any number of keys to try, and a certificate outlives the check in a cache. */
const MAX_REMEMBERED_KEYS = 16;

/** Reads a signed part, its algorithm and its signature. @throws DerError */
export function readSigned(outer: DerReader): SignedParts {
  const body = outer.element(Tag.sequence);
  const algorithm = outer.element(Tag.sequence);
  const signature = outer.bits();
  // Unlike a token, a certificate names its hash only in the signature algorithm, or for RSASSA-PSS in its parameters.
  const id = new DerReader(algorithm.content).oid();
  const scheme = schemeOf(id in tokenHashes ? id : oids.sha256, algorithm.content);
  const results = new Map<string, boolean>();
  const isSignedBy = (spki: Uint8Array): boolean => {
    if ('notJudged' in scheme) return false;
    const key = constantContentKey(spki);
    const result = results.get(key) ?? isSignedWith(scheme, spki, body.bytes, signature);
    if (result || results.size < MAX_REMEMBERED_KEYS) results.set(key, result);
    return result;
  };
  const unjudgedScheme = 'notJudged' in scheme ? scheme.notJudged : null;
  return { signed: { unjudgedScheme, isSignedBy }, body: new DerReader(body.content), algorithm };
}

/** Reads elements until the reader is at its end. */
export function listOf<T>(reader: DerReader, read: () => T): T[] {
  const items: T[] = [];
  while (!reader.done) items.push(read());
  return items;
}

export class Extensions {
  readonly #byId = new Map<string, { readonly isCritical: boolean; readonly value: Uint8Array }>();

  /** @param list the contents of `Extensions` (RFC 5280 §4.1) @throws DerError */
  constructor(list: DerReader | undefined) {
    while (list !== undefined && !list.done) {
      const extension = list.into(Tag.sequence);
      const id = extension.oid();
      const isCritical = extension.nextTag === Tag.boolean && extension.boolean();
      if (this.#byId.has(id)) throw new DerError(`the extension ${id} stands twice`);
      this.#byId.set(id, { isCritical, value: extension.octets() });
    }
  }

  has(id: string): boolean {
    return this.#byId.has(id);
  }

  isCritical(id: string): boolean {
    return this.#byId.get(id)?.isCritical === true;
  }

  value(id: string): DerReader | undefined {
    const extension = this.#byId.get(id);
    return extension && new DerReader(extension.value);
  }

  /** The members of an extension that is a SEQUENCE OF. @throws DerError */
  list<T>(id: string, read: (members: DerReader) => T): readonly T[] | null {
    const members = this.value(id)?.into(Tag.sequence);
    return members === undefined ? null : listOf(members, () => read(members));
  }

  /** The first critical extension that is not among these. */
  unknownCritical(understood: readonly string[]): string | null {
    for (const [id, { isCritical }] of this.#byId) if (isCritical && !understood.includes(id)) return id;
    return null;
  }
}

export const isTime = (tag: number | undefined): boolean =>
  tag === Tag.utcTime || tag === Tag.generalizedTime;

/** Drops a fraction of a second, which some OCSP responders write. @throws DerError */
export function readTime(reader: DerReader): PosixSeconds {
  const element = reader.any();
  const { tag, content } = element;
  const text = latin1Of(content.subarray(0, 32));
  const hasFraction = tag === Tag.generalizedTime && /^\d{14}\.\d{1,9}Z$/.test(text);
  if (!hasFraction) return decodeTime(element);
  return decodeTime({ ...element, content: Uint8Array.of(...content.subarray(0, 14), 'Z'.charCodeAt(0)) });
}
