/**
 * Merges the doubts files of one device. A *history* is the log between two recoveries. Within a history, a doubt in force never disappears
 * from later files, and only an order amends the doubt. A later file that keeps this rule *continues* an earlier one. Two signed files that
 * break the rule are a *contradiction*: the log was rewritten, or one of its records is false.
 *
 *   the log      ── copied ── doubt 7 ── file E ──
 *   its copy           └──────────────────────────── file L, without doubt 7
 *
 * Invariant: a file is dropped only in favour of a file that continues it, so adding a file never removes a doubt without an order.
 */

import { equalBytes, hexOf } from '#base/bytes.js';
import { max } from '#base/time/arithmetic.js';
import type { Closing } from './closing.js';
import { covers, isOpenEnded, isWithdrawn, type Doubt } from './doubt.js';
import type { VerifiedDoubts } from './file.js';

/** Two doubts files that the TAA has signed, and that cannot both be of one true log. */
export interface Contradiction {
  readonly device: string;
  /** The id of the first doubt that the later file omits, or changes without an order. */
  readonly doubt: number;
  /** The leaf indexes of the records of the two files. */
  readonly earlierLeaf: number;
  readonly laterLeaf: number;
}

export interface MergedDoubts extends VerifiedDoubts {
  readonly contradiction?: Contradiction;
}

/** A doubts file, with the name of the file or the cache that brought it. */
export interface NamedDoubts extends VerifiedDoubts {
  readonly name?: string | undefined;
}

/** A doubt that the newest doubts file lacks. A reader who asks the TAA would not find the doubt, and so must learn where it stands. */
export interface LostDoubt extends Doubt {
  /** Null if the earlier file has no name. */
  readonly keptIn: string | null;
}

export const isLost = (doubt: Doubt): doubt is LostDoubt => 'keptIn' in doubt;

/** Copies of a log reuse ids, so the id alone does not identify a doubt. */
const identityOf = ({ id, cause, reported, node, key }: Doubt): string =>
  [id, cause, reported, node, key && hexOf(key)].join();

/** The doubts in force of `earlier` for which `later` does not account. The reverse shows nothing, because doubts also arrive late with old ids. */
function droppedDoubts(earlier: VerifiedDoubts, later: VerifiedDoubts): readonly Doubt[] {
  const inForce = ({ doubts }: VerifiedDoubts) => doubts.filter(({ proposed }) => proposed !== true);
  const successors = new Map(inForce(later).map((doubt) => [identityOf(doubt), doubt]));
  return inForce(earlier).filter((doubt) => {
    const next = successors.get(identityOf(doubt));
    if (next === undefined) return true;
    const before = doubt.amendment;
    const after = next.amendment;
    if (after?.leaf !== before?.leaf) return (after?.leaf ?? -1) <= earlier.leaf;
    // Audits restate the period of a wrong clock without an order.
    return after?.kind !== before?.kind || !(doubt.cause === 'wrongTime' || covers(next, doubt));
  });
}

export const isOfSameHistory = (a: VerifiedDoubts, b: VerifiedDoubts): boolean =>
  historyOf(a) === historyOf(b);

/** The files that no later one continues, by their leaves: one for each history, unless they contradict each other. */
export const lastOfEachHistory = <T extends VerifiedDoubts>(files: readonly T[]): T[] =>
  files
    .toSorted((a, b) => a.leaf - b.leaf || b.doubts.length - a.doubts.length || Number(a.asOf - b.asOf))
    .reduce<T[]>(
      (kept, later) => [
        ...kept.filter((one) => !isOfSameHistory(one, later) || droppedDoubts(one, later).length > 0),
        later,
      ],
      [],
    );

/** @param files as `lastOfEachHistory` returns them */
function contradictionAmong(files: readonly VerifiedDoubts[]): Contradiction | undefined {
  for (const [i, earlier] of files.entries()) {
    const later = files.slice(i + 1).find((one) => isOfSameHistory(earlier, one));
    const doubt = later && droppedDoubts(earlier, later)[0];
    if (later && doubt)
      return { device: earlier.device, doubt: doubt.id, earlierLeaf: earlier.leaf, laterLeaf: later.leaf };
  }
  return undefined;
}

/** The newest file, with the doubts that a recovery has lost or a contradicting file has dropped. Null without a file. */
export function mergeDoubts(files: readonly NamedDoubts[]): MergedDoubts | null {
  const last = lastOfEachHistory(files);
  const [newest, ...others] = last.toSorted(
    (a, b) => Number(b.asOf - a.asOf) || b.recoveries.length - a.recoveries.length,
  );
  if (newest === undefined) return null;
  const lost = others
    .flatMap((other) =>
      lostDoubts(other, newest).map((doubt): LostDoubt => ({ ...doubt, keptIn: other.name ?? null })),
    )
    .filter((doubt) => !isWithdrawn(doubt));
  const contradiction = contradictionAmong(last);
  return {
    ...newest,
    doubts: [...newest.doubts, ...lost],
    ...(newest.closed && closingAmong([newest, ...others]) === null && { closed: undefined }),
    ...(contradiction && { contradiction }),
  };
}

function lostDoubts(other: VerifiedDoubts, newest: VerifiedDoubts): readonly Doubt[] {
  if (!isOfSameHistory(other, newest))
    return withLaterEnds(other, newest).filter(
      (doubt) => !newest.doubts.some((known) => replaces(known, doubt)),
    );
  const dropped = new Set(droppedDoubts(other, newest));
  return other.doubts.filter(
    (doubt) =>
      dropped.has(doubt) ||
      !newest.doubts.some((known) => known.reported === doubt.reported && replaces(known, doubt)),
  );
}

/**
 * The doubts of a file from before a recovery. An open doubt about a wrong clock takes the end that the newest file gives the same doubt.
 * If the recovery has lost the file's record, the file may know of failures that the later history lacks, so that end is not before the recovery.
 *
 *   survived   ── doubt 7, open ── file ── pass ── recovery ── newest      doubt 7 ends at the pass
 *   lost       ── doubt 7, open ── pass ──┬── recovery ── newest           doubt 7 ends at the recovery
 *                                         └── file
 */
function withLaterEnds(earlier: VerifiedDoubts, newest: VerifiedDoubts): readonly Doubt[] {
  const recoveriesIn = ({ doubts }: VerifiedDoubts) => doubts.filter(({ cause }) => cause === 'recovery');
  const shared = new Set(recoveriesIn(earlier).map(identityOf));
  const further = recoveriesIn(newest).filter((doubt) => !shared.has(identityOf(doubt)));
  if (further.length === 0) return earlier.doubts;
  const isContinued = recoveriesIn(newest).length - further.length === shared.size;
  const losing = further.filter(({ id }) => !isContinued || id <= earlier.leaf);
  // The date of a recovery's record may be one at which cluster time stood still, so the date of the lost file counts too.
  const recovered = losing.flatMap(({ reported, until }) => [reported, until, earlier.asOf]);
  return earlier.doubts.map((doubt) => {
    if (doubt.cause !== 'wrongTime' || !isOpenEnded(doubt)) return doubt;
    const ends = newest.doubts
      .filter((known) => identityOf(known) === identityOf(doubt))
      .map(({ until }) => until);
    return ends.length === 0 ? doubt : { ...doubt, until: [...ends, ...recovered].reduce(max) };
  });
}

/** Whether the files that somebody holds are newer than `fetched`, have a doubt that it lacks, or contradict it. */
export function addsToDoubts(held: readonly VerifiedDoubts[], fetched: VerifiedDoubts): boolean {
  const all: MergedDoubts = mergeDoubts([...held, fetched]) ?? fetched;
  const isNewer = all.leaf !== fetched.leaf || all.asOf !== fetched.asOf;
  return isNewer || all.doubts.length > fetched.doubts.length || all.contradiction !== undefined;
}

/**
 * The closing that these files of one cluster show. Null if a file shows the log open again, because a restored backup does not know of the
 * closing. That file is of a later history, whatever its date.
 */
export function closingAmong(files: readonly VerifiedDoubts[]): Closing | null {
  const isReopened = (final: VerifiedDoubts): boolean =>
    files.some(
      (other) =>
        other.closed === undefined &&
        other.recoveries.length >= final.recoveries.length &&
        historyOf(other) !== historyOf(final),
    );
  return files.find((file) => file.closed !== undefined && !isReopened(file))?.closed ?? null;
}

/** Leaf indexes can be compared only within one history. Two recoveries from the same backup differ in nothing but their time. */
const historyOf = ({ recoveries, doubts }: VerifiedDoubts): string =>
  [
    recoveries.length,
    ...doubts.filter(({ cause }) => cause === 'recovery').map(({ reported }) => reported),
  ].join();

/** Whether `known` covers a doubt from another log history, or is an amended version of it. Ids are reused after a recovery. */
function replaces(known: Doubt, other: Doubt): boolean {
  if (known.cause !== other.cause || known.node !== other.node) return false;
  const isSame =
    known.key !== null && other.key !== null ? equalBytes(known.key, other.key) : known.id === other.id;
  // A mere proposal must not stand for a doubt that was in force.
  const isWeaker = known.proposed === true && other.proposed !== true;
  return isSame && !isWeaker && (known.amendment !== null || covers(known, other));
}
