/** Tests the supplied configurations of nginx and HAProxy, inside the settings that an operator may already have. Agent and TSA are mocks. */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { freePorts } from '#lab/ports.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { nginxPath, startNginx } from '../../support/agent/nginx.js';
import { QUERY_HEADERS } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';

const withNginx = nginxPath === undefined ? needs('nginx', test.serial.skip) : test.serial;
const withHaproxy =
  spawnSync('haproxy', ['-v']).status === 0 ? test.serial : needs('HAProxy', test.serial.skip);
const read = (path: string): string => readFileSync(join(findPackageRoot(), path), 'utf8');

const CLAIMS = [
  'Forwarded',
  'X-Real-IP',
  'X_Real_IP',
  'X-Forwarded-For',
  'X-Forwarded-Proto',
  'X-Forwarded-Host',
];
const headers = {
  ...QUERY_HEADERS,
  Authorization: 'Basic YTpi',
  ...Object.fromEntries(CLAIMS.map((name) => [name, 'claimed'])),
};
const TRUE_SENDER = {
  'x-forwarded-for': '127.0.0.1',
  'x-forwarded-proto': 'http',
  authorization: 'Basic YTpi',
};

/** One server plays the agent and the TSA. */
async function mocks(t: ExecutionContext) {
  const scene = { agent: 'open' as 'open' | 'closed' | 'dead', requests: [] as IncomingHttpHeaders[] };
  const server = createServer((request, response) => {
    if (request.url === '/tsa') scene.requests.push(request.headers);
    if (request.url === '/tsa' || request.url === '/rejection' || scene.agent === 'open')
      response.end(request.url);
    else if (scene.agent === 'dead') response.destroy();
    else response.writeHead(request.url === '/auth' ? 403 : 503).end();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => server.close().closeAllConnections());
  const [port = 0] = await freePorts(1);
  const stamp = async (): Promise<string> =>
    (await fetch(`http://127.0.0.1:${port}/tsa`, { method: 'POST', headers, body: 'a' })).text();
  return { scene, stamp, port, upstream: (server.address() as AddressInfo).port };
}

for (const inherited of [
  'satisfy any; allow 127.0.0.1; deny all;',
  'proxy_intercept_errors on; error_page 403 = /sorry;',
  'error_page 500 502 504 =200 /sorry;',
  'recursive_error_pages on; error_page 500 502 504 =200 /sorry;',
  'recursive_error_pages on; error_page 500 502 504 = /sorry;',
  'mirror /copy;',
  'underscores_in_headers on; proxy_set_header X-Real-IP $http_x_real_ip;',
])
  withNginx(`nginx stays closed, and names the true sender, below "${inherited}"`, async (t) => {
    const { scene, stamp, port, upstream } = await mocks(t);
    const supplied = read('deploy/agent/nginx.conf')
      .replace('listen 8318;', `listen 127.0.0.1:${port}; location = /sorry { return 200; }`)
      .replaceAll(/:8080|:7410/g, `:${upstream}`);
    const nginx = await startNginx(directoryFor(t), `${inherited}\n${supplied}`);
    t.teardown(() => nginx.kill());
    scene.agent = 'closed';
    t.is(await stamp(), '/rejection');
    scene.agent = 'dead';
    t.regex(await stamp(), /500/);
    scene.agent = 'open';
    t.is(await stamp(), '/tsa');
    t.is(scene.requests.length, 1);
    t.like(scene.requests[0], { ...TRUE_SENDER, 'content-length': '1' });
    t.notRegex(JSON.stringify(scene.requests), /claimed/);
  });

withHaproxy('HAProxy names the true sender, and avoids a closed host, below lenient defaults', async (t) => {
  const { scene, stamp, port, upstream } = await mocks(t);
  const supplied = (/```haproxy\n([^`]*)```/.exec(read('docs/guides/tsa/agent-pairs.md'))?.[1] ?? '')
    .replace(/bind .*/, `bind 127.0.0.1:${port}`)
    .replaceAll(/^( *server \S+) .*/gm, `$1 127.0.0.1:${upstream} check`);
  const defaults =
    'defaults\n mode http\n option forwardfor if-none\n option httpchk\n http-check expect ! status 500';
  const file = join(directoryFor(t), 'haproxy.cfg');
  writeFileSync(file, `global\n maxconn 200\n${defaults}\n${supplied}`);
  const haproxy = spawn('haproxy', ['-db', '-q', '-f', file], { stdio: 'inherit' });
  t.teardown(() => void haproxy.kill('SIGKILL'));
  await until('a token', async () => (await stamp().catch(String)) === '/tsa');
  // The gate reads only these two claims, and drops the others.
  t.like(scene.requests[0], TRUE_SENDER);
  scene.agent = 'closed';
  await until('no host in service', async () => (await stamp()).includes('503'));
});
