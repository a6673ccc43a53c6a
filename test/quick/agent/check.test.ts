/** Tests where `taa-agent check` gets the findings of the running agent: from the status port if there is one, and otherwise from a file. */

import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { checkTokens } from '#agent/check.js';
import { parseAgentConfig } from '#agent/config.js';
import { judgeCertificate } from '#agent/core/certificates.js';
import { statusAt, type SdkState, type TokenStatus } from '#agent/core/status.js';
import { createStatusServer } from '#agent/outputs/status-server.js';
import type { SharedState } from '#agent/shared-state.js';
import { writeAgentFiles } from '../../support/agent/setup.js';
import { clocksAt, snapshotOf, stopped } from '../../support/agent/snapshots.js';
import { directoryFor } from '../../support/directory-for.js';
import { clusterId } from '../../support/platform/pki/material.js';
import { clientOptions, RealCluster } from '../../support/sdk/real-cluster.js';

function statusServer(tokens: Partial<TokenStatus>, sdk: Partial<SdkState> = {}): Server {
  const clocks = clocksAt(0);
  const snapshot = {
    ...snapshotOf(clocks, sdk),
    identity: `taa://${clusterId}/client/tsa-1`,
    tokens: { closed: null, findings: [], recording: null, ...tokens },
  };
  const observe = () => ({ snapshot, clocks, status: statusAt(snapshot, clocks) });
  return createStatusServer({ observe } as unknown as SharedState, [], () => undefined);
}

/** An agent whose file was written just now, and has no finding. @param server listens at the agent's `status` */
async function agentWith(t: ExecutionContext, server: Server | null, settings = '', stored: object = {}) {
  const directory = directoryFor(t);
  const probing = { isClosed: false, trustedAt: null };
  const state = { probing, faults: [], findings: [], writtenMs: Date.now(), ...stored };
  writeFileSync(join(directory, 'tokens.json'), JSON.stringify(state));
  const options = clientOptions(t, new RealCluster(), [{ node: 'n1', address: '127.0.0.1:1' }]);
  const file = writeAgentFiles(directory, options, {});
  let text = `${readFileSync(file, 'utf8')}${settings}\n`;
  if (server !== null) {
    await once(server.listen(0, '127.0.0.1'), 'listening');
    t.teardown(() => server.close());
    text += `status: 127.0.0.1:${(server.address() as AddressInfo).port}\n`;
  }
  return async (): Promise<readonly string[]> => {
    const findings = await checkTokens(parseAgentConfig(file, text));
    return findings.map(({ level, code }) => `${level} ${code}`);
  };
}

const cases: readonly (readonly [string, () => Server | null, string])[] = [
  ['reads the file of an agent without a status port', () => null, 'ok TOKENS'],
  ['says ok if the status has no finding', () => statusServer({}), 'ok TOKENS'],
  [
    'believes the status, and not a file that a hung disk has left as it was',
    () => statusServer({ gateFault: 'TOKEN_NOT_STORED' }),
    'problem TOKEN_NOT_STORED',
  ],
  ['says why the agent is closed', () => statusServer({}, { interlock: stopped }), `problem ${stopped.code}`],
  [
    'takes no other program on the status port for the agent',
    () => createServer((_, response) => response.end('<html>')),
    'problem STATUS_PORT',
  ],
];

for (const [title, server, expected] of cases)
  test(`taa-agent check ${title}`, async (t) => {
    const check = await agentWith(t, server());
    t.deepEqual(await check(), [expected]);
  });

test('taa-agent check keeps its ok beside a certificate that ends soon or is not renewed, and not beside one that has ended', async (t) => {
  const certificate = { user: 'gate', file: 'gate.crt', validity: { notBefore: 0, notAfter: 60 } } as const;
  const checkAt = async (now: number, refusal: string | null = null): Promise<readonly string[]> => {
    const certificates = [judgeCertificate({ ...certificate, refusal }, now)];
    const check = await agentWith(t, statusServer({ certificates }));
    return check();
  };
  t.deepEqual(await checkAt(30), ['ok TOKENS']);
  t.deepEqual(await checkAt(55), ['note GATE_CERTIFICATE_ENDS', 'ok TOKENS']);
  t.deepEqual(await checkAt(30, 'a cause'), ['note GATE_CERTIFICATE_NOT_RENEWED', 'ok TOKENS']);
  t.deepEqual(await checkAt(61), ['problem GATE_CERTIFICATE_EXPIRED']);
});

test('taa-agent check gives no ok for the fresh file of an agent that was killed', async (t) => {
  const server = statusServer({});
  const check = await agentWith(t, server);
  await once(server.close(), 'close');
  t.deepEqual(await check(), ['note STATUS_PORT']);
});

test('taa-agent check judges a plain clock as a clock, and gives no ok for an old or damaged file', async (t) => {
  const checked = async (settings: string, stored?: object) => (await agentWith(t, null, settings, stored))();
  t.deepEqual(await checked('plainClock: true'), ['ok CLOCK']);
  t.deepEqual(await checked('', { writtenMs: Date.now() - 600_000 }), ['note TOKENS']);
  t.deepEqual(await checked('', { findings: null }), ['note TOKENS']);
  for (const probing of [{ trustedAt: null }, { isClosed: false }])
    t.deepEqual(await checked('', { probing }), ['problem TOKENS']);
});
