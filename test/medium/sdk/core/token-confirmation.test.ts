/**
 * Tests whether a token goes into a confirmed list, a plain list or no list, after the SDK has compared its time with the nodes. The scripted
 * cluster runs in virtual time, so the test knows the true time.
 */

import test from 'ava';
import { isConfirmedList } from '#evidence/token-lists.js';
import { runs } from '../../../support/runs.js';
import { TokenStory, distinct } from '../../../support/sdk/token-story.js';
import { MS, S, type ClientOptions } from '../../../support/sdk/virtual-cluster.js';
import { Prng } from '../../../support/simulation/prng.js';

test('right tokens are confirmed, and a confirmed list has room for 255 of them', (t) => {
  const story = new TokenStory();
  story.issue(600);
  t.deepEqual(distinct(story.outcome()), ['confirmed']);
  t.deepEqual(
    story.cluster.lists.map(({ count, hashes }) => [count, hashes.length / 32]),
    [
      [255, 256],
      [255, 256],
      [90, 91],
    ],
  );
  t.deepEqual([story.tsa.journal.size, story.tsa.errors()], [0, []]);
});

test('a token may leave before any node has been asked about it', (t) => {
  const story = new TokenStory();
  story.cluster.node('n1').state = 'frozen';
  story.issue();
  story.run(5n * MS);
  t.like(story.tsa.notices.at(-1)?.notice, { kind: 'tokensAccepted', accepted: 1 });
});

for (const nodes of [['n1', 'n2', 'n3'], ['n1']])
  test(`with ${nodes.length} sites, a pause refutes every wrong token, and at most a second of right ones`, (t) => {
    for (const pause of [S, 8n * S, 60n * S]) {
      const story = new TokenStory({ nodes });
      story.serve(5n * S);
      story.tsa.pause(pause);
      story.serve(10n * S);
      const fates = story.outcome();
      const [wrong = [], right = []] = [true, false].map((isWrong) =>
        fates.filter((_, i) => (story.errors[i] ?? 0n) < -500n * MS === isWrong),
      );
      t.deepEqual(distinct(wrong), ['refuted']);
      t.true(right.filter((fate) => fate !== 'confirmed').length <= 11);
      t.is(fates.at(-1), 'confirmed');
      t.true(story.tsa.errors().includes('TOKENS_EXPIRED'));
      t.like(story.tsa.session.tokenLog(), { waiting: 0, expired: story.tsa.expired.length });
    }
  });

test('answers that waited in the socket throughout a pause confirm no later token', (t) => {
  for (let delay = 0n; delay < 140n; delay += 1n) {
    const story = new TokenStory(delay % 2n === 0n ? {} : { nodes: ['n1'] });
    story.issue();
    story.run((delay * MS) / 2n);
    story.tsa.pause(30n * S);
    story.issue();
    story.run(5n * S);
    t.is(story.fates[1], 'refuted', `paused ${delay} half milliseconds after a token`);
  }
});

test('a difference between half the limit and the limit leaves a token plain', (t) => {
  const story = new TokenStory();
  const { truth } = story.cluster;
  for (const ms of [-510n, -490n, -260n, -240n, 240n, 260n, 490n, 510n])
    story.issue(1, { time: truth + ms * MS });
  t.is(story.outcome().join(), 'refuted,plain,plain,confirmed,confirmed,plain,plain,refuted');
});

test('one slow answer of the second site does not cost a token its confirmation', (t) => {
  const story = new TokenStory();
  const others = ['n2', 'n3'].map((name) => story.cluster.node(name));
  for (const node of others) node.uncertainty = 245n * MS;
  story.issue(1, { time: story.cluster.truth + 20n * MS });
  story.run(500n * MS);
  for (const node of others) node.uncertainty = MS;
  t.deepEqual(story.outcome(), ['confirmed']);
});

test('a token whose request has no known start is refuted like any other, but never confirmed', (t) => {
  const story = new TokenStory();
  story.issue(1, { allowsBackdating: true });
  story.run(2n * S);
  story.tsa.pause(8n * S);
  story.issue(1, { allowsBackdating: true });
  t.deepEqual(story.outcome(), ['plain', 'refuted']);
});

test('a cluster that does not know the mark gets plain lists, and no refuted token', (t) => {
  const story = new TokenStory({ takesConfirmed: false });
  story.issue();
  story.run(2n * S);
  story.tsa.pause(8n * S);
  story.issue();
  t.deepEqual(story.outcome(), ['plain', 'refuted']);
  t.is(story.cluster.lists[0]?.hashes.length, 32);
});

test('tokens are plain while no second site answers, also at a shutdown', (t) => {
  const story = new TokenStory();
  for (const name of ['n2', 'n3']) story.cluster.node(name).state = 'frozen';
  story.serve(10n * S);
  story.tsa.handle({ kind: 'drain' });
  story.run(4_500n * MS);
  t.deepEqual([distinct(story.fates), story.tsa.journal.size], [['plain'], 0]);
});

test('one node alone neither refutes a token nor lets one pass that it contradicts', (t) => {
  const story = new TokenStory();
  story.setReachable(false, 'n2', 'n3');
  story.tsa.pause(20n * S);
  story.issue();
  t.deepEqual(story.outcome(), ['waiting']);
  story.setReachable(true, 'n2');
  t.deepEqual(story.outcome(), ['refuted']);
});

/** One right token is decided. The host then reaches only one site, is paused, and issues a second token. */
function contradicted(pause = 8n * S): TokenStory {
  const story = new TokenStory();
  story.setReachable(false, 'n2', 'n3');
  story.issue();
  story.run(6n * S);
  story.tsa.pause(pause);
  story.issue();
  story.run(2n * S);
  return story;
}

test('a token that one node has contradicted is refuted by a restart and by a suspend', (t) => {
  for (const end of [
    (story: TokenStory) => story.restart(),
    ({ tsa }: TokenStory) => tsa.pause(2n * S, true),
  ]) {
    const story = contradicted();
    end(story);
    t.deepEqual([story.outcome(), story.tsa.marked.size], [['plain', 'refuted'], 0]);
    t.true(story.tsa.errors().includes('TOKENS_EXPIRED'));
  }
});

test('a contradiction does not fade while the bounds of the time grow', (t) => {
  for (const isOutage of [false, true]) {
    const story = contradicted(600n * MS);
    story.setReachable(!isOutage, 'n1');
    story.run(300n * S);
    if (isOutage) story.setReachable(true, 'n1', 'n2');
    else story.run(600n * S);
    t.deepEqual(story.outcome(), ['plain', 'refuted']);
  }
});

test('without a node, a clock that is corrected forward contradicts the waiting tokens before the refusal returns', (t) => {
  for (const [step, fate] of [
    [8n * S, 'refuted'],
    [-8n * S, 'confirmed'],
  ] as const) {
    const story = new TokenStory({ hasOwnClock: true });
    story.setReachable(false, 'n1', 'n2', 'n3');
    story.issue();
    story.run(S);
    story.tsa.ownOffset = step;
    t.throws(() => story.tsa.assertMayIssue());
    story.restart();
    story.setReachable(true, 'n1', 'n2');
    t.deepEqual(story.outcome(), [fate]);
  }
});

test('the clock of a host that was suspended contradicts no token', (t) => {
  const story = new TokenStory({ hasOwnClock: true });
  story.issue();
  story.run(5n * MS);
  story.tsa.pause(8n * S, true);
  t.throws(() => story.tsa.assertMayIssue());
  t.deepEqual([story.outcome(), story.cluster.reports], [['plain'], []]);
});

test('two sites, or the node that objected, clear the marks of right tokens, but no other single node', (t) => {
  for (const [nodes, fate] of [
    [['n2', 'n3'], 'plain'],
    [['n1'], 'plain'],
    [['n2'], 'refuted'],
  ] as const) {
    const story = new TokenStory();
    story.setReachable(false, 'n2', 'n3');
    story.cluster.node('n1').clockError = 60n * S;
    story.issue(1, { allowsBackdating: true });
    story.run(2n * S);
    t.deepEqual([story.tsa.marked.size, story.tsa.storedFaults.length], [1, 1]);
    story.setReachable(false, 'n1');
    story.cluster.node('n1').clockError = 0n;
    story.setReachable(true, ...nodes);
    story.run(15n * S);
    t.deepEqual([story.tsa.storedFaults, story.cluster.reports], [[], []]);
    story.restart();
    t.deepEqual(story.outcome(), [fate]);
  }
});

test('a pause that ends an outage refutes all tokens of that outage', (t) => {
  const story = new TokenStory();
  story.setReachable(false, 'n1', 'n2', 'n3');
  story.serve(40n * S);
  story.tsa.pause(S);
  story.setReachable(true, 'n1', 'n2', 'n3');
  t.deepEqual(distinct(story.outcome()), ['refuted']);
});

test('a node with a false time costs no token its confirmation', (t) => {
  const story = new TokenStory();
  story.serve(2n * S);
  story.cluster.node('n1').clockError = 60n * S;
  story.serve(5n * S);
  t.deepEqual(distinct(story.outcome()), ['confirmed']);
});

test('the tokens of a short outage are confirmed, and those of a long one are recorded as plain before the next audit', (t) => {
  for (const [length, fate] of [
    [30n * S, 'confirmed'],
    [3_600n * S, 'plain'],
  ] as const) {
    const story = new TokenStory();
    story.setReachable(false, 'n1', 'n2', 'n3');
    story.serve(10n * S);
    story.run(length);
    story.setReachable(true, 'n1', 'n2', 'n3');
    story.run(30n * S);
    t.deepEqual([distinct(story.fates), story.tsa.state], [[fate], 'open']);
    t.like(story.tsa.session.tokenLog(), { recorded: 100, expired: 0 });
  }
});

test('an audit does not flush the tokens that wait for their comparison', (t) => {
  const story = new TokenStory();
  story.run(2n * S);
  story.tsa.pause(8n * S);
  story.issue();
  story.run(5n * MS);
  story.tsa.handle({ kind: 'auditNow' });
  t.deepEqual(story.outcome(), ['refuted']);
});

test('a suspend or a reboot leaves the waiting tokens plain', (t) => {
  const suspended = new TokenStory();
  suspended.issue();
  suspended.run(5n * MS);
  suspended.issue();
  suspended.tsa.pause(2n * S, true);
  t.deepEqual(suspended.outcome(), ['plain', 'plain']);
  const restarted = new TokenStory();
  restarted.issue();
  restarted.run(5n * MS);
  restarted.reboot();
  t.deepEqual(restarted.outcome(), ['plain']);
});

const ALL_NODES = ['n1', 'n2', 'n3'];

/** The host reaches no node, loses so much time in a pause, and issues a token. Its clock is right again before a node answers. */
function issuedInOutage(pause: bigint): TokenStory {
  const story = new TokenStory({ hasOwnClock: true });
  story.setReachable(false, ...ALL_NODES);
  story.tsa.ownOffset = -pause;
  story.tsa.pause(pause);
  story.issue();
  story.run(S);
  story.tsa.ownOffset = 0n;
  return story;
}

const breaksWithinOneBoot: Readonly<Record<string, (story: TokenStory) => unknown>> = {
  'a crash': (story) => story.restart({ ownOffset: 0n }),
  'a stall': ({ tsa }) => tsa.stall(11n * S),
  'a shutdown, a start, a stall and a crash'(story) {
    story.restart();
    story.tsa.handle({ kind: 'drain' });
    story.run(5n * S);
    story.restart();
    story.tsa.stall(11n * S);
    story.run(S);
    story.restart();
  },
};
for (const [name, interrupt] of Object.entries(breaksWithinOneBoot))
  test(`the comparison of a token that no node has answered for stays open through ${name}`, (t) => {
    for (const [pause, outage, nodes, fate] of [
      [8n * S, 10n * S, ALL_NODES, 'refuted'],
      [0n, 10n * S, ALL_NODES, 'confirmed'],
      [0n, 10n * S, ['n1'], 'plain'],
      [0n, 3_600n * S, ALL_NODES, 'plain'],
      [0n, 3_600n * S, ['n1'], 'plain'],
    ] as const) {
      const story = issuedInOutage(pause);
      interrupt(story);
      story.run(outage);
      t.is(story.tsa.marked.size, 0);
      story.setReachable(true, ...nodes);
      story.run(40n * S);
      t.deepEqual([story.tsa.state, story.outcome()], ['open', [fate]]);
    }
  });

const breaksOfTheClock: Readonly<Record<string, (story: TokenStory) => unknown>> = {
  'a reboot': (story) => story.reboot(),
  'a suspend and a crash'(story) {
    story.tsa.pause(8n * S, true);
    story.restart();
  },
  'a suspend during a stall'({ tsa }) {
    tsa.stall(11n * S);
    tsa.pause(8n * S, true);
  },
  'a suspend after the next start'(story) {
    story.restart();
    story.tsa.pause(8n * S, true);
  },
};
for (const [name, interrupt] of Object.entries(breaksOfTheClock))
  test(`the right token of an outage is recorded as plain after ${name}`, (t) => {
    const story = issuedInOutage(0n);
    interrupt(story);
    story.run(S);
    story.setReachable(true, ...ALL_NODES);
    t.deepEqual(story.outcome(), ['plain']);
  });

test('a token that was checked before a suspend, and journalled after it, is not compared by the next run', (t) => {
  const story = new TokenStory();
  const check = { at: story.tsa.clocks().after, time: story.cluster.truth };
  story.tsa.pause(8n * S, true);
  story.run(10n * S);
  story.issue(1, check);
  story.run(5n * MS);
  story.restart();
  t.deepEqual(story.outcome(), ['plain']);
});

test('a clock that has drifted ahead during a long outage and a restart costs no token', (t) => {
  for (const nodes of [ALL_NODES, ['n1']]) {
    const story = issuedInOutage(0n);
    story.restart({ ownOffset: S });
    story.run(3_600n * S);
    story.setReachable(true, ...nodes);
    t.deepEqual(story.outcome(), ['plain']);
  }
});

test('a pause after a crash refutes no token that the nodes have left plain before', (t) => {
  for (const takesConfirmed of [true, false]) {
    const story = new TokenStory({ takesConfirmed });
    story.issue(1, { allowsBackdating: true });
    story.run(2n * S);
    t.deepEqual(story.fates, ['waiting']);
    story.restart({ paused: 3n * S });
    t.deepEqual(story.outcome(), ['plain']);
  }
});

test('a confirmed token stays confirmed through reboots, and only the others count as unconfirmed', (t) => {
  const story = new TokenStory();
  story.issue(2);
  story.run(2n * S);
  story.issue();
  story.run(5n * MS);
  t.deepEqual(distinct(story.fates), ['waiting']);
  story.reboot();
  story.reboot();
  t.deepEqual(story.outcome(), ['confirmed', 'confirmed', 'plain']);
  t.like(story.tsa.session.tokenLog(), { recorded: 3, unconfirmed: 1 });
});

test('after a crash, the mark of a contradiction wins over a confirmation', (t) => {
  const story = new TokenStory();
  story.issue();
  story.run(2n * S);
  story.restart({ marked: new Set(story.tsa.notes.keys()) });
  t.deepEqual(story.outcome(), ['refuted']);
});

/** A token has waited 12 s for a second site. */
function tolerated(errorOfToken = 0n): TokenStory {
  const story = new TokenStory({ hasOwnClock: true });
  story.setReachable(false, 'n2', 'n3');
  story.issue(1, { time: story.cluster.truth + errorOfToken });
  story.run(12n * S);
  return story;
}

test('a second site that answers within a minute confirms a token, on the usual evidence', (t) => {
  for (const [further, error, fate] of [
    [0n, 0n, 'confirmed'],
    [45n * S, 0n, 'confirmed'],
    [50n * S, 0n, 'plain'],
    [0n, 260n * MS, 'plain'],
  ] as const) {
    const story = tolerated(error);
    story.run(further);
    story.setReachable(true, 'n2');
    t.deepEqual(story.outcome(), [fate]);
  }
});

const interruptions: Readonly<Record<string, (story: TokenStory) => unknown>> = {
  'a pause': ({ tsa }) => tsa.pause(8n * S),
  'a suspend': ({ tsa }) => tsa.pause(8n * S, true),
  'a crash': (story) => story.restart(),
  'a pause and a crash'(story) {
    story.tsa.pause(8n * S);
    story.run(2n * S);
    story.restart();
  },
};
for (const [name, interrupt] of Object.entries(interruptions))
  test(`a token that waits for a second site keeps its plain record through ${name}`, (t) => {
    const story = tolerated();
    interrupt(story);
    story.setReachable(true, 'n2');
    t.deepEqual(story.outcome(), ['plain']);
  });

test('a clock that is behind after a crash puts no token in doubt that only waited for a second site', (t) => {
  const reportsAfter = (options: ClientOptions): number => {
    const story = tolerated();
    story.restart({ ownOffset: -8n * S, ...options });
    story.run(20n * S);
    return story.cluster.reports.length;
  };
  t.is(reportsAfter({}), 0);
  t.not(reportsAfter({ notes: new Map() }), 0);
});

test('a TSA that reaches one site for long stays open, and fills its lists', (t) => {
  const story = tolerated();
  story.serve(150n * S);
  t.deepEqual([story.errors.length, distinct(story.outcome())], [1_501, ['plain']]);
  t.true(story.cluster.lists.length <= 12, `${story.cluster.lists.length} lists`);
});

test('a token that is listed again for a later window stays confirmed', (t) => {
  const story = new TokenStory();
  const node = story.cluster.node('n1');
  node.onList = ({ earliest }) => (story.cluster.lists.length === 0 ? { until: earliest - 1n } : {});
  story.issue(255);
  story.outcome();
  t.deepEqual(story.cluster.lists.map(isConfirmedList), [true, true]);
});

test('a busy TSA asks for the time once a second, and an idle one no more often than without recording', (t) => {
  const story = new TokenStory();
  const queriesDuring = (action: () => void): number => {
    const before = story.timeQueries;
    action();
    return story.timeQueries - before;
  };
  t.is(Math.round(queriesDuring(() => story.serve(40n * S)) / 10), 4);
  t.true(queriesDuring(() => story.run(40n * S)) <= 11);
});

test('no order of pauses, outages and slow links confirms a wrong token or leaves one waiting', (t) => {
  for (let seed = 1; seed <= runs(40); seed++) {
    const story = new TokenStory();
    const random = new Prng(seed);
    const below = (limit: number): number => (random.bytes(1)[0] ?? 0) % limit;
    const node = (): string => `n${1 + below(3)}`;
    const faults = [
      () => story.tsa.pause(BigInt(below(20)) * (below(2) === 0 ? 50n * MS : S)),
      () => below(4) === 0 && story.restart(),
      () => story.setReachable(below(2) === 0, node()),
      () => (story.cluster.node(node()).latency = BigInt(1 + below(2) * below(200)) * MS),
    ];
    for (let step = 0; step < 40; step++) {
      story.serve(BigInt(below(20)) * 100n * MS);
      story.run(BigInt(below(50)) * MS);
      faults[below(6)]?.();
    }
    for (const one of story.cluster.nodes.values()) Object.assign(one, { state: 'up', latency: MS });
    const fates = story.outcome();
    const isWrong = (error: bigint): boolean => error < -250n * MS || error > 250n * MS;
    const wronglyConfirmed = story.errors.filter((error, i) => isWrong(error) && fates[i] === 'confirmed');
    t.deepEqual([wronglyConfirmed, fates.includes('waiting')], [[], false], `seed ${seed}`);
  }
});
