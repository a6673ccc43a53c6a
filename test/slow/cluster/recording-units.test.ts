/** Tests how an operator introduces a recording unit with taactl, in a real cluster that began at state machine version 8. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { LabCluster } from '#lab/lab-cluster.js';
import { LAB_POLICY } from '#lab/laboratory.js';
import { generateKey } from '#platform/pki/signer.js';
import { commandLine } from '../../support/cluster/command-line.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { makeToken, unitCertificate } from '../../support/evidence/token-maker.js';
import { durNs, MINUTE } from '#base/time/types.js';
import { hexOf } from '#base/bytes.js';
import { sha256 } from '#base/crypto.js';

test('a new key becomes a recording unit with a warning, and its TSA issues only while it records', async (t) => {
  t.timeout(600_000);
  const directory = directoryFor(t, 'taa-recording-');
  const file = (name: string): string => join(directory, name);
  const cluster = await LabCluster.start({
    directory: file('cluster'),
    policy: LAB_POLICY,
    stateMachineVersion: 8,
  });
  t.teardown(() => cluster.close());
  const admin = commandLine(cluster);
  const key = generateKey('ecdsa-p256');
  const client = (verb: string, ...args: string[]) => admin('client', verb, 'east', ...args);
  const listShows = (pattern: RegExp): Promise<void> =>
    until(String(pattern), async () => pattern.test((await admin('client', 'list')).out));
  const holder = await cluster.register('east', { limit: durNs(MINUTE), lease: durNs(10n * MINUTE) });
  const old = unitCertificate(generateKey('ecdsa-p256'));
  writeFileSync(file('old.der'), old);
  writeFileSync(file('new.der'), unitCertificate(key));
  writeFileSync(file('next.der'), unitCertificate(generateKey('ecdsa-p256')));
  t.regex((await client('add-unit', file('old.der'))).err, /does not record.*for ever/);
  t.is((await client('remove-unit', hexOf(sha256(old)))).code, 0);
  t.regex((await client('add-unit', file('new.der'), '--record-tokens')).err, /STATE_MACHINE_OLDER/);
  await until('version 9', async () => (await admin('node', 'raise-version', '9')).code === 0);

  t.regex(
    (await client('add-unit', file('old.der'), '--record-tokens')).err,
    /has had this key without recording/,
  );
  t.regex((await client('quota', '--rate', '5')).err, /NO_RECORDING_UNIT/);
  const added = await client('add-unit', file('new.der'), '--record-tokens');
  t.is(added.code, 0, added.err);
  t.regex(added.err, /cannot be undone.*no lease.*has not stated/s);
  t.regex((await client('add-unit', file('old.der'), '--dry-run')).err, /never need a record/);
  t.is((await client('quota', '--rate', '0')).code, 2);
  await client('quota', '--rate', '500');
  await client('publish-lists', '--reason', 'consent');

  const connect = (recordsTokens: boolean) => {
    const tsa = cluster.connectTsa(holder, { store: file('store'), recordsTokens });
    t.teardown(() => tsa.close());
    return tsa;
  };
  const unprepared = connect(false);
  await listShows(/would not get a Yes: east\.\s.*must be recorded/);
  t.false(unprepared.state().interlock.open);
  await unprepared.close();
  const tsa = connect(true);
  await tsa.permitted(TIMEOUT_MS);
  await tsa.recordToken(makeToken(key, { genTime: new Date().toISOString().replace(/[-:T]/g, '') }));
  await until('the proof of the list', () => tsa.tokenLog().recorded === 1);
  await listShows(/RECORDED.*\neast .* [1-9] +\d+ s ago .* pass$/m);
  t.regex(
    (await client('show')).out,
    /clock was checked.*500 tokens a second, 100,000 at once\ntoken lists +public\n.*, recording\n/s,
  );
  const report = async (name: string): Promise<string> =>
    (await admin('key', 'compromise', file(name), '--reason', 'stolen', '--out', directory)).out;
  t.regex(
    await report('new.der'),
    /add-unit east CERTIFICATE[^]*^tokens +The stolen key records its tokens/m,
  );
  const renewed = await client('add-unit', file('next.der'));
  t.is(renewed.code, 0, renewed.err);
  t.regex((await client('show')).out, /, recording\n/);
  const verified = await admin('audit', 'verify');
  t.is(verified.code, 0, verified.out + verified.err);
});
