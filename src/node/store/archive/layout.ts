/**
 * The layout of an archive: plain files that can be read and verified without this program (docs/reference/formats.md, "Archive").
 *
 *    ARCHIVE                      "taa-archive 1"
 *    UNFINISHED                   exists from the start of an export until its end
 *    README.txt, docs/, verifier/ what a reader needs (./enclosures.ts)
 *    genesis
 *    checkpoint                   the end of the archive; replacing this file commits an export
 *    tile/                        bundles and tiles as in a backup, and the partial ones of `checkpoint`
 *    bodies/<hash>.<salt>         as in a backup
 *    body-names                   their names, for a medium that shortens them
 *    checked                      what the next export may skip (../backup/recheck.ts); no verifier reads it
 *    anchors/<leaf>.*             the checkpoint and the outside token of each `anchor` record
 *    exports/<size>/              the files that belong to one checkpoint (`ExportFile`)
 *    SHA256SUMS                   covers the files that the tree does not
 */

import { entriesPath, fullTiles, MAX_TILE_LEVEL, partialWidth, tilePath } from '#audit/tiles.js';
import { bytesOf, concat } from '#base/bytes.js';
import { checksumOf, encodeChecksums, type Checksums } from '#platform/files/checksums.js';

export { CHECKSUMS, checksumOf, type Checksums } from '#platform/files/checksums.js';

export const FORMAT_FILE = 'ARCHIVE';
export const FORMAT = 'taa-archive 1\n';
export const BODY_NAMES = 'body-names';
export const UNFINISHED = 'UNFINISHED';

/**
 * - `checkpoint` and `members`: the signed note, and the membership changes that lead to it;
 * - `registrations`: the positions of the records that register devices and their units, which saves a reader from scanning the log;
 * - `evidence.ers`: the evidence record, once there is one. It keeps the folder alive after later exports.
 */
export const exportFiles = ['checkpoint', 'members', 'registrations', 'evidence.ers'] as const;
export type ExportFile = (typeof exportFiles)[number];

export const exportPath = (size: number, file: ExportFile): string => `exports/${size}/${file}`;

export const levels: readonly number[] = Array.from({ length: MAX_TILE_LEVEL + 1 }, (_, level) => level);

export const partialTilePath = (size: number, level: number): string =>
  tilePath(level, fullTiles(size, level), partialWidth(size, level));

export const partialBundlePath = (size: number): string =>
  entriesPath(fullTiles(size, 0), partialWidth(size, 0));

/** The partial tiles and the partial bundle of a tree. A level whose tiles are all full has none. */
export const partialPaths = (size: number): readonly string[] => [
  ...levels.filter((level) => partialWidth(size, level) > 0).map((level) => partialTilePath(size, level)),
  ...(partialWidth(size, 0) > 0 ? [partialBundlePath(size)] : []),
];

/** The last line is a comment, which `sha256sum --check` skips. It holds the hash of the lines above, so damage to the list is told apart. */
export function encodeChecksumList(checksums: Checksums): Uint8Array {
  const lines = encodeChecksums(new Map([...checksums].sort(([a], [b]) => (a < b ? -1 : 1))));
  return concat([lines, bytesOf(`# ${checksumOf(lines)}\n`)]);
}

/** No part of a path begins with a dot, so that none leads out of the archive. */
const CHECKSUM_LINE = /^([0-9a-f]{64}) {2}(\w[\w.-]*(?:\/\w[\w.-]*)*)$/;
const LAST_LINE_BYTES = 67;

/** Null for anything that `encodeChecksumList` would not have written. */
export function decodeChecksumList(bytes: Uint8Array): Checksums | null {
  const textOf = (part: Uint8Array): string => Buffer.from(part).toString('latin1');
  const lines = bytes.subarray(0, -LAST_LINE_BYTES);
  if (textOf(bytes.subarray(-LAST_LINE_BYTES)) !== `# ${checksumOf(lines)}\n`) return null;
  const checksums = new Map<string, string>();
  for (const line of textOf(lines).split('\n').slice(0, -1)) {
    const [, hash, file] = CHECKSUM_LINE.exec(line) ?? [];
    if (hash === undefined || file === undefined) return null;
    checksums.set(file, hash);
  }
  return checksums;
}
