/** Encrypts PDFs with the standard security handler, without the product's PDF code. A slow test checks that MuPDF and Poppler can render the results. */

import { createCipheriv, createHash } from 'node:crypto';
import { pdfBytes, pdfText, type Protection } from './pdf-updates.js';

type Method = 'V2' | 'AESV2' | 'AESV3' | 'Identity';

export interface Handler {
  readonly version: number;
  readonly revision: number;
  readonly bits: number;
  readonly streams: Method;
  /** By default that of the streams. */
  readonly strings?: Method;
  readonly hasPlainMetadata?: boolean;
}

export const handlers = {
  'RC4 of 40 bits': { version: 1, revision: 2, bits: 40, streams: 'V2' },
  'RC4 of 40 bits in revision 3': { version: 1, revision: 3, bits: 40, streams: 'V2' },
  'RC4 of 128 bits': { version: 2, revision: 3, bits: 128, streams: 'V2' },
  'RC4 as a crypt filter': { version: 4, revision: 4, bits: 128, streams: 'V2' },
  'AES-128': { version: 4, revision: 4, bits: 128, streams: 'AESV2' },
  'AES-128 and plain metadata': {
    version: 4,
    revision: 4,
    bits: 128,
    streams: 'AESV2',
    hasPlainMetadata: true,
  },
  'AES-256 in revision 5': { version: 5, revision: 5, bits: 256, streams: 'AESV3' },
  'AES-256': { version: 5, revision: 6, bits: 256, streams: 'AESV3' },
} as const satisfies Record<string, Handler>;

const PADDING = Buffer.from('28bf4e5e4e758a4164004e56fffa01082e2e00b6d0683e802f0ca9fe6453697a', 'hex');
/** Everything but printing is forbidden. */
const PERMISSIONS = Buffer.from('c4f0ffff', 'hex');

const digest = (name: string, ...parts: readonly (Uint8Array | string)[]): Buffer =>
  parts.reduce((hash, part) => hash.update(part), createHash(name)).digest();

function rc4(key: Uint8Array, data: Uint8Array): Buffer {
  const box = Buffer.from(Array.from({ length: 256 }, (_, i) => i));
  const at = (index: number): number => box.readUInt8(index % 256);
  const swap = (a: number, b: number): unknown => ([box[a % 256], box[b % 256]] = [at(b), at(a)]);
  for (let i = 0, j = 0; i < 256; i++) swap(i, (j += at(i) + (key[i % key.length] ?? 0)));
  let j = 0;
  return Buffer.from(
    data.map((byte, i) => {
      swap(i + 1, (j += at(i + 1)));
      return byte ^ at(at(i + 1) + at(j));
    }),
  );
}

function aes(key: Uint8Array, iv: Uint8Array, data: Uint8Array, isPadded = false): Buffer {
  const cipher = createCipheriv(`aes-${key.length * 8}-cbc`, key, iv).setAutoPadding(isPadded);
  return Buffer.concat([cipher.update(data), cipher.final()]);
}

function hashOfRevision6(password: string, salt: Buffer): Buffer {
  let hash = digest('sha256', password, salt);
  let last = 0;
  for (let round = 0; round < 64 || last > round - 32; round++) {
    const repeated = pdfBytes((password + pdfText(hash)).repeat(64));
    const mixed = aes(hash.subarray(0, 16), hash.subarray(16, 32), repeated);
    hash = digest(`sha${256 + 128 * Number(BigInt(`0x${mixed.toString('hex', 0, 16)}`) % 3n)}`, mixed);
    last = mixed.readUInt8(mixed.length - 1);
  }
  return hash.subarray(0, 32);
}

/** The file's key, and the strings of the encryption dictionary. Nobody knows the owner's password. */
function keyAndStrings(handler: Handler, password: string, id: Buffer): [Buffer, Record<string, Buffer>] {
  const { revision, bits, hasPlainMetadata = false } = handler;
  const O = digest(revision < 5 ? 'sha256' : 'sha384', id);
  if (revision >= 5) {
    const key = digest('sha256', 'key', id);
    const zeros = Buffer.alloc(16);
    const hash = (salt: Buffer): Buffer =>
      revision === 5 ? digest('sha256', password, salt) : hashOfRevision6(password, salt);
    const rights = pdfBytes(`${pdfText(PERMISSIONS)}\xff\xff\xff\xff${hasPlainMetadata ? 'F' : 'T'}adb0000`);
    const U = Buffer.concat([hash(id.subarray(0, 8)), id]);
    const UE = aes(hash(id.subarray(8)), zeros, key);
    return [key, { O, OE: O.subarray(0, 32), U, UE, Perms: aes(key, zeros, rights) }];
  }
  const padded = Buffer.concat([pdfBytes(password), PADDING], 32);
  const mark = Buffer.alloc(hasPlainMetadata ? 4 : 0, 0xff);
  let key = digest('md5', padded, O, PERMISSIONS, id, mark).subarray(0, bits / 8);
  if (revision === 2) return [key, { O, U: rc4(key, PADDING) }];
  for (let i = 0; i < 50; i++) key = digest('md5', key).subarray(0, bits / 8);
  let check = digest('md5', PADDING, id);
  for (let i = 0; i < 20; i++)
    check = rc4(
      key.map((byte) => byte ^ i),
      check,
    );
  return [key, { O, U: Buffer.concat([check], 32) }];
}

/** Enough for the strings of these tests, which have no nested parentheses. */
const STRING = /\((?:\\.|[^\\)])*\)|(?<!<)<[\da-f\s]*>/gs;

const bytesOfString = (text: string): Buffer =>
  text.startsWith('<')
    ? Buffer.from(text.replace(/[<>\s]/g, ''), 'hex')
    : pdfBytes(
        text
          .slice(1, -1)
          .replace(/\\(\d{3}|\n)/g, (_, code: string) =>
            code === '\n' ? '' : String.fromCharCode(parseInt(code, 8)),
          ),
      );

/** @param seed determines the key */
export function protect(handler: Handler, { password = '', seed = 0 } = {}): Protection {
  const { version, revision, bits, streams, strings = streams, hasPlainMetadata = false } = handler;
  const id = digest('md5', String(seed));
  const [fileKey, values] = keyAndStrings(handler, password, id);
  let count = 0;
  const encrypted = (method: Method, number: number, data: Buffer): Buffer => {
    if (method === 'Identity') return data;
    const place = Buffer.of(number, number >> 8, number >> 16, 0, 0);
    const ownKey = digest('md5', fileKey, place, method === 'AESV2' ? 'sAlT' : '').subarray(0, bits / 8 + 5);
    if (method === 'V2') return rc4(ownKey, data);
    const iv = digest('md5', id, String(count++));
    return Buffer.concat([iv, aes(method === 'AESV3' ? fileKey : ownKey, iv, data, true)]);
  };
  const nameOf = (method: Method): string => (method === 'Identity' ? method : 'StdCF');
  const filters = `/CF << /StdCF << /CFM /${streams === 'Identity' ? strings : streams} /Length ${bits / 8} >> >> /StmF /${nameOf(streams)} /StrF /${nameOf(strings)}`;
  const settings = [
    `/Filter /Standard /V ${version} /R ${revision} /Length ${bits} /P ${PERMISSIONS.readInt32LE()}`,
    ...Object.entries(values).map(([key, value]) => `/${key} <${value.toString('hex')}>`),
    version >= 4 ? filters : '',
    hasPlainMetadata ? '/EncryptMetadata false' : '',
  ];
  return {
    entries: ` /Encrypt << ${settings.join(' ')} >> /ID [<${id.toString('hex')}> <00>]`,
    encrypt(number, body) {
      const [, dictionary = body, data] = /^(.*?)\nstream\n(.*)\nendstream$/s.exec(body) ?? [];
      const head = body.includes('/ByteRange')
        ? dictionary
        : dictionary.replace(
            STRING,
            (text) => `<${encrypted(strings, number, bytesOfString(text)).toString('hex')}>`,
          );
      if (data === undefined) return head;
      const isPlain = head.includes('/Crypt') || (hasPlainMetadata && head.includes('/Type /Metadata'));
      const stored = encrypted(isPlain ? 'Identity' : streams, number, pdfBytes(data));
      return `${head.replace(/\/Length \d+/, `/Length ${stored.length}`)}\nstream\n${pdfText(stored)}\nendstream`;
    },
  };
}
