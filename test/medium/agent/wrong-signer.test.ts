/**
 * Tests how often the agent probes its TSA after a probe returned a token that was signed with a wrong key. Such a token makes the agent
 * report its host as unhealthy. Time is simulated.
 */

import test from 'ava';
import { createValidUnit, SimulatedAgent } from '../../support/agent/simulated-agent.js';

const approved = createValidUnit('approved');
const unapproved = createValidUnit('unapproved');

/** A gate with one round an hour, at the moment at which its wrong signer makes it unhealthy. */
function unhealthyGate(maxPerDay = 5_760): SimulatedAgent {
  const agent = new SimulatedAgent({ hasGate: true, hasProbes: true, requireRegisteredUnit: true });
  agent.probe = { everyMs: 3_600_000, maxPerDay };
  agent.restart();
  agent.unitFor = () => approved;
  agent.register([approved.certificate]);
  agent.run(600);
  agent.unitFor = () => unapproved;
  agent.stamp();
  for (let step = 0; step < 100 && agent.health === 'OPEN'; step++) agent.run(0.1);
  return agent;
}

/** The whole seconds between the agent's requests of the next `seconds`, without the short waits within a round. */
function longPauses(agent: SimulatedAgent, seconds: number): readonly number[] {
  const first = agent.requests.length - 1;
  agent.run(seconds);
  const times = agent.requests.slice(first).map(({ ms }) => ms);
  const pauses = times.slice(1).map((ms, i) => Math.floor((ms - (times[i] ?? 0)) / 1000));
  return pauses.filter((pause) => pause > 1);
}

test('a host whose TSA signed with a wrong key for five seconds is healthy a few seconds after the repair', (t) => {
  for (const maxPerDay of [5_760, 1_152]) {
    const agent = unhealthyGate(maxPerDay);
    agent.run(5);
    t.is(agent.health, 'NO_REGISTERED_SIGNER');
    agent.unitFor = () => approved;
    agent.run(6);
    t.is(agent.health, 'OPEN');
    t.deepEqual(longPauses(agent, 3_700), [3_600], 'the usual pause returns');
  }
});

test('while a wrong signer lasts, the pauses between rounds double until they are the usual one', (t) => {
  const agent = unhealthyGate();
  t.deepEqual(longPauses(agent, 11_500), [2, 4, 8, 16, 32, 64, 128, 256, 512, 1_024, 2_048, 3_600, 3_600]);
  t.is(agent.health, 'NO_REGISTERED_SIGNER');
});

test('the pauses also double if the TSA then objects to every probe', (t) => {
  const agent = unhealthyGate();
  agent.tsa.answersProbes = false;
  const before = agent.requests.length;
  agent.run(600);
  t.true(agent.requests.length - before <= 12);
});

test('a wrong signer that comes and goes costs no more than the budget', (t) => {
  const agent = unhealthyGate(480);
  const before = agent.requests.length;
  for (let minute = 0; minute < 60; minute++) {
    agent.unitFor = () => (minute % 10 === 9 ? approved : unapproved);
    agent.register(minute % 2 === 0 ? [approved.certificate] : []);
    agent.run(60);
  }
  // An hour may spend its own share, and the share that was saved before it.
  t.true(agent.requests.length - before <= (2 * 480) / 24);
});

test('a closed agent sends no probe, although its host is unhealthy for a wrong signer', (t) => {
  const agent = unhealthyGate();
  agent.hostOffsetMs = 2_000;
  const before = agent.requests.length;
  agent.run(120);
  t.is(agent.requests.length, before);
});

test('if only probes reach the unregistered one of two units, the finding names the setting, and a client ends the hurry', (t) => {
  const agent = unhealthyGate();
  agent.unitFor = (sender) => (sender === 'agent' ? unapproved : approved);
  agent.run(10);
  const found = agent.stored?.findings?.find(({ code }) => code === 'NO_REGISTERED_SIGNER');
  t.regex(found?.message ?? '', /gate\.probe\.policy/);
  t.is(agent.stamp(), 'granted');
  t.deepEqual(longPauses(agent, 3_700), [3_600]);
  t.is(agent.health, 'OPEN');
});
