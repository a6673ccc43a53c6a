/** Tests that an archive can be verified without this program: wholly by the bundled Python verifier, and its Merkle tree by Go's sumdb/tlog. */

import { spawnSync } from 'node:child_process';
import { generateKeyPairSync, type KeyObject } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { exportArchive } from '#operations/auditor/archive/export.js';
import { orderNames, recordTypeOf } from '#state-machine/orders/index.js';
import { recordTypes } from '#state-machine/records.js';
import { hexOf } from '#base/bytes.js';
import { decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { sha256 } from '#base/crypto.js';
import { taiNs } from '#base/time/types.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { startTimeStampServer } from '#lab/rfc3161/server.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { encodePem } from '#platform/pki/pem.js';
import { spkiOf } from '#platform/pki/signer.js';
import {
  ArchivedLog,
  damages,
  filesIn,
  filesOfEveryKind,
  genesisBeside,
  verified,
  type Verified,
} from '../../../../support/archive/archived-log.js';
import { eventfulLog, logOfVersion8, outsideUnit } from '../../../../support/archive/eventful-log.js';
import { newerLog } from '../../../../support/archive/newer-log.js';
import { bornAt, clusterId, S } from '../../../../support/state-machine/cluster.js';
import { needs } from '../../../../support/needs.js';
import { taactl } from '../../../../support/taactl/run.js';
import { unitKey } from '../../../../support/evidence/stories/answer-stories.js';
import { AuditedDevice, DAY } from '../../../../support/evidence/audited-device.js';
import { fixture } from '../../../../support/evidence/fixtures.js';
import { outageStories, recordedAfter } from '../../../../support/evidence/stories/outage-stories.js';
import { GATE } from '../../../../support/evidence/stories/recording-stories.js';
import { hasPython, SecondVerifier, withoutPython } from '../../../../support/evidence/second-verifier.js';
import {
  inBer,
  makeToken,
  unitCertificate,
  type TokenOptions,
} from '../../../../support/evidence/token-maker.js';
import { optIn, publishedEvidence } from '../../../../support/evidence/coverage.js';
import { close } from '../../../../support/evidence/closing.js';

const GOPATH = '/usr/share/gocode';
const hasGo =
  spawnSync('go', ['version']).status === 0 && existsSync(`${GOPATH}/src/golang.org/x/mod/sumdb/tlog`);
const withPython = hasPython ? test.serial : needs('python3', test.serial.skip);
const withGo = hasGo ? test.serial : needs('Go', test.serial.skip);
const withoutGo = hasGo ? '' : ' (Debian: apt install golang-go golang-golang-x-mod-dev)';

const second = new SecondVerifier();
test.after.always(() => second.close());

async function python(path: string, ...flags: readonly string[]): Promise<Verified> {
  const { code, out } = await second.run('verify_archive', ...flags, genesisBeside(path), path);
  return { ...(JSON.parse(out) as Verified), code };
}

const namedIn = ({ findings }: Verified): readonly string[] => findings.map(({ where }) => where).sort();

function rootsBeside(path: string, root = outsideUnit.root): readonly string[] {
  writeFileSync(join(path, '..', 'roots.pem'), encodePem('CERTIFICATE', root));
  return ['--tsa-roots', join(path, '..', 'roots.pem')];
}

/** Each of the damages is named by both verifiers, and nothing else is. */
async function namedByBoth(t: ExecutionContext, path: string, files: readonly string[]): Promise<void> {
  for (const { what, named, plant } of damages(path, files)) {
    const undo = plant();
    for (const found of [await python(path), await verified(path, '--files-only')]) {
      t.deepEqual(namedIn(found), named, what);
      t.is(found.code, /^bodies\/\S+ missing/.test(what) ? 6 : 4, what);
    }
    undo();
  }
}

withPython(`the verifier in an archive runs by itself, and follows a recovery${withoutPython}`, async (t) => {
  t.timeout(240_000);
  const log = new ArchivedLog().audit(1);
  log.tsa.recover(DAY);
  const path = await log.audit(1).exported(t);
  const before = filesIn(path);
  const ran = spawnSync('python3', ['verifier/verify_archive.py', genesisBeside(path), '.'], {
    cwd: path,
    encoding: 'utf8',
  });
  t.is(ran.status, 0, ran.stdout + ran.stderr);
  t.like(JSON.parse(ran.stdout), { verdict: 'intact', certificates: 2, orders: 4 });
  t.deepEqual(filesIn(path), before, 'it leaves no files behind');
  t.is(spawnSync('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: path }).status, 0);
  await namedByBoth(t, path, [`exports/${log.tsa.cluster.leaves.length}/members`]);

  const mistakes = [
    [[join(path, 'checkpoint'), path], /is not a signed genesis/],
    [[join(path, 'nothing'), path], /nothing cannot be read/],
    [[genesisBeside(path), join(path, 'docs')], /is not an archive/],
    [[genesisBeside(path), path, '--tsa-roots', join(path, 'README.txt')], /holds no certificate/],
  ] as const;
  for (const [args, message] of mistakes) {
    const { code, err } = await second.run('verify_archive', ...args);
    t.is(code, 2);
    t.regex(err, message);
  }
  writeFileSync(join(path, 'UNFINISHED'), '');
  t.like(await python(path), { code: 6, certificates: 2, findings: [{ code: 'exportUnfinished' }] });
  writeFileSync(genesisBeside(path), new ArchivedLog().genesisFile);
  t.like(await python(path), {
    code: 4,
    findings: [{ code: 'exportUnfinished' }, { code: 'genesisMismatch' }],
  });
});

withPython(`the Python verifier is too old for a log from an ordered raise on${withoutPython}`, async (t) => {
  const log = newerLog();
  const where = `leaf ${log.tsa.cluster.leaves.length - 2}`;
  t.like(await python(await log.exported(t)), { code: 6, findings: [{ code: 'programTooOld', where }] });
  const forged = await python(await newerLog({ signature: new Uint8Array(70) }).exported(t));
  t.like(forged, { code: 4, findings: [{ code: 'leafRefused', where }, { code: 'leafRefused' }] });
});

withPython(`both verifiers of an archive name the closing of its cluster${withoutPython}`, async (t) => {
  const log = new ArchivedLog(new AuditedDevice(11)).audit(1);
  await close(log.tsa);
  const path = await log.exported(t);
  t.like(await python(path), { code: 0, closed: String(log.tsa.cluster.stateMachine.closing()?.at) });
  t.like(await verified(path), { code: 0, closed: { successor: 'ab'.repeat(32) } });
});

test('the Python verifier knows every order', (t) => {
  const table = readFileSync(
    join(findPackageRoot(), 'test/second-verifier/whole_log/order_table.py'),
    'utf8',
  );
  t.deepEqual(
    orderNames.filter((name) => !table.includes(`"${name}": OrderRule("${recordTypeOf(name)}"`)),
    [],
  );
});

withPython(
  `the Python verifier refuses no record that a released version wrote${withoutPython}`,
  async (t) => {
    const people = JSON.stringify(bornAt(6).genesis.administrators.map(({ name, role }) => [name, role]));
    for (const folder of [fixture('formats/version-5'), fixture('formats/version-6')])
      for (const file of readdirSync(folder))
        t.is((await second.run('check_history', join(folder, file), people)).out, '[]\n', file);
  },
);

withPython(`both verifiers name the same earliest and late anchors${withoutPython}`, async (t) => {
  t.timeout(240_000);
  const path = await (await eventfulLog()).exported(t);
  const roots = rootsBeside(path);
  const ours = await verified(path, ...roots);
  const theirs = await python(path, ...roots);
  t.like(ours, { code: 0, records: { certificates: '5' } });
  t.like(theirs, { code: 0, certificates: 5 });
  const coverageIn = (found: Verified) =>
    found.anchors?.coverage.map(({ firstLeaf, lastLeaf, leafIndex, time, late }) => ({
      leaves: [firstLeaf, lastLeaf, leafIndex].map(Number),
      time,
      late,
    }));
  t.deepEqual(coverageIn(theirs), coverageIn(ours));
  t.like(coverageIn(theirs), [{ leaves: [0], late: false }, { late: true }]);

  const others = rootsBeside(path, createUnit('Other', { notBefore: 0, notAfter: 2_100_000_000 }).root);
  for (const found of [await verified(path, ...others), await python(path, ...others)])
    t.deepEqual([found.code, coverageIn(found), found.anchors?.unverified.length], [0, [], 2]);
  await namedByBoth(
    t,
    path,
    filesIn(path)
      .filter((file) => file.startsWith('anchors/'))
      .slice(0, 2),
  );

  // Bodies can be erased by hand when no cluster is left.
  rmSync(join(path, 'bodies'), { recursive: true });
  const missing = [await verified(path, ...rootsBeside(path)), await python(path, ...roots)];
  for (const found of missing) {
    t.deepEqual([found.code, coverageIn(found)], [6, coverageIn(ours)]);
    t.deepEqual(namedIn(found), missing.map(namedIn)[0]);
  }
});

withPython(
  `both verifiers name each missing, truncated, altered or swapped file${withoutPython}`,
  async (t) => {
    t.timeout(240_000);
    const path = await new ArchivedLog().audit(1).growTo(520).exported(t);
    await namedByBoth(t, path, filesOfEveryKind(path));
    await namedByBoth(t, path, ['SHA256SUMS']);
  },
);

withPython(
  `both verifiers name swapped evidence records, and say what they left out${withoutPython}`,
  async (t) => {
    const server = await startTimeStampServer();
    t.teardown(() => server.close());
    const log = new ArchivedLog().growTo(10);
    const path = await log.exported(t);
    const roots = rootsBeside(path, server.unit.root);
    for (const size of [10, 20]) {
      await exportArchive(path, await log.growTo(size).source());
      await taactl(['archive', 'renew', path, '--tsa', server.url, ...roots]);
    }
    t.like(await python(path), {
      code: 0,
      notChecked: ['the time-stamps and hash trees of the evidence records'],
    });
    t.like(await verified(path, ...roots), {
      code: 0,
      notChecked: ['whether certificates of outside services were revoked'],
    });
    const records = ['exports/10/evidence.ers', 'exports/20/evidence.ers'];
    damages(path, records)
      .find(({ what }) => what.endsWith('swapped'))
      ?.plant();
    rmSync(join(path, 'SHA256SUMS'));
    await exportArchive(path, await log.source());
    for (const found of [await python(path), await verified(path, ...roots)])
      t.like(found, { code: 4, findings: records.map((where) => ({ code: 'evidenceInvalid', where })) });
  },
);

withPython(`both verifiers read an archive whose names a disc has shortened${withoutPython}`, async (t) => {
  const log = new ArchivedLog().audit(1);
  log.nameSubscriber('the former name');
  const path = await log.exported(t);
  const bodies = join(path, 'bodies');
  // Some programs cut off the end of a name, and others keep its extension.
  for (const [at, name] of readdirSync(bodies).entries())
    renameSync(
      join(bodies, name),
      join(bodies, at === 0 ? name.slice(0, 64) : name.slice(0, 31) + name.slice(64)),
    );
  for (const found of [await python(path), await verified(path)]) t.like(found, { code: 0 });
  log.nameSubscriber('the new name');
  log.tsa.order({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'on request' });
  t.like(await exportArchive(path, await log.source()), { removedBodies: 1 });
  t.deepEqual(filesIn(path), filesIn(await log.exported(t)));
});

withPython(
  `the Python verifier follows the two days for a list through outages${withoutPython}`,
  async (t) => {
    t.timeout(240_000);
    for (const story of [
      'after two outages with 50 hours of service around them',
      'after an outage that preceded the raise to version 10',
      'after an outage of three days',
    ] as const) {
      const { tsa } = recordedAfter(outageStories[story][1]);
      tsa.interlock = { ...GATE, probedOffset: { low: 1n, high: 2n } };
      const log = new ArchivedLog(tsa).audit(1);
      t.like(await python(await log.exported(t)), { code: 0, findings: [] }, story);
    }
  },
);

type Change = (value: CborValue | undefined) => CborValue;
const flipped: Change = (value) =>
  (value as Uint8Array).map((byte, at, { length }) => (at === length - 1 ? byte ^ 1 : byte));
const plus =
  (step: bigint): Change =>
  (value) =>
    BigInt(value as bigint) + step;
const to =
  (value: CborValue): Change =>
  () =>
    value;

function changed(value: CborValue | undefined, [key, ...rest]: readonly string[], change: Change): CborValue {
  if (key === undefined) return change(value);
  if (value instanceof Map)
    return new Map(value).set(key, changed((value as CborMap).get(key), rest, change));
  return (value as readonly CborValue[]).map((item, at) =>
    at === Number(key) ? changed(item, rest, change) : item,
  );
}

/**
 * Which record is changed (its type, and its position among those), the path of the field, and what the Python verifier says first. `taactl`
 * refuses the same record.
 */
type Forgery = readonly [type: string, nth: number, field: string, Change, says: RegExp];
const forgeries: readonly Forgery[] = [
  ['genesis', 0, 'genesis', flipped, /trusted genesis/],
  ['registration', 0, 'signature', flipped, /not signed with the key/],
  ['devicePolicy', 0, 'policy.limit', plus(1n), /policy is not the one that was ordered/],
  ['clusterPolicy', 1, 'policy.taaStop', plus(1n), /another policy was ordered/],
  ['stopOrder', 0, 'signer', to('root-admin'), /not signed with the key/],
  ['stopOrder', 0, 'restriction', plus(1n), /number as a restriction/],
  ['stopRelease', 0, 'proposal', plus(1n), /just approved/],
  ['orderProposed', 0, 'until', plus(1n), /seven days/],
  ['orderVote', 0, 'vote', to('rejected'), /vote is not the one/],
  ['measurement', -1, 'sequence', plus(1n), /follows number/],
  ['measurement', -1, 'lastFailure', plus(-1n), /lastFailure does not follow/],
  ['measurement', -1, 'clientSignature', flipped, /no valid key/],
  ['measurement', -1, 'samples.0.1', plus(1n), /other readings/],
  ['measurement', -1, 'seed', flipped, /probes of another audit/],
  ['measurement', -1, 'policy.limit', plus(1n), /policy is not the one in force/],
  ['measurement', 1, 'judgement.verdict', to('inconclusive'), /verdict of its judgement/],
  ['measurement', 3, 'tokenAudit.tokens.1', flipped, /not signed with the unit's key/],
  ['measurement', 3, 'seed', flipped, /another request/],
  ['measurement', 3, 'samples.0.2', plus(-1n), /not the time in its token/],
  ['measurement', 3, 'judgement.high', plus(-1n), /high of its judgement/],
  ['measurement', 5, 'lastWrongSigner', plus(1n), /lastWrongSigner does not follow/],
  ['measurement', 5, 'restriction', plus(1n), /number as a restriction/],
  ['certificate', -1, 'der', flipped, /signature is wrong/],
  ['certificate', -1, 'measurement', to(1), /no passed audit/],
  ['certificate', -1, 'time', plus(-S), /before that of the previous/],
  ['measurement', 1, 'judgement.low', plus(1n), /low of its judgement/],
  ['confirmation', -1, 'sequence', plus(1n), /no passed audit/],
  ['anchor', -1, 'size', plus(-1n), /not one of this log/],
  ['voided', 0, 'sequence', plus(1n), /no passed audit/],
];

withPython(`both verifiers refuse forged records under a valid checkpoint${withoutPython}`, async (t) => {
  t.timeout(240_000);
  const log = await eventfulLog();
  const { leaves } = log.tsa.cluster;
  const sound = [...leaves];
  const records = leaves.map((leaf) => decode(leaf) as CborMap);
  const leafOf = (type: string, nth: number): number =>
    records.flatMap((record, at) => (record.get('type') === type ? [at] : [])).at(nth) ?? -1;
  const path = await log.exported(t);
  /** Replaces the log in the archive, and keeps its other files. */
  const forge = async (at: number, field: string, change: Change): Promise<string> => {
    leaves.splice(0, Infinity, ...sound);
    leaves[at] = encode(changed(records[at], field.split('.'), change));
    for (const name of ['checkpoint', 'exports']) rmSync(join(path, name), { recursive: true });
    await exportArchive(path, await log.source());
    return path;
  };
  for (const [type, nth, field, change, says] of forgeries) {
    const at = leafOf(type, nth);
    const what = `${field} of ${type} ${nth}`;
    const found = await python(await forge(at, field, change));
    t.like(found, { code: 4, findings: [{ where: `leaf ${at}` }] }, what);
    t.regex(found.findings[0]?.detail ?? '', says, what);
    t.true(namedIn(await verified(path)).includes(`leaf ${at}`), what);
  }

  const outcome = await python(await forge(leafOf('voided', 0), 'type', to('labItem')));
  t.true(outcome.findings.some(({ detail }) => detail.includes('have no outcome')));
  const approval = await python(await forge(leafOf('orderVote', 0), 'type', to('labItem')));
  t.like(approval.findings, [{ where: `leaf ${leafOf('stopRelease', 0)}` }]);
  // No rule but the anchor's notices this change.
  const rewritten = await forge(leafOf('confirmation', 0), 'rnd', flipped);
  for (const found of [await python(rewritten), await verified(rewritten)])
    t.deepEqual(namedIn(found), [0, 1].map((nth) => `leaf ${leafOf('anchor', nth)}`).sort());
});

withPython(
  `both verifiers accept every record type of version 8, but no forged report or doubt${withoutPython}`,
  async (t) => {
    t.timeout(240_000);
    const log = logOfVersion8();
    optIn(log.tsa);
    await publishedEvidence(log.audit(2).tsa);
    const { leaves } = log.tsa.cluster;
    const records = leaves.map((leaf) => decode(leaf) as CborMap);
    const leafOf = (type: string): number => records.findIndex((record) => record.get('type') === type);
    for (const [type, { since }] of Object.entries(recordTypes))
      if (since === 8) t.not(leafOf(type), -1, type);
    const path = await log.exported(t);
    for (const { code, findings } of [await python(path), await verified(path)])
      t.deepEqual([code, findings], [0, []]);

    const forged = [
      ['tokenFault', 'offset', plus(1n)],
      ['unitReport', 'signature', flipped],
      ['doubtAdded', 'until', plus(1n)],
    ] as const;
    for (const [type, field, change] of forged)
      leaves[leafOf(type)] = encode(changed(records[leafOf(type)], [field], change));
    const altered = await log.exported(t);
    for (const found of [await python(altered), await verified(altered)])
      for (const [type] of forged)
        t.true(namedIn(found).includes(`leaf ${leafOf(type)}`), `${type}: ${JSON.stringify(found.findings)}`);
  },
);

withPython(`the Python verifier reads the tokens of every accepted algorithm${withoutPython}`, async (t) => {
  t.timeout(240_000);
  const rsa = (modulusLength: number) => generateKeyPairSync('rsa', { modulusLength }).privateKey;
  const ec = (namedCurve: string) => generateKeyPairSync('ec', { namedCurve }).privateKey;
  const isSigned = async (token: Uint8Array, key: KeyObject): Promise<boolean> =>
    (await second.run('check_token', hexOf(token), hexOf(spkiOf(key)))).code === 0;
  const usual = rsa(2048);
  const weak = rsa(1024);
  const cases: readonly (readonly [KeyObject, TokenOptions])[] = [
    [usual, { hash: 'sha512' }],
    [usual, { pssSaltBytes: 20 }],
    [usual, { hash: 'sha384', pssSaltBytes: 0 }],
    [ec('P-256'), { hash: 'sha512' }],
    [ec('P-384'), { hash: 'sha256' }],
    [ec('P-521'), { hash: 'sha512' }],
  ];
  for (const [key, options] of cases) {
    const token = makeToken(key, options);
    for (const encoding of [token, inBer(token, 'indefinite'), inBer(token, 'padded')])
      t.true(await isSigned(encoding, key), JSON.stringify(options));
    t.false(await isSigned(flipped(token) as Uint8Array, key));
  }
  t.false(await isSigned(makeToken(weak), weak));
});

withGo(
  `Go's sumdb/tlog verifies the tree of an archive with three levels of tiles, as both verifiers do${withoutGo}`,
  async (t) => {
    t.timeout(240_000);
    const log = new ArchivedLog().audit(1).growTo(300);
    const path = await log.exported(t);
    const program = join(path, '..', 'tlog');
    const GOCACHE = join(tmpdir(), `taa-go-cache-${userInfo().uid}`);
    const env = { ...process.env, GOPATH, GO111MODULE: 'off', GOFLAGS: '', GOCACHE };
    const source = join(findPackageRoot(), 'test/support/archive/tlog.go');
    t.like(spawnSync('go', ['build', '-o', program, source], { env, encoding: 'utf8' }), {
      status: 0,
      stderr: '',
    });
    const keys = log.tsa.genesis.members.map(({ logKey }) => hexOf(logKey));
    const go = () => spawnSync(program, [path, `${clusterId}/log`, ...keys], { encoding: 'utf8' });
    t.like(go(), { status: 0, stdout: '300 leaves, 2 signatures\n' });

    const size = 65_536 + 300;
    await exportArchive(path, await log.growTo(size).source());
    t.like(go(), { status: 0, stdout: `${size} leaves, 2 signatures\n` });
    // A tile is rebuilt from the level below it, so no two of these neighbours are damaged at once.
    for (const files of [['tile/1/000', 'tile/entries/100'], ['tile/2/000.p/1']]) {
      const altered = damages(path, files).filter(({ what }) => what.endsWith('altered'));
      for (const { what, plant } of altered) {
        const undo = plant();
        t.is(go().status, 1, what);
        undo();
      }
      const undos = altered.map(({ plant }) => plant());
      t.deepEqual(namedIn(await verified(path, '--files-only')), files);
      if (hasPython) t.deepEqual(namedIn(await python(path, '--files-only')), files);
      for (const undo of undos) undo();
    }
  },
);

withPython(
  `both verifiers accept the token log, but no forged window, basis or recording unit${withoutPython}`,
  async (t) => {
    t.timeout(240_000);
    const log = new ArchivedLog(8).audit(1);
    const { tsa } = log;
    const { cluster, device } = tsa;
    tsa.raiseVersion(9);
    tsa.units([unitCertificate(unitKey)], [sha256(spkiOf(unitKey))]);
    tsa.recordTokens([makeToken(unitKey)]);
    for (const records of [false, true]) {
      tsa.interlock = { checks: 'token', probed: true, records };
      log.audit(1);
    }
    tsa.wait(DAY);
    const at = cluster.now;
    tsa.recordTokens([makeToken(unitKey)]);
    tsa.sendReport({ report: 'wrongTokens', at, from: at - S, until: at, offset: S, count: 3 });
    tsa.sendReport({ report: 'tokenFault', at, from: at - DAY, until: at, offset: S });
    const doubt = cluster.stateMachine.doubts().doubts[0]?.id ?? 0;
    tsa.order({ command: 'confirmDoubt', doubt, since: taiNs(at - DAY), until: taiNs(at), reason: 'seen' });
    tsa.order({ command: 'setTokenQuota', device, rate: 5, burst: 50 });
    tsa.order({ command: 'setListPublication', device, choice: 'public', reason: 'asked' });
    const path = await log.exported(t);
    for (const { code, findings } of [await python(path), await verified(path)])
      t.deepEqual([code, findings], [0, []]);

    const { leaves } = cluster;
    const sound = [...leaves];
    const records = leaves.map((leaf) => decode(leaf) as CborMap);
    for (const [type, field, change] of [
      ['tokenList', 'since', plus(-1n)],
      ['tokenList', 'until', plus(1n)],
      ['tokenList', 'key', flipped],
      ['tokenList', 'count', plus(1n)],
      ['wrongTokens', 'count', plus(-1n)],
      ['measurement', 'interlock.checks', to('clock')],
      ['measurement', 'recording.0', flipped],
      ['standing', 'recording', to([])],
    ] as const) {
      const leaf = records.findLastIndex(
        (record) => record.get('type') === type && (type !== 'standing' || record.has('changed')),
      );
      leaves.splice(
        0,
        Infinity,
        ...sound.with(leaf, encode(changed(records[leaf], field.split('.'), change))),
      );
      const altered = await log.exported(t);
      for (const [name, verify] of Object.entries({ python, taactl: verified }))
        t.true(namedIn(await verify(altered)).includes(`leaf ${leaf}`), `${name}: ${field} of ${type}`);
    }
  },
);
