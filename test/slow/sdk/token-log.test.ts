/** Tests that a TSA records its tokens through the SDK, at real nodes and with real files. */

import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { detailsOf, signAndSubmit } from '#operations/operator/submit-order.js';
import { NS_PER_MS } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { encodeUnits } from '#evidence/moment/units.js';
import { includesHash, isConfirmedList, tokenListIn } from '#evidence/token-lists.js';
import { openEnvelope } from '#evidence/token/envelope.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { unitKeyOf } from '../../support/state-machine/recording.js';
import { directoryFor } from '../../support/directory-for.js';
import { until } from '../../support/rpc/fake-node.js';
import { findRecords } from '#operations/cluster-client/log/log.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const unit = createUnit('TSU');
let nonce = 0n;
const stamp = (offsetMs = 0): Uint8Array =>
  answerTimeStampRequest(
    encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: ++nonce }),
    unit,
    BigInt(Date.now() + offsetMs) * NS_PER_MS,
  );

test('every token that recordToken let out reaches the log, through a failing disk, an outage and a restart', async (t) => {
  const directory = directoryFor(t);
  const policy = new Map([
    [
      'audit',
      new Map([
        ['interval', 60e9],
        ['lease', 180e9],
      ]),
    ],
  ]);
  const cluster = await LabCluster.start({ directory: join(directory, 'taa'), policy });
  t.teardown(() => cluster.close());
  const holder = await cluster.register('tsa');
  const store = join(directory, 'store');
  const units = [unit.certificate];
  const details = detailsOf(encodeUnits(units));
  const change = {
    device: holder.device,
    replaces: null,
    details: details.hash,
    recording: units.map(unitKeyOf),
  };
  await signAndSubmit(
    cluster.operator,
    cluster.files.administrator,
    { command: 'registerUnits', ...change },
    details,
  );
  const errors: string[] = [];
  const start = (recordsTokens: boolean) => {
    const client = cluster.connectTsa(holder, { store, recordsTokens });
    t.teardown(() => client.close());
    return client.on('error', ({ code }) => errors.push(code));
  };

  const forgetful = start(false);
  await new Promise<void>((resolve) =>
    forgetful.on('verdict', ({ outcome }) => outcome.reason === 'TOKENS_NOT_RECORDED' && resolve()),
  );
  await t.throwsAsync(forgetful.recordToken(stamp()), { code: 'OPTIONS_INVALID' });
  await forgetful.close();

  let tsa = start(true);
  const sent: Uint8Array[] = [];
  const issue = (token = stamp()) => tsa.recordToken(token).then(() => sent.push(token));
  await t.throwsAsync(issue(), { name: 'InterlockClosedError' });
  await tsa.permitted();
  t.true(tsa.lastCertificate()?.hasRecordingUnit);
  await t.throwsAsync(issue(stamp(-60_000)), { code: 'TOKEN_TIME_WRONG' });
  writeFileSync(join(store, 'tokens'), 'in the way');
  await t.throwsAsync(issue(), { code: 'TOKEN_NOT_STORED' });
  rmSync(join(store, 'tokens'));
  await until(() => tsa.tokenLog().refusal === null, 'another attempt at the disk');

  for (const node of cluster.names) await cluster.process(node).stop();
  await Promise.all(Array.from({ length: 300 }, () => issue()));
  const at = tsa.lastCertificate()?.measuredAt ?? 0n;
  tsa.reportTokenFault({ at, from: at - 1n, until: at, offset: 600n * NS_PER_MS });
  await tsa.close();
  t.is(errors.at(-1), 'TOKENS_WAITING');

  await Promise.all(cluster.names.map((node) => cluster.startNode(node)));
  tsa = start(true);
  await tsa.permitted();
  await until(() => tsa.deviceState()?.lastFault === at, 'the record of the stored fault');
  await issue();
  const requestedAt = process.hrtime.bigint();
  const timed = stamp();
  await t.throwsAsync(tsa.recordToken(timed, at), { code: 'OPTIONS_INVALID' });
  await t.throwsAsync(tsa.recordToken(stamp(-5_000), requestedAt), { code: 'TOKEN_TIME_WRONG' });
  await tsa.recordToken(timed, requestedAt);
  // A program that fails hands in its last tokens too.
  await tsa.closeAfterFailure();
  t.like(tsa.tokenLog(), { waiting: 0, recorded: 302, expired: 0 });
  t.deepEqual(readdirSync(join(store, 'tokens')), []);

  const reader = openLog(cluster.operator);
  const found = await findRecords(reader, {
    filter: { type: 'tokenList' },
    start: 0,
    end: await reader.size(),
    limit: 100,
    newest: false,
  });
  const lists = found.flatMap(({ leaf }) => tokenListIn(recordOf(leaf)) ?? []);
  const isListed = (token: Uint8Array, among = lists): boolean => {
    const envelope = openEnvelope(token);
    return 'content' in envelope && among.some((list) => includesHash(list, sha256(envelope.content)));
  };
  t.is(sent.filter((token) => isListed(token)).length, 301);
  const confirmed = lists.filter(isConfirmedList);
  t.deepEqual([confirmed.map(({ count }) => count), isListed(timed, confirmed)], [[1], true]);
});
