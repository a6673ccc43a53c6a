/** Two stub nodes whose responses the test scripts, and a `taactl` that has both nodes as its endpoints. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ExecutionContext } from 'ava';
import { encodePem } from '#platform/pki/pem.js';
import { cluster, startFake, type FakeNode } from '../rpc/fake-node.js';
import { taactl, type Ran } from './run.js';
import { directoryFor } from '../directory-for.js';

export interface TwoNodes {
  /** The first endpoint. */
  readonly first: FakeNode;
  readonly second: FakeNode;
  /** Makes a file. @returns its path */
  readonly file: (name: string, contents: string | Uint8Array) => string;
  /** With which a command asks both as an administrator. */
  readonly flags: readonly string[];
  /** Runs a command as an administrator. */
  readonly ask: (...command: readonly string[]) => Promise<Ran>;
}

export async function twoNodes(t: ExecutionContext): Promise<TwoNodes> {
  const lab = { append: () => undefined };
  const first = await startFake(t, { name: 'n1', lab });
  const second = await startFake(t, { name: 'n2', lab });
  const endpoints = [first, second].map(
    ({ servers }, i) => `n${i + 1}=127.0.0.1:${servers.ports.administration}`,
  );
  const directory = directoryFor(t, 'taactl-two-nodes-');
  const file = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
  const { chain, key } = cluster.material('admin', 'admin');
  const identity = [
    ...['--ca', file('ca.crt', encodePem('CERTIFICATE', cluster.rootDer))],
    ...['--cert', file('admin.crt', chain.map((der) => encodePem('CERTIFICATE', der)).join(''))],
    ...['--key', file('admin.key', key)],
  ];
  const flags = ['--endpoints', endpoints.join(','), ...identity];
  return {
    flags,
    first: first.node,
    second: second.node,
    file,
    ask: (...command) => taactl([...command, ...flags]),
  };
}
