/** Tests when a node records the TLS certificates of its callers in the log, so that their expiry can be tracked. */

import test, { type ExecutionContext } from 'ava';
import type { TlsCertificateReport } from '#state-machine/expiry/commands.js';
import { NodeExpiryBackend, type NodeExpiryOptions } from '#node/runtime/backends/expiry.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { clusterId, testCluster } from '../../../../support/platform/pki/material.js';

const cluster = testCluster();

function crowdedNode(t: ExecutionContext) {
  const tls = cluster.material('node', 'n1');
  const recorded: Uint8Array[] = [];
  const core = {
    isCrowded: true,
    options: { node: 'n1', genesis: { clusterId } },
    impairments: () => [],
    stateMachine: {
      stateMachineVersion: () => 9,
      expiry: () => ({
        list: () => [],
        newest: () => undefined,
        check: ({ certificate }: TlsCertificateReport) =>
          certificate === tls.chain[0] ? null : { ok: true },
      }),
    },
    nodeCommands: {
      tlsCertificate: ({ certificate }: TlsCertificateReport, done: (result: object) => void) => {
        recorded.push(certificate);
        done({ status: 'accepted' });
      },
    },
  };
  const backend = new NodeExpiryBackend({
    core,
    credentials: { tls },
    leapList: () => builtinLeapTable,
    logger: { notify: ({ message }: { readonly message: string }) => t.fail(message) },
  } as unknown as NodeExpiryOptions);
  t.teardown(() => backend.close());
  const call = (name: string): void =>
    backend.presented(
      `taa://${clusterId}/client/${name}`,
      cluster.material('client', name).chain[0] as Uint8Array,
    );
  /** @returns how many certificates are on record after so many refreshes, of which there are two a minute */
  const after = async (refreshes: number): Promise<number> => {
    for (let n = 0; n < refreshes; n++) await backend.refresh();
    return recorded.length;
  };
  return { core, call, after };
}

test('a node that many clients reach at once records their TLS certificates after admitting the clients', async (t) => {
  const { core, call, after } = crowdedNode(t);
  call('tsa-1');
  call('tsa-2');
  t.is(await after(2), 0);
  core.isCrowded = false;
  t.is(await after(1), 2);
});

test('a node that stays busy admitting clients records their TLS certificates within about five minutes', async (t) => {
  const { call, after } = crowdedNode(t);
  call('tsa-1');
  call('tsa-2');
  t.is(await after(10), 0);
  t.is(await after(1), 2);
  call('tsa-3');
  t.is(await after(10), 2, 'the next certificate waits again');
});
