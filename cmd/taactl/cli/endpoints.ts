/** Discovers all nodes from one address: the node that answers reports its name and the addresses of the others. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { makeDirectory, writeFileAtomically } from '../../../src/files/atomic-file.js';
import type { Connection, Endpoint } from '../../../src/client/connection.js';
import { isIdentityName } from '../../../src/verify/identity.js';
import { parseHostPort } from '../../../src/wire/host-port.js';

/**
 * The reported addresses are only hints: each node must still prove its name with its certificate.
 * @param given the configured endpoints, at least one of them without a name
 * @param known endpoints discovered earlier; they are asked too, and kept unless the answer has a newer address
 * @param isKnownFirst asks those first, because configured addresses may be years old, and each dead one costs seconds
 * @returns the endpoints that were given with a name, and the discovered ones
 * @throws RpcError if no node answers
 */
export async function discoverEndpoints(
  connect: (endpoints: readonly Endpoint[]) => Connection,
  given: readonly Endpoint[],
  known: readonly Endpoint[] = [],
  isKnownFirst = false,
): Promise<readonly Endpoint[]> {
  const connection = connect(isKnownFirst ? [...known, ...given] : [...given, ...known]);
  const { value } = await connection.call('GetStatus', {});
  const answered = { node: value.node, address: connection.inCallOrder()[0]?.endpoint.address ?? '' };
  const reported = value.nodes.map(({ node, administration }) => ({ node, address: administration }));
  const named = given.filter(({ node }) => node !== ANY_NODE);
  const candidates = [...named, answered, ...reported, ...known].filter(
    ({ address }) => parseHostPort(address) !== null,
  );
  // A subscriber's people do not get the list of members.
  const names = new Set([answered, ...reported, ...named].map(({ node }) => node));
  return [...names].flatMap((name) => candidates.find(({ node }) => node === name) ?? []);
}

/** The node name of an endpoint that was given as an address only. */
export const ANY_NODE = '';

/**
 * The members as they were last discovered, so that a context still works when all its addresses have changed. They are forgotten when the
 * context's addresses are edited. The file only saves time and typing, so one that cannot be read or written is passed over.
 */
export class RememberedEndpoints {
  readonly #directory: string;
  readonly #configured: string;
  readonly #text: string;

  /** @param configured the `endpoints` of the context */
  constructor(directory: string, configured: string) {
    this.#directory = directory;
    this.#configured = configured;
    try {
      this.#text = readFileSync(join(directory, 'endpoints'), 'utf8');
    } catch {
      this.#text = '';
    }
  }

  get endpoints(): readonly Endpoint[] {
    const [configured, ...lines] = this.#text.split('\n');
    if (configured !== this.#configured) return [];
    return lines.flatMap((line) => {
      const [node = '', address = ''] = line.split('=');
      return isIdentityName(node) && parseHostPort(address) !== null ? [{ node, address }] : [];
    });
  }

  async keep(endpoints: readonly Endpoint[]): Promise<void> {
    const text = [this.#configured, ...endpoints.map(({ node, address }) => `${node}=${address}`), ''].join(
      '\n',
    );
    if (text === this.#text) return;
    await makeDirectory(this.#directory)
      .then(() => writeFileAtomically(join(this.#directory, 'endpoints'), Buffer.from(text)))
      .catch(() => undefined);
  }
}
