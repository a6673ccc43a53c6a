/** Tests that a device fetches its subscriber's monthly report over real TLS, and accepts only a report that the receipt proves. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { bytesOf, hexOf } from '#base/bytes.js';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { parseMonth, type Month } from '#base/time/month.js';
import { requireSigned } from '#operations/auditor/reports/own-reports.js';
import type { GetReportResponse__Output } from '#platform/wire/gen/taa/v1/GetReportResponse.js';
import { createPeerNetwork } from '#rpc/peers/peers.js';
import { startServers } from '#rpc/server.js';
import { connect } from '#sdk/index.js';
import { fetchReport } from '#sdk/reports.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { decodeReportReceipt, encodeReportReceipt, verifyReport } from '#evidence/report-receipt.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../support/directory-for.js';
import { exampleReport } from '../../support/reporting/reports/example.js';
import { fakeNode, unobserved } from '../../support/rpc/fake-node.js';
import { MONTH, TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { taactl } from '../../support/taactl/run.js';
import { DAY } from '../../support/evidence/audited-device.js';
import { clusterId } from '../../support/evidence/genesis-fixture.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { trustOfGenesis } from '#evidence/certificate/bundle.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { pemOf } from '../../support/sdk/real-cluster.js';

function december(): TwoSubscribers {
  const world = new TwoSubscribers();
  world.wait(32n * DAY);
  return world;
}

/** The device of s-1 at two nodes, which open no session. */
async function deviceAt(t: ExecutionContext, world: TwoSubscribers) {
  const any = { host: '127.0.0.1', port: 0 };
  const start = async (name: string) => {
    const node = fakeNode();
    world.stand(node);
    node.refuse = () => null;
    const tls = world.material('node', name);
    const identity = { genesisHash: new Uint8Array(32), incarnation: new Uint8Array(16) };
    const servers = await startServers({
      listen: { peers: any, clients: any, administration: any, metrics: null },
      peers: createPeerNetwork({ node: name, clusterId, ...identity, peers: [], tls }),
      clusterId,
      tls,
      backend: node.backend,
      unready: () => [],
      ...unobserved,
    });
    t.teardown(() => servers.close(50));
    return { backend: node.backend, endpoint: { node: name, address: `127.0.0.1:${servers.ports.clients}` } };
  };
  const nodes = [await start('n1'), await start('n2')] as const;
  const store = directoryFor(t, 'taa-reports-');
  const tls = pemOf(world.material('client', world.name));
  const endpoints = nodes.map(({ endpoint }) => endpoint);
  const client = connect({ cluster: clusterId, trust: world.genesisFile, endpoints, tls, store });
  t.teardown(() => client.close());
  return { client, nodes, store };
}

test.serial(
  'a device gets the newest confirmed report of its subscriber, or the one that it names',
  async (t) => {
    const world = december();
    const first = bytesOf('the first');
    const second = new Uint8Array(600_000).map((_, i) => i % 251);
    world.report('s-1', first);
    world.report('s-1', second, 2);
    world.report('s-1', bytesOf('not confirmed yet'), 3, null);
    world.report('rival', bytesOf('of another'));
    const { client, store } = await deviceAt(t, world);
    const report = await client.report(MONTH);
    t.like(report, { subscriber: 's-1', month: MONTH, number: 2, sha256: hexOf(sha256(second)) });
    t.is(report.file, join(store, 'reports', '2026-11-2.cbor'));
    t.true(
      verifyReport(
        readFileSync(report.file),
        readFileSync(`${report.file}.receipt`),
        world.trust,
        nodeVerifier,
      ).ok,
    );
    t.deepEqual((await client.report(MONTH, 1)).bytes, first);
    await t.throwsAsync(client.report(MONTH, 3), { code: 'NOT_FOUND' });
    await t.throwsAsync(client.report('2026-10'), { code: 'NOT_FOUND' });
    await t.throwsAsync(client.report('../2026-11'), { code: 'OPTIONS_INVALID' });
    await t.throwsAsync(client.report(MONTH, NaN), { code: 'OPTIONS_INVALID' });
    await client.close();
    await t.throwsAsync(client.report(MONTH), { code: 'CANCELLED' });
  },
);

test.serial('a report that a node altered is not stored; one that is on its way is waited for', async (t) => {
  const world = december();
  world.report('s-1', bytesOf('three failures'));
  const { client, nodes, store } = await deviceAt(t, world);
  const n1 = nodes[0].backend.register;
  const n2 = nodes[1].backend.register;
  const honest = n1.read.bind(n1);
  n1.read = n2.read = async (...asked) => ({ ...(await honest(...asked)), bytes: bytesOf('never failures') });
  await t.throwsAsync(client.report(MONTH), { code: 'VERIFICATION_FAILED' });
  t.false(existsSync(join(store, 'reports')));
  n2.read = honest;
  t.is((await client.report(MONTH)).number, 1, 'from the other node');
  let asked = 0;
  n1.read = n2.read = (...part) =>
    ++asked <= 2 ? Promise.reject(new RpcError('CATCHING_UP')) : honest(...part);
  t.is((await client.report(MONTH)).number, 1);
});

test.serial(
  'a report whose receipt cannot be written is refused, and is not stored without it',
  async (t) => {
    const world = december();
    world.report('s-1', bytesOf('three failures'));
    const { client, store } = await deviceAt(t, world);
    const file = join(store, 'reports', '2026-11-1.cbor');
    mkdirSync(`${file}.receipt`, { recursive: true });
    await t.throwsAsync(client.report(MONTH), { code: 'STORE_UNUSABLE' });
    t.false(existsSync(file));
  },
);

test.serial('a receipt signs one file, and only with the confirmation of that report', async (t) => {
  const world = december();
  const { file } = (await exampleReport()).derived;
  world.report('rival', file);
  world.report('s-1', file);
  const report = await (await deviceAt(t, world)).client.report(MONTH);
  const receipt = decodeReportReceipt(report.receipt);
  const { leaves } = world.cluster;
  const index = leaves.findIndex((leaf) => recordOf(leaf, 'reportConfirmed') !== null);
  const ofRival = { index, ...(await world.log().inclusionProof(index, leaves.length)) };
  const forged = [
    [{ confirmation: receipt.report }, /not a report and its confirmation/],
    [{ confirmation: ofRival }, /not a report and its confirmation/],
    [{ report: { ...receipt.report, index: 1 } }, /not in the log/],
  ] as const;
  for (const [change, why] of forged) {
    const verdict = verifyReport(
      file,
      encodeReportReceipt({ ...receipt, ...change }),
      world.trust,
      nodeVerifier,
    );
    t.regex(verdict.ok ? '' : verdict.message, why);
  }
  const genesis = `${report.file}.genesis`;
  const verify = async (subscriber: string, trusted: Uint8Array): Promise<number> => {
    writeFileSync(genesis, trusted);
    const files = ['--file', report.file, '--receipt', `${report.file}.receipt`, '--genesis', genesis];
    return (await taactl(['report', 'verify', subscriber, MONTH, ...files])).code;
  };
  t.is(await verify('s-1', world.genesisFile), 0);
  t.is(await verify('rival', world.genesisFile), 4);
  t.is(await verify('s-1', december().genesisFile), 4, 'another cluster');
});

test.serial(
  'a sound report is refused if its subscriber, its month or its number is not the wanted one',
  async (t) => {
    const world = december();
    world.report('s-1', bytesOf('the report'));
    const { client, store } = await deviceAt(t, world);
    const { bytes, receipt } = await client.report(MONTH);
    const answer = { number: 1, size: String(bytes.length), data: bytes, receipt };
    const right = { subscriber: 's-1', month: MONTH, number: 1 };
    const bySdk = ({ subscriber, month, number }: typeof right): Promise<unknown> => {
      const nodes = () => [() => Promise.resolve(answer as GetReportResponse__Output)];
      const closed = new AbortController().signal;
      const deps = {
        store,
        trust: world.trust,
        verifier: nodeVerifier,
        nodes,
        subscriber: () => subscriber,
        closed,
      };
      return fetchReport(deps, month, number);
    };
    const byTaactl = (wanted: typeof right): unknown =>
      requireSigned(
        { bytes, receipt },
        { ...wanted, month: parseMonth(wanted.month) as Month },
        world.genesis,
      );
    await t.notThrowsAsync(bySdk(right));
    t.notThrows(() => byTaactl(right));
    for (const change of [{ subscriber: 'rival' }, { month: '2026-10' }, { number: 2 }]) {
      await t.throwsAsync(bySdk({ ...right, ...change }), { code: 'VERIFICATION_FAILED' });
      t.throws(() => byTaactl({ ...right, ...change }), { code: 'REPORT_NOT_SIGNED' });
    }
  },
);

test('the golden receipt of a report goes on verifying', (t) => {
  const golden = (name: string) => readFileSync(join(findPackageRoot(), 'test/fixtures/formats/tsa', name));
  const trust = trustOfGenesis(verifyGenesis(golden('report-genesis.cbor'), nodeVerifier).genesis);
  t.like(verifyReport(golden('report.cbor'), golden('report.cbor.receipt'), trust, nodeVerifier), {
    ok: true,
    subscriber: 's-1',
    number: 1,
    node: 'n1',
    confirmedBy: 'n2',
  });
});
