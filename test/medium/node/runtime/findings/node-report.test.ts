/** Tests which events of a simulated cluster reach the staff by mail. The SMTP server is on loopback. */

import test from 'ava';
import { NS_PER_S, taiNs } from '#base/time/types.js';
import { codedWarning } from '#platform/wire/facts/findings.js';
import type { Mail } from '../../../../support/node/runtime/read-mail.js';
import { memberNamed } from '../../../../support/simulation/genesis.js';
import { MailingCluster } from '../../../../support/simulation/health/mailing.js';
import { SETTLED_S } from '../../../../support/simulation/health/served.js';
import type { Site } from '../../../../support/simulation/health/site.js';

const HOUR = 60;
/** A node reports a silent member after a minute. */
const SILENT_S = 75;

/** For example `n1: Alarm NO_QUORUM, Ended UNREACHABLE`. */
function gist({ header, text }: Mail): string {
  const items = [...text.matchAll(/^\[(\w+)\] .* \((\w+)\)$/gm)].map(([, label, code]) => `${label} ${code}`);
  return `${/\((\w+)\)$/.exec(header('Subject'))?.[1]}: ${items.join(', ')}`;
}

const from = ({ node }: Site, items: string): string => `${node.id}: ${items}`;

test('a week of ordinary events sends no mail', async (t) => {
  const world = await MailingCluster.start(t);
  const { cluster } = world;
  const sites = [...cluster.sites];
  const restart = async (...some: readonly Site[]): Promise<void> => {
    await world.stop(...some);
    await world.run(SILENT_S);
    await world.wait(2);
    world.start(...some);
    await world.run(30);
  };
  const days: Readonly<Record<string, () => Promise<void>>> = {
    'a restart of the leader, and of all nodes': async () => {
      await restart(world.leader);
      await restart(...sites);
    },
    'an upgrade in service, after which each index is built anew': async () => {
      for (const site of sites) {
        await restart(site);
        site.indexWarnings = [codedWarning('HISTORY_REBUILDING', 'the index is being built')];
        await world.wait(2 * HOUR);
        site.indexWarnings = [];
      }
    },
    elections: async () => {
      for (const { node } of sites) {
        world.leader.node.core?.raft.transferLeadership(node.id, () => undefined);
        await world.run(10);
      }
    },
    'a suspension, in which two sites are switched off': async () => {
      cluster.suspendService();
      const off = world.followers;
      for (const site of off) {
        await world.stop(site);
        await world.run(SILENT_S);
        await world.wait(3 * HOUR);
      }
      world.start(...off);
      await world.run(30);
      cluster.resumeService();
      await world.run(30);
    },
    'a leap second, at which no clock serves for a moment': async () => {
      for (const { node } of sites) node.isClockOut = true;
      await world.run(15);
      for (const { node } of sites) node.isClockOut = false;
      await world.run(30);
    },
    'all TSAs shut down overnight': async () => {
      for (const site of sites) cluster.shutDown(site);
      await world.run(SETTLED_S);
      await world.wait(12 * HOUR);
      cluster.heal();
      await world.run(30);
    },
    'a new member that is started hours before it is added, and one that is added hours before its start':
      async () => {
        world.start(cluster.newSite('n4'));
        await world.run(SILENT_S);
        await world.wait(3 * HOUR);
        cluster.order({ command: 'addNode', member: memberNamed('n4') });
        await world.run(60);
        t.is(world.leader.report().members.length, 4);
        cluster.order({ command: 'addNode', member: memberNamed('n5') });
        await world.run(SILENT_S);
        t.true(world.leader.report().findings.some(({ peer }) => peer === 'n5'));
      },
  };
  for (const [at, [name, happen]] of Object.entries(days).entries()) {
    await happen();
    await world.wait((at + 1) * 24 * HOUR - world.now / 60);
    t.deepEqual(world.takeMails().map(gist), [], name);
  }
  t.true(world.now >= 7 * 86_400);
});

test('the leader alone mails a closed TSA after five minutes, with its name and cause, and then an all-clear', async (t) => {
  const world = await MailingCluster.start(t);
  const [site] = world.followers;
  world.cluster.closures.set(site, 'TSA_DOWN');
  await world.run(15);
  await world.wait(4);
  t.is(world.takeMails().length, 0);
  await world.wait(1);
  const mails = world.takeMails();
  t.deepEqual(mails.map(gist), [from(world.leader, 'Alarm TSA_CLOSED')]);
  t.regex(mails[0]?.text ?? '', new RegExp(`${site.node.id} is closed, and names the cause TSA_DOWN`));
  world.cluster.closures.clear();
  await world.run(15);
  await world.wait(HOUR);
  t.deepEqual(world.takeMails().map(gist), [from(world.leader, 'Ended TSA_CLOSED')]);
});

test('the leader alone mails that the TSAs have lost their leases', async (t) => {
  const world = await MailingCluster.start(t);
  for (const site of world.cluster.sites) world.cluster.switchedOff.add(site);
  await world.run(SETTLED_S);
  await world.wait(5);
  t.deepEqual(world.takeMails().map(gist), [from(world.leader, 'Alarm SERVICE_LOST')]);
});

test('the leader mails a silent member, and the last node mails the lost quorum without calling that off', async (t) => {
  const world = await MailingCluster.start(t);
  const { leader } = world;
  const [one, other] = world.followers;
  await world.stop(one);
  await world.run(SILENT_S);
  await world.wait(14);
  t.is(world.takeMails().length, 0);
  await world.wait(1);
  t.deepEqual(world.takeMails().map(gist), [from(leader, 'Alarm UNREACHABLE')]);

  await world.stop(other);
  await world.run(SILENT_S);
  await world.wait(HOUR);
  t.deepEqual(world.takeMails().map(gist), [from(leader, 'Alarm NO_QUORUM')]);

  world.start(one, other);
  await world.run(30);
  await world.wait(HOUR);
  t.deepEqual(world.takeMails().map(gist), [from(leader, 'Ended UNREACHABLE, Ended NO_QUORUM')]);
});

test('a suspension excuses a lost quorum only until its ordered end', async (t) => {
  const world = await MailingCluster.start(t);
  const { leader } = world;
  const until = taiNs((leader.node.core?.clusterTimeNow ?? 0n) + 60n * NS_PER_S);
  const scope = { of: 'all', name: '' } as const;
  world.cluster.order({ command: 'suspendService', scope, from: null, until, reason: 'maintenance' });
  await world.stop(...world.followers);
  await world.run(20);
  await world.wait(HOUR);
  t.is(world.takeMails().length, 0);
  await world.run(60);
  await world.wait(5);
  t.deepEqual(world.takeMails().map(gist), [from(leader, 'Alarm NO_QUORUM')]);
});

test('a follower mails its own hung disk', async (t) => {
  const world = await MailingCluster.start(t);
  const [site] = world.followers;
  site.freeze();
  await world.run(45);
  await world.wait(15);
  const mails = world.takeMails().map(gist);
  t.true(
    mails.some((mail) => mail.startsWith(site.node.id) && mail.includes('Alarm DISK_STALLED')),
    mails.join(),
  );
});

test('a holdover is mailed after fifteen minutes, with the time that is left', async (t) => {
  const world = await MailingCluster.start(t);
  const [site] = world.followers;
  site.holdover = { ageS: 9 * 60, leftS: 3 * 3600 };
  await world.wait(HOUR);
  t.is(world.takeMails().length, 0, 'a holdover of less than ten minutes is only a note');
  site.holdover = { ageS: 10 * 60, leftS: 3 * 3600 };
  await world.wait(5);
  t.is(world.takeMails().length, 0);
  await world.wait(1);
  const mails = world.takeMails();
  t.deepEqual(mails.map(gist), [from(site, 'Alarm clockState')]);
  t.regex(mails[0]?.text ?? '', /A clock stays in holdover[^]*for 10 min.*for another 3 h/);
});
