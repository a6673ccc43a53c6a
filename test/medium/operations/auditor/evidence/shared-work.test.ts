/** Tests that a check of many tokens does common work once, and that each token still gets the files and the answer that it would get alone. */

import { mock } from 'node:test';
import test from 'ava';
import { nodeVerifier, sha256 } from '#base/crypto.js';
import { MINUTE, NS_PER_S, taiNs } from '#base/time/types.js';
import { decodeBracket, encodeBracket, MAX_BRACKET_RECORDS } from '#evidence/moment/bracket.js';
import { isDoubtsFile } from '#evidence/moment/files.js';
import { momentJudge, queryOfToken } from '#evidence/moment/index.js';
import { decodeTokenListsFile, encodeTokenListsFile } from '#evidence/moment/list-file.js';
import { readTimeStampToken, type TimeStampToken } from '#evidence/time-stamp-token.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { BracketBuilder, momentFilesFromLog } from '#operations/auditor/evidence/bracket.js';
import { TokenListFinder } from '#operations/auditor/evidence/lists/token-lists.js';
import { directorySource, sharedJudging } from '#operations/auditor/evidence/source.js';
import { logJudge } from '../../../../support/evidence/log-judge.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { made, thefts, unitKey } from '../../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, LEASE } from '../../../../support/evidence/audited-device.js';
import { LongLog } from '../../../../support/evidence/long-log.js';
import { MembersFixture } from '../../../../support/evidence/membership-fixture.js';
import { RecordingScene } from '../../../../support/evidence/stories/recording-stories.js';
import { makeToken, unitCertificate } from '../../../../support/evidence/token-maker.js';
import { release, Scene, stop } from '../../../../support/evidence/stories/token-stories.js';
import { askAudits } from '../../../../support/evidence/asking.js';
import type { Log } from '#operations/cluster-client/log/log.js';
import { memoryLog, withIndex } from '../../../../support/operations/memory-log.js';

const read = (bytes: Uint8Array): TimeStampToken => readTimeStampToken(bytes) as TimeStampToken;

/** Five tokens to an audit. Some are never recorded, some are recorded late or twice, and some are made during a stop or after a pause. */
function busyTsa(): { readonly tsa: LongLog; readonly tokens: readonly Uint8Array[] } {
  const tsa = new LongLog();
  const tokens: Uint8Array[] = [];
  const stamp = (): Uint8Array => {
    tsa.wait(6n * NS_PER_S);
    const token = tsa.ask(
      encodeTimeStampRequest({ digest: sha256(Uint8Array.of(tokens.length)), nonce: 1n }),
    );
    tokens.push(token);
    return token;
  };
  tsa.registerUnit(true);
  tsa.audits(2);
  for (let audit = 0; audit < 8; audit++) {
    // The first token of each audit is never recorded.
    stamp();
    const late = stamp();
    const prompt = Array.from({ length: 3 }, stamp);
    tsa.recordTokens(prompt);
    if (audit === 3) {
      stop(tsa);
      stamp();
      tsa.wait(6n * NS_PER_S);
      release(tsa);
    }
    tsa.audits(1);
    tsa.recordTokens([late, ...prompt.slice(0, 1)]);
    if (audit === 5) tsa.audits(20);
  }
  tsa.wait(20n * MINUTE);
  tsa.audits(2);
  tsa.cluster.propose('n1', { kind: 'doubtRoot' });
  return { tsa, tokens };
}

const busy = busyTsa();

function newJudge() {
  const { tsa } = busy;
  const { stateMachine, leaves } = tsa.cluster;
  const log = { ...tsa.log(), stateMachine, published: leaves.length, genesisFile: tsa.genesisFile };
  const directory = { units: [], devicesOf: () => [{ device: tsa.device, identity: tsa.device }] };
  return {
    log,
    judge: (own = log) => logJudge(directory, (device) => directorySource(own, device), tsa.trust),
  };
}

test('each of many tokens gets the answer and the proof that it gets alone', async (t) => {
  const { judge } = newJudge();
  const together = judge();
  // The order of the names of documents is not that of their times.
  const tokens = busy.tokens.map((_, i) => busy.tokens[(7 * i) % busy.tokens.length] as Uint8Array);
  together.expect?.(tokens.map(read));
  const answers = new Set<string | undefined>();
  for (const bytes of tokens) {
    const alone = judge();
    const verdict = await together(read(bytes), bytes);
    t.deepEqual(verdict, await alone(read(bytes), bytes));
    const parts = await Promise.all([together, judge()].map((one) => one.fetch(read(bytes))));
    t.deepEqual(
      ...(parts.map(({ files }) => files.map((file) => Buffer.from(file).toString('base64'))) as [
        string[],
        string[],
      ]),
    );
    answers.add(verdict?.answer);
  }
  t.deepEqual([...answers].sort(), ['no', 'notShown', 'provisional']);
});

test('the proof of a token that was just judged takes no second search of the log', async (t) => {
  const { log } = newJudge();
  const { device, trust } = busy.tsa;
  const source = directorySource(log, { device, identity: device });
  const searches = mock.method(source, 'momentFiles').mock;
  const judge = logJudge({ units: [], devicesOf: () => [device] }, () => source, trust);
  const tokens = busy.tokens.slice(0, 3);
  for (const bytes of tokens) {
    const token = read(bytes);
    await judge(token, bytes);
    t.not((await judge.fetch(token)).files.length, 0);
  }
  t.is(searches.callCount(), tokens.length);
});

test('a builder that reads through an index gives each token the files that a scan gives', async (t) => {
  const { tsa, tokens } = busy;
  const log = tsa.log();
  const entries = tsa.cluster.leaves.map((leaf, index) => ({ index, leaf }));
  const findPage: Log['findPage'] = ({ start, end }) =>
    Promise.resolve({ entries: entries.slice(start, end), next: null });
  const builder = new BracketBuilder(withIndex(log, findPage), tsa.device);
  for (const { made: moment } of tokens.map(read).filter((_, i) => i % 4 === 0))
    t.deepEqual(await builder.momentFiles(moment), await momentFilesFromLog(log, tsa.device, moment));
});

test('without an index, one pass over the log finds the lists of all expected tokens', async (t) => {
  const { log } = newJudge();
  let scanned = 0;
  const counting: Log = {
    ...log,
    leaves: (start, end) => {
      // A search by time reads single leaves.
      if (end - start > 1) scanned += end - start;
      return log.leaves(start, end);
    },
  };
  const finder = new TokenListFinder(counting, busy.tsa.device);
  finder.expect(busy.tokens.map(read));
  const counts: number[] = [];
  for (const token of busy.tokens)
    counts.push(decodeTokenListsFile(await finder.fileOf(read(token))).records.length);
  t.deepEqual(counts.slice(0, 10), [0, 1, 2, 1, 1, 0, 1, 2, 1, 1]);
  // The tokens lie in two stretches of the log, and the last page of the first stretch reaches into the second.
  t.true(scanned < 2 * log.published, `${scanned} of ${log.published} leaves`);
});

/** A log that follows the scene, as a node's does. */
const growingLog = ({ tsa }: Scene): Log =>
  memoryLog([], {
    checkpoint: (size) => tsa.log().checkpoint(size),
    size: () => tsa.log().size(),
    leaves: (start, end) => tsa.log().leaves(start, end),
    inclusionProof: (index, size) => tsa.log().inclusionProof(index, size),
    body: (hash) => tsa.log().body(hash),
  });

function instant(second: number) {
  const time = taiNs(made.earliest + BigInt(second) * NS_PER_S);
  return { earliest: time, latest: time };
}

/** In each scene, the moments -5 and 5 lie between the same two audits, and their files differ in one thing. */
const differences: Readonly<Record<string, (scene: Scene) => void>> = {
  'the units in force': (scene) => {
    scene
      .pass(-30)
      .at(0)
      .units([unitCertificate(unitKey, { serial: 2 })]);
    scene.pass(30);
  },
  'the records that settle their answers': (scene) => {
    scene.pass(-30, 30, 2 * 86_400, 2 * 86_400 + 60);
  },
  'the records for which the bracket has room': (scene) => {
    // This stop took effect between the moments, but its record comes after more restrictions than a bracket holds.
    const recordStop = scene.pass(-30).at(0).stopUnrecorded('drill');
    for (let i = 0; i < MAX_BRACKET_RECORDS / 2; i++) {
      stop(scene.at(20));
      release(scene.tsa);
    }
    recordStop();
  },
};

for (const [difference, tell] of Object.entries(differences))
  test(`two moments between the same audits get their own files if ${difference} differ`, async (t) => {
    const scene = new Scene();
    tell(scene);
    const log = scene.tsa.log();
    const builder = new BracketBuilder(log, scene.device);
    for (const moment of [instant(-5), instant(5)])
      t.deepEqual(await builder.momentFiles(moment), await momentFilesFromLog(log, scene.device, moment));
  });

test('a bracket and a list file follow the log to its newer checkpoint', async (t) => {
  const scene = new RecordingScene().recording().pass(-30, 30);
  const builder = new BracketBuilder(growingLog(scene), scene.device);
  builder.lists.expect([scene.read, read(makeToken(unitKey, { genTime: '20261223000627Z' }))]);
  const fetch = async () => {
    const { bracket, tokens } = await builder.momentFiles(made, { token: scene.read });
    const lists = decodeTokenListsFile(tokens as Uint8Array);
    return {
      notes: [decodeBracket(bracket).checkpoint, lists.checkpoint].map(String),
      lists: lists.records.length,
    };
  };
  const before = await fetch();
  scene.at(40).recordTokens([scene.token]);
  const after = await fetch();
  t.deepEqual([before.lists, after.lists], [0, 1]);
  t.true(after.notes.every((note) => !before.notes.includes(note)));
});

test('a bracket skips a checkpoint that no other node than the measuring one has stamped', async (t) => {
  const { tsa, device } = new Scene().pass(-30, 30);
  const log = tsa.log();
  const witnessed = await log.checkpoint();
  const note = Buffer.from(
    Buffer.from(witnessed.note)
      .toString()
      .replaceAll(/^— \S+\/n[2-9] .*\n/gm, ''),
  );
  const checkpoints = [{ ...witnessed, note }, witnessed];
  const checkpoint = () => {
    const next = checkpoints.shift();
    return next ? Promise.resolve(next) : Promise.reject(new RpcError('NOT_YET_PUBLISHED'));
  };
  const { bracket } = await momentFilesFromLog({ ...log, checkpoint }, device, made);
  t.is(decodeBracket(bracket).checkpoint.join(), witnessed.note.join());
});

/** A copy with one byte changed, some way before the end. */
const flipped = (bytes: Uint8Array, fromEnd = 20): Uint8Array =>
  Uint8Array.from(bytes, (byte, i) => (i === bytes.length - fromEnd ? byte ^ 1 : byte));

type Damage = (file: Uint8Array) => Uint8Array;

const foreignChange = new MembersFixture().step();

/** Each damage throws for a file of another kind. All keep the leaf numbers of their file. */
const damages: Readonly<Record<string, Damage>> = {
  'a receipt': (file) => {
    const bracket = decodeBracket(file);
    return encodeBracket({ ...bracket, receipts: bracket.receipts.map((receipt) => flipped(receipt, 200)) });
  },
  'the checkpoint of a list file': (file) => {
    const lists = decodeTokenListsFile(file);
    return encodeTokenListsFile({ ...lists, checkpoint: flipped(lists.checkpoint) });
  },
  'the changes of members in a list file': (file) =>
    encodeTokenListsFile({ ...decodeTokenListsFile(file), members: [foreignChange] }),
  'a list': (file) => {
    const lists = decodeTokenListsFile(file);
    return encodeTokenListsFile({
      ...lists,
      records: lists.records.map((one) => ({ ...one, leaf: flipped(one.leaf) })),
    });
  },
  'a doubts file': (file) => {
    if (!isDoubtsFile(file)) throw new Error('no doubts file');
    return flipped(file);
  },
};

function damaged(file: Uint8Array, damage: Damage): Uint8Array {
  try {
    return damage(file);
  } catch {
    return file;
  }
}

for (const [part, damage] of Object.entries(damages))
  test(`a judge that has verified sound evidence refuses the same evidence with damage in ${part}`, async (t) => {
    const scene = new RecordingScene().recorded();
    const { files } = await scene.fetch();
    const judge = momentJudge(scene.tsa.trust, nodeVerifier);
    const query = queryOfToken(scene.read);
    t.true(judge(files, query).ok);
    t.false(
      judge(
        files.map((file) => damaged(file, damage)),
        query,
      ).ok,
    );
    t.true(judge(files, query).ok);
  });

test('a judge that has verified a doubts file sees the theft in a newer one, and refuses the file for another device', async (t) => {
  const scene = new Scene();
  const other = new AuditedDevice(SUPPORTED_VERSION, LEASE, scene.tsa.keyed, 'other');
  scene.pass(-30, 30).at(40, other).audit();
  const [bracket] = (await scene.fetch()).files as [Uint8Array];
  const judge = momentJudge(scene.tsa.trust, nodeVerifier);
  const query = queryOfToken(read(scene.token));
  const doubts = await scene.tsa.doubtsFile();
  t.like(judge([bracket, doubts], query), { answer: 'provisional' });
  const ofOther = await momentFilesFromLog(other.log(), other.device, instant(45));
  const asked = { when: instant(45), token: null };
  t.like(judge([ofOther.bracket, doubts], asked), { codes: ['DOUBTS_OF_ANOTHER_DEVICE'] });
  thefts.unitKey(scene.tsa);
  const newer = [bracket, await scene.tsa.doubtsFile()];
  t.like(judge(newer, query), { answer: 'inDoubt' });
  t.like(askAudits(newer, { token: scene.token }, scene.tsa.trust, nodeVerifier), { answer: 'inDoubt' });
});

test('what a run has verified under one genesis does not count under another, and a damaged doubts file is never complete', async (t) => {
  const scene = new Scene().pass(-30, 30);
  const { files } = await scene.fetch();
  const { under, isComplete } = sharedJudging();
  const query = queryOfToken(read(scene.token));
  t.true(under(scene.tsa.genesisFile).judge(files, query).ok);
  t.false(under(new Scene().tsa.genesisFile).judge(files, query).ok);
  const doubts = await scene.tsa.doubtsFile();
  t.deepEqual([isComplete(doubts), isComplete(flipped(doubts, doubts.length))], [true, false]);
});
