/** The names in certificates and CRLs, in a form that can be compared (RFC 5280 §7.1), and the constraints on them (§4.2.1.10). */

import { hexOf, latin1Of } from '#base/bytes.js';
import { context, DerError, DerReader, Tag, type DerElement } from '#base/der.js';
import { oids } from '#base/oids.js';
import { listOf } from './signed.js';

export interface Name {
  /** Equal for names that differ only in case, spaces or string type. It begins with the key of each name above it in the directory. */
  readonly key: string;
  /** The common name, or else the last attribute. It is a stranger's text. */
  readonly label: string;
  readonly hasEmailAddress: boolean;
}

const EMAIL_ADDRESS = '1.2.840.113549.1.9.1';
const TELETEX_STRING = 0x14;
const BMP_STRING = 0x1e;
/** Real names and addresses have a few hundred. */
const MAX_NAME_BYTES = 8_192;

const decoders: Readonly<Record<number, (content: Uint8Array) => string>> = {
  [Tag.utf8String]: (content) => new TextDecoder().decode(content),
  [Tag.printableString]: latin1Of,
  [Tag.ia5String]: latin1Of,
  [TELETEX_STRING]: latin1Of,
  [BMP_STRING]: (content) => new TextDecoder('utf-16be').decode(content),
};

function requireShort({ length }: Uint8Array): void {
  if (length > MAX_NAME_BYTES) throw new DerError('a name is too long');
}

interface Attribute {
  readonly type: string;
  readonly text: string;
  readonly key: string;
}

function readAttribute(attribute: DerReader): Attribute {
  const type = attribute.oid();
  const { tag, content, bytes } = attribute.any();
  const text = decoders[tag]?.(content);
  if (text === undefined) return { type, text: '', key: `${type}#${hexOf(bytes)}` };
  // RFC 4518 §2.2. Otherwise a soft hyphen would take a name out of an excluded subtree.
  const visible = text.replace(/\p{Default_Ignorable_Code_Point}|(?!\s)\p{Control}/gu, '');
  const prepared = visible.normalize('NFKC').toLowerCase().replace(/\s+/g, ' ').trim();
  return { type, text, key: `${type}=${JSON.stringify(prepared)}` };
}

/** @throws DerError */
export function readName(der: Uint8Array): Name {
  requireShort(der);
  const sequence = DerReader.whole(der, Tag.sequence);
  const levels = listOf(sequence, () => {
    const set = sequence.into(Tag.set);
    return listOf(set, () => readAttribute(set.into(Tag.sequence)));
  });
  const keyOfLevel = (level: readonly Attribute[]): string =>
    `${level
      .map(({ key }) => key)
      .sort()
      .join('+')}/`;
  const attributes = levels.flat();
  return {
    key: levels.map(keyOfLevel).join(''),
    label: (attributes.find(({ type }) => type === oids.commonName) ?? attributes.at(-1))?.text ?? '',
    hasEmailAddress: attributes.some(({ type }) => type === EMAIL_ADDRESS),
  };
}

/** The identifier octets of the forms of a GeneralName that are told apart here. */
export const Form = {
  email: context(1, false),
  directory: context(4, true),
  uri: context(6, false),
} as const;

export interface GeneralName {
  readonly form: number;
  /** The key of a directory name, and the characters of any other name. */
  readonly value: string;
}

/** @throws DerError */
export function readGeneralName({ tag, content }: DerElement): GeneralName {
  requireShort(content);
  return { form: tag, value: tag === Form.directory ? readName(content).key : latin1Of(content) };
}

export const isSameName = (a: GeneralName, b: GeneralName): boolean =>
  a.form === b.form && a.value === b.value;

/** The full names of a DistributionPointName. A name relative to the CRL's issuer gives none. @throws DerError */
export function readPointNames(point: DerReader): readonly GeneralName[] {
  const names = point.intoOptional(context(0, true));
  return names === undefined ? [] : listOf(names, () => readGeneralName(names.any()));
}

export interface NameConstraints {
  readonly permitted: readonly GeneralName[];
  readonly excluded: readonly GeneralName[];
}

/** @throws DerError */
export function readNameConstraints(constraints: DerReader): NameConstraints {
  const readSubtrees = (subtrees: DerReader | undefined): readonly GeneralName[] => {
    if (subtrees === undefined) return [];
    return listOf(subtrees, () => {
      const subtree = subtrees.into(Tag.sequence);
      const base = readGeneralName(subtree.any());
      if (!subtree.done) throw new DerError('a name constraint has a minimum or a maximum');
      return base;
    });
  };
  const permitted = readSubtrees(constraints.intoOptional(context(0, true)));
  const excluded = readSubtrees(constraints.intoOptional(context(1, true)));
  return { permitted, excluded };
}

/**
 * A TSA is known by its directory name, so only that form is compared. A name of another form is refused if that form is constrained at all,
 * as RFC 5280 allows. For example, a constraint on host names refuses only a certificate that has a host name.
 */
export function isWithin(name: GeneralName, { permitted, excluded }: NameConstraints): boolean {
  const isOfForm = ({ form }: GeneralName): boolean => form === name.form;
  if (name.form !== Form.directory) return ![...permitted, ...excluded].some(isOfForm);
  const holdsName = (base: GeneralName): boolean => isOfForm(base) && name.value.startsWith(base.value);
  return !excluded.some(holdsName) && (!permitted.some(isOfForm) || permitted.some(holdsName));
}
