// Fetches the CAs' revocation lists for the verifier, and caches them in a folder. The verifier checks the
// signature and the dates of each copy, so the cache needs no trust.
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { readIfPresent } from './archive.mjs';

/** A revocation reaches the service this much later. Without a cache, each document would cost a download. */
const FRESH_MS = 3_600_000;
/** After a failure, the copy answers for this long. Otherwise each document would wait for a server that hangs. */
const PAUSE_MS = 300_000;

/**
 * @param {string} folder
 * @returns {import('taa/verify').FetchCrl}
 */
export function cachingCrlsIn(folder) {
  /** @type {Map<string, number>} */
  const pausedUntil = new Map();
  return async (address, { signal }) => {
    const path = join(folder, createHash('sha256').update(address).digest('hex'));
    const storedAt = statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
    const isPaused = performance.now() < (pausedUntil.get(address) ?? 0);
    if (Date.now() - storedAt < FRESH_MS || isPaused) return readIfPresent(path);
    const file = await download(address, signal).catch(() => null);
    if (file === null) {
      pausedUntil.set(address, performance.now() + PAUSE_MS);
      // The copy stands in for a failed server until the list itself ends.
      return readIfPresent(path);
    }
    mkdirSync(folder, { recursive: true });
    const draft = `${path}.${randomUUID()}`;
    writeFileSync(draft, file);
    renameSync(draft, path);
    return file;
  };
}

/**
 * @param {string} address
 * @param {AbortSignal} signal
 */
async function download(address, signal) {
  const response = await fetch(address, { signal });
  const file = await response.bytes();
  // The login page of a proxy must not replace a good copy.
  const isPage = response.headers.get('content-type')?.startsWith('text/html');
  return response.ok && !isPage ? file : null;
}
