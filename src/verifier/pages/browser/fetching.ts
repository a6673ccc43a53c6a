// Fetches published files from the folder of the page. These are the only requests that a page ever makes, and only after a click.

import { blobSource, type DocumentFile } from '../../documents/source.js';
import { limitedDownload } from '../../examination/download.js';
import type { ListsState } from '../missing-lists.js';

const TIMEOUT_MS = 60_000;
const PARALLEL_REQUESTS = 4;

/** The hourly lists, by name. Null if the server has no such file. */
const fetched = new Map<string, Blob | null>();
/** The names whose last download failed, which says nothing about whether the list is published. */
const failed = new Set<string>();

/** A saved page has no server to ask. */
export const isOnDisk = (): boolean => location.protocol === 'file:';

/** Null if no list is needed. */
export function stateOfLists(names: readonly string[]): ListsState | null {
  if (names.length === 0) return null;
  if (isOnDisk()) return 'onDisk';
  if (names.some((name) => failed.has(name))) return 'failed';
  return names.every((name) => fetched.has(name)) ? 'unpublished' : 'new';
}

/** A `ListFinder`, which makes no request. */
export function findFetchedList(name: string): readonly DocumentFile[] {
  const blob = fetched.get(name);
  // The visitor may have given another file of this name.
  return blob ? [{ name: `./${name}`, open: () => Promise.resolve(blobSource(blob)) }] : [];
}

/** Nothing proves a list complete, so the lists are asked for again with the evidence. The browser downloads only those that have changed. */
export const forgetLists = (): void => fetched.clear();

export async function fetchLists(
  names: readonly string[],
  onProgress: (done: number, count: number) => void,
): Promise<void> {
  const queue = names.values();
  let done = 0;
  const work = async (): Promise<void> => {
    for (const name of queue) {
      try {
        fetched.set(name, await download(name));
        failed.delete(name);
      } catch {
        failed.add(name);
      }
      onProgress(++done, names.length);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
}

/** A `Download`. A missing index or evidence file is a failure like any other, because a sound folder has them. */
export async function downloadBytes(name: string): Promise<Uint8Array | null> {
  try {
    const blob = await download(name);
    return blob && new Uint8Array(await blob.arrayBuffer());
  } catch {
    return null;
  }
}

/** @returns null if the file is not published */
async function download(name: string): Promise<Blob | null> {
  // Neither a name nor a redirect may lead out of the folder.
  const response = await fetch(`./${encodeURIComponent(name)}`, {
    redirect: 'error',
    credentials: 'omit',
    referrerPolicy: 'no-referrer',
    // Otherwise the browser guesses how long its copy stays fresh, and would hide a new doubt for that long.
    cache: 'no-cache',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  return (await limitedDownload(name, response))?.blob() ?? null;
}
