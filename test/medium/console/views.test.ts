import test from 'ava';
import { findingLines } from '../../../cmd/taactl/commands/doctor/lines.js';
import { clockFindings } from '#operations/operator/doctor/clocks.js';
import type { Device } from '#operations/cluster-client/device-summary.js';
import type { HostClockCode } from '#clock/chronyd/host-check.js';
import type { AnomalyCode } from '#clock/core/events.js';
import type { TransitionReason } from '#clock/core/machine.js';
import { assess, recordedConcerns, type StaffOverviewFacts } from '#console/routes/assessment.js';
import { deviceOf } from '#operations/cluster-client/devices.js';
import { surveyOf, type SurveyedNode } from '#operations/cluster-client/survey.js';
import { anomalies, transitionReasons } from '#console/view/clocks/events.js';
import { clockNowOf } from '#console/routes/clock-state.js';
import { clockPlot, clocksView, eventTable } from '#console/view/clocks/page.js';
import { length, momentText, signed, span, time, timeLeft } from '#console/view/format.js';
import { flat, h, textOf, type Child, type Tag } from '#console/view/html.js';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { warningsOf } from '#state-machine/expiry/texts.js';
import { languages } from '#console/view/language.js';
import { withRecords } from '#console/view/overview/records.js';
import { overviewView } from '#console/view/overview/page.js';
import { withGaps } from '#console/view/history-panel.js';
import { listView } from '#console/view/tsas/list.js';
import { moveWindow, SECOND, parseWindow, YEAR, zoomWindow } from '#console/view/window.js';
import type { Client } from '#platform/wire/gen/taa/v1/Client.js';
import type { GetStatusResponse } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { catalogue } from '#reporting/diagnosis/catalogue.js';
import type { Overview } from '#console/view/overview/api.js';
import { linkFrom, names, NOW, seen, silent } from '../../support/console/surveyed.js';
import { contradiction } from '../../support/console/world.js';
import { receivedClients } from '../../support/operations/received.js';

const inside: StaffOverviewFacts = {
  limits: { alarm: 1e7, stop: 5e7 },
  waitingOrders: 0,
  expiries: [],
  interruptions: [],
  doubts: { count: 0, newest: [], isLasting: false, known: 'all' },
  proposedDoubts: { count: 0, newest: [] },
  restatedWarnings: [],
};

const fukuoka = seen('fukuoka');
const osaka = seen('osaka');
const tokyo = seen('tokyo');

/** What needs a person, by the codes of doctor or else by kind. */
const toldBy = ({ concerns }: Overview): readonly string[] =>
  concerns.map((concern) => (concern.kind === 'finding' ? concern.codes.join() : concern.kind));

const everyNode = (status: GetStatusResponse) =>
  surveyOf(
    names.map((name) => seen(name, status)),
    [],
  );
const NO_BACKUP = [{ kind: 'local', ageSeconds: '-1' }];
const deafTo = (peer: string, other: string): GetStatusResponse => ({
  links: [
    { ...linkFrom(peer), connection: 'LINK_CHECK_FAILED', problem: 'it passes nothing' },
    linkFrom(other),
  ],
});

for (const [story, survey, verdict, kinds] of [
  ['all answer', surveyOf([fukuoka, osaka, tokyo], []), 'well', []],
  ['one is no endpoint', surveyOf([osaka, tokyo], []), 'unchecked', ['notAsked']],
  ['no node has ever made a backup', everyNode({ backups: NO_BACKUP }), 'attention', ['noBackup']],
  ['a laboratory has no backup', everyNode({ backups: NO_BACKUP, laboratory: true }), 'well', []],
  [
    'an upgrade is not finished',
    surveyOf([seen('fukuoka', { version: '99.0.0' }), osaka, tokyo], []),
    'attention',
    ['mixedVersions'],
  ],
  [
    'one site is critical by design',
    everyNode({ criticalSites: ['tokyo'], criticalSitesByDesign: ['tokyo'] }),
    'fragileByDesign',
    [],
  ],
  [
    'two followers do not hear each other',
    surveyOf([seen('fukuoka', deafTo('osaka', 'tokyo')), osaka, tokyo], []),
    'attention',
    ['link'],
  ],
  [
    'every clock is in quarantine',
    surveyOf(
      names.map((name) =>
        seen(name, { impairments: ['CLOCK_QUARANTINED'] }, { state: 'CLOCK_STATE_QUARANTINED' }),
      ),
      [],
    ),
    'noTime',
    ['CLOCK_QUARANTINED'],
  ],
] as const)
  test(`the overview is right when ${story}`, (t) => {
    const found = assess(survey, [], inside);
    t.deepEqual([found.verdict, toldBy(found)], [verdict, [...kinds]]);
  });

test('the map of the sites shows a link as down if either end says so', (t) => {
  const { links } = assess(
    surveyOf([seen('fukuoka', deafTo('osaka', 'tokyo')), osaka, tokyo], []),
    [],
    inside,
  );
  t.deepEqual(
    links?.map(({ state }) => state),
    ['down', 'up', 'up'],
  );
});

test('no warning of a node leaves the overview at "All is well", and each has its remedy in Japanese too', (t) => {
  for (const [code] of Object.entries(catalogue).filter(([name, declared]) => name === declared.code)) {
    const shown = assess(everyNode({ warnings: ['so it is'], warningSubjects: [code] }), [], inside);
    t.not(shown.verdict, 'well', code);
    t.like(shown.concerns, [{ kind: 'finding', codes: [code] }]);
  }
  const failed = everyNode({ warnings: ['BACKUP_FAILED: it is full'], warningSubjects: ['backup'] });
  t.regex(
    textOf(overviewView(assess(failed, [], inside), 'ja')),
    /バックアップが失敗したか.*sudo systemctl start taad-backup.*it is full/s,
  );
});

test('the Japanese overview names the TSA in the heading, and folds the English message', (t) => {
  const warnings = ['DEVICE_FILLS_LEDGER: taa://taa.example/client/tsa-1 causes many records'];
  const view = overviewView(
    assess(everyNode({ warnings, warningSubjects: ['DEVICE_FILLS_LEDGER'] }), [], inside),
    'ja',
  );
  const textIn = (tag: string): string => textOf(tagsIn(view).filter(({ name }) => name === tag));
  t.regex(textIn('strong'), /発生させ続けています：tsa-1/);
  t.regex(textIn('details'), / tsa-1 causes many records/);
  t.notRegex(textOf(view), /taa:\/\/|causes.*causes/);
});

test('a retired TSA is neither counted nor a concern, and advice about another has its name', (t) => {
  const stopped = { stopped: true, identity: '/tsa-1' };
  const nodes = [fukuoka, osaka, tokyo];
  t.regex(overviewText(nodes, [deviceWith({ ...stopped, retired: true })]), /All is well.*0 of 0/);
  t.regex(
    overviewText(nodes, [deviceWith(stopped)]),
    /not every TSA.*0 of 1.*taactl client release tsa-1 --reason/,
  );
});

test('the overview shows how far a member has fetched its history, as a note', (t) => {
  const message = 'FETCHING_HISTORY: 5 of 9 old records have arrived, and about 3 h are left';
  const fetching = seen('osaka', { notes: [{ subject: 'FETCHING_HISTORY', message }] });
  const shown = assess(surveyOf([fukuoka, fetching, tokyo], []), [], inside);
  t.regex(
    textOf(overviewView(shown, 'en')),
    /All is well.*Notes.*lacks old records.*osaka.*5 of 9 .* 3 h are left/s,
  );
});

function deviceWith(client: Client, isCurrent = true, isImpaired = false): Device {
  const healthy = {
    keys: [{}],
    lastSequence: 9,
    certifiedSequence: 9,
    certifiedTaiNs: '1',
    leaseEndTaiNs: String(NOW),
  };
  const clients = receivedClients([{ ...healthy, ...client }]);
  return clients.map((each) =>
    deviceOf(each, { now: NOW, isTimeKnown: true, isCurrent, isImpaired }),
  )[0] as Device;
}

const MINUTE = 60_000_000_000n;
const DAY = 1_440n * MINUTE;
const stolen = { suspended: true, compromised: true };
const quietFor = (ns: bigint): Client => ({
  policy: { intervalNs: String(MINUTE) },
  lastVerdict: 'VERDICT_PASS',
  lastAuditTaiNs: String(NOW - ns),
  leaseEndTaiNs: String(NOW - ns + MINUTE),
});

test('a device may issue until its lease ends, it fails or it is stopped', (t) => {
  for (const [client, state] of [
    [{}, 'certified'],
    [{ leaseEndTaiNs: String(NOW - 1n) }, 'expired'],
    [{ failed: true, lastVerdict: 'VERDICT_INCONCLUSIVE' }, 'failed'],
    [{ stopped: true }, 'stopped'],
    [{ keys: [{ suspended: true }] }, 'suspended'],
    [{ keys: [stolen] }, 'compromised'],
    [{ keys: [stolen], stopped: true, held: true }, 'compromised'],
    [{ keys: [stolen, { suspended: true }] }, 'suspended'],
    [{ keys: [stolen, {}] }, 'certified'],
    [{ stopped: true, held: true }, 'held'],
    [{ ...quietFor(5n * DAY) }, 'silent'],
    [{ ...quietFor(5n * DAY), leaseEndTaiNs: '1' }, 'silent'],
    [{ ...quietFor(2n * MINUTE) }, 'expired'],
    [{ leaseEndTaiNs: '1' }, 'audited'],
    [{ certifiedSequence: 0, lastVerdict: 'VERDICT_PASS' }, 'unknown'],
  ] satisfies [Client, string][])
    t.like(deviceWith(client), { state, leaseLeftS: state === 'certified' ? 0 : null });
});

test('a TSA that is audited by token never may issue, and its state names what its last audit found', (t) => {
  const byToken = (age: bigint, lastReason = ''): Client => ({
    ...quietFor(age),
    keys: [],
    certifiedTaiNs: String(NOW - age),
    tokenAudit: { url: 'https://tsa.example/', lastReason },
  });
  for (const [client, state] of [
    [byToken(3n * MINUTE), 'withoutInterlock'],
    [byToken(3n * MINUTE + 1n), 'uncertified'],
    [byToken(0n, 'DELAY_TOO_LONG'), 'withoutInterlock'],
    [byToken(0n, 'TSA_TIMEOUT'), 'noToken'],
    [byToken(0n, 'TSA_WRONG_SIGNER'), 'wrongSigner'],
    [{ ...byToken(0n, 'TSA_TIMEOUT'), failed: true }, 'failed'],
    [{ ...byToken(0n), stopped: true }, 'stopped'],
  ] satisfies [Client, string][])
    t.like(deviceWith(client), { state, byToken: true, leaseLeftS: null });
  const devices = [byToken(0n), byToken(0n, 'TSA_WRONG_SIGNER')].map((client) => deviceWith(client));
  const said = textOf(overviewView(assess(surveyOf([fukuoka, osaka, tokyo], []), devices, inside), 'en'));
  t.regex(said, /pass without interlock\s*1 of 2.*One TSA signed with an unregistered key/s);
});

test('a device whose only key was stolen needs a new key, and nobody is advised to lift a stop', (t) => {
  const device = deviceWith({ ...quietFor(5n * DAY), keys: [stolen] });
  const said = textOf(overviewView(assess(surveyOf([fukuoka, osaka, tokyo], []), [device], inside), 'en'));
  t.regex(said, /One TSA with a stolen key.*makes a new key.*taactl client add-key/);
  t.notRegex(said, /stopped|lifts the stop/i);
  t.regex(
    textOf(listView([device], { text: '', state: '', page: 0 }, () => 0, 'en')),
    /Key stolen.*5\sd ago/,
  );
});

test('a lease is not shown as ended if the nodes that answer may be cut off', (t) => {
  const alone = surveyOf([seen('osaka', { leader: '' })], ['fukuoka', 'tokyo'].map(silent));
  const leaderless = surveyOf(
    [seen('osaka', { leader: '' }), seen('fukuoka', { leader: '' })],
    [silent('tokyo')],
  );
  t.deepEqual([alone.isCurrent, leaderless.isCurrent], [false, true]);
  t.is(deviceWith(quietFor(2n * MINUTE), false).state, 'outdated');
});

test('a warning that all nodes give is shown once, even if names and numbers differ', (t) => {
  const warned = names.map((name, i) =>
    seen(name, {
      warnings: ['no mail server is set', `the disk of ${name} is ${90 + i} % full`],
      warningSubjects: ['notice', 'disk'],
    }),
  );
  const found = assess(surveyOf(warned, []), [], inside);
  const said = textOf(overviewView(found, 'en'));
  t.is(found.concerns.length, 2);
  t.is(said.split('no mail server is set').length, 2);
  t.regex(
    said,
    /nearly full, or fails.*tokyo: the disk of tokyo is 92 % full.*fukuoka, osaka, tokyo: no mail server/,
  );
});

test('the overview does not say that all is well while doubts, incidents or disruptions are unknown', (t) => {
  const all = surveyOf([fukuoka, osaka, tokyo], []);
  for (const unknown of [
    { doubts: { ...inside.doubts, known: 'notKept' } },
    { doubts: { ...inside.doubts, known: 'notEntered' } },
  ] as const)
    t.is(assess(all, [], { ...inside, ...unknown }).verdict, 'openMatters');
  for (const unknown of [{ incidents: null }, { disruptions: null }]) {
    const concerns = recordedConcerns({ incidents: { count: 0, newest: [] }, disruptions: [], ...unknown });
    t.is(withRecords(assess(all, [], inside), { concerns, awaitingDecision: [] }).verdict, 'openMatters');
  }
  t.is(assess(all, [], { matters: null, onlyDoubts: false }).verdict, 'ownUnknown');
});

/** What a reader sees before opening anything. */
const unfoldedText = (child: Child): string =>
  flat(child)
    .map((each) => {
      if (typeof each === 'string') return each;
      return each.name === 'details' ? '' : unfoldedText(each.children);
    })
    .join('');

test('the events of clocks are told in words, without codes or raw counter readings', (t) => {
  // The compiler misses a reason or an anomaly that has no sentence.
  const reasons: Record<TransitionReason, unknown> = transitionReasons;
  const codes: Record<AnomalyCode | HostClockCode, unknown> = anomalies;
  t.true('firstSample' in reasons && 'peerSilent' in codes);
  const when = { node: 'tokyo', at: 0, label: '2026-11-24T12:00:00Z' };
  const events = [
    { ...when, leaf: 1, kind: 'transition', to: 'acquiring', code: 'firstSample', detail: '' },
    {
      ...when,
      leaf: 2,
      kind: 'transition',
      to: 'disrupted',
      code: 'emptyIntersection',
      detail: contradiction,
    },
  ] as const;
  const past = { period: { from: 0, to: 1 }, now: 1, step: 0, clocks: [], events, hasMoreEvents: false };
  for (const language of languages)
    t.notRegex(textOf(eventTable(past, language)), /firstSample|emptyIntersection|\d{7}/);
  t.regex(
    textOf(eventTable(past, 'en')),
    /answered for the first time.*at least 200\sms ahead of what this clock knows/,
  );
  t.regex(unfoldedText(eventTable(past, 'en')), /ahead of what this clock knows/);
  t.notRegex(
    unfoldedText(eventTable(past, 'ja')),
    /[a-z]+ [a-z]+/,
    'the Japanese page folds the English detail',
  );
  t.regex(textOf(eventTable(past, 'ja')), /詳細（英語）.*ahead of what this clock knows/);
});

const tagsIn = (child: Child): readonly Tag[] =>
  flat(child).flatMap((each) => (typeof each === 'string' ? [] : [each, ...tagsIn(each.children)]));

test('user text is isolated and has no direction controls, in both languages', (t) => {
  const name = '<b>"&\u2069\u202e';
  const device = { ...deviceWith({ stopped: true }), name, subscriber: name };
  const found = assess(surveyOf([seen('tokyo', { warnings: [name] })], []), [device], {
    ...inside,
    interruptions: [{ scope: 'site', reason: name }],
  });
  for (const language of languages) {
    const view = [
      overviewView(found, language),
      listView([device], { text: '', state: '', page: 0 }, () => 0, language),
    ];
    const holders = tagsIn(view).filter(({ children }) =>
      children.some((each) => typeof each === 'string' && each === '<b>"&'),
    );
    t.deepEqual(
      holders.map((tag) => tag.name),
      Array.from({ length: 5 }, () => 'bdi'),
    );
  }
  t.throws(() => h('a', { href: 'javascript:0' }));
});

test('500 devices are shown in pages of 50 with problems first, and the search works with an input method', (t) => {
  const all = Array.from({ length: 500 }, (_, i) =>
    deviceWith({ device: `d-${i}`, identity: `/tsa-${i}`, failed: i === 499 }),
  );
  const shown = (text: string, page: number) =>
    tagsIn(listView(all, { text, state: '', page }, () => 0, 'en'))
      .filter(({ name }) => name === 'a')
      .map(textOf);
  t.deepEqual([shown('', 0).length, ...shown('', 0).slice(0, 4)], [50, 'tsa-499', 'tsa-0', 'tsa-1', 'tsa-2']);
  t.deepEqual(shown(' ＴＳＡ-４１７', 7), ['tsa-417']);
});

test('a window stays between a second and a year, and never ends in the future', (t) => {
  const now = 2e12;
  const past = { from: now - 12_000, to: now - 10_000 };
  t.deepEqual(zoomWindow(past, 1 / 4, now), { span: SECOND, end: now - 10_500 });
  t.deepEqual(zoomWindow({ from: now - YEAR / 2, to: now }, 4, now), { span: YEAR, end: 0 });
  t.deepEqual(moveWindow(past, -0.5, now), { span: 2_000, end: now - 11_000 });
  t.deepEqual(moveWindow(past, 9, now), { span: 2_000, end: 0 });
  t.deepEqual(parseWindow({ span: '1', end: '-5' }), { span: SECOND, end: 0 });
});

test('no line is drawn across a time without measurements', (t) => {
  const points = [0, 10, 20, 30, 40, 500, 510].map((at) => ({ at }));
  t.deepEqual(
    withGaps(points).map(({ point }) => point?.at ?? null),
    [0, 10, 20, 30, 40, null, 500, 510],
  );
});

test('a subscriber, who sees no clock history, is referred to the reports', (t) => {
  const view = clocksView({ nodes: [], limits: null }, '', null, () => 0, 'en');
  t.deepEqual(
    tagsIn(view).flatMap(({ attributes }) => attributes['href'] ?? []),
    ['#/reports'],
  );
});

test('a moment is also shown in Japan time, including a leap second', (t) => {
  for (const [label, text] of [
    ['2026-11-24T03:04:05.999999999Z', '2026-11-24 03:04:05 UTC (12:04:05 JST)'],
    ['2016-12-31T23:59:60.500000000Z', '2016-12-31 23:59:60 UTC (2017-01-01 08:59:60 JST)'],
  ] as const)
    t.deepEqual([momentText(label), textOf(time(label))], [text, text]);
});

test('durations and spans are formatted briefly', (t) => {
  t.deepEqual(
    [length(0), length(999_999), signed(-12_345), signed(7e8), span(119, 'en'), span(7_300, 'ja')],
    ['0 ns', '1 ms', '−12.3 µs', '+700 ms', '119 s', '2時間'].map((text) => text.replace(' ', '\u00a0')),
  );
});

test('the overview shows a certificate that ends, with the command that renews it', (t) => {
  const expiries = warningsOf([newExpiry('person', 'admin/ada', { until: 86_400 })], 0);
  const shown = assess(surveyOf([fukuoka, osaka, tokyo], []), [], { ...inside, expiries });
  t.is(shown.verdict, 'attention');
  t.regex(textOf(overviewView(shown, 'en')), /admin\/ada expires on 1970-01-02.*taactl expiry export/);
  t.regex(textOf(overviewView(shown, 'ja')), /admin\/ada の証明書は 1970-01-02 に期限が切れます/);
});

test('the overview says first that the TSAs are not served', (t) => {
  const lost = seen('tokyo', {
    service: { expected: 12, leased: 1 },
    warnings: ['SERVICE_LOST: 11 of 12 TSAs have lost their leases together'],
    warningSubjects: ['SERVICE_LOST'],
  });
  const shown = assess(surveyOf([fukuoka, osaka, lost], []), [], inside);
  t.regex(textOf(overviewView(shown, 'en')), /The TSAs are not served.*11 of 12 TSAs/s);
});

test('the overview says that the service runs only with a majority, a ready node and a lease', (t) => {
  const alone = (node: string) =>
    seen(node, { role: 'RAFT_ROLE_FOLLOWER', leader: '', impairments: ['NO_QUORUM'] });
  const verdictWith = (nodes: readonly SurveyedNode[], ...devices: readonly Device[]) =>
    assess(surveyOf(nodes, []), devices, inside).verdict;
  t.is(verdictWith([alone('fukuoka'), osaka, tokyo]), 'attention');
  t.is(verdictWith([alone('fukuoka'), alone('osaka'), tokyo]), 'noMajority');
  t.is(verdictWith([fukuoka, osaka, alone('tokyo')]), 'noMajority');
  t.is(verdictWith(everyNode({ impairments: ['NO_ISSUING_KEY'] }).seen), 'impaired');
  const unleased = everyNode({ service: { expected: 1, leased: 0 } }).seen;
  const lapsed = { ...quietFor(DAY), policy: { intervalNs: String(MINUTE), leaseNs: String(MINUTE) } };
  t.is(verdictWith(unleased, deviceWith({ ...lapsed, connected: true })), 'notServed');
  t.is(verdictWith(unleased, deviceWith(lapsed)), 'notServed', 'the only TSA has fallen silent');
  t.is(verdictWith(unleased, deviceWith(quietFor(DAY))), 'tsas', 'its policy gives no lease');
  t.is(verdictWith(unleased, deviceWith({ lastSequence: 0 })), 'well', 'the first TSA has not started yet');
});

test('a TSA is not called silent while it has a session, or while no node could audit it', (t) => {
  t.is(deviceWith(quietFor(DAY)).state, 'silent');
  t.is(deviceWith({ ...quietFor(DAY), connected: true }).state, 'expired');
  t.is(deviceWith(quietFor(DAY), true, true).state, 'expired');
});

test('the plot of a clock crosses a limit only for a sample that proves the offset', (t) => {
  const drawn = (offset: number, uncertainty: number | null) => {
    const point = { at: 0, label: '', lowest: offset, highest: offset, uncertainty, bound: 2e5 };
    return clockPlot([point], [], inside.limits).lines.map(({ values }) => values[0]);
  };
  t.deepEqual(drawn(1e5, 3e5), [1e5, 1e5]);
  t.deepEqual(drawn(-15e7, 15e7), [null, null]);
  t.deepEqual(drawn(-15e7, 3e5), [-15e7, -15e7]);
  t.deepEqual(drawn(15e7, null), [null, null]);
  t.deepEqual(drawn(1e6, null), [1e6, 1e6]);
});

test('missing monitors are told once, and in Japanese on the Japanese page', (t) => {
  const survey = everyNode({});
  const page = textOf(overviewView(assess(survey, [], inside), 'ja'));
  t.is(page.match(/認証付き監視用時刻源/g)?.length, 1);
  t.notRegex(page, /reference/);
  const lines = findingLines(survey.seen.flatMap(({ status, clock }) => clockFindings(status, clock)));
  t.regex([...lines.keys()].join('\n'), /^fukuoka, osaka, tokyo: note: .*two organisations.*$/);
});

test("the Japanese overview shows the console's own details, and folds those of the nodes", (t) => {
  const sources = [{ name: 'jst', role: 'monitor', address: '192.0.2.1', reach: 0, unanswered: '8' }];
  const troubled = seen('osaka', { warnings: ['it is full'], warningSubjects: ['disk'] }, { sources });
  const page = overviewView(assess(surveyOf([fukuoka, troubled, tokyo], []), [], inside), 'ja');
  t.regex(unfoldedText(page), /osaka：時刻源 jst から、使用できる応答がありません.*故障しています：osaka/);
  t.notRegex(unfoldedText(page), /it is full|no usable answer/);
  t.regex(textOf(page), /osaka：it is full/);
});

const overviewText = (nodes: readonly SurveyedNode[], devices: readonly Device[] = []): string =>
  textOf(overviewView(assess(surveyOf(nodes, []), devices, inside), 'en')).replaceAll('\u00a0', ' ');

const lasting = (node: string, minutes: bigint): SurveyedNode =>
  seen(node, {}, { holdoverLeftNs: String(minutes * MINUTE) });

/** Its newest sample of the reference is three hours old. */
const inOutage = (node: string, minutes: bigint): SurveyedNode =>
  seen(
    node,
    {},
    {
      state: 'CLOCK_STATE_HOLDOVER',
      holdoverLeftNs: String(minutes * MINUTE),
      referenceAgeNs: String(180n * MINUTE),
    },
  );

test('the overview says how long each synchronised clock would last without its reference', (t) => {
  t.regex(
    overviewText([lasting('fukuoka', 49n), lasting('osaka', 4_319n), tokyo]),
    /All is well.*fukuoka.*Would last 49 min without.*osaka.*Would last 2 d 23 h without its reference\s*tokyo(?!.*Would last)/s,
  );
});

test('an outage of the reference is one entry, with the time that each clock has left', (t) => {
  const nodes = [inOutage('fukuoka', 37n), inOutage('osaka', 150n), inOutage('tokyo', 2_880n)];
  const said = overviewText(nodes);
  t.is(assess(surveyOf(nodes, []), [], inside).concerns.length, 1);
  t.regex(
    said,
    /runs for a limited time.*fukuoka.*Stops in 37 min .*last was 3 h ago.*osaka.*Stops in 2 h 30 min.*tokyo.*Stops in 2 d /s,
  );
  t.is(said.split('Stops in').length - 1, 3);
  t.regex(overviewText([...nodes.slice(0, 2), tokyo]), /something needs attention/);
});

test('an outage names the clocks that a frequency standard carries', (t) => {
  const carried = (node: string, carriedBy: string): SurveyedNode =>
    seen(node, {}, { state: 'CLOCK_STATE_HOLDOVER', holdoverLeftNs: String(DAY), carriedBy });
  const said = overviewText([carried('fukuoka', 'oscillator'), carried('osaka', 'standard'), tokyo]);
  t.regex(said, /Stops in 1 d [^.]*osaka[^.]*Stops in 1 d [^.]*\. Its frequency standard carries it/);
});

test('the page of the clocks gives the holdover of each clock that serves time', (t) => {
  const stopped = seen('tokyo', {}, { state: 'CLOCK_STATE_OUT_OF_TOLERANCE', holdoverLeftNs: '1' });
  const nodes = [lasting('fukuoka', 49n), inOutage('osaka', 37n), stopped].map(({ node, clock }) => ({
    name: node,
    clock: { ...clockNowOf(clock), sourceName: { en: 'UTC(NICT)', ja: 'UTC(NICT)' }, sources: [] },
  }));
  const said = textOf(clocksView({ nodes, limits: null }, '', null, () => 0, 'ja'));
  t.deepEqual(said.match(/\d+分(継続|で停止)|\d秒/g), ['49分継続', '37分で停止']);
});

test('the time that is left is rounded down, to two units', (t) => {
  t.deepEqual(
    [0.4, 119, 179, 3_600, 3_719, 86_460, 259_199].map((seconds) =>
      timeLeft(seconds, 'en').replaceAll('\u00a0', ' '),
    ),
    ['0 s', '119 s', '2 min', '1 h', '1 h 1 min', '1 d', '2 d 23 h'],
  );
});

test('the advice after a failed audit speaks only of the kinds of TSA that failed', (t) => {
  const nodes = [fukuoka, osaka, tokyo];
  const locked = deviceWith({ failed: true });
  const open = deviceWith({ failed: true, tokenAudit: { url: 'x' } });
  t.deepEqual(
    [[locked], [open], [locked, open]].map((devices) =>
      overviewText(nodes, devices).match(/An interlock stops|goes on issuing/g),
    ),
    [['An interlock stops'], ['goes on issuing'], ['An interlock stops', 'goes on issuing']],
  );
});

test('a problem with the tokens of a TSA is told while it can issue, and instead of its consequence', (t) => {
  for (const [client, told] of [
    [{ evidenceGap: 'noUnit' }, ['evidenceGap']],
    [{ evidenceGap: 'noUnit', failed: true }, ['devices']],
    [{ evidenceGap: 'noUnit', failed: true, tokenAudit: { url: 'x' } }, ['devices', 'evidenceGap']],
    [{ evidenceGap: 'inconclusive', ...quietFor(2n * MINUTE) }, ['evidenceGap']],
    [{ evidenceGap: 'noUnit', ...quietFor(2n * MINUTE) }, ['devices', 'evidenceGap']],
  ] satisfies [Client, string[]][]) {
    const { concerns } = assess(surveyOf([fukuoka, osaka, tokyo], []), [deviceWith(client)], inside);
    t.deepEqual<string[], string[]>(
      concerns.map(({ kind }) => kind),
      told,
      JSON.stringify(client),
    );
  }
});

test('a lease that still runs is never shown as 0 s', (t) => {
  const device = deviceWith({ leaseEndTaiNs: String(NOW + 400_000_000n) });
  t.regex(
    textOf(listView([device], { text: '', state: '', page: 0 }, () => 0, 'en')),
    /May issue.*under 1\ss$/s,
  );
});
