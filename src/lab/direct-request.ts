/**
 * The HTTP client with which the laboratory asks its own nodes, TSA and console. With NODE_USE_ENV_PROXY=1, `fetch` and Node's global agent
 * send even a request for 127.0.0.1 to the company's proxy, which cannot reach the ports of this machine.
 */

import { request, type IncomingMessage } from 'node:http';
import { buffer } from 'node:stream/consumers';

export interface DirectRequest {
  readonly method?: 'GET' | 'POST';
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: Uint8Array | string;
  /** Aborts the whole exchange, up to the last byte of the response. */
  readonly signal: AbortSignal;
}

export interface DirectResponse {
  readonly status: number;
  readonly body: Buffer;
}

/** Rejects with the error of the socket, or with an AbortError. */
export async function requestDirectly(
  url: string,
  { body, ...options }: DirectRequest,
): Promise<DirectResponse> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { ...options, agent: false }, resolve)
      .on('error', reject)
      .end(body);
  });
  return { status: response.statusCode ?? 0, body: await buffer(response) };
}
