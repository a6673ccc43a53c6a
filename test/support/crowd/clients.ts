/** A child process of the load test in ./crowd.ts. It runs many TSAs with the SDK, which connect at the same moment, and reports their state. */

import { randomBytes } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { pathToFileURL } from 'node:url';
import type { connect as connectTsa, TsaClient } from '#sdk/index.js';
import { epochMs, NO_WORK } from './messages.js';
import type {
  CrowdChange,
  CrowdClient,
  CrowdConnection,
  CrowdErrors,
  FromClients,
  ToClients,
} from './messages.js';

const REPORT_MS = 100;
/** Well within the time for which the SDK waits to learn the distances. */
const FAR_MS = 100;
/** TSAs that are being placed connect a few at a time, because a TSA that waits long for its node takes another node. */
const PLACED_AT_ONCE = 4;

type Sdk = { readonly connect: typeof connectTsa };

const tell = (message: FromClients): void => void process.send?.(message);

const clients: TsaClient[] = [];
let servedCount = 0;
let changes: CrowdChange[] = [];
let errors: Record<string, CrowdErrors> = {};
let work = { ...NO_WORK };
let connectAll: (spreadMs: number) => void = () => undefined;

let farPorts: readonly number[] = [];

/** The SDK takes the time of the TCP handshake for a node's distance. The kernel answers that handshake, so no proxy could delay it. */
function delayFarHandshakes(): void {
  const emit = Reflect.get(Socket.prototype, 'emit') as (...args: unknown[]) => boolean;
  Socket.prototype.emit = function (this: Socket, ...args: unknown[]): boolean {
    if (args[0] !== 'connect' || !farPorts.includes(this.remotePort ?? 0)) return emit.apply(this, args);
    setTimeout(() => this.destroyed || emit.apply(this, args), FAR_MS);
    return true;
  };
}

async function load(connection: CrowdConnection, members: readonly CrowdClient[]): Promise<void> {
  const { connect } = (await import(pathToFileURL(connection.sdk).href)) as Sdk;
  const { cluster, endpoints, recordsTokens } = connection;
  ({ farPorts } = connection);
  if (farPorts.length > 0) delayFarHandshakes();
  const trust = new Uint8Array(readFileSync(connection.genesisFile));
  // As after a power failure: each has its store already.
  for (const { store } of members) mkdirSync(store, { recursive: true });
  connectAll = (spreadMs) => {
    // In turns of the event loop, as separate machines would be: the first must not wait for the last.
    const next = (at: number): void => {
      const member = members[at];
      if (member === undefined) return;
      if (farPorts.length > 0 && at - servedCount >= PLACED_AT_ONCE) {
        setTimeout(() => next(at), 10);
        return;
      }
      const { pem: tls, store } = member;
      const client = connect({ cluster, endpoints, trust, tls, store, recordsTokens });
      clients.push(watched(member.name, client));
      if (recordsTokens) recordEverySecond(client);
      if (spreadMs > 0) setTimeout(() => next(at + 1), spreadMs / members.length);
      else setImmediate(() => next(at + 1));
    };
    next(0);
  };
  tell({ kind: 'loaded' });
}

function watched(name: string, client: TsaClient): TsaClient {
  let wasServedBy: string | null = null;
  let wasOpen = false;
  client.on('state', ({ interlock, connection }) => {
    const servedBy = interlock.open && connection.kind === 'connected' ? connection.node : null;
    if (servedBy !== wasServedBy) changes.push({ name, servedBy, at: epochMs() });
    servedCount += Number(servedBy !== null) - Number(wasServedBy !== null);
    work.closings += Number(wasOpen && !interlock.open);
    wasServedBy = servedBy;
    wasOpen = interlock.open;
  });
  client.on('certificate', () => work.certificates++);
  client.on('error', ({ code, message }) => count(code, message));
  client.on('verdict', ({ outcome, node }) => {
    if (outcome.verdict !== 'pass') count(`${outcome.verdict}: ${outcome.reason}`, `an audit by ${node}`);
  });
  return client;
}

function recordEverySecond(client: TsaClient): void {
  let reported = 0;
  setInterval(() => {
    const { recorded } = client.tokenLog();
    work.recordedTokens += recorded - reported;
    reported = recorded;
    const at = process.hrtime.bigint();
    const now = client.now();
    if (!client.state().interlock.open || now.state === 'unsynchronised') return;
    const check = { at, time: now.best, limit: client.limit() ?? 1n };
    client
      .recordTokenHashes([{ hash: randomBytes(32), time: now.best, check }])
      .catch((error: unknown) => count('token not recorded', String(error)));
  }, 1000);
}

function count(code: string, example: string): void {
  errors[code] = { count: (errors[code]?.count ?? 0) + 1, example };
}

function report(): void {
  if (changes.length > 0) tell({ kind: 'changes', changes });
  if (Object.keys(errors).length > 0) tell({ kind: 'errors', errors });
  if (Object.values(work).some((amount) => amount > 0)) tell({ kind: 'work', work });
  work = { ...NO_WORK };
  changes = [];
  errors = {};
}

setInterval(report, REPORT_MS);
process.on('message', (message: ToClients) => {
  switch (message.kind) {
    case 'load':
      void load(message.connection, message.clients);
      break;
    case 'connect':
      connectAll(message.spreadMs);
      break;
    case 'placed':
      farPorts = [];
      break;
    case 'close':
      void Promise.all(clients.map((client) => client.close())).then(() => {
        report();
        process.exit();
      });
      break;
  }
});
// Whoever started the crowd is gone.
process.on('disconnect', () => process.exit());
