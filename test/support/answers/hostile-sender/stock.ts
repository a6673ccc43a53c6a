/** Collects the genuine evidence files that a sender can get about a token in a simulation, and makes the sender's random choice among them. */

import { kindOfEvidence } from '#evidence/file-kinds.js';
import { openMomentFile } from '#evidence/moment/files.js';
import { encodeTokenListsFile } from '#evidence/moment/list-file.js';
import type { Prng } from '../../simulation/prng.js';
import { S } from '../../simulation/units.js';
import { excerptIn, fetchFiles, fetchFilesNear, type Files } from '../evidence.js';
import type { LogCopy } from '../log-copy.js';

/** How far from the token the other moments lie. */
const OFFSETS_S = [-86_400, -600, -60, -10, -2, 10, 60, 600, 3 * 86_400];

/** Each entry has the files of one request: for any device, at any date, and for the token or another moment. */
export type Stock = readonly Files[];

/** @param logs the log at several dates */
export async function collectStock(logs: readonly LogCopy[], token: Uint8Array, prng: Prng): Promise<Stock> {
  const stock: Files[] = [];
  for (const log of logs)
    for (const { device } of log.devices) {
      stock.push(await fetchFiles(log, device, token));
      stock.push(await fetchFilesNear(log, device, token, prng.pick(OFFSETS_S) * S));
    }
  return stock.filter((files) => files.length > 0);
}

/** The files of up to three requests, of which some lose parts, and some doubts files of any date. */
export function chooseFiles(stock: Stock, prng: Prng): Files {
  const requests = Array.from({ length: prng.pick([1, 1, 2, 3]) }, () => prng.pick(stock));
  const chosen = requests.flatMap((files) => (prng.chance(0.6) ? withoutSome(files, prng) : files));
  const doubts = stock.flat().filter((file) => kindOfEvidence(file) === 'doubts');
  return [...chosen, ...doubts.filter(() => prng.chance(1 / doubts.length))];
}

function withoutSome(files: Files, prng: Prng): Files {
  const kept = prng.pick([0.5, 0.8]);
  const some = <T>(parts: readonly T[]): T[] => parts.filter(() => prng.chance(kept));
  return files
    .filter(() => prng.chance(0.85))
    .map((file) => {
      const { lists } = openMomentFile(file);
      if (lists !== undefined) return encodeTokenListsFile({ ...lists, records: some(lists.records) });
      const excerpt = excerptIn(file);
      return excerpt?.encode({ receipts: some(excerpt.receipts), records: some(excerpt.records) }) ?? file;
    });
}

/** For the report of a violation. */
export function describeFiles(files: Files): string {
  const describe = (file: Uint8Array): string => {
    const { excerpt, isSupplement, device } = openMomentFile(file);
    if (excerpt === null) return `${kindOfEvidence(file)} of ${device}`;
    const records = excerpt.records.map(({ index }) => index).join(' ');
    return `${isSupplement ? 'supplement' : 'bracket'} of ${device} with ${excerpt.receipts.length} receipts and records [${records}]`;
  };
  return files.map(describe).join(', ');
}
