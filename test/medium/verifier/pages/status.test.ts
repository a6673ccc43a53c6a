/** Tests the TAA's public service status: who may sign it, when it expires, and how it is derived from the nodes' responses. */

import { createPrivateKey } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { publicStatusOf, type CollectedStatus } from '#operations/operator/public-status.js';
import { bytesOf } from '#base/bytes.js';
import { nodeVerifier } from '#base/crypto.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { encodePem } from '#platform/pki/pem.js';
import { checkPage } from '#verifier/pages/pages.js';
import { statusAnswer } from '#verifier/pages/status-messages.js';
import { verifyStatus } from '#verifier/pages/status.js';
import { taiFromDate } from '#base/time/leap-table.js';
import { taiNs } from '#base/time/types.js';
import { verifyGenesis } from '#evidence/genesis.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { directoryFor } from '../../../support/directory-for.js';
import { modeOf, useUmask } from '../../../support/platform/file-modes.js';
import { cluster, startFake } from '../../../support/rpc/fake-node.js';
import { taactl } from '../../../support/taactl/run.js';
import { fixture } from '../../../support/evidence/fixtures.js';
import { born, genesisFixture, signGenesis } from '../../../support/evidence/genesis-fixture.js';
import { signingCluster } from '../../../support/verifier/pages/signed-status.js';

const { genesisFile, trusted, status, signed } = signingCluster();

test('a status is valid only if staff of this cluster signed it, and for at most a day', (t) => {
  const fault = (file: string): string => {
    const verdict = verifyStatus(bytesOf(file), trusted);
    return verdict.ok ? 'none' : verdict.message;
  };
  t.like(verifyStatus(bytesOf(signed()), trusted), { ...status, signer: { name: 'status-page' } });
  t.regex(fault(signed().replace('reduced', 'operating')), /signature is wrong/);
  for (const role of ['client', 'subscriber'] as const)
    t.regex(fault(signed({}, role)), /is not of the staff/);
  t.regex(fault(signingCluster().signed()), /another genesis/);
  t.not(fault(signingCluster().signed({ genesis: status.genesis })), 'none', 'under another root');
  t.regex(fault(signed({ stale: born + 100_000 })), /more than a day/);
  t.regex(fault(signed({ made: born + 6000, stale: born + 7000 })), /expired|ended|until/);
  for (const file of ['', 'null', '{}', signed().replace(/"chain": \[[^\]]*/, '"chain": [')])
    t.regex(fault(file), /not a status/);
});

test('a stale status describes the past, and claims nothing about the present', (t) => {
  const verified = verifyStatus(bytesOf(signed({ service: 'operating' })), trusted);
  if (!verified.ok) throw new Error(verified.message);
  const at = (seconds: number) => statusAnswer(verified, taiFromDate(seconds * 1000));
  t.like(at(status.stale - 1), { tone: 'good', title: { en: 'All sites are in service' } });
  t.like(at(status.stale), { tone: 'doubt', title: { en: 'This status is out of date' } });
  t.true(at(status.stale).sections.every(({ lines }) => lines.every(({ tone }) => tone !== 'good')));
  t.like(at(status.made - 3600), { tone: 'doubt' });
});

test('the state of the service follows from its members, and names nobody whom it serves', (t) => {
  const members = [
    { node: 'a', site: 'tokyo', kind: 'full' },
    { node: 'b', site: 'osaka', kind: 'full' },
    { node: 'c', site: 'osaka', kind: 'witness' },
    { node: 'd', site: 'sapporo', kind: 'witness' },
  ];
  const of = (well: string, interruptions: CollectedStatus['interruptions'] = [], ill = '') => {
    const views = members
      .filter(({ node }) => (well + ill).includes(node))
      .map(({ node }) => ({ node, impairments: ill.includes(node) ? ['NO_QUORUM'] : [] }));
    return publicStatusOf({ members, views, interruptions });
  };
  const stop = (scope: string, name: string, inForce = true, final = false) => ({
    leafIndex: 7n,
    fromTaiNs: taiNs(1800000037000000000n),
    untilTaiNs: taiNs(0n),
    reason: 'for Secret Ltd',
    scope,
    name,
    inForce,
    final,
  });
  t.like(of('abcd'), { service: 'operating' });
  t.like(of('acd'), {
    service: 'reduced',
    sites: [{ site: 'osaka', state: 'silent' }, { state: 'supporting' }],
  });
  t.like(of('cd', [], 'ab'), { service: 'impaired' });
  t.like(of(''), { service: 'unreachable' });
  t.like(of('abcd', [stop('site', 'osaka')]), { service: 'reduced', sites: [{ state: 'interrupted' }] });
  t.like(of('abcd', [stop('all', '', false)]), {
    service: 'operating',
    interruptions: [{ site: null, from: 1_800_000_000 }],
  });
  t.like(of('abcd', [stop('all', '')]), { service: 'interrupted' });
  t.like(of('abcd', [stop('all', '', true, true)]), { service: 'ended' });
  t.notRegex(
    JSON.stringify(
      of('abcd', [stop('device', 'secret'), stop('subscriber', 'secret'), stop('site', 'osaka')]),
    ),
    /secret/i,
  );
});

test('the golden status holds under its genesis', (t) => {
  const golden = (name: string): Uint8Array => readFileSync(fixture(`formats/${name}`));
  const verdict = verifyStatus(
    golden('status.json'),
    verifyGenesis(golden('status-genesis.cbor'), nodeVerifier),
  );
  t.like(verdict, { ok: true, service: 'reduced', signer: { role: 'auditor' } });
});

test.serial(
  'taactl writes the status that a node reports, or that none answers, and never one that visitors would refuse',
  async (t) => {
    useUmask(t, 0o027);
    const { node, servers } = await startFake(t);
    const directory = directoryFor(t, 'taa-status-');
    const file = (name: string, contents: string | Uint8Array): string => {
      writeFileSync(join(directory, name), contents, { mode: 0o600 });
      return join(directory, name);
    };
    const { genesis, admin } = genesisFixture();
    const ours = signGenesis({ ...genesis, trustAnchors: [...genesis.trustAnchors, cluster.rootDer] }, admin);
    const { chain, key } = cluster.material('auditor', 'status-page');
    const out = join(directory, 'www');
    const flags = [
      ...['service', 'page', '--out', out, '--endpoints', `n1=127.0.0.1:${servers.ports.administration}`],
      ...['--ca', file('ca.crt', encodePem('CERTIFICATE', cluster.rootDer))],
      ...['--cert', file('own.crt', chain.map((der) => encodePem('CERTIFICATE', der)).join(''))],
      ...['--key', file('own.key', protectKey(createPrivateKey(key), bytesOf('a long passphrase')))],
      ...['--passphrase-file', file('passphrase', 'a long passphrase')],
    ];
    const write = (trust: Uint8Array, ...more: readonly string[]) =>
      taactl([...flags, '--genesis', file('genesis', trust), ...more]);
    const writeQuietly = async (): Promise<void> => {
      const { code, err } = await write(ours);
      t.is(code, 0, err);
      // The certificates of these tests last one day.
      t.regex(err, /^taactl: your certificate expires on .*\n$/);
    };
    const written = () =>
      verifyStatus(readFileSync(join(out, 'status.json')), verifyGenesis(ours, nodeVerifier));

    t.regex((await write(genesisFile)).err, /^taactl: .*must be of one cluster\n$/);
    t.regex((await write(ours, '--stale-after', '2d')).err, /between 1min and 1d/);
    t.false(existsSync(out));
    await writeQuietly();
    t.deepEqual(readdirSync(out).sort(), ['index.html', 'status.json', 'verify.html']);
    t.deepEqual([out, join(out, 'index.html')].map(modeOf), [0o755, 0o644], 'a web server can read them');
    t.is(readFileSync(join(out, 'verify.html'), 'utf8'), checkPage({ genesis: ours }));
    t.like(written(), { service: 'operating', sites: [{ site: 'tokyo', state: 'measuring' }] });
    node.backend.admin.status = () => {
      throw new RpcError('SHUTTING_DOWN');
    };
    await writeQuietly();
    t.like(written(), { service: 'unreachable' });

    const homePage = '<!DOCTYPE html><title>Example Ltd</title>';
    const pageOfTsa = checkPage({ genesis: ours, evidence: bytesOf('of a TSA that is named "index"') });
    for (const foreign of [homePage, pageOfTsa]) {
      writeFileSync(join(out, 'index.html'), foreign);
      t.is((await write(ours)).code, 2);
      t.is(readFileSync(join(out, 'index.html'), 'utf8'), foreign);
    }
  },
);

test('an unencrypted key writes the page of a stopped laboratory, and never that of a real TAA', async (t) => {
  const directory = directoryFor(t, 'taa-status-');
  const file = (name: string, contents: string | Uint8Array): string => {
    writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
  const { genesis, admin } = genesisFixture();
  const { chain, key } = cluster.material('auditor', 'status-page');
  const { node, servers } = await startFake(t);
  const out = join(directory, 'www');
  const write = (lab: boolean) => {
    const trustAnchors = [...genesis.trustAnchors, cluster.rootDer];
    return taactl([
      ...['service', 'page', '--out', out, '--endpoints', `n1=127.0.0.1:${servers.ports.administration}`],
      ...['--ca', file('ca.crt', encodePem('CERTIFICATE', cluster.rootDer))],
      ...['--cert', file('own.crt', chain.map((der) => encodePem('CERTIFICATE', der)).join(''))],
      ...['--key', file('own.key', key)],
      ...['--genesis', file('genesis', signGenesis({ ...genesis, lab, trustAnchors }, admin))],
    ]);
  };

  t.regex((await write(true)).err, /is not encrypted/, 'a node that answers outranks the genesis');
  node.backend.admin.status = () => {
    throw new RpcError('SHUTTING_DOWN');
  };
  t.regex((await write(false)).err, /is not encrypted/);
  t.false(existsSync(out));
  t.regex((await write(true)).out, /^service +unreachable$/m);
});
