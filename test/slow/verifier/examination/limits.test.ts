/** Tests that no file within the stated limits exhausts a heap of 256 MB. */

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { encode } from '#base/cbor.js';
import { decodeDoubtsFile, encodeDoubtsFile } from '#evidence/doubts/file.js';
import { decodeBracket, encodeBracket } from '#evidence/moment/bracket.js';
import { encodeSupplement } from '#evidence/moment/supplement.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { directoryFor } from '../../../support/directory-for.js';
import { zipOf } from '../../../support/verifier/documents/zip.js';
import { StampingTsa } from '../../../support/verifier/entry/stamping-tsa.js';

const invoice = bytesOf('an invoice');

/** A file of this type, with so many empty maps in the place of one value. */
function withEmptyMaps(fields: Record<string, string | number>, count: number): Uint8Array {
  const [start = '', end = ''] = Buffer.from(encode(fields)).toString('latin1').split('dHERE');
  const head = Buffer.of(0x9a, 0, 0, 0, 0);
  head.writeUInt32BE(count, 1);
  return Buffer.concat([
    Buffer.from(start, 'latin1'),
    head,
    Buffer.alloc(count, 0xa0),
    Buffer.from(end, 'latin1'),
  ]);
}

test('files that would decode to gigabytes are set aside in a heap of 256 MB, and the others get their answers', async (t) => {
  t.timeout(300_000);
  const scene = new StampingTsa();
  const token = scene.stamp(invoice);
  const [bracket = token, doubts = token] = (await scene.settle().fetch()).files;
  const maps = (type: string, count = 3_000_000) => withEmptyMaps({ v: 1, type, files: 'HERE' }, count);
  const decoded = decodeDoubtsFile(doubts);
  const record = {
    leaf: new Uint8Array(1),
    index: 0,
    path: Array.from({ length: 64 }, () => new Uint8Array(32)),
  };
  /** Well formed, and 4 MB in the heap. */
  const supplement = (i: number) =>
    encodeSupplement({
      checkpoint: Uint8Array.of(i),
      receipts: [],
      records: Array.from({ length: 512 }, () => record),
      units: [],
    });
  const proofOf = (files: readonly Uint8Array[]) => encodeProofFile([{ token: scene.read, files }]);
  const hostile = {
    'maps.proof': maps('proof'),
    'maps.evidence': maps('coverage'),
    'maps.tokens': maps('tokenLists'),
    'maps.bracket': maps('bracket'),
    'maps.bin': withEmptyMaps({ v: 1, document: 'HERE' }, 3_000_000),
    'type.proof': withEmptyMaps({ v: 1, type: 'HERE' }, 3_000_000),
    'part.proof': proofOf([maps('supplement')]),
    'list.doubts': encodeDoubtsFile({ ...decoded, own: { ...decoded.own, leaf: maps('doubts') } }),
    'receipt.bracket': encodeBracket({ ...decodeBracket(bracket), receipts: [maps('receipt', 1_040_000)] }),
    'many.zip': zipOf(
      Array.from({ length: 80 }, (_, i) => [`${i}.proof`, proofOf([supplement(i)])] as const),
    ),
  };
  const folder = directoryFor(t);
  const files = {
    genesis: scene.genesis,
    'a.txt': invoice,
    'a.tsr': token,
    'a.txt.proof': await scene.proof(),
    ...hostile,
  };
  for (const [name, bytes] of Object.entries(files)) writeFileSync(join(folder, name), bytes);
  const program = join(import.meta.dirname, '../../../support/verifier/small-heap-process.js');
  const words = ['--max-old-space-size=256', program, folder, String(scene.now.getTime())];
  const { stdout } = await promisify(execFile)(process.execPath, words);
  t.deepEqual(JSON.parse(stdout), ['yes', 'yes', 'yes', 'yes']);
});
