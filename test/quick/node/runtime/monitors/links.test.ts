/** Tests how three nodes detect and report faults of the links between them, where a link passes everything, only small messages, or nothing. */

import test, { type ExecutionContext } from 'ava';
import { LinkMonitor } from '#node/runtime/monitors/links.js';
import { decodeLinkReport, encodeLinkReport } from '#platform/wire/peers/link-report.js';
import type { PeerMessageKind, PeerNetwork } from '#platform/wire/peers/peer-network.js';
import { criticalSites } from '#evidence/members/membership.js';

const names = ['a', 'b', 'c'];
const placement = {
  quorum: 2,
  distinctSites: 2,
  members: names.map((id) => ({ id, site: id, kind: 'full' })),
};

/** @param running the nodes that have a monitor; the others are connected, but send no report */
function network(t: ExecutionContext, running = names, firstChecks = 3) {
  /** `forgotten`: the connection of the append lane is dead, and a new one would pass. */
  const faults = new Map<string, 'small' | 'none' | 'forgotten'>();
  const redials: string[] = [];
  const handlers = new Map<string, (from: string, kind: PeerMessageKind, bytes: Uint8Array) => void>();
  const logged: string[] = [];
  const shared = new Map<string, readonly string[]>();
  const monitors = new Map<string, LinkMonitor>();
  for (const node of running) {
    const others = names.filter((name) => name !== node);
    const monitor = new LinkMonitor({
      node,
      connections: () => new Map(others.map((from) => [from, faults.get(from + node) !== 'none'])),
      send: (to, _lane, kind, bytes) => {
        const fault = faults.get(node + to);
        if (fault === undefined || (fault !== 'none' && bytes.length < 1400))
          handlers.get(to)?.(node, kind, bytes);
        return true;
      },
      redial: (from) => {
        redials.push(from + node);
        if (faults.get(from + node) === 'forgotten') faults.delete(from + node);
      },
      sharedNames: () => shared,
      logger: { notify: ({ severity, code }) => logged.push(`${node} ${severity} ${code}`) },
    });
    const onMessage: PeerNetwork['onMessage'] = (handler) => handlers.set(node, handler);
    monitor.attach({ onMessage })(() => t.fail('reports and probes go no further'));
    monitors.set(node, monitor);
    t.teardown(() => monitor.close());
  }
  const check = (times: number): void => {
    for (let time = 0; time < times; time++) for (const monitor of monitors.values()) monitor.check();
  };
  check(firstChecks);
  return { redials, faults, shared, logged, check, a: monitors.get('a') as LinkMonitor };
}

test('a link between two other members that loses large messages makes the third site critical, until it is healed', (t) => {
  const { faults, logged, check, a } = network(t);
  faults.set('bc', 'small');
  check(2);
  t.deepEqual(a.broken, [], 'a short loss is not reported');
  check(5);
  t.deepEqual(a.broken, [{ from: 'b', to: 'c', passesSmallMessages: true }]);
  t.deepEqual(criticalSites(placement, undefined, a.broken), ['a']);
  faults.clear();
  check(3);
  t.deepEqual(a.broken, []);
  t.deepEqual(logged, ['c alarm LINK_BROKEN', 'c info LINK_BROKEN']);
});

test('the MTU is blamed only if a new connection loses large messages too', (t) => {
  const { faults, redials, logged, check, a } = network(t);
  check(10);
  t.deepEqual(redials, [], 'a sound link keeps its connection');
  faults.set('ba', 'forgotten');
  check(10);
  t.deepEqual([redials.splice(0), logged], [['ba'], []]);
  faults.set('ba', 'small');
  check(10);
  t.deepEqual(redials, ['ba']);
  t.like(a.warnings, [{ peer: 'b', kind: 'losesLargeMessages' }]);
  t.regex(a.warnings[0]?.message ?? '', /MTU/);
});

test('a node that has just started reports no fault while it still dials its peers', (t) => {
  const { faults, check, a } = network(t, ['a'], 0);
  const status = () => a.statuses([{ name: 'b', silent: true, answered: 0 }])[0];
  faults.set('ba', 'none');
  check(3);
  t.like(status(), {
    connection: 'LINK_CHECK_UNSPECIFIED',
    clockDatagrams: 'LINK_CHECK_UNSPECIFIED',
    problem: '',
  });
  check(1);
  t.like(status(), { connection: 'LINK_CHECK_FAILED' });
});

test('the network is blamed first only if another member hears the peer', (t) => {
  const { faults, check, a } = network(t);
  const problem = (): string => a.statuses([])[0]?.problem ?? '';
  faults.set('ba', 'none');
  check(6);
  t.regex(problem(), /although b runs; check that address, the firewalls/);
  faults.set('bc', 'none');
  check(6);
  t.regex(problem(), /check first that b runs/);
});

test('a member that nobody hears has no broken links, and one that somebody hears has', (t) => {
  const { faults, logged, check, a } = network(t);
  for (const link of ['ca', 'cb', 'ac', 'bc']) faults.set(link, 'none');
  check(10);
  t.deepEqual([a.broken, logged], [[], []]);
  faults.delete('cb');
  faults.delete('bc');
  check(6);
  t.deepEqual(a.broken, [{ from: 'c', to: 'a', passesSmallMessages: false }]);
});

test('large messages from a program that sends no probes are unknown, and a silent clock is named', (t) => {
  const { check, a } = network(t, ['a', 'b']);
  check(10);
  const statuses = a.statuses([{ name: 'b', silent: true, answered: 3 }]);
  t.deepEqual(
    statuses.map(({ largeMessages, clockDatagrams }) => [largeMessages, clockDatagrams]),
    [
      ['LINK_CHECK_OK', 'LINK_CHECK_FAILED'],
      ['LINK_CHECK_UNSPECIFIED', 'LINK_CHECK_UNSPECIFIED'],
    ],
  );
  t.regex(statuses[0]?.problem ?? '', /UDP/);
  t.deepEqual(a.broken, []);
});

test('a link that keeps coming back is called slow, and one that stays away is not', (t) => {
  for (const [fault, cause] of [
    ['small', /MTU/],
    ['none', /firewalls/],
  ] as const) {
    const { faults, check, a } = network(t);
    const warningAfter = (checks: number): string => {
      faults.clear();
      check(2);
      faults.set('ba', fault);
      check(checks);
      return a.warnings.map(({ message }) => message).join();
    };
    t.regex(warningAfter(7), cause);
    t.regex(warningAfter(7), cause);
    t.regex(warningAfter(7), /^the link from b to a is slow(?!.*(MTU|port))/);
    t.regex(warningAfter(30), cause);
  }
});

test('the link of a node that keeps crashing is not called slow while its clock is silent too', (t) => {
  const { faults, check, a } = network(t);
  for (let crash = 0; crash < 3; crash++) {
    faults.clear();
    check(2);
    faults.set('ba', 'none').set('bc', 'none');
    check(7);
  }
  const problem = (silent: boolean): string =>
    a.statuses([{ name: 'b', silent, answered: 3 }])[0]?.problem ?? '';
  t.regex(problem(false), /is slow or unsteady/);
  t.regex(problem(true), /passes nothing/);
});

test('the links of a member whose name two processes use are blamed on that, and not on bandwidth or ports', (t) => {
  const { faults, shared, logged, check, a } = network(t, ['a']);
  const problems = () =>
    a.statuses(['b', 'c'].map((name) => ({ name, silent: true, answered: 0 }))).map(({ problem }) => problem);
  shared.set('b', ['192.0.2.1:7401', '192.0.2.9:7401']);
  check(1);
  t.regex(
    problems().join('\n'),
    /^the link from b .* two processes use the name b; .*\nc does not answer .*UDP/,
  );
  faults.set('ba', 'none');
  check(1);
  t.regex(problems()[0] ?? '', /two processes use the name b/);
  shared.clear();
  check(1);
  t.regex(problems()[0] ?? '', /passes nothing/);
  t.deepEqual(logged, ['a alarm NAME_SHARED', 'a info NAME_SHARED']);
});

test('a link report carries the closures of 10,000 TSAs, and its first 4,000 bytes still have all other lines', (t) => {
  const closures = new Map(
    Array.from({ length: 10_000 }, (_, i) => [
      `d-${i.toString(16).padStart(16, '0')}`,
      i % 3 === 0 ? 'TSA_DOWN' : 'CHRONY_SLEW',
    ]),
  );
  const links = {
    receptions: new Map([['b', 'all']] as const),
    contribution: 'all',
    reach: { connected: 10_000, nodes: new Map([['a', { reached: 10_000, failed: 0 }]]) },
  } as const;
  const bytes = encodeLinkReport({ ...links, closures });
  const decoded = decodeLinkReport(bytes);
  t.is(decoded.closures?.size, closures.size);
  t.true(closures.entries().every(([device, code]) => decoded.closures?.get(device) === code));
  const { receptions, contribution, reach } = decodeLinkReport(bytes.subarray(0, 4_000));
  t.deepEqual({ receptions, contribution, reach }, links);
  t.is(decodeLinkReport(Buffer.from('closed: <b>down</b> d-1\n')).closures, undefined);
});
