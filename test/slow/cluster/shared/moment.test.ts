/** Tests the whole path from registering a time-stamping unit to verifying one of its tokens offline, with a real cluster and OpenSSL as the TSA. */

import { execFileSync } from 'node:child_process';
import { X509Certificate } from 'node:crypto';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import test from 'ava';
import type { TsaClient } from '#sdk/index.js';
import { commandLine } from '../../../support/cluster/command-line.js';
import { cluster, newFolder } from '../../../support/cluster/shared-cluster.js';
import { TIMEOUT_MS } from '../../../support/cluster/until.js';
import { taactl } from '../../../support/taactl/run.js';

const file = newFolder();
const directory = file('.');
let tsa: TsaClient;

const openssl = (...args: readonly string[]): void =>
  void execFileSync('openssl', args, { cwd: directory, stdio: 'pipe' });

/** The key and certificate of a time-stamping unit, and how it answers. */
function makeUnit(): void {
  writeFileSync(
    file('tsa.cnf'),
    [
      '[ req ]\ndistinguished_name = dn\nprompt = no\n[ dn ]\nCN = Example Unit 7',
      '[ unit ]\nkeyUsage = critical,digitalSignature\nextendedKeyUsage = critical,timeStamping',
      `[ tsa ]\ndefault_tsa = answer\n[ answer ]\nserial = ${file('serial')}\nsigner_digest = sha256`,
      'default_policy = 1.2.3.4.1\ndigests = sha256\naccuracy = millisecs:100\nclock_precision_digits = 3\n',
    ].join('\n'),
  );
  writeFileSync(file('serial'), '01\n');
  writeFileSync(file('document'), 'a contract');
  openssl(
    ...['req', '-x509', '-newkey', 'rsa:2048', '-nodes', '-keyout', 'unit.key', '-out', 'unit.pem'],
    ...['-days', '30', '-config', 'tsa.cnf', '-extensions', 'unit'],
  );
  openssl('ts', '-query', '-data', 'document', '-sha256', '-no_nonce', '-out', 'document.tsq');
}

/** Waits until the TSA may issue by an audit of this number or later. */
async function passed(sequence: number): Promise<void> {
  while ((await tsa.permitted(TIMEOUT_MS)).sequence < sequence)
    await new Promise((resolve) => setTimeout(resolve, 100));
}

test.serial('a real token verifies offline, and gets In doubt once its unit is stolen', async (t) => {
  const admin = commandLine(cluster);
  makeUnit();
  const registeredAt = new Date().toISOString();
  const holder = cluster.files.enrol('client', 'court-1');
  const { certificate } = holder.files;
  // A lease that outlasts whatever else the machine does between two audits.
  const registered = await admin(
    ...['client', 'register', '--client-cert', certificate, '--subscriber', 's-1', '--lease', '10m'],
  );
  t.is(registered.code, 0, registered.err);
  const added = await admin('client', 'add-unit', 'court-1', file('unit.pem'));
  t.is(added.code, 0, added.err);
  t.regex((await admin('client', 'show', 'court-1')).out, /time-stamping unit +CN=Example Unit 7, until/);
  tsa = cluster.connectTsa(holder, { store: file('store') });
  t.teardown(() => tsa.close());
  // The second pass need not be audit 2, and the interval of the token must begin after the first.
  await passed((await tsa.permitted(TIMEOUT_MS)).sequence + 1);
  openssl(
    ...['ts', '-reply', '-config', 'tsa.cnf', '-queryfile', 'document.tsq'],
    ...['-signer', 'unit.pem', '-inkey', 'unit.key', '-out', 'document.tsr'],
  );
  const at = new Date().toISOString();
  await passed((await tsa.permitted(TIMEOUT_MS)).sequence + 3);
  const got = await admin('cert', 'get', 'court-1', '--at', at, '--out', file('evidence'));
  t.is(got.code, 0, got.out + got.err);
  const token = file('document.tsr');
  const byToken = await admin('cert', 'get', 'court-1', '--token', token, '--out', file('by-token'));
  t.is(byToken.code, 0, byToken.out + byToken.err);
  t.regex(byToken.out, /^signer +Yes: the token was signed by CN=Example Unit 7, a registered/m);
  // Evidence about its own interval: it may begin before the permission that was in force when the token was made.
  const judged = await admin('cert', 'verify', file('by-token.bracket'), '--token', token);
  t.is(judged.code, 0, judged.out + judged.err);
  t.regex(judged.out, /^signer +Yes: the token was signed by CN=Example Unit 7, a registered/m);
  const checked = await admin('check', file('document'), '--save-proof');
  t.regex(checked.out, /document \(\.tsr\) +Unchanged since .* Provisional +Example Unit 7 /, checked.err);
  t.regex(checked.out, /^Saved \S+document\.proof\. It is not final yet; save it again after 20/m);
  const offline = async (): Promise<string> =>
    (await taactl(['check', file('document'), '--genesis', cluster.files.genesisFile])).out;
  t.regex(await offline(), /1 document: 1 Provisional/);
  t.is(checked.code, 0);
  t.regex((await admin('check', token, '--until', '2020-01')).out, /no stamps to show/);
  const stolen = await admin(
    ...[
      'key',
      'compromise',
      file('unit.pem'),
      '--since',
      registeredAt,
      '--reason',
      'stolen',
      '--out',
      directory,
    ],
  );
  t.is(stolen.code, 0, stolen.out + stolen.err);
  const again = await admin('cert', 'get', 'court-1', '--token', token, '--out', file('again'));
  rmSync(file('again.doubts'));
  t.is((await admin('cert', 'get', 'court-1', '--doubts-only', '--out', file('by-token'))).code, 0);
  for (const ran of [
    again,
    await admin('cert', 'verify', file('again.bracket'), '--token', token),
    await admin('cert', 'verify', file('by-token.bracket'), '--token', token),
  ]) {
    t.is(ran.code, 6, ran.out + ran.err);
    t.regex(ran.out, /^In doubt: the key of a time-stamping unit was reported stolen on .*, as of 20/);
  }
  // The unit is no longer registered, but both sources still know whose it was.
  const { fingerprint256 } = new X509Certificate(readFileSync(file('unit.pem')));
  await admin('client', 'remove-unit', 'court-1', fingerprint256.replaceAll(':', '').toLowerCase());
  const afterTheft = (await admin('client', 'show', 'court-1')).out;
  t.notRegex(afterTheft, /^time-stamping unit/m);
  t.regex(afterTheft, /^stolen unit +CN=Example Unit 7/m);
  const exported = await admin('archive', 'export', file('archive'));
  t.is(exported.code, 0, exported.err);
  // The log's doubt counts against the older proof, and goes into the new one.
  t.regex((await admin('check', token, '--save-proof')).out, /1 document: 1 In doubt.*^Saved /ms);
  t.regex(await offline(), /1 document: 1 In doubt/);
  rmSync(file('document.proof'));
  for (const source of [[], ['--data-dir', file('archive')]]) {
    const { code, out, err } = await admin('check', token, ...source);
    t.regex(out, / In doubt .* A signing key of the TSA was reported stolen/, err);
    t.is(code, 6);
  }
  const audited = await admin('audit', 'verify');
  t.is(audited.code, 0, audited.out + audited.err);
});
