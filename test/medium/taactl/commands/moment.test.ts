/** Tests `taactl cert verify` for a moment. The command reports separately what an audit measured and whether the evidence covers that moment. */

import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import test from 'ava';
import { encodePem } from '#platform/pki/pem.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { durNs, taiNs } from '#base/time/types.js';
import { formatUtc } from '#base/time/utc-label.js';
import { decodeBracket } from '#evidence/moment/bracket.js';
import { readTimeStampToken } from '#evidence/time-stamp-token.js';
import { S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice, DAY, LEASE, instant } from '../../../support/evidence/audited-device.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { isOneSentence, type Ran } from '../../../support/taactl/run.js';
import { taactlOnFirstDay as taactl } from '../../../support/today.js';
import { opensslTest } from '../../../support/openssl.js';
import { bracketFromLog } from '../../../support/operations/auditor/bracket-from-log.js';

const directory = mkdtempSync(join(tmpdir(), 'taa-moment-'));
test.after.always(() => rmSync(directory, { recursive: true, force: true }));

const tokenFile = fixture('tokens/rsa.tsr');
const moment = readTimeStampToken(readFileSync(tokenFile))?.made ?? {
  earliest: taiNs(0n),
  latest: taiNs(0n),
};
const label = (time: bigint): string => formatUtc(taiNs(time), builtinLeapTable);

/** Files about a TSA that was audited 20 s before the golden token and then again. */
async function evidence(name: string, between: (tsa: AuditedDevice) => void) {
  const tsa = new AuditedDevice();
  tsa.units([readFileSync(fixture('tokens/rsa.crt'))]);
  tsa.wait(moment.earliest - tsa.cluster.now - 20n * S);
  const measured = tsa.audit();
  between(tsa);
  tsa.audit();
  tsa.wait(2n * DAY + LEASE);
  tsa.audit();
  const file = (suffix: string, bytes: Uint8Array): string => {
    const path = join(directory, `${name}${suffix}`);
    writeFileSync(path, bytes);
    return path;
  };
  const bracket = await bracketFromLog(tsa.log(), tsa.device, moment);
  const [first, next] = decodeBracket(bracket).receipts.map((one, i) => file(`.${i}.receipt`, one));
  const genesis = file('.genesis', tsa.genesisFile);
  const doubts = file('.today', await tsa.doubtsFile());
  const verify = (...args: readonly string[]): Promise<Ran> =>
    taactl(['cert', 'verify', ...args, '--doubts', doubts, '--genesis', genesis]);
  return {
    tsa,
    measured,
    bracket: file('.bracket', bracket),
    first: first ?? '',
    next: next ?? '',
    verify,
    file,
  };
}

test('a single receipt gives Provisional within its lease, and asks for the next audit for a later moment', async (t) => {
  const { measured, first, next, verify } = await evidence('lease', (tsa) => tsa.wait(600n * S));
  const within = await verify(first, '--at', label(measured + 60n * S));
  t.is(within.code, 0, within.err);
  t.regex(
    within.out,
    /^Provisional: the clock was vouched for, .* but the next audit and evidence from two days later are/,
  );
  for (const part of ['clock', 'issuing']) t.regex(within.out, new RegExp(`^${part} +Provisional: `, 'm'));
  const later = label(measured + LEASE + 60n * S);
  const beyond = await verify(first, '--at', later);
  t.is(beyond.code, 6);
  t.regex(beyond.out, /^verified +yes/m, 'what was measured still holds');
  t.regex(beyond.out, /^Not shown: the moment is after the lease of audit 1 .* no later audit is given/);
  const both = await verify(next, first, '--at', later, '-o', 'json');
  t.is(both.code, 6);
  t.like(both.json()['moment'], {
    covered: false,
    clock: { vouched: true, by: 'bracket' },
    issuing: { permitted: false, because: 'LEASE_ENDED' },
    before: 1,
    after: 2,
  });
  const expired = await verify(first, '--at', label(measured + 2n * DAY));
  t.deepEqual([expired.code, expired.out.slice(0, 10)], [6, 'Not shown:'], 'nothing was altered');
});

test('`cert verify --token` checks the token’s signer, the clock and the permission to issue against a bracket', async (t) => {
  const { bracket, first, next, verify, file } = await evidence('token', (tsa) => tsa.wait(60n * S));
  const judged = await verify(bracket, '--token', tokenFile);
  t.is(judged.code, 0, judged.out + judged.err);
  t.regex(
    judged.out,
    /^signer +Yes: the token was signed by C=JP, O=Example TSA, CN=Unit 1, a registered time-stamping unit/m,
  );
  t.regex(
    judged.out,
    /^clock +Yes: .* within 500 ms, because audit 1 was passed before the moment and audit 2/m,
  );
  t.notRegex(judged.out, /settlement|was right/);
  const another = await verify(bracket, '--token', fixture('tokens/ec.tsr'));
  t.is(another.code, 6);
  t.regex(another.out, /^Not shown: no registered time-stamping unit of this device signed the token/);
  t.regex(
    (await verify(first, next, '--token', tokenFile)).out,
    /^signer .*taactl cert get d-\w+ --token FILE/m,
  );
  const letter = file('.txt', Buffer.from('Dear court'));
  const wrong = await verify(bracket, '--token', letter);
  t.is(wrong.code, 6);
  t.regex(wrong.out, /^Not shown: .*time-stamp token/);
  for (const args of [[bracket], [first, next], [bracket, '--at', 'noon'], [letter, '--at', label(0n)]]) {
    const refused = await verify(...args);
    t.is(refused.code, 2, args.join(' '));
    t.true(isOneSentence(refused.err), refused.err);
  }
});

test('`cert verify` names a stop or a failed audit together with its time', async (t) => {
  const stopped = await evidence('stopped', (tsa) => {
    const { device } = tsa;
    tsa.wait(10n * S);
    tsa.order({ command: 'stopClient', device, reason: 'its room was open' });
    tsa.wait(30n * S);
    tsa.order({ command: 'releaseClient', device, reason: 'closed' });
  });
  const told = await stopped.verify(stopped.bracket, '--token', tokenFile);
  t.is(told.code, 6);
  t.regex(
    told.out,
    /^No: a stop order stood since 2026-.* \(record \d+: its room was open\)\. TSA Example TSA, Unit 1 /,
  );
  const failed = await evidence('failed', (tsa) => {
    tsa.wait(60n * S);
    tsa.audit(700_000_000n);
  });
  const ran = await failed.verify(failed.bracket, '--token', tokenFile);
  t.is(ran.code, 6);
  t.regex(ran.out, /^clock +Not shown: audit 2 failed at 2026-12-23 00:07/m);
});

opensslTest(
  'the printed OpenSSL command verifies an exported audit certificate, even after the X.509 certificates have expired',
  async (t) => {
    const { tsa, first } = await evidence('export', (story) => story.wait(60n * S));
    const base = join(directory, 'exported');
    const ran = await taactl(['cert', 'show', first, '--export', base, '-o', 'json']);
    t.is(ran.code, 0, ran.err);
    const [root = new Uint8Array(0)] = tsa.genesis.trustAnchors;
    writeFileSync(join(directory, 'ca.pem'), encodePem('CERTIFICATE', root));
    const [program = '', ...args] = String(ran.json()['verify']).split(' ');
    execFileSync(program, args, { cwd: directory, stdio: 'pipe' });
    t.true(readFileSync(`${base}.der`).length > 100);
    const again = await taactl(['cert', 'show', first, '--export', base]);
    t.regex(again.err, /exists and is not overwritten/);
  },
);

test('the answer names the wider of the audits’ limits, and the measured offsets', async (t) => {
  const wide = await evidence('wide', (tsa) => {
    const { device } = tsa;
    tsa.order({ command: 'setDevicePolicy', device, policy: { limit: durNs(3600n * S) } });
    tsa.wait(60n * S);
    tsa.audit(1200n * S);
  });
  const ran = await wide.verify(wide.bracket, '--token', tokenFile);
  t.is(ran.code, 0, ran.out + ran.err);
  t.regex(ran.out, /^clock +Yes: the clock was vouched for within 3600 s, /m);
  t.regex(ran.out, /^audit before .*between -2 ms and \+2 ms, and the limit was ±500 ms\.$/m);
  t.regex(ran.out, /^audit after .*between \+1199\.\d+ s and \+1200\.\d+ s, and the limit was ±3600 s\.$/m);
});

test('`cert verify` explains that audits before version 6 cannot rule out a stop that was recorded late', async (t) => {
  const tsa = new AuditedDevice(5);
  const first = tsa.audit();
  tsa.wait(60n * S);
  tsa.audit();
  const bracket = join(directory, 'old.bracket');
  writeFileSync(bracket, await bracketFromLog(tsa.log(), tsa.device, instant(first + S).at));
  writeFileSync(join(directory, 'old.genesis'), tsa.genesisFile);
  const args = ['cert', 'verify', bracket, '--genesis', join(directory, 'old.genesis')];
  const ran = await taactl([...args, '--at', label(first + S)]);
  t.regex(ran.out, /^Provisional: /, ran.err);
  t.regex(ran.out, /^missing .*audits from before state machine version 6 do not show whether a stop was/m);
});
