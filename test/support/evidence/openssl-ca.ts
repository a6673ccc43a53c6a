/** Provides a CA whose certificates, CRLs and OCSP responses OpenSSL writes, and the time-stamping units that it certifies. */

import { execFileSync } from 'node:child_process';
import { createPublicKey, generateKeyPairSync, sign, X509Certificate, type KeyObject } from 'node:crypto';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { concat } from '#base/bytes.js';
import type { PosixSeconds } from '#base/calendar.js';
import { sha256 } from '#base/crypto.js';
import { bitString, encode, integer, octetString, oid, sequence, setOf } from '#base/der.js';
import { oids } from '#base/oids.js';
import { NS_PER_S } from '#base/time/types.js';
import { readUnitCertificate, type UnitCertificate } from '#evidence/time-stamp-token.js';
import { encodeGenTime, signToken } from '#lab/rfc3161/token.js';

export const date = (iso: string): PosixSeconds => Date.parse(iso) / 1000;

export const AUTHORITY = ['basicConstraints=critical,CA:true', 'keyUsage=critical,keyCertSign,cRLSign'];
export const UNIT = ['keyUsage=critical,digitalSignature', 'extendedKeyUsage=critical,timeStamping'];
export const RESPONDER = ['extendedKeyUsage=OCSPSigning', 'noCheck=ignored'];

export interface Profile {
  /** Lines of an OpenSSL section. Further sections may follow. */
  readonly extensions?: readonly string[];
  readonly from?: PosixSeconds;
  readonly until?: PosixSeconds;
  /** By default a new key on P-256. */
  readonly key?: KeyObject;
  /** Further arguments of `openssl ca`. */
  readonly signing?: readonly string[];
  readonly serial?: number;
}

export interface Revoked {
  readonly holder: Holder;
  readonly at: PosixSeconds;
  /** As in OpenSSL's index, such as `superseded`, or `keyTime,20270101000000Z` for a compromise with its date. */
  readonly reason?: string;
}

export interface CrlOptions {
  readonly from: PosixSeconds;
  readonly until: PosixSeconds;
  readonly revoked?: readonly Revoked[];
  readonly extensions?: readonly string[];
  /** The number of other certificates that it lists. */
  readonly others?: number;
  /** By default `sha256`. */
  readonly digest?: string;
}

let folder: string | undefined;
let lastSerial = 0x1000;

function newFolder(): string {
  if (folder === undefined) {
    const made = mkdtempSync(join(tmpdir(), 'taa-ca-'));
    process.once('exit', () => rmSync(made, { recursive: true, force: true }));
    folder = made;
  }
  const own = join(folder, String(++lastSerial));
  mkdirSync(own);
  return own;
}

const stamp = (at: PosixSeconds): string =>
  `${new Date(at * 1000).toISOString().slice(0, 19).replaceAll(/\D/g, '')}Z`;
const evenHex = (value: number | bigint): string =>
  value
    .toString(16)
    .toUpperCase()
    .padStart(8, '0')
    .replace(/^(00)+/, '');

/** Runs OpenSSL in a new folder with these files. @returns the file `out` */
function openssl(files: Readonly<Record<string, string>>, args: readonly string[]): Buffer {
  const cwd = newFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  execFileSync('openssl', args, { cwd, stdio: 'pipe' });
  return readFileSync(join(cwd, 'out'));
}

const configuration = (extensions: readonly string[]): string =>
  [
    ...['[ca]', 'default_ca=d', '[d]', 'database=index', 'serial=serial', 'new_certs_dir=.'],
    ...['default_md=sha256', 'policy=p', 'unique_subject=no', 'crlnumber=number'],
    ...['[p]', 'organizationName=optional', 'commonName=supplied', '[extensions]', ...extensions, ''],
  ].join('\n');

const indexLine = (serial: number | bigint, revoked?: Omit<Revoked, 'holder'>): string => {
  const revocation = revoked && [stamp(revoked.at).slice(2), revoked.reason].filter(Boolean).join(',');
  return `${revoked ? 'R' : 'V'}\t491231000000Z\t${revocation ?? ''}\t${evenHex(serial)}\tunknown\t/CN=${serial}\n`;
};

const algorithmOf = (key: KeyObject): Uint8Array =>
  sequence(oid(key.asymmetricKeyType === 'ec' ? oids.ecdsaSha256 : oids.rsaSha256));

/** A request without a name or attributes. `openssl req` would cost a process for each certificate. */
function requestFor(key: KeyObject): string {
  const spki = createPublicKey(key).export({ format: 'der', type: 'spki' });
  const info = sequence(integer(0), sequence(), spki, encode(0xa0, new Uint8Array(0)));
  return inPem('CERTIFICATE REQUEST', sequence(info, algorithmOf(key), bitString(sign('sha256', info, key))));
}

/** A key with its certificate. */
export class Holder {
  readonly key: KeyObject;
  readonly certificate: Uint8Array;
  readonly pem: string;

  /** @param subject a common name, or a name such as `/O=Example/CN=Unit` @param issuer null for a root */
  constructor(subject: string, issuer: Holder | null = null, profile: Profile = {}) {
    const { extensions = AUTHORITY, from = date('2020-01-01'), until = date('2099-01-01') } = profile;
    this.key = profile.key ?? generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey;
    const files = {
      ...(issuer === null ? {} : issuer.#files()),
      key: pemOf(this.key),
      csr: requestFor(this.key),
      cnf: configuration(extensions),
      index: '',
      serial: evenHex(profile.serial ?? ++lastSerial),
    };
    const name = subject.startsWith('/') ? subject : `/CN=${subject}`;
    const signer = issuer === null ? ['-selfsign', '-keyfile', 'key'] : ['-cert', 'ca', '-keyfile', 'ca.key'];
    const dates = ['-startdate', stamp(from), '-enddate', stamp(until)];
    this.pem = openssl(files, [
      ...['ca', '-batch', '-notext', '-config', 'cnf', '-extensions', 'extensions'],
      ...['-in', 'csr', '-utf8', '-subj', name, '-out', 'out'],
      ...signer,
      ...dates,
      ...(profile.signing ?? []),
    ]).toString();
    this.certificate = new Uint8Array(new X509Certificate(this.pem).raw);
  }

  get fields(): UnitCertificate {
    return readUnitCertificate(this.certificate) as UnitCertificate;
  }

  issue(subject: string, profile: Profile = {}): Holder {
    return new Holder(subject, this, profile);
  }

  issueUnit(subject: string, profile: Profile = {}): Holder {
    return new Holder(subject, this, { extensions: UNIT, ...profile });
  }

  /** In DER. */
  crl({ from, until, revoked = [], extensions = [], others = 0, digest = 'sha256' }: CrlOptions): Uint8Array {
    const lines = [
      ...revoked.map((one) => indexLine(one.holder.fields.serial, one)),
      ...Array.from({ length: others }, (_, i) =>
        indexLine(0x1000_0000 + i, { at: from, reason: 'superseded' }),
      ),
    ];
    const files = { ...this.#files(), cnf: configuration(extensions), index: lines.join(''), number: '01' };
    const dates = ['-crl_lastupdate', stamp(from), '-crl_nextupdate', stamp(until)];
    const pem = openssl(files, [
      ...['ca', '-gencrl', '-config', 'cnf', '-cert', 'ca', '-keyfile', 'ca.key'],
      ...['-crlexts', 'extensions', '-md', digest, '-out', 'out', ...dates],
    ]);
    return Buffer.from(pem.toString().replaceAll(/^-----.*/gm, ''), 'base64');
  }

  /** OpenSSL dates a response by this machine's clock, and this one is current for a day. @param status by default `good` */
  ocsp(holder: Holder, status?: Omit<Revoked, 'holder'> | 'unknown', responder: Holder = this): Uint8Array {
    const index = status === 'unknown' ? indexLine(1) : indexLine(holder.fields.serial, status);
    const files = {
      ...this.#files(),
      index,
      unit: holder.pem,
      signer: responder.pem,
      key: pemOf(responder.key),
    };
    return openssl(files, [
      ...['ocsp', '-index', 'index', '-CA', 'ca', '-rsigner', 'signer', '-rkey', 'key', '-ndays', '1'],
      ...['-issuer', 'ca', '-cert', 'unit', '-no_nonce', '-respout', 'out'],
    ]);
  }

  /** A token of this unit. @param carried the certificates in the token */
  stamp(
    at: PosixSeconds,
    digest: Uint8Array = new Uint8Array(32),
    carried: readonly Holder[] = [this],
  ): Uint8Array {
    const imprint = sequence(sequence(oid(oids.sha256)), octetString(digest));
    const genTime = encodeGenTime(BigInt(at) * NS_PER_S, 0);
    const certificateId = sequence(sequence(sequence(octetString(sha256(this.certificate)))));
    return signToken(sequence(integer(1), oid('1.2.3'), imprint, integer(++lastSerial), genTime), {
      hash: { name: 'sha256', oid: oids.sha256 },
      signerId: sequence(this.fields.issuer, integer(this.fields.serial)),
      algorithm: algorithmOf(this.key),
      attributes: [sequence(oid(oids.signingCertificateV2), setOf(certificateId))],
      certificate: carried.length === 0 ? null : concat(carried.map(({ certificate }) => certificate)),
      sign: (message) => sign('sha256', message, this.key),
    });
  }

  #files(): Record<string, string> {
    return { ca: this.pem, 'ca.key': pemOf(this.key) };
  }
}

const pemOf = (key: KeyObject): string => key.export({ format: 'pem', type: 'pkcs8' }).toString();

/** Makes a value at its first use, because a machine without OpenSSL must still load the file of a skipped test. */
export function lazily<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

export const inPem = (label: string, der: Uint8Array): string =>
  `-----BEGIN ${label}-----\n${Buffer.from(der)
    .toString('base64')
    .replaceAll(/.{64}(?=.)/g, '$&\n')}\n-----END ${label}-----\n`;
