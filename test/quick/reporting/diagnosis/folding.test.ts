/** One cause gives one message, and no message hides another cause. */

import test from 'ava';
import type { Device } from '#operations/cluster-client/device-summary.js';
import type { Survey, SurveyedNode } from '#operations/cluster-client/survey.js';
import { summarise, type Summary } from '#operations/operator/doctor/summary.js';
import type { GetStatusResponse } from '#platform/wire/gen/taa/v1/GetStatusResponse.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { catalogue } from '#reporting/diagnosis/catalogue.js';
import type { ServiceVerdict } from '#reporting/diagnosis/verdicts.js';
import { messageText } from '../../../../cmd/taactl/commands/doctor/lines.js';
import { linkFrom, names, seen } from '../../../support/console/surveyed.js';

type Answer = SurveyedNode | Survey['silent'][number];

const summaryOf = (answers: readonly Answer[], devices: readonly Device[] = []): Summary =>
  summarise({
    statuses: answers.map((one) => ('error' in one ? one : { node: one.node, value: one.status })),
    clocks: answers.map((one) => ('error' in one ? one : { node: one.node, value: one.clock })),
    devices,
    expiry: [],
    interruptions: [],
  });

/** The first line of each message. */
const messagesOf = (summary: Summary, isWide = false): readonly string[] =>
  messageText(summary, 'status', isWide).match(/^\S.*/gm) ?? [];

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
            }
          : linkFrom(peer),
      ),
    warnings: peers.map((peer) => `nothing is heard from ${peer}: UNREACHABLE: ${REFUSED}`),
    warningSubjects: peers.map(() => 'link'),
    ...more,
  });

/** Like `deaf`, but the datagrams of the clocks still pass. */
function withoutTcp(...given: Parameters<typeof deaf>): SurveyedNode {
  const { status, ...rest } = deaf(...given);
  const links = status.links.map((link) => ({ ...link, clockDatagrams: 'LINK_CHECK_OK' as const }));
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
    const warned = withoutFukuoka({ warnings: ['its own fault'], warningSubjects: [code] });
    return !messagesOf(summaryOf([dead('fukuoka'), ...warned])).includes('osaka: its own fault');
  });
  const ofSetUp = Object.entries(catalogue).flatMap(([code, { lifetime }]) =>
    lifetime.kind === 'setUp' ? code : [],
  );
  t.deepEqual(
    hidden.filter((code) => !ofSetUp.includes(code)),
    ['criticalSites'],
  );
});

test('a refused certificate is told, although it cuts the node off', (t) => {
  const refused = {
    warnings: ['nothing is heard from osaka: IDENTITY_NOT_ACCEPTED: its key is unknown'],
    warningSubjects: ['link'],
  };
  const answers = [deaf('fukuoka', ['osaka', 'tokyo'], { ...noQuorum, ...refused }), ...withoutFukuoka()];
  t.regex(messagesOf(summaryOf(answers)).join(), /its key is unknown/);
});

const tsa = (name: string, state: Device['state']): Device => ({
  id: `d-${name}`,
  name,
  state,
  subscriber: '',
  retired: false,
  byToken: false,
  evidenceGap: null,
  auditAgeS: null,
  certificate: null,
  leaseLeftS: null,
  recordedTokens: null,
  found: null,
  retirementProposed: false,
  hadLease: false,
});

test('TSAs that were shut down give one note, and one that has fallen silent gives its own message', (t) => {
  const notes = ['a', 'b'].map((name) => ({
    subject: 'TSA_SHUT_DOWN',
    message: `TSA_SHUT_DOWN: taa://x/client/${name} was shut down`,
  }));
  const nodes = names.map((node) => seen(node, { notes, service: { expected: 3 } }));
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
  const text = messageText(summaryOf([seen('fukuoka'), osaka, tokyo], tsas), 'status', false);
  t.regex(text, /^One TSA whose retirement awaits approval: gone\.\n.* taactl approval list$/m);
  t.deepEqual(text.match(/restore-key \w+/g), ['restore-key paused']);
});

test('a silent TSA is left to the nodes if it may be one whose shutdown or dismissal they know of', (t) => {
  const verdictWith = (...notes: readonly (readonly [subject: string, text: string])[]): ServiceVerdict => {
    const status = { notes: notes.map(([subject, text]) => ({ subject, message: `${subject}: ${text}` })) };
    return summaryOf(
      names.map((node) => seen(node, status)),
      [{ ...tsa('a', 'silent'), hadLease: true }],
    ).verdict;
  };
  t.is(verdictWith(['TSA_SHUT_DOWN', 'taa://x/client/b was shut down']), 'notServed');
  t.is(verdictWith(['TSA_SHUT_DOWN', 'and 3 more']), 'tsas');
  t.is(verdictWith(['SERVICE_LOSS_DISMISSED', 'by a person']), 'tsas');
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
