/** Tests the agent's reports to the TAA about a wrong clock and about withheld tokens. Times are seconds after noon. */

import test from 'ava';
import { SimulatedAgent } from '../../support/agent/simulated-agent.js';

const agentWith = (checks: 'gate' | 'probes' | 'neither'): SimulatedAgent =>
  new SimulatedAgent({ hasGate: checks === 'gate', hasProbes: checks !== 'neither' });

const inDoubt = (agent: SimulatedAgent, ...times: readonly number[]): readonly number[] =>
  times.filter((time) => agent.isInDoubt(time));

function stepHostClock(agent: SimulatedAgent, offsetS: number, durationS: number): void {
  agent.hostOffsetMs = 1000 * offsetS;
  agent.run(durationS);
  agent.hostOffsetMs = 0;
}

test('without the gate, a disagreement of any length puts in doubt what the clock could write until the lease ends', (t) => {
  for (const offset of [-60, 2, 9 * 3_600, -400 * 86_400])
    for (const duration of [0.5, 300]) {
      const agent = agentWith('neither');
      agent.run(70);
      stepHostClock(agent, offset, duration);
      agent.run(5);
      const first = 69 + offset;
      const last = 240 + offset;
      t.deepEqual(inDoubt(agent, first - 10, first, last, last + 10), [first, last]);
      t.is(agent.taa.faults.length, 1);
    }
});

test('the agent reports no clock that is inside the limit, or whose tokens the gate checks', (t) => {
  for (const [checks, offset] of [
    ['neither', 0.49],
    ['gate', -60],
  ] as const) {
    const agent = agentWith(checks);
    stepHostClock(agent, offset, 10);
    t.deepEqual(agent.taa.faults, []);
  }
});

test('the agent says so while the present lies in a period that it has reported, also after a restart', (t) => {
  const agent = agentWith('neither');
  stepHostClock(agent, 300, 1);
  agent.restart();
  const findings = [100, 300, 100].map((seconds) => {
    agent.run(seconds);
    return agent.findings;
  });
  t.deepEqual(findings, [[], ['problem TIME_IN_DOUBT'], []]);
});

test('a clock that drifts on lengthens its doubt by seconds, and not by a lease', (t) => {
  const agent = agentWith('neither');
  for (const offset of [1, 2, 3, 4]) stepHostClock(agent, offset, 2);
  agent.run(5);
  t.deepEqual(inDoubt(agent, 187, 200), [187]);
});

test('a second step of the clock is reported while the lease runs, and not afterwards', (t) => {
  const agent = agentWith('neither');
  stepHostClock(agent, -1_000, 10);
  stepHostClock(agent, -2_000, 180);
  stepHostClock(agent, -3_000, 10);
  t.deepEqual(inDoubt(agent, -999, -1_989), [-999, -1_989]);
  t.is(agent.taa.faults.length, 2);
});

test('a disagreement outlasts a kill, and a later fault that reaches the TAA first', (t) => {
  const agent = agentWith('neither');
  agent.taa.isReachable = false;
  stepHostClock(agent, -60, 1);
  agent.restart();
  t.deepEqual(agent.findings, ['note FAULT_NOT_RECORDED']);
  agent.taa.faults.push({ at: (agent.stored?.faults[0]?.at ?? 0n) + 5n, from: 0n, until: 0n, offset: 1n });
  agent.taa.isReachable = true;
  agent.run(5);
  t.deepEqual([inDoubt(agent, -60), agent.stored?.faults], [[-60], []]);
});

test('a clock that is wrong at the start is reported only if the last run did not close its outputs', (t) => {
  for (const isKilled of [true, false]) {
    const agent = agentWith('neither');
    agent.run(10);
    if (!isKilled) agent.monitor.stop(() => undefined);
    agent.ms += 1_000_000;
    agent.hostOffsetMs = -60_000;
    agent.restart();
    agent.run(1);
    t.deepEqual(inDoubt(agent, -50, 120, 900), isKilled ? [-50, 120] : []);
  }
});

test('a clock that is wrong after a power cut puts no time from before the boot in doubt', (t) => {
  const agent = agentWith('neither');
  agent.run(10);
  agent.ms += 1_000_000;
  agent.bootMs = agent.ms - 20_000;
  agent.hostOffsetMs = -60_000;
  agent.restart();
  agent.run(1);
  t.deepEqual(inDoubt(agent, -50, 120, 900), []);
});

test('after a kill, a clock that is behind is in doubt until it shows the end of the lease, as a status file lets it', (t) => {
  const agent = agentWith('neither');
  agent.run(10);
  agent.ms += 1_000_000;
  agent.hostOffsetMs = -75_000;
  agent.restart();
  agent.run(1);
  t.deepEqual(inDoubt(agent, -60, 175, 260), [-60, 175]);
});

test('without the gate, a wrong probe stops the TSA, and its times stay in doubt for as long as it answers', (t) => {
  const agent = agentWith('probes');
  agent.tsa.offsetMs = -60_000;
  agent.run(1_500);
  t.is(agent.monitor.status.closed, 'tsa');
  const written = Array.from({ length: 1_500 }, (_, second) => second - 60);
  t.deepEqual(inDoubt(agent, ...written), written);
  t.true(agent.taa.faults.length <= 6);
  agent.tsa.offsetMs = 0;
  while (!agent.isTsaRunning && agent.ms < 3_600_000) agent.run(10);
  t.deepEqual([agent.isTsaRunning, agent.isInDoubt(agent.ms / 1000)], [true, false]);
});

test('a restart lets a stopped TSA run on trial, which is reported unless probes confirm its clock', (t) => {
  for (const answersProbes of [true, false]) {
    const agent = agentWith('probes');
    agent.tsa.offsetMs = -60_000;
    agent.run(1);
    agent.ms = 1_000_000;
    Object.assign(agent.tsa, { offsetMs: 0, answersProbes });
    agent.restart();
    t.true(agent.isTsaRunning);
    agent.run(181);
    t.is(agent.isTsaRunning, answersProbes);
    t.deepEqual(inDoubt(agent, 500, 940, 1_120), answersProbes ? [] : [940, 1_120]);
  }
});

test('tokens that may have lost their record are a finding', (t) => {
  const agent = agentWith('gate');
  const tokenLog = { ...agent.client.tokenLog(), unchecked: 7, unlistedUntil: 1_800_000_000_000_000_000n };
  Object.assign(agent.client, { tokenLog: () => tokenLog });
  agent.run(5);
  t.deepEqual(agent.findings, ['note TOKENS_UNCHECKED', 'note TOKENS_UNLISTED']);
});

test('wrong tokens without an answered probe are all counted on record, and do not close the gate', (t) => {
  const agent = agentWith('gate');
  Object.assign(agent.tsa, { offsetMs: 1_400, answersProbes: false });
  for (let i = 0; i < 106; i++) {
    t.is(agent.stamp(), 'wrongTime');
    agent.run(1);
  }
  t.deepEqual(agent.findings, ['problem TSA_CLOCK_UNCONFIRMED']);
  agent.restart();
  agent.run(200);
  t.deepEqual(
    agent.taa.wrongTokens.map(({ count }) => count),
    [1, 105],
  );
  agent.tsa.offsetMs = 0;
  t.deepEqual([agent.stamp(), agent.taa.faults], ['granted', []]);
});

test('reports of withheld tokens reach back to the last probe without a gap, and bound each error', (t) => {
  const agent = agentWith('gate');
  agent.run(1);
  agent.tsa.answersProbes = false;
  agent.run(100);
  for (const offsetMs of [-60_000, 5_000, -600_000]) {
    agent.tsa.offsetMs = offsetMs;
    agent.stamp();
    agent.run(10);
  }
  agent.restart();
  agent.run(300);
  const seconds = (ns = 0n) => Math.round(Number(ns) / 1e10) * 10;
  const [first, second] = agent.taa.wrongTokens;
  t.is(seconds((first?.from ?? 0n) - (first?.clock?.from ?? 0n)), 100);
  t.is(second?.clock?.from, first?.until);
  t.deepEqual([second?.clock?.low, second?.clock?.high].map(seconds), [-600, 10]);
});

test('withheld tokens that wait for their report are reported as soon as probes decide about the clock', (t) => {
  for (const offsetMs of [0, 1_400]) {
    const agent = agentWith('gate');
    Object.assign(agent.tsa, { offsetMs: 1_400, answersProbes: false });
    for (let i = 0; i < 3; i++) {
      agent.stamp();
      agent.run(10);
    }
    const counts = () => agent.taa.wrongTokens.map(({ count }) => count);
    t.deepEqual(counts(), [1]);
    Object.assign(agent.tsa, { offsetMs, answersProbes: true });
    agent.run(90);
    t.deepEqual(counts(), [1, 2]);
  }
});

test('an old token is not reported if a probe then finds the clock right', (t) => {
  const agent = agentWith('gate');
  agent.run(1);
  agent.tsa.offsetMs = -60_000;
  agent.stamp();
  agent.tsa.offsetMs = 0;
  agent.run(5);
  agent.tsa.answersProbes = false;
  agent.run(70);
  t.deepEqual(agent.taa.wrongTokens, []);
});

test('the agent states only the checks that it makes at the moment', (t) => {
  const gate = agentWith('gate');
  const probes = agentWith('probes');
  t.deepEqual(gate.monitor.interlockReport, { checks: 'token', probed: false, records: false });
  for (const agent of [gate, probes]) {
    agent.taa.hasRecordingUnit = true;
    agent.run(3);
  }
  t.deepEqual(gate.monitor.interlockReport, { checks: 'token', probed: true, records: true });
  t.deepEqual(probes.monitor.interlockReport, { checks: 'hostClock', probed: true, records: false });
  t.deepEqual([gate.findings, probes.findings], [[], ['problem RECORDING_NEEDS_GATE']]);
  probes.tsa.answersProbes = false;
  probes.run(60);
  t.false(probes.monitor.interlockReport.probed);
});

test('a missing second site and tokens that wait too long are findings', (t) => {
  const agent = agentWith('gate');
  const tokenLog = { isActive: true, waiting: 5, recorded: 0, expired: 0, refusal: null };
  agent.client.tokenLog = () => tokenLog;
  agent.client.secondSite = () => 'unreachable';
  agent.run(610);
  t.deepEqual(agent.findings, ['problem TOKENS_AWAIT_RECORD', 'note NO_SECOND_SITE']);
  tokenLog.recorded = 1;
  agent.run(3);
  t.deepEqual(agent.findings, ['note NO_SECOND_SITE']);
});

for (const [offsetMs, accuracyMs, isReported, findings] of [
  [300, 10, true, ['note ACCURACY_DISPROVED']],
  [-300, 10, true, ['note ACCURACY_DISPROVED']],
  [300, 400, true, []],
  [0, 10, false, []],
] as const)
  test(`probes of a TSA that is off by ${offsetMs} ms and states ±${accuracyMs} ms ${findings.length > 0 ? 'disprove' : 'leave'} its accuracy`, (t) => {
    const agent = agentWith('gate');
    Object.assign(agent.tsa, { offsetMs, profile: { accuracyMs } });
    agent.run(70);
    const { probedOffset } = agent.monitor.interlockReport;
    const error = BigInt(offsetMs * 1e6);
    t.is(probedOffset !== undefined && probedOffset.low <= error && error <= probedOffset.high, isReported);
    t.deepEqual<unknown, unknown>([agent.findings, agent.stamp()], [findings, 'granted']);
    agent.tsa.offsetMs = 0;
    agent.run(70);
    t.deepEqual([agent.findings, agent.monitor.interlockReport.probedOffset], [[], undefined]);
  });

for (const checks of ['gate', 'probes'] as const)
  test(`with ${checks}, a wrong probe is stated across a restart until probes confirm the clock, and an audit is then requested`, (t) => {
    const agent = agentWith(checks);
    agent.run(5);
    agent.tsa.offsetMs = -2_000;
    agent.run(70);
    agent.restart();
    const { low = 0n, high = 0n } = agent.monitor.interlockReport.wrongProbe ?? {};
    t.true(low <= -2_000_000_000n && -2_000_000_000n <= high);
    agent.run(2);
    t.is(agent.taa.requestedAudits, 0);
    agent.tsa.offsetMs = 0;
    agent.run(20);
    t.deepEqual([agent.monitor.interlockReport.wrongProbe, agent.taa.requestedAudits], [undefined, 1]);
  });

test('withheld tokens are all counted on record after the TAA was unreachable', (t) => {
  const agent = agentWith('gate');
  agent.run(1);
  agent.taa.isReachable = false;
  agent.tsa.answersProbes = false;
  agent.tsa.offsetMs = 5_000;
  for (let token = 0; token < 3; token++) {
    agent.stamp();
    agent.run(10);
  }
  agent.taa.isReachable = true;
  agent.run(400);
  t.deepEqual(
    agent.taa.wrongTokens.map(({ count }) => count),
    [1, 2],
  );
});
