// Fetches hourly lists of tokens from the folder of the page. This is the only request that a page ever makes, and only after a click.

import { blobSource } from '../documents/source.js';
import { MAX_TOKEN_LISTS_BYTES } from '#evidence/moment/list-file.js';

const TIMEOUT_MS = 60_000;
const PARALLEL_REQUESTS = 4;

/** By name. Null if the server did not give the file. */
const fetched = new Map();

export const wasAskedFor = (name) => fetched.has(name);

/** A `ListFinder`, which makes no request. */
export function findFetchedList(name) {
  const blob = fetched.get(name);
  return blob ? [{ name, open: () => Promise.resolve(blobSource(blob)) }] : [];
}

export async function fetchLists(names, onProgress) {
  const queue = names.values();
  let done = 0;
  const work = async () => {
    for (const name of queue) {
      fetched.set(name, await fetchList(name).catch(() => null));
      onProgress(++done, names.length);
    }
  };
  await Promise.all(Array.from({ length: PARALLEL_REQUESTS }, work));
}

async function fetchList(name) {
  // Neither a name nor a redirect may lead out of the folder.
  const response = await fetch(`./${encodeURIComponent(name)}`, {
    redirect: 'error',
    credentials: 'omit',
    referrerPolicy: 'no-referrer',
    signal: AbortSignal.timeout(TIMEOUT_MS),
  });
  if (!response.ok) return null;
  let size = 0;
  const transform = (chunk, stream) =>
    (size += chunk.length) > MAX_TOKEN_LISTS_BYTES ? stream.error() : stream.enqueue(chunk);
  return new Response(response.body.pipeThrough(new TransformStream({ transform }))).blob();
}
