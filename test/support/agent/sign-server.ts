/**
 * Provides a stand-in for SignServer, a TSA product that cannot be built for these tests. The stand-in follows SignServer's documentation
 * of two components: the StatusPropertiesWorker behind /signserver/process, and the StatusReadingLocalComputerTimeSource with
 * LEAPSECOND_HANDLING set to STOP.
 */

import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import type { ExecutionContext } from 'ava';

const WORKER = 'StatusPropertiesWorker';
const NAMES = ['TIMESOURCE0_INSYNC', 'LEAPSECOND'];

export interface StatusEntry {
  readonly value: string;
  /** Milliseconds since 1970; 0 means never. */
  readonly expiration: number;
  readonly update: number;
}

export class SignServerStandIn {
  /** The status repository. */
  readonly entries = new Map<string, StatusEntry>();
  now: () => number = Date.now;
  /** Requests that arrive while it is set are neither handled nor answered. */
  isStuck = false;
  requests = 0;
  /** The section `signServer` of an agent. */
  config = { url: '', worker: WORKER };

  static async start(t: ExecutionContext): Promise<SignServerStandIn> {
    const standIn = new SignServerStandIn();
    const server = createServer((request, response) => {
      const isForm = request.headers['content-type'] === 'application/x-www-form-urlencoded';
      const isProcess = request.method === 'POST' && request.url === '/signserver/process' && isForm;
      text(request).then(
        (form) => {
          standIn.requests += 1;
          if (standIn.isStuck) return;
          const [status, body] = isProcess ? standIn.#process(new URLSearchParams(form)) : [404, ''];
          response.writeHead(status, { 'Content-Type': 'text/plain' }).end(body);
        },
        () => undefined,
      );
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close().closeAllConnections());
    standIn.config.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/signserver/process`;
    return standIn;
  }

  /** Whether the time source gives a time, so that a token would be made. */
  get issues(): boolean {
    return this.#valid('TIMESOURCE0_INSYNC')?.value === 'true' && this.#valid('LEAPSECOND') !== undefined;
  }

  #valid(name: string): StatusEntry | undefined {
    const entry = this.entries.get(name);
    return entry !== undefined && (entry.expiration === 0 || entry.expiration > this.now())
      ? entry
      : undefined;
  }

  #process(form: URLSearchParams): readonly [status: number, body: string] {
    if (form.get('workerName') !== WORKER) return [404, 'Worker Not Found'];
    const properties = new Map(
      (form.get('data') ?? '').split('\n').map((line) => line.split('=') as [string, string]),
    );
    const lines = ['#a comment with the date'];
    for (const [key, value] of properties) {
      if (!key.endsWith('.VALUE')) continue;
      const name = key.slice(0, -'.VALUE'.length);
      const expiration = properties.get(`${name}.EXPIRATION`) ?? '0';
      if (!NAMES.includes(name) || !/^-?\d+$/.test(expiration)) return [400, 'Illegal request'];
      const update = this.now();
      this.entries.set(name, { value, expiration: Number(expiration), update });
      if (this.#valid(name) !== undefined)
        lines.push(`${name}.UPDATE=${update}`, `${name}.VALUE=${value}`, `${name}.EXPIRATION=${expiration}`);
    }
    return [200, `${lines.join('\n')}\n`];
  }
}
