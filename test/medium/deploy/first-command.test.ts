/** Tests that `npm start` and `npm test` work on other people's machines, or say in one sentence why they cannot. */

import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { OLDEST_NODE } from '#base/node-version/oldest.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryFor } from '../../support/directory-for.js';

const root = findPackageRoot();

/** What the scripts need before their first installation. */
function freshCheckout(t: ExecutionContext): string {
  const checkout = directoryFor(t);
  for (const path of ['scripts', 'package.json', 'package-lock.json', '.npmrc'])
    cpSync(join(root, path), join(checkout, path), { recursive: true });
  return checkout;
}

/** Runs a script in a fresh checkout without npm, after `setUp` has run in the same process. */
function runAfter(t: ExecutionContext, setUp: string, script: string) {
  const preload = `data:text/javascript,${encodeURIComponent(setUp)}`;
  return spawnSync(process.execPath, ['--import', preload, join(freshCheckout(t), 'scripts', script)], {
    encoding: 'utf8',
    env: { PATH: '/nowhere' },
  });
}

const asNode = (version: string): string =>
  `Object.defineProperty(process.versions, 'node', { value: '${version}' })`;

for (const script of ['start.js', 'test.js']) {
  for (const version of ['18.20.8', '24.24.1', '26.9.0'])
    test(`${script} tells a user of Node ${version} which Node is needed`, (t) => {
      t.like(runAfter(t, asNode(version), script), {
        status: 1,
        stderr: `This project needs Node.js ${OLDEST_NODE} or newer, and this is Node.js ${version}.\n`,
      });
    });

  test(`${script} sends a user of Windows to WSL`, (t) => {
    const { status, stderr } = runAfter(
      t,
      "Object.defineProperty(process, 'platform', { value: 'win32' })",
      script,
    );
    t.is(status, 1);
    t.regex(stderr, /^On Windows, the laboratory and the tests need WSL[^\n]*\n$/);
  });
}

for (const version of [OLDEST_NODE, '100.0.0'])
  test(`Node ${version} gets as far as the installation, which names a missing npm`, (t) => {
    const { status, stderr } = runAfter(t, asNode(version), 'start.js');
    t.is(status, 1);
    t.regex(stderr, /^npm could not be started: [^\n]*ENOENT\n$/);
  });

for (const setting of [
  { NODE_ENV: 'production' },
  { npm_config_omit: 'dev' },
  { npm_config_omit: 'optional' },
])
  test(`the first start installs the compiler and its binary under ${JSON.stringify(setting)}`, (t) => {
    const checkout = freshCheckout(t);
    // The real npm, which only lists what it would install. The exit code then ends the start.
    const npm = execFileSync('sh', ['-c', 'command -v npm'], { encoding: 'utf8' }).trim();
    const programs = join(checkout, 'programs');
    mkdirSync(programs);
    writeFileSync(
      join(programs, 'npm'),
      `#!/bin/sh\n'${npm}' "$@" --dry-run --offline --loglevel=notice\nexit 1\n`,
      { mode: 0o755 },
    );
    const { stdout } = spawnSync(process.execPath, [join(checkout, 'scripts', 'start.js')], {
      encoding: 'utf8',
      env: { HOME: checkout, PATH: programs + delimiter + process.env['PATH'], ...setting },
    });
    t.regex(stdout, /^add typescript-7 /m);
    t.regex(stdout, new RegExp(`^add @esbuild/${process.platform}-${process.arch} `, 'm'));
  });

test("the laboratory asks its own node directly, while Node sends other requests to a company's proxy", async (t) => {
  const portAnswering = async (status: number): Promise<number> => {
    const server = createServer((_request, response) => void response.writeHead(status).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close().closeAllConnections());
    return (server.address() as AddressInfo).port;
  };
  const node = await portAnswering(200);
  const proxy = await portAnswering(502);
  const program = `
    import { get } from 'node:http';
    import { obstacleOf } from '#lab/readiness.js';
    const { statusCode } = await new Promise((resolve) => get('http://127.0.0.1:${node}/', resolve));
    console.log(JSON.stringify({ statusCode, obstacle: await obstacleOf(${node}) }));
    process.exit();`;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '-e', program], {
    cwd: root,
    env: { NODE_USE_ENV_PROXY: '1', HTTP_PROXY: `http://127.0.0.1:${proxy}` },
  });
  t.deepEqual(JSON.parse(stdout), { statusCode: 502, obstacle: null });
});
