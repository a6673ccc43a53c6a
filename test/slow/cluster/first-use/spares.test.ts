/**
 * Tests two reserves that the guides operator.md and people.md set up: a spare administrator, who signs after others have lost their keys,
 * and a second root CA. A directory stands for each machine in the guides, and only one node runs.
 */

import { randomInt } from 'node:crypto';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { parse, stringify } from 'yaml';
import { readCertificateFile, readPassphrase } from '#operations/cluster-client/credentials.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { freePorts } from '#lab/ports.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { TaadProcess } from '#lab/taad-process.js';
import { openAuthorityDirectory } from '#operations/operator/issuing.js';
import { encodePem } from '#platform/pki/pem.js';
import { until } from '../../../support/cluster/until.js';
import { directoryFor } from '../../../support/directory-for.js';
import '../../../support/platform/pki/decryption-cache.js';
import { runInShell, runnableBlocks } from '../../../support/taactl/documents.js';
import { taactl } from '../../../support/taactl/run.js';

const blocks = [...runnableBlocks('guides/operator.md'), ...runnableBlocks('guides/people.md')];
const block = (words: string): string =>
  blocks.find((code) => code.includes(words))?.replaceAll('/usr/lib/taad', findPackageRoot()) ?? 'false';

test('after two of three administrators have lost their keys, the spare signs, even with an expired certificate', async (t) => {
  t.timeout(300_000);
  const top = directoryFor(t, 'taa-spares-');
  const at = (...names: readonly string[]): string => join(top, ...names);
  const type = (
    machine: string,
    script: string,
    variables: Readonly<Record<string, string>> = {},
  ): string => {
    mkdirSync(at(machine), { recursive: true });
    const { code, out, err } = runInShell(script, at(machine), { XDG_STATE_HOME: '', ...variables });
    if (code !== 0 && code !== 7) throw new Error(`on ${machine}: ${script}\n${out}${err}`);
    return out + err;
  };
  const carry = (from: string, file: string, to: string, path = file): void =>
    cpSync(at(from, file), at(to, path), { recursive: true });
  const address = `127.${randomInt(2, 250)}.${randomInt(2, 250)}.1`;

  type('authority', block('ca init'));
  type('second', block('--out ca2'));
  carry('second', 'ca2/ca.crt', 'authority');
  type('tokyo', `taactl node request --name tokyo --address ${address} --directory node`);
  carry('tokyo', 'node/tokyo.csr', 'authority', 'requests/tokyo.csr');
  for (const NAME of ['yamada', 'suzuki', 'tanaka']) {
    type(NAME, block('person request'), { NAME });
    carry(NAME, `${NAME}.csr`, 'authority', `requests/${NAME}.csr`);
  }
  type('keeper', block('--name spare'));
  carry('keeper', 'spare.csr', 'authority', 'requests/spare.csr');
  const HASH = /^genesisHash +(\w+)/m.exec(type('authority', block('ca enrol')))?.[1] ?? '';
  // Yamada and Suzuki never use their keys.
  carry('authority', 'answers', 'tanaka');
  type('tanaka', block('person enrol'), { HASH });
  carry('tanaka', '.config/taactl/genesis', 'authority', 'genesis');
  for (const machine of ['keeper', 'tokyo']) carry('tanaka', 'answers', machine);
  type('keeper', block('answers --directory spare'), { HASH });
  type('tokyo', `taactl node enrol answers --genesis-hash ${HASH} --directory node`);

  const reference = await startReferenceServer();
  t.teardown(() => reference.stop());
  const [metricsPort = 0, noChronyd] = await freePorts(2);
  const configuration = at('tokyo/node/taad.yaml');
  const written = parse(readFileSync(configuration, 'utf8')) as { readonly listen: object };
  const clock = {
    profile: 'leased',
    sources: [{ name: 'reference', address: `127.0.0.1:${reference.port}`, role: 'reference' }],
    hostClock: { chronyd: `127.0.0.1:${noChronyd}` },
  };
  const listen = { ...written.listen, metrics: `127.0.0.1:${metricsPort}` };
  writeFileSync(configuration, stringify({ ...written, dataDirectory: 'data', listen, clock }));
  const node = new TaadProcess({ name: 'tokyo', configuration, metricsPort, logFile: at('tokyo.log') });
  t.teardown(() => node.kill());
  await node.ready();

  t.regex(type('keeper', block('person list')), /^spare +admin/m);
  await until("the spare's certificate to take part in the yearly renewal", async () => {
    rmSync(at('renewal.pem'), { force: true });
    const args = ['expiry', 'export', '--out', at('renewal.pem'), '-o', 'json'];
    const { certificates } = (await taactl(args, { HOME: at('tanaka') })).json();
    return (certificates as readonly string[]).includes('admin/spare');
  });

  const { certificate, identity } = readCertificateFile(at('keeper/spare/spare.crt'));
  const { spki, notBefore } = certificate;
  const root = openAuthorityDirectory(at('authority/ca'), readPassphrase(at('authority/ca.pass')), undefined);
  const expired = root.issue({ identity, purpose: 'tls', spki, notBefore, notAfter: notBefore + 1 });
  writeFileSync(at('keeper/spare/spare.crt'), encodePem('CERTIFICATE', expired));
  t.throws(() => type('keeper', block('person list')), { message: /your certificate expired/ });

  type('new', block('person request'), { NAME: 'suzuki' });
  carry('new', 'suzuki.csr', 'authority');
  type(
    'authority',
    'taactl ca enrol suzuki.csr --genesis genesis --authority ca --authority-passphrase-file ca.pass --out later',
  );
  for (const machine of ['tanaka', 'new']) carry('authority', 'later', machine);
  const proposed = type('tanaka', 'taactl person rotate later/suzuki.crt --reason lost');
  const NUMBER = /approval show (\d+)/.exec(proposed)?.[1] ?? '';

  carry('keeper', 'spare/spare.crt', 'authority', 'spare.crt');
  type('authority', block('ca renew spare.crt'));
  carry('authority', 'renewed/admin-spare.crt', 'keeper', 'spare/spare.crt');
  const [show = '', approve = ''] = block('approval show').split('\n');
  const SHA256 = /--sha256 (\w+)/.exec(type('keeper', show, { NUMBER }))?.[1] ?? '';
  type('keeper', approve, { NUMBER, SHA256 });

  type(
    'new',
    `taactl person enrol later/suzuki.enrolment --genesis-hash ${HASH} --endpoints ${address}:7403`,
  );
  t.regex(type('new', 'taactl person suspend yamada --reason lost'), /^record +leaf/m);
});
