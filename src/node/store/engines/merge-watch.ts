/**
 * RocksDB retries a failed merge every second and tells no caller. New tables then pile up, until every write hangs. No read need ever meet
 * the damage, because it can lie in a value that was overwritten. So a merge that fails on a volume with enough space fails the next write,
 * as it does in LevelDB. That leads to a rebuild (../damage/rebuild.ts).
 */

import type { StatsFs } from 'node:fs';

/** RocksDB merges four new tables, slows writes down at 20, and stops them at 36. */
const PILED_UP_TABLES = 12;
/** RocksDB merges up to 25 tables of 64 MiB at a time. */
const LARGEST_MERGE_BYTES = 25 * 2 ** 26;

type Property = 'num-files-at-level0' | 'background-errors' | 'total-sst-files-size';

/** @returns the check before each write, which throws in the engines' own word for damage */
export function watchMerges(
  property: (name: Property) => number,
  volume: () => Pick<StatsFs, 'bavail' | 'bsize'>,
): () => void {
  const hasSpace = (): boolean => {
    const { bavail, bsize } = volume();
    return bavail * bsize > 2 * Math.min(property('total-sst-files-size'), LARGEST_MERGE_BYTES);
  };
  // The count never falls, and earlier failures may have come from a full disk.
  let earlierFailures: number | null = null;
  return () => {
    if (property('num-files-at-level0') < PILED_UP_TABLES || !hasSpace()) earlierFailures = null;
    else if (earlierFailures === null) earlierFailures = property('background-errors');
    else if (property('background-errors') > earlierFailures)
      throw new Error('Corruption: RocksDB cannot merge its tables, although the volume has space');
  };
}
