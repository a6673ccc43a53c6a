/** Parses and writes PKCS#11 URIs (RFC 7512), which name a key, its PKCS#11 token, the library to load, and where the token's PIN is kept. */

import { isAbsolute, resolve } from 'node:path';
import { TokenError } from './errors.js';

/** The attributes that select a token. One that is absent matches every token. */
const tokenAttributes = ['token', 'manufacturer', 'model', 'serial', 'slot-id'] as const;
const pathAttributes = [...tokenAttributes, 'object', 'id', 'type'] as const;
const queryAttributes = ['module-path', 'pin-source'] as const;

export type TokenSelector = Readonly<Partial<Record<(typeof tokenAttributes)[number], string>>>;

export type PinSource = { readonly file: string } | { readonly credential: string };

export interface TokenUri {
  /** Absolute path of the vendor's library. */
  readonly module: string;
  readonly token: TokenSelector;
  /** CKA_LABEL of the key. */
  readonly object: string | null;
  /** CKA_ID of the key, hexadecimal. */
  readonly id: string | null;
  /** Null: the PIN is typed, on the terminal or on the reader's keypad. */
  readonly pinSource: PinSource | null;
}

const EXAMPLE = 'pkcs11:token=taa;object=log?module-path=/usr/lib/softhsm/libsofthsm2.so';

export const isTokenUri = (text: string): boolean => /^\s*pkcs11:/i.test(text);

/** The message never repeats a value of the URI, which may be a PIN by mistake. */
const invalid = (problem: string): TokenError =>
  new TokenError('PKCS11_URI_INVALID', `the PKCS#11 URI ${problem}`);

/**
 * @param base directory from which a relative pin-source counts
 * @param needsKey false accepts a URI that names only a token
 * @throws TokenError
 */
export function parseTokenUri(text: string, base = '.', needsKey = true): TokenUri {
  const [, pathText, queryText = ''] = /^pkcs11:([^?]*)(?:\?(.*))?$/i.exec(text.trim()) ?? [];
  if (pathText === undefined) throw invalid(`must be one line such as "${EXAMPLE}"`);
  if (/[:;?&]\s*pin-value=/i.test(text))
    throw invalid(
      'has a pin-value, which others could read; put the PIN in a file, and write pin-source=FILE',
    );
  if (/\?[\w-]+=/.test(queryText))
    throw invalid('has a second "?"; join the attributes after the first with "&"');
  const path = attributesIn(pathText, ';', pathAttributes, 'before');
  const query = attributesIn(queryText, '&', queryAttributes, 'after');
  const module = query.get('module-path')?.toString();
  if (module === undefined || !isAbsolute(module))
    throw invalid(`needs the absolute path of the token's library, as in "${EXAMPLE}" (quote it in a shell)`);
  if ((path.get('type')?.toString() ?? 'private') !== 'private')
    throw invalid('does not name a private key; write type=private, or leave the type out');
  if (needsKey && !path.has('object') && !path.has('id'))
    throw invalid('names no key; add object=LABEL or id=%01');
  const pinSource = query.get('pin-source')?.toString();
  return {
    module,
    token: Object.fromEntries(
      tokenAttributes.flatMap((name) => (path.has(name) ? [[name, String(path.get(name))]] : [])),
    ),
    object: path.get('object')?.toString() ?? null,
    id: path.get('id')?.toString('hex') ?? null,
    pinSource: pinSource === undefined ? null : parsePinSource(pinSource, base),
  };
}

/** An unknown attribute is refused: ignoring it could select another key than the one that was meant. */
function attributesIn<Name extends string>(
  text: string,
  separator: string,
  known: readonly Name[],
  side: 'before' | 'after',
): ReadonlyMap<Name, Buffer> {
  const found = new Map<Name, Buffer>();
  for (const part of text.split(separator).filter((each) => each !== '')) {
    const [, given, value = ''] = /^\s*([\w-]+)=(.*)$/.exec(part) ?? [];
    const name = known.find((each) => each === given?.toLowerCase());
    if (name === undefined)
      throw invalid(
        `has ${given === undefined ? 'a part without "="' : `the attribute ${given}`} ${side} the "?"; supported there are ${known.join(', ')}, joined by "${separator}"`,
      );
    if (found.has(name)) throw invalid(`has ${name} twice; remove one`);
    if (/%(?![0-9a-f]{2})/i.test(value)) throw invalid(`has a stray "%" in ${name}; write it as %25`);
    found.set(name, percentDecode(value));
  }
  return found;
}

const percentDecode = (value: string): Buffer =>
  Buffer.concat(
    value.split(/%([0-9a-f]{2})/i).map((piece, i) => Buffer.from(piece, i % 2 === 0 ? 'utf8' : 'hex')),
  );

function parsePinSource(value: string, base: string): PinSource {
  const [, credential] = /^credential:([\w.-]+)$/.exec(value) ?? [];
  if (credential !== undefined) return { credential };
  const file = value.replace(/^file:(\/\/(localhost)?(?=\/))?/i, '');
  if (file === '' || /^(\||[a-z][a-z0-9+.-]*:)/i.test(file))
    throw invalid('has a pin-source that is not supported; write file:PATH, or credential:NAME for systemd');
  if (file.startsWith('~/'))
    throw invalid('has a pin-source with "~", which no shell expands there; write the whole path');
  return { file: resolve(base, file) };
}

const percentEncode = (value: string): string => encodeURIComponent(value).replaceAll('%2F', '/');

/** The part that selects the token, such as `pkcs11:token=taa`. */
export const tokenName = ({ token }: TokenUri): string =>
  `pkcs11:${Object.entries(token)
    .map(([name, value]) => `${name}=${encodeURIComponent(value)}`)
    .join(';')}`;

/** The part that selects the key, for messages and records. */
export function keyName(uri: TokenUri): string {
  const parts = [
    tokenName(uri),
    ...(uri.object === null ? [] : [`object=${encodeURIComponent(uri.object)}`]),
    ...(uri.id === null ? [] : [`id=${uri.id.replace(/../g, '%$&')}`]),
  ];
  return parts.join(';').replace(':;', ':');
}

export function formatTokenUri(uri: TokenUri): string {
  const { module, pinSource } = uri;
  const whole = `${keyName(uri)}?module-path=${percentEncode(module)}`;
  if (pinSource === null) return whole;
  return 'file' in pinSource
    ? `${whole}&pin-source=file:${percentEncode(pinSource.file)}`
    : `${whole}&pin-source=credential:${pinSource.credential}`;
}
