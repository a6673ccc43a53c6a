/** Tests taactl, the console and the SDK on a person's computer against a cluster. The nodes run on this machine, which must be Linux. */

import { createPrivateKey } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { TOKEN_HEADER } from '#console/view/api.js';
import { protectKey } from '#platform/pki/key-protection.js';
import { durNs, MINUTE } from '#base/time/types.js';
import { connection } from '../support/cluster/command-line.js';
import { cluster } from '../support/cluster/shared-cluster.js';
import { until } from '../support/cluster/until.js';
import { asPowerShellWrites, Desktop, programAt, TAACTL } from './support/desktop.js';

const PASSPHRASE = '正しい 馬 の 電池 と ホチキス の 針';

/** A computer with the administrator's encrypted key. @returns also the flags that name the key and the cluster */
function administratorsDesktop(t: ExecutionContext): readonly [Desktop, string] {
  t.timeout(600_000);
  const desktop = new Desktop(t);
  const { administrator, genesis } = cluster.files;
  const { certificate, key, authority } = administrator.files;
  desktop.write('genesis', genesis);
  desktop.write('ca.crt', readFileSync(authority));
  desktop.write('own.crt', readFileSync(certificate));
  desktop.write('own.key', protectKey(createPrivateKey(readFileSync(key)), Buffer.from(PASSPHRASE)));
  desktop.write('own.pass', asPowerShellWrites(PASSPHRASE));
  const endpoints = connection(administrator, cluster.ports).slice(0, 2).join(' ');
  const identity = '--ca ca.crt --cert own.crt --key own.key --passphrase-file own.pass --genesis genesis';
  return [desktop, `${endpoints} ${identity}`];
}

test.serial(
  'an administrator signs an order, uploads files by a wildcard, and verifies and exports the log',
  async (t) => {
    const [desktop, flags] = administratorsDesktop(t);
    desktop.write('tsa.crt', readFileSync(cluster.files.enrol('client', 'tsa-1').files.certificate));
    await desktop.taactl(`client register --client-cert tsa.crt --subscriber s-0001 ${flags}`);
    const { clients } = (await cluster.operator.call('ListClients', {})).value;
    t.true(clients.some(({ subscriber }) => subscriber === 's-0001'));
    for (const name of ['契約-1.txt', '契約-2.txt']) desktop.write(name, name);
    t.regex(await desktop.taactl(`document add 契約-?.txt ${flags}`), /契約-1\.txt.*契約-2\.txt/s);
    await desktop.taactl(`audit verify ${flags}`);
    await desktop.taactl(`archive export 保管 ${flags}`);
    t.regex(readFileSync(join(desktop.folder, '保管/SHA256SUMS'), 'utf8'), / verifier\/\w+\/\w+\.py$/m);
  },
);

test.serial('the console serves each of its scripts, and answers with the cluster’s data', async (t) => {
  const [desktop, flags] = administratorsDesktop(t);
  const { child, output } = desktop.start(TAACTL, 'console', '--no-open', ...flags.split(' '));
  t.teardown(() => void child.kill());
  await until('the console', () => output().includes('#token=') || child.exitCode !== null);
  const [, origin = '', token = ''] = /(http:\S+)\/#token=(\S+)/.exec(output()) ?? [];
  t.not(origin, '', output());
  const views = join(import.meta.dirname, '../../src/console/view');
  for (const name of readdirSync(views, { recursive: true, encoding: 'utf8' }))
    if (name.endsWith('.js')) t.is((await fetch(`${origin}/view/${name}`)).status, 200, name);
  const headers = { origin, [TOKEN_HEADER]: token, 'content-type': 'application/json' };
  const clocks = await fetch(`${origin}/api/clocks`, { method: 'POST', headers, body: '{}' });
  t.regex(await clocks.text(), /"answer".*tokyo/);
});

test.serial('a TSA gets a certificate through the SDK, and a later one after a restart', async (t) => {
  t.timeout(600_000);
  const desktop = new Desktop(t);
  const { pem } = await cluster.register('tsa-2', { lease: durNs(MINUTE) });
  const options = { cluster: cluster.files.plan.clusterId, endpoints: cluster.clientEndpoints(), tls: pem };
  desktop.write('genesis', cluster.files.genesis);
  desktop.write('options.json', JSON.stringify({ ...options, store: '証明書' }));
  const certified = async (): Promise<number> => {
    const { code, output } = await desktop.run(programAt('test/desktop/support/tsa-main.js'), 'options.json');
    t.is(code, 0, output);
    return Number(/^certificate (\d+)/m.exec(output)?.[1]);
  };
  const first = await certified();
  t.true((await certified()) > first);
  const stored = readdirSync(join(desktop.folder, '証明書'), { recursive: true, encoding: 'utf8' });
  t.regex(stored.join(), /\.receipt/);
});
