/** Tests that tokens of a TSA's former units get the same answers for the TAA's staff, for a subscriber, and from a backup. */

import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { entriesPath } from '#audit/tiles.js';
import { bytesOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';
import { DAY, MINUTE, taiNs } from '#base/time/types.js';
import { parseCertificate } from '#base/x509.js';
import { EvidenceNotReady } from '#evidence/answer/evidence-not-ready.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { directorySource } from '#operations/auditor/evidence/source.js';
import { logJudge } from '../../../../support/evidence/log-judge.js';
import { unitsInCopy } from '#operations/auditor/evidence/unit-directory.js';
import { UnitHolders } from '#operations/auditor/evidence/unit-holders.js';
import type { StoredLog } from '#operations/auditor/offline/log.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { AuditedDevice } from '../../../../support/evidence/audited-device.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { writeAuditLogs } from '../../../../support/operations/auditor/audit-log.js';
import { taactl } from '../../../../support/taactl/run.js';

const read = (bytes: Uint8Array): TimeStampToken => readTimeStampToken(bytes) as TimeStampToken;

/** The log as a backup has it: without an index, and with only the present list of each device's units. */
function backupOf(log: LongLog, scanError?: Error) {
  const { stateMachine, leaves } = log.cluster;
  log.cluster.propose('n1', { kind: 'doubtRoot' });
  // The search for the doubts ends at their record, so only a scan reads from the first leaf to the last.
  log.audits(1);
  const source = log.log();
  const scans = { count: 0 };
  const stored = {
    ...source,
    leaves: (start: number, end: number) => {
      const isScan = start === 0 && end === leaves.length;
      if (isScan) scans.count += 1;
      if (isScan && scanError !== undefined) throw scanError;
      return source.leaves(start, end);
    },
    stateMachine,
    published: leaves.length,
    genesisFile: log.genesisFile,
    devices: stateMachine.devices().map(({ id, identity, standing: history }) => ({
      device: id,
      identity,
      units: history?.units ?? null,
    })),
  };
  return { stored: stored as unknown as StoredLog, scans };
}

/**
 * The subscriber's first host had a recording unit that was stolen, and then a unit that moved to a second host. Another subscriber has
 * removed a unit too.
 */
function tell() {
  const log = new LongLog();
  const tokens = new Map<string, Uint8Array>();
  const second = new AuditedDevice(undefined, undefined, log.keyed, 'second');
  const rival = new AuditedDevice(undefined, undefined, log.keyed, 'neighbour', 'rival');
  const moving = new LongLog();
  const present = new LongLog();
  const ofRival = new LongLog();
  const audits = (count: number): void => {
    for (let n = 0; n < count; n++) {
      log.audits(1);
      second.audit();
      rival.audit();
    }
    log.wait(MINUTE);
  };
  const stamp = (signer: LongLog, name: string): Uint8Array => {
    const request = encodeTimeStampRequest({ digest: sha256(bytesOf(name)), nonce: 1n });
    return tokens.getOrInsert(name, signer.ask(request, log.cluster.now));
  };

  log.registerUnit(true);
  rival.units([ofRival.unit.certificate]);
  audits(2);
  const recorded = stamp(log, 'recorded');
  stamp(log, 'unrecorded');
  stamp(ofRival, 'rival');
  log.recordTokens([recorded]);
  audits(20);
  const { spki } = parseCertificate(log.unit.certificate);
  const uses = { units: [log.device], node: null, retired: null };
  log.order({ command: 'compromiseKey', spki, since: taiNs(log.cluster.now), uses, reason: 'stolen' });
  log.units([moving.unit.certificate]);
  rival.units([new LongLog().unit.certificate]);
  audits(2);
  stamp(moving, 'beforeMove');
  audits(2);
  log.units([present.unit.certificate]);
  second.units([moving.unit.certificate]);
  audits(2);
  stamp(moving, 'afterMove');
  stamp(present, 'present');
  stamp(new LongLog(), 'foreign');
  audits(2);
  log.wait(3n * DAY);
  audits(2);
  return { log, present, rival, tokens };
}

/** The tests add only passed audits and roots of the doubts to its log, which change no answer. */
let story: ReturnType<typeof tell> | undefined;

function stage(t: ExecutionContext) {
  const { log, present, rival, tokens } = (story ??= tell());
  const folder = directoryFor(t);
  const documents = join(folder, 'in');
  mkdirSync(documents);
  for (const [name, token] of tokens) {
    writeFileSync(join(documents, `${name}.txt`), name);
    writeFileSync(join(documents, `${name}.tsr`), token);
  }
  const tokenOf = (name: string): Uint8Array => tokens.get(name) as Uint8Array;
  return { log, present, folder, documents, rival, tokenOf };
}

const staffAnswers = {
  present: 'yes',
  afterMove: 'yes',
  beforeMove: 'yes',
  recorded: 'yes',
  unrecorded: 'inDoubt',
  rival: 'yes',
  foreign: 'noEvidence',
};

test.serial(
  'a subscriber gets the staff’s answers about removed, moved and stolen units of its own TSAs only',
  async (t) => {
    const { log, folder, documents } = stage(t);
    const served = await log.listen(t, folder);
    const answersOf = async (flags: readonly string[]) => {
      const checked = await taactl(['check', documents, '-o', 'json', ...flags]);
      const { rows } = checked.json() as unknown as { rows: readonly { file: string; answer: string }[] };
      return Object.fromEntries(rows.map(({ file, answer }) => [/(\w+)\.tsr$/.exec(file)?.[1], answer]));
    };
    t.deepEqual(await answersOf(served.auditor), staffAnswers);
    t.deepEqual(await answersOf(served.subscriber), { ...staffAnswers, rival: 'noEvidence' });

    const fetch = [
      'cert',
      'get',
      '--token',
      join(documents, 'beforeMove.tsr'),
      '--out',
      join(folder, 'moved'),
    ];
    t.like((await taactl([...fetch, '-o', 'json', ...served.subscriber])).json(), { answer: 'yes' });
  },
);

test.serial(
  'a subscriber’s check waits for a node’s first search for earlier units, and says Cannot tell only if that goes on',
  async (t) => {
    const { log, folder, documents } = stage(t);
    const { backend, subscriber } = await log.listen(t, folder);
    const { unitLists } = backend.subscriberIndex;
    const answerAfter = async (refusals: number) => {
      let calls = 0;
      backend.subscriberIndex.unitLists = (devices) =>
        ++calls <= refusals
          ? Promise.reject(new RpcError('CATCHING_UP'))
          : unitLists.call(backend.subscriberIndex, devices);
      return (await taactl(['check', join(documents, 'foreign.tsr'), '-o', 'json', ...subscriber])).json();
    };
    t.like(await answerAfter(2), { rows: [{ answer: 'noEvidence' }] });
    t.like(await answerAfter(Infinity), { rows: [{ answer: 'cannotTell' }] });
  },
);

test.serial(
  'a subscriber’s list of devices names no units of others, and waits for the index only if units are asked for',
  async (t) => {
    const { log, rival } = stage(t);
    const { node, connection } = await log.serve(t);
    const list = async (device: string, withUnitLists: boolean) =>
      (await connection.call('ListClients', { device, withUnitLists })).value;
    const { clients, unitLists } = await list('', true);
    t.is(unitLists.length, 4);
    t.deepEqual(new Set(unitLists.map(({ device }) => device)), new Set(clients.map(({ device }) => device)));
    await t.throwsAsync(list(rival.device, true), { code: 'NOT_FOUND' });

    node.backend.subscriberIndex.unitLists = () => Promise.reject(new RpcError('CATCHING_UP'));
    t.like(await list('', false), { clients, unitLists: [] });
  },
);

test.serial(
  'a backup gives the staff’s answers, and is scanned once, for the first token that no present unit explains',
  async (t) => {
    const { log, present, documents, tokenOf } = stage(t);
    const { stored, scans } = backupOf(log);
    const judge = logJudge(await unitsInCopy(stored), (device) => directorySource(stored, device), log.trust);
    const answerOf = async (bytes: Uint8Array) => (await judge(read(bytes), bytes))?.answer ?? 'noEvidence';

    // A folder often has documents that are newer than the backup.
    const newer = present.stamp(documents, 'newer', log.cluster.now + DAY);
    for (const bytes of [tokenOf('present'), tokenOf('afterMove'), newer]) await answerOf(bytes);
    t.is(scans.count, 0);

    const answers: Record<string, string> = {};
    for (const name of Object.keys(staffAnswers)) answers[name] = await answerOf(tokenOf(name));
    t.deepEqual(answers, staffAnswers);
    t.is(scans.count, 1);
  },
);

test.serial(
  'the device of a removed or moved unit is found in a backup, by a scan that reports its progress',
  async (t) => {
    const { log, tokenOf } = stage(t);
    const { stored } = backupOf(log);
    const reports: unknown[] = [];
    const units = await unitsInCopy(stored, {
      onStart: () => reports.push('start'),
      onProgress: (done, total) => reports.push([done, total]),
      onFailure: (error) => reports.push(error),
    });
    const holders = new UnitHolders(units, (device) => directorySource(stored, device));
    const deviceOf = async (name: string) => (await holders.evidenceFor(read(tokenOf(name))))?.source.device;
    t.is(await deviceOf('present'), log.device);
    t.deepEqual(reports, []);

    t.is(await deviceOf('recorded'), log.device);
    t.is(await deviceOf('beforeMove'), log.device);
    t.is(await deviceOf('foreign'), undefined);
    const { leaves } = log.cluster;
    t.deepEqual(reports, ['start', ...leaves.map((_, index) => [index + 1, leaves.length])]);
  },
);

test.serial(
  'a scan that fails is not repeated, and leaves only the tokens that needed it without an answer',
  async (t) => {
    const { log, tokenOf } = stage(t);
    const lost = new Error('a file is missing');
    const { stored, scans } = backupOf(log, lost);
    const judge = logJudge(await unitsInCopy(stored), (device) => directorySource(stored, device), log.trust);
    const answerOf = async (name: string) => (await judge(read(tokenOf(name)), tokenOf(name)))?.answer;
    for (const name of ['foreign', 'recorded', 'beforeMove']) {
      const error = await t.throwsAsync(answerOf(name), { instanceOf: EvidenceNotReady });
      t.is(error.cause, lost);
    }
    for (const name of ['present', 'afterMove']) t.is(await answerOf(name), 'yes');
    t.is(scans.count, 1);
  },
);

test.serial(
  'check and cert get announce the scan of a backup, and name the file that the scan misses',
  async (t) => {
    const folder = directoryFor(t);
    const genesis = writeAuditLogs(folder, [300], 0);
    new LongLog().stamp(folder, 'foreign');
    const token = join(folder, 'foreign.tsr');
    const flags = ['--data-dir', join(folder, '300'), '--genesis', genesis, '-o', 'json'];
    const check = () => taactl(['check', token, ...flags]);
    const get = () => taactl(['cert', 'get', '--token', token, ...flags]);

    const intact = await check();
    t.like(intact.json(), { rows: [{ answer: 'noEvidence' }] });
    for (const { err } of [intact, await get()]) t.regex(err, /^taactl: reading the whole log in /);

    rmSync(join(folder, entriesPath(1)));
    const checked = await check();
    t.is(checked.code, 6);
    t.like(checked.json(), { rows: [{ answer: 'cannotTell' }] });
    const got = await get();
    t.is(got.code, 1);
    t.regex(got.err, /SCAN_FAILED/);
    for (const { err } of [checked, got]) t.true(err.includes(entriesPath(1)), err);
  },
);
