/** Downloads files for `taactl check` from the web server on which a TAA publishes its evidence folder. */

import { LISTS_AT_ONCE, maxBytesOfPublished } from '#evidence/published/names.js';
import { KeptConnections, type HttpResponse } from '#platform/wire/http/http-client.js';
import { errorText } from '#platform/wire/http/network-errors.js';
import type { EnvironmentVariables } from '#platform/wire/http/proxy.js';
import { unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';
import { DownloadError } from '#verifier/fetching/faults.js';
import { unlessStalled } from '#verifier/fetching/stall.js';
import type { Reply } from '#verifier/fetching/transport.js';

/** Object stores also put words such as `utf-8` into `Content-Encoding`. */
const COMPRESSION = /\b(gzip|br|zstd|deflate|compress)\b/i;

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
  readonly #connections: KeptConnections;

  constructor(address: URL, options: WebOptions) {
    this.address = address.href;
    this.#options = options;
    this.#connections = new KeptConnections(address, LISTS_AT_ONCE);
  }

  /** A `Transport`. */
  readonly request = async (name: string, etag?: string): Promise<Reply> => {
    const { status, headers, body } = await this.#exchange(name, etag);
    const compression = status === 200 ? COMPRESSION.exec(headers['content-encoding'] ?? '') : null;
    if (compression !== null) throw new DownloadError({ cause: 'compressed', detail: compression[0] });
    const bytes = new Uint8Array(body.buffer, body.byteOffset, body.length);
    return { status, header: (field) => headers[field]?.toString() ?? null, bytes };
  };

  close(): void {
    this.#connections.close();
  }

  async #exchange(name: string, etag: string | undefined): Promise<HttpResponse> {
    const { variables, onProgress } = this.#options;
    const url = this.address + name;
    const headers = {
      'User-Agent': 'taactl',
      'Accept-Encoding': 'identity',
      // A cache on the way must ask the server too, or it could hold a doubt back.
      'Cache-Control': 'no-cache',
      ...(etag !== undefined && { 'If-None-Match': etag }),
    };
    const maxResponseBytes = (maxBytesOfPublished(name) ?? 0) + 1;
    let received = 0;
    onProgress(url, 0);
    try {
      return await unlessStalled((signal, noteData) => {
        const onData = (bytes: number): void => {
          received += bytes;
          noteData(bytes);
          onProgress(url, bytes);
        };
        const request = { headers, maxResponseBytes, onData, signal, variables };
        return this.#connections.exchange(new URL(url), { method: 'GET', ...request });
      });
    } catch (error) {
      const detail = errorText(error) + unknownCaRemedy(error, 'NODE_EXTRA_CA_CERTS');
      throw new DownloadError({ cause: received > 0 ? 'interrupted' : 'unreachable', detail });
    }
  }
}
