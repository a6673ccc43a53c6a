/** Keys as objects on a token, in the signer process: finding, generating, importing and destroying them, and signing with them. */

import { createHash, createPublicKey, randomBytes, X509Certificate, type JsonWebKey } from 'node:crypto';
import { equalBytes } from '../../../base/bytes.js';
import type { SignatureAlgorithm } from '../../../base/crypto.js';
import { bitString, integer, octetString, oid, sequence } from '../../../base/der.js';
import { oids } from '../../../base/oids.js';
import { keyAlgorithm } from '../../../base/x509.js';
import { spkiOf, type KeyKind } from '../../signer.js';
import type { TokenCustody } from '../stored-key.js';
import {
  CKA,
  CKF,
  CKK,
  CKM,
  CKO,
  CKU,
  type Cryptoki,
  type Handle,
  type Slot,
  type Template,
} from './cryptoki.js';
import { TokenError } from './errors.js';
import { logIn } from './login.js';
import type { TokenRequest } from './protocol.js';
import { keyName, tokenName, type TokenUri } from './uri.js';

export interface TokenObject {
  readonly handle: Handle;
  /** The objects that hold its public key. */
  readonly publicHandles: readonly Handle[];
  readonly spki: Uint8Array;
  readonly algorithm: SignatureAlgorithm;
  readonly custody: TokenCustody;
  /** The signature keys of smart cards want the PIN again for each signature. */
  readonly alwaysAuthenticate: boolean;
}

const curves = {
  'ecdsa-p256': { jwk: 'P-256', keyType: CKK.EC, parameters: oid(oids.p256), pointBytes: 65 },
  'ecdsa-p384': { jwk: 'P-384', keyType: CKK.EC, parameters: oid(oids.p384), pointBytes: 97 },
  ed25519: { jwk: 'Ed25519', keyType: CKK.EC_EDWARDS, parameters: oid(oids.ed25519), pointBytes: 32 },
} as const satisfies Record<KeyKind, unknown>;

const publicTemplate: Template = [
  [CKA.TOKEN, true],
  [CKA.PRIVATE, false],
  [CKA.VERIFY, true],
];

/** The key signs, does nothing else, and never leaves the token. */
const privateTemplate: Template = [
  [CKA.TOKEN, true],
  [CKA.PRIVATE, true],
  [CKA.SENSITIVE, true],
  [CKA.EXTRACTABLE, false],
  [CKA.SIGN, true],
  [CKA.DECRYPT, false],
  [CKA.UNWRAP, false],
  [CKA.DERIVE, false],
];

const naming = ({ object, id }: Pick<TokenUri, 'object' | 'id'>): Template => [
  ...(object === null ? [] : [[CKA.LABEL, Buffer.from(object)] as const]),
  ...(id === null ? [] : [[CKA.ID, Buffer.from(id, 'hex')] as const]),
];

/** Other programs pair a private key with its public one by CKA_ID, so a new key always gets one. */
const newNaming = ({ object, id }: TokenUri): Template =>
  naming({ object, id: id ?? randomBytes(16).toString('hex') });

function findSlot(library: Cryptoki, uri: TokenUri): Slot {
  const slots = library.slots();
  const [slot, another] = slots.filter(({ id, label, manufacturer, model, serial }) => {
    const has: Record<string, string> = { token: label, manufacturer, model, serial, 'slot-id': String(id) };
    return Object.entries(uri.token).every(([name, value]) => has[name] === value);
  });
  const present = slots.map(({ label, serial }) => `"${label}" (serial ${serial})`).join(', ') || 'none';
  if (slot === undefined)
    throw new TokenError(
      'PKCS11_TOKEN_ABSENT',
      `the token ${tokenName(uri)} is not present (${uri.module} finds ${present}); connect it, or correct the URI`,
    );
  // The PIN of one token must not be tried on another.
  if (another !== undefined)
    throw new TokenError(
      'PKCS11_AMBIGUOUS',
      `several tokens match ${tokenName(uri)} (present are ${present}); add token=LABEL or serial=NUMBER`,
    );
  return slot;
}

/** A logged-in session. Every method throws TokenError or CryptokiError. */
export class TokenSession {
  readonly #library: Cryptoki;
  readonly #slot: Slot;
  readonly #session: Handle;
  readonly #keys = new Map<string, TokenObject>();

  constructor(library: Cryptoki, request: TokenRequest, mayWrite: boolean) {
    this.#library = library;
    this.#slot = findSlot(library, request.uri);
    this.#session = library.openSession(this.#slot.id, mayWrite);
    if ((this.#slot.flags & CKF.LOGIN_REQUIRED) !== 0) this.#logIn(request, CKU.USER);
  }

  #logIn(request: TokenRequest, user: number): void {
    logIn(this.#slot, request, (pin) => this.#library.login(this.#session, user, pin));
  }

  #find(objectClass: number, template: Template): readonly Handle[] {
    return this.#library.find(this.#session, [[CKA.CLASS, objectClass], ...template]);
  }

  key(uri: TokenUri): TokenObject {
    const name = keyName(uri);
    const key = this.#keys.get(name) ?? this.#read(uri, name);
    this.#keys.set(name, key);
    return key;
  }

  #read(uri: TokenUri, name: string): TokenObject {
    const [handle, another] = this.#find(CKO.PRIVATE_KEY, naming(uri));
    if (handle === undefined)
      throw new TokenError(
        'PKCS11_KEY_MISSING',
        `the token "${this.#slot.label}" has no private key ${name}; correct the URI (pkcs11-tool --list-objects shows the keys${uri.id === null ? '' : '; its ID 01ab is written id=%01%ab'})`,
      );
    if (another !== undefined)
      throw new TokenError('PKCS11_AMBIGUOUS', `several keys match ${name}; add the id of the right one`);
    const flag = (type: number): boolean | null => this.#library.flag(this.#session, handle, type);
    const id = this.#library.bytes(this.#session, handle, CKA.ID)?.toString('hex') ?? '';
    const pairing = naming(id === '' ? uri : { object: null, id });
    const publicHandles = this.#find(CKO.PUBLIC_KEY, pairing);
    if (publicHandles.length > 1)
      throw new TokenError(
        'PKCS11_AMBIGUOUS',
        `several public keys have the id of ${name}; remove the wrong one`,
      );
    const spki = this.#publicKey(publicHandles[0], pairing, name);
    const { label, manufacturer, model, serial } = this.#slot;
    const imported = flag(CKA.LOCAL) !== true;
    // An imported key never has CKA_NEVER_EXTRACTABLE. A generated one lacks it if it was locked only later.
    const wasExtractable = !imported && flag(CKA.NEVER_EXTRACTABLE) === false;
    return {
      handle,
      publicHandles,
      spki,
      algorithm: algorithmOf(spki, name),
      alwaysAuthenticate: flag(CKA.ALWAYS_AUTHENTICATE) === true,
      // What a token does not state is taken to be the worse case.
      custody: {
        kind: 'token',
        uri: name,
        token: { label, manufacturer, model, serial },
        extractable: flag(CKA.EXTRACTABLE) !== false || wasExtractable,
        imported,
      },
    };
  }

  /** A private key object does not hold the public key. Some cards have it only in a certificate. */
  #publicKey(handle: Handle | undefined, pairing: Template, name: string): Uint8Array {
    const read = (object: Handle, type: number): Buffer =>
      this.#library.bytes(this.#session, object, type) ?? Buffer.alloc(0);
    if (handle === undefined) {
      const [certificate] = this.#find(CKO.CERTIFICATE, pairing);
      if (certificate !== undefined)
        return spkiOf(new X509Certificate(read(certificate, CKA.VALUE)).publicKey);
      throw new TokenError(
        'PKCS11_KEY_MISSING',
        `the token has no public key or certificate with the id of ${name}; store one beside the private key`,
      );
    }
    const keyType = this.#library.number(this.#session, handle, CKA.KEY_TYPE);
    if (keyType === CKK.RSA) {
      const [n, e] = [read(handle, CKA.MODULUS), read(handle, CKA.PUBLIC_EXPONENT)];
      const key = { kty: 'RSA', n: n.toString('base64url'), e: e.toString('base64url') };
      return spkiOf(createPublicKey({ key, format: 'jwk' }));
    }
    const [parameters, point] = [read(handle, CKA.EC_PARAMS), read(handle, CKA.EC_POINT)];
    // Edwards curves are named by an OID or by a text, so the length of the point decides. Most tokens wrap it in an OCTET STRING.
    const curve = Object.values(curves).find(
      (each) =>
        each.keyType === keyType &&
        (keyType === CKK.EC_EDWARDS || equalBytes(each.parameters, parameters)) &&
        [each.pointBytes, each.pointBytes + 2].includes(point.length),
    );
    if (curve === undefined) throw unsupported(name);
    const algorithm = keyType === CKK.EC ? [oid(oids.ecPublicKey), curve.parameters] : [curve.parameters];
    return sequence(sequence(...algorithm), bitString(point.subarray(-curve.pointBytes)));
  }

  #requireUnused(uri: TokenUri): void {
    const names = [naming({ ...uri, id: null }), naming({ ...uri, object: null })];
    if (names.some((name) => name.length > 0 && this.#find(CKO.PRIVATE_KEY, name).length > 0))
      throw new TokenError(
        'PKCS11_KEY_EXISTS',
        `the token "${this.#slot.label}" already has a key ${keyName(uri)}, which is not replaced; choose another object name`,
      );
  }

  generate(uri: TokenUri, kind: KeyKind): TokenObject {
    this.#requireUnused(uri);
    const name = newNaming(uri);
    this.#library.generateKeyPair(
      this.#session,
      kind === 'ed25519' ? CKM.EC_EDWARDS_KEY_PAIR_GEN : CKM.EC_KEY_PAIR_GEN,
      [...publicTemplate, ...name, [CKA.EC_PARAMS, curves[kind].parameters]],
      [...privateTemplate, ...name],
    );
    return this.key(uri);
  }

  /** If the token has a key of that name already, that key is returned, and the caller compares it. */
  import(uri: TokenUri, { crv, d = '', x = '', y }: JsonWebKey): TokenObject {
    if (this.#find(CKO.PRIVATE_KEY, naming(uri)).length > 0) return this.key(uri);
    this.#requireUnused(uri);
    const curve = Object.values(curves).find(({ jwk }) => jwk === crv);
    if (curve === undefined)
      throw new TokenError('PKCS11_KEY_TYPE', 'only ECDSA P-256, P-384 and Ed25519 keys can be imported');
    const bytes = (text: string): Buffer => Buffer.from(text, 'base64url');
    const point = y === undefined ? bytes(x) : Buffer.concat([Uint8Array.of(4), bytes(x), bytes(y)]);
    const common: Template = [
      [CKA.KEY_TYPE, curve.keyType],
      [CKA.EC_PARAMS, curve.parameters],
      ...newNaming(uri),
    ];
    const create = (objectClass: number, template: Template): Handle =>
      this.#library.create(this.#session, [[CKA.CLASS, objectClass], ...common, ...template]);
    // The public key first, so that no private key is ever without one. A crash in between leaves it behind, and it is replaced here.
    const value: Template = [[CKA.EC_POINT, octetString(point)]];
    for (const left of this.#find(CKO.PUBLIC_KEY, [...naming(uri), ...value]))
      this.#library.destroy(this.#session, left);
    const publicHandle = create(CKO.PUBLIC_KEY, [...publicTemplate, ...value]);
    try {
      create(CKO.PRIVATE_KEY, [...privateTemplate, [CKA.VALUE, bytes(d)]]);
    } catch (error) {
      this.#library.destroy(this.#session, publicHandle);
      throw error;
    }
    return this.key(uri);
  }

  destroy({ handle, publicHandles }: TokenObject): void {
    this.#keys.clear();
    for (const object of [handle, ...publicHandles]) this.#library.destroy(this.#session, object);
  }

  sign(key: TokenObject, message: Uint8Array, request: TokenRequest): Uint8Array {
    const sign = (mechanism: number, data: Uint8Array): Buffer => {
      this.#library.signInit(this.#session, mechanism, key.handle);
      if (key.alwaysAuthenticate) this.#logIn(request, CKU.CONTEXT_SPECIFIC);
      return this.#library.sign(this.#session, data);
    };
    if (key.algorithm === 'ed25519') return sign(CKM.EDDSA, message);
    if (key.algorithm === 'rsa-pkcs1-sha256') return sign(CKM.SHA256_RSA_PKCS, message);
    // CKM_ECDSA takes the hash, and gives r ‖ s where X.509 wants a DER sequence.
    const hash = createHash(key.algorithm === 'ecdsa-p256-sha256' ? 'sha256' : 'sha384');
    const raw = sign(CKM.ECDSA, hash.update(message).digest());
    const halves = [raw.subarray(0, raw.length / 2), raw.subarray(raw.length / 2)];
    return sequence(...halves.map((half) => integer(BigInt(`0x0${half.toString('hex')}`))));
  }
}

const unsupported = (name: string): TokenError =>
  new TokenError(
    'PKCS11_KEY_TYPE',
    `${name} is of a type that is not allowed; use an ECDSA P-256, P-384 or Ed25519 key`,
  );

function algorithmOf(spki: Uint8Array, name: string): SignatureAlgorithm {
  try {
    return keyAlgorithm(spki);
  } catch {
    throw unsupported(name);
  }
}
