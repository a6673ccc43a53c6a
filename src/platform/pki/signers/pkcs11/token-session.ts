/** Finds, generates, imports and destroys the keys on a PKCS#11 token, and signs with those keys. This code runs in ./signer-process.ts. */

import { createHash, createPublicKey, randomBytes, X509Certificate, type webcrypto } from 'node:crypto';
import { equalBytes } from '#base/bytes.js';
import { MIN_RSA_BITS, nodeVerifier, type SignatureAlgorithm } from '#base/crypto.js';
import { bitString, integer, octetString, oid, sequence } from '#base/der.js';
import { oids } from '#base/oids.js';
import { keyAlgorithm } from '#base/x509.js';
import { spkiOf, type KeyKind } from '../../signer.js';
import type { TokenCustody } from '../stored-key.js';
import {
  CKA,
  CKF,
  CKK,
  CKM,
  CKO,
  CKU,
  CryptokiError,
  type Cryptoki,
  type Handle,
  type Slot,
  type Template,
} from './cryptoki.js';
import { TokenError } from './errors.js';
import { logIn } from './login.js';
import { PROBE, type TokenRequest } from './protocol.js';
import { keyName, tokenName, type TokenUri } from './uri.js';

export interface TokenObject {
  readonly handle: Handle;
  /** The attributes that select the object with its public key. */
  readonly pairing: Template;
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

/** Tokens disagree about the template of a public key, so these are tried in turn. That of the private key never varies. */
const publicTemplates: readonly Template[] = [
  [
    [CKA.TOKEN, true],
    [CKA.PRIVATE, false],
    [CKA.VERIFY, true],
  ],
  // tpm2-pkcs11 refuses CKA_VERIFY for a key that may not decrypt.
  [
    [CKA.TOKEN, true],
    [CKA.PRIVATE, false],
  ],
  [
    [CKA.TOKEN, true],
    [CKA.PRIVATE, true],
    [CKA.VERIFY, true],
  ],
];

/** PKCS#11 3.0 also names an Edwards curve by a PrintableString, and some tokens know no other form. */
const curveNames = (kind: KeyKind): readonly Uint8Array[] => [
  curves[kind].parameters,
  ...(kind === 'ed25519' ? [Buffer.from('\x13\x0cedwards25519')] : []),
];

/** Stops at the first choice that the token accepts. If there is none, the error names the first refusal and the remedy. */
function firstAccepted<Choice, Result>(
  choices: readonly Choice[],
  attempt: (choice: Choice) => Result,
  failure: (refusal: string) => string,
): Result {
  let first: CryptokiError | undefined;
  for (const choice of choices) {
    try {
      return attempt(choice);
    } catch (error) {
      if (!(error instanceof CryptokiError)) throw error;
      first ??= error;
    }
  }
  throw new TokenError('PKCS11_FAILED', failure(first?.message ?? ''));
}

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
    // RFC 7512 writes a slot in decimal, but pkcs11-tool shows it in hexadecimal.
    return Object.entries(uri.token).every(
      ([name, value]) =>
        has[name] === (name === 'slot-id' && /^0x[0-9a-f]+$/i.test(value) ? String(BigInt(value)) : value),
    );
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
    const pairing = this.#pairing(handle, uri);
    const [publicHandle, second] = this.#find(CKO.PUBLIC_KEY, pairing);
    if (second !== undefined)
      throw new TokenError(
        'PKCS11_AMBIGUOUS',
        `several public keys have the id of ${name}; remove the wrong one`,
      );
    const spki = this.#publicKey(publicHandle, pairing, name);
    const { label, manufacturer, model, serial } = this.#slot;
    const imported = flag(CKA.LOCAL) !== true;
    // An imported key never has CKA_NEVER_EXTRACTABLE. A generated one lacks it if it was locked only later.
    const wasExtractable = !imported && flag(CKA.NEVER_EXTRACTABLE) === false;
    return {
      handle,
      pairing,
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

  /** The halves of a pair share their id. If several pairs have that id, the label tells them apart. */
  #pairing(privateKey: Handle, uri: TokenUri): Template {
    const read = (type: number): Buffer =>
      this.#library.bytes(this.#session, privateKey, type) ?? Buffer.alloc(0);
    const id = read(CKA.ID);
    if (id.length === 0) return naming(uri);
    const byId: Template = [[CKA.ID, id]];
    return this.#find(CKO.PRIVATE_KEY, byId).length > 1 ? [...byId, [CKA.LABEL, read(CKA.LABEL)]] : byId;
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
      const n = read(handle, CKA.MODULUS);
      const e = read(handle, CKA.PUBLIC_EXPONENT);
      const key = { kty: 'RSA', n: n.toString('base64url'), e: e.toString('base64url') };
      return spkiOf(createPublicKey({ key, format: 'jwk' }));
    }
    const parameters = read(handle, CKA.EC_PARAMS);
    const point = read(handle, CKA.EC_POINT);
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
    const mechanism = kind === 'ed25519' ? CKM.EC_EDWARDS_KEY_PAIR_GEN : CKM.EC_KEY_PAIR_GEN;
    const templates = curveNames(kind).flatMap((curve) =>
      publicTemplates.map((template): Template => [...template, ...name, [CKA.EC_PARAMS, curve]]),
    );
    return this.#removingOnFailure(name, () => {
      firstAccepted(
        templates,
        (template) =>
          this.#removingOnFailure(name, () =>
            this.#library.generateKeyPair(this.#session, mechanism, template, [...privateTemplate, ...name]),
          ),
        (refusal) =>
          `the token "${this.#slot.label}" does not generate an ${kind} key (${refusal}); if it has such keys, make one with the vendor's tool, and add --existing-keys`,
      );
      return this.key(uri);
    });
  }

  /** A new key that cannot be used would block its name, so whatever has that name is removed again. */
  #removingOnFailure<T>(name: Template, work: () => T): T {
    try {
      return work();
    } catch (error) {
      try {
        for (const objectClass of [CKO.PRIVATE_KEY, CKO.PUBLIC_KEY]) this.#destroyAll(objectClass, name);
      } catch {
        // The first error is the one to report. The next attempt names the key that is left.
      }
      throw error;
    }
  }

  #destroyAll(objectClass: number, template: Template): void {
    for (const object of this.#find(objectClass, template)) this.#library.destroy(this.#session, object);
  }

  /** If the token has a key of that name already, that key is returned, and the caller compares it. */
  import(uri: TokenUri, key: webcrypto.JsonWebKey, request: TokenRequest): TokenObject {
    const kind = (['ecdsa-p256', 'ecdsa-p384', 'ed25519'] as const).find(
      (each) => curves[each].jwk === key.crv,
    );
    const [present, another] = this.#find(CKO.PRIVATE_KEY, naming(uri));
    if (present !== undefined) {
      if (kind !== undefined && another === undefined) this.#completePair(present, uri, kind, key, request);
      return this.key(uri);
    }
    this.#requireUnused(uri);
    if (kind === undefined)
      throw new TokenError('PKCS11_KEY_TYPE', 'only ECDSA P-256, P-384 and Ed25519 keys can be imported');
    // Earlier releases stored the public key first, and a crash may have left it behind.
    this.#destroyAll(CKO.PUBLIC_KEY, [...naming(uri), [CKA.EC_POINT, pointOf(key)]]);
    const name = newNaming(uri);
    const value = Buffer.from(key.d ?? '', 'base64url');
    return this.#removingOnFailure(name, () => {
      // The private key first: some tokens derive the public key from it, and refuse one that comes alone.
      const handle = this.#create(CKO.PRIVATE_KEY, kind, [[...privateTemplate, ...name, [CKA.VALUE, value]]]);
      this.#completePair(handle, uri, kind, key, request);
      return this.key(uri);
    });
  }

  /** Stores the public key beside a private key that has none, as after a crash or an import with the vendor's tool. */
  #completePair(
    handle: Handle,
    uri: TokenUri,
    kind: KeyKind,
    key: webcrypto.JsonWebKey,
    request: TokenRequest,
  ): void {
    const pairing = this.#pairing(handle, uri);
    if ([CKO.PUBLIC_KEY, CKO.CERTIFICATE].some((each) => this.#find(each, pairing).length > 0)) return;
    const spki = spkiOf(createPublicKey({ key, format: 'jwk' }));
    const algorithm = keyAlgorithm(spki);
    const alwaysAuthenticate = this.#library.flag(this.#session, handle, CKA.ALWAYS_AUTHENTICATE) === true;
    const signature = this.sign({ handle, algorithm, alwaysAuthenticate }, PROBE, request);
    if (!nodeVerifier.verify(algorithm, spki, PROBE, signature))
      throw new TokenError(
        'PKCS11_KEY_DIFFERS',
        `${keyName(uri)} is another key than the one to import; choose another object name`,
      );
    const name = new Map([...naming(uri), ...pairing]);
    this.#create(
      CKO.PUBLIC_KEY,
      kind,
      publicTemplates.map((template): Template => [...template, ...name, [CKA.EC_POINT, pointOf(key)]]),
    );
  }

  #create(objectClass: number, kind: KeyKind, templates: readonly Template[]): Handle {
    const common: Template = [
      [CKA.CLASS, objectClass],
      [CKA.KEY_TYPE, curves[kind].keyType],
    ];
    return firstAccepted(
      curveNames(kind).flatMap((curve) =>
        templates.map((template): Template => [...common, [CKA.EC_PARAMS, curve], ...template]),
      ),
      (template) => this.#library.create(this.#session, template),
      (refusal) =>
        `the token "${this.#slot.label}" does not import an ${kind} key (${refusal}); import it under this name with the vendor's tool, then repeat the command, which adopts it`,
    );
  }

  destroy(uri: TokenUri, { handle, pairing }: TokenObject): void {
    this.#keys.clear();
    this.#library.destroy(this.#session, handle);
    // OpenPGP cards report success and keep the key.
    if (this.#find(CKO.PRIVATE_KEY, naming(uri)).length > 0)
      throw new TokenError(
        'PKCS11_FAILED',
        `the token still has ${keyName(uri)}, although it reported its destruction; destroy the key with the vendor's tool, and try again`,
      );
    // Found anew, because some tokens remove both halves at once.
    this.#destroyAll(CKO.PUBLIC_KEY, pairing);
  }

  sign(
    key: Pick<TokenObject, 'handle' | 'algorithm' | 'alwaysAuthenticate'>,
    message: Uint8Array,
    request: TokenRequest,
  ): Uint8Array {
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

/** The value of CKA_EC_POINT. */
function pointOf({ x = '', y }: webcrypto.JsonWebKey): Uint8Array {
  const bytes = (text: string): Buffer => Buffer.from(text, 'base64url');
  return octetString(y === undefined ? bytes(x) : Buffer.concat([Uint8Array.of(4), bytes(x), bytes(y)]));
}

function algorithmOf(spki: Uint8Array, name: string): SignatureAlgorithm {
  const key = createPublicKey({ key: Buffer.from(spki), format: 'der', type: 'spki' });
  const bits = key.asymmetricKeyDetails?.modulusLength;
  if (bits !== undefined && bits < MIN_RSA_BITS)
    throw new TokenError(
      'PKCS11_KEY_TYPE',
      `${name} is an RSA key of ${bits} bits, but at least ${MIN_RSA_BITS} are needed; use a longer key, or an ECDSA key`,
    );
  try {
    return keyAlgorithm(spki);
  } catch {
    throw unsupported(name);
  }
}
