/** Runs an agent in a process of its own, with an HTTPS gate and a client certificate for SignServer, whose files a test replaces. */

import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer, request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import type { ExecutionContext } from 'ava';
import type { AgentFinding } from '#agent/core/status.js';
import { readResponse } from '#agent/core/tokens.js';
import { freePorts } from '#lab/ports.js';
import { until } from '../cluster/until.js';
import { directoryFor } from '../directory-for.js';
import { privateCa, type ServerIdentity } from '../node/runtime/delivery/private-ca.js';
import { startCluster } from '../sdk/real-cluster.js';
import { AgentProcess, QUERY_HEADERS, writeAgentFiles } from './setup.js';
import { ANY_SIGNER, startScriptedTsa } from './snapshots.js';

export function writePair(folder: string, { cert, key }: ServerIdentity): void {
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'tls.crt'), cert);
  writeFileSync(join(folder, 'tls.key'), key);
}

/**
 * The agent names `tls.crt` and `tls.key` in the folders `gate` and `signServer`, which the test fills before `start`.
 * @param access to the agent's cluster; by default, the scene starts a cluster in this process
 */
export async function keyPairScene(t: ExecutionContext, access?: Parameters<typeof writeAgentFiles>[1]) {
  const options = access ?? (await startCluster(t, ['n1'])).options;
  const directory = directoryFor(t, 'taa-agent-');
  const ca = privateCa(directory);
  const root = readFileSync(ca.file);
  const folders = { gate: join(directory, 'gate'), signServer: join(directory, 'signServer') };
  const filesIn = (folder: string) => ({
    certificate: join(folder, 'tls.crt'),
    key: join(folder, 'tls.key'),
  });

  /** Each time status that SignServer has got. */
  const inSync: boolean[] = [];
  const signServer = createServer({ ...ca.issue(), ca: root, requestCert: true }, (message, response) => {
    const answer = (body: Buffer): void => {
      inSync.push(body.includes(encodeURIComponent('INSYNC.VALUE=true')));
      response.end(`TIMESOURCE0_INSYNC.UPDATE=${Date.now()}\n`);
    };
    // The agent cancels a request whose status is out of date.
    buffer(message).then(answer, () => undefined);
  });
  await once(signServer.listen(0, '127.0.0.1'), 'listening');
  t.teardown(() => signServer.close().closeAllConnections());
  const url = `https://127.0.0.1:${(signServer.address() as AddressInfo).port}/signserver/process`;

  const [gatePort = 0, statusPort = 0] = await freePorts(2);
  const file = writeAgentFiles(directory, options, {
    discover: false,
    status: `127.0.0.1:${statusPort}`,
    gate: {
      listen: `127.0.0.1:${gatePort}`,
      tsa: await startScriptedTsa(t),
      ...ANY_SIGNER,
      ...filesIn(folders.gate),
    },
    signServer: { url, worker: 'w', ca: ca.file, ...filesIn(folders.signServer) },
  });

  /** Asks the gate for a token over a new connection, and verifies the gate's certificate. */
  const stamp = async (): Promise<{ readonly isGranted: boolean; readonly serial: string }> => {
    const settings = { method: 'POST', headers: QUERY_HEADERS, ca: root, agent: false };
    const sent = request(`https://127.0.0.1:${gatePort}/`, settings).end('a query');
    const [response] = (await once(sent, 'response')) as [IncomingMessage];
    const serial = (response.socket as TLSSocket).getPeerCertificate().serialNumber;
    return { isGranted: readResponse(await buffer(response)).kind === 'token', serial };
  };
  const start = async (): Promise<AgentProcess> => {
    const agent = new AgentProcess(file);
    t.teardown(() => agent.kill());
    await agent.logged('STARTED');
    await until('a token', async () => (await stamp()).isGranted);
    return agent;
  };
  const certificateFindings = async (): Promise<readonly AgentFinding[]> => {
    const response = await fetch(`http://127.0.0.1:${statusPort}/status`);
    const { findings } = (await response.json()) as { readonly findings: AgentFinding[] };
    return findings.filter(({ code }) => code.includes('_CERTIFICATE_'));
  };
  return { ca, file, folders, inSync, start, stamp, certificateFindings };
}
