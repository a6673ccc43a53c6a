/** Decides whether the document that a PDF shows today is the one that it showed at the end of an earlier revision. */

import type { Reason } from '#evidence/reasons/reason.js';
import type { Addition } from '#evidence/reasons/table.js';
import { CHUNK_BYTES, readBetween, type ByteSource } from '../source.js';
import { Comparison, findEncryptionDifference } from './allowed-changes.js';
import { AppendedBytes, readRemainingObjects } from './appended-bytes.js';
import { limits, PdfError } from './errors.js';
import { PdfFile } from './file.js';
import { latin1 } from './objects.js';
import { Revision } from './revision.js';

/** What happened to a PDF after a revision. With `visibleSignature` nothing else changed, but such a signature can show anything. */
export type LaterRevisions =
  | { readonly verdict: 'unchanged' | 'visibleSignature'; readonly additions: readonly Addition[] }
  | { readonly verdict: 'changed' | 'cannotTell'; readonly reason: Reason };

/**
 * @param signedEnds where the revisions end whose signatures were examined
 * @returns a function that compares the revision which ends at `end` with the last one. Its calls share their work and the limits, and must
 * come in turn. It throws only what `source` throws.
 */
export function revisionComparer(
  source: ByteSource,
  signedEnds: ReadonlySet<number> = new Set(),
): (end: number) => Promise<LaterRevisions> {
  const file = new PdfFile(source);
  const results = new Map<number, LaterRevisions>();
  let last: Promise<Revision> | undefined;
  let appended: AppendedBytes | undefined;
  let trimmedSize: number | undefined;
  return async (end) => {
    try {
      if (end === source.size || end >= (trimmedSize ??= await file.trimEnd(source.size)))
        return { verdict: 'unchanged', additions: [] };
      const after = await (last ??= Revision.last(file));
      appended ??= new AppendedBytes(after);
      const result =
        results.get(end) ?? (await compare(await after.earlier(end), after, appended, signedEnds));
      results.set(end, result);
      return result;
    } catch (error) {
      if (error instanceof PdfError) return { verdict: 'cannotTell', reason: error.reason };
      throw error;
    }
  };
}

const visibleAdditions: readonly Addition[] = ['visibleSignature', 'visibleStamp', 'visibleField'];

async function compare(
  before: Revision,
  after: Revision,
  appended: AppendedBytes,
  signedEnds: ReadonlySet<number>,
): Promise<LaterRevisions> {
  const encryption = await findEncryptionDifference(before, after);
  if (encryption !== null) return { verdict: 'changed', reason: encryption };
  const comparison = await Comparison.of(before, after, signedEnds);
  const reason = await comparison.findDifference();
  if (reason !== null) return { verdict: 'changed', reason };
  const { equality, additions } = comparison;
  if (equality.uncertainty !== null) throw equality.uncertainty;
  await appended.explainAfter(before);
  await readRemainingObjects(before, after, equality);
  return {
    verdict: visibleAdditions.some((one) => additions.has(one)) ? 'visibleSignature' : 'unchanged',
    additions: [...additions].sort(),
  };
}

/** Three ends for each of ten times as many revisions as can be compared, so that a file beyond that limit is told so, and not called altered. */
const MAX_REVISION_ENDS = 3 * 10 * limits['cross-reference sections'];

/** The last lengths that the file may have had before, ascending: after each `%%EOF`, and after each byte of its line end. */
export async function revisionEnds(source: ByteSource): Promise<readonly number[]> {
  let ends: number[] = [];
  for (let start = 0; start < source.size; start += CHUNK_BYTES) {
    const chunk = await readBetween(source, start, start + CHUNK_BYTES + '%%EOF\r\n'.length);
    for (const { index, 0: marker } of latin1.decode(chunk).matchAll(/%%EOF\r?\n?/g))
      for (let length = '%%EOF'.length; index < CHUNK_BYTES && length <= marker.length; length++)
        ends.push(start + index + length);
    ends = ends.slice(-MAX_REVISION_ENDS);
  }
  return ends.filter((end) => end < source.size);
}
