/** Tests the network between nodes when DNS lookups are slow, and when the queues of the lanes are full. */

import test from 'ava';
import { DEFAULT_LIMITS } from '#raft/timing.js';
import { until } from '../../../support/rpc/fake-node.js';
import { connected, cpuMs, nameService, portsOf, startMember, timing } from '../../../support/rpc/members.js';
import type { Member, Received } from '../../../support/rpc/members.js';

const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

test.serial('a peer whose name takes longer to look up than a dial may take is reached', async (t) => {
  const asked = nameService(t, async () => {
    await pause(5_000);
    return ['127.0.0.1'];
  });
  const ports = await portsOf(['n1', 'n2']);
  const n2 = await startMember(t, { name: 'n2', ports });
  const n1 = await startMember(t, {
    name: 'n1',
    ports,
    host: 'n2.example',
    timing: { ...timing, dialTimeoutMs: 3_000 },
  });
  await until(() => n1.network.statistics().every(({ receiving }) => receiving), 'all streams');
  t.deepEqual([...new Set(asked)], ['n2.example']);
  t.true(asked.length <= 2, 'the three lanes ask together');
  await until(() => connected(n2), 'all streams of n2');
});

/** Appends as large as consensus sends them, as many as a lane holds. */
const append = new Uint8Array(DEFAULT_LIMITS.maxAppendBytes);
const BACKLOG = (63 * 1024 * 1024) / append.length;

/** Fills the append lane, then sends small marks on `lane` while it drains; the delay of the slowest mark. */
async function slowestBesideBacklog(n1: Member, n2: Member, lane: 'control' | 'append'): Promise<number> {
  n2.received.length = 0;
  for (let count = 0; count < BACKLOG; count += 1) n1.network.send('n2', 'append', 'raft', append);
  const sentAt: number[] = [];
  const arrived = (): Received[] => n2.received.filter(({ bytes }) => bytes.length === 2);
  while (n2.received.length - arrived().length < BACKLOG) {
    if (sentAt.length < 60_000) {
      const mark = Uint8Array.of(sentAt.length & 255, sentAt.length >> 8);
      sentAt.push(cpuMs());
      n1.network.send('n2', lane, 'raft', mark);
    }
    await new Promise((resolve) => setTimeout(resolve, 2));
  }
  await until(() => arrived().length === sentAt.length, 'all marks');
  return Math.max(
    ...arrived().map(({ bytes, cpu }) => cpu - (sentAt[(bytes[0] ?? 0) + (bytes[1] ?? 0) * 256] ?? 0)),
  );
}

test.serial(
  'a backlog of 64 MiB on the append lane delays a control message by a small part of its own time',
  async (t) => {
    const ports = await portsOf(['n1', 'n2']);
    const n1 = await startMember(t, { name: 'n1', ports });
    const n2 = await startMember(t, { name: 'n2', ports });
    await until(() => connected(n1) && connected(n2), 'all streams');
    const rounds: number[] = [];
    while (rounds.length < 7) rounds.push(await slowestBesideBacklog(n1, n2, 'control'));
    const usual = [...rounds].sort((a, b) => a - b)[3] as number;
    const sameLane = await slowestBesideBacklog(n1, n2, 'append');
    const texts = rounds.map((worst) => worst.toFixed(1));
    t.log(`worst of each round: ${texts.join(', ')} ms; on the same lane: ${sameLane.toFixed(1)} ms`);
    // Side by side: the milliseconds are those of the machine. Without a lane of its own, the two would be equal.
    t.true(4 * usual < sameLane);
  },
);

test.serial(
  'bulk data have a connection of their own: a control message overtakes 64 MiB of them',
  async (t) => {
    const ports = await portsOf(['n1', 'n2']);
    const n1 = await startMember(t, { name: 'n1', ports });
    const n2 = await startMember(t, { name: 'n2', ports });
    await until(() => connected(n1) && connected(n2), 'all streams');
    n2.received.length = 0;
    const bulkReceived = (): number => n2.received.filter(({ bytes }) => bytes.length > 2).length;
    const piece = new Uint8Array(1024 * 1024);
    for (let count = 0; count < 63; count += 1) n1.network.send('n2', 'bulk', 'snapshot', piece);
    // Counted, not timed: how many MiB of the backlog arrive between a mark's sending and its arrival.
    const overtaken: number[] = [];
    while (bulkReceived() < 63) {
      const before = bulkReceived();
      const marks = n2.received.length - before;
      n1.network.send('n2', 'control', 'raft', Uint8Array.of(1, 2));
      await until(() => n2.received.length - bulkReceived() > marks, 'the mark');
      overtaken.push(bulkReceived() - before);
    }
    t.log(`MiB of bulk data received while a control message was under way: ${overtaken.join(' ')}`);
    t.true(overtaken.length > 1, 'some were sent before the backlog was gone');
    t.true(Math.max(...overtaken) <= 16, 'none waited for the whole of it');
  },
);
