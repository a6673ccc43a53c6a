/**
 * Tests two hosts that use the same unit key, one with a right clock and one with a wrong clock. The wrong clock dates a token into a
 * period in which the other host passed its audits. That token must be In doubt by every way of verifying. In one case the wrong host joins
 * with a clock that is behind, and in the other it is replaced while its clock is ahead. The TSA is `openssl ts`, audited by token.
 */

import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { X509Certificate } from 'node:crypto';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import test from 'ava';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { LabCluster } from '#lab/lab-cluster.js';
import { DAY, NS_PER_MS, NS_PER_S } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { until } from '../../support/cluster/until.js';
import { needs } from '../../support/needs.js';
import { hasOpenssl } from '../../support/openssl.js';
import { taactl } from '../../support/taactl/run.js';
import { makeUnit, replyWithClock, type Unit } from '../../support/tsa/real-tsas.js';
import { libfaketime } from '../../support/years/production-cluster.js';
import { openLog } from '#operations/cluster-client/log/open-log.js';

const step =
  hasOpenssl && libfaketime !== undefined ? test.serial : needs('OpenSSL and libfaketime', test.serial.skip);
const TIMEOUT_MS = 600_000;
const INTERVAL_S = 5n;
const base = mkdtempSync(join(tmpdir(), 'taa-moving-keys-'));
const options = { directory: join(base, 'cluster'), policy: new Map() };
/** By the path of their URL. */
const hosts = new Map<string, { readonly unit: Unit; readonly clock: string }>();
/** The wrong tokens, each with the sound host that held the key at the time that it claims. */
const stamps: { readonly file: string; readonly day: string; readonly holder: string }[] = [];
let cluster: LabCluster;

const server = createServer((request, response) => {
  const host = hosts.get(request.url ?? '');
  if (host === undefined) return void response.writeHead(404).end();
  buffer(request)
    .then((query) => replyWithClock(host.unit, query, libfaketime, host.clock))
    .then(
      (body) => response.end(body),
      () => response.writeHead(500).end(),
    );
});

test.after.always(async () => {
  await (cluster as LabCluster | undefined)?.close();
  server.close().closeAllConnections();
  rmSync(base, { recursive: true, force: true });
});

async function operator(...args: string[]): Promise<string> {
  const { code, out, err } = await commandLine(cluster)(...args);
  if (code !== 0) throw new Error(out + err);
  return out;
}

async function register(name: string, unit: Unit, clock: string): Promise<void> {
  hosts.set(`/${name}`, { unit, clock });
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${name}`;
  const flags = `--url ${url} --name ${name} --subscriber tsa --interval ${INTERVAL_S}s --max-delay 2s`;
  await operator('client', 'register', ...flags.split(' '), '--unit', unit.certificate);
  await operator('coverage', 'enable', name, '--reason', 'test');
}

const failure = (name: string) =>
  until(`the doubt about ${name}`, async () =>
    new RegExp(`wrongTime .*${name}`).test(await operator('doubt', 'list')),
  );

/** Waits for two certified audits in a row that vouch for a whole second between them. @returns that second */
async function vouchedSecond(name: string): Promise<Date> {
  const { clients } = (await cluster.operator.call('ListClients', {})).value;
  const device = clients.find(({ identity }) => identity.endsWith(`/${name}`))?.device ?? '';
  let second: Date | undefined;
  await until(`two passes of ${name}`, async () => {
    const audits = await openLog(cluster.operator).audits({
      device,
      period: { from: 1n, to: 1n << 62n },
      failed: false,
    });
    const passes = audits.flatMap(({ found, end, taiMinusUtc }) =>
      found && end?.kind === 'certified' ? [{ ...found, taiMinusUtc }] : [],
    );
    const before = passes.find(({ latest }, i) => {
      const apart = ((passes[i + 1]?.earliest ?? 0n) - latest) / NS_PER_S;
      return apart >= 3n && apart < 3n * INTERVAL_S - 1n;
    });
    if (before) second = new Date(Number(before.latest / NS_PER_MS) - 1_000 * before.taiMinusUtc + 1_500);
    return second !== undefined;
  });
  return second as Date;
}

async function stampFor(holder: string, unit: Unit, at: Date): Promise<string> {
  const file = join(base, `${holder}.txt`);
  const label = at.toISOString();
  const query = encodeTimeStampRequest({
    digest: sha256(Buffer.from(holder)),
    nonce: 1n,
    wantsCertificate: true,
  });
  writeFileSync(file, holder);
  writeFileSync(
    `${file}.tsr`,
    await replyWithClock(unit, query, libfaketime, label.slice(0, 19).replace('T', ' ')),
  );
  stamps.push({ file, day: label.slice(0, 10), holder });
  return file;
}

const checking = (file: string): string[] => ['check', file, `${file}.tsr`, '-o', 'json'];
const rowIn = ({ out, err }: { out: string; err: string }): unknown =>
  JSON.parse(out || '{}').rows?.[0] ?? out + err;

/** A record takes a moment to be published, so the cluster is asked again while it gives the earlier answer. */
async function answerAfter(earlier: string, file: string): Promise<string | undefined> {
  let answer: string | undefined;
  await until(`another answer than ${earlier}`, async () => {
    answer = JSON.parse((await commandLine(cluster)(...checking(file))).out).rows[0].answer;
    return answer !== earlier;
  });
  return answer;
}

async function joinBehind(): Promise<readonly unknown[]> {
  const unit = makeUnit(join(base, 'shared'), 'shared', 'ec');
  await register('first', unit, '+0');
  const at = await vouchedSecond('first');
  const file = await stampFor('first', unit, at);
  const before = await answerAfter('notShown', file);
  // It will read that time again in ten minutes, however slow this machine is.
  await register('joiner', unit, `-${Math.ceil((Date.now() - at.getTime()) / 1_000) + 600}`);
  await failure('joiner');
  return [before, await answerAfter('provisional', file)];
}

async function replaceWhileAhead(): Promise<unknown> {
  const unit = makeUnit(join(base, 'moved'), 'moved', 'ec');
  await register('ahead', unit, '+90');
  await failure('ahead');
  hosts.delete('/ahead');
  const fingerprint = hexOf(sha256(new X509Certificate(readFileSync(unit.certificate)).raw));
  await operator('client', 'remove-unit', 'ahead', fingerprint);
  await register('successor', unit, '+0');
  const file = await stampFor('successor', unit, await vouchedSecond('successor'));
  return answerAfter('notShown', file);
}

step('the failed audits of a host put in doubt the times at which another host held its key', async (t) => {
  t.timeout(TIMEOUT_MS);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  cluster = await LabCluster.start({ ...options, sites: ['tokyo', 'osaka'] });
  const [joined, replaced] = await Promise.all([joinBehind(), replaceWhileAhead()]);
  t.deepEqual(joined, ['provisional', 'inDoubt']);
  t.is(replaced, 'inDoubt');
});

step(
  'days later, the cluster, the evidence file and the proof file of a moved key still answer In doubt',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    await cluster.close();
    hosts.clear();
    cluster = await LabCluster.start({ ...options, ahead: 5n * DAY });
    const site = join(base, 'site');
    const genesis = ['--genesis', cluster.files.genesisFile];
    await until('the statements', async () => {
      const { out } = await commandLine(cluster)('coverage', 'publish', '--out', site, '-o', 'json');
      const published: { name: string; lastDay: string | null }[] = JSON.parse(out || '{}').published ?? [];
      return stamps.every(({ holder, day }) =>
        published.some(({ name, lastDay }) => name === holder && (lastDay ?? '') >= day),
      );
    });
    t.is(stamps.length, 2);
    for (const { file, holder } of stamps) {
      const byEvidence = await taactl([
        ...checking(file),
        '--evidence',
        join(site, `${holder}.evidence`),
        ...genesis,
      ]);
      const byCluster = await commandLine(cluster)(...checking(file), '--save-proof');
      const byProof = await taactl([...checking(file), '--evidence', `${file}.proof`, ...genesis]);
      for (const result of [byEvidence, byCluster, byProof])
        t.like(rowIn(result), { answer: 'inDoubt' }, result.out + result.err);
    }
  },
);
