// Fetches hourly lists of tokens from the folder of the page. This is the only request that a page ever makes, and only after a click.

import { blobSource, type DocumentFile } from '../../documents/source.js';
import { MAX_TOKEN_LISTS_BYTES } from '#evidence/moment/list-file.js';
import type { ListsState } from '../missing-lists.js';

const TIMEOUT_MS = 60_000;
const PARALLEL_REQUESTS = 4;
/** An object store answers 403 for a missing file, unless it lets everybody list its files. */
const NOT_THERE = [403, 404, 410];

/** By name. Null if the server has no such file. */
const fetched = new Map<string, Blob | null>();
/** The names whose last download failed, which says nothing about whether the list is published. */
const failed = new Set<string>();

/** Null if no list is needed. */
export function stateOfLists(names: readonly string[]): ListsState | null {
  if (names.length === 0) return null;
  if (location.protocol === 'file:') return 'onDisk';
  if (names.some((name) => failed.has(name))) return 'failed';
  return names.every((name) => fetched.has(name)) ? 'unpublished' : 'new';
}

/** A `ListFinder`, which makes no request. */
export function findFetchedList(name: string): readonly DocumentFile[] {
  const blob = fetched.get(name);
  // The visitor may have given another file of this name.
  return blob ? [{ name: `./${name}`, open: () => Promise.resolve(blobSource(blob)) }] : [];
}

export async function fetchLists(
  names: readonly string[],
  onProgress: (done: number, count: number) => void,
): Promise<void> {
  const queue = names.values();
  let done = 0;
  const work = async (): Promise<void> => {
    for (const name of queue) {
      try {
        fetched.set(name, await fetchList(name));
        failed.delete(name);
      } catch {
        failed.add(name);
      }
      onProgress(++done, names.length);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
}

async function fetchList(name: string): Promise<Blob | null> {
  // Neither a name nor a redirect may lead out of the folder.
  const response = await fetch(`./${encodeURIComponent(name)}`, {
    redirect: 'error',
    credentials: 'omit',
    referrerPolicy: 'no-referrer',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (NOT_THERE.includes(response.status)) return null;
  if (!response.ok) throw new Error(`HTTP ${response.status}`);
  let size = 0;
  const limit = new TransformStream<Uint8Array, Uint8Array>({
    transform(chunk, stream): void {
      size += chunk.length;
      if (size > MAX_TOKEN_LISTS_BYTES) stream.error();
      else stream.enqueue(chunk);
    },
  });
  return new Response(response.body?.pipeThrough(limit)).blob();
}
