/** An archive needs nothing of this program: the Python verifier in it checks all of it, and Go's sumdb/tlog its tree. */

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { exportArchive } from '../../../../src/auditor/archive/export.js';
import { hexOf } from '../../../../src/base/bytes.js';
import { decode, encode, type CborMap, type CborValue } from '../../../../src/base/cbor.js';
import { findPackageRoot } from '../../../../src/files/package-root.js';
import {
  ArchivedLog,
  damages,
  filesIn,
  filesOfEveryKind,
  genesisBeside,
  verified,
  type Verified,
} from '../../../support/archive/archived-log.js';
import { clusterId, MS } from '../../../support/authority/cluster.js';
import { TokenAuditedDevice } from '../../../support/authority/token-device.js';
import { DAY } from '../../../support/verify/audited-device.js';

const GOPATH = '/usr/share/gocode';
const hasPython = spawnSync('python3', ['--version']).status === 0;
const hasGo =
  spawnSync('go', ['version']).status === 0 && existsSync(`${GOPATH}/src/golang.org/x/mod/sumdb/tlog`);
const [withPython, withGo] = [
  hasPython ? test.serial : test.serial.skip,
  hasGo ? test.serial : test.serial.skip,
];
const noPython = hasPython ? '' : ' (Debian: apt install python3)';
const noGo = hasGo ? '' : ' (Debian: apt install golang-go golang-golang-x-mod-dev)';

/** @param own the archive whose copy of the verifier runs */
function python(path: string, own = path, ...flags: readonly string[]): Verified {
  const program = join(own, 'verifier/verify_archive.py');
  const { status, stdout, stderr } = spawnSync('python3', [program, ...flags, genesisBeside(path), path], {
    encoding: 'utf8',
  });
  if (stdout === '') throw new Error(stderr);
  return { ...(JSON.parse(stdout) as Verified), code: status ?? -1 };
}

const namedIn = ({ findings }: Verified): readonly string[] => findings.map(({ where }) => where).sort();

withPython(
  `the verifier in an archive follows a log through failures, audits by token, an erasure and a recovery${noPython}`,
  async (t) => {
    t.timeout(240_000);
    const log = new ArchivedLog().audit(2);
    const { tsa } = log;
    tsa.audit(900n * MS);
    tsa.voidedAudit();
    const byToken = new TokenAuditedDevice(tsa.keyed);
    byToken.audit();
    byToken.fail('TSA_TIMEOUT');
    for (const name of ['former', 'present']) log.nameSubscriber(name);
    tsa.order({ command: 'eraseSubscriber', subscriber: 's-1', reason: 'on request' });
    tsa.recover(DAY);
    const path = await log.audit(1).exported(t);
    const before = filesIn(path);
    t.like(python(path), { code: 0, verdict: 'intact', certificates: 4, orders: 9 });
    t.like(await verified(path), { code: 0, records: { certificates: '4' } });
    t.deepEqual(filesIn(path), before, 'it leaves no files behind');
    for (const { what, named, plant } of damages(
      path,
      before.filter((file) => file.endsWith('/members')),
    )) {
      const undo = plant();
      t.deepEqual([namedIn(python(path)), namedIn(await verified(path))], [named, named], what);
      undo();
    }
    writeFileSync(join(path, 'UNFINISHED'), '');
    t.like(python(path), { code: 6, findings: [{ where: 'UNFINISHED' }] });
  },
);

withPython(`both verifiers name each missing, truncated, altered or swapped file${noPython}`, async (t) => {
  t.timeout(240_000);
  const log = new ArchivedLog().audit(1).growTo(520);
  const [path, sound] = [await log.exported(t), await log.exported(t)];
  for (const { what, named, plant } of [
    ...damages(path, filesOfEveryKind(path)),
    ...damages(path, ['SHA256SUMS']),
  ]) {
    const undo = plant();
    for (const found of [python(path, sound, '--files-only'), await verified(path)]) {
      t.deepEqual(namedIn(found), named, what);
      t.is(found.code, /^bodies\/\S+ missing/.test(what) ? 6 : 4, what);
    }
    undo();
  }
  t.is(spawnSync('sha256sum', ['--check', '--strict', 'SHA256SUMS'], { cwd: path }).status, 0);
});

withPython(`both verifiers refuse the same forged records under a valid checkpoint${noPython}`, async (t) => {
  t.timeout(240_000);
  const flipped = (value: CborValue | undefined): CborValue =>
    (value as Uint8Array).map((byte, at, { length }) => (at === length - 1 ? byte ^ 1 : byte));
  const forgeries: readonly (readonly [
    type: string,
    field: string,
    change: (value: CborValue | undefined) => CborValue,
  ])[] = [
    ['certificate', 'der', flipped],
    ['certificate', 'measurement', () => 1],
    ['measurement', 'sequence', () => 3],
    ['registration', 'signature', flipped],
    ['genesis', 'genesis', flipped],
  ];
  for (const [type, field, change] of forgeries) {
    const log = new ArchivedLog().audit(2);
    const { leaves } = log.tsa.cluster;
    const records = leaves.map((leaf) => decode(leaf) as CborMap);
    const at = records.findLastIndex((record) => record.get('type') === type);
    leaves[at] = encode(new Map([...(records[at] ?? []), [field, change(records[at]?.get(field))]]));
    const path = await log.exported(t);
    for (const found of [python(path), await verified(path)])
      t.like(found, { code: 4, findings: [{ where: `leaf ${at}` }] }, `${field} of ${type}`);
  }
});

withGo(
  `Go's sumdb/tlog verifies the tree of an archive with three levels of tiles, as both verifiers do${noGo}`,
  async (t) => {
    t.timeout(240_000);
    const log = new ArchivedLog().audit(1).growTo(300);
    const path = await log.exported(t);
    const program = join(path, '..', 'tlog');
    const env = {
      ...process.env,
      GOPATH,
      GO111MODULE: 'off',
      GOFLAGS: '',
      GOCACHE: join(path, '..', 'go-cache'),
    };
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
    for (const file of ['tile/entries/100', 'tile/1/000', 'tile/2/000.p/1']) {
      const bytes = readFileSync(join(path, file));
      writeFileSync(
        join(path, file),
        bytes.map((byte, at) => (at === 20 ? byte ^ 1 : byte)),
      );
      t.is(go().status, 1, file);
      t.deepEqual(namedIn(await verified(path, '--files-only')), [file]);
      if (hasPython) t.deepEqual(namedIn(python(path, path, '--files-only')), [file]);
      writeFileSync(join(path, file), bytes);
    }
  },
);
