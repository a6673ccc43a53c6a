/** Writes a ZIP file. Names are given as Latin-1 text of their bytes, so that they can be in any encoding. */

import { crc32, deflateRawSync } from 'node:zlib';

const numbers = (width: 2 | 4, ...values: readonly number[]): Buffer => {
  const bytes = Buffer.alloc(width * values.length);
  values.forEach((value, i) => bytes.writeUIntLE(value, i * width, width));
  return bytes;
};

/** The extra field that gives the name in UTF-8, beside the name of the header. */
export function unicodePathField(headerName: string, name: string): Buffer {
  const data = Buffer.concat([
    Buffer.of(1),
    numbers(4, crc32(Buffer.from(headerName, 'latin1'))),
    Buffer.from(name),
  ]);
  return Buffer.concat([numbers(2, 0x7075, data.length), data]);
}

/** @param claimed what the headers say instead of the truth */
export function zipOf(
  entries: readonly (readonly [name: string, bytes: Uint8Array, extra?: Uint8Array])[],
  claimed: {
    readonly flags?: number;
    readonly method?: number;
    readonly size?: number;
    readonly crc?: number;
    readonly mode?: number;
  } = {},
): Buffer {
  let body = Buffer.alloc(0);
  let directory = Buffer.alloc(0);
  for (const [text, bytes, extra = Buffer.alloc(0)] of entries) {
    const { flags = 0, method = 8, size = bytes.length, crc = crc32(bytes) } = claimed;
    const name = Buffer.from(text, 'latin1');
    const packed = method === 0 ? bytes : deflateRawSync(bytes);
    const header = [
      numbers(2, 20, flags, method, 0, 33),
      numbers(4, crc, packed.length, size),
      numbers(2, name.length, extra.length),
    ];
    directory = Buffer.concat([
      directory,
      numbers(4, 0x02014b50),
      numbers(2, 20),
      ...header,
      numbers(2, 0, 0, 0, 0, claimed.mode ?? 0),
      numbers(4, body.length),
      name,
      extra,
    ]);
    body = Buffer.concat([body, numbers(4, 0x04034b50), ...header, name, extra, packed]);
  }
  const end = [
    numbers(4, 0x06054b50, 0),
    numbers(2, entries.length, entries.length),
    numbers(4, directory.length, body.length),
    numbers(2, 0),
  ];
  return Buffer.concat([body, directory, ...end]);
}

/** The data of the last entry stays, but the directory no longer lists it. */
export function withoutLastListing(zip: Buffer): Buffer {
  const last = zip.lastIndexOf('PK\x01\x02');
  const end = Buffer.from(zip.subarray(-22));
  for (const at of [8, 10]) end.writeUInt16LE(end.readUInt16LE(at) - 1, at);
  end.writeUInt32LE(last - end.readUInt32LE(16), 12);
  return Buffer.concat([zip.subarray(0, last), end]);
}
