/** Tests that the diagnosis merges the findings with one cause into one message, without hiding any other cause. */

import test from 'ava';
import type { Device } from '#operations/cluster-client/device-summary.js';
import type { Survey, SurveyedNode } from '#operations/cluster-client/survey.js';
import { summarise, type Situation, type Summary } from '#operations/operator/doctor/summary.js';
import type { GetStatusResponse } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { doctorExitCode } from '../../../../cmd/taactl/commands/doctor/result.js';
import { catalogue } from '#reporting/diagnosis/catalogue.js';
import { verdictLine, type ServiceVerdict } from '#reporting/diagnosis/verdicts.js';
import { messageText } from '../../../../cmd/taactl/commands/doctor/lines.js';
import { diagnosisOf, withMarkers } from '../../../support/diagnosis/markers.js';
import { linkFrom, names, seen } from '../../../support/console/surveyed.js';

type Answer = SurveyedNode | Survey['silent'][number];

const situationOf = (answers: readonly Answer[], devices: readonly Device[] = []): Situation => ({
  statuses: answers.map((one) => ('error' in one ? one : { node: one.node, value: one.status })),
  clocks: answers.map((one) => ('error' in one ? one : { node: one.node, value: one.clock })),
  devices,
  expiry: [],
  interruptions: [],
});

const summaryOf = (...given: Parameters<typeof situationOf>): Summary => summarise(situationOf(...given));

/** The first line of each message. */
const messagesOf = (summary: Summary, isWide = false): readonly string[] =>
  messageText(summary, 'status', { isWide, language: 'en' }).match(/^\S.*/gm) ?? [];

const FAILED = 'LINK_CHECK_FAILED';
const REFUSED = 'connect ECONNREFUSED 192.0.2.1:7403';
const dead = (node: string): Answer => ({ node, error: new RpcError('UNREACHABLE', REFUSED) });
const noQuorum: GetStatusResponse = { role: 'RAFT_ROLE_FOLLOWER', leader: '', impairments: ['NO_QUORUM'] };

/** A node that has heard nothing from these peers for some minutes. */
const deaf = (node: string, peers: readonly string[], more: GetStatusResponse = {}): SurveyedNode =>
  seen(node, {
    criticalSites: ['tokyo'],
    links: names
      .filter((peer) => peer !== node)
      .map((peer) =>
        peers.includes(peer)
          ? {
              peer,
              connection: FAILED,
              clockDatagrams: FAILED,
              problem: `the link from ${peer} to ${node} passes nothing: check it`,
              fault: 'passesNothing',
            }
          : linkFrom(peer),
      ),
    warnings: peers.map((peer) => `nothing is heard from ${peer}: UNREACHABLE: ${REFUSED}`),
    warningSubjects: peers.map(() => 'link'),
    warningFacts: peers.map((peer) => ({ peer, kind: 'unheard' })),
    ...more,
  });

/** Like `deaf`, but the datagrams of the clocks still pass. */
function withoutTcp(...given: Parameters<typeof deaf>): SurveyedNode {
  const { status, ...rest } = deaf(...given);
  const links = status.links.map((link) => ({ ...link, clockDatagrams: 'ok' as const }));
  return { ...rest, status: { ...status, links } };
}

const withoutFukuoka = (atOsaka: GetStatusResponse = {}): readonly Answer[] => [
  deaf('osaka', ['fukuoka'], atOsaka),
  deaf('tokyo', ['fukuoka']),
];
const osaka = seen('osaka');
const tokyo = seen('tokyo');
const inOutage = (role: string): SurveyedNode =>
  seen(
    'fukuoka',
    {},
    { state: 'CLOCK_STATE_HOLDOVER', sources: [{ name: 'a', role, address: '192.0.2.9', unanswered: '8' }] },
  );

const scenes: readonly (readonly [string, readonly Answer[], ServiceVerdict, ...RegExp[]])[] = [
  ['a node has ended', [dead('fukuoka'), ...withoutFukuoka()], 'fragile', /^fukuoka is down: it refuses/],
  [
    'a node has ended whose link its peers still remember as slow',
    [
      dead('fukuoka'),
      ...withoutFukuoka({
        warnings: ['the link from fukuoka to osaka is slow: it works, but keeps timing out'],
        warningSubjects: ['link'],
        warningFacts: [{ peer: 'fukuoka', kind: 'unsteady' }],
      }),
    ],
    'fragile',
    /^fukuoka is down/,
  ],
  [
    'a site is silent',
    [{ node: 'fukuoka', error: new RpcError('DEADLINE_EXCEEDED') }, ...withoutFukuoka()],
    'fragile',
    /^fukuoka is down or cut off/,
  ],
  [
    'a node has lost its peers',
    [deaf('fukuoka', ['osaka', 'tokyo'], noQuorum), ...withoutFukuoka()],
    'fragile',
    /^fukuoka is cut off/,
  ],
  [
    'only the operator misses two nodes',
    [dead('fukuoka'), osaka, dead('tokyo')],
    'partlySeen',
    /^fukuoka does not answer from here/,
    /^tokyo does not answer from here/,
  ],
  [
    'two nodes have ended',
    [dead('fukuoka'), deaf('osaka', ['fukuoka', 'tokyo'], noQuorum), dead('tokyo')],
    'minority',
    /^fukuoka is down/,
    /^tokyo is down/,
  ],
  [
    'one link is cut',
    [deaf('fukuoka', ['osaka']), deaf('osaka', ['fukuoka']), deaf('tokyo', [])],
    'fragile',
    /link from osaka to fukuoka.*other direction/,
  ],
  [
    'the link between a node and its leader is cut',
    [deaf('fukuoka', ['tokyo'], noQuorum), deaf('osaka', []), deaf('tokyo', ['fukuoka'])],
    'fragile',
    /link from tokyo to fukuoka.*other direction/,
  ],
  [
    'a site has lost TCP, but not UDP',
    [
      withoutTcp('fukuoka', ['osaka', 'tokyo'], noQuorum),
      withoutTcp('osaka', ['fukuoka']),
      withoutTcp('tokyo', ['fukuoka']),
    ],
    'fragile',
    /^fukuoka is cut off: it has no TCP connection/,
  ],
  [
    'a node has ended, and a disk hangs',
    [dead('fukuoka'), ...withoutFukuoka({ impairments: ['DISK_STALLED', 'WORK_STALLED'] })],
    'fragile',
    /^fukuoka is down/,
    /^osaka: DISK_STALLED/,
  ],
  [
    'a node has ended, and the last link is cut',
    [
      dead('fukuoka'),
      deaf('osaka', ['fukuoka', 'tokyo'], noQuorum),
      deaf('tokyo', ['fukuoka', 'osaka'], noQuorum),
    ],
    'noMajority',
    /^fukuoka is down/,
    /link from tokyo to osaka/,
  ],
  ['a reference is silent', [inOutage('reference'), osaka, tokyo], 'attention', /holdover/],
  [
    'a monitor is silent during a holdover',
    [inOutage('monitor'), osaka, tokyo],
    'attention',
    /holdover/,
    /the source a /,
  ],
];

for (const [story, answers, verdict, ...expected] of scenes)
  test(`each cause gives one message when ${story}`, (t) => {
    const summary = summaryOf(answers);
    const messages = messagesOf(summary);
    t.is(summary.verdict, verdict);
    t.deepEqual(
      diagnosisOf(withMarkers(situationOf(answers))),
      diagnosisOf(situationOf(answers)),
      'whatever the wording',
    );
    t.is(messages.length, expected.length, messages.join('\n'));
    for (const [i, pattern] of expected.entries()) t.regex(messages[i] ?? '', pattern);
    const wide = messagesOf(summary, true).join('\n');
    for (const { state, message } of summary.findings)
      t.true(state === 'note' || wide.includes(message), message);
  });

test('the Japanese remedy names the file that blocks a start', (t) => {
  const warnings = [
    'START_BLOCKED: this node runs, but would not start again: cannot read /etc/taad/keys/log.key. Correct that',
  ];
  const { findings } = summaryOf([
    seen('fukuoka', { warnings, warningSubjects: ['START_BLOCKED'] }),
    osaka,
    tokyo,
  ]);
  t.regex(
    findings.find(({ code }) => code === 'START_BLOCKED')?.remedy.ja ?? '',
    /fukuoka の対象ファイル：`\/etc\/taad\/keys\/log\.key`$/,
  );
});

test('a node that is down hides no warning that another node gives of itself', (t) => {
  const hidden = Object.keys(catalogue).filter((code) => {
    const warned = withoutFukuoka({
      warnings: ['its own fault'],
      warningSubjects: [code],
      warningFacts: [{}],
    });
    return !messagesOf(summaryOf([dead('fukuoka'), ...warned])).includes('osaka: its own fault');
  });
  const ofSetUp = Object.entries(catalogue).flatMap(([code, { lifetime }]) =>
    lifetime.kind === 'setUp' ? code : [],
  );
  t.deepEqual(
    hidden.filter((code) => !ofSetUp.includes(code)),
    ['criticalSites', 'LINK_BROKEN'],
  );
});

test('a refused certificate is told, although it cuts the node off', (t) => {
  const refused = {
    warnings: ['nothing is heard from osaka: IDENTITY_NOT_ACCEPTED: its key is unknown'],
    warningSubjects: ['link'],
    warningFacts: [{ peer: 'osaka', kind: 'refused' }],
  };
  const answers = [deaf('fukuoka', ['osaka', 'tokyo'], { ...noQuorum, ...refused }), ...withoutFukuoka()];
  t.regex(messagesOf(summaryOf(answers)).join(), /its key is unknown/);
  t.deepEqual(diagnosisOf(withMarkers(situationOf(answers))), diagnosisOf(situationOf(answers)));
});

const tsa = (name: string, state: Device['state']): Device => ({
  id: `d-${name}`,
  name,
  state,
  subscriber: '',
  retired: false,
  isTimeKnown: true,
  isInterrupted: false,
  byToken: false,
  evidenceGap: null,
  auditAgeS: null,
  certificate: null,
  leaseLeftS: null,
  recordedTokens: null,
  found: null,
  retirementProposed: false,
  waitingCommands: [],
  lastLeaseS: null,
});

/** A TSA whose lease of three minutes has ended so many seconds ago. */
const lapsed = (
  name: string,
  state: Device['state'],
  seconds: number,
  more: Partial<Device> = {},
): Device => ({
  ...tsa(name, state),
  lastLeaseS: 180,
  certificate: { sequence: 1, at: '', ageS: 180 + seconds },
  ...more,
});

const everyNode = (status: GetStatusResponse = {}): readonly Answer[] =>
  names.map((node) => seen(node, status));

test('TSAs that were shut down give one note, and one that has fallen silent gives its own message', (t) => {
  const notes = ['a', 'b'].map((name) => ({
    subject: 'TSA_SHUT_DOWN',
    message: `TSA_SHUT_DOWN: taa://x/client/${name} was shut down`,
  }));
  const nodes = names.map((node) =>
    seen(node, { notes, service: { expected: 3, shutDowns: { tsas: ['a', 'b'] } } }),
  );
  t.deepEqual(
    messagesOf(
      summaryOf(
        nodes,
        ['a', 'b', 'c'].map((name) => tsa(name, 'silent')),
      ),
    ),
    [
      'One TSA silent: c.',
      'cluster: note: TSA_SHUT_DOWN: a, b were shut down by their owners. taactl client history a shows its last audit. If the owner says that the TSA is gone for good: taactl client retire a --now --reason TEXT',
    ],
  );
});

test('nobody is advised to restore the key of a TSA whose retirement awaits approval', (t) => {
  const tsas = [{ ...tsa('gone', 'suspended'), retirementProposed: true }, tsa('paused', 'suspended')];
  const text = messageText(summaryOf([seen('fukuoka'), osaka, tokyo], tsas), 'status', {
    isWide: false,
    language: 'en',
  });
  t.regex(text, /^One TSA whose retirement awaits approval: gone\.\n.* taactl approval list$/m);
  t.deepEqual(text.match(/restore-key \w+/g), ['restore-key paused']);
});

test('a silent TSA is a loss of service, unless the nodes excuse it by a shutdown or a dismissal', (t) => {
  const verdictWith = (status: GetStatusResponse): ServiceVerdict =>
    summaryOf(everyNode(status), [lapsed('a', 'silent', 600)]).verdict;
  t.is(verdictWith({ service: { shutDowns: { tsas: ['b'] } } }), 'notServed');
  t.is(verdictWith({ service: { shutDowns: { tsas: ['a'] } } }), 'well');
  t.is(verdictWith({ service: { shutDowns: { tsas: ['b'], othersEndedBefore: true } } }), 'tsas');
  t.is(verdictWith({ notes: [{ subject: 'SERVICE_LOSS_DISMISSED' }] }), 'tsas');
});

const tooSlow = { evidenceGap: 'inconclusive' } as const;
const lossReported = { warnings: ['it is lost'], warningSubjects: ['SERVICE_LOST'] };

test('a loss of service is a consequence of the clocks only if none of them serves time', (t) => {
  const withoutTime = (node: string): SurveyedNode =>
    seen(
      node,
      { ...lossReported, impairments: ['CLOCK_NOT_SYNCHRONISED'] },
      { state: 'CLOCK_STATE_ACQUIRING' },
    );
  const isLossTold = (answers: readonly Answer[]): boolean =>
    summaryOf(answers).causes.some(({ code }) => code === 'SERVICE_LOST');
  t.false(isLossTold(names.map(withoutTime)));
  t.true(isLossTold([withoutTime('fukuoka'), osaka, seen('tokyo', lossReported)]));
});

const unpublished = (node: string, more: GetStatusResponse = {}): SurveyedNode =>
  seen(
    node,
    { impairments: ['CLOCK_NOT_SYNCHRONISED', 'NOT_PUBLISHED'], ...more },
    { state: 'CLOCK_STATE_ACQUIRING' },
  );

test('a jump of the reference comes first, and explains the clocks and the missing checkpoint', (t) => {
  const jumped = {
    warnings: ['a peer is silent', 'it has jumped'],
    warningSubjects: ['link', 'CLOCK_REFERENCE_JUMPED'],
  };
  const { causes } = summaryOf(names.map((node) => unpublished(node, jumped)));
  t.deepEqual(
    [...new Set(causes.filter(({ state }) => state === 'problem').map(({ code }) => code))],
    ['CLOCK_REFERENCE_JUMPED', 'link'],
  );
});

test('a missing checkpoint is a consequence of the clocks only if fewer than two serve time', (t) => {
  const serving = (node: string): SurveyedNode => seen(node, { impairments: ['NOT_PUBLISHED'] });
  const isTold = (answers: readonly Answer[]): boolean =>
    summaryOf(answers).causes.some(({ code }) => code === 'NOT_PUBLISHED');
  t.false(isTold([unpublished('fukuoka'), unpublished('osaka'), serving('tokyo')]));
  t.true(isTold([unpublished('fukuoka'), serving('osaka'), serving('tokyo')]));
});

test('doctor counts the criteria without evidence, and status keeps its notes for what is due', (t) => {
  const notes = ['COMPLIANCE', 'ENTRY_DUE'].map((subject) => ({ subject, message: subject }));
  const alarms = [{ code: 'COMPLIANCE', ageSeconds: '60' }];
  const summary = summaryOf([seen('fukuoka'), seen('osaka', { alarms }), seen('tokyo', { notes })]);
  const textOf = (command: 'status' | 'doctor'): string =>
    messageText(summary, command, { isWide: false, language: 'en' });
  t.is(summary.verdict, 'well');
  t.deepEqual(textOf('doctor').match(/COMPLIANCE|ENTRY_DUE/g), ['COMPLIANCE', 'ENTRY_DUE']);
  t.deepEqual(textOf('status').match(/COMPLIANCE|ENTRY_DUE/g), ['ENTRY_DUE']);
});

for (const [when, status] of [
  ['before the nodes report it', {}],
  ['after the nodes have reported it', lossReported],
] as const)
  test(`leases that slow audits have ended are a loss of service, and the cause is told, ${when}`, (t) => {
    const summary = summaryOf(everyNode(status), [
      lapsed('a', 'expired', 1, tooSlow),
      lapsed('b', 'expired', 40, tooSlow),
    ]);
    t.is(summary.verdict, 'notServed');
    t.is(doctorExitCode(summary.findings), 1);
    t.like(summary.troubles, [{ gap: 'inconclusive', devices: [{ name: 'a' }, { name: 'b' }] }]);
    t.is(summary.troubles.length, 1);
  });

for (const [story, status, devices] of [
  ['is stopped', {}, [lapsed('a', 'stopped', 9)]],
  ['fails its audits', {}, [lapsed('a', 'failed', 9)]],
  ['is about to retire', {}, [lapsed('a', 'expired', 9, { retirementProposed: true })]],
  ['is shut down', { service: { shutDowns: { tsas: ['a'] } } }, [lapsed('a', 'silent', 9)]],
  [
    'has become too slow at a time of its own',
    {},
    [lapsed('a', 'expired', 9, tooSlow), lapsed('b', 'expired', 900, tooSlow)],
  ],
  [
    'is too slow, which a person has dismissed',
    { notes: [{ subject: 'SERVICE_LOSS_DISMISSED' }] },
    [lapsed('a', 'expired', 9, tooSlow)],
  ],
] satisfies [string, GetStatusResponse, Device[]][])
  test(`the first line says that no TSA may issue, and the exit code is 0, if every TSA ${story}`, (t) => {
    const summary = summaryOf(everyNode(status), devices);
    t.regex(verdictLine(summary, 'en'), /^No TSA that needs a lease may issue now\. The service runs/);
    t.is(doctorExitCode(summary.findings), 0);
    t.regex(
      verdictLine(summaryOf(everyNode(status), [...devices, tsa('c', 'certified')]), 'en'),
      /^The service runs/,
    );
  });

test('a lost quorum explains an ended lease, but not a failed audit', (t) => {
  const { troubles } = summaryOf(
    names.map((node) => seen(node, noQuorum)),
    [tsa('a', 'expired'), tsa('b', 'failed')],
  );
  t.deepEqual(
    troubles.flatMap(({ devices }) => devices.map(({ name }) => name)),
    ['b'],
  );
});

test('the note about missing leases names no total, which would leave out the failing TSAs', (t) => {
  const noteOf = (expected: number, leased: number): string | undefined => {
    const service = { expected, leased, connected: leased, reach: [] };
    return messagesOf(summaryOf(names.map((node) => seen(node, { service })))).at(-1);
  };
  t.regex(noteOf(2, 1) ?? '', /note: one TSA should have a lease, but has none\./);
  t.regex(noteOf(5, 3) ?? '', /note: 2 TSAs should have a lease, but have none\./);
});
