/** Tests the section `clock` of a node's configuration: the accepted settings, and the refused ones with their remedies. */
import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { findChronyFile } from '#platform/files/chrony/configuration.js';
import { standardAdvice, type ClockConfig } from '#node/runtime/config/clock.js';
import { encodePem } from '#platform/pki/pem.js';
import { ConfigError } from '#platform/program/config-section.js';
import { parseConfig } from '#node/runtime/config/index.js';
import { directoryFor } from '../../../../support/directory-for.js';
import { testCluster } from '../../../../support/platform/pki/material.js';

const ROOT = encodePem('CERTIFICATE', testCluster().rootDer);

function clockOf(folder: string, clock: string, lab = false): ClockConfig {
  const text = `
node: n1
dataDirectory: data
genesis: genesis
keys: { directory: keys, passphraseFile: secret, tlsCertificate: tls.pem }
lab: ${lab}
listen: { peers: "127.0.0.1:1", clients: "127.0.0.1:2", administration: "127.0.0.1:3" }
peers: []
clock:
${clock.replace(/^/gm, '  ')}
`;
  return parseConfig(join(folder, 'taad.yaml'), text).clock;
}

test('a single address is refused if the profile needs two, but a host name is accepted', (t) => {
  const folder = directoryFor(t);
  const withReference = (address: string) => () =>
    clockOf(folder, `profile: public-nict\nsources: [{ name: s, role: reference, ${address} }]`);
  const { message } = t.throws(withReference('address: 192.0.2.1:123'), { instanceOf: ConfigError });
  t.regex(
    message,
    /clock\.sources.* 1 address, and profile public-nict serves time only with 2.*"addresses".*profile: leased/,
  );
  t.throws(withReference('addresses: [192.0.2.1:123, 192.0.2.1:123]'), { instanceOf: ConfigError });
  t.notThrows(withReference('addresses: [192.0.2.1:123, "[2001:db8::1]:123"]'));
  t.notThrows(withReference('address: ntp.example:123'));
  const behindChronyd = (references: string) => () =>
    clockOf(folder, `profile: public-nict\nsources: [{ name: s, chronyd: { references: ${references} } }]`);
  t.notThrows(behindChronyd('[PPS0]'), 'a receiver is enough');
  t.throws(behindChronyd('[192.0.2.1, 192.0.2.2]'), { message: /1 address/ });
  for (const wrong of [
    '[]',
    '[192.0.2.1:123, 192.0.2.2:124]',
    '[192.0.2.1:123, ntp.example:123]',
    '[192.0.2.1]',
  ])
    t.throws(withReference(`addresses: ${wrong}`), {
      message: /addresses: must be IP addresses with the same port/,
    });
  t.throws(withReference('address: 192.0.2.1:123, addresses: [192.0.2.2:123]'), {
    message: /address: unknown key/,
  });
});

test('two references that together exceed NICT’s polling limit are refused, and one with both addresses is accepted', (t) => {
  const folder = directoryFor(t);
  const sources = (second: string): string => `sources:
  - { name: a, role: reference, address: 192.0.2.1:123 }
  - { name: b, ${second} }`;
  const other = 'role: reference, address: 192.0.2.2:123';
  t.throws(() => clockOf(folder, `profile: public-nict\n${sources(other)}`), {
    instanceOf: ConfigError,
    message: /clock\.sources: has 2 references that are asked by NTP.*one source of them.*"addresses"/,
  });
  t.notThrows(() => clockOf(folder, `profile: leased\n${sources(other)}`));
  t.notThrows(() => clockOf(folder, `profile: public-nict\n${sources('chronyd: { references: [PPS0] }')}`));
  const one = 'sources: [{ name: a, role: reference, addresses: [192.0.2.1:123, 192.0.2.2:123] }]';
  t.deepEqual(clockOf(folder, `profile: public-nict\n${one}`).sources, [
    { name: 'a', role: 'reference', host: ['192.0.2.1', '192.0.2.2'], port: 123 },
  ]);
});

test('the clock configuration accepts references with keys, NTS monitors, and the host’s chronyd', (t) => {
  const folder = directoryFor(t);
  writeFileSync(join(folder, 'nict.key'), `${'0f'.repeat(32)}\n`, { mode: 0o600 });
  writeFileSync(join(folder, 'ca.pem'), ROOT);
  const clock = clockOf(
    folder,
    `
profile: leased
sources:
  - { name: nict, address: "192.0.2.1:123", role: reference, refid: NICT, key: { id: 5, file: nict.key } }
  - { name: ptb, role: monitor, nts: { server: ptbtime1.ptb.de } }
  - { name: own, role: monitor, nts: { server: time.example, port: 4461, ca: ca.pem } }
  - { name: host, chronyd: { references: [PPS0, "192.0.2.1"] } }
hostClock: { configuration: chrony.conf }
`,
  );
  t.deepEqual(clock.sources, [
    {
      name: 'nict',
      host: '192.0.2.1',
      port: 123,
      role: 'reference',
      refid: 'NICT',
      key: { id: 5, secret: new Uint8Array(32).fill(15) },
    },
    { name: 'ptb', role: 'monitor', nts: { server: 'ptbtime1.ptb.de', port: 4460 } },
    { name: 'own', role: 'monitor', nts: { server: 'time.example', port: 4461, ca: ROOT } },
    { name: 'host', chronyd: { address: '127.0.0.1', port: 323, references: ['PPS0', '192.0.2.1'] } },
  ]);
  t.deepEqual(clock.hostClock, {
    chronyd: { host: '127.0.0.1', port: 323 },
    configuration: join(folder, 'chrony.conf'),
  });
});

test('the host’s clock is monitored, except in a laboratory', (t) => {
  const source = 'sources: [{ name: n, address: "192.0.2.1:123", role: reference }]';
  t.is(clockOf('/etc/taa', `profile: lab\n${source}`, true).hostClock, null);
  t.deepEqual(clockOf('/etc/taa', `profile: leased\n${source}`).hostClock, {
    chronyd: { host: '127.0.0.1', port: 323 },
    configuration: findChronyFile() ?? '/etc/chrony/chrony.conf',
  });
});

test('the configuration of chronyd is found where Debian keeps it, and where RHEL does', (t) => {
  for (const file of ['/etc/chrony/chrony.conf', '/etc/chrony.conf'])
    t.is(
      findChronyFile((tried) => tried === file),
      file,
    );
});

test('an invalid clock configuration is refused with its line and the remedy', (t) => {
  const folder = directoryFor(t);
  writeFileSync(join(folder, 'short.key'), '0f0f\n', { mode: 0o600 });
  writeFileSync(join(folder, 'open.key'), `${'0f'.repeat(16)}\n`);
  chmodSync(join(folder, 'open.key'), 0o644);
  const nict = 'name: nict, address: "192.0.2.1:123", role: reference';
  const cases: [string, RegExp][] = [
    [
      `{ name: a, role: reference, nts: { server: a.example } }`,
      /source a: NTS is for monitors only.*AES-CMAC key/,
    ],
    [`{ name: a, role: monitor, address: "a:1", nts: { server: a } }`, /address: unknown key/],
    [`{ name: a, role: monitor, nts: { server: a, port: 0 } }`, /nts\.port: 0 is not possible/],
    [
      `{ name: a, role: monitor, nts: { server: a, ca: none.pem } }`,
      /nts\.ca: cannot be read.*check the path/,
    ],
    [
      `{ name: a, role: monitor, nts: { server: 192.0.2 } }`,
      /nts\.server: "192\.0\.2" is not a complete IP address/,
    ],
    [`{ name: a, chronyd: { references: [1] } }`, /chronyd\.references: must be a list of strings/],
    [`{ name: a, chronyd: {} }`, /sources: no clock source has the role reference/],
    [`{ name: a, role: monitor, chronyd: {} }`, /role: unknown key/],
    [`{ ${nict}, refid: UTC(NICT) }`, /refid "UTC\(NICT\)" is not possible; use 1 to 4 ASCII letters/],
    [`{ name: a, role: reference, address: "192.0.2.1:0" }`, /source a: port 0 is not possible; use/],
    [`{ ${nict} }, { ${nict} }`, /two clock sources share the name nict; give each its own/],
    [
      `{ name: a, chronyd: { address: "localhost:323", references: [PPS0] } }`,
      /source a: chronyd\.address localhost is not an IPv4 address; .*127\.0\.0\.1/,
    ],
    [`{ ${nict}, key: { id: 0, file: short.key } }`, /key\.id: 0 is not possible/],
    [`{ ${nict}, key: { id: 1, file: short.key } }`, /key\.file: does not hold an AES-CMAC key/],
    [`{ ${nict}, key: { id: 1, file: open.key } }`, /key\.file: can be read by others; run chmod 600/],
    [`{ ${nict}, key: { id: 1, secret: "00" } }`, /secret: unknown key; the keys here are id, file/],
  ];
  for (const [source, reason] of cases) {
    const error = t.throws(() => clockOf(folder, `profile: leased\nsources: [${source}]`), {
      instanceOf: ConfigError,
    });
    t.regex(error.message, reason, source);
    t.regex(error.message, /taad\.yaml:\d+: clock\./);
  }
});

test('a frequency standard needs a key and a declared rate, and a node has only one', (t) => {
  const folder = directoryFor(t);
  writeFileSync(join(folder, 'rb.key'), '00'.repeat(16), { mode: 0o600 });
  const at = 'address: 192.0.2.50:123';
  const key = 'key: { id: 1, file: rb.key }';
  const withSources = (...sources: readonly string[]): ClockConfig => {
    const more = sources.map((source, i) => `, { name: s${i}, ${source} }`).join('');
    return clockOf(
      folder,
      `profile: leased\nsources: [{ name: nict, role: reference, address: 192.0.2.1:123 }${more}]`,
    );
  };
  const sound = `role: standard, ${at}, ${key}, ratePpb: 100`;
  t.like(withSources(sound).sources[1], { role: 'standard', ratePpb: 100 });
  const refused: readonly (readonly [RegExp, ...string[]])[] = [
    [/must be authenticated.*AES-CMAC/, `role: standard, ${at}, ratePpb: 100`],
    [/needs ratePpb/, `role: standard, ${at}, ${key}`],
    [/ratePpb.*from 1 to 10000/, sound.replace('100', '0')],
    [/s0 and s1 have the role standard/, sound, sound],
    [/is one device/, sound.replace(at, 'addresses: [192.0.2.50:123, 192.0.2.51:123]')],
    [
      /NTS is for monitors only.*authenticate a standard with an AES-CMAC key/,
      'role: standard, nts: { server: rb.example }',
    ],
    [/a monitor has no stratum/, `role: monitor, ${at}, stratum: 1`],
    [/refid "127.127.1" is not possible/, `${sound}, refid: 127.127.1`],
    [/a monitor has no ratePpb/, sound.replace('standard', 'monitor')],
  ];
  for (const [message, ...sources] of refused)
    t.throws(() => withSources(...sources), { instanceOf: ConfigError, message });
  t.throws(() => clockOf(folder, `profile: leased\nsources: [{ name: rb, ${sound} }]`), {
    message: /no clock source has the role reference/,
  });

  const declared = withSources(`${sound}, stratum: 0, refid: 127.127.1.0`);
  t.like(declared.sources[1], { stratum: 0, refid: '127.127.1.0' });
  t.notRegex(standardAdvice(declared, { confirmBy: 'peers' }).join(), /warning/);
  t.regex(
    standardAdvice(withSources(`${sound}, refid: RB`), { confirmBy: 'peers' }).join(),
    /warning: .*"stratum"/,
  );
  t.deepEqual(standardAdvice(withSources(), { confirmBy: 'reference' }), []);
  t.notRegex(standardAdvice(withSources(sound), { confirmBy: 'peers' }).join(), /confirmBy/);
  t.regex(
    standardAdvice(withSources(sound), { confirmBy: 'reference' }).join(),
    /no certificate is issued while/,
  );
});

test("the kernel's stamps and a faster poll are for a site's own reference that states its least error", (t) => {
  const folder = directoryFor(t);
  const read = (
    more: string,
    profile = 'leased',
    first = 'role: reference, address: 192.0.2.1:123',
  ): ClockConfig => clockOf(folder, `profile: ${profile}\nsources: [{ name: s, ${first}, ${more} }]`);
  t.like(read('leastErrorUs: 50, timeStamps: kernel, pollSeconds: 2').sources[0], {
    leastErrorUs: 50,
    timeStamps: 'kernel',
    pollSeconds: 2,
  });
  const nict = 'role: reference, address: NTP.nict.jp:123';
  t.notThrows(() => read('leastErrorUs: 50, timeStamps: kernel', 'public-nict', nict));
  const monitor = 'role: monitor, address: 192.0.2.1:123';
  for (const [wrong, message] of [
    [['timeStamps: kernel'], /timeStamps: kernel needs leastErrorUs/],
    [['pollSeconds: 2'], /pollSeconds needs leastErrorUs/],
    [['leastErrorUs: 0'], /leastErrorUs/],
    [['leastErrorUs: 50, timeStamps: hardware'], /timeStamps.*kernel/],
    [['leastErrorUs: 50, pollSeconds: 1'], /pollSeconds.* 2 .* 16/],
    [['leastErrorUs: 50, pollSeconds: 2', 'public-nict'], /pollSeconds.*NICT limits/],
    [['leastErrorUs: 50, pollSeconds: 2', 'leased', nict], /pollSeconds.*NICT limits/],
    [
      ['leastErrorUs: 50, timeStamps: kernel', 'leased', monitor],
      /for references only, and this is a monitor/,
    ],
  ] as const)
    t.throws(() => read(wrong[0], wrong[1], wrong[2]), { instanceOf: ConfigError, message }, wrong.join());
});

test('the roots of an NTS server may be indented, and a file without a root never means those of the system', (t) => {
  const folder = directoryFor(t);
  const sourceWith = (roots: string) => {
    writeFileSync(join(folder, 'ca.pem'), roots);
    const source = '{ name: a, role: monitor, nts: { server: time.example, ca: ca.pem } }';
    const reference = '{ name: b, role: reference, address: "192.0.2.1:123" }';
    return clockOf(folder, `profile: leased\nsources: [${source}, ${reference}]`).sources[0];
  };
  t.like(sourceWith(ROOT.replace(/^/gm, '  ')), { nts: { ca: ROOT } });
  t.throws(() => sourceWith(''), { instanceOf: ConfigError, message: /nts\.ca: .* is empty/ });
  t.throws(() => sourceWith(ROOT.replace(/^/gm, '# ')), {
    instanceOf: ConfigError,
    message: /commented out/,
  });
});
