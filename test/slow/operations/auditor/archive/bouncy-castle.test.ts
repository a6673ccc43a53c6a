/** Tests that BouncyCastle and this program accept each other's evidence records. OpenSSL issues the time-stamps, under an intermediate CA. */

import { execFileSync, spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { appendFileSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { createInterface } from 'node:readline';
import test from 'ava';
import { findPackageRoot } from '#platform/files/package-root.js';
import { ArchivedLog, filesIn, genesisBeside, verified } from '../../../../support/archive/archived-log.js';
import { anchor } from '../../../../support/archive/eventful-log.js';
import { hasOpenssl } from '../../../../support/openssl.js';
import { taactl } from '../../../../support/taactl/run.js';
import {
  hasBouncyCastle,
  makeUnit,
  startOpensslTsa,
  type RealTsa,
} from '../../../../support/tsa/real-tsas.js';
import { hasPython, SecondVerifier, withoutPython } from '../../../../support/evidence/second-verifier.js';

const isPossible = hasOpenssl && hasBouncyCastle();
const withPeers = isPossible ? test.serial : test.serial.skip;
const missing = isPossible ? '' : ' (Debian: apt install openssl default-jdk-headless libbcpkix-java)';

const directory = mkdtempSync(join(tmpdir(), 'taa-bouncy-castle-'));
const file = (name: string): string => join(directory, name);
const trust = ['--tsa-roots', file('root.pem')];
let tsa: RealTsa | undefined;
let java: ChildProcessWithoutNullStreams | undefined;
let answers: AsyncIterator<string>;

/** Replaces the self-signed certificate of the unit by one of a public authority's kind. */
function certifyUnit(): void {
  const openssl = (line: string) =>
    execFileSync('openssl', line.split(' '), { cwd: directory, stdio: 'pipe' });
  const authority =
    '-nodes -addext keyUsage=critical,keyCertSign -config unit.cnf -addext basicConstraints=critical,CA:true';
  openssl(
    `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-384 -keyout root.key -out root.pem -subj /CN=root -days 9000 ${authority}`,
  );
  openssl(
    `req -x509 -newkey rsa:2048 -keyout ca.key -out ca.pem -subj /CN=ca -days 1000 -CA root.pem -CAkey root.key -sha384 ${authority},pathlen:0`,
  );
  openssl(
    'req -x509 -key unit.key -out unit.pem -days 4000 -config unit.cnf -extensions unit -CA ca.pem -CAkey ca.key -sha512',
  );
  appendFileSync(file('unit.cnf'), 'certs = ca.pem\n');
}

test.before(async () => {
  if (!isPossible) return;
  const unit = makeUnit(directory, 'outside service');
  certifyUnit();
  tsa = await startOpensslTsa(unit);
  const jars = ['bcpkix', 'bcprov', 'bcutil'].map((name) => `/usr/share/java/${name}.jar`).join(delimiter);
  const source = join(findPackageRoot(), 'test/support/archive/EvidenceRecords.java');
  java = spawn('java', [
    '-XX:+UseSerialGC',
    '-XX:TieredStopAtLevel=1',
    '-cp',
    jars,
    source,
    tsa.url,
    unit.certificate,
  ]);
  java.stderr.pipe(process.stderr);
  answers = createInterface({ input: java.stdout })[Symbol.asyncIterator]();
});

test.after.always(async () => {
  java?.stdin.end();
  await tsa?.close();
  rmSync(directory, { recursive: true, force: true });
});

async function bouncyCastle(...words: readonly string[]): Promise<string> {
  java?.stdin.write(`${words.join('\t')}\n`);
  return String((await answers.next()).value);
}

const renew = (...args: readonly string[]) =>
  taactl(['archive', 'renew', ...args, '--tsa', tsa?.url ?? '', ...trust]);

function written(name: string, contents: Uint8Array | string = `the contents of ${name}`): string {
  writeFileSync(file(name), contents);
  return file(name);
}

/** The first time-stamp, two time-stamp renewals, and two hash-tree renewals with a time-stamp renewal after the last. */
const renewals = ['sha256', 'sha256', 'sha256', 'sha384', 'sha512', 'sha512'];

withPeers(
  `BouncyCastle accepts our record of a file, and of a bracket with its token, after each renewal${missing}`,
  async (t) => {
    t.timeout(240_000);
    const alone = written('alone');
    const bracket = written('ours.bracket');
    const token = written('ours.tst');
    for (const hash of renewals) {
      t.like(await renew(alone, '--hash', hash), { code: 0, err: '' });
      t.like(await renew(bracket, '--token', token, '--hash', hash), { code: 0, err: '' });
      t.is(await bouncyCastle('check', `${alone}.ers`, alone), 'ok');
      t.is(await bouncyCastle('check', `${bracket}.ers`, bracket, token), 'ok');
    }
    t.regex(await bouncyCastle('check', `${bracket}.ers`, bracket, alone), /hash not found/);
  },
);

withPeers(
  `BouncyCastle accepts our record of an archive, given the data objects that the format describes${missing}`,
  async (t) => {
    t.timeout(240_000);
    const path = await new ArchivedLog().audit(1).growTo(300).exported(t);
    const read = (name: string): Buffer => readFileSync(join(path, name));
    const salted = (name: string) => Buffer.concat([Buffer.from(name.slice(-32), 'hex'), read(name)]);
    const objects = [
      ...['genesis', 'exports/300/checkpoint', 'exports/300/members'].map((name) => join(path, name)),
      written('entries', Buffer.concat(['tile/entries/000', 'tile/entries/001.p/44'].map(read))),
      ...filesIn(path).flatMap((name) =>
        name.startsWith('bodies/') ? [written(basename(name), salted(name))] : [],
      ),
    ];
    for (const hash of ['sha256', 'sha256', 'sha512']) {
      t.like(await renew(path, '--hash', hash), { code: 0, err: '' });
      t.is(await bouncyCastle('check', join(path, 'exports/300/evidence.ers'), ...objects), 'ok');
    }
    // The intermediate CA ends first.
    const due = new Date(Date.now() + (1000 - 90) * 86_400_000);
    const { code, nextRenewal } = (await verified(path, ...trust)) as { code: number; nextRenewal?: string };
    t.is(code, 0);
    t.true(Math.abs(Date.parse(nextRenewal ?? '') - due.getTime()) < 2 * 86_400_000, nextRenewal);
  },
);

withPeers(`we accept and renew the records of BouncyCastle, and it renews ours${missing}`, async (t) => {
  t.timeout(240_000);
  const bracket = written('theirs.bracket');
  const token = written('theirs.tst');
  const shared = written('shared');
  const others = ['a', 'b', 'c', 'd'].map((name) => written(name));
  const cases = [
    { start: ['make', bracket, token], files: [bracket, token], flags: [bracket, '--token', token] },
    { start: ['batch', shared, ...others], files: [shared], flags: [shared] },
  ];
  for (const {
    start: [command = '', ...objects],
    files,
    flags,
  } of cases) {
    const record = `${flags[0] ?? ''}.ers`;
    const verify = () => taactl(['archive', 'verify', ...flags, ...trust]);
    for (const step of [
      [command, record, ...objects],
      ['restamp', record],
      ['restamp', record],
      ['rehash', record, ...files],
    ]) {
      t.is(await bouncyCastle(...step), 'ok', step[0]);
      const { code, out } = await verify();
      t.is(code, 0, `${step[0] ?? ''}: ${out}`);
    }
    t.like(await renew(...flags), { code: 0 });
    t.is(await bouncyCastle('restamp', record), 'ok');
    t.is(await bouncyCastle('check', record, ...files), 'ok');
    t.regex((await verify()).out, /intact[^]*Time-stamp 6 is the last: sha512/);
    appendFileSync(files.at(-1) ?? '', '.');
    t.like(await verify(), { code: 4 });
  }
});

(hasPython ? withPeers : test.serial.skip)(
  `both verifiers follow the token of an anchor through an intermediate CA${missing}${withoutPython}`,
  async (t) => {
    const log = new ArchivedLog().audit(1);
    await anchor(log, async (body) => {
      const headers = { 'Content-Type': 'application/timestamp-query' };
      const response = await fetch(tsa?.url ?? '', { method: 'POST', headers, body: Buffer.from(body) });
      return new Uint8Array(await response.arrayBuffer());
    });
    const path = await log.exported(t);
    const python = new SecondVerifier();
    t.teardown(() => python.close());
    const { out } = await python.run('verify_archive', genesisBeside(path), path, ...trust);
    t.like(JSON.parse(out), { anchors: { coverage: [{ firstLeaf: 0 }] } });
    t.like(await verified(path, ...trust), { anchors: { coverage: [{ firstLeaf: '0' }] } });
  },
);
