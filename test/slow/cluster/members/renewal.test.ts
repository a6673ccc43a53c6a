/** Tests one renewal of all X.509 certificates in a production cluster of real processes. test/years repeats the renewal over eleven years. */

import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { until } from '../../../support/cluster/until.js';
import { Operator } from '../../../support/years/operator.js';
import { NODES, ProductionCluster } from '../../../support/years/production-cluster.js';

test('one renewal moves nodes, people and a TSA to the second root without a restart', async (t) => {
  t.timeout(15 * 60_000);
  const cluster = await ProductionCluster.start(t);
  await cluster.stamp('before.tsr');
  await cluster.succeed('taactl expiry upload people/suzuki.crt');
  t.regex(
    await cluster.succeed('taactl expiry export --all --out all.pem'),
    /9 in all\.pem\nnot on record +admin\/tanaka;/,
  );
  t.regex(await cluster.succeed('taactl expiry upload all.pem'), /^9 of 9 extend nothing/m);
  await cluster.succeed(
    'taactl ca renew all.pem --authority ca2 --authority-passphrase-file ca2.pass --out renewed',
  );
  t.regex(
    (await cluster.run('taactl expiry upload renewed --ca ca/ca.crt')).err,
    /your --ca file lacks the root/,
  );
  const uploaded = await cluster.run('taactl expiry upload renewed');
  t.is(uploaded.code, 7);
  t.notRegex(uploaded.out, /extend nothing/);
  await cluster.succeed('taactl expiry export --holder admin/yamada --out second-machine.crt');
  t.regex(new X509Certificate(readFileSync(cluster.path('second-machine.crt'))).issuer, /root 2/);
  await cluster.succeed('taactl person list --cert second-machine.crt');
  t.regex(
    (await cluster.run('taactl expiry export --holder yamada --out none.crt')).err,
    /no certificate of yamada is on record/,
  );
  // A repeated upload names the same waiting orders.
  await new Operator(cluster).type('taactl expiry upload renewed');
  t.notRegex(await cluster.succeed('taactl status'), /waiting orders/);
  await until(
    'every holder to present its renewal',
    async () => !(await cluster.succeed('taactl expiry')).includes('not fetched'),
  );
  for (const directory of ['agent/store', ...NODES.map((node) => `nodes/${node}/data`)])
    t.regex(new X509Certificate(readFileSync(cluster.path(`${directory}/tls-renewed.crt`))).issuer, /root 2/);
  await cluster.succeed('taactl key distrust-root ca/ca.crt --reason test --dry-run --ca ca2/ca.crt');
  await cluster.stamp('after.tsr');
  t.regex((await cluster.run('taactl compliance status -o json')).out, /age of the keys of TSAs/);
  await cluster.succeed('taactl audit verify');
});
