/** Asks a running agent for its status over the status port, for `taa-agent check`. */

import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import { json } from 'node:stream/consumers';
import type { HostPort } from '#platform/wire/host-port.js';
import type { AgentFinding } from './core/status.js';

/** The port is served from memory, by a thread that does little else. */
const TIMEOUT_MS = 5_000;

/** A listener on all addresses is reached through loopback. */
const LOOPBACK_FOR: Readonly<Record<string, string>> = { '0.0.0.0': '127.0.0.1', '::': '::1' };

/** The part of the JSON status that `taa-agent check` reads. `reason` and `remedy` are null while the agent is open. */
export interface ServedStatus {
  readonly open: boolean;
  readonly code: string;
  readonly reason: string;
  readonly remedy: string;
  readonly findings: readonly AgentFinding[];
  readonly identity: string;
}

/** @returns null if nothing listens at the address @throws if there is no answer in time, or the answer is not an agent's */
export async function fetchStatus({ host, port }: HostPort): Promise<ServedStatus | null> {
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  // Without `agent: false`, Node may send the request to a proxy that the environment names.
  const request = get({ host: LOOPBACK_FOR[host] ?? host, port, path: '/status', agent: false, signal });
  try {
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    const document = await json(response).catch(() => null);
    if (!isStatus(document)) throw new Error('the answer is not the status of an agent');
    return document;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED') return null;
    throw signal.aborted ? new Error(`there was no answer within ${TIMEOUT_MS / 1000} s`) : error;
  }
}

function isStatus(document: unknown): document is ServedStatus {
  const fields = document as Partial<ServedStatus> | null;
  return typeof fields?.open === 'boolean' && Array.isArray(fields.findings);
}
