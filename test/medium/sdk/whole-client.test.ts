/** Tests the SDK's guarantees end to end: from `connect`, over TLS, with real receipts. The tests in ./core cover the underlying rules. */

import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { encode } from '#base/cbor.js';
import { HOUR, NS_PER_S, taiNs } from '#base/time/types.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { SessionResponse } from '#platform/wire/messages.js';
import type { SessionHost } from '#rpc/backend.js';
import { TokenJournal } from '#sdk/store/token-journal.js';
import { connect, HostClock, InterlockClosedError, type SdkError } from '#sdk/index.js';
import { until } from '../../support/rpc/fake-node.js';
import { connectTsa, firstReport } from '../../support/sdk/connected-tsa.js';
import { skipPauses } from '../../support/skipped-pauses.js';
import { RealCluster, startCluster } from '../../support/sdk/real-cluster.js';

async function permittedTsa(t: ExecutionContext, scripted = new RealCluster()) {
  const { cluster, options } = await startCluster(t, ['n1', 'n2'], scripted);
  const client = connect({ ...options, recordsTokens: true });
  t.teardown(() => client.close());
  const errors: SdkError[] = [];
  client.on('error', (error) => errors.push(error));
  await client.permitted(60_000);
  return { cluster, options, client, errors };
}

/** Its unit records its tokens, and it has recorded one whose time is right. */
async function tsaWithToken(t: ExecutionContext) {
  const tsa = await permittedTsa(t);
  const { cluster, client } = tsa;
  const units = [createUnit('TSU').certificate];
  const tokenLog = { rate: 100, burst: 100, units, takesConfirmed: true };
  cluster.tellDeviceState({ registered: units, tokenLog });
  await until(() => client.tokenLog().isActive, 'the quota');
  const now = client.now();
  const time = now.state === 'unsynchronised' ? 0n : now.best;
  const check = { at: process.hrtime.bigint(), time, limit: HOUR };
  await client.recordTokenHashes([{ hash: new Uint8Array(32).fill(0xab), time, check }]);
  return { ...tsa, time };
}

test.serial('a TSA reports a log in which an earlier record was replaced', async (t) => {
  const { cluster, client, errors } = await permittedTsa(t);
  const conflicts = () => errors.filter(({ code }) => code === 'LOG_CONFLICT');
  await until(() => (client.lastCertificate()?.sequence ?? 0) >= 3, 'three certificates');
  t.deepEqual(conflicts(), []);

  cluster.rewriteLog();
  await until(() => conflicts().length > 0, 'the conflict');
  t.regex(conflicts()[0]?.message ?? '', /the log of the TAA was rewritten/);
});

test.serial('a TSA may not issue after its lease, even before any timer of the SDK has run', async (t) => {
  const { client } = await permittedTsa(t);
  const { until: end } = await client.permitted(60_000);
  // The thread sleeps, so no later audit and no tick can come in between.
  while (process.hrtime.bigint() <= end) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 20);
  t.throws(() => client.assertMayIssue(), { instanceOf: InterlockClosedError });
});

test.serial(
  'a TSA finds a log that was rewritten while it was down, and says so at each start',
  async (t) => {
    const { cluster, options, client } = await permittedTsa(t);
    await client.close();
    cluster.rewriteLog();
    const second = connectTsa(t, options);
    await until(() => second.errors.includes('LOG_CONFLICT'), 'the conflict');
    const [evidence = ''] = await second.client.logConflicts();
    t.deepEqual(readdirSync(evidence).sort(), ['conflict.json', 'earlier.receipt', 'later.receipt']);
    await second.client.close();

    cluster.auditsUpTo = cluster.sequence;
    const third = connectTsa(t, options);
    await until(() => third.errors.includes('LOG_CONFLICT'), 'the saved conflict');
  },
);

test.serial('a TSA notes for its next run that two sites have confirmed a token', async (t) => {
  const { cluster, options, client } = await tsaWithToken(t);
  await firstReport(cluster, 'tokenList');
  skipPauses(t);
  await client.close();
  t.deepEqual([...(await new TokenJournal(options.store).readNotes())], [['ab'.repeat(32), 'confirmed']]);
});

test.serial(
  'a TSA lists a token whose record came too late, once the nodes have no earlier one',
  async (t) => {
    const { cluster, options, client, time } = await tsaWithToken(t);
    const { statement, report } = await firstReport(cluster, 'tokenList');
    const signed = { device: cluster.device, statement, key: new Uint8Array(32), count: 1 };
    const late = { time: time + HOUR, since: time + 1n, until: time + HOUR };
    const proof = cluster.record(encode({ v: 1, type: 'tokenList', ...signed, ...late }));
    cluster.broadcast({ kind: 'tokenListOutcome', at: taiNs(report.at), proof, reason: '' });
    await until(() => client.tokenLog().expired === 1, 'the loss');
    await client.close();
    t.regex(readFileSync(join(options.store, 'expired-tokens.csv'), 'utf8'), /,(ab){32}\n/);
  },
);

/** Its nodes change each message of a session before they send it. */
class AlteredCluster extends RealCluster {
  readonly #alter: (message: SessionResponse) => SessionResponse;

  constructor(alter: (message: SessionResponse) => SessionResponse) {
    super();
    this.#alter = alter;
  }

  override host(node: string): SessionHost {
    const host = super.host(node);
    return {
      open: (caller, send, end) => host.open(caller, (message) => send(this.#alter(message)), end),
    };
  }
}

test.serial('a stored stop stands if a node names neither the stop nor its release', async (t) => {
  const silent = new AlteredCluster((message) =>
    message.kind === 'welcome' ? { ...message, released: undefined } : message,
  );
  const { cluster, options, client } = await permittedTsa(t, silent);
  cluster.stop = { order: 1, reason: 'a drill' };
  cluster.broadcast({ kind: 'stopOrder', ...cluster.stop });
  await until(() => cluster.acknowledged.length > 0, 'the acknowledgement');
  await client.close();
  t.true(existsSync(join(options.store, 'STOP')));
  cluster.stop = null;
  const restarted = connectTsa(t, options).client;
  const codes: string[] = [];
  restarted.on('error', ({ code }) => codes.push(code));
  await until(() => codes.includes('STOP_NOT_ON_RECORD'), 'the refusal of the node');
  t.throws(() => restarted.assertMayIssue());
  t.true(existsSync(join(options.store, 'STOP')));
});

test.serial(
  'the host’s clock learns from the nodes of a leap second that is newer than the program',
  async (t) => {
    const cluster = new AlteredCluster((message) => {
      if (message.kind !== 'time') return message;
      const { earliest, best, latest, taiMinusUtc } = message.received;
      const instant = {
        earliest: taiNs(earliest + NS_PER_S),
        best: taiNs(best + NS_PER_S),
        latest: taiNs(latest + NS_PER_S),
        taiMinusUtc: taiMinusUtc + 1,
      };
      return { ...message, received: instant, transmitted: instant };
    });
    const { options } = await startCluster(t, ['n1'], cluster);
    const clock = new HostClock();
    const { client } = connectTsa(t, { ...options, clock });
    await until(() => client.now().state !== 'unsynchronised', 'distributed time');
    const byBuiltInTable = new HostClock().now();
    t.true(clock.now() - byBuiltInTable > NS_PER_S / 2n);
  },
);

test.serial('a TSA compares its time with a second site', async (t) => {
  const { client } = await permittedTsa(t);
  await t.notThrowsAsync(until(() => client.secondSite() === 'agrees', 'the comparison'));
});

test.serial(
  'a TSA ends its session at each node that it leaves, and its last session when it closes',
  async (t) => {
    const { cluster, client } = await permittedTsa(t);
    const hellos = cluster.heardOf('hello').length;
    cluster.broadcast({ kind: 'goingAway', reason: 'SHUTTING_DOWN' });
    await until(() => cluster.heardOf('hello').length > hellos, 'the next session');
    await until(() => cluster.openSessions === 1, 'the end of the former session');
    await client.close();
    await t.notThrowsAsync(until(() => cluster.openSessions === 0, 'the end of the last session'));
  },
);
