// Downloads published evidence from the web folder that serves the verification page. The page makes no other request, and these only after a click.

import { downloadError, readResponse } from '../../fetching/response.js';
import { ServerVisit } from '../../fetching/server-visit.js';
import { unlessStalled } from '../../fetching/stall.js';
import { withRetries, type Reply } from '../../fetching/transport.js';

export const folderAddress = new URL('./', location.href).href;

/** The requests that one click allows. @param cancel ends them with its reason, which is no failure of the server */
export function visitServer(cancel: AbortSignal): ServerVisit {
  return new ServerVisit(withRetries((name) => request(name, cancel).finally(() => cancel.throwIfAborted())));
}

async function request(name: string, cancel: AbortSignal): Promise<Reply> {
  const response = await unlessStalled((stall) => {
    const ended = new AbortController();
    // `AbortSignal.any` is newer than the browsers that the page supports.
    for (const signal of [cancel, stall]) signal.addEventListener('abort', () => ended.abort(signal.reason));
    cancel.throwIfAborted();
    // Neither a name nor a redirect may lead out of the folder.
    return fetch(`./${encodeURIComponent(name)}`, {
      redirect: 'manual',
      credentials: 'omit',
      referrerPolicy: 'no-referrer',
      // With `no-cache`, the browser would ask by the date of its copy, and a server's wrong date could hide a new doubt.
      cache: 'no-store',
      signal: ended.signal,
    });
  }).catch((error: unknown) => {
    throw downloadError('unreachable', error);
  });
  return readResponse(name, response);
}
