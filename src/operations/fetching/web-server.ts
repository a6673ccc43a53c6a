/** Asks the web server of a published folder for one file at a time, and tells a file that is not published from a server that has failed. */

import { maxBytesOfPublished, meansNotPublished } from '#evidence/published/names.js';
import { httpExchange, type HttpResponse } from '#platform/wire/http/http-client.js';
import { errorText, oneLine } from '#platform/wire/http/network-errors.js';
import type { EnvironmentVariables } from '#platform/wire/http/proxy.js';
import { unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';

/** A download may take any time, but must not stand still. A server that sends a byte now and then would otherwise hold a check for ever. */
const STALL_MS = 15_000;
const STALL_BYTES = 16_384;
/** One bad file must not cost the others, and a year of hourly lists must not wait for a dead server one by one. */
const MAX_FAILURES_IN_ROW = 3;

/** What the server has said about a version of a file, by which it can tell later that the file is unchanged. */
export interface Validators {
  readonly etag?: string | undefined;
  readonly lastModified?: string | undefined;
}

export type Download =
  | { readonly kind: 'file'; readonly bytes: Uint8Array; readonly validators: Validators }
  | { readonly kind: 'unchanged' }
  | { readonly kind: 'notPublished' | 'failed'; readonly reason: string };

export interface WebOptions {
  /** The environment, which may name a proxy. */
  readonly variables: EnvironmentVariables;
  /** Called with zero bytes when a request begins, and then for each part of the file. */
  readonly onProgress: (url: string, bytes: number) => void;
}

/**
 * People copy the address from their browser, so that of a page or of an evidence file counts as that of its folder.
 * @returns null if it is no URL, or has a part that the address of a static folder has no use for
 */
export function parseFolderAddress(text: string): URL | null {
  const url = URL.parse(text);
  if (url === null || url.username !== '' || url.password !== '' || url.search !== '') return null;
  const isOfFile = /\.(html|evidence|index)$/.test(url.pathname);
  if (!isOfFile && !url.pathname.endsWith('/')) url.pathname += '/';
  return new URL('./', url);
}

export class WebServer {
  /** Of the folder, with its final slash. */
  readonly address: string;
  readonly #options: WebOptions;
  #hasAnswered = false;
  #failuresInRow = 0;
  #givenUp: Download | null = null;

  constructor(address: URL, options: WebOptions) {
    this.address = address.href;
    this.#options = options;
  }

  /** Never rejects. @param held those of a copy, for a conditional request */
  async get(name: string, held: Validators = {}): Promise<Download> {
    const maxBytes = maxBytesOfPublished(name);
    if (maxBytes === null) return { kind: 'notPublished', reason: 'no published file has such a name' };
    if (this.#givenUp !== null) return this.#givenUp;
    const download = await this.#exchange(this.address + name, held, maxBytes).then(
      (response) => downloadOf(response, held, maxBytes),
      (error: unknown) => failed(errorText(error) + unknownCaRemedy(error, 'NODE_EXTRA_CA_CERTS')),
    );
    this.#failuresInRow = download.kind === 'failed' ? this.#failuresInRow + 1 : 0;
    if (!this.#hasAnswered || this.#failuresInRow >= MAX_FAILURES_IN_ROW)
      this.#givenUp = failed('not asked for, because the server has failed');
    return download;
  }

  async #exchange(url: string, { etag, lastModified }: Validators, maxBytes: number): Promise<HttpResponse> {
    const { variables, onProgress } = this.#options;
    const stall = new AbortController();
    const timer = setTimeout(
      () => stall.abort(new Error(`the server has sent next to nothing for ${STALL_MS / 1000} s`)),
      STALL_MS,
    );
    let sinceRefresh = 0;
    const onData = (bytes: number): void => {
      onProgress(url, bytes);
      this.#hasAnswered = true;
      sinceRefresh += bytes;
      if (sinceRefresh < STALL_BYTES) return;
      sinceRefresh = 0;
      timer.refresh();
    };
    const headers = {
      'User-Agent': 'taactl',
      'Accept-Encoding': 'identity',
      // A cache on the way must ask the server too, or it could hold a doubt back.
      'Cache-Control': 'no-cache',
      ...(etag !== undefined && { 'If-None-Match': etag }),
      ...(etag === undefined && lastModified !== undefined && { 'If-Modified-Since': lastModified }),
    };
    onProgress(url, 0);
    try {
      const request = { headers, maxResponseBytes: maxBytes + 1, onData, signal: stall.signal, variables };
      const response = await httpExchange(new URL(url), { method: 'GET', ...request });
      this.#hasAnswered = true;
      return response;
    } finally {
      clearTimeout(timer);
    }
  }
}

const failed = (reason: string): Download => ({ kind: 'failed', reason });

function downloadOf({ status, headers, body }: HttpResponse, held: Validators, maxBytes: number): Download {
  if (status === 304 && (held.etag ?? held.lastModified) !== undefined) return { kind: 'unchanged' };
  if (meansNotPublished(status))
    return { kind: 'notPublished', reason: `the server has no such file (HTTP ${status})` };
  // The reader has chosen which server may learn the TSAs and hours of the documents.
  if (status >= 300 && status < 400 && headers.location !== undefined)
    return failed(`the server redirects to ${oneLine(headers.location)}, and no redirection is followed`);
  if (status !== 200) return failed(`the server answers HTTP ${status}`);
  if (body.length > maxBytes) return failed(`the file is larger than ${maxBytes} bytes`);
  const validators = { etag: headers.etag, lastModified: headers['last-modified'] };
  return { kind: 'file', bytes: new Uint8Array(body.buffer, body.byteOffset, body.length), validators };
}
