/** Tests that every token which a client has received from a recording gate is in the log of a real cluster, even if the agent was killed. */

import { createHash, randomBytes } from 'node:crypto';
import { appendFileSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import test, { type ExecutionContext } from 'ava';
import { NOT_RECORDED } from '#agent/core/tokens.js';
import { decode, type CborMap } from '#base/cbor.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { freePorts } from '#lab/ports.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { builtinLeapTable, taiFromPosixNs } from '#base/time/leap-table.js';
import { NS_PER_S, durNs } from '#base/time/types.js';
import { isConfirmedList, tokenListIn, type TokenListRecord } from '#evidence/token-lists.js';
import { openEnvelope } from '#evidence/token/envelope.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { readTstInfo } from '#evidence/token/tst-info.js';
import { AgentProcess, post, writeAgentFiles } from '../../support/agent/setup.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { PowerCutDisks } from '../../support/cluster/power-cut.js';
import { LAST_RELEASE, RELEASES, releasedProgram } from '../../support/cluster/builds/released-program.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const TIMEOUT_MS = 600_000;
const CLIENTS = 8;
const base = mkdtempSync(join(tmpdir(), 'taa-recording-'));
const opened = PowerCutDisks.open();
const disks = 'disks' in opened ? opened.disks : null;
const withDisks = disks === null ? needs('loop devices', test.serial.skip) : test.serial;
let cluster: LabCluster;

test.before(async () => {
  cluster = await LabCluster.start({
    directory: join(base, 'cluster'),
    sites: ['tokyo', 'osaka'],
    policy: new Map(),
  });
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  disks?.close();
  rmSync(base, { recursive: true, force: true });
});

async function operator(...args: string[]): Promise<void> {
  const { code, out, err } = await commandLine(cluster)(...args);
  if (code !== 0) throw new Error(out + err);
}

/** @param tokens the TSTInfo of each */
async function countUnrecorded(
  tokens: readonly Uint8Array[],
  counts: (list: TokenListRecord) => boolean = () => true,
): Promise<number> {
  const log = openLog(cluster.operator);
  const lists = [] as TokenListRecord[];
  for await (const { leaf } of log.leaves(1, await log.size())) {
    const list = tokenListIn(decode(leaf) as CborMap);
    if (list !== null && counts(list)) lists.push(list);
  }
  return tokens.filter((info) => {
    const hash = createHash('sha256').update(info).digest();
    const time = taiFromPosixNs(readTstInfo(info).posixNs, builtinLeapTable);
    return !lists.some(
      ({ since, until: end, hashes }) => since <= time && time <= end && Buffer.from(hashes).includes(hash),
    );
  }).length;
}

/** The agent's directory is `base/NAME`. */
async function recordingTsa(t: ExecutionContext, name: string, intervalS = 5n) {
  t.timeout(TIMEOUT_MS);
  const unit = createUnit(name);
  const server = await startTimeStampServer({ unit });
  t.teardown(() => server.close());
  const { pem } = await cluster.register(name, { interval: durNs(intervalS * NS_PER_S) });
  writeFileSync(join(base, `${name}.crt`), unit.certificate);
  await operator('client', 'add-unit', name, join(base, `${name}.crt`), '--record-tokens');
  const [listen, status] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const config = writeAgentFiles(
    join(base, `${name}-configuration`),
    { trust: cluster.files.genesis, tls: pem, endpoints: cluster.clientEndpoints() },
    { directory: join(base, name), gate: { listen, tsa: server.url }, status },
  );
  const received: Uint8Array[] = [];
  const get = async (path: string): Promise<string> => (await fetch(`http://${status}${path}`)).text();
  const stamp = async (): Promise<'token' | 'notRecorded' | 'other'> => {
    const response = await post(
      `http://${listen}`,
      encodeTimeStampRequest({ digest: randomBytes(32), nonce: 1n }),
    ).catch(() => Buffer.of());
    const envelope = openEnvelope(response);
    if ('fault' in envelope) return response.equals(NOT_RECORDED) ? 'notRecorded' : 'other';
    received.push(envelope.content);
    return 'token';
  };
  return {
    received,
    get,
    async start(options?: ConstructorParameters<typeof AgentProcess>[1]): Promise<AgentProcess> {
      const agent = new AgentProcess(config, options);
      t.teardown(() => agent.kill());
      await agent.logged('OPEN');
      return agent;
    },
    untilAnswered: (expected: 'token' | 'notRecorded'): Promise<void> =>
      until(expected, async () => {
        // With a pause after each round, a busy machine would ask no faster than the quota refills.
        for (let round = 0; round < 20; round++)
          if ((await Promise.all(Array.from({ length: CLIENTS }, stamp))).includes(expected)) return true;
        return false;
      }),
    /** Clients keep asking from well before `event` until it has ended. */
    async underLoad(event: () => Promise<void>): Promise<void> {
      const enough = received.length + 300;
      const end = new AbortController();
      const clients = Array.from({ length: CLIENTS }, async () => {
        while (!end.signal.aborted) if ((await stamp()) !== 'token') await sleep(20);
      });
      await until('the load', () => received.length > enough)
        .then(event)
        .finally(() => end.abort());
      await Promise.all(clients);
    },
    async assertAllRecorded(): Promise<void> {
      // The metrics may be half a second old.
      await sleep(1_000);
      await until('an empty journal', async () =>
        /^taa_agent_tokens_waiting 0$/m.test(await get('/metrics')),
      );
      t.is(await countUnrecorded(received), 0, `of ${received.length}`);
    },
  };
}

test.serial('kill -9 of the agent under load loses no token that a client received', async (t) => {
  const tsa = await recordingTsa(t, 'killed');
  let onlyInJournal = 0;
  for (let i = 0; i < 3; i++) {
    const agent = await tsa.start();
    await tsa.underLoad(() => agent.kill());
    onlyInJournal += await countUnrecorded(tsa.received);
  }
  t.true(onlyInJournal > 0);
  await tsa.start();
  await tsa.assertAllRecorded();
});

test.serial(
  'an agent of release 0.6 records its tokens, and this agent takes over its journal',
  async (t) => {
    const tsa = await recordingTsa(t, 'upgraded');
    const { directory } = await releasedProgram(RELEASES[10]);
    const released = await tsa.start({
      command: [process.execPath, join(directory, 'dist', 'cmd', 'taa-agent.js')],
    });
    await tsa.untilAnswered('token');
    await tsa.assertAllRecorded();
    await tsa.underLoad(() => released.kill());
    await tsa.start();
    await tsa.assertAllRecorded();
  },
);

test.serial(
  'the last release records the tokens whose comparisons a killed agent has left open',
  async (t) => {
    const { directory } = await releasedProgram(LAST_RELEASE);
    const tsa = await recordingTsa(t, 'open');
    const journal = join(base, 'open', 'store', 'tokens');
    const agent = await tsa.start();
    await tsa.underLoad(() => agent.kill());
    t.true(readdirSync(journal).some((name) => name.endsWith('.open')));
    const released = await tsa.start({
      command: [process.execPath, join(directory, 'dist', 'cmd', 'taa-agent.js')],
    });
    await tsa.assertAllRecorded();
    await tsa.underLoad(() => released.kill());
    const upgraded = await tsa.start();
    await tsa.assertAllRecorded();
    t.deepEqual(
      [...released.events, ...upgraded.events].filter(({ code }) => /^(TOKENS_EXPIRED|STORE_)/.test(code)),
      [],
    );
    await until('an empty folder', () => readdirSync(journal).length === 0);
  },
);

test.serial(
  'confirmed tokens stay confirmed through kill -9, and the last release records them from the same store',
  async (t) => {
    const { directory } = await releasedProgram(LAST_RELEASE);
    const tsa = await recordingTsa(t, 'confirmed', 60n);
    const journal = join(base, 'confirmed', 'store', 'tokens');
    const bytesIn = (extension: string): number =>
      readdirSync(journal)
        .filter((name) => name.endsWith(extension))
        .reduce((sum, name) => sum + statSync(join(journal, name)).size, 0);
    const killOnceConfirmed = async (agent: AgentProcess): Promise<void> => {
      await tsa.untilAnswered('token');
      await until('the confirmations', () => bytesIn('.confirmed') === bytesIn('.v1'));
      await agent.kill();
      t.true((await countUnrecorded(tsa.received)) > 0);
    };
    await killOnceConfirmed(await tsa.start());
    const restarted = await tsa.start();
    await tsa.assertAllRecorded();
    t.is(await countUnrecorded(tsa.received.splice(0), isConfirmedList), 0);
    t.regex(await tsa.get('/metrics'), /^taa_agent_tokens_unconfirmed_total 0$/m);

    await killOnceConfirmed(restarted);
    const released = await tsa.start({
      command: [process.execPath, join(directory, 'dist', 'cmd', 'taa-agent.js')],
    });
    await tsa.assertAllRecorded();
    t.regex(
      await tsa.get('/metrics'),
      new RegExp(`^taa_agent_tokens_recorded_total ${tsa.received.length}$`, 'm'),
    );
    t.deepEqual(
      released.events.filter(({ code }) => /^(TOKENS|STORE)_/.test(code)),
      [],
    );

    await tsa.untilAnswered('token');
    await released.kill();
    await tsa.start();
    await tsa.assertAllRecorded();
    // The release has stored its open comparisons, so this program still confirms the last tokens.
    t.regex(await tsa.get('/metrics'), /^taa_agent_tokens_unconfirmed_total 0$/m);
    await until('an empty folder', () => readdirSync(journal).length === 0);
  },
);

withDisks('a power cut of the agent under load loses no token that a client received', async (t) => {
  const tsa = await recordingTsa(t, 'cut');
  let onlyInJournal = 0;
  disks?.mount('cut', join(base, 'cut'));
  for (let i = 0; i < 3; i++) {
    const agent = await tsa.start();
    await tsa.underLoad(() => agent.kill());
    disks?.cut('cut');
    disks?.unmount('cut');
    disks?.mount('cut', join(base, 'cut'));
    onlyInJournal += await countUnrecorded(tsa.received);
  }
  t.true(onlyInJournal > 0);
  await tsa.start();
  await tsa.assertAllRecorded();
});

withDisks('with a full disk the gate rejects requests, and it serves again once there is room', async (t) => {
  const tsa = await recordingTsa(t, 'full', 20n);
  disks?.mount('full', join(base, 'full'), 16);
  const agent = await tsa.start();
  await tsa.untilAnswered('token');
  const ballast = join(base, 'full', 'ballast');
  const fill = (): never => {
    for (;;) appendFileSync(ballast, new Uint8Array(1_024));
  };
  t.throws(fill, { code: 'ENOSPC' });
  await tsa.untilAnswered('notRecorded');
  await agent.logged('TOKEN_NOT_STORED');
  // A load balancer now sends no more clients, and must not be told that the disk has room again.
  for (let i = 0; i < 10; i++) {
    t.regex(await tsa.get('/healthz'), /^{"open":false,"code":"TOKEN_NOT_STORED"/);
    await sleep(300);
  }
  rmSync(ballast);
  await until('health without any request', async () => (await tsa.get('/healthz')).includes('"open":true'));
  await tsa.untilAnswered('token');
  await tsa.assertAllRecorded();
});

test.serial(
  'beyond its quota the gate rejects requests, and it serves again when the flood ends',
  async (t) => {
    const tsa = await recordingTsa(t, 'flooded');
    await operator('client', 'quota', 'flooded', '--rate', '5', '--burst', '256');
    const agent = await tsa.start();
    await tsa.untilAnswered('notRecorded');
    await agent.logged('TOKEN_QUOTA_EXCEEDED');
    await until('the load balancer to be told', async () => {
      await tsa.untilAnswered('notRecorded');
      return /"open":false.*TOKEN_QUOTA_EXCEEDED/.test(await tsa.get('/healthz'));
    });
    await until('health after the flood', async () => (await tsa.get('/healthz')).includes('"open":true'));
    await tsa.untilAnswered('token');
    await tsa.assertAllRecorded();
    const metrics = await tsa.get('/metrics');
    t.regex(metrics, /outcome="overQuota"\} [1-9]/);
    t.regex(metrics, new RegExp(`^taa_agent_tokens_recorded_total ${tsa.received.length}$`, 'm'));
  },
);
