/** Finds the token files and detached signatures among the files of a check, and reads what they state. */

import type { TaiNs } from '#base/time/types.js';
import { MAX_SIGNATURES } from '../limits.js';
import { recall } from '../memory.js';
import { isPdfName } from '../names.js';
import { unlessUnreadable } from '../outcomes.js';
import { hasStamps, stampTokensIn } from '../signatures/cades.js';
import { withOpenFile, type DocumentFile } from '../source.js';
import { imprintOf, readStampFile, timeOfToken } from '../stamp-file.js';
import type { Imprint } from '../stamp.js';

export interface Detached {
  readonly file: DocumentFile;
  /** Null for a signature without signed attributes. */
  readonly imprint: Imprint | null;
  /** The times that its tokens state. Nothing has verified them. */
  readonly times: readonly TaiNs[];
  readonly isSignature: boolean;
  /** False for a bare signature, which dates nothing but may show an edit. */
  readonly hasStamps: boolean;
}

export async function* detachedAmong(files: readonly DocumentFile[]): AsyncGenerator<Detached, void> {
  for (const file of files.filter(({ name }) => !isPdfName(name))) {
    const found = await unlessUnreadable(recall(file, 'detached', () => readDetached(file)));
    if (found) yield { ...found, file };
  }
}

async function readDetached(file: DocumentFile): Promise<Omit<Detached, 'file'> | null> {
  const read = await withOpenFile(file, (source) => readStampFile(file.name, source));
  const imprint = read && imprintOf(read);
  if (read?.is === 'token' && imprint !== null)
    return { imprint, times: timesOf([read.bytes]), isSignature: false, hasStamps: true };
  if (read?.is !== 'cades' || read.data.content !== null) return null;
  const times = timesOf(stampTokensIn(read.data).slice(0, MAX_SIGNATURES));
  return { imprint, times, isSignature: true, hasStamps: hasStamps(read.data) };
}

const timesOf = (tokens: readonly Uint8Array[]): readonly TaiNs[] =>
  tokens.map(timeOfToken).filter((time) => time !== null);
