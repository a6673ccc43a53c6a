/**
 * Tests that no token gets a wrong answer when a wrong reference stops all clocks of a laboratory, while its TSA still issues within its
 * lease and people give orders.
 */

import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import test from 'ava';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { Laboratory } from '#lab/laboratory.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { TokenLog } from '#sdk/core/tokens/token-log.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { TIMEOUT_MS, until } from '../../../support/cluster/until.js';

const TSA = 'tsa-honest';
const directory = mkdtempSync(join(tmpdir(), 'taa-false-reference-'));
let labDirectory: string;
let lab: Laboratory;

const run = (...words: readonly string[]) => commandLine(lab.cluster)(...words);
const clusterTime = async () => BigInt((await lab.cluster.status()).value.clusterTimeTaiNs);
const requestFor = (name: string) => encodeTimeStampRequest({ digest: sha256(bytesOf(name)), nonce: 1n });

function save(name: string, token: Uint8Array) {
  writeFileSync(join(directory, `${name}.txt`), name);
  writeFileSync(join(directory, `${name}.tsr`), token);
  const read = readTimeStampToken(token);
  if (read === null) throw new Error(`the TSA has refused to stamp ${name}`);
  return read;
}

async function stamp(name: string): Promise<void> {
  save(name, await lab.gate.ask(requestFor(name), AbortSignal.timeout(TIMEOUT_MS)));
}

async function check(name: string) {
  const { documents, rows } = (await run('check', join(directory, `${name}.txt`), '-o', 'json')).json() as {
    documents: [{ answer: string }];
    rows: [{ recordedAt: string | null }];
  };
  const [{ answer }] = documents;
  // A Yes is provisional until a later record has settled it.
  return { answer: answer === 'provisional' ? 'yes' : answer, isOnRecord: rows[0].recordedAt !== null };
}

async function audits(count: number): Promise<void> {
  const wanted = lab.honest.observation.certificates + count;
  await until('audits', () => lab.honest.observation.certificates >= wanted);
}

/** @returns the cluster time, which now stands still */
async function beginOutage(): Promise<bigint> {
  lab.time.falsifyReference(-200n * NS_PER_MS);
  await until('the outage', async () => lab.time.now() - (await clusterTime()) > 3n * NS_PER_S);
  return clusterTime();
}

async function endOutage(frozenTime: bigint): Promise<void> {
  await until('the clocks', async () => {
    await lab.releaseClocks('the reference is right again');
    return (await clusterTime()) > frozenTime;
  });
  await audits(3);
}

test.beforeEach(async (t) => {
  t.timeout(TIMEOUT_MS);
  labDirectory = mkdtempSync(join(directory, 'lab-'));
  lab = await Laboratory.prepare(labDirectory, () => undefined);
  await lab.startNodes();
  await lab.startTsas();
  await audits(3);
});

test.afterEach.always(() => lab.close());
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

test.serial(
  'a stop, its release and a new unit give no token a wrong Yes or No, and no token is lost',
  async (t) => {
    t.timeout(2 * TIMEOUT_MS);
    const unit = createUnit('A new unit');
    const certificate = join(directory, 'new-unit.crt');
    writeFileSync(certificate, encodePem('CERTIFICATE', unit.certificate));
    const addUnit = () => run('client', 'add-unit', TSA, certificate, '--no-record-tokens');
    const stampWithNewUnit = (name: string) =>
      save(name, answerTimeStampRequest(requestFor(name), unit, lab.gate.now(), {}));

    await stamp('before');
    await audits(2);
    const frozenTime = await beginOutage();
    await stamp('in-outage');
    stampWithNewUnit('unregistered');
    t.like(await run('client', 'stop', TSA, '--reason', 'precaution'), { code: 0 });
    t.like(await run('client', 'release', TSA, '--reason', 'its clock is right'), { code: 0 });
    const refused = await addUnit();
    t.is(refused.code, 1);
    t.regex(refused.err, /NO_CLUSTER_TIME/);
    t.is(await clusterTime(), frozenTime);
    await endOutage(frozenTime);

    t.like(await addUnit(), { code: 0 });
    await audits(3);
    await stamp('after');
    stampWithNewUnit('registered');
    await audits(3);
    await until('the lists', async () => (await check('after')).isOnRecord);
    t.deepEqual(await check('before'), { answer: 'yes', isOnRecord: true });
    t.deepEqual(await check('in-outage'), { answer: 'notShown', isOnRecord: true });
    t.deepEqual(await check('after'), { answer: 'yes', isOnRecord: true });
    t.not((await check('unregistered')).answer, 'yes');
    t.is((await check('registered')).answer, 'yes');
    t.regex((await run('audit', 'tail', '--type', 'stopOrder')).out, /not before 20/);
  },
);

test.serial(
  'a forgery that a thief lists in the outage gets no Yes once the theft is reported',
  async (t) => {
    t.timeout(2 * TIMEOUT_MS);
    // The laboratory's own TSA sends one list more, as whoever holds its key could.
    const { takeDueLists } = Object.getOwnPropertyDescriptors(TokenLog.prototype);
    const stolenLists: ReturnType<TokenLog['takeDueLists']>[number][] = [];
    const recording = new WeakSet<TokenLog>();
    t.teardown(() => void Object.defineProperties(TokenLog.prototype, { takeDueLists }));
    TokenLog.prototype.takeDueLists = function (this: TokenLog, ...given) {
      const lists = takeDueLists.value?.apply(this, given) ?? [];
      if (lists.length > 0) recording.add(this);
      return recording.has(this) ? [...lists, ...stolenLists.splice(0)] : lists;
    };

    await stamp('genuine');
    await until('the list', async () => (await check('genuine')).isOnRecord);
    await audits(2);
    const backdated = lab.gate.now() - NS_PER_S;
    const frozenTime = await beginOutage();
    const stolenAt = new Date().toISOString();
    const forged = answerTimeStampRequest(requestFor('forged'), lab.gate.unit, backdated, {});
    const { time, info } = save('forged', forged);
    const sendList = async (at: bigint): Promise<void> => {
      stolenLists.push({
        report: 'tokenList',
        at: taiNs(at),
        earliest: time,
        latest: time,
        hashes: sha256(info),
      });
      await until('the list to be sent', () => stolenLists.length === 0);
    };
    await sendList(frozenTime + NS_PER_S);
    await delay(2000);
    await endOutage(frozenTime);
    t.deepEqual(await check('forged'), { answer: 'notShown', isOnRecord: false });
    await sendList(await clusterTime());
    await until('the forgery to be listed', async () => (await check('forged')).answer === 'yes');

    for (const file of [`${TSA}.crt`, 'unit.crt']) {
      const stolen = join(labDirectory, 'clients', TSA, file);
      const { code, err } = await run('key', 'compromise', stolen, '--since', stolenAt, '--reason', 'stolen');
      t.is(code, 0, err);
    }
    await until('the reports to count', async () => (await check('forged')).answer === 'inDoubt');
    t.deepEqual(await check('genuine'), { answer: 'yes', isOnRecord: true });
  },
);
