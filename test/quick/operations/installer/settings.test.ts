import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { parse } from 'yaml';
import { Section } from '#platform/program/config-section.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { parseConfig } from '#node/runtime/config/index.js';
import { firstNodeConfiguration } from '#operations/operator/enrolment/node-configuration.js';
import { namedFiles } from '#operations/installer/configuration.js';
import { readOffsiteAccess } from '#operations/installer/offsite-setup.js';
import { inheritSettings, readSettings, type Settings } from '#operations/installer/settings.js';
import { block } from '../../../sites/support/guides.js';
import { directoryFor } from '../../../support/directory-for.js';
import { put, textAt } from '../../../support/operations/installer/machine.js';

const first = (name: string, host: string): string =>
  firstNodeConfiguration(
    { role: 'node', name, site: name, kind: 'full', address: `${host}:7401`, administration: `${host}:7403` },
    { join: false, peers: [], passphraseFile: 'keys.pass' },
  );

function settingsOf(t: ExecutionContext, text: string | Buffer): Settings {
  const directory = directoryFor(t, 'taa-settings-');
  put(join(directory, 'smtp.account'), 'name\npassword\n');
  return readSettings(put(join(directory, 'site.yaml'), text), first('tokyo', '192.0.2.1'));
}

const example = block('operator.md', 'monitors:', 'yaml');
const OWN = '{ name: own, role: monitor, address: 192.0.2.9:123 }';
const leased = (...more: readonly string[]): string =>
  `clock: { profile: leased, sources: [{ name: line, role: reference, address: 192.0.2.123:123 }, ${more.join()}] }\n`;

test('the settings of the guide enable three monitors beside the reference, and bring the mail account along', (t) => {
  const { configuration, files } = settingsOf(t, example);
  const { clock, listen } = parseConfig('taad.yaml', configuration);
  t.deepEqual(
    clock.sources.map(({ name }) => name),
    ['UTC(NICT)', 'ptb', 'netnod', 'cloudflare'],
  );
  t.deepEqual([listen.peers.host, listen.metrics?.host], ['192.0.2.1', '0.0.0.0']);
  t.deepEqual([...files.keys()], ['smtp.account']);
});

test('settings from an editor on Windows give the same configuration', (t) => {
  for (const encoding of ['utf8', 'utf16le'] as const)
    t.deepEqual(
      settingsOf(t, Buffer.from(`\ufeff${example.replaceAll('\n', '\r\n')}`, encoding)),
      settingsOf(t, example),
    );
});

test('a site with a leased line asks no public server', (t) => {
  const { configuration, chrony } = settingsOf(
    t,
    `monitors: none\nchronySources: [server 192.0.2.123]\n${leased()}`,
  );
  t.notRegex(configuration + chrony, /nict\.jp|\bnts:/);
  t.regex(chrony, /^server 192\.0\.2\.123$[^]*^maxslewrate 7$/m);
});

test('the settings tell whether alarms will be mailed to anybody', (t) => {
  const smtp = 'smtp: { server: mail.example.jp:587, sender: taa@example.jp }';
  const mailsAlarms = (notices: string): boolean => settingsOf(t, `monitors: none\n${notices}`).mailsAlarms;
  t.true(mailsAlarms(`notices: { ${smtp}, staff: [{ email: on-call@example.jp }] }`));
  t.false(mailsAlarms(`notices: { ${smtp} }`));
  t.false(mailsAlarms(''));
});

test('monitors of the operator count as a decision, also among the sources', (t) => {
  for (const text of [`monitors: [${OWN}]`, leased(OWN)]) t.deepEqual(settingsOf(t, text).monitors, ['own']);
});

test('wrong settings are refused with their line', (t) => {
  const mistakes = [
    ['timing: wan', /monitors: needs your decision/],
    ['monitors: []', /monitors: needs your decision/],
    ['monitors:', /monitors: needs your decision/],
    ['monitor: none', /site\.yaml:1: monitor: unknown key; .*monitors/],
    [`monitors: [${OWN.replace('monitor', 'reference')}]`, /monitors\.0\.role/],
    [`\nmonitors: [${OWN.replace(':123', '')}]`, /site\.yaml:2: .*address/],
    ['monitors: none\n\nlisten: { metric: 0.0.0.0:7404 }', /site\.yaml:3: listen\.metric: unknown key/],
    [
      'monitors: none\nchronySources: [192.0.2.123]',
      /site\.yaml:2: chronySources: .*\[server 192\.0\.2\.123\]/,
    ],
    ['monitors: none\nchronySources: [ntp.example.jp iburst]', /is not a line of chrony\.conf/],
    [`monitors: [${OWN.replace('own', '010')}]`, /name: "010"$/],
    ['monitors: none\nnode: osaka', /site\.yaml:2: node: is set by/],
    [example.replace('smtp.account', 'absent'), /absent does not exist/],
  ] as const;
  for (const [text, message] of mistakes) t.throws(() => settingsOf(t, text), { message });
});

test('a new node inherits the settings and files of the former one, at its own address', (t) => {
  const configuration = settingsOf(
    t,
    example.replace('0.0.0.0:7405', '192.0.2.1:7405').replace('smtp.account', '/srv/mail'),
  ).configuration;
  const files = new Map([['notices.smtp.accountFile', Buffer.from('secret')]]);
  const inherited = inheritSettings(
    { configuration, files, ntpKeys: null, chrony: 'server own', offsite: [] },
    first('tokyo-2', '192.0.2.50'),
  );
  const { node, listen, notices } = parseConfig('taad.yaml', inherited.configuration);
  t.deepEqual(
    [node, listen.peers.host, listen.ntp?.host, listen.metrics?.host],
    ['tokyo-2', '192.0.2.50', '192.0.2.50', '0.0.0.0'],
  );
  t.is(String(inherited.files.get(notices.smtp?.accountFile ?? '')), 'secret');
  t.like(inherited, { chrony: 'server own', monitors: ['ptb', 'netnod', 'cloudflare'] });
});

test('the named files are those that a node reads, apart from its keys, its genesis and its data', (t) => {
  const directory = directoryFor(t, 'taa-settings-');
  put(join(directory, 'nict.key'), 'a'.repeat(32));
  const text = textAt(findPackageRoot(), 'deploy/taad.yaml')
    .replace('#leapSeconds', 'leapSeconds')
    .replace(/^#tsaAccess:[^]*/m, (lines) => lines.replaceAll(/^#(?! \w)/gm, ''));
  const original = Object.getOwnPropertyDescriptors(Section.prototype).path;
  const asked = new Set<string>();
  Section.prototype.path = function (key) {
    asked.add(this.text(key));
    return original.value?.call(this, key) ?? '';
  };
  try {
    parseConfig(join(directory, 'taad.yaml'), text);
  } finally {
    Object.defineProperty(Section.prototype, 'path', original);
  }
  t.true(asked.has('tsa.headers'));
  t.deepEqual(
    [...namedFiles(parse(text)).values(), '/var/lib/taad', 'genesis', 'keys', 'keys.pass', 'tls.crt'].sort(),
    [...asked].sort(),
  );
});

test("restic's variables may be written as for a shell, but nothing is taken for a password that a shell would expand", (t) => {
  const read = (text: string): string =>
    readOffsiteAccess(put(join(directoryFor(t, 'taa-settings-'), 'offsite.env'), text));
  t.is(read('\ufeffexport RESTIC_REPOSITORY=/mnt/a\r\n# note'), 'RESTIC_REPOSITORY=/mnt/a\n# note\n');
  t.throws(() => read('RESTIC_REPOSITORY=/mnt/a\nRESTIC_PASSWORD=$(pwgen)'), { message: /offsite\.env:2: / });
  t.throws(() => read('RESTIC_PASSWORD=x'), { message: /names no repository/ });
});
