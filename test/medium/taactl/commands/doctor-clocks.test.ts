/** Tests the findings that `taactl doctor` derives from the status that a node's real clock reports, for example in holdover. */

import test from 'ava';
import type { ApprovedLeap } from '#state-machine/model.js';
import { profiles } from '#clock/core/profile.js';
import { clockStatus } from '#node/runtime/timekeeping/status.js';
import { clockFindings, standardsNotes } from '#operations/operator/doctor/clocks.js';
import { HOLDOVER_DELAY } from '#reporting/diagnosis/clock-states.js';
import { HOUR, MINUTE, NS_PER_MS, NS_PER_S, taiNs } from '#base/time/types.js';
import { alertDelay, distantSite } from '../../../support/clock/distant-site.js';
import { SimulatedWorld, symmetricPath } from '../../../support/clock/simulated-world.js';
import type { Status, Clock } from '#operations/cluster-client/messages.js';
import { receivedClock } from '../../../support/operations/received.js';

/** @param last what the clock's thread said last, and when */
const answerOf = (
  world: SimulatedWorld,
  last = { status: world.discipline.status(), mono: world.mono },
): Clock =>
  receivedClock(
    clockStatus(
      {
        clock: { limits: world.discipline.limits, reading: () => world.reading(last.mono) },
        status: { ...last.status, workerDelayMs: 0 },
        leapList: world.table,
        approvedLeap: { table: null, entries: [] } as ApprovedLeap,
      },
      { node: 'n1', site: 'tokyo', sourceName: 'UTC(NICT)' },
    ),
  );

const problemsOf = (clock: Clock): readonly string[] =>
  clockFindings({ node: 'n1', nodes: [] }, clock).flatMap(({ state, code }) =>
    state === 'note' ? [] : code,
  );

const notesOf = (clock: Clock) =>
  clockFindings({ node: 'n1', nodes: [] }, clock).filter(({ state }) => state === 'note');

test('a holdover is a note to doctor for as long as the alert waits, and then a problem', (t) => {
  t.is(HOLDOVER_DELAY, alertDelay('TaaClockInHoldover'));
  const world = distantSite({ seed: 1, roundTripMs: 11 });
  world.run(3n * HOUR);
  world.server().up = false;
  while (world.reading().state !== 'holdover') world.run(NS_PER_S);
  // The worker ticks ten times a second, and so notices the holdover at once.
  world.input({ kind: 'tick' });
  const isProblemAfter = (minutes: bigint): boolean => {
    world.run(minutes * MINUTE);
    return problemsOf(answerOf(world)).includes('clockState');
  };
  t.false(isProblemAfter(9n));
  t.is(notesOf(answerOf(world))[0]?.code, 'holdover');
  t.true(isProblemAfter(1n));
});

test('the note about a holdover between two polls of a distant reference names the bound, and blames no silence', (t) => {
  const world = distantSite({ seed: 1, roundTripMs: 32 });
  world.server().loss = 0;
  for (let second = 0; second < 3_600 && world.reading().state !== 'holdover'; second++) world.run(NS_PER_S);
  world.input({ kind: 'tick' });
  world.run(NS_PER_S);
  const [note] = notesOf(answerOf(world));
  t.is(note?.code, 'holdover');
  t.regex(
    note?.message ?? '',
    /bound of 3\d\S* ms is above taaAlarm \(30\S* ms\), and its reference last answered/,
  );
  t.notRegex(JSON.stringify(note), /silent|once its reference|restore/i);
});

test('a holdover that comes from a stalled clock thread becomes a problem, too', (t) => {
  const world = distantSite({ seed: 1, roundTripMs: 11 });
  world.run(3n * HOUR);
  world.input({ kind: 'tick' });
  const last = { status: world.discipline.status(), mono: world.mono };
  world.run(9n * MINUTE);
  t.deepEqual(problemsOf(answerOf(world, last)), []);
  world.run(MINUTE);
  t.deepEqual(problemsOf(answerOf(world, last)), ['clockState']);
});

test('doctor does not blame the firewall for a server that refused service', (t) => {
  // The status leaves out a ban that has ended by the host's clock, so the world begins now.
  const start = taiNs(BigInt(Date.now()) * NS_PER_MS);
  const world = new SimulatedWorld({ seed: 1, profile: profiles.leased, start });
  Object.assign(world.server(), { stratum: 0, refid: 'DENY' });
  world.run(MINUTE);
  t.deepEqual(problemsOf(answerOf(world)), ['clockState']);
});

test('doctor states the errors that the monitors which answer would report, and would stop the clock for', (t) => {
  const operators = { near: 'A', far: 'B' };
  const world = new SimulatedWorld({ seed: 1, monitors: ['near', 'far'], operators });
  const oneWayMs = { nict: 1n, near: 10n, far: 60n };
  for (const [name, ms] of Object.entries(oneWayMs))
    Object.assign(world.server(name), { authenticated: true, path: symmetricPath(ms * NS_PER_MS, 0n) });
  const noteAfter = (seconds: bigint): string => {
    world.run(seconds * NS_PER_S);
    return notesOf(answerOf(world)).at(-1)?.message ?? '';
  };
  t.regex(
    noteAfter(10n),
    /report an error of the reference from about 12 ms, and stop the clock from about 62 ms$/,
  );
  world.server('near').up = false;
  t.regex(
    noteAfter(10n),
    /from about 62 ms, but a false reference would not stop its clock .* that answer: 1\)/,
  );
});

test('doctor says how long a standard would carry the clock, and in an outage how long it still does', (t) => {
  const world = distantSite({ seed: 1, roundTripMs: 3, standardPpb: 100n });
  world.input({ kind: 'limits', limits: { ...world.discipline.limits, policyVersion: 1, mayCarry: true } });
  world.run(12n * HOUR);
  const [note] = notesOf(answerOf(world));
  t.regex(
    note?.message ?? '',
    /\(stratum 16, refid LOCL\) is ready; 11 h of observation prove the declared 100 ppb; .* would last 11 days$/,
  );
  world.server().up = false;
  world.run(4n * HOUR);
  const [finding] = clockFindings({ node: 'n1', nodes: [] }, answerOf(world));
  t.regex(
    finding?.message ?? '',
    /silent for 4 h, and the frequency standard carries the clock for another 1[01] days/,
  );
});

test('doctor notes a standard that two sites may share, and standards at only a minority of the voters', (t) => {
  const [plain, equipped] = [{}, { standardPpb: 100n }].map((more) =>
    answerOf(new SimulatedWorld({ seed: 1, ...more })),
  );
  /** @param addresses of the standards of three voters at three sites; null for none */
  const codesOf = (...addresses: readonly (string | null)[]): readonly string[] => {
    const clocks = addresses.map((address, i) => {
      const clock = (address === null ? plain : equipped) as Clock;
      const sources = clock.sources.map((source) => ({ ...source, address: address ?? '' }));
      return { ...clock, node: `n${i}`, site: `site${i}`, sources };
    });
    const members = clocks.map(({ node }) => ({ node, kind: 'full' }) as Status['nodes'][number]);
    return standardsNotes(members, clocks).map(({ code }) => code);
  };
  t.deepEqual(codesOf(null, null, null), []);
  t.deepEqual(codesOf('10.1.0.5', '10.2.0.5', null), []);
  t.deepEqual(codesOf('127.0.0.1', '127.0.0.1', '127.0.0.1'), []);
  t.deepEqual(codesOf('10.1.0.5', null, null), ['fewStandards']);
  t.deepEqual(codesOf('10.1.0.5', '10.1.0.5', '10.3.0.5'), ['sharedStandard']);
});

test('doctor does not say of an outage that it passes by itself, and calls it a problem once half of the holdover is spent', (t) => {
  // The oscillator has not been measured yet, so the clock lasts for less than half an hour.
  const world = distantSite({ seed: 1, roundTripMs: 11 });
  world.run(10n * MINUTE);
  world.server().up = false;
  while (world.reading().state !== 'holdover') world.run(NS_PER_S);
  world.input({ kind: 'tick' });
  world.run(NS_PER_S);
  const messages = (): string => notesOf(answerOf(world))[0]?.message ?? '';
  while (answerOf(world).carriedBy === 'reference') world.run(NS_PER_S);
  t.regex(messages(), /oscillator carries the clock for another 1\d min.*; it then stops/);
  t.false(problemsOf(answerOf(world)).includes('clockState'));
  world.run(4n * MINUTE);
  t.true(BigInt(answerOf(world).holdoverAgeNs) < HOLDOVER_DELAY);
  t.true(problemsOf(answerOf(world)).includes('clockState'));
});

test('doctor names the key of a standard that does not answer', (t) => {
  const world = distantSite({ seed: 1, roundTripMs: 3, standardPpb: 100n });
  world.server('standard').up = false;
  world.run(10n * MINUTE);
  t.regex(clockFindings({ node: 'n1', nodes: [] }, answerOf(world))[0]?.message ?? '', /AES-CMAC key/);
});
