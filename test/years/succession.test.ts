/** Tests the handover from a closing TAA to its successor, as docs/guides/ending.md describes it. `npm run test:years` runs this; it needs libfaketime. */

import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import ava from 'ava';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit, type TimeStampingUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { DAY_S, HOUR_MS, NS_PER_S } from '#base/time/types.js';
import { readTimeStampResponse } from '#evidence/token/response.js';
import { post } from '../support/agent/setup.js';
import { until } from '../support/cluster/until.js';
import { answerWithMlDsa, mlDsaSample } from '../support/evidence/ml-dsa.js';
import { countAnswers, queryFor, serveTokens, startBalancer } from '../support/years/http-fronts.js';
import { Operator } from '../support/years/operator.js';
import { libfaketime, ProductionCluster } from '../support/years/production-cluster.js';

const test = libfaketime === undefined ? ava.serial.skip : ava.serial;

/** Near the end of a month, so that the last report is due when the 30 days are over. */
const BIRTH = Date.UTC(2031, 2, 20, 3) / 1000;
/** The nodes derive a day of coverage and a report in turns of some seconds. */
const CATCH_UP_MS = 600_000;

interface Checked {
  readonly documents: readonly { readonly file: string; readonly answer: string; readonly reason: string }[];
}

test('a TSA moves to a second TAA, the first TAA closes, and ten years later every document has its Yes', async (t) => {
  t.timeout(2 * HOUR_MS);
  const clock = { now: () => BIRTH };
  const outside = await serveTokens(t, (query) =>
    answerWithMlDsa('65', query, BigInt(clock.now()) * NS_PER_S),
  );
  const policy = `, terminationNotice: 1d, anchors: ["${outside}"]`;
  const first = await ProductionCluster.start(t, BIRTH, { records: true, policy });
  clock.now = () => first.now;
  const operator = new Operator(first);
  const front = await startBalancer(t, first.gateUrl);
  const inner = await startBalancer(t, first.gateUrl);

  const keep = (folder: string, name: string, token: Uint8Array): void => {
    mkdirSync(first.path(folder), { recursive: true });
    writeFileSync(first.path(`${folder}/${name}.txt`), name);
    writeFileSync(first.path(`${folder}/${name}.tsr`), token);
  };
  // A gate closes for a moment if a busy machine stalls its agent.
  const stamp = (name: string): Promise<void> =>
    until(`a token for ${name}`, async () => {
      const response = await post(front.url, queryFor(name));
      keep('documents', name, response);
      return readTimeStampResponse(response)?.status === 'granted';
    });
  const awaitRecord = (cluster: ProductionCluster, name: string): Promise<void> =>
    until(`the record of ${name}`, async () =>
      /Provisional.*on record since/.test(
        await cluster.succeed(`taactl check ${first.path(`documents/${name}.txt`)}`),
      ),
    );
  const check = async (folder: string, flags: string): Promise<Record<string, string>> => {
    const { out, err } = await first.run(`taactl check ${folder} ${flags} -o json`, 'holder');
    if (out === '') throw new Error(err);
    const { documents } = JSON.parse(out) as Checked;
    return Object.fromEntries(
      documents.map(({ file, answer }) => [/(\w+)\.txt/.exec(file)?.[1] ?? file, answer]),
    );
  };

  // The TSA also has an older key, which does not record.
  const recording = first.tsa.unit;
  const plain = createUnit('older', { notBefore: BIRTH - DAY_S, notAfter: BIRTH + 4_000 * DAY_S });
  writeFileSync(first.path('older.crt'), encodePem('CERTIFICATE', plain.certificate));
  await operator.type('taactl client add-unit tsa-1 older.crt --no-record-tokens');
  await operator.type('taactl coverage enable tsa-1 --reason consent');
  await first.stamp('warm-up.tsr');
  await awaitAudits(first);
  const servedAt = first.now;
  await stamp('before');
  await awaitRecord(first, 'before');

  const second = await ProductionCluster.start(t, undefined, {
    name: 'taa2.example.jp',
    rootYears: 30,
    records: true,
    sharing: { cluster: first, url: inner.url },
  });
  const endsAt = new Date((first.now + DAY_S + 3_600) * 1000).toISOString();
  await operator.type(`taactl service terminate --all --from ${endsAt} --reason replaced`);
  const answers = await countAnswers(front.url, async () => {
    await second.stamp('warm-up.tsr');
    await awaitAudits(second);
    front.upstream = second.gateUrl;
    await stamp('during');
    for (const cluster of [first, second]) await awaitRecord(cluster, 'during');
    inner.upstream = first.tsa.url;
    await awaitAudits(second);
  });
  t.is(answers.refused, 0);
  t.true(answers.granted > 20);

  await Promise.all([first, second].map((cluster) => cluster.skipDays(2)));
  await second.stamp('warm-up.tsr');
  await awaitAudits(second);
  await stamp('after');
  await awaitRecord(second, 'after');
  const close = `taactl service close --successor ${second.path('genesis')} --reason replaced`;
  const early = await first.run(`${close} --dry-run`);
  t.regex(early.err, /NOT_READY_TO_CLOSE: the 30 days .* the report on 2031-03 .* the coverage statements/s);
  t.regex((await first.run('taactl service export-final --out final')).err, /the cluster is not closed/);

  await Promise.all([first, second].map((cluster) => cluster.skipDays(30)));
  await until(
    'all that the closing needs',
    async () => (await first.run(`${close} --dry-run`)).code === 0,
    CATCH_UP_MS,
  );
  await operator.type(close);
  writeFileSync(first.path('roots.pem'), encodePem('CERTIFICATE', mlDsaSample('root.crt')));
  // A node asks a service at most every ten minutes, and has just asked after its start.
  await first.skipDays(0);
  await until('the anchor of the closing', async () => {
    const { anchors, closed } = JSON.parse(
      await first.succeed('taactl audit verify --tsa-roots roots.pem -o json'),
    ) as Verified;
    return anchors.coverage.some(({ time }) => time >= closed.at.slice(0, 19));
  });
  t.regex(
    await first.succeed('taactl service list'),
    /^closed +The TAA closed on 2031-04-21 .* as its successor/m,
  );
  const { out: diagnosis } = await first.run('taactl doctor');
  t.regex(diagnosis, /note: CLUSTER_CLOSED: /);
  t.notRegex(diagnosis, /SERVICE_LOST|ENTRY_DUE|taactl compliance status/);
  const killer = new URL('../support/years/kill-before-rename.js', import.meta.url).href;
  await first.run(
    `KILL_BEFORE=.evidence NODE_OPTIONS=--import=${killer} taactl service export-final --out final`,
  );
  const unfinished = () => readdirSync(first.path('final/s-0001')).filter((name) => name.endsWith('.new'));
  t.deepEqual(unfinished(), ['tsa-1.evidence.new']);
  t.regex(await first.succeed('taactl service export-final --out final'), /^tsa-1 +\d+ +final\/s-0001$/m);
  t.deepEqual(unfinished(), []);
  t.regex((await first.run('taactl client stop tsa-1 --reason late')).err, /CLUSTER_CLOSED/);

  const backdated = (name: string, unit: TimeStampingUnit): void =>
    keep('forged', name, answerTimeStampRequest(queryFor(name), unit, BigInt(servedAt) * NS_PER_S));
  backdated('recording', recording);
  backdated('plain', plain);
  const ofFirst = '--genesis genesis --evidence final/s-0001/tsa-1.evidence';
  t.deepEqual(await check('forged', ofFirst), { recording: 'notShown', plain: 'provisional' });

  // The TSA reports the theft to the TAA that is left.
  await second.succeed(
    `taactl key compromise ${first.path('unit.crt')} --reason stolen --out ${second.path('.')}`,
  );
  await second.succeed(
    `taactl check ${['after', 'during'].map((name) => first.path(`documents/${name}.txt`)).join(' ')} --save-proof`,
  );
  await Promise.all([first, second].map((cluster) => cluster.skipDays(3_653)));
  await second.renewByHand();
  await until('the doubts of the second TAA', async () => {
    await second.succeed('taactl cert get tsa-1 --doubts-only --out today');
    return true;
  });
  await Promise.all([first, second].map((cluster) => cluster.stop()));
  const ofBoth = `${ofFirst} --genesis ${second.path('genesis')} --evidence ${second.path('today.doubts')}`;
  t.deepEqual(await check('documents', ofBoth), { before: 'yes', during: 'yes', after: 'yes' });
  t.deepEqual(await check('forged', ofBoth), { recording: 'inDoubt', plain: 'provisional' });
});

interface Verified {
  readonly closed: { readonly at: string };
  readonly anchors: { readonly coverage: readonly { readonly time: string }[] };
}

/** Two more audits, so that a token's accuracy lies well within the leases. */
async function awaitAudits(cluster: ProductionCluster): Promise<void> {
  const last = async (): Promise<number> =>
    Number(
      (JSON.parse(await cluster.succeed('taactl client show tsa-1 -o json')) as { lastSequence: string })
        .lastSequence,
    );
  const before = await last();
  await until('two audits', async () => (await last()) >= before + 2);
}
