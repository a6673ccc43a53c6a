/** Tests that a TSA learns from real nodes which of its tokens have no record: after a rollback, after a recovery, and after the TSA's own restore. */

import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { cpSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { HostClock, type TsaClient } from '#sdk/index.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { HOUR, NS_PER_S, durNs } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { includesHash, tokenListIn } from '#evidence/token-lists.js';
import { openEnvelope } from '#evidence/token/envelope.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { AgentProcess, agentProgram, post, writeAgentFiles } from '../../support/agent/setup.js';
import { LostSites } from '../../support/cluster/lost-sites.js';
import { wholeLog } from '../../support/cluster/one-node.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';

const unit = createUnit('TSU');

async function recordingDevice(t: ExecutionContext) {
  t.timeout(900_000);
  const directory = directoryFor(t, 'taa-lost-records-');
  const cluster = await LabCluster.start({
    directory: join(directory, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
  const operator = new LostSites(cluster);
  t.teardown(() => Promise.all([operator.close(), cluster.close()]).then(() => undefined));
  const holder = await cluster.register('tsa', { interval: durNs(2n * NS_PER_S) });
  writeFileSync(join(directory, 'unit.crt'), unit.certificate);
  await operator.taactl('client', 'add-unit', 'tsa', join(directory, 'unit.crt'), '--record-tokens');
  const store = join(directory, 'tsa', 'store');
  const expiredFile = join(store, 'expired-tokens.csv');
  return {
    directory,
    cluster,
    operator,
    holder,
    store,
    expired: () =>
      existsSync(expiredFile)
        ? [...(readFileSync(expiredFile, 'utf8').match(/[\da-f]{64}/g) ?? [])].sort()
        : [],
    stopNodes: () => Promise.all(cluster.names.map((name) => cluster.process(name).stop())),
    startNodes: () => Promise.all(cluster.names.map((name) => cluster.startNode(name))),
  };
}

/** A gate issues three tokens, the nodes' disks are copied, and the gate issues seven more. The stopped nodes then get the copies back. */
async function afterLoss(t: ExecutionContext) {
  const scene = await recordingDevice(t);
  const { directory, cluster, holder } = scene;
  const tsa = await startTimeStampServer({ unit });
  t.teardown(() => tsa.close());
  const [listen, status] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const config = writeAgentFiles(
    join(directory, 'tsa'),
    { trust: cluster.files.genesis, tls: holder.pem, endpoints: cluster.clientEndpoints() },
    { gate: { listen, tsa: tsa.url }, status },
  );
  const agent = new AgentProcess(config);
  t.teardown(() => agent.kill());
  const hashes: string[] = [];
  const recordUntil = async (count: number): Promise<void> => {
    await until(`${count} tokens`, async () => {
      const request = encodeTimeStampRequest({ digest: randomBytes(32), nonce: 1n });
      const token = openEnvelope(await post(`http://${listen}`, request));
      return !('fault' in token) && hashes.push(hexOf(sha256(token.content))) === count;
    });
    await until('their records', async () =>
      (await (await fetch(`http://${status}/metrics`)).text()).includes(
        `\ntaa_agent_tokens_recorded_total ${count}\n`,
      ),
    );
  };
  const copy = (from: string, to: string): void => {
    rmSync(to, { recursive: true, force: true });
    cpSync(from, to, { recursive: true, filter: (path) => !path.endsWith('.sock') });
  };
  await recordUntil(3);
  await scene.stopNodes();
  for (const name of cluster.names) copy(cluster.dataDirectory(name), join(directory, name));
  await scene.startNodes();
  await recordUntil(10);
  await scene.stopNodes();
  for (const name of cluster.names) copy(join(directory, name), cluster.dataDirectory(name));
  const check = (): Promise<string> =>
    new Promise((resolve) => {
      execFile(process.execPath, [agentProgram, 'check', '--config', config], (_, out) => resolve(out));
    });
  return { ...scene, agent, check, lost: hashes.slice(3).sort() };
}

test.serial(
  'after a rollback of two sites the agent lists the seven tokens that lost their record, and sends none again',
  async (t) => {
    const { cluster, agent, check, lost, expired, startNodes } = await afterLoss(t);
    await startNodes();
    await agent.logged('TOKENS_EXPIRED');
    t.deepEqual(expired(), lost);
    await until('the finding', async () => /^note +TOKENS_EXPIRED: .*: 7;/m.test(await check()));
    t.notRegex(await check(), /^ok +TOKENS|TOKENS_UN/m);
    const lists = (await wholeLog(cluster, 'tokyo')).flatMap((leaf) => tokenListIn(recordOf(leaf)) ?? []);
    t.false(lists.some((list) => lost.some((hash) => includesHash(list, Buffer.from(hash, 'hex')))));
  },
);

test.serial('after a recovery the agent lists the seven tokens that lost their record', async (t) => {
  const { operator, agent, lost, expired, store } = await afterLoss(t);
  await operator.orderRecovery();
  await operator.recover('');
  await operator.start('tokyo');
  operator.ports.delete('osaka');
  const member = await operator.prepareMember('nagoya');
  const joining = await operator.startMember(member);
  await operator.add(member);
  await joining.ready();
  await until(
    'the release',
    async () => (await operator.taactl(...(await operator.releaseCommand(store)))) !== '',
  );
  await agent.logged('TOKENS_EXPIRED');
  t.deepEqual(expired(), lost);
});

test.serial(
  'a store that is restored from a backup lists none of its waiting tokens that were recorded meanwhile',
  async (t) => {
    const { directory, cluster, holder, store, expired, stopNodes, startNodes } = await recordingDevice(t);
    const errors: string[] = [];
    const start = async (): Promise<TsaClient> => {
      const client = cluster.connectTsa(holder, { store, recordsTokens: true });
      t.teardown(() => client.close());
      await client.on('error', ({ code }) => errors.push(code)).permitted();
      return client;
    };
    const first = await start();
    const [neverSent, ...tokens] = Array.from({ length: 7 }, () => ({
      hash: randomBytes(32),
      time: new HostClock().now(),
    }));
    await until('room for the tokens', async () => (await first.recordTokenHashes(tokens)).accepted === 6);
    const backup = join(directory, 'backup');
    cpSync(store, backup, { recursive: true, filter: (path) => !/LOCK|\.new$|certificates/.test(path) });
    await first.close();
    t.is(first.tokenLog().recorded, 6);
    await stopNodes();
    cluster.skipAhead(HOUR);
    await startNodes();
    await (await start()).close();

    const restore = async (): Promise<TsaClient> => {
      rmSync(store, { recursive: true });
      cpSync(backup, store, { recursive: true });
      const client = await start();
      await until('the check', async () => {
        await sleep(500);
        return existsSync(join(store, 'unchecked-tokens')) && client.tokenLog().unchecked === undefined;
      });
      await client.close();
      return client;
    };
    t.like((await restore()).tokenLog(), { waiting: 0, expired: 0 });
    t.deepEqual([expired(), errors.filter((code) => code.startsWith('TOKENS_'))], [[], []]);

    const journal = new TokenJournal(backup);
    await journal.append(99, neverSent === undefined ? [] : [neverSent]);
    await journal.close();
    t.like((await restore()).tokenLog(), { waiting: 0, expired: 1 });
    t.deepEqual(expired(), [neverSent?.hash.toString('hex')]);
  },
);
