/** Tests the agent's configuration file, the agent's supplied example and alert rules, and the mistakes that `taa-agent check` finds. */

import { once } from 'node:events';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { checkHostFiles } from '#agent/check.js';
import { configKeys, parseAgentConfig } from '#agent/config.js';
import { agentMetrics } from '#agent/outputs/metrics.js';
import { gateOutcomes } from '#agent/core/health.js';
import { findPackageRoot } from '#platform/files/package-root.js';
import { directoryWithoutSpaces } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';

const read = (path: string): string => readFileSync(join(findPackageRoot(), path), 'utf8');
const parse = (text: string) => parseAgentConfig('/etc/agent.yaml', text);

test('the shipped configuration enables nothing, and each commented line enables one feature', (t) => {
  const shipped = read('deploy/agent/agent.yaml');
  for (const text of [shipped, '', '---\r\n# nothing\r\n']) t.deepEqual(parse(text), parse('{}'));
  const all = parse(shipped.replaceAll(/^#(?!probe|plainClock)(?=\w)/gm, '').replaceAll('\n', '\r\n'));
  const { gate, signServer, commands, status, statusFile, ntp, keepReceiptsS } = all;
  t.false([gate, signServer, commands, status, statusFile, ntp, keepReceiptsS].includes(null));
  t.is(keepReceiptsS, 400 * 86_400);
});

test('a configuration that would defeat the agent is refused, with line and remedy', (t) => {
  const gate = (tsa: string, more = ''): string => `gate: { listen: 0.0.0.0:8318, tsa: '${tsa}', ${more} }`;
  const refused = {
    [`plainClock: true\n${gate('http://127.0.0.1:8080')}`]: /runs no TSA, but gate names one/,
    'gaet: {}': /:1: gaet: unknown key/,
    'chrony: { runs: false, configuration: chrony.conf }': /chrony\.runs: says that no chronyd runs, but/,
    'gate: { listen: 127.0.0.1:1, requireRegisteredUnits: true }': /requireRegisteredUnits: unknown key/,
    'probe: { evry: 5s }': /evry: unknown key/,
    'signServer: { certficate: c }': /certficate: unknown key/,
    'chrony: { port: 0 }': /port: unknown key/,
    'endpoints: [{ node: n1, adress: a }]': /adress: unknown key/,
    [gate('http://127.0.0.1:8080', 'probe: { evry: 5s }')]: /evry: unknown key/,
    [gate('http://127.0.0.1:8080', 'key: gate.key')]: /certificate: is missing/,
    [gate('http://127.0.0.1:8080', 'certificate: gate.crt')]: /key: is missing/,
    [gate('http://127.0.0.1:8080', 'publicPaths: [/pub/*]')]: /not the path of a URL/,
    [gate('http://127.0.0.1:8080', 'publicPaths: [chain.pem]')]: /not the path of a URL/,
    [`${gate('http://127.0.0.1:8080')}\nprobe: { every: 5s }`]: /move the settings to gate.probe/,
    [gate('ftp://127.0.0.1:8080')]: /not an HTTP URL/,
    [gate('http://u@127.0.0.1')]: /user name or password/,
    [gate('http://:secret@127.0.0.1')]: /user name or password/,
    "gate: { listen: 192.0.2.1:8318, tsa: 'http://192.0.2.1:8318' }": /the gate itself/,
    "onClose: ['']": /names no program/,
    'ntp: localhost:123': /not a loopback address/,
    'ntp: 0.0.0.0:123': /not a loopback address/,
    'clock: distributed': /only by NTP/,
    'onClose: systemctl stop tsa': /must be a list/,
    'onClose: [systemctl stop tsa]': /not run by a shell/,
    'onOpen: [systemctl, start, tsa]': /add onClose/,
    'keepReceipts: 7d': /is not possible/,
    'genesis: g': /certificate: is missing/,
    [gate('127.0.0.1:8080')]: /not an HTTP URL/,
    [gate('http://u:secret@127.0.0.1')]: /^(?!.*secret).*user name or password/,
    [gate('http://localhost:8318/')]: /the gate itself/,
    [`${gate('http://127.0.0.1:8080')}\nsignServer: { url: 'http://127.0.0.1:8080/p', worker: w }`]:
      /anybody could set/,
  };
  for (const [text, message] of Object.entries(refused)) t.throws(() => parse(text), { message }, text);
});

test('a configuration that only resembles a mistake is accepted', (t) => {
  for (const text of [
    "gate: { listen: 0.0.0.0:8318, tsa: 'http://192.0.2.1:8318' }",
    "gate: { listen: 192.0.2.1:8318, tsa: 'http://127.0.0.1:8318' }",
    "gate: { listen: 0.0.0.0:1, tsa: 'http://127.0.0.1:2/tsa' }\nsignServer: { url: 'http://[::1]', worker: w }",
    "onClose: ['/opt/my tsa/stop']",
  ])
    t.notThrows(() => parse(text), text);
});

for (const page of ['reference/agent.md', 'ja/tsa/agent-reference.md'])
  test(`${page} and the page of metrics have every key, metric, outcome and alert of the agent`, (t) => {
    const keys = Object.entries(configKeys).flatMap(([section, names]) =>
      names.map((name) => (section === '' ? name : `${section}.${name}`)),
    );
    const alerts = read('deploy/agent/taa-agent.rules.yml').match(/(?<=alert: )\w+/g) ?? [];
    const text = read(`docs/${page}`) + read('docs/reference/agent-metrics.md');
    const names = [...keys, ...Object.keys(agentMetrics), ...gateOutcomes, ...alerts];
    t.deepEqual(
      names.filter((name) => !new RegExp(`\`${name}[\`{]`).test(text)),
      [],
      `Add a metric or an outcome to its table in docs/reference/agent-metrics.md, and a key or an alert to its table in docs/${page}`,
    );
  });

test("the agent's alerts ask only for metrics that it has", (t) => {
  const named = read('deploy/agent/taa-agent.rules.yml').match(/taa_agent_\w+/g) ?? [];
  t.true(named.length > 5);
  t.deepEqual(
    named.filter((name) => !(name in agentMetrics)),
    [],
    'Correct these names in deploy/agent/taa-agent.rules.yml, or declare them in src/agent/outputs/metrics.ts',
  );
});

/** The codes of the problems on a host with this chrony.conf, in which DIR stands for its folder. */
async function problems(
  t: ExecutionContext,
  chronyConf: string,
  settings: object = {},
  wanted = 'problem',
): Promise<readonly string[]> {
  const directory = directoryWithoutSpaces(t);
  mkdirSync(join(directory, 'sources.d'));
  writeFileSync(join(directory, 'sources.d', 'agent.sources'), 'server localhost port 1123\n');
  writeFileSync(join(directory, 'more.conf'), 'Server 127.0.0.1 iburst port 1123\r\n');
  writeFileSync(join(directory, 'chrony.conf'), chronyConf.replaceAll('DIR', directory));
  const yaml = {
    chrony: { configuration: 'chrony.conf' },
    ntp: '127.0.0.1:1123',
    status: '127.0.0.1:1',
    ...settings,
  };
  const findings = await checkHostFiles(
    parseAgentConfig(join(directory, 'agent.yaml'), JSON.stringify(yaml)),
  );
  return findings.filter(({ level }) => level === wanted).map(({ code }) => code);
}

test('a gate requires a registered unit unless its file says otherwise', (t) => {
  t.true(parse("gate: { listen: 127.0.0.1:1, tsa: 'http://127.0.0.1:2' }").gate?.requireRegisteredUnit);
});

test('check finds a chronyd that slews too fast, or that may follow the agent', async (t) => {
  const cases = {
    'maxslewrate 500': [],
    'maxslewrate 501': ['CHRONY_SLEW'],
    '# maxslewrate 500': ['CHRONY_SLEW'],
    'maxslewrate 7\ninclude DIR/missing.conf': ['CHRONY_SLEW'],
    'maxslewrate 7\nleapsecmode slew': ['CHRONY_LEAP_SECOND'],
    'maxslewrate 7\nleapsecmode ignore': ['CHRONY_LEAP_SECOND'],
    'maxslewrate 7\ninclude DIR/more.conf': ['CHRONY_FOLLOWS_AGENT'],
    'maxslewrate 7\nsourcedir DIR/sources.d': ['CHRONY_FOLLOWS_AGENT'],
    'maxslewrate 7\nserver 127.0.0.1 port 1123 noselect\nserver 127.0.0.1\nserver 192.0.2.1 port 1123': [],
  };
  for (const [conf, expected] of Object.entries(cases)) t.deepEqual(await problems(t, conf), expected, conf);
});

test('check notes a chronyd that would take minutes to correct the error of a boot', async (t) => {
  const cases = {
    '': ['CHRONY_STEP'],
    'makestep 0.1 0': ['CHRONY_STEP'],
    'makestep 0.1 3\nmakestep 1 3': ['CHRONY_STEP'],
    'makestep 1 3\r\nMakeStep 0.1 3\r\n': [],
    'makestep 0.01 -1': [],
  };
  for (const [conf, expected] of Object.entries(cases))
    t.deepEqual(await problems(t, conf, {}, 'note'), expected, conf);
});

test('check finds commands that cannot run, and an agent that stops nothing', async (t) => {
  const slow = 'maxslewrate 7';
  t.deepEqual(await problems(t, slow, { onClose: [process.execPath] }), []);
  t.deepEqual(await problems(t, slow, { onClose: ['sudo', 'systemctl'], onOpen: ['/no/such/program'] }), [
    'COMMAND',
    'COMMAND',
  ]);
  t.deepEqual(await problems(t, slow, { status: undefined }), ['NO_OUTPUT']);
  t.deepEqual(await problems(t, slow, { status: undefined, plainClock: true }), []);
});

(existsSync('/proc/net/tcp') ? test : needs('Linux', test.skip))(
  'check finds a TSA that can be reached past the gate',
  async (t) => {
    const withTsa = (address: string) =>
      problems(t, 'maxslewrate 7', { gate: { listen: '127.0.0.1:1', tsa: `http://${address}` } });
    for (const [host, expected] of [
      ['127.0.0.1', []],
      ['0.0.0.0', ['TSA_PORT']],
      [undefined, ['TSA_PORT']],
    ] as const) {
      const server = createServer((socket) => socket.destroy());
      await once(server.listen({ port: 0, host }), 'listening');
      t.deepEqual(await withTsa(`127.0.0.1:${(server.address() as AddressInfo).port}`), [...expected], host);
      server.close();
    }
    t.deepEqual(await withTsa('192.0.2.1:8080'), ['TSA_PORT']);
  },
);
