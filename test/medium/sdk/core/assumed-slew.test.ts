/**
 * Tests which tokens the SDK confirms on a host without a chrony configuration, where the SDK must assume how fast the clock can be slewed.
 * Nearly all tokens with a right time must be confirmed. A token with a wrong time must not be, even if a fast slew corrected the clock
 * before the next comparison with the nodes. Time is virtual.
 */

import test from 'ava';
import { min } from '#base/time/arithmetic.js';
import { TokenStory, distinct, type Fate } from '../../../support/sdk/token-story.js';
import { MS, S } from '../../../support/sdk/virtual-cluster.js';
import { runs, sampled } from '../../../support/runs.js';

const ALL_NODES = ['n1', 'n2', 'n3'];

/** What each program makes up in one second of what the clock is behind. */
const gains: Readonly<Record<string, (behind: bigint) => bigint>> = {
  'systemd-timesyncd': (behind) => behind / 8n,
  'VMware Tools': (behind) => min(behind, 100n * MS),
};

/** Slews the clocks of the host in steps of 10 ms, and issues a token every 100 ms. */
function slew(story: TokenStory, gainOf: (behind: bigint) => bigint, length: bigint): void {
  let gain = 0n;
  for (let passed = 0n; passed < length; passed += 10n * MS) {
    if (passed % S === 0n) gain = gainOf(story.tsa.paused);
    if (passed % (100n * MS) === 0n) story.issue();
    story.run(10n * MS);
    story.tsa.paused -= gain / 100n;
  }
}

function setRoundTrips(story: TokenStory, roundTrip: bigint): void {
  for (const node of story.cluster.nodes.values()) node.latency = roundTrip / 2n;
}

for (const [program, gainOf] of Object.entries(gains))
  for (const [turn, nodes] of [ALL_NODES, ['n1']].entries())
    test(`with ${nodes.length} sites, no token is confirmed that was wrong by half the limit before ${program} made up a pause`, (t) => {
      for (const limit of sampled([500n * MS, 250n * MS], 2, turn))
        for (const pause of [limit / 2n + 10n * MS, 390n * MS])
          for (const outage of [0n, S, 2n * S, 2_200n * MS, 2_400n * MS, 4n * S, 20n * S]) {
            const story = new TokenStory({ nodes, limit, hasChronyFile: false });
            setRoundTrips(story, 40n * MS);
            story.run(70n * S);
            story.setReachable(outage === 0n, ...nodes);
            story.tsa.pause(pause);
            slew(story, gainOf, outage);
            story.setReachable(true, ...nodes);
            slew(story, gainOf, 6n * S);
            const fates = story.outcome();
            const ofWrong = fates.filter((_, i) => -2n * (story.errors[i] ?? 0n) > limit);
            const scene = `limit ${limit / MS} ms, pause ${pause / MS} ms, outage ${outage / MS} ms`;
            t.true(ofWrong.length > 0, scene);
            t.false(ofWrong.includes('confirmed'), scene);
          }
    });

/** The token is issued while no node answers, for so long. */
function fateAfterOutage(
  story: TokenStory,
  length: bigint,
  meanwhile = (): void => undefined,
): readonly Fate[] {
  story.setReachable(false, ...ALL_NODES);
  story.issue();
  story.run(length);
  meanwhile();
  story.setReachable(true, ...ALL_NODES);
  return story.outcome();
}

test('the right token of an outage is confirmed only if chrony’s file limits the slew, or the system slews no monotonic clock', (t) => {
  t.deepEqual(fateAfterOutage(new TokenStory({ hasChronyFile: true }), 10n * S), ['confirmed']);
  t.deepEqual(fateAfterOutage(new TokenStory({ hasChronyFile: false }), 10n * S), ['plain']);
  const onWindows = new TokenStory({ hasChronyFile: false, canBeSlewed: false });
  t.deepEqual(fateAfterOutage(onWindows, 10n * S), ['confirmed']);
});

test('a chrony file that appears or vanishes after a token does not vouch for that token', (t) => {
  for (const hasChronyFile of [false, true]) {
    const story = new TokenStory({ hasChronyFile });
    const change = (): void =>
      story.tsa.handle({ kind: 'slewJudged', slew: null, isLimited: !hasChronyFile });
    t.deepEqual(fateAfterOutage(story, 10n * S, change), ['plain']);
    t.is(fateAfterOutage(story, 10n * S).at(-1), hasChronyFile ? 'plain' : 'confirmed');
  }
});

test('a token that has waited for a second site is not confirmed without a chrony file', (t) => {
  const story = new TokenStory({ hasChronyFile: false });
  story.setReachable(false, 'n2', 'n3');
  story.issue();
  story.run(12n * S);
  story.setReachable(true, 'n2');
  t.deepEqual(story.outcome(), ['plain']);
});

test('without a chrony file, a long pause still refutes, and a node’s objection is still lifted after a minute', (t) => {
  const paused = new TokenStory({ hasChronyFile: false });
  paused.tsa.pause(S);
  t.deepEqual(fateAfterOutage(paused, 30n * S), ['refuted']);

  const misled = new TokenStory({ hasChronyFile: false });
  misled.setReachable(false, 'n2', 'n3');
  misled.cluster.node('n1').clockError = 60n * S;
  misled.issue();
  misled.run(60n * S);
  misled.cluster.node('n1').clockError = 0n;
  t.deepEqual(misled.outcome(), ['plain']);
});

test('while tokens wait, a host without a chrony file compares at twice the limit, but 200 ms to 1 s apart', (t) => {
  for (const [limitMs, hasChronyFile, intervalMs] of [
    [50n, false, 200],
    [200n, false, 400],
    [1_000n, false, 1_000],
    [50n, true, 1_000],
  ] as const) {
    const story = new TokenStory({ limit: limitMs * MS, hasChronyFile });
    const before = story.timeQueries;
    story.serve(20n * S);
    t.is(Math.round(200 / (story.timeQueries - before)) * 100, intervalMs, `limit ${limitMs} ms`);
  }
});

/** A host without a chrony file, 40 ms from each site, whose gate takes 5 ms to have a token signed. */
function busyHost(limit: bigint): TokenStory {
  const story = new TokenStory({ limit, hasChronyFile: false });
  setRoundTrips(story, 40n * MS);
  story.run(70n * S);
  return story;
}

/** The tokens are 37 ms apart, so that they meet every phase of the comparisons. @returns the percentage that is confirmed */
function shareConfirmed(story: TokenStory, length: bigint): number {
  for (let left = length; left > 0n; left -= 37n * MS) {
    const request = {
      at: story.tsa.clocks().after,
      time: story.cluster.truth + (story.tsa.servedError ?? 0n),
    };
    story.run(5n * MS);
    story.issue(1, request);
    story.run(32n * MS);
  }
  const fates = story.outcome();
  return (100 * fates.filter((fate) => fate === 'confirmed').length) / fates.length;
}

const losses: Readonly<Record<string, (story: TokenStory) => void>> = {
  'its own site ends its connections': ({ cluster }) => cluster.node('n1').kill(),
  'its own site falls silent': ({ cluster }) => (cluster.node('n1').state = 'frozen'),
  'its second site ends its connections': ({ cluster }) => cluster.node('n2').kill(),
  'its second site falls silent': ({ cluster }) => (cluster.node('n2').state = 'frozen'),
};

for (const [turn, limitMs] of [500n, 100n].entries()) {
  test(`at a limit of ${limitMs} ms, a host without a chrony file has 99 % of its tokens confirmed`, (t) => {
    const share = shareConfirmed(busyHost(limitMs * MS), BigInt(runs(300, 100)) * S);
    t.log(`${share.toFixed(1)} %`);
    t.true(share >= 99, `${share} %`);
  });

  for (const [loss, begin] of sampled(Object.entries(losses), 2, turn))
    test(`at a limit of ${limitMs} ms, such a host loses only the confirmations of some seconds after ${loss}`, (t) => {
      const story = busyHost(limitMs * MS);
      begin(story);
      const share = shareConfirmed(story, 60n * S);
      t.log(`${share.toFixed(1)} % in the first minute`);
      t.true(share >= 90, `${share} %`);
      t.false(distinct(story.fates).includes('refuted'));
    });
}
