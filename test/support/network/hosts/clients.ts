/** Lists the network clients that test/support/network defines, each with a server at the test host's real address, and `taactl` as a separate process. */

import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { NS_PER_MS } from '#base/time/types.js';
import { LinkProxy } from '#lab/link-proxy.js';
import { distanceTo } from '#sdk/distance.js';
import { directoryFor } from '../../directory-for.js';
import { LongLog } from '../../evidence/long-log.js';
import { privateCa } from '../../node/runtime/delivery/private-ca.js';
import type { Cell } from '../cells.js';
import { clockClients } from '../clock-clients.js';
import { grpcClients, type ClientKind } from '../grpc-clients.js';
import { requestClients } from '../request-clients.js';
import { REAL, type Situation } from './situations.js';

export interface Trial extends Cell {
  readonly situation: Situation;
  readonly host: string;
  /** Another name of the same kind. */
  readonly newName: () => string;
  /** Takes what the client says about a failed attempt, if it goes on by itself. */
  readonly failed: (message: string) => void;
}

/** Resolves when the client has done its job, and rejects when the client has given up. */
export type Client = (trial: Trial) => Promise<unknown>;

/** Shorter than the resolver's pause after a lost query, so that the client's own timeout ends the look-up. */
const IMPATIENT_MS = 2_000;
const PATIENT_MS = 60_000;

async function until(condition: () => boolean | Promise<boolean>): Promise<void> {
  while (!(await condition())) await delay(100);
}

/** A port at the real address that leads to a server on loopback. */
async function doorFor({ host }: Trial) {
  let serverPort = 0;
  const { port } = await LinkProxy.start(() => serverPort, { host: REAL, port: 0 });
  return { address: { host, port }, leadTo: (to: number) => void (serverPort = to) };
}

const requesting =
  (start: (typeof requestClients)[string]): Client =>
  async (trial) => {
    const { address, leadTo } = await doorFor(trial);
    const ca = privateCa(directoryFor(trial));
    const tls = ca.issue({ dnsNames: [trial.host] });
    const limit = { timeoutMs: IMPATIENT_MS };
    const client = await start({ ...trial, address, serve: leadTo, ca: ca.file, tls, limit });
    const hasNameServer = typeof trial.situation.names === 'string';
    if (hasNameServer && (await client.attempt())) return;
    if (trial.situation.names === 'no query is answered') throw new Error('the attempt has failed');
    limit.timeoutMs = PATIENT_MS;
    if (!(await client.attempt())) throw new Error('the attempt has failed');
  };

const calling =
  (kind: ClientKind): Client =>
  async (trial) => {
    const { address, leadTo } = await doorFor(trial);
    const scene = { ...trial, address, listening: leadTo, bytes: 1_000, called: () => undefined, until };
    await (
      await kind.start(scene)
    ).done;
  };

let nextClockPort = 12_300;

const polling =
  (start: typeof clockClients.NTP): Client =>
  async (trial) => {
    const client = start(trial, { host: trial.host, port: nextClockPort++ });
    await client.serve(REAL);
    let told = 0;
    await until(() => {
      client.ask();
      for (const complaint of client.complaints().slice(told)) trial.failed(complaint);
      told = client.complaints().length;
      return client.answers() > 0;
    });
  };

/** It has no words for a failure. The session, which uses the same name, has. */
const distance: Client = async (trial) => {
  const { address } = await doorFor(trial);
  const measured = await distanceTo(`${address.host}:${address.port}`, PATIENT_MS);
  if (measured === null) throw new Error('no distance');
  if (measured > 4_000n * NS_PER_MS && trial.situation.names === 'the first query is lost')
    throw new Error('the look-up counts as distance');
};

const TAACTL = join(import.meta.dirname, '../../../../cmd/taactl.js');

/** @param command asks one endpoint after the other, or all at once */
const taactl =
  (command: readonly string[], nodes: readonly string[]): Client =>
  async (trial) => {
    const { address, leadTo } = await doorFor(trial);
    const { auditor } = await new LongLog().listen(trial, directoryFor(trial));
    const [, own = '', ...flags] = auditor.toSpliced(auditor.indexOf('--genesis'), 2);
    leadTo(Number(own.split(':')[1]));
    const endpoints = nodes.map((node) => `${node}${trial.newName()}:${address.port}`).join();
    const home = directoryFor(trial);
    const env = { HOME: home, PATH: process.env['PATH'] };
    await promisify(execFile)(process.execPath, [TAACTL, ...command, '--endpoints', endpoints, ...flags], {
      env,
    });
  };

const mapValues = <From>(table: Readonly<Record<string, From>>, change: (from: From) => Client) =>
  Object.fromEntries(Object.entries(table).map(([name, from]) => [name, change(from)]));

export function clientsFor({ names }: Situation): Readonly<Record<string, Client>> {
  return {
    ...mapValues(requestClients, requesting),
    ...Object.fromEntries(grpcClients.map((kind) => [kind.name, calling(kind)])),
    ...mapValues(clockClients, polling),
    ...(names !== 'no query is answered' && { 'the SDK’s measurement of a distance': distance }),
    'the program taactl with one endpoint': taactl(['status'], ['n1=']),
    'the program taactl with three addresses': taactl(['status'], ['', '', '']),
  };
}
