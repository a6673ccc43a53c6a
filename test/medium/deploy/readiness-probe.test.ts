/** Tests that the readiness probe of deploy/kubernetes.yaml follows `listen.metrics`, which operators change for Prometheus. */

import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { probeReadiness } from '#node/runtime/monitors/readiness-probe.js';
import { container } from '../../support/cluster/pod.js';
import { directoryFor } from '../../support/directory-for.js';
import { httpServer, type Answer } from '../../support/node/runtime/delivery/http-servers.js';

test('the probe asks the address in taad.yaml, and says why a node is not ready', async (t) => {
  let answer: Answer = [200, {}, 'ok\n'];
  const { server, port, requests } = await httpServer(t, () => answer);
  const file = join(directoryFor(t), 'taad.yaml');
  const configure = (metrics: string): void =>
    writeFileSync(
      file,
      `{ node: n1, dataDirectory: data, genesis: genesis, keys: { directory: keys, tlsCertificate: tls.crt }, lab: true, peers: [],
         listen: { peers: "127.0.0.1:1", clients: "127.0.0.1:2", administration: "127.0.0.1:3", ${metrics} },
         clock: { profile: lab, sources: [{ name: n, address: "127.0.0.1:123", role: reference }] } }`,
    );
  const [program, ...args] = container.readinessProbe.exec.command;
  const probe = (): Promise<readonly [unknown, string]> =>
    new Promise((resolve) => {
      const command = args.map((arg) => (arg === container.args.at(-1) ? file : arg));
      execFile(
        process.execPath,
        [join(findPackageRoot(), `dist/cmd/${program}.js`), ...command],
        (error, out) => resolve([error?.code ?? 0, out]),
      );
    });
  configure(`metrics: "0.0.0.0:${port}"`);
  t.deepEqual(await probe(), [0, 'ok\n']);
  t.is(requests[0]?.url, '/readyz');
  answer = [503, {}, 'NO_QUORUM\n'];
  t.deepEqual(await probe(), [1, 'NO_QUORUM\n']);
  server.close();
  t.regex((await probeReadiness(file)).text, /does not answer at 127\.0\.0\.1:\d+ .*ECONNREFUSED/);
  configure('');
  await t.throwsAsync(probeReadiness(file), { message: /listen\.metrics .* is missing; add it/ });
});
