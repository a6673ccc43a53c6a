/** Starts a real chronyd for one test, and stops it and removes its files when the test ends. */
import { spawnSync } from 'node:child_process';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { Chronyd, chronydPath, clientIn, freePort, serverIn } from './chronyd-launcher.js';
import type { ServedAt, ServerFiles } from './chronyd-launcher.js';
import { directoryWithoutSpaces } from '../directory-for.js';

export { KEY, freePort } from './chronyd-launcher.js';

const missing = ' (chronyd is not installed; Debian: apt install chrony)';

export function chronyTest(title: string, implementation: (t: ExecutionContext) => Promise<void>): void {
  if (chronydPath === undefined) test.skip(title + missing, implementation);
  else test(title, implementation);
}

const openssl = spawnSync('openssl', ['version']).error === undefined;
const withoutOpenssl = ' (openssl is not installed; Debian: apt install openssl)';

/** For a server whose certificate openssl makes. */
export function opensslTest(title: string, implementation: (t: ExecutionContext) => Promise<void>): void {
  if (openssl) test(title, implementation);
  else test.skip(title + withoutOpenssl, implementation);
}

/** For a chronyd with NTS, whose certificate openssl makes. */
export function ntsTest(title: string, implementation: (t: ExecutionContext) => Promise<void>): void {
  if (openssl) chronyTest(title, implementation);
  else test.skip(title + withoutOpenssl, implementation);
}

async function run(t: ExecutionContext, server: Chronyd): Promise<void> {
  t.teardown(() => server.stop());
  await server.start();
}

export interface ChronydServer extends ServerFiles {
  /** Of its files: the NTS keys that it keeps over a restart are `ntskeys`. */
  readonly directory: string;
  stop(): Promise<void>;
  start(): Promise<void>;
}

/** Serves this host's clock as stratum 1: plain, with `KEY`, and with NTS if asked. */
export async function chronydServer(
  t: ExecutionContext,
  nts = false,
  at: ServedAt = {},
): Promise<ChronydServer> {
  const directory = directoryWithoutSpaces(t);
  const { server, files } = await serverIn(directory, nts, at);
  await run(t, server);
  return { ...files, directory, stop: () => server.stop(), start: () => server.start() };
}

/** Follows a server without touching the host's clock. */
export async function chronydClient(
  t: ExecutionContext,
  serverPort: number,
): Promise<{ commandPort: number; stop(): Promise<void> }> {
  const { client, commandPort } = await clientIn(directoryWithoutSpaces(t), serverPort);
  await run(t, client);
  return { commandPort, stop: () => client.stop() };
}

/** With these lines of configuration. It never touches the host's clock, and serves nobody unless a line says so. */
export async function chronydWith(
  t: ExecutionContext,
  ...lines: readonly string[]
): Promise<{ commandPort: number; stop(): Promise<void> }> {
  const commandPort = await freePort();
  const chronyd = new Chronyd(directoryWithoutSpaces(t), commandPort, ['port 0', ...lines]);
  await run(t, chronyd);
  return { commandPort, stop: () => chronyd.stop() };
}
