/**
 * Imports PKCS#12 files (RFC 7292), the form in which commercial certificate authorities and browsers hand out keys. Such files are never
 * written, because node-forge would protect them with HMAC-SHA-1. node-forge decodes the container; the key and the certificates come out as
 * DER, and the project's own parsers check them like any others.
 */

import { createHmac, createPrivateKey, type KeyObject } from 'node:crypto';
import forge from 'node-forge';
import { equalBytes } from '#base/bytes.js';
import { parseCertificate, type Certificate } from '#base/x509.js';
import { explainWrongFile } from './foreign-files.js';
import { passphraseSpellings, decodeUtf8OrNull } from './passphrase.js';
import { spkiOf } from './signer.js';

export class Pkcs12Error extends Error {
  readonly code = 'PKCS12_UNREADABLE';
  override readonly name = 'Pkcs12Error';
}

export interface Pkcs12Contents {
  readonly key: KeyObject;
  /** The certificate of the key. */
  readonly certificate: Certificate;
  /** The other certificates in the file. */
  readonly authorities: readonly Certificate[];
}

/**
 * @param name of the file, for messages
 * @throws Pkcs12Error, or CertificateError when a certificate is outside the allow-list
 */
export function readPkcs12(file: Uint8Array, passphrase: Uint8Array, name: string): Pkcs12Contents {
  const bags = openContainer(file, passphrase, name);
  const keys = bags.filter(
    (bag) => bag.type === forge.pki.oids['pkcs8ShroudedKeyBag'] || bag.type === forge.pki.oids['keyBag'],
  );
  const [keyBag] = keys;
  if (!keyBag || keys.length > 1)
    throw new Pkcs12Error(`${name} holds ${keys.length} keys; export exactly one`);
  const key = toKey(keyBag);
  const spki = spkiOf(key);
  const certificates = bags
    .filter((bag) => bag.type === forge.pki.oids['certBag'])
    .map((bag) => parseCertificate(certificateDer(bag)));
  const certificate = certificates.find((candidate) => equalBytes(candidate.spki, spki));
  if (!certificate) throw new Pkcs12Error(`${name} holds no certificate of its key; export the two together`);
  return { key, certificate, authorities: certificates.filter((candidate) => candidate !== certificate) };
}

type Asn1 = forge.asn1.Asn1;

/** PFX (RFC 7292 §4): version, the content as octets, and its MAC, which `openssl pkcs12 -nomac` leaves out. */
function openContainer(file: Uint8Array, passphrase: Uint8Array, name: string): readonly forge.pkcs12.Bag[] {
  let pfx: Asn1;
  let content: string;
  try {
    pfx = forge.asn1.fromDer(forge.util.createBuffer(Buffer.from(file)));
    content = octetsOf(child(pfx, 1, 1, 0));
  } catch (cause) {
    throw new Pkcs12Error(`${name} ${explainWrongFile('pkcs12', name, file)}`, { cause });
  }
  const mac = (pfx.value as Asn1[])[2];
  const texts = textsOf(passphrase).filter((text) => mac === undefined || hasMac(mac, content, text));
  for (const text of texts) {
    const bags = bagsIn(pfx, content, text);
    if (bags !== null) return bags;
  }
  throw new Pkcs12Error(
    mac !== undefined && texts.length > 0
      ? `${name} is encrypted with an unsupported method, though the passphrase is right; export it with AES-256 (openssl pkcs12 -export)`
      : `${name}: the passphrase is wrong, or the file is damaged`,
  );
}

/** The candidate passwords: each spelling as text, and with each byte as one character, as OpenSSL before 1.1.0 read it. */
function textsOf(passphrase: Uint8Array): readonly string[] {
  const spellings = passphraseSpellings(passphrase);
  const texts = spellings.flatMap((bytes) => decodeUtf8OrNull(bytes) ?? []);
  return [...new Set([...texts, ...spellings.map((bytes) => Buffer.from(bytes).toString('latin1'))])];
}

/** The key of the MAC comes from the passphrase as BMPString (RFC 7292 appendix B.1). */
function hasMac(mac: Asn1, content: string, text: string): boolean {
  const name = forge.pki.oids[forge.asn1.derToOid(child(mac, 0, 0, 0).value as string)] ?? '';
  const digest = { sha1: 'sha1', sha256: 'sha256', sha384: 'sha384', sha512: 'sha512' }[name];
  if (digest === undefined)
    throw new Pkcs12Error(
      'the MAC of the file is of an unsupported type; export it with openssl pkcs12 -export -macalg sha256',
    );
  const hash = forge.md.algorithms[digest as 'sha256'].create();
  const iterations = (mac.value as Asn1[])[2];
  const count =
    iterations === undefined ? 1 : Number(`0x${forge.util.bytesToHex(iterations.value as string)}`);
  const salt = forge.util.createBuffer(octetsOf(child(mac, 1)));
  const key = forge.pkcs12.generateKey(text, salt, 3, count, hash.digestLength, hash).getBytes();
  const made = createHmac(digest, Buffer.from(key, 'latin1')).update(content, 'latin1').digest();
  return made.equals(Buffer.from(octetsOf(child(mac, 0, 1)), 'latin1'));
}

/**
 * The parts of the content may be encrypted in different ways, and each way has its own encoding of the passphrase: the old schemes
 * take a BMPString, PBKDF2 takes UTF-8 (and took a BMPString in Firefox until 2017).
 * @returns null when a part cannot be decrypted
 */
function bagsIn(pfx: Asn1, content: string, text: string): readonly forge.pkcs12.Bag[] | null {
  const utf8 = Buffer.from(text).toString('latin1');
  const bmp = Buffer.from(`${text}\0`, 'utf16le').swap16().toString('latin1');
  const found: forge.pkcs12.Bag[] = [];
  for (const part of forge.asn1.fromDer(content).value as Asn1[]) {
    const bags = [...new Set([text, utf8, bmp])].map((password) => bagsOf(pfx, part, password));
    const opened = bags.find((each) => each !== null);
    if (opened == null) return null;
    found.push(...opened);
  }
  return found;
}

/** Decrypts one part. node-forge takes one passphrase per file, so it gets a file with only this part; the MAC was verified before. */
function bagsOf(pfx: Asn1, part: Asn1, password: string): readonly forge.pkcs12.Bag[] | null {
  const { create, toDer, Class, Type } = forge.asn1;
  const whole = create(Class.UNIVERSAL, Type.SEQUENCE, true, [part]);
  const octets = create(Class.UNIVERSAL, Type.OCTETSTRING, false, toDer(whole).getBytes());
  const data = create(Class.UNIVERSAL, Type.SEQUENCE, true, [
    child(pfx, 1, 0),
    { ...child(pfx, 1, 1), value: [octets] },
  ]);
  const alone = create(Class.UNIVERSAL, Type.SEQUENCE, true, [child(pfx, 0), data]);
  try {
    return forge.pkcs12
      .pkcs12FromAsn1(alone, true, password)
      .safeContents.flatMap(({ safeBags }) => safeBags);
  } catch {
    return null;
  }
}

/** The ASN.1 element at this path. @throws TypeError if there is none */
function child(from: Asn1, ...path: readonly number[]): Asn1 {
  return path.reduce((node, i) => {
    const next = Array.isArray(node.value) ? node.value[i] : undefined;
    if (next === undefined) throw new TypeError('the structure is not that of a PKCS#12 file');
    return next;
  }, from);
}

/** Firefox and macOS write long octet strings in pieces. */
const octetsOf = ({ value }: Asn1): string =>
  typeof value === 'string' ? value : value.map(octetsOf).join('');

/** node-forge knows RSA keys as numbers and leaves all others as ASN.1. */
function toKey(bag: forge.pkcs12.Bag): KeyObject {
  const info = bag.key ? forge.pki.wrapRsaPrivateKey(forge.pki.privateKeyToAsn1(bag.key)) : bag.asn1;
  try {
    return createPrivateKey({ key: Buffer.from(derOf(info)), format: 'der', type: 'pkcs8' });
  } catch (cause) {
    throw new Pkcs12Error('the key in the file is of an unsupported type; use ECDSA P-256', { cause });
  }
}

function certificateDer(bag: forge.pkcs12.Bag): Uint8Array {
  return derOf(bag.cert ? forge.pki.certificateToAsn1(bag.cert) : bag.asn1);
}

const derOf = (asn1: forge.asn1.Asn1): Uint8Array =>
  new Uint8Array(Buffer.from(forge.asn1.toDer(asn1).getBytes(), 'binary'));
