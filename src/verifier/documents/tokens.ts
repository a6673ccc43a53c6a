/** Finds the time-stamp tokens of a folder without comparing them with their documents, so that a check can prepare their evidence. */

import type { TimeStampToken } from '#evidence/time-stamp-token.js';
import { isAsked, type Folder } from './folder.js';
import { isPdfName } from './names.js';
import { outcomes, unlessUnreadable } from './outcomes.js';
import { checkStampFile } from './matching/detached.js';
import { findUncompared, hasPdfHeader } from './pdf/stamps.js';
import { withOpenFile, type ByteSource } from './source.js';
import { readStampFile } from './stamp-file.js';
import { isFinding, isStamp, type Found } from './stamp.js';

/** No answer may depend on the result, because it can lack a token, such as one in a damaged PDF. Never throws, whatever the files hold. */
export async function* tokensIn({
  files,
  evidence,
  zips,
  matches,
}: Folder): AsyncGenerator<TimeStampToken, void> {
  const beside = [...(matches?.links.values() ?? [])].flat().map(({ stampFile }) => stampFile);
  const searched = new Set([...files.filter(isAsked), ...beside]);
  for (const file of [...evidence, ...zips.keys()]) searched.delete(file);
  for (const file of searched) {
    const found = await unlessUnreadable(withOpenFile(file, (source) => findIn(file.name, source)));
    for (const { token } of (found ?? []).filter(isFinding).filter(isStamp)) yield token;
  }
}

async function findIn(name: string, source: ByteSource): Promise<readonly Found[]> {
  if (await hasPdfHeader(source)) return findUncompared(source);
  const stampFile = await readStampFile(name, source);
  if (stampFile !== null) return checkStampFile(stampFile, outcomes.contentMissing);
  return isPdfName(name) ? findUncompared(source) : [];
}
