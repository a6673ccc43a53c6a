/**
 * Chooses the *loose* files that are relevant to a moment: brackets, supplements and receipts that were given outside any proof file. A
 * proof file says which token each of its parts is for, but a loose file does not.
 */

import { max, min } from '#base/time/arithmetic.js';
import type { TaiInterval, TaiNs } from '#base/time/types.js';
import { decodeReceipt } from '../log/receipt.js';
import { encodeBracket } from '../moment/bracket.js';
import type { Evidence } from '../moment/evidence.js';
import type { Bracket, Source } from './sources.js';

/** So many files are simply read together. A folder with a bracket for each of 2,000 documents must not cost 2,000 brackets a token. */
const FEW_FILES = 32;

export interface LooseAudits {
  readonly ok: true;
  readonly bracket: Bracket;
  /** Null for an empty bracket, which names no device. */
  readonly device: string | null;
  /** Tells the logs before and after a recovery apart, whose records cannot be read together. Null for an empty bracket. */
  readonly history: string | null;
  /** When its passed audits were measured. */
  readonly passes: readonly TaiNs[];
}

export const historyOf = ({ recoveries }: Evidence): string =>
  recoveries.map(({ version, node, lastIndex }) => [version, node, lastIndex]).join();

/** @param evidence what the file alone holds; null if it is empty */
export const looseAudits = (bracket: Bracket, evidence: Evidence | null): LooseAudits => ({
  ok: true,
  bracket,
  device: evidence?.device ?? null,
  history: evidence && historyOf(evidence),
  passes: evidence?.passes.map(({ measured }) => measured.latest) ?? [],
});

/** A proof file has no place for a bare receipt. @param receipt verified */
export function bracketOfReceipt(receipt: Uint8Array): Uint8Array {
  const { checkpoint, members } = decodeReceipt(receipt);
  return encodeBracket({ checkpoint, members, receipts: [receipt], records: [], units: null });
}

/** One source for each history. */
export function looseSourcesFor(files: readonly LooseAudits[], moment: TaiInterval): readonly Source[] {
  const chosen =
    files.length <= FEW_FILES ? files : groupedByLog(files).flatMap((own) => around(own, moment));
  const histories = new Set(chosen.flatMap(({ history }) => history ?? []));
  if (histories.size === 0 && chosen.length > 0) histories.add('');
  const isOfOtherMoments = !chosen.some((file) => spans(file, moment));
  return [...histories].map((one) => ({
    ok: true,
    isOfOtherMoments,
    brackets: chosen.filter(({ history }) => (history ?? one) === one).map(({ bracket }) => bracket),
    coverage: [],
    lists: [],
  }));
}

const spans = ({ passes }: LooseAudits, { earliest, latest }: TaiInterval): boolean =>
  passes.some((time) => time <= latest) && passes.some((time) => time >= earliest);

function groupedByLog(files: readonly LooseAudits[]): readonly (readonly LooseAudits[])[] {
  const groups = new Map<string, LooseAudits[]>();
  for (const file of files) {
    const key = `${file.device} ${file.history}`;
    const group = groups.get(key) ?? [];
    group.push(file);
    groups.set(key, group);
  }
  return [...groups.values()];
}

/**
 * The files with the nearest passes on both sides of the moment, those without a pass, and the one with the newest pass, which can settle
 * the answer. No genuine pass is nearer than those of the moment's own bracket, so further files never displace that bracket.
 */
function around(files: readonly LooseAudits[], { earliest, latest }: TaiInterval): readonly LooseAudits[] {
  const all = files.flatMap(({ passes }) => passes);
  const before = all.filter((time) => time < earliest);
  const after = all.filter((time) => time > latest);
  const from = before.length === 0 ? earliest : before.reduce(max);
  const until = after.length === 0 ? latest : after.reduce(min);
  const newest = all.reduce(max, until);
  const isNeeded = (time: TaiNs): boolean => (from <= time && time <= until) || time === newest;
  return files.filter(({ passes }) => passes.length === 0 || passes.some(isNeeded));
}
