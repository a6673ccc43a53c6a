/**
 * Tests the host's chronyd as a time source: its command protocol, the conversion of its responses into samples, its role (reference or monitor,
 * depending on its servers), and the check of its configuration. The tests use a real chronyd if one is installed.
 */
import { execFileSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import test from 'ava';
import type { ExecutionContext } from 'ava';
import { checkHostClock, startClock, type ClockEvent, type ClockService } from '#clock/index.js';
import { readClockAdjustments } from '#platform/files/chrony/configuration.js';
import { parseChronyConf } from '#platform/files/chrony/directives.js';
import { maxCoveredSlewPpm } from '#clock/core/host-clock/covered-slew.js';
import {
  chronyFloat,
  decodeChronydReply,
  encodeChronydRequest,
  type ChronydRequest,
  type ChronydSource,
  type ChronydTracking,
} from '#clock/core/packets/chronyd-packets.js';
import {
  hostTests,
  judgeHostReport,
  type HostLimits,
  type HostReport,
  type HostTest,
} from '#clock/core/host-clock/host-report.js';
import { refidFromText } from '#clock/core/packets/ntp-packet.js';
import { profiles } from '#clock/core/profile.js';
import { queryChronyd, type ChronydView } from '#clock/chronyd/query.js';
import { checkHostSync, type HostSyncTest } from '#clock/core/host-clock/host-sync.js';
import { builtinLeapTable } from '#base/time/leap-table.js';
import { monoNs } from '#base/time/types.js';
import { startReferenceServer } from '#lab/reference-server.js';
import { chronydPath } from '../../support/clock/chronyd-launcher.js';
import {
  chronyTest,
  chronydClient,
  chronydServer,
  chronydWith,
  freePort,
} from '../../support/clock/chronyd-process.js';
import { Random } from '../../support/clock/random.js';
import { directoryFor } from '../../support/directory-for.js';
import { until } from '../../support/clock/waiting.js';
import { until as untilAnswered } from '../../support/cluster/until.js';
import { toChronyFloat } from '../../support/clock/chrony-float.js';

// ---- packets ----------------------------------------------------------------------------------------------------------

test('requests are read-only, numbered, and as long as their answers', (t) => {
  const cases: [ChronydRequest, number, number][] = [
    [{ kind: 'tracking' }, 33, 104],
    [{ kind: 'sourceCount' }, 14, 32],
    [{ kind: 'sourceData', index: 3 }, 15, 76],
  ];
  for (const [request, command, length] of cases) {
    const bytes = encodeChronydRequest(request, 0x0102_0304);
    t.is(bytes.length, length);
    t.deepEqual([...bytes.subarray(0, 12)], [6, 1, 0, 0, 0, command, 0, 0, 1, 2, 3, 4]);
  }
});

test('chrony’s floats survive to 24 bits', (t) => {
  const random = new Random(6);
  for (let i = 0; i < 2000; i++) {
    const value = (random.unit() - 0.5) * 10 ** (random.below(20) - 12);
    const back = chronyFloat(toChronyFloat(value) | 0);
    t.true(Math.abs(back - value) <= Math.abs(value) * 2 ** -22, `${value} became ${back}`);
  }
  t.is(chronyFloat(0), 0);
});

test('an answer is refused if it is short, of another version, a refusal, or to another question', (t) => {
  const reply = new Uint8Array(104);
  const view = new DataView(reply.buffer);
  view.setUint8(0, 6);
  view.setUint8(1, 2);
  view.setUint16(4, 33);
  view.setUint16(6, 5);
  t.true(decodeChronydReply(reply, 'tracking').ok);
  const altered = (at: number, value: number): Uint8Array => {
    const copy = reply.slice();
    copy[at] = value;
    return copy;
  };
  const cases: [string, Uint8Array, ChronydRequest['kind']][] = [
    ['tooShort', reply.subarray(0, 27), 'tracking'],
    ['tooShort', reply.subarray(0, 103), 'tracking'],
    ['notAReply', altered(1, 1), 'tracking'],
    ['otherVersion', altered(0, 5), 'tracking'],
    ['unexpected', reply, 'sourceCount'],
    ['unexpected', altered(7, 3), 'tracking'],
    ['refused', altered(9, 2), 'tracking'],
  ];
  for (const [reason, bytes, kind] of cases) {
    const decoded = decodeChronydReply(bytes, kind);
    t.is(decoded.ok ? 'taken' : decoded.reason, reason);
  }
});

// ---- what it says of the time ------------------------------------------------------------------------------------------

const WALL = 1_795_478_400_000_000_000n;
const M4 = monoNs(5_000_000_000_000n);

const tracking: ChronydTracking = {
  kind: 'tracking',
  refid: refidFromText('PPS0'),
  address: null,
  stratum: 1,
  leap: 0,
  referenceTimeNs: WALL - 16_000_000_000n,
  correction: 0,
  lastOffset: 0,
  rmsOffset: 0,
  frequencyPpm: 0,
  residualFrequencyPpm: 0,
  skewPpm: 0,
  // `delay 0.0001` in the line of the reference clock.
  rootDelay: 0.0001,
  rootDispersion: 0,
  lastUpdateInterval: 16,
};
const selected: ChronydSource = {
  kind: 'sourceData',
  address: null,
  refid: 'PPS0',
  poll: 4,
  stratum: 0,
  selected: true,
  combined: false,
  mode: 'referenceClock',
  reachability: 255,
  sinceSample: 3,
};
const report: HostReport = {
  m1: monoNs(M4 - 100_000n),
  m4: M4,
  tracking,
  selected,
  combined: [],
  wallMinusMono: { lo: WALL - M4 - 1_000n, hi: WALL - M4 + 1_000n },
};
const limits: HostLimits = {
  profile: profiles.leased,
  references: ['PPS0'],
  table: builtinLeapTable,
  nearLeap: () => false,
};
const LABEL = WALL - M4 + 37_000_000_000n;

test('offset, root delay and dispersion, and the age of the last update are all in the interval', (t) => {
  const told = { ...tracking, correction: -0.0025, rootDelay: 0.004, rootDispersion: 0.001 };
  const judged = judgeHostReport({ ...report, tracking: told }, limits);
  if (judged.kind !== 'accepted') {
    t.fail(judged.failed);
    return;
  }
  const { sample } = judged;
  // Half the root delay, the dispersion, 15 ppm for the 16 s since the last update; a microsecond each for stamps and wall.
  const error = 2_000_000n + 1_000_000n + 240_000n;
  t.is(sample.theta, LABEL - 2_500_000n);
  for (const width of [sample.hi - sample.theta, sample.theta - sample.lo])
    t.true(width >= error + 2_000n && width < error + 4_000n, width.toString());
});

test('the role of a chronyd source follows the server that chronyd has selected', (t) => {
  const following = (address: string): HostReport => ({
    ...report,
    tracking: { ...tracking, address },
    selected: { ...selected, mode: 'client', refid: null, address },
  });
  const gps: HostReport = {
    ...report,
    tracking: { ...tracking, refid: refidFromText('GPS') },
    selected: { ...selected, refid: 'GPS' },
  };
  const cases: [string, HostReport, readonly string[], 'reference' | 'monitor'][] = [
    ['PPS that is UTC(NICT)', report, ['PPS0'], 'reference'],
    ['GNSS without common view', gps, ['PPS0'], 'monitor'],
    ['the leased line', following('192.0.2.7'), ['192.0.2.7'], 'reference'],
    ['another server', following('192.0.2.8'), ['192.0.2.7'], 'monitor'],
    ['nothing is named', report, [], 'monitor'],
  ];
  for (const [name, one, references, role] of cases) {
    const judged = judgeHostReport(one, { ...limits, references });
    t.is(judged.kind === 'accepted' ? judged.role : judged.failed, role, name);
  }
});

test('a chronyd that combines UTC(NICT) with other servers is only a monitor', (t) => {
  const [ours, spare, foreign] = ['192.0.2.7', '192.0.2.8', '198.51.100.3'].map((address): ChronydSource => ({
    ...selected,
    mode: 'client',
    refid: null,
    address,
  }));
  const followed = (...combined: readonly (ChronydSource | undefined)[]): string => {
    const judged = judgeHostReport(
      {
        ...report,
        tracking: { ...tracking, address: '192.0.2.7' },
        selected: ours ?? null,
        combined: combined.flatMap((source) => (source === undefined ? [] : [source])),
      },
      { ...limits, references: ['192.0.2.7', '192.0.2.8'] },
    );
    return judged.kind === 'accepted' ? `${judged.role}: ${judged.follows}` : judged.failed;
  };
  t.is(followed(), 'reference: 192.0.2.7');
  t.is(followed(spare), 'reference: 192.0.2.7');
  t.is(followed(spare, foreign), 'monitor: 192.0.2.7 combined with 198.51.100.3');
});

test('a server with an IPv6 address is a reference however its address is written', (t) => {
  const reply = new Uint8Array(76);
  const view = new DataView(reply.buffer);
  // Version, reply, to sourceData, of that kind; the address and its family.
  for (const [at, value] of [
    [0, 0x0602],
    [4, 15],
    [6, 3],
    ...[0x2001, 0xdf0, 0x232, 0xeea0, 0, 0, 0, 0xfff3].map((part, i) => [28 + 2 * i, part] as const),
    [44, 2],
    [58, 255],
  ] as const)
    view.setUint16(at, value);
  const decoded = decodeChronydReply(reply, 'sourceData');
  if (!decoded.ok || decoded.reply.kind !== 'sourceData') return t.fail('not taken');
  t.is(decoded.reply.address, '2001:df0:232:eea0::fff3', 'as chronyc prints it');
  const { address } = decoded.reply;
  const ours = { ...report, tracking: { ...tracking, address }, selected: decoded.reply };
  for (const [written, role] of [
    ['2001:df0:232:eea0::fff3', 'reference'],
    ['2001:0DF0:0232:EEA0:0:0:0:FFF3', 'reference'],
    ['2001:df0:232:eea0::fff4', 'monitor'],
  ] as const) {
    const judged = judgeHostReport(ours, { ...limits, references: [written] });
    t.is(judged.kind === 'accepted' ? judged.role : judged.failed, role, written);
  }
});

test('each test of a chronyd sample can refuse it alone, and is named', (t) => {
  const withTracking = (part: Partial<ChronydTracking>): HostReport => ({
    ...report,
    tracking: { ...tracking, ...part },
  });
  const cases: [HostTest, HostReport, HostLimits?][] = [
    ['hostInWindow', { ...report, m1: monoNs(M4 - 2_000_000_000n) }],
    ['hostInWindow', { ...report, m1: monoNs(M4 + 1n) }],
    ['hostSynchronised', withTracking({ leap: 3 })],
    ['hostSynchronised', withTracking({ refid: 0 })],
    ['hostSynchronised', withTracking({ stratum: 16 })],
    ['hostFollowsSource', withTracking({ refid: 0x7f7f0101, stratum: 10 })],
    ['hostFollowsSource', withTracking({ address: '192.0.2.7' })],
    ['hostFollowsSource', withTracking({ refid: refidFromText('GPS') })],
    ['hostSourceSelected', { ...report, selected: null }],
    ['hostSourceReachable', { ...report, selected: { ...selected, reachability: 0 } }],
    ['hostUpdatedLately', withTracking({ referenceTimeNs: WALL - 129_000_000_000n })],
    ['hostStratumAllowed', { ...report, selected: { ...selected, stratum: 10 } }],
    ['hostDistanceSane', withTracking({ rootDelay: 1, rootDispersion: 1 })],
    ['hostDistanceSane', withTracking({ rootDelay: -0.1 })],
    ['hostDistanceSane', withTracking({ correction: -4.5e9 })],
    // What chrony assumes where the configuration says nothing.
    ['hostErrorStated', withTracking({ rootDelay: chronyFloat(toChronyFloat(1e-9)) })],
    ['hostDistanceSmall', withTracking({ rootDispersion: 0.02 })],
    ['hostDistanceSmall', withTracking({ rootDispersion: Infinity })],
    ['hostAwayFromLeap', report, { ...limits, nearLeap: () => true }],
  ];
  for (const [test, one, lim] of cases) {
    const judged = judgeHostReport(one, lim ?? limits);
    t.is(judged.kind === 'rejected' ? judged.failed : 'accepted', test);
  }
  t.deepEqual(new Set(cases.map(([name]) => name)), new Set(hostTests));
});

// ---- configuration -----------------------------------------------------------------------------------------------------

test('the relevant lines of a chrony configuration are read in order, without comments and invalid lines', (t) => {
  t.deepEqual(parseChronyConf('server a\n! maxslewrate 1\n# maxslewrate 2\n#include /a'), []);
  t.deepEqual(parseChronyConf('maxslewrate\nmaxslewrate x\nmaxslewrate -1'), []);
  t.deepEqual(parseChronyConf('include /a\n  MaxSlewRate   7.5 \nconfdir /b /c\nsourcedir /d'), [
    { kind: 'include', pattern: '/a' },
    { kind: 'maxslewrate', ppm: 7.5 },
    { kind: 'confdir', folders: ['/b', '/c'] },
  ]);
  t.deepEqual(
    parseChronyConf(
      '\tMAXSLEWRATE\t500ppm\r\n  ; maxslewrate 1\r\n%maxslewrate 1\r\nmaxslewrate 1e2 \r\nLeapSecMode SLEW\r\n',
    ),
    [
      { kind: 'maxslewrate', ppm: 500 },
      { kind: 'maxslewrate', ppm: 100 },
      { kind: 'leapsecmode', mode: 'slew' },
    ],
    'tabs, letter case, Windows line ends, every kind of comment, and numbers as chronyd reads them',
  );
  // 7 ppm either way and 1 ppm of wander are the 15 ppm that are assumed by default.
  t.is(maxCoveredSlewPpm(15_000), 7);
});

test('without chronyd, or without a bound, the host is reported with the remedy', async (t) => {
  const where = directoryFor(t);
  const options = { address: '127.0.0.1', port: await freePort(), rhoFloorPpb: 15_000 };
  const findings = await checkHostClock({ ...options, configuration: join(where, 'none') });
  t.deepEqual(
    findings.map(({ code }) => code),
    ['hostClockUndisciplined', 'hostSlewUnbounded'],
  );
  t.regex(
    findings[0]?.detail ?? '',
    /no chronyd answers at 127\.0\.0\.1:\d+ .*install chrony with deploy\/chrony\.conf/,
  );
  t.regex(
    findings[1]?.detail ?? '',
    /not known: .*none does not exist.*clock\.hostClock\.configuration.*maxslewrate 7/,
  );
  writeFileSync(join(where, 'chrony.conf'), 'maxslewrate 100\n');
  const [, slew] = await checkHostClock({ ...options, configuration: join(where, 'chrony.conf') });
  t.regex(slew?.detail ?? '', /by 100 ppm, more than the 7 ppm .*of 15 ppm covers/);
  writeFileSync(join(where, 'slew.conf'), 'maxslewrate 7\nleapsecmode slew\n');
  const [, smeared, ...others] = await checkHostClock({
    ...options,
    configuration: join(where, 'slew.conf'),
  });
  t.is(smeared?.code, 'hostLeapSmeared');
  t.regex(smeared?.detail ?? '', /off by up to a second, at 7 ppm for 40 hours; set "leapsecmode system"/);
  t.deepEqual(others, []);
  const strict = { ...options, rhoFloorPpb: 2_000, configuration: join(where, 'chrony.conf') };
  const [, slower] = await checkHostClock(strict);
  t.regex(
    slower?.detail ?? '',
    /set "maxslewrate 0\.5"/,
    'with 0 chronyd could not correct the clock at all',
  );
});

test('the slew bound is the last one that chronyd reads, including files that the configuration includes', async (t) => {
  const where = directoryFor(t);
  const write = (name: string, text: string): void => {
    mkdirSync(dirname(join(where, name)), { recursive: true });
    writeFileSync(join(where, name), text);
  };
  write('a/10-slow.conf', 'maxslewrate 1\n');
  write('a/20-fast.conf', 'maxslewrate 500\n');
  write('a/.30-hidden.conf', 'maxslewrate 3\n');
  write('a/30.sources', 'maxslewrate 3\n');
  write('b/20-fast.conf', 'maxslewrate 4\n');
  write('b/15.conf', 'maxslewrate 5\n');
  write('self.conf', `include ${where}/self.conf\n`);
  const bound = async (...lines: readonly string[]): Promise<number> => {
    write('chrony.conf', lines.join('\n').replaceAll('@', where));
    return (await readClockAdjustments(join(where, 'chrony.conf'))).maxSlewPpm;
  };
  t.is(await bound('server a'), 83_333.333, 'the default of chrony is no bound');
  t.is(await bound('maxslewrate 5', 'maxslewrate 7'), 7);
  t.is(await bound('maxslewrate 7', 'include @/a/*.conf'), 500);
  t.is(await bound('include @/a/*.conf', 'maxslewrate 7'), 7, 'what stands behind an include comes after it');
  t.is(await bound('include @/a/10-slow.conf'), 1);
  t.is(await bound('include @/a/?0-s*.conf'), 1);
  t.is(await bound('maxslewrate 7', 'include @/a/*.none', 'sourcedir @/a'), 7);
  for (const line of ['confdir @/none', 'include @/none/*.conf'])
    await t.throwsAsync(bound('maxslewrate 7', line), {
      message: /none is included, but does not exist here.*mount/,
    });
  t.is(await bound('confdir @/a @/b'), 500, 'of two files with one name that in the first folder');
  t.is(await bound('confdir @/b @/a'), 4);
  for (const line of ['include @/none', 'include @/*/15.conf', 'include @/a/[!1]*', 'include @/self.conf'])
    await t.throwsAsync(bound('maxslewrate 7', line), undefined, line);
  await t.throwsAsync(bound('confdir conf.d'), { message: /which files are meant by conf\.d/ });
});

test('the file in deploy/ keeps the bound that it states', async (t) => {
  const configuration = new URL('../../../../deploy/chrony.conf', import.meta.url).pathname;
  const findings = await checkHostClock({
    address: '127.0.0.1',
    port: await freePort(),
    configuration,
    rhoFloorPpb: 15_000,
  });
  t.deepEqual(
    findings.map(({ code }) => code),
    ['hostClockUndisciplined'],
  );
});

chronyTest('the file in deploy/ has no directive that a chronyd from 4.3 on does not know', async (t) => {
  const file = new URL('../../../../deploy/chrony.conf', import.meta.url).pathname;
  // Prints the configuration as it was read, and ends.
  const printed = execFileSync(chronydPath ?? '', ['-p', '-f', file], { encoding: 'utf8' });
  t.regex(printed, /^leapsectz right\/UTC$/m);
  // What later versions added, as their release notes say: this machine's chronyd may be one of them.
  t.notRegex(
    printed,
    /^(leapseclist|ptpdomain|ntsaeads|refresh|maxunreach|opencommands)\b|^local.*(activate|waitsynced)/m,
  );
  await Promise.resolve();
});

// ---- a real chronyd -----------------------------------------------------------------------------------------------------

async function following(
  t: ExecutionContext,
  commandPort: number,
  references: readonly string[],
): Promise<{ clock: ClockService; events: ClockEvent[] }> {
  const clock = await startClock({
    sources: [
      { name: 'host', chronyd: { address: '127.0.0.1', port: commandPort, references } },
      // Never answers: the host alone is what this clock lives by.
      { name: 'silent', host: '127.0.0.1', port: await freePort(), role: 'reference' },
    ],
    profile: 'lab',
  });
  t.teardown(() => clock.stop());
  const events: ClockEvent[] = [];
  clock.on((event) => events.push(event));
  return { clock, events };
}

const truth = (): { lo: bigint; hi: bigint } => {
  const before = process.hrtime.bigint();
  const wall = BigInt(Date.now()) * 1_000_000n + 37_000_000_000n;
  return { lo: wall - process.hrtime.bigint(), hi: wall + 1_000_000n - before };
};

chronyTest(
  'a clock that follows the host’s chronyd synchronises, and every reading contains the true time',
  async (t) => {
    const server = await chronydServer(t);
    const client = await chronydClient(t, server.port);
    const { clock, events } = await following(t, client.commandPort, ['127.0.0.1']);
    await until('synchronised', () => clock.reading().state === 'synchronised');
    let widest = 0n;
    for (let i = 0; i < 300; i++) {
      const reading = clock.reading();
      const { lo, hi } = truth();
      t.true(reading.earliest <= reading.mono + hi && reading.latest >= reading.mono + lo);
      widest = reading.latest - reading.earliest > widest ? reading.latest - reading.earliest : widest;
      await new Promise((resolve) => setTimeout(resolve, 3));
    }
    t.log(`widest interval ${widest.toString()} ns`);
    t.true(widest < 20_000_000n);
    t.true(events.some((e) => e.kind === 'anomaly' && e.code === 'sourceRoleChanged'));
    t.true(events.every((e) => e.kind !== 'comparison' || (e.role === 'reference' && !e.authenticated)));
    // Its server and then it itself stop: the last update gets too old, and what it says is no longer taken.
    await client.stop();
    await until('silence', () => clock.reading().state === 'holdover');
  },
);

chronyTest('a chronyd that follows what is not UTC(NICT) is a monitor: it gives no time', async (t) => {
  const server = await chronydServer(t);
  const client = await chronydClient(t, server.port);
  const { clock, events } = await following(t, client.commandPort, ['192.0.2.1']);
  await until('comparisons or answers', () => !clock.reading().unmonitored);
  // What readers see is shared with them; an event takes a message, and may come later.
  const why = (): string =>
    events.flatMap((e) => (e.kind === 'anomaly' && e.code === 'sourceRoleChanged' ? [e.detail] : []))[0] ??
    '';
  await until('the change of role', () => why() !== '');
  t.regex(why(), /follows 127\.0\.0\.1, which is not among its references/);
  t.is(clock.reading().state, 'unsynchronised');
  t.is(clock.reading().samples, 0);
  t.false(events.some((e) => e.kind === 'comparison' && e.role === 'reference'));
});

chronyTest('a host whose chronyd steps is caught within three samples', async (t) => {
  const reference = await startReferenceServer();
  t.teardown(() => reference.stop());
  const client = await chronydClient(t, reference.port);
  const { clock, events } = await following(t, client.commandPort, ['127.0.0.1']);
  await until('synchronised', () => clock.reading().state === 'synchronised');
  const { epoch } = clock.reading();
  const width = clock.reading().latest - clock.reading().earliest;
  const step = width + 50_000_000n;
  reference.setOffset(step);
  await until('caught', () => clock.reading().epoch > epoch);
  // Samples that already showed more than half of the step, before the one that proved it.
  const moved = events.filter((e) => e.kind === 'comparison' && e.epoch === epoch && e.offset < step / -2n);
  t.true(moved.length <= 3, `${moved.length} samples were taken after the step`);
});

chronyTest(
  'a host that chronyd has not disciplined yet is reported, with what to wait for before taad runs',
  async (t) => {
    const client = await chronydClient(t, await freePort());
    const [finding] = await checkHostClock({
      address: '127.0.0.1',
      port: client.commandPort,
      configuration: new URL('../../../../deploy/chrony.conf', import.meta.url).pathname,
      rhoFloorPpb: 15_000,
    });
    t.is(finding?.code, 'hostClockUnsynchronised');
    t.regex(finding?.detail ?? '', /takes 70 minutes after its start, and taad need not wait/);
  },
);

const viewOf = (commandPort: number): Promise<ChronydView> =>
  queryChronyd('127.0.0.1', commandPort, 60_000).view;

/** Asks a chronyd until a test of its state fails. @returns what it says of the host's clock then */
async function untilFails(commandPort: number, test: HostSyncTest): Promise<string> {
  const fails = (view: ChronydView): boolean =>
    !checkHostSync({ ...view, wallNs: BigInt(Date.now()) * 1_000_000n })[test];
  for (const end = Date.now() + 40_000; !fails(await viewOf(commandPort));) {
    if (Date.now() > end) throw new Error(`waited in vain for ${test}`);
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  const [finding] = await checkHostClock({
    address: '127.0.0.1',
    port: commandPort,
    configuration: new URL('../../../../deploy/chrony.conf', import.meta.url).pathname,
    rhoFloorPpb: 15_000,
  });
  return `${finding?.code ?? 'no finding'}: ${finding?.detail ?? ''}`;
}

chronyTest('a chronyd in local mode is reported as unsynchronised, and gives no samples', async (t) => {
  const { commandPort } = await chronydWith(t, 'local stratum 10');
  const { tracking: told } = await viewOf(commandPort);
  t.like(told, { leap: 0, refid: 0x7f7f0101, address: null, rootDelay: 0, rootDispersion: 0 });
  t.regex(
    await untilFails(commandPort, 'hostFollowsSource'),
    /hostClockUnsynchronised: .*follows only the clock of this host, .*"local"/,
  );
  const { clock, events } = await following(t, commandPort, ['127.0.0.1', '127.127.1.1']);
  await until('refusals', () => events.filter((e) => e.kind === 'sampleRejected').length >= 3);
  t.is(clock.reading().samples, 0);
  t.false(events.some((e) => e.kind === 'comparison'));
});

chronyTest(
  'a chronyd whose source is too far away for "distance" reports its own clock, although that source is selected',
  async (t) => {
    const server = await chronydServer(t);
    const { commandPort } = await chronydWith(
      t,
      `server 127.0.0.1 port ${server.port} minpoll -4 maxpoll -3 iburst`,
      'local stratum 10 orphan distance 0.000000001',
    );
    for (let i = 0; i < 500 && (await viewOf(commandPort)).selected === null; i++)
      await new Promise((resolve) => setTimeout(resolve, 20));
    await untilFails(commandPort, 'hostFollowsSource');
    const { tracking: told, selected: source } = await viewOf(commandPort);
    t.like(source, { address: '127.0.0.1', stratum: 1 });
    t.like(told, { leap: 0, refid: 0x7f7f0101, rootDelay: 0, rootDispersion: 0 });
  },
);

chronyTest(
  'a chronyd that still calls itself synchronised after its only server has died is reported',
  async (t) => {
    const server = await chronydServer(t);
    const client = await chronydClient(t, server.port);
    for (let i = 0; i < 500 && (await viewOf(client.commandPort)).tracking.leap === 3; i++)
      await new Promise((resolve) => setTimeout(resolve, 20));
    await server.stop();
    const told = await untilFails(client.commandPort, 'hostSourceSelected');
    t.is((await viewOf(client.commandPort)).tracking.leap, 0);
    t.regex(
      told,
      /hostClockUnsynchronised: .*has run free since .* 0 minutes ago\. .*bring 127\.0\.0\.1 back/,
    );
  },
);

chronyTest('sources that a real chronyd combines are all seen', async (t) => {
  const servers = [await chronydServer(t), await chronydServer(t, false, { address: '127.0.0.2' })];
  const { commandPort } = await chronydWith(
    t,
    ...servers.map(({ port }, i) => `server 127.0.0.${i + 1} port ${port} minpoll -4 maxpoll -3 iburst`),
  );
  let view = await viewOf(commandPort);
  for (let i = 0; i < 1000 && view.combined.length === 0; i++) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    view = await viewOf(commandPort);
  }
  const followed = [view.selected, ...view.combined].map((source) => source?.address);
  t.deepEqual(followed.sort(), ['127.0.0.1', '127.0.0.2']);
});

chronyTest('the answers of a real chronyd are decoded', async (t) => {
  const server = await chronydServer(t);
  const client = await chronydClient(t, server.port);
  let view = await viewOf(client.commandPort);
  for (let i = 0; i < 500 && (view.selected === null || view.tracking.leap === 3); i++) {
    await new Promise((resolve) => setTimeout(resolve, 20));
    view = await viewOf(client.commandPort);
  }
  t.like(view.selected, { address: '127.0.0.1', refid: null, mode: 'client', stratum: 1 });
  t.like(view.tracking, { address: '127.0.0.1', stratum: 2, leap: 0 });
  t.true(view.m4 > view.m1);
  t.true(view.tracking.rootDelay > 0 && view.tracking.rootDelay < 0.1);
  t.true(Math.abs(Number(view.tracking.referenceTimeNs / 1_000_000n) - Date.now()) < 30_000);
  await t.throwsAsync(queryChronyd('127.0.0.1', await freePort(), 300).view);
});

chronyTest(
  'at a first start, the clock asks chronyd, and waits while its unsettled frequency is too large',
  async (t) => {
    const drift = join(directoryFor(t), 'drift');
    writeFileSync(drift, '46.0 0.5\n');
    const { commandPort } = await chronydWith(t, `driftfile ${drift}`);
    const clock = await startClock({
      sources: [{ name: 'reference', role: 'reference', host: '127.0.0.1', port: await freePort() }],
      profile: 'lab',
      hostChronyd: { address: '127.0.0.1', port: commandPort },
    });
    t.teardown(() => clock.stop());
    await untilAnswered('the answer of chronyd', async () => (await clock.status()).waitsFor !== null);
    t.is((await clock.status()).waitsFor, 'chronyd');
  },
);
