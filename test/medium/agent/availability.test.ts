/** Tests how the agent detects that the TSA behind its gate is down or back, which it reports to load balancers. Time is simulated. */

import test from 'ava';
import { ProbeSchedule } from '#agent/core/probe-schedule.js';
import { SYSTEM_FAILURE, TIME_NOT_AVAILABLE } from '#agent/core/tokens.js';
import { UpstreamTimeout } from '#agent/upstream.js';
import { DAY, HOUR, NS_PER_S } from '#base/time/types.js';
import { SimulatedAgent, type Mishap } from '../../support/agent/simulated-agent.js';

const answer = (status: number, body: Uint8Array = new Uint8Array(0)): Mishap => ({
  afterMs: 4,
  result: { status, body },
});
const KILLED: Mishap = {
  afterMs: 1,
  result: Object.assign(new Error('connect ECONNREFUSED 127.0.0.1:8080'), { code: 'ECONNREFUSED' }),
};
const HUNG: Mishap = { afterMs: 10_000, result: new UpstreamTimeout('no response within 10000 ms') };
const REFUSALS = [
  answer(503),
  answer(404),
  answer(302),
  answer(200, Buffer.from('<h1>Maintenance</h1>')),
  answer(200, SYSTEM_FAILURE),
  answer(200, TIME_NOT_AVAILABLE),
];

/** Its first round is over, and the next is 50 s away. */
function servingGate(): SimulatedAgent {
  const agent = new SimulatedAgent({ hasGate: true, hasProbes: true });
  agent.run(10);
  return agent;
}

/** A client asks once a second. @returns after how many seconds the balancer learnt that the TSA is down; null if it did not */
function serve(agent: SimulatedAgent, seconds: number): number | null {
  for (let second = 1; second <= seconds; second++) {
    agent.clientAsks();
    agent.run(1);
    if (agent.health !== 'OPEN') return second;
  }
  return null;
}

test('a TSA that is killed is down 3 s after its last token, one that refuses after 10 s, and each is back within 3 s without any client', (t) => {
  for (const mishap of [KILLED, ...REFUSALS]) {
    const agent = servingGate();
    serve(agent, 5);
    agent.mishap = () => mishap;
    t.is(serve(agent, 30), mishap === KILLED ? 3 : 10);
    t.deepEqual([agent.health, agent.isTsaRunning], ['TSA_DOWN', true]);
    t.like(agent.stored?.findings?.[0], { level: 'problem', code: 'TSA_DOWN' });
    agent.mishap = () => null;
    agent.run(3);
    t.deepEqual([agent.health, agent.stored?.findings], ['OPEN', []]);
  }
});

test('only a token ends an outage, whatever a restarting TSA answers', (t) => {
  for (const mishap of [...REFUSALS, answer(401), answer(429)]) {
    const agent = servingGate();
    serve(agent, 5);
    agent.mishap = () => KILLED;
    serve(agent, 30);
    agent.mishap = () => mishap;
    for (let second = 0; second < 70; second++, agent.run(1)) t.is(agent.health, 'TSA_DOWN');
    agent.mishap = () => null;
    agent.run(3);
    t.is(agent.health, 'OPEN');
  }
});

test('a TSA that grants one token in 5 s stays in service, and its clients get most tokens', (t) => {
  for (const status of [503, 429]) {
    const agent = servingGate();
    const tokens = { agent: 0, client: 0 };
    let grantedMs = 0;
    agent.mishap = (sender) => {
      if (agent.ms - grantedMs < 5_000) return answer(status);
      grantedMs = agent.ms;
      tokens[sender] += 1;
      return null;
    };
    t.is(serve(agent, 300), null);
    t.true(tokens.client >= 50, JSON.stringify(tokens));
    for (let tenth = 0; tenth < 1_200; tenth++, agent.run(0.1)) t.is(agent.health, 'OPEN', 'without clients');
  }
});

test('a hung TSA is down 3 s and one timeout after the first request that it leaves waiting', (t) => {
  const agent = servingGate();
  agent.mishap = () => HUNG;
  t.is(serve(agent, 30), 14);
  agent.mishap = () => null;
  agent.run(11);
  t.is(agent.health, 'OPEN');
});

test('an outage of an hour costs none of the budget, and the clock is confirmed right after it', (t) => {
  const agent = servingGate();
  const budget = agent.stored?.probing.budgetFullAt;
  agent.mishap = () => KILLED;
  // Without any client, the next round finds the outage.
  agent.run(55);
  t.is(agent.health, 'TSA_DOWN');
  agent.requests.length = 0;
  agent.run(3_600);
  const pauses = agent.requests.slice(1).map(({ ms }, i) => ms - (agent.requests[i]?.ms ?? 0));
  t.true(agent.requests.length < 1_900 && Math.max(...pauses) <= 2_250, `${agent.requests.length} requests`);
  t.deepEqual([agent.health, agent.stored?.probing.budgetFullAt], ['TSA_DOWN', budget]);
  agent.mishap = () => null;
  agent.run(6);
  t.deepEqual([agent.health, agent.findings], ['OPEN', []]);
});

test('an overloaded TSA stays in service while any client gets a token, even if all requests of the agent fail', (t) => {
  for (const overload of [HUNG, answer(503)]) {
    const agent = servingGate();
    let asked = 0;
    agent.mishap = (sender) => (sender === 'client' && asked++ % 2 === 0 ? null : overload);
    t.is(serve(agent, 130), null);
    t.true(agent.requests.some(({ hasMishap }) => hasMishap));
  }
});

test('a slow TSA with few clients stays in service', (t) => {
  const agent = servingGate();
  agent.mishap = () => ({ afterMs: 8_000 });
  for (let client = 0; client < 10; client++) {
    agent.clientAsks();
    for (let second = 0; second < 15; second++, agent.run(1)) t.is(agent.health, 'OPEN');
  }
});

test('a client that sends only bad requests takes no host out of service, and delays no round', (t) => {
  const roundsOf = ({ requests }: SimulatedAgent) =>
    requests.filter(({ isInRound }) => isInRound).map(({ ms }) => ms);
  for (const maxPerDay of [5_760, 480]) {
    const quiet = servingGate();
    const pestered = servingGate();
    for (const agent of [quiet, pestered]) Object.assign(agent, { probe: { maxPerDay } }).restart();
    pestered.mishap = (sender) => (sender === 'client' ? answer(500) : null);
    quiet.run(600);
    t.is(serve(pestered, 600), null);
    t.deepEqual(roundsOf(pestered), roundsOf(quiet));
    const checks = pestered.requests.length - quiet.requests.length;
    t.true(checks >= 6 && checks <= 6 + maxPerDay / 144, `${checks} checks`);
  }
});

test('a client that has used up the checks hides neither a killed nor a hung TSA', (t) => {
  for (const [mishap, within] of [
    [KILLED, 4],
    [HUNG, 15],
  ] as const) {
    const agent = servingGate();
    agent.mishap = (sender) => (sender === 'client' ? answer(500) : null);
    serve(agent, 20);
    agent.mishap = () => mishap;
    t.not(serve(agent, within), null);
    agent.mishap = () => null;
    agent.run(11);
    t.is(agent.health, 'OPEN');
  }
});

test('rounds and checks together stay within the budget of a day', (t) => {
  // Rounds that take all they get, rounds that take little, and the one after the other.
  for (const greedyFrom of [0n, 23n * HOUR, DAY]) {
    const schedule = new ProbeSchedule(600n * NS_PER_S, 480, true);
    let tokens = 0;
    let checks = 0;
    for (let now = DAY; now < 2n * DAY; now += 10n * NS_PER_S) {
      if (schedule.nextRoundAt(now) <= now) {
        const probes = now - DAY >= greedyFrom ? 10 : 1;
        for (let probe = 0; probe < probes; probe++, tokens++) schedule.probeSent(now, probe === 0);
        schedule.roundEnded(now, probes === 1);
      }
      if (!schedule.mayCheck(now, 'noResponse')) continue;
      schedule.checkAnswered(now);
      checks += 1;
    }
    t.true(tokens + checks <= 480 && checks >= 24, `${tokens} probes and ${checks} checks`);
  }
});

test('refusals count only once a probe with the present settings has got a token, in this run or an earlier one', (t) => {
  for (const refusal of REFUSALS) {
    const agent = servingGate();
    agent.mishap = () => refusal;
    agent.restart();
    agent.run(1);
    t.is(agent.health, 'TSA_DOWN');
    Object.assign(agent, { probe: { hash: 'sha512' } }).restart();
    t.is(serve(agent, 20), null);
    agent.mishap = () => KILLED;
    t.not(serve(agent, 4), null);
  }
});

test('a TSA that objects to the requests of the agent is not down, and without a gate none is', (t) => {
  const gate = servingGate();
  const prober = new SimulatedAgent({ hasGate: false, hasProbes: true });
  gate.mishap = (sender) => answer(sender === 'agent' ? 401 : 500);
  t.is(serve(gate, 70), null);
  prober.mishap = () => KILLED;
  prober.run(70);
  t.is(prober.health, 'OPEN');
});
