/**
 * Tests an SDK client on a slow disk. Whatever the client has reported to its program or its node survives a power cut at that moment, and
 * `close` waits for a slow disk or node.
 */

import { cpSync, existsSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { mock } from 'node:test';
import test, { type ExecutionContext } from 'ava';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { SessionRequest } from '#platform/wire/messages.js';
import { CertificateStore, FailureStore, type Notice } from '#sdk/index.js';
import { FaultStore } from '#sdk/store/fault-store.js';
import { ProvenLists } from '#sdk/store/proven-lists.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { HOUR, NS_PER_MS, NS_PER_S, durNs } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { directoryFor } from '../../support/directory-for.js';
import { until } from '../../support/rpc/fake-node.js';
import {
  PERMISSION_TIMEOUT_MS,
  connectTsa,
  firstReport,
  laterTimeQueries,
  startWithUnlistedNode,
} from '../../support/sdk/connected-tsa.js';
import { skipPauses } from '../../support/skipped-pauses.js';
import { slowDisk } from '../../support/slow-disk.js';

const unit = createUnit('TSU');
const request = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n });
const stamp = (offsetMs = 0): Uint8Array =>
  answerTimeStampRequest(request, unit, BigInt(Date.now() + offsetMs) * NS_PER_MS);

async function tsaOnSlowDisk(t: ExecutionContext) {
  const { cluster, options, announce } = await startWithUnlistedNode(t);
  // A busy machine must not end the permission between two lines of a test.
  cluster.policy = { ...cluster.policy, lease: durNs(HOUR) };
  const disk = slowDisk(t, options.store);
  const tsa = connectTsa(t, { ...options, recordsTokens: true });
  /** @returns the store after a power cut at the moment when the node gets the next message of this kind */
  const cutAt = async (kind: SessionRequest['kind']): Promise<string> => {
    let store = '';
    cluster.onHeard = (message) => {
      if (message.kind === kind) store ||= disk.afterPowerCut();
    };
    await until(() => store !== '', `a message of the kind ${kind}`);
    return store;
  };
  return { cluster, options, announce, disk, cutAt, ...tsa };
}

/** It may issue, and its unit records its tokens. */
async function recordingTsa(t: ExecutionContext) {
  const tsa = await tsaOnSlowDisk(t);
  const { cluster, client } = tsa;
  await client.permitted(PERMISSION_TIMEOUT_MS);
  const units = [unit.certificate];
  cluster.tellDeviceState({ registered: units, tokenLog: { rate: 100, burst: 100, units } });
  await until(() => client.tokenLog().isActive, 'the quota');
  await client.permitted(PERMISSION_TIMEOUT_MS);
  return tsa;
}

/** It has recorded one token, whose list the node has not answered. */
async function tsaWithToken(t: ExecutionContext) {
  const tsa = await recordingTsa(t);
  await tsa.client.recordToken(stamp());
  return tsa;
}

const journalledIn = async (store: string): Promise<number> =>
  [...(await new TokenJournal(store).read()).segments.values()].flat().length;

test.serial('the certificate that permits a TSA to issue survives a power cut', async (t) => {
  const { client, disk } = await tsaOnSlowDisk(t);
  const { sequence } = await client.permitted(PERMISSION_TIMEOUT_MS);
  t.true(new CertificateStore(disk.afterPowerCut()).has('d-1', sequence));
});

test.serial(
  'a TSA that has acknowledged a stop is still stopped after a power cut, until the release',
  async (t) => {
    const { cluster, options, client, disk, cutAt } = await tsaOnSlowDisk(t);
    await client.permitted(PERMISSION_TIMEOUT_MS);
    const acknowledged = cutAt('stopAcknowledgement');
    cluster.order('the clock is suspect');
    const restarted = connectTsa(t, { ...options, store: await acknowledged }).client;
    t.throws(() => restarted.assertMayIssue(), { code: 'STOPPED' });
    await restarted.close();

    cluster.release();
    await client.permitted(PERMISSION_TIMEOUT_MS);
    await client.close();
    t.false(existsSync(join(disk.afterPowerCut(), 'STOP')));
  },
);

test.serial(
  'a notice reaches its listener, and does not come again after a power cut at its acknowledgement',
  async (t) => {
    const { cluster, options, client, cutAt } = await tsaOnSlowDisk(t);
    const content = { topic: 'interruptionPlanned', subject: 'Maintenance', text: 'On Sunday.', values: {} };
    const delivered: Notice[] = [];
    client.on('notice', (notice) => delivered.push(notice));
    await client.permitted(PERMISSION_TIMEOUT_MS);
    t.true(cluster.heardOf('hello')[0]?.notices);
    const acknowledged = cutAt('noticeAcknowledgement');
    cluster.broadcast({ kind: 'notice', notice: 5, ...content });
    const store = await acknowledged;
    await client.close();

    const restarted = connectTsa(t, { ...options, store }).client;
    restarted.on('notice', (notice) => delivered.push(notice));
    await restarted.permitted(PERMISSION_TIMEOUT_MS);
    cluster.broadcast({ kind: 'notice', notice: 5, ...content });
    await until(() => cluster.heardOf('noticeAcknowledgement').length === 2, 'the second acknowledgement');
    t.deepEqual(delivered, [{ number: 5, ...content }]);
  },
);

test.serial(
  'close waits for a failed audit, a fault and the members, and the next run reports the fault',
  async (t) => {
    const { cluster, options, announce, client, disk } = await tsaOnSlowDisk(t);
    await client.permitted(PERMISSION_TIMEOUT_MS);
    const at = client.lastCertificate()?.measuredAt ?? 0n;
    const fault = { at, from: at - NS_PER_S, until: at, offset: NS_PER_S };
    announce();
    cluster.auditsUpTo = cluster.sequence;
    await new Promise<void>((resolve) =>
      client.on('verdict', ({ outcome }) => outcome.verdict !== 'pass' && resolve()),
    );
    client.reportTokenFault(fault);
    await client.close();
    t.false(existsSync(join(options.store, 'LOCK')));
    const store = disk.afterPowerCut();
    t.like([...new FailureStore(store).list()][0], { reason: 'RATE_LIMITED' });
    t.deepEqual(await new FaultStore(store).read(), [fault]);

    cluster.auditsUpTo = Infinity;
    const restarted = connectTsa(t, { ...options, store }).client;
    t.is(restarted.endpoints().at(-1)?.node, 'n2');
    await restarted.permitted(PERMISSION_TIMEOUT_MS);
    cluster.tellDeviceState();
    t.like((await firstReport(cluster, 'tokenFault')).report, fault);
  },
);

test.serial(
  'a token that recordToken has let out still waits for its record after a power cut',
  async (t) => {
    const { options, client, disk } = await tsaWithToken(t);
    const store = disk.afterPowerCut();
    await t.throwsAsync(client.recordToken(stamp(-60_000)), { code: 'TOKEN_TIME_WRONG' });
    const restarted = connectTsa(t, { ...options, store, recordsTokens: true }).client;
    await restarted.permitted(PERMISSION_TIMEOUT_MS);
    t.is(restarted.tokenLog().waiting, 1);
    skipPauses(t);
    await Promise.all([client.close(), restarted.close()]);
  },
);

test.serial('a token that one node has contradicted gets no record after a kill', async (t) => {
  const { options, client } = await recordingTsa(t);
  const now = client.now();
  const time = now.state === 'unsynchronised' ? 0n : now.best - HOUR;
  const hash = new Uint8Array(32).fill(0xab);
  const check = { at: process.hrtime.bigint(), time, limit: NS_PER_S };
  t.like(await client.recordTokenHashes([{ hash, time, check }]), { accepted: 1 });
  await until(() => existsSync(join(options.store, 'CONTRADICTED')), 'the mark');
  skipPauses(t);
  const store = directoryFor(t);
  cpSync(options.store, store, { recursive: true, filter: (file) => !file.includes('LOCK') });

  const restarted = connectTsa(t, { ...options, store, recordsTokens: true });
  await until(() => restarted.errors.includes('TOKENS_EXPIRED'), 'the refuted token');
  await Promise.all([client.close(), restarted.client.close()]);
  t.like(restarted.client.tokenLog(), { waiting: 0, expired: 1 });
  t.regex(readFileSync(join(store, 'expired-tokens.csv'), 'utf8'), /,(ab){32}\n/);
  t.false(existsSync(join(store, 'CONTRADICTED')));
});

test.serial(
  'close waits for a node that is slow to record the last token, and keeps the proven list',
  async (t) => {
    const { cluster, client, errors, disk, options } = await tsaWithToken(t);
    // On a busy machine, the five seconds of `close` must not run out.
    const realNow = performance.now.bind(performance);
    const startMs = realNow();
    const now = mock.method(
      performance,
      'now',
      () => startMs + Math.max(0, realNow() - startMs - PERMISSION_TIMEOUT_MS),
    );
    t.teardown(() => now.mock.restore());
    const closed = client.close();
    const { statement } = await firstReport(cluster, 'tokenList');
    await laterTimeQueries(cluster);
    cluster.recordList(statement);
    await closed;
    t.like(client.tokenLog(), { waiting: 0, recorded: 1 });
    t.false(errors.includes('TOKENS_WAITING'));
    t.deepEqual(readdirSync(join(options.store, 'tokens')), []);
    t.is((await new ProvenLists(disk.afterPowerCut()).read(1)).lists.length, 1);
  },
);

test.serial(
  'close gives up on a node that never records the last token, which stays in the journal',
  async (t) => {
    const { client, errors, disk } = await tsaWithToken(t);
    const pauses = skipPauses(t);
    await client.close();
    t.true(pauses.reduce((sum, ms) => sum + ms, 0) <= 5_000);
    t.true(errors.includes('TOKENS_WAITING'));
    t.is(await journalledIn(disk.afterPowerCut()), 1);
    t.deepEqual(await client.recordTokenHashes([]), { accepted: 0, refusal: 'TOKEN_NOT_STORED' });
  },
);

test.serial('recordToken records no token from before its request, and none of a stopped TSA', async (t) => {
  const { cluster, client } = await recordingTsa(t);
  // Without the time of the request, this age would be allowed for signing.
  const requestedAt = process.hrtime.bigint();
  await t.throwsAsync(client.recordToken(stamp(-5_000), requestedAt), { code: 'TOKEN_TIME_WRONG' });
  cluster.order('a drill');
  await until(() => cluster.acknowledged.length > 0, 'the acknowledgement');
  await t.throwsAsync(client.recordToken(stamp()), { code: 'STOPPED' });
  t.like(client.tokenLog(), { waiting: 0, recorded: 0 });
});

test.serial('recordToken refuses a token that the disk does not take', async (t) => {
  const { client, options } = await recordingTsa(t);
  writeFileSync(join(options.store, 'tokens'), 'in the way');
  await t.throwsAsync(client.recordToken(stamp()), { code: 'TOKEN_NOT_STORED' });
});

test.serial(
  'recordToken refuses a token if the interlock closes while the disk writes its hash',
  async (t) => {
    const { client } = await recordingTsa(t);
    const refused = t.throwsAsync(client.recordToken(stamp()), { code: 'CLIENT_CLOSED' });
    skipPauses(t);
    await Promise.all([client.close(), refused]);
  },
);
