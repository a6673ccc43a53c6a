/** Tests that subscribers get one notice when no site can audit any more. The test cluster has two auditing nodes, n1 and n2, and a witness member, w1. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import type { Command } from '#state-machine/commands/commands.js';
import { MINUTE, type ClockState } from '#base/time/types.js';
import { bornAt, START, type Cluster } from '../../../support/state-machine/cluster.js';
import { clockChange } from '../../../support/state-machine/doubt-stories.js';
import { holdoverCommand, sampleCommand } from '../../../support/state-machine/outage-story.js';

const timeOf = (minute: number): bigint => START + BigInt(minute) * MINUTE;

/** Each method returns the notices about the whole service that its commands have caused. */
class Clocks {
  readonly #cluster: Cluster;

  /** @param nodes those that take a sample at minute 0 */
  constructor(nodes: readonly string[], version = SUPPORTED_VERSION) {
    this.#cluster = bornAt(version);
    this.at(0, sampleCommand(), ...nodes);
  }

  at(minute: number, command: Command, ...nodes: readonly string[]): readonly string[] {
    return nodes.flatMap((node) => {
      this.#cluster.now = timeOf(minute);
      this.#cluster.restart();
      const step = this.#cluster.propose(node, command);
      if (!step.accepted) throw new Error(step.reason);
      const kinds = step.records.map((record) => record.get('kind'));
      return kinds.filter((kind) => kind === 'auditsStopped' || kind === 'auditsResumed');
    });
  }

  become(minute: number, to: ClockState, ...nodes: readonly string[]): readonly string[] {
    return this.at(minute, clockChange(timeOf(minute), 'holdover', to, 'a test'), ...nodes);
  }

  loseReference(minute: number, ...nodes: readonly string[]): readonly string[] {
    return this.at(minute, holdoverCommand(START, timeOf(minute), timeOf(90)), ...nodes);
  }
}

test('the stop of the last auditing clock causes one notice, and the first clock that is back another', (t) => {
  const clocks = new Clocks(['n1', 'n2', 'w1']);
  t.deepEqual(clocks.become(1, 'quarantined', 'n1'), []);
  t.deepEqual(clocks.become(2, 'quarantined', 'n2'), ['auditsStopped']);
  t.deepEqual(clocks.become(2, 'quarantined', 'w1'), []);
  t.deepEqual(clocks.become(3 * 24 * 60, 'synchronised', 'w1'), [], 'a witness audits nobody');
  t.deepEqual(clocks.become(3 * 24 * 60, 'synchronised', 'n1'), ['auditsResumed']);
  t.deepEqual(clocks.become(3 * 24 * 60, 'synchronised', 'n2'), []);
});

test('in an outage of the reference, the service stops with the majority that confirms its audits', (t) => {
  const clocks = new Clocks(['n1', 'n2', 'w1']);
  t.deepEqual(clocks.loseReference(12, 'n1', 'n2', 'w1'), []);
  t.deepEqual(clocks.become(80, 'outOfTolerance', 'w1'), []);
  t.deepEqual(clocks.become(85, 'outOfTolerance', 'n2'), ['auditsStopped']);
  t.deepEqual(clocks.at(86, sampleCommand('holdover', 'monitor'), 'n1'), []);
  t.deepEqual(clocks.at(87, sampleCommand('holdover'), 'n1'), ['auditsResumed']);
});

test('a node that has been gone for half an hour does not count as a site that audits', (t) => {
  const clocks = new Clocks(['n1', 'n2']);
  clocks.at(30, sampleCommand(), 'n1');
  t.deepEqual(clocks.become(31, 'quarantined', 'n1'), ['auditsStopped']);
});

test('a disruption of all clocks causes the notice only once they wait for their reference', (t) => {
  const clocks = new Clocks(['n1', 'n2']);
  t.deepEqual(clocks.become(1, 'disrupted', 'n1', 'n2'), []);
  t.deepEqual(clocks.become(1, 'acquiring', 'n1', 'n2'), []);
  const jump = { kind: 'clockAnomaly', code: 'referenceJumped', source: '', detail: '' } as const;
  t.deepEqual(clocks.at(1, jump, 'n1', 'n2'), ['auditsStopped']);
});

test('a cluster that has never served, or runs state machine version 10, sends no such notice', (t) => {
  t.deepEqual(new Clocks([]).become(1, 'quarantined', 'n1', 'n2'), []);
  t.deepEqual(new Clocks(['n1', 'n2'], 10).become(1, 'quarantined', 'n1', 'n2'), []);
});
