/** Tests that the example clock in docs/guides/tsa/sdk.md works as described against real nodes, and that the guide names every reason and error code. */

import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import ts from 'typescript';
import { findPackageRoot } from '#platform/files/package-root.js';
import { HostClock, connect } from '#sdk/index.js';
import type { ClosedCode, SdkErrorCode, ServedTime, TsaClock } from '#sdk/index.js';
import { until } from '../../support/cluster/until.js';
import { startCluster } from '../../support/sdk/real-cluster.js';

const root = findPackageRoot();
/** In the checkout, the SDK has the name `taa/sdk`. test/slow/deploy/sdk-package.test.ts uses the package. */
const guide = (name: string): string =>
  readFileSync(join(root, 'docs', name), 'utf8').replaceAll("'taa-sdk'", "'taa/sdk'");

test('the clock of the guides compiles as it stands, and tells TAI', async (t) => {
  const place = join(root, 'dist', `guide-${process.pid}`);
  mkdirSync(place, { recursive: true });
  t.teardown(() => rmSync(place, { recursive: true, force: true }));
  const [english, japanese] = ['guides/tsa/sdk.md', 'ja/tsa/sdk.md'].map(
    (name) => /```ts\n([^`]*TsaClock[^`]*)```/.exec(guide(name))?.[1] ?? '',
  );
  t.is(japanese, english);
  const program = join(place, 'clock.mts');
  writeFileSync(program, english ?? '');
  const compiled = ts.createProgram([program], {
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
  CHRONY_SLEW: true,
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
