/**
 * Tests whole screens of taactl, from a real cluster and a pseudo-terminal of 80 columns. test/fixtures/screens keeps the screens for
 * people to review. With TAA_WRITE_SCREENS=1 this test writes them anew.
 */

import { copyFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { NS_PER_MS } from '#base/time/types.js';
import { LAB_POLICY, Laboratory } from '#lab/laboratory.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { widthOf } from '../../../cmd/shared/output/table.js';
import { TIMEOUT_MS, until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { inTerminal, keptScreen } from '../../support/terminal.js';

const COLUMNS = 80;

function screenOf({ cluster: { files, ports } }: Laboratory, command: string): Promise<string> {
  const { certificate, key, authority } = files.administrator.files;
  const env = {
    PATH: process.env['PATH'],
    HOME: files.plan.directory,
    NODE: process.execPath,
    PROGRAM: join(findPackageRoot(), 'dist/cmd/taactl.js'),
    TAACTL_ENDPOINTS: [...ports].map(([node, port]) => `${node}=127.0.0.1:${port.administration}`).join(),
    TAACTL_CA: authority,
    TAACTL_CERT: certificate,
    TAACTL_KEY: key,
    TAACTL_GENESIS: files.genesisFile,
  };
  const line = `"$NODE" "$PROGRAM" ${command}; echo "[exit code $?]"`;
  return inTerminal(line, { env, cwd: files.plan.directory, columns: COLUMNS });
}

test('every screen says its answer, and fits a terminal of 80 columns', async (t) => {
  const directory = directoryFor(t, 'screens-');
  const lab = await Laboratory.prepare(directory, () => undefined, LAB_POLICY);
  t.teardown(() => lab.close());
  const { cluster } = lab;

  /** Times, ids and the leader differ from run to run, so both the present screen and the kept one are held against a pattern. */
  async function shows(name: string, command: string, expected: RegExp): Promise<void> {
    let screen = '';
    await until(name, async () => {
      screen = await screenOf(lab, command);
      if (!expected.test(screen)) throw new Error(`\n${screen}`);
      return true;
    });
    t.regex(
      keptScreen(name, `taactl ${command}`, screen),
      expected,
      `the kept screen ${name} is out of date`,
    );
    // A terminal would break such a line inside a word.
    t.deepEqual(
      screen.split('\n').filter((line) => widthOf(line) > COLUMNS),
      [],
      name,
    );
  }

  await lab.startNodes();
  await lab.gate.start(await cluster.register('tsa-honest'), (client) => lab.honest.run(client));
  const sample = (await lab.stampSample(AbortSignal.timeout(TIMEOUT_MS))) ?? '';
  mkdirSync(join(directory, 'invoices'));
  copyFileSync(sample, join(directory, 'invoices/april.pdf'));
  writeFileSync(
    join(directory, 'invoices/may.pdf'),
    readFileSync(sample, 'latin1').replace(/%PDF-1\.\d/, '%PDF-1.0'),
    'latin1',
  );

  const well = /^The service runs, and survives the loss of any one site\.\n.*1 of 1 may issue.*code 0/s;
  await shows('healthy-status', 'status', well);
  await shows('healthy-doctor', 'doctor', well);
  await shows(
    'healthy-node-list',
    'node list',
    /^It is safe to restart any one site\.\n\nNODE .*LEADS +ACTIVE.*one site may fail +yes/s,
  );
  await shows(
    'healthy-clock-status',
    'clock status',
    /^The clocks of tokyo, osaka, fukuoka are synchronised, within ±[\d.]+ ms\.\n\nNODE +STATE .*BOUND .*PEERS/,
  );
  await shows('healthy-client-show', 'client show tsa-honest', /^tsa-honest: May issue\.\n\ndevice /);
  await shows(
    'healthy-expiry',
    'expiry',
    /^Nothing with a known end is due for renewal; the next end is on .*\n\nKIND /,
  );
  await shows(
    'laboratory-compliance-status',
    'compliance status O8.2',
    /^O8\.2: Not every criterion is green: 1 red and 0 amber, of 1\.\n\nO8\.2 .*code 1/s,
  );
  await shows(
    'help-client-stop',
    'client stop --help',
    /\n\nRun "taactl --help" for the shared flags.*\n\[exit/,
  );
  await shows('healthy-approval-list', 'approval list', /^ORDER .*\n\(none\)\n/);
  await shows(
    'check-one-file',
    'check invoices/april.pdf',
    /^Provisional: invoices\/april.pdf\n\nDocument +Unchanged since/,
  );
  await shows('check-in-japanese', 'check invoices/april.pdf --language ja', /^暫定：invoices/);
  await shows('check-altered-file', 'check invoices/may.pdf', /^Altered: invoices\/may.pdf\n.*code 4/s);
  await shows(
    'check-folder',
    'check invoices',
    /^invoices\/april.pdf +Unchanged since .* Provisional\n {2}TSA: /m,
  );

  const wrong = cluster.connectTsa(await cluster.register('tsa-wrong'), {
    clock: cluster.hostClock(700n * NS_PER_MS),
  });
  wrong.on('error', () => undefined);
  t.teardown(() => wrong.close());
  const failing = /One TSA failed the audit: tsa-wrong\.\n.*taactl client history tsa-wrong\n/s;
  await shows(
    'failing-tsa/status',
    'status',
    /^The service runs, but not every TSA is in order\..*1 of 2 may issue/s,
  );
  await shows('failing-tsa/client-list', 'client list', failing);
  await shows(
    'failing-tsa/client-show',
    'client show tsa-wrong',
    new RegExp(`^tsa-wrong: Failed[.;].*\n\n.*${failing.source}`, 's'),
  );
  await shows(
    'failing-tsa/client-history',
    'client history tsa-wrong',
    /^FROM .*RESULT\n.* \d+ +\+\d+\.\d+ +failed\n/m,
  );
  await shows('failing-tsa/audit-tail', 'audit tail', /found the clock of tsa-wrong \+\d+\sms/);

  await cluster.process('tokyo').kill();
  await shows(
    'two-faults-status',
    'status',
    /\n\ntokyo is down: .*\n {2}.*\nOne TSA failed .*\n( {2}.*\n)+\[exit code 6/,
  );
  await shows(
    'site-down/doctor',
    'doctor',
    /^The service runs, but cannot lose another site\..*tokyo is down.*code 1/s,
  );
  await shows(
    'site-down/doctor-in-japanese',
    'doctor --language ja',
    /^サービスは稼働中ですが、あと 1 拠点を失うと停止します。.*tokyo が停止しています.*不合格です：tsa-wrong.*code 1/s,
  );
  await shows(
    'site-down/node-list',
    'node list',
    /^It is not safe to restart .*; not active: tokyo\..*one site may fail +no/s,
  );
  await shows(
    'site-down/clock-status',
    'clock status',
    /^No answer: tokyo; synchronised: osaka, fukuoka\.\n.*code 6/s,
  );
  await shows(
    'site-down/clock-history',
    'clock history --node osaka',
    // The comparisons lie before or after the anomaly, depending on how long the earlier screens took.
    /^(?=.*peerSilent \(tokyo\)).*\d+ comparisons until.*-o wide: every comparison/s,
  );
  await shows(
    'site-down/audit-tail',
    'audit tail --type clockAnomaly -n 4',
    /gets no answer from the clock of tokyo\./,
  );

  await shows(
    'stopped-tsa/client-stop',
    'client stop tsa-honest --reason "under repair"',
    /^tsa-honest is ordered to stop, and must not issue until it is released\.\n\ncommand .*code 0/s,
  );
  await shows('stopped-tsa/client-show', 'client show tsa-honest', /^tsa-honest: Stopped\.\n\ndevice /);
  await shows('stopped-tsa/client-list', 'client list', /taactl client release tsa-honest --reason TEXT\n/);
  await shows('stopped-tsa/incidents', 'register list --kind incident', /SINCE.*\(tsa-honest\)/s);
  await shows(
    'stopped-tsa/client-release',
    'client release tsa-honest --reason repaired',
    /^tsa-honest is released, and must pass an audit before it issues again\.\n\ncommand .*code 0/s,
  );

  await cluster.process('osaka').kill();
  await shows(
    'no-quorum-status',
    'status',
    /^From here, the service seems down.*tokyo is down.*osaka is down.*code 3/ms,
  );
  await shows('no-quorum-doctor', 'doctor', /^From here, the service seems down.*The majority is lost/ms);
});
