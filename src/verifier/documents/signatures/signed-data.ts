/**
 * Reads the CMS SignedData (RFC 5652 §5) of a signed document. Unlike `berReader`, it neither copies nor converts elements, because the
 * document in them may be large, and archive time-stamps cover their stored encoding.
 */

import { berElementAt, MAX_BER_DEPTH, MAX_BER_ELEMENTS } from '#base/ber.js';
import { context, decodeOid, DerError, Tag, type DerElement } from '#base/der.js';
import { oids } from '#base/oids.js';

export interface Attribute {
  readonly type: string;
  readonly values: readonly DerElement[];
  readonly bytes: Uint8Array;
}

export interface SignerInfo {
  readonly id: DerElement;
  readonly digestOid: string;
  /** The element that the signature covers; undefined if it covers the document directly. */
  readonly signedElement: DerElement | undefined;
  readonly signed: readonly Attribute[];
  readonly algorithm: DerElement;
  readonly signature: Uint8Array;
  readonly unsigned: readonly Attribute[];
  /** All fields before the unsigned attributes. */
  readonly fields: readonly DerElement[];
}

export interface SignedData {
  /** The whole ContentInfo, without what follows it. */
  readonly bytes: Uint8Array;
  readonly encapsulated: DerElement;
  readonly contentType: string;
  /** Null if the document is detached. */
  readonly content: Uint8Array | null;
  /** The fields `certificates` and `crls`, where present. */
  readonly validationData: readonly DerElement[];
  readonly certificates: readonly DerElement[];
  readonly signers: readonly DerElement[];
}

function* elementsIn(bytes: Uint8Array): Generator<DerElement, void> {
  for (let at = 0; at < bytes.length;) {
    const { tag, content, end } = berElementAt(bytes, at);
    yield { tag, content, bytes: bytes.subarray(at, end) };
    at = end;
  }
}

/** @throws DerError */
export function required(element: DerElement | undefined, tag = element?.tag): DerElement {
  if (element === undefined || element.tag !== tag)
    throw new DerError('a field is missing or has another type');
  return element;
}

/** @throws DerError */
export function childrenOf(
  element: DerElement | undefined,
  tag: number = Tag.sequence,
): readonly DerElement[] {
  const children: DerElement[] = [];
  for (const child of elementsIn(required(element, tag).content))
    if (children.push(child) > MAX_BER_ELEMENTS)
      throw new DerError(`a list has more than ${MAX_BER_ELEMENTS} elements`);
  return children;
}

export const oidOf = (element: DerElement | undefined): string =>
  decodeOid(required(element, Tag.oid).content);

const SEGMENTED_OCTETS = 0x24;

/** @throws DerError */
export function octetsOf(element: DerElement | undefined): Uint8Array {
  if (element?.tag !== SEGMENTED_OCTETS) return required(element, Tag.octetString).content;
  const joined = new Uint8Array(element.content.length);
  let length = 0;
  const append = (segment: DerElement, depth: number): void => {
    if (segment.tag === SEGMENTED_OCTETS && depth < MAX_BER_DEPTH) {
      for (const inner of elementsIn(segment.content)) append(inner, depth + 1);
      return;
    }
    joined.set(required(segment, Tag.octetString).content, length);
    length += segment.content.length;
  };
  append(element, 0);
  return joined.subarray(0, length);
}

/** Reads the first element of `bytes`. @throws DerError */
export function readSignedData(bytes: Uint8Array): SignedData {
  const [contentInfo] = elementsIn(bytes);
  const [type, body] = childrenOf(contentInfo);
  if (oidOf(type) !== oids.signedData) throw new DerError('it is not CMS SignedData');
  const [, , encapsulated, ...rest] = childrenOf(childrenOf(body, context(0, true))[0]);
  const [contentType, content] = childrenOf(encapsulated);
  const certificates = rest.find(({ tag }) => tag === context(0, true));
  return {
    bytes: required(contentInfo).bytes,
    encapsulated: required(encapsulated),
    contentType: oidOf(contentType),
    content: content === undefined ? null : octetsOf(onlyChildOf(content)),
    validationData: rest.slice(0, -1),
    certificates: certificates === undefined ? [] : childrenOf(certificates, certificates.tag),
    signers: childrenOf(rest.at(-1), Tag.set),
  };
}

/** Another program might show a second document, which nothing covers. */
function onlyChildOf(content: DerElement): DerElement | undefined {
  const [first, second] = childrenOf(content, context(0, true));
  if (second !== undefined) throw new DerError('it holds more than one document');
  return first;
}

/** @throws DerError */
export function readSignerInfo(element: DerElement | undefined): SignerInfo {
  const all = childrenOf(element);
  const signedElement = all[3]?.tag === context(0, true) ? all[3] : undefined;
  const next = signedElement === undefined ? 3 : 4;
  return {
    id: required(all[1]),
    digestOid: oidOf(childrenOf(all[2])[0]),
    signedElement,
    signed: attributesIn(signedElement, context(0, true)),
    algorithm: required(all[next], Tag.sequence),
    signature: octetsOf(all[next + 1]),
    unsigned: attributesIn(all[next + 2], context(1, true)),
    fields: all.slice(0, next + 2),
  };
}

const attributesIn = (list: DerElement | undefined, tag: number): readonly Attribute[] =>
  (list === undefined ? [] : childrenOf(list, tag)).map((attribute) => {
    const [type, values] = childrenOf(attribute);
    return { type: oidOf(type), values: childrenOf(values, Tag.set), bytes: attribute.bytes };
  });

export const valuesOf = (
  attributes: readonly Attribute[],
  ...types: readonly string[]
): readonly DerElement[] => attributes.flatMap(({ type, values }) => (types.includes(type) ? values : []));
