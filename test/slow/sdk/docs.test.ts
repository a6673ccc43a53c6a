/** The example of docs/guides/tsa/sdk.md does what the text says, against real nodes. */

import { execFile } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test from 'ava';
import ts from 'typescript';
import { findPackageRoot } from '#platform/files/package-root.js';
import { CertificateStore, HostClock, connect } from '#sdk/index.js';
import type { ClosedCode, SdkErrorCode, ServedTime, TsaClock } from '#sdk/index.js';
import { until } from '../../support/cluster/until.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

const root = findPackageRoot();
/** In the checkout, the SDK has the name `taa/sdk`. test/slow/deploy/sdk-package.test.ts uses the package. */
const guide = (name: string): string =>
  readFileSync(join(root, 'docs', name), 'utf8').replaceAll("'taa-sdk'", "'taa/sdk'");
const example = /```ts\n([\s\S]*?)```/.exec(guide('guides/tsa/sdk.md'))?.[1] ?? '';

test('the example of the guide runs: closed at start, then granted, then closed', async (t) => {
  const { cluster, servers, options } = await startCluster(t, ['n1', 'n2']);
  // Inside the package, so that `taa/sdk` is resolved as an integrator's program resolves it.
  const place = join(root, 'dist', `example-${process.pid}`);
  mkdirSync(place, { recursive: true });
  t.teardown(() => rmSync(place, { recursive: true, force: true }));
  writeFileSync(join(place, 'genesis'), cluster.genesis);
  writeFileSync(join(place, 'tsa-1.crt'), options.tls.cert);
  writeFileSync(join(place, 'tsa-1.key'), options.tls.key, { mode: 0o600 });

  const port = (node: string): string => `127.0.0.1:${servers.get(node)?.ports.clients ?? 0}`;
  const source = example
    .replace('taa.example.jp', options.cluster)
    .replace("'tokyo', address: 'taa-tokyo.example.jp:7402", `'n1', address: '${port('n1')}`)
    .replace("'osaka', address: 'taa-osaka.example.jp:7402", `'n2', address: '${port('n2')}`);
  const program = join(place, 'example.mjs');
  const { outputText } = ts.transpileModule(source, {
    compilerOptions: { module: ts.ModuleKind.ESNext, target: ts.ScriptTarget.ES2023 },
  });
  writeFileSync(program, outputText);

  const { stdout, stderr } = await promisify(execFile)(process.execPath, [program], {
    cwd: place,
    timeout: 60_000,
  });
  const lines = stdout.trim().split('\n');
  t.true(lines.includes('certificate 1 is stored'));
  // On a slow disk the next certificate is stored only while the client is closed.
  t.deepEqual(
    lines.filter((line) => !line.startsWith('certificate')),
    ['timeNotAvailable', 'granted'],
  );
  t.regex(stderr, /NOT_CONFIRMED: /);
  t.true([...new CertificateStore(join(place, 'taa-store')).list()].length >= 1);
});

test('the programs of the guides compile as they stand, and the clock tells TAI', async (t) => {
  const place = join(root, 'dist', `guide-${process.pid}`);
  mkdirSync(place, { recursive: true });
  t.teardown(() => rmSync(place, { recursive: true, force: true }));
  const [english, japanese] = ['guides/tsa/sdk.md', 'ja/tsa/sdk.md'].map(
    (name) => /```ts\n([^`]*TsaClock[^`]*)```/.exec(guide(name))?.[1] ?? '',
  );
  t.is(japanese, english);
  const program = join(place, 'clock.mts');
  writeFileSync(program, english ?? '');
  writeFileSync(join(place, 'example.mts'), example);
  const compiled = ts.createProgram([program, join(place, 'example.mts')], {
    strict: true,
    skipLibCheck: true,
    module: ts.ModuleKind.NodeNext,
    target: ts.ScriptTarget.ES2023,
    types: ['node'],
  });
  compiled.emit();
  t.deepEqual(
    ts.getPreEmitDiagnostics(compiled).map(({ messageText }) => messageText),
    [],
  );
  const { clock } = (await import(join(place, 'clock.mjs'))) as { clock: TsaClock };
  const before = Date.now();
  const now = clock.now() ?? 0n;
  const after = Date.now();
  const posixMs = Number(now / 1_000_000n) - 37_000;
  t.true(before - 1 <= posixMs && posixMs <= after + 1, `${posixMs} is not between ${before} and ${after}`);
  // A clock that stands still for a millisecond makes audits on a LAN inconclusive.
  const readings = Array.from({ length: 100 }, () => (clock.now() ?? 0n) % 1_000_000n);
  t.true(new Set(readings).size > 1);
});

test('the host clock of the guide passes its audits, and learns the leap seconds of the nodes', async (t) => {
  const { options } = await startCluster(t);
  const learnt = new Set<string>();
  const clock = new (class extends HostClock {
    override learnLeapSeconds(time: ServedTime): void {
      learnt.add(time.state);
      super.learnLeapSeconds(time);
    }
  })();
  const client = connect({ ...options, clock });
  t.teardown(() => client.close());
  await client.permitted();
  // The first audit can pass before the client has exchanged enough times to be synchronised.
  await t.notThrowsAsync(
    until('the clock has learnt from a synchronised time', () => learnt.has('synchronised')),
  );
});

/** Complete by its type: a new reason does not compile until the guides name it. */
const closing: Readonly<Record<ClosedCode, true>> = {
  NOT_CONFIRMED: true,
  NOT_YET_AUDITED: true,
  NO_LEASE: true,
  LEASE_EXPIRED: true,
  STOPPED: true,
  STOP_STORE_DAMAGED: true,
  AUDIT_FAILED: true,
  VERIFICATION_FAILED: true,
  CLOCK_JUMPED: true,
  CLOCK_DISAGREES: true,
  CLOCK_UNREADABLE: true,
  CERTIFICATE_NOT_STORED: true,
  STORE_IN_USE: true,
  CLIENT_CLOSED: true,
};
const refusals: readonly SdkErrorCode[] = [
  'OPTIONS_INVALID',
  'GENESIS_INVALID',
  'CREDENTIAL_INVALID',
  'STORE_UNUSABLE',
];

test('both guides name every reason for which the interlock closes, and every error of connect', (t) => {
  const codes = [...Object.keys(closing), ...refusals];
  for (const name of ['guides/tsa/sdk.md', 'ja/tsa/sdk.md']) {
    for (const code of codes) t.true(guide(name).includes(`\`${code}\``), `${name}: ${code}`);
  }
});
