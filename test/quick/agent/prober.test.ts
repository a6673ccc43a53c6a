/** Tests that the settings of `gate.probe` in the agent's configuration file reach the probe request that the TSA gets. */

import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test, { type ExecutionContext } from 'ava';
import { parseAgentConfig, type ProbeConfig } from '#agent/config.js';
import { statusAt } from '#agent/core/status.js';
import { hostTimers } from '#agent/tokens/ports.js';
import { probeTransport } from '#agent/tokens/probe-transport.js';
import { Prober } from '#agent/tokens/prober.js';
import { nodeVerifier } from '#base/crypto.js';
import { oid } from '#base/der.js';
import { oids, taaOids } from '#base/oids.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { NS_PER_MS } from '#base/time/types.js';
import { NOON_MS, clocksAt, snapshotOf } from '../../support/agent/snapshots.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

function gateWith(t: ExecutionContext, tsa: string, probe: string, headers = ''): ProbeConfig {
  const directory = directoryFor(t, 'taa-prober-');
  writeFileSync(join(directory, 'headers'), headers);
  const text = `gate: { listen: 127.0.0.1:1, tsa: '${tsa}', timeout: 60s, probe: { ${probe} } }`;
  return parseAgentConfig(join(directory, 'agent.yaml'), text).probe as ProbeConfig;
}

test('a probe has the configured path, hash, policy and headers, and its token confirms the clock', async (t) => {
  const tsa = createServer();
  await once(tsa.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => tsa.close().closeAllConnections());
  const config = gateWith(
    t,
    `http://127.0.0.1:${(tsa.address() as AddressInfo).port}`,
    `path: '/tsa?worker=2', hash: sha512, policy: ${taaOids.testPolicy}, headersFile: headers`,
    '\ufeffAuthorization: Bearer a:b\r\n\r\nX-Tenant:acme\r\n',
  );
  const clocks = clocksAt(0);
  const snapshot = snapshotOf(clocks);
  const prober = new Prober(
    { ...config, hasGate: true, requireRegisteredUnit: false },
    {
      timers: hostTimers,
      random: randomBytes,
      verifier: nodeVerifier,
      send: probeTransport(config),
      observe: () => ({ snapshot, status: statusAt(snapshot, clocks) }),
      log: ({ message }) => t.log(message),
      onGateUpdate: () => undefined,
    },
  );
  t.teardown(() => prober.stop());
  prober.start({ isClosed: true, trustedAt: null });
  const [request, response] = (await once(tsa, 'request')) as [IncomingMessage, ServerResponse];
  const query = await buffer(request);
  t.is(request.url, '/tsa?worker=2');
  t.like(request.headers, { authorization: 'Bearer a:b', 'x-tenant': 'acme' });
  for (const id of [oids.sha512, taaOids.testPolicy]) t.true(query.includes(Buffer.from(oid(id))), id);
  response.end(answerTimeStampRequest(query, createUnit('TSU'), BigInt(NOON_MS + 1) * NS_PER_MS));
  await until('the end of the round', () => prober.check.probing.lastResult !== null);
  t.is(prober.check.probing.lastResult, 'good');
});

test('a wrong setting of the probes is refused with its cause', (t) => {
  const mistakes = [
    ['', 'path: tsa', /not the path of a URL/],
    ['/tsa', 'path: /other', /another URL/],
    ['', 'maxPerDay: 10', /480/],
    ['', 'hash: sha1', /sha256/],
    ['', 'policy: default', /not an OID/],
    ['', 'headersFile: absent', /absent/],
    ['', 'headersFile: headers', /line 2 of .* is not an HTTP header/],
  ] as const;
  for (const [path, probe, message] of mistakes)
    t.throws(() => probeTransport(gateWith(t, `http://127.0.0.1:2${path}`, probe, 'A: b\nsecret')), {
      message,
    });
});
