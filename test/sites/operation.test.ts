/** Installs a new cluster by the Ansible guide, and then tests broken links, a failed backup, and the move and replacement of a node. */

import test from 'ava';
import { parse } from 'yaml';
import { until } from '../support/cluster/until.js';
import {
  CHRONY_SOURCE,
  changesOf,
  leader,
  othersThan,
  outputOf,
  playbook,
  publishedHash,
  readyz,
  separateFollowers,
  startTimes,
  untilCertified,
  untilOutput,
  untilReady,
} from './support/cluster.js';
import { installPublisher, renewCertificates } from './support/publisher.js';
import { block, guideText } from './support/guides.js';
import {
  Typist,
  editInventory,
  installCluster,
  joinTsa,
  order,
  orderHash,
  orderNumber,
} from './support/installation.js';
import { HOME, type Machine } from './support/machine.js';
import {
  addSecondMember,
  copyKeys,
  loseAndRestore,
  releaseDevices,
  replaceLostIssuingKey,
} from './support/recovery.js';
import { copiesOf, privateKeyFiles } from './support/secrets.js';
import {
  administrators,
  authority,
  endTestbed,
  fukuoka,
  keeper,
  office,
  osaka,
  secondAuthority,
  setFaults,
  sites,
  startTestbed,
  tokyo,
} from './support/testbed.js';
import { moveToToken } from './support/tokens.js';

test.before(startTestbed);
test.after.always(endTestbed);

const metrics = (site: Machine): Promise<string> => site.run('curl -sS http://127.0.0.1:7404/metrics');
const promised = (words: string): number =>
  Number(new RegExp(`${words} takes\\s+\\*\\*(\\d+)`).exec(guideText('ansible.md'))?.[1]);

async function heal(): Promise<void> {
  await setFaults();
  await untilOutput('taactl doctor', /^cluster +ok[^]*^links +ok/m);
  await untilReady();
}

test.serial(
  'at most 17 commands make a cluster of three sites, three administrators and a spare',
  async (t) => {
    const { count, omitted } = await installCluster();
    t.deepEqual(omitted, []);
    t.is(count, promised('administrator'));
    t.true(count <= 17);
    t.deepEqual(await Promise.all(sites.map(readyz)), ['ok', 'ok', 'ok']);
    await untilOutput('taactl doctor', /BACKUP_KEYS_MISSING/);
  },
);

test.serial('a second run changes nothing', async (t) => {
  const before = await startTimes();
  t.is(changesOf(await playbook()), 0);
  t.is(changesOf(await playbook('--check')), 0);
  t.deepEqual(await startTimes(), before);
});

test.serial('a TSA joins as an ordinary user, and gets certificates', async (t) => {
  await joinTsa();
  await t.notThrowsAsync(untilCertified());
});

const nodeKeys = (site: Machine, folder = '/etc/taad/keys'): readonly string[] =>
  ['issuing', 'log', 'tls'].map((key) => `${site.name}:${folder}/${key}.key`);
const firstKeys = [
  `authority:${HOME}/ca/ca.key`,
  `authority2:${HOME}/ca2/ca.key`,
  `keeper:${HOME}/spare/spare.key`,
  ...Object.entries(administrators).map(
    ([person, { name }]) => `${name}:${HOME}/.config/taactl/${person}.key`,
  ),
  ...sites.flatMap((site) => nodeKeys(site)),
  `tsa:${HOME}/unit-1.key`,
  'tsa:/var/lib/taa-agent/tsa.key',
];

test.serial('keys and passphrases are only on the machines that made them', (t) => {
  t.deepEqual(privateKeyFiles(), firstKeys.toSorted());
  const passphrases = [
    [authority, `${HOME}/ca.pass`],
    [secondAuthority, `${HOME}/ca2.pass`],
    [keeper, `${HOME}/spare.pass`],
    [office, `${HOME}/.config/taactl/yamada.pass`],
    ...sites.map((site) => [site, '/etc/taad/keys.pass'] as const),
  ] as const;
  for (const [machine, file] of passphrases)
    t.deepEqual(copiesOf(machine, file), [`${machine.name}:${file}`]);
});

test.serial('the search finds a key in each format that the product reads, and no public file', async (t) => {
  const { suzuki } = administrators;
  await suzuki.run(`
    mkdir planted && cd planted
    for curve in P-256 P-384; do
      openssl genpkey -algorithm EC -pkeyopt ec_paramgen_curve:$curve -out $curve.pem
      openssl pkcs8 -topk8 -nocrypt -in $curve.pem -outform DER -out $curve.der
      openssl ec -in $curve.pem -outform DER -out $curve.sec1
    done
    openssl genpkey -algorithm ED25519 -outform DER -out ed25519.der
    openssl pkcs8 -topk8 -in P-256.pem -passout pass:planted -outform DER -out encrypted.der
    openssl req -x509 -key P-256.pem -subj /CN=planted -out ../public.crt
    openssl pkcs12 -export -legacy -inkey P-256.pem -in ../public.crt -passout pass:planted -out legacy.p12
    /usr/lib/taad/bin/node -p 'JSON.stringify(crypto.createPrivateKey(fs.readFileSync(0)).export({ format: "jwk" }))' <P-256.pem >jwk
    base64 ~/.config/taactl/suzuki.key >base64
    tar -cf archive.tar ed25519.der`);
  const planted = (await suzuki.run('ls planted')).trim().split('\n');
  const found = privateKeyFiles().filter((file) => !firstKeys.includes(file));
  await suzuki.run('rm -r planted');
  t.deepEqual(found, planted.map((file) => `suzuki:${HOME}/planted/${file}`).toSorted());
});

test.serial('another node leads when large packets do not reach the leader', async (t) => {
  const first = await leader();
  const probing = (value: number): Promise<unknown> =>
    Promise.all(sites.map((site) => site.run(`sudo sysctl net.ipv4.tcp_mtu_probing=${value}`)));
  t.is(await first.run('cat /proc/sys/net/ipv4/tcp_mtu_probing'), '1\n');
  await probing(0);
  const begun = performance.now();
  await setFaults(...['saddr', 'daddr'].map((end) => `ip ${end} ${first.address} meta length > 1400 drop`));
  await untilCertified();
  const seconds = (performance.now() - begun) / 1000;
  t.log(`two more certificates after ${seconds.toFixed(1)} s`);
  // The leader notices the fault only when it has an entry to send, and the TSA may try both followers first.
  t.true(seconds < 60);
  t.not(await leader(), first);
  await until('the former leader not to be ready', async () => (await readyz(first)) !== 'ok');
  await untilOutput(
    'taactl doctor -o wide',
    new RegExp(`^\\[links\\] .*link from ${first.name} .* not large ones`, 'm'),
  );
  await probing(1);
  await heal();
});

test.serial('a broken link between the followers is named, and no longer may any site fail', async (t) => {
  await untilOutput('taactl node list', /one site may fail +yes, any/);
  const between = await separateFollowers();
  const [one, other] = othersThan(between) as [Machine, Machine];
  await untilOutput(
    'taactl doctor -o wide',
    new RegExp(`link from ${one.name} to ${other.name} passes nothing`),
  );
  await untilOutput('taactl node list', /one site may fail +no/);
  // Each node judges the links at its own checks, so `taactl` may have heard of the fault from another node first.
  await until(`the metric of ${one.name}`, async () => /^taa_link_broken.* 1$/m.test(await metrics(one)));
  t.notRegex(await metrics(one), new RegExp(`^taa_link_broken.*"${between.name}"`, 'm'));
  await untilCertified();
});

test.serial('the playbook stops a critical site only if the outage is accepted', async (t) => {
  const critical = await separateFollowers();
  const before = await startTimes();
  const host = { ansible_host: critical.address, taad_chrony_sources: [`${CHRONY_SOURCE} prefer`] };
  await editInventory({}, { [critical.name]: host });
  const refused = await playbook(`--limit ${critical.name} -e taad_ready_seconds=2`);
  t.not(refused.code, 0);
  t.regex(refused.output, new RegExp(`the loss of ${critical.name} would stop the service`));
  t.deepEqual(await startTimes(), before);
  t.true(changesOf(await playbook(`--limit ${critical.name} -e taad_accept_outage=true`)) > 0);
  t.notDeepEqual(await startTimes(), before);
  await heal();
});

test.serial('a silent site delays no exit of taactl, and leaves few sockets', async (t) => {
  const silent = await leader();
  await setFaults(`ip saddr ${silent.address} drop`, `ip daddr ${silent.address} drop`);
  await untilCertified();
  // The kernel gives up a connection after two minutes. The limit is far from both that and a normal run.
  const { code, output } = await office.attempt('timeout 60 taactl status');
  t.not(code, 124);
  t.regex(output, new RegExp(`^${silent.name} .*DEADLINE_EXCEEDED`, 'm'));
  await untilOutput('taactl doctor', new RegExp(`${silent.name} is down or cut off`));
  for (const site of othersThan(silent)) {
    const sockets = await site.run(
      `ss --no-header --tcp --numeric state syn-sent dst ${silent.address} | wc -l`,
    );
    t.true(Number(sockets) < 10, `${site.name} has ${sockets} half-open sockets`);
  }
  await heal();
});

test.serial('a failed backup shows in status, doctor and metrics until one succeeds', async (t) => {
  await tokyo.run('sudo systemctl start taad-backup && sudo chown root /var/backups/taad');
  t.not((await tokyo.attempt('sudo systemctl start taad-backup')).code, 0);
  await untilOutput('taactl status', /tokyo: BACKUP_FAILED/);
  t.regex(await outputOf('taactl doctor'), /^\[backups\] tokyo: BACKUP_FAILED/m);
  t.regex(await metrics(tokyo), /^taa_storage_backup_failed.* 1$/m);
  await tokyo.run('sudo chown taad /var/backups/taad && sudo systemctl start taad-backup');
  await until('the alarm to end', async () => !(await outputOf('taactl doctor')).includes('BACKUP_FAILED'));
});

test.serial('an ordinary user copies the keys for the safe', async (t) => {
  for (const site of sites) await copyKeys(site);
  await untilOutput('taactl doctor', /^backups +ok/m);
  const copies = sites.flatMap((site) => nodeKeys(site, `/mnt/safe/${site.name}/keys/${site.name}`));
  t.deepEqual(privateKeyFiles(), [...firstKeys, ...copies].toSorted());
});

test.serial('a site gets a new address without a restart of the others', async (t) => {
  const before = await startTimes(othersThan(fukuoka));
  const address = `${fukuoka.network}.2`;
  await fukuoka.run(`sudo ip address add ${address}/24 dev eth0`);
  await editInventory({}, { fukuoka: { ansible_host: address } });
  t.true(changesOf(await playbook()) > 0);
  await heal();
  t.regex(await fukuoka.run('ss --listening --tcp --numeric'), new RegExp(`${address}:7401`));
  t.regex(await office.run('taactl status'), /^fukuoka .* ok$/m);
  t.deepEqual(await startTimes(othersThan(fukuoka)), before);
});

test.serial('at most 8 commands replace a site, and the new node reaches the moved one', async (t) => {
  const before = await startTimes(othersThan(osaka));
  const typist = new Typist('Replacing a site', () =>
    editInventory({}, parse(block('ansible.md', 'taad_replaces', 'yaml'))),
  );
  await typist.type(office, 'nano');
  await office.carry('.', 'requests-2 -C .config/taactl genesis', authority, '.');
  await typist.type(authority, 'ca enrol');
  await authority.carry('.', 'answers-2', office, '.');
  const number = orderNumber(await typist.type(office, 'node replace'));
  await typist.type(administrators.suzuki, 'approval', (shown) => ({
    NUMBER: number,
    HASH: orderHash(shown),
  }));
  const $HASH = await publishedHash();
  await typist.type(office, 'taad_answers', () => ({ $HASH }));
  t.deepEqual(typist.omitted, []);
  t.is(typist.count, promised('a site'));
  t.true(typist.count <= 8);
  await untilOutput('taactl node list', /^osaka-2 .*voter/m);
  await heal();
  await untilCertified();
  t.deepEqual(await startTimes(othersThan(osaka)), before);
  t.is(changesOf(await playbook()), 0);
  const elsewhere = privateKeyFiles().filter(
    (file) => !firstKeys.includes(file) && !file.includes('/mnt/safe/'),
  );
  t.deepEqual(elsewhere, nodeKeys(osaka, '/etc/taad.osaka/keys'));
});

test.serial('the keys of a running site move to a token as the guide says', async (t) => {
  const minutes = await moveToToken(tokyo);
  t.regex(minutes, /keys were imported/);
  t.notRegex(minutes, /earlier/);
  await untilReady();
  for (const key of ['issuing', 'log'])
    t.regex(await tokyo.run(`sudo head -n 1 /etc/taad/keys/${key}.key`), /^pkcs11:token=tokyo;/);
  // With osaka away, no checkpoint is published unless the token signs.
  await osaka.run('sudo systemctl stop taad');
  await untilCertified();
  await osaka.run('sudo systemctl start taad');
  await untilReady();
  const tokens = privateKeyFiles().filter((file) => file.endsWith('.object'));
  t.deepEqual([...new Set(tokens.map((file) => file.split(':')[0]))], ['tokyo']);
  t.is(changesOf(await playbook()), 0);
});

test.serial('a cluster that lost every site and a token goes on from the safes', async (t) => {
  for (const site of [tokyo, fukuoka]) await copyKeys(site);
  t.regex(await loseAndRestore(tokyo, fukuoka), /contained/);
  for (const unit of ['taad', 'taad-backup.timer'])
    t.is(await tokyo.run(`systemctl is-enabled ${unit}`), 'enabled\n');
  await addSecondMember(tokyo, osaka);
  await replaceLostIssuingKey(tokyo);
  t.regex(await office.run('taactl audit tail --type keyLost -o wide'), /keyLost/);
  await releaseDevices();
  await untilReady([tokyo, osaka]);
  await untilCertified();
  // The media for the safes have outlived the sites, and the office has copies of them.
  const isFromSafe = /^(office|tokyo|osaka|fukuoka):\/mnt\/safe\//;
  const made = firstKeys.filter((file) => !sites.some(({ name }) => file.startsWith(`${name}:`)));
  const present = [...nodeKeys(osaka), ...nodeKeys(tokyo)];
  t.deepEqual(
    privateKeyFiles().filter((file) => !isFromSafe.test(file)),
    [...made, ...present].toSorted(),
  );
});

test.serial(
  'the timer publishes evidence, and its certificate takes part in the yearly renewal',
  async (t) => {
    const server = administrators.tanaka;
    const publish = (): Promise<string> => server.run('sudo systemctl start taa-coverage');
    const expiry = async (): Promise<string> =>
      /auditor\/publisher +(\d{4}-\S+)/.exec(await outputOf('taactl expiry'))?.[1] ?? '';
    await order('taactl coverage enable tsa-1 --reason asked');
    await installPublisher(server);
    await publish();
    t.regex(await metrics(tokyo), /^taa_audit_public_devices 1$/m);
    await until('the certificate to be listed', async () => (await expiry()) !== '');
    const before = await expiry();
    await renewCertificates();
    await publish();
    await until('the renewed certificate to be in use', async () => (await expiry()) > before);
    t.is(
      await server.run('ls -A /var/lib/taa-coverage'),
      'check.html\nevidence.index\ngenesis\nmetrics.txt\ntsa-1.evidence\ntsa-1.html\n',
    );
  },
);
