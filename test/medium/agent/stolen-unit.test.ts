/** Tests what the agent says and announces from the report of a stolen unit to the first token of the next unit. */

import test from 'ava';
import { createValidUnit, SimulatedAgent } from '../../support/agent/simulated-agent.js';

const stolen = createValidUnit('Stolen');
const next = createValidUnit('Next');
const stranger = createValidUnit('Stranger');

/** Lets the TSA sign with this unit from now on, for a few seconds. */
function signWith(agent: SimulatedAgent, unit: typeof stolen): void {
  agent.unitFor = () => unit;
  agent.run(1);
  agent.stamp();
  agent.run(5);
}

/** The TSA goes on signing with its unit after the report, and the next unit is registered already. */
function afterTheft(): SimulatedAgent {
  const agent = new SimulatedAgent({ hasGate: true, hasProbes: true });
  agent.register([stolen.certificate]);
  signWith(agent, stolen);
  agent.register([]);
  signWith(agent, stolen);
  agent.register([next.certificate]);
  return agent;
}

test('a unit that was taken off the register is a problem, and is not offered for approval', (t) => {
  const agent = afterTheft();
  signWith(agent, stolen);
  t.deepEqual(agent.findings, ['problem SIGNER_UNREGISTERED']);
  t.deepEqual(agent.taa.announced, []);
});

test('the first good token ends the alarm about a stolen unit', (t) => {
  const agent = afterTheft();
  signWith(agent, next);
  t.deepEqual(agent.findings, []);
});

test('the alarm about a stolen unit ends when the unit that the TSA has moved to is registered', (t) => {
  const agent = afterTheft();
  signWith(agent, stranger);
  t.deepEqual(agent.taa.announced, [stranger.certificate]);
  agent.register([stranger.certificate]);
  agent.run(5);
  t.deepEqual(agent.findings, []);
});

test('a signer that was never registered keeps its ten minutes after a theft', (t) => {
  const agent = afterTheft();
  signWith(agent, stranger);
  signWith(agent, next);
  agent.run(540);
  t.deepEqual(agent.findings, ['problem SIGNER_UNREGISTERED', 'note UNIT_AWAITS_APPROVAL']);
  agent.run(180);
  t.deepEqual(agent.findings, []);
});

test('the alarm stays while a TSA signs with its stolen unit and a good one in turn', (t) => {
  const agent = afterTheft();
  for (const unit of [next, stolen, next]) signWith(agent, unit);
  t.deepEqual(agent.findings, ['problem SIGNER_UNREGISTERED']);
  t.deepEqual(agent.taa.announced, []);
});

test('an agent that starts after the theft learns from the node that the unit in use is stolen', (t) => {
  const agent = afterTheft();
  agent.restart();
  agent.register([next.certificate]);
  signWith(agent, stolen);
  t.deepEqual(agent.taa.announced, [stolen.certificate]);
  agent.register([next.certificate], [stolen.certificate]);
  t.deepEqual(agent.findings, ['problem SIGNER_UNREGISTERED']);
  agent.run(5);
  t.deepEqual(agent.taa.announced, []);
  agent.register([next.certificate]);
  signWith(agent, next);
  t.deepEqual(agent.findings, []);
});

test('an announced file with a stolen key is called stolen, and not said to await approval', (t) => {
  const agent = new SimulatedAgent({ hasGate: false, hasProbes: false });
  agent.filedUnits = [stolen.certificate];
  agent.register([next.certificate], [stolen.certificate]);
  t.deepEqual(agent.findings, ['note UNIT_STOLEN']);
});
