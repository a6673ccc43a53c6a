/** Writes the files of an agent for a test, and starts the agent in this process or in a child process. */

import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { stringify } from 'yaml';
import type { AgentEvent } from '#agent/log.js';
import type { ConnectOptions } from '#sdk/index.js';
import { until } from '../cluster/until.js';

export const agentProgram = join(import.meta.dirname, '..', '..', '..', 'cmd', 'taa-agent.js');

/** The agents of tests notify no systemd that this process may run under. */
export const agentEnvironment = { ...process.env, NOTIFY_SOCKET: undefined };

/**
 * Writes genesis, certificate, key and configuration into `directory`. The agent looks at no chronyd of the host.
 * @param settings further keys of the configuration
 * @returns the configuration file
 */
export function writeAgentFiles(
  directory: string,
  { trust, tls, endpoints }: Pick<ConnectOptions, 'trust' | 'tls' | 'endpoints'>,
  settings: object,
): string {
  const names = { genesis: 'genesis', certificate: 'tsa.crt', key: 'tsa.key' };
  const chrony = { configuration: 'chrony.conf', commandPort: 0 };
  const files = {
    genesis: trust,
    'tsa.crt': tls.cert,
    'tsa.key': tls.key,
    'chrony.conf': 'maxslewrate 500\nmakestep 0.1 3\n',
    'agent.yaml': stringify({ directory: '.', ...names, endpoints, chrony, ...settings }),
  };
  mkdirSync(directory, { recursive: true });
  for (const [name, contents] of Object.entries(files))
    writeFileSync(join(directory, name), contents, { mode: 0o600 });
  return join(directory, 'agent.yaml');
}

/** `taa-agent run` in a process of its own. */
export class AgentProcess {
  readonly events: AgentEvent[] = [];
  readonly child: ChildProcess;
  /** Resolves with the exit code; null after a signal. */
  readonly exited: Promise<number | null>;

  /** @param options `command` replaces the program, for one that was installed */
  constructor(
    config: string,
    options: { readonly env?: NodeJS.ProcessEnv; readonly command?: readonly string[] } = {},
  ) {
    const [program = '', ...args] = options.command ?? [process.execPath, agentProgram];
    const child = spawn(program, [...args, 'run', '--config', config], {
      env: { ...agentEnvironment, ...options.env },
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    createInterface(child.stdout).on('line', (line) => this.events.push(JSON.parse(line) as AgentEvent));
    this.child = child;
    this.exited = once(child, 'exit').then(([code]) => code as number | null);
  }

  /** Resolves once the agent has logged this code. @throws if it ends before */
  async logged(code: string): Promise<void> {
    const isLogged = (): boolean => this.events.some((event) => event.code === code);
    await until(code, () => isLogged() || this.child.exitCode !== null || this.child.signalCode !== null);
    if (!isLogged()) throw new Error(`the agent ended without ${code}: ${JSON.stringify(this.events)}`);
  }

  async kill(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }
}

export const QUERY_HEADERS = { 'Content-Type': 'application/timestamp-query' };

/** Posts a time-stamp request. @returns the body of the response */
export async function post(url: string, query: Uint8Array): Promise<Buffer> {
  const response = await fetch(url, { method: 'POST', headers: QUERY_HEADERS, body: query });
  return Buffer.from(await response.arrayBuffer());
}
