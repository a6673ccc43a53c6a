/** The two nginx processes of the benchmark: a plain proxy, and the interlock that is shipped. */

import { mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findPackageRoot } from '#platform/files/package-root.js';
import { freePorts } from '#lab/ports.js';
import { startNginx } from '../../test/support/agent/nginx.js';
import { BenchError } from '../support/errors.js';

interface Proxy {
  readonly port: number;
  readonly pid: number;
}

/** The load generator never connects again, and nginx would close its connections after 1,000 requests. */
const KEEP_CONNECTIONS = 'keepalive_requests 1000000000;';

/** @param kills receives the function that ends the process */
async function start(
  directory: string,
  kills: (() => void)[],
  http: (port: number) => string,
): Promise<Proxy> {
  const [port = 0] = await freePorts(1);
  mkdirSync(directory);
  const nginx = await startNginx(directory, `${KEEP_CONNECTIONS}\n${http(port)}`);
  kills.push(() => nginx.kill());
  return { port, pid: nginx.pid };
}

export const startPlainProxy = (directory: string, tsa: number, kills: (() => void)[]): Promise<Proxy> =>
  start(
    directory,
    kills,
    (port) => `upstream tsa { server 127.0.0.1:${tsa}; keepalive 256; ${KEEP_CONNECTIONS} }
      server {
        listen 127.0.0.1:${port};
        location / { proxy_pass http://tsa; proxy_http_version 1.1; proxy_set_header Connection ""; }
      }`,
  );

/** deploy/agent/nginx.conf, with only the addresses and the TSA's path changed. @param status the address of the agent's status server */
export const startInterlock = (
  directory: string,
  tsa: number,
  status: string,
  kills: (() => void)[],
): Promise<Proxy> =>
  start(directory, kills, (port) => {
    let text = readFileSync(join(findPackageRoot(), 'deploy', 'agent', 'nginx.conf'), 'utf8');
    for (const [shipped, here] of [
      ['listen 8318;', `listen 127.0.0.1:${port};`],
      ['127.0.0.1:8080', `127.0.0.1:${tsa}`],
      ['127.0.0.1:7410', status],
      ['$tsa_path /tsa;', '$tsa_path /repeated;'],
    ] as const) {
      if (!text.includes(shipped))
        throw new BenchError(`deploy/agent/nginx.conf lacks "${shipped}"; adapt bench/gate/nginx.ts`);
      text = text.replaceAll(shipped, () => here);
    }
    return text;
  });
