/**
 * The file `OUT.pending`, which notes the irreversible steps that a key ceremony has taken. Keys can be generated, moved or destroyed only once, so
 * without this file a mistyped name or a crash would leave them without minutes for ever. The file is removed when the minutes are written.
 */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { encode } from '#base/cbor.js';
import { decodeMap, orNull } from '#base/cbor-reader.js';
import { writeFileAtomically } from '#platform/files/atomic-file.js';
import { readCeremonyKey, type CeremonyKey } from '#state-machine/register/ceremony.js';

export interface Progress {
  /** The script that has run to its end: its SHA-256, and its start in POSIX milliseconds. */
  readonly script?: { readonly digest: Uint8Array; readonly began: number } | undefined;
  /** The keys whose destruction has begun, with the locations by which the command line named them. */
  readonly destroying: readonly { readonly named: string; readonly key: CeremonyKey }[];
  /** The keys that were still in files when an import began. */
  readonly moving?: readonly CeremonyKey[] | undefined;
}

const fileOf = (out: string): string => `${out}.pending`;

export const saveProgress = (out: string, { script, destroying, moving }: Progress): Promise<void> =>
  writeFileAtomically(
    fileOf(out),
    encode({
      script: script && { ...script },
      destroying: destroying.map(({ named, key }) => ({ named, key: { ...key } })),
      moving: moving?.map((key) => ({ ...key })),
    }),
  );

/** Null if there is no such file, or it is not one of ours. */
export function readProgress(out: string): Progress | null {
  if (!existsSync(fileOf(out))) return null;
  return orNull(() =>
    decodeMap(readFileSync(fileOf(out)), 'progress', (reader) => ({
      script: reader.optionalMap('script', (run) => ({
        digest: run.bytes('digest'),
        began: run.uint('began'),
      })),
      destroying: reader.maps('destroying', (one) => ({
        named: one.text('named'),
        key: one.map('key', readCeremonyKey),
      })),
      moving: reader.has('moving') ? reader.maps('moving', readCeremonyKey) : undefined,
    })),
  );
}

export const removeProgress = (out: string): void => rmSync(fileOf(out), { force: true });
