/** Examines documents before their tokens are judged, so that the evidence of many tokens can be fetched at once from a cluster or a web server. */

import type { AskTaas } from '#evidence/answer/token-verdict.js';
import type { FileWithStamps } from './folder-stamps.js';
import { isStamp, type FoundStamp } from './stamp.js';

/** Two batches are announced, so that the second is fetched while the first is judged. */
const BATCH_DOCUMENTS = 256;

/** Yields the same documents in the same order. @param isWanted must hold only for a stamp that will be judged, because a server may learn of its hour */
export async function* lookAhead(
  documents: AsyncIterable<FileWithStamps>,
  { expect }: AskTaas,
  isWanted: (stamp: FoundStamp) => boolean,
): AsyncGenerator<FileWithStamps, void> {
  if (expect === undefined) {
    yield* documents;
    return;
  }
  const waiting: FileWithStamps[] = [];
  const release = (count: number): readonly FileWithStamps[] => {
    const stamps = waiting.flatMap(({ findings }) => findings.filter(isStamp)).filter(isWanted);
    expect(stamps.map(({ token }) => token));
    return waiting.splice(0, count);
  };
  for await (const document of documents)
    if (waiting.push(document) === 2 * BATCH_DOCUMENTS) yield* release(BATCH_DOCUMENTS);
  yield* release(waiting.length);
}
