/**
 * Identifies a file that should hold a key or certificate but is in another format, and suggests the command to convert it. File names vary
 * between programs, so only the contents are examined.
 */

import { shellQuote } from '#base/safe-text.js';
import { textOf } from '#base/unicode.js';
import { DerReader, Tag } from '#base/der.js';
import { decodePastedPem, decodePem } from '#base/pem.js';
import { minIterations } from './passphrase.js';

/** What the file should hold. `plainKey` is a key in the clear, for laboratories. */
export type ExpectedContent = 'key' | 'plainKey' | 'certificate' | 'publicKey' | 'pkcs12';

type Kind =
  | 'certificate'
  | 'trustedCertificate'
  | 'request'
  | 'pkcs7'
  | 'pkcs12'
  | 'key'
  | 'publicKey'
  | 'rsaPublicKey'
  | 'opensshKey'
  | 'opensshPublicKey'
  | 'puttyKey'
  | 'javaStore'
  | 'openPgp'
  | 'webPage';

const names: Readonly<Record<Kind, string>> = {
  certificate: 'a certificate',
  trustedCertificate: 'a certificate with trust settings of OpenSSL',
  request: 'a certificate request',
  pkcs7: 'certificates as PKCS#7 (.p7b)',
  pkcs12: 'a key and certificates as PKCS#12 (.p12, .pfx)',
  key: 'a private key in another form',
  publicKey: 'a public key',
  rsaPublicKey: 'an RSA public key in an older form',
  opensshKey: 'a private key of OpenSSH',
  opensshPublicKey: 'a public key of OpenSSH',
  puttyKey: 'a private key of PuTTY',
  javaStore: 'a key store of Java (JKS)',
  openPgp: 'an OpenPGP key',
  webPage: 'a web page',
};

/** The first match wins. PEM-style headers come first, because they are unambiguous. */
const textMarkers: readonly (readonly [mark: RegExp, kind: Kind])[] = [
  [/^-----BEGIN OPENSSH PRIVATE KEY-----/m, 'opensshKey'],
  [/^-----BEGIN ([A-Z]+ )?PRIVATE KEY-----/m, 'key'],
  [/^-----BEGIN (X509 )?CERTIFICATE-----/m, 'certificate'],
  [/^-----BEGIN TRUSTED CERTIFICATE-----/m, 'trustedCertificate'],
  [/^-----BEGIN (NEW )?CERTIFICATE REQUEST-----/m, 'request'],
  [/^-----BEGIN PKCS7-----/m, 'pkcs7'],
  [/^-----BEGIN PUBLIC KEY-----/m, 'publicKey'],
  [/^-----BEGIN RSA PUBLIC KEY-----/m, 'rsaPublicKey'],
  [/^-----BEGIN PGP /m, 'openPgp'],
  [/^PuTTY-User-Key-File-/, 'puttyKey'],
  [/^(ssh-|ecdsa-sha2-|sk-)\S+ AAAA/, 'opensshPublicKey'],
  [/^\s*<(!doctype|html|\?xml)/i, 'webPage'],
];

/** Identifies DER files by the tags of the elements of the outermost sequence. */
const derShapes: readonly (readonly [tags: RegExp, kind: Kind])[] = [
  [/^06 a0/, 'pkcs7'],
  [/^02 30( 30)?$/, 'pkcs12'],
  [/^02 (30 04|04|02 02)/, 'key'],
  [/^30 04$/, 'key'],
  [/^30 03$/, 'publicKey'],
  [/^30 30 03$/, 'certificate'],
];

interface DetectedFormat {
  readonly kind: Kind;
  readonly isDer: boolean;
}

function kindOf(bytes: Uint8Array): DetectedFormat | null {
  const magic = Buffer.from(bytes.subarray(0, 4)).toString('hex');
  if (magic === 'feedfeed' || magic === 'cececece') return { kind: 'javaStore', isDer: true };
  const text = textOf(bytes);
  const marked = textMarkers.find(([mark]) => mark.test(text));
  if (marked !== undefined) return { kind: marked[1], isDer: false };
  // Firefox and macOS write PKCS#12 files with an indefinite length, which DER does not allow.
  if (magic.startsWith('3080')) return { kind: 'pkcs12', isDer: true };
  try {
    const tags = tagsIn(bytes);
    const kind = derShapes.find(([shape]) => shape.test(tags))?.[1];
    if (kind === undefined) return null;
    // A request begins with its version, a certificate with the tag of its version.
    const inner =
      kind === 'certificate' ? DerReader.whole(bytes, Tag.sequence).into(Tag.sequence).nextTag : null;
    return { kind: inner === Tag.integer ? 'request' : kind, isDer: true };
  } catch {
    return null;
  }
}

/** Every certificate in a file: in PEM, or a single one in DER, as Windows exports it. */
export function certificatesOf(bytes: Uint8Array): readonly Uint8Array[] {
  const found = decodePem(textOf(bytes)).filter(({ label }) => /^(X509 )?CERTIFICATE$/.test(label));
  if (found.length > 0) return found.map(({ der }) => der);
  const { kind, isDer } = kindOf(bytes) ?? {};
  return kind === 'certificate' && isDer === true ? [new Uint8Array(bytes)] : [];
}

function tagsIn(der: Uint8Array): string {
  const reader = DerReader.whole(der, Tag.sequence);
  const tags: string[] = [];
  while (!reader.done) tags.push(reader.any().tag.toString(16).padStart(2, '0'));
  return tags.join(' ');
}

/** Whether the file has blocks of PEM, of which none counts. */
export function isCommentedOut(bytes: Uint8Array): boolean {
  const text = textOf(bytes);
  return decodePem(text).length === 0 && decodePastedPem(text).length > 0;
}

export const COMMENTED_OUT =
  'holds only blocks that are commented out or quoted; to use a block, remove what stands before its -----BEGIN, such as # or >';

/**
 * The rest of an error message that begins with the file's name: what the file holds, and what to do.
 * @param file the path to use in suggested commands
 */
export function explainWrongFile(wanted: ExpectedContent, file: string, bytes: Uint8Array): string {
  if (bytes.length === 0) return 'is empty; restore it from a copy';
  if (isCommentedOut(bytes)) return COMMENTED_OUT;
  const found = kindOf(bytes);
  if (found === null && wanted === 'pkcs12') return 'is not a PKCS#12 file; name another file';
  if (found === null) return `holds no ${contentNames[wanted]} in PEM; name another file`;
  const isKeyWanted = wanted === 'key' || wanted === 'plainKey';
  const says = found.kind === 'key' && !isKeyWanted ? 'a private key' : names[found.kind];
  const command = commandFor(wanted, found, file);
  if (command !== null) return `holds ${says}; convert it: ${command}`;
  return `holds ${says}, not a ${contentNames[wanted]}; ${adviceFor(wanted, found.kind)}`;
}

const contentNames: Readonly<Record<ExpectedContent, string>> = {
  key: 'private key',
  plainKey: 'private key',
  certificate: 'certificate',
  publicKey: 'public key',
  pkcs12: 'PKCS#12 file',
};

/** The advice for a file that cannot be converted. */
function adviceFor(wanted: ExpectedContent, kind: Kind): string {
  if (wanted === 'certificate' && kind === 'request') return 'name the certificate that was issued for it';
  const isOther = ['certificate', 'request', 'key', 'publicKey'].includes(kind);
  return isOther && wanted !== 'pkcs12'
    ? `name the ${contentNames[wanted]} that belongs to it`
    : 'name another file';
}

/** The openssl command that encrypts a key as `protectKey` does. It prompts for the passphrases. */
export const encryptCommand = (file: string): string =>
  `openssl pkcs8 -topk8 -v2 aes-256-cbc -v2prf hmacWithSHA256 -iter ${minIterations} -in ${shellQuote(file)} -out ${shellQuote(`${file}.new`)}`;

/** The command that converts the file to the expected form; null if there is none. */
function commandFor(wanted: ExpectedContent, { kind, isDer }: DetectedFormat, file: string): string | null {
  const from = `${isDer ? '-inform DER ' : ''}-in ${shellQuote(file)}`;
  const to = (end: string): string => shellQuote(`${file}.${end}`);
  const importCommand = (store: string): string =>
    `taactl ca import ${store} --import-passphrase-file FILE ${wanted === 'plainKey' ? '--lab' : '--passphrase-file FILE'} --out DIRECTORY`;
  if (kind === 'pkcs12' && wanted !== 'publicKey' && wanted !== 'pkcs12')
    return importCommand(shellQuote(file));
  if (kind === 'javaStore')
    return `keytool -importkeystore -srckeystore ${shellQuote(file)} -destkeystore ${to('p12')} -deststoretype PKCS12, then ${importCommand(to('p12'))}`;
  switch (wanted) {
    case 'key':
    case 'plainKey': {
      const convert = (source: string): string =>
        wanted === 'key'
          ? encryptCommand(source).replace('-in ', isDer ? '-inform DER -in ' : '-in ')
          : `openssl pkcs8 -topk8 -nocrypt ${isDer ? '-inform DER ' : ''}-in ${shellQuote(source)} -out ${shellQuote(`${source}.new`)}`;
      if (kind === 'key') return convert(file);
      if (kind === 'opensshKey')
        return `cp ${shellQuote(file)} ${to('pem')} && ssh-keygen -p -m PEM -f ${to('pem')} && ${convert(`${file}.pem`)}`;
      if (kind === 'puttyKey')
        return `puttygen ${shellQuote(file)} -O private-openssh -o ${to('pem')} && ${convert(`${file}.pem`)}`;
      return null;
    }
    case 'certificate':
      if (kind === 'pkcs7') return `openssl pkcs7 -print_certs ${from} -out ${to('pem')}`;
      return kind === 'trustedCertificate' ? `openssl x509 ${from} -out ${to('pem')}` : null;
    case 'publicKey':
      return publicKeyCommand(kind, from, shellQuote(file), to('pub'));
    case 'pkcs12':
      return null;
  }
}

function publicKeyCommand(kind: Kind, from: string, file: string, to: string): string | null {
  switch (kind) {
    case 'certificate':
    case 'trustedCertificate':
      return `openssl x509 -noout -pubkey ${from} > ${to}`;
    case 'request':
      return `openssl req -noout -pubkey ${from} > ${to}`;
    case 'key':
      return `openssl pkey -pubout ${from} -out ${to}`;
    case 'publicKey':
      return `openssl pkey -pubin ${from} -out ${to}`;
    case 'rsaPublicKey':
      return `openssl rsa -RSAPublicKey_in ${from} -out ${to}`;
    case 'pkcs12':
      return `openssl pkcs12 -nokeys -in ${file} | openssl x509 -noout -pubkey > ${to}`;
    case 'opensshKey':
    case 'opensshPublicKey':
      return `ssh-keygen -e -m PKCS8 -f ${file} > ${to}`;
    default:
      return null;
  }
}
