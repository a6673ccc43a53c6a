/**
 * Tests that the Ansible role installs a cluster with PKCS#11 tokens, a witness member, an authenticated time source and a standby, behind
 * the firewall of the operator's guide.
 */

import test from 'ava';
import { until } from '../support/cluster/until.js';
import {
  CHRONY_SOURCE,
  TIME_SOURCE,
  changesOf,
  outputOf,
  playbook,
  readyz,
  startTimes,
  untilCertified,
  untilOutput,
} from './support/cluster.js';
import { guideText } from './support/guides.js';
import { addNode, editInventory, installCluster, joinTsa } from './support/installation.js';
import { REFERENCE_KEY } from './support/reference-key.js';
import { privateKeyFiles } from './support/secrets.js';
import {
  administrators,
  endTestbed,
  fukuoka,
  keeper,
  office,
  onRouter,
  osaka,
  setFaults,
  sites,
  startTestbed,
  tokyo,
  tsa,
} from './support/testbed.js';
import { newToken, requestOnToken } from './support/tokens.js';

test.before(startTestbed);
test.after.always(endTestbed);

/** The machine of the third administrator doubles as the fourth site. */
const nagoya = administrators.tanaka;

/** Rules that pass SSH from the office, and what the guide's table opens for each listener. */
function firewall(): readonly string[] {
  const ports: Record<string, number> = { peers: 7401, clients: 7402, administration: 7403, ntp: 7405 };
  const senders: Record<string, readonly { address: string }[]> = {
    'the other sites': [...sites, nagoya],
    'the TSAs': [tsa],
    'your own machines': [...Object.values(administrators), keeper],
  };
  const rows = guideText('operator.md').matchAll(/^\| `listen\.(\w+)`(?: \((.+?)\))?.*\| (.+) \|$/gm);
  const opened = [...rows].flatMap(([, listener = '', protocols = 'TCP', audience = '']) => {
    // No machine of the test is a Prometheus.
    if (listener === 'metrics') return [];
    const from = senders[audience]?.map(({ address }) => address).join(', ');
    return protocols
      .split(' and ')
      .map((protocol) => `ip saddr { ${from} } ${protocol.toLowerCase()} dport ${ports[listener]} accept`);
  });
  return ['ct state established accept', `ip saddr ${office.address} tcp dport 22 accept`, ...opened, 'drop'];
}

test.serial('tokens, a witness and a keyed time source work behind the firewall', async (t) => {
  await setFaults(...firewall());
  const minutes = await requestOnToken(tokyo);
  const uri = await newToken(osaka);
  await office.write('nict.key', `${REFERENCE_KEY.digits}\n`);
  const [source] = TIME_SOURCE.clock.sources;
  const sources = [{ ...source, key: { id: REFERENCE_KEY.id, file: 'nict.key' } }];
  await installCluster({
    osaka: {
      ansible_host: osaka.address,
      taad_request_flags: ['--issuing-key', uri('issuing'), '--log-key', uri('log')],
      taad_files: ['nict.key'],
      taad_settings: { clock: { profile: 'leased', sources }, listen: { ntp: `${osaka.address}:7405` } },
    },
    fukuoka: { ansible_host: fukuoka.address, taad_kind: 'witness' },
  });
  t.regex(await office.run('taactl node list'), /^fukuoka .*witness/m);
  t.regex(await osaka.run('sudo cat /etc/taad/taad.yaml'), /file: nict\.key/);
  const keyFiles = privateKeyFiles().filter((file) => file.includes('/etc/taad/'));
  t.deepEqual(keyFiles, [
    ...['issuing', 'log', 'tls'].map((key) => `fukuoka:/etc/taad/keys/${key}.key`),
    'osaka:/etc/taad/keys/tls.key',
    'tokyo:/etc/taad/keys/tls.key',
  ]);
  await joinTsa();
  await untilCertified();
  await untilOutput(
    'taactl doctor',
    /^links +ok[^]*^clocks +ok[^]*tokyo[\w, ]*: the log key is lost with its token/m,
  );
  t.is(changesOf(await playbook()), 0);

  await office.write('tokyo.minutes', minutes);
  await office.run('taactl ceremony sign tokyo.minutes yamada');
  await office.carry('.', 'tokyo.minutes', administrators.suzuki, '.');
  await administrators.suzuki.run('taactl ceremony sign tokyo.minutes suzuki');
  t.regex(await administrators.suzuki.runOrWait('taactl ceremony enter tokyo.minutes'), /^record +leaf/m);
});

test.serial('NTPsec takes its time from the nodes with the printed lines', async (t) => {
  const [keys = '', servers = ''] = (await office.run('taactl client ntp-keys tsa-1 --ntpsec')).split('\n\n');
  await onRouter(`/usr/sbin/nft 'table ip redirection { chain ntp { type nat hook prerouting priority -100;
    ip saddr ${tsa.address} udp dport 123 dnat to :7405; }; }'`);
  await tsa.write('ntp.keys', `${keys}\n`);
  // The machines share the clock of the host, so NTPsec only measures.
  await tsa.write('ntp.conf', `${servers}\ndisable ntp kernel\nrestrict 127.0.0.1\n`);
  await tsa.run(`
    sudo systemctl mask ntpsec && sudo apt-get install -y ntpsec
    sudo cp ntp.keys ntp.conf /etc/ntpsec/
    sudo systemd-run ntpd --nofork --configfile /etc/ntpsec/ntp.conf`);
  const isHeard = (address: string, peers: string): boolean =>
    new RegExp(`^.${address} +127\\.84\\.65\\.65 +2 `, 'm').test(peers);
  await until('NTPsec to hear both full members', async () => {
    const peers = await tsa.run('ntpq -pn 127.0.0.1');
    return [tokyo, osaka].every(({ address }) => isHeard(address, peers));
  });
  t.regex(await tsa.run('ntpq -c associations 127.0.0.1'), / yes +yes +ok /);
});

test.serial('new-cluster.sh reports no error to an ordinary user at a site', async (t) => {
  const script = 'bash /usr/lib/taad/deploy/new-cluster.sh >output 2>errors';
  t.is(await fukuoka.run(`mkdir trial && cd trial && ${script} && cat errors`), '');
  const output = await fukuoka.run('cat trial/output && rm -r trial');
  t.notRegex(output, /cannot|denied|EACCES/);
  t.regex(output, /keeps every private key/);
});

test.serial('a standby is added without a restart of the others', async (t) => {
  const before = await startTimes();
  await nagoya.write('.ssh/authorized_keys', await office.run('cat .ssh/id_ed25519.pub'));
  await editInventory({}, { nagoya: { ansible_host: nagoya.address, taad_kind: 'standby' } });
  await addNode('nagoya', 2);
  await untilOutput('taactl node list', /^nagoya .*standby/m);
  t.is(await readyz(nagoya), 'ok');
  t.deepEqual(await startTimes(), before);
  t.is(changesOf(await playbook()), 0);
});

test.serial('every node gets a new setting through a sudo that asks for a password', async (t) => {
  const all = [...sites, nagoya];
  const account = `sudo useradd --create-home --groups sudo deployer && echo deployer:trial | sudo chpasswd
    sudo cp -r .ssh ~deployer/ && sudo chown -R deployer ~deployer/.ssh`;
  await Promise.all(all.map((site) => site.run(account)));
  const before = await startTimes(all);
  await editInventory({
    ansible_user: 'deployer',
    taad_chrony_sources: [CHRONY_SOURCE.replace('maxpoll 2', 'maxpoll 1')],
  });
  t.regex((await playbook()).output, /Missing sudo password/);
  t.true(changesOf(await playbook('--ask-become-pass <<<trial')) > 0);
  for (const [at, time] of (await startTimes(all)).entries()) t.not(time, before[at]);
  await untilCertified();
  t.notRegex(await outputOf('taactl status'), /UNAVAILABLE/);
});
