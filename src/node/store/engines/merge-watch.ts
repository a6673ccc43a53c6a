/**
 * Detects failed merges (compactions) in RocksDB. RocksDB retries a failed merge every second and tells no caller. New tables then pile up,
 * until every write hangs. Reads may never notice the damage, because it can lie in a value that was overwritten. So if a merge fails
 * although the volume has enough space, this file makes the next write fail, as LevelDB does by itself. The ledger is rebuilt
 * (../damage/rebuild.ts) only if the merge could not read a table, and not for another cause, such as a disk quota.
 */

import type { StatsFs } from 'node:fs';

/** RocksDB merges four new tables, slows writes down at 20, and stops them at 36. */
const PILED_UP_TABLES = 12;
/** RocksDB merges up to 25 tables of 64 MiB at a time. */
const LARGEST_MERGE_BYTES = 25 * 2 ** 26;

type Property = 'num-files-at-level0' | 'background-errors' | 'total-sst-files-size';

const MERGE_FAILURE = /Waiting after background compaction error: (.*?), Accumulated/g;
const UNREADABLE_TABLE =
  /While (?:pread|open a file for random read).*: (?:Input\/output error|No such file or directory)$/;

/** `Corruption` is the engines' own word for damage, which RocksDB writes when a checksum fails. */
function failureIn(errorLog: string): Error {
  const cause = [...errorLog.matchAll(MERGE_FAILURE)].at(-1)?.[1] ?? 'it recorded no cause';
  return new Error(
    `${UNREADABLE_TABLE.test(cause) ? 'Corruption: ' : ''}RocksDB cannot merge its tables: ${cause}`,
  );
}

/**
 * @param errorLog reads RocksDB's file LOG, the only place where it says why a merge failed
 * @returns the check before each write
 */
export function watchMerges(
  property: (name: Property) => number,
  volume: () => Pick<StatsFs, 'bavail' | 'bsize'>,
  errorLog: () => string,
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
    else if (property('background-errors') > earlierFailures) throw failureIn(errorLog());
  };
}
