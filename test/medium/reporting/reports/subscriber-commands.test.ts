/** Tests that the commands which a monthly report prints work as printed, with only the rights of a subscriber. */

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { DeviceBackground } from '#reporting/reports/core/background.js';
import type { DerivedReport } from '#reporting/reports/derive.js';
import test, { type ExecutionContext } from 'ava';
import { bytesOf, hexOf } from '#base/bytes.js';
import type { TaiNs } from '#base/time/types.js';
import { encodePem } from '#platform/pki/pem.js';
import { nodeOf } from '../../../support/console/world.js';
import { directoryFor } from '../../../support/directory-for.js';
import { cluster as pki } from '../../../support/rpc/fake-node.js';
import { MONTH, TwoSubscribers } from '../../../support/rpc/two-subscribers.js';
import { taactl } from '../../../support/taactl/run.js';
import { DAY } from '../../../support/evidence/audited-device.js';
import { exampleReport } from '../../../support/reporting/reports/example.js';
import { Calendar } from '../../../support/reporting/reports/calendar.js';
import { at } from '../../../support/reporting/reports/month-log.js';
import { keyOf } from '../../../support/state-machine/cluster.js';

const example = exampleReport();

/** A node that has the example on record, and taactl as a person of its subscriber has set it up. */
async function subscriberWithReport(t: ExecutionContext, other?: DerivedReport) {
  const derived = other ?? (await example).derived;
  const world = new TwoSubscribers();
  world.wait(32n * DAY);
  world.report('s-1', derived.file);
  const { node, servers } = await nodeOf(t, world);
  const status = node.backend.admin.status();
  node.backend.admin.status = () => ({ ...status, laboratory: true, reportIssuer: 'Midori Time Audit' });
  node.backend.admin.subscribers = () => [];
  const directory = directoryFor(t, 'taa-own-report-');
  const file = (name: string, contents?: string | Uint8Array): string => {
    if (contents !== undefined) writeFileSync(join(directory, name), contents, { mode: 0o600 });
    return join(directory, name);
  };
  const settings = [
    ...['--endpoints', `n1=127.0.0.1:${servers.ports.clients}`],
    ...['--ca', file('ca.crt', encodePem('CERTIFICATE', pki.rootDer))],
    ...['--cert', file('own.crt', encodePem('CERTIFICATE', world.person.chain[0] as Uint8Array))],
    ...['--key', file('own.key', world.person.key)],
    ...['--genesis', file('genesis', world.genesisFile)],
  ];
  const run = (...args: string[]) => taactl([...args, ...settings]);
  const got = await run('report', 'get', 's-1', MONTH, '--format', 'html', '--out', file('report.html'));
  t.is(got.code, 0, got.err);
  return { derived, world, node, run, file, page: readFileSync(file('report.html'), 'utf8') };
}

test('the command under "To verify it" works for a subscriber, and tells of a correction', async (t) => {
  const { derived, world, run, file, page } = await subscriberWithReport(t);
  const printed = /taactl (report verify [^\n<]+)/.exec(page)?.[1]?.split(' ') ?? [];
  const verified = await run(...printed);
  t.is(verified.code, 0, verified.err);
  t.true(verified.out.includes(hexOf(derived.hash)));
  t.notRegex(verified.out, /no longer valid/);

  t.is((await run(...printed, '--file', file('same.cbor', derived.file))).code, 0);
  const altered = Buffer.from(
    Buffer.from(derived.file).toString('latin1').replace('tokyo', 'kyoto'),
    'latin1',
  );
  const refused = await run(...printed, '--file', file('altered.cbor', altered));
  t.is(refused.code, 4);
  t.regex(refused.err, /is not the report on record/);

  world.report('s-1', bytesOf('a correction'), 2);
  t.regex((await run(...printed)).out, /no longer valid: report number 2 corrects it/);
});

test('a subscriber gets the availability and the retirements, although only the node can read the log', async (t) => {
  const { derived, node, run, file } = await subscriberWithReport(t);
  const { devices, period } = derived.report.content;
  const retirements = [{ device: devices[1]?.device ?? '', from: period.from, to: null }];
  const pageWith = async (rules: number): Promise<string> => {
    node.backend.subscriberIndex.reportBackground = () => Promise.resolve({ rules, retirements });
    await run(
      'report',
      'get',
      's-1',
      MONTH,
      '--format',
      'html',
      '--language',
      'en',
      '--out',
      file(`${rules}.html`),
    );
    return readFileSync(file(`${rules}.html`), 'utf8');
  };
  t.regex(await pageWith(4), /\(retired\)<\/td><td class="right">retired</);
});

test('a subscriber learns from the node that a TSA was never started', async (t) => {
  const { derived, node, run, file } = await subscriberWithReport(t);
  const device = derived.report.content.devices[1]?.device ?? '';
  const pageWith = async (devices: readonly DeviceBackground[]): Promise<string> => {
    node.backend.subscriberIndex.reportBackground = () =>
      Promise.resolve({ rules: 4, retirements: [], devices });
    const out = file(`${devices.length}-${devices[0]?.firstAudit}.html`);
    await run('report', 'get', 's-1', MONTH, '--format', 'html', '--language', 'en', '--out', out);
    return readFileSync(out, 'utf8');
  };
  const notStarted = /The first audit of .* had not taken place/;
  t.regex(await pageWith([{ device, firstAudit: null, keyless: [] }]), notStarted);
  t.notRegex(
    await pageWith([{ device, firstAudit: derived.report.content.period.from, keyless: [] }]),
    notStarted,
  );
});

test('a subscriber learns from the node that a TSA passed an audit after the suspension of a key', async (t) => {
  const log = new Calendar('2026-10-30');
  const device = log.register('old', log.until('2026-10-30T01:00:00Z'));
  const reason = 'as agreed';
  log.order('2026-10-30T01:01:00Z', { command: 'addCredential', device, spki: keyOf('new') });
  log.order('2026-10-30T01:02:00Z', { command: 'suspendCredential', device, spki: keyOf('old'), reason });
  log.offUntil('2026-12-02');
  const { node, run, file } = await subscriberWithReport(t, await log.report(MONTH));
  const pageWith = async (passesAfterSuspensions: readonly TaiNs[]): Promise<string> => {
    const devices = [{ device, firstAudit: at('2026-10-31'), keyless: [], passesAfterSuspensions }];
    node.backend.subscriberIndex.reportBackground = () =>
      Promise.resolve({ rules: 4, retirements: [], devices });
    const out = file(`${passesAfterSuspensions.length}.html`);
    await run('report', 'get', 's-1', MONTH, '--format', 'html', '--language', 'en', '--out', out);
    return readFileSync(out, 'utf8');
  };
  t.notRegex(await pageWith([at('2026-10-31')]), /restore the last key/);
  t.regex(await pageWith([]), /restore the last key/);
});

test('a subscriber learns from the node which stops were drills', async (t) => {
  const { derived, node, run, file } = await subscriberWithReport(t);
  const stops = derived.report.content.concerns.filter(({ kind }) => kind === 'stop');
  const pageWith = async (drillRecords: readonly number[]): Promise<string> => {
    node.backend.subscriberIndex.reportBackground = () =>
      Promise.resolve({ rules: 4, retirements: [], drillRecords });
    const out = file(`${drillRecords.length}.html`);
    await run('report', 'get', 's-1', MONTH, '--format', 'html', '--language', 'en', '--out', out);
    return readFileSync(out, 'utf8');
  };
  t.regex(await pageWith(stops.map(({ leaf }) => leaf)), /The TAA held a stop drill/);
  t.notRegex(await pageWith([]), /The TAA held a stop drill/);
});

test('a downloaded report names the issuer under which the node mails it, and warns of what its PDF cannot print', async (t) => {
  const { page, run, file } = await subscriberWithReport(t);
  t.true(page.includes('Midori Time Audit'));
  const got = await run(
    'report',
    'get',
    's-1',
    MONTH,
    '--issuer',
    '𠮷田時刻監査',
    '--out',
    file('report.pdf'),
  );
  t.is(got.code, 0, got.err);
  t.regex(got.err, /lacks 𠮷 \(U\+20BB7\)/);
});
