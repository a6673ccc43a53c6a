/** Tests that a doubt about a wrong clock applies to all tokens of the unit's key, whichever device held that key at the time stated in the token. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encode, type CborValue } from '#base/cbor.js';
import { nodeVerifier } from '#base/crypto.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { lostReports } from '#operations/procedures/recovery/lost-reports.js';
import { countOf, doubtCapUsage } from '#evidence/doubts/caps.js';
import { lacksClockHistory } from '#evidence/doubts/known-doubts.js';
import { verifyDoubts } from '#evidence/doubts/file.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { isFinalYes, omissions } from '../../../support/answers/evidence.js';
import { Prng } from '../../../support/simulation/prng.js';
import { MS, S } from '../../../support/state-machine/cluster.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { joinedBehind, KeyStory, replacedWhileAhead } from '../../../support/evidence/stories/key-story.js';
import { faultsOfLog, recordsWith, restart } from '../../../support/evidence/stories/wrong-clock-story.js';
import { askAudits } from '../../../support/evidence/asking.js';

const idsOf = (...hosts: readonly { readonly device: string }[]) => hosts.map(({ device }) => device).sort();

/** An agent without the gate, which has the story's unit. */
function addAgent({ source, tsa }: KeyStory, name: string, subscriber = 's-1'): AuditedDevice {
  const agent = new AuditedDevice(SUPPORTED_VERSION, LEASE, source.keyed, name, subscriber);
  agent.units([tsa.unit.certificate]);
  return agent;
}

function report(story: KeyStory, agent: AuditedDevice, from: number, until: number): void {
  agent.wait(MS);
  const period = { from: story.at(from), until: story.at(until) };
  agent.sendReport({ report: 'tokenFault', at: agent.cluster.now, ...period, offset: -312n * S });
}

test('the tokens of a host that joins with a wrong clock are in doubt, although they claim times before it joined', async (t) => {
  const { story, second } = joinedBehind();
  t.deepEqual(story.newest.devices, idsOf(story.tsa, second));
  story.settleAll();
  t.is(await story.answerOf(153, story.tsa), 'inDoubt');
  t.is(await story.answerOf(53, story.tsa), 'yesWithoutInterlock');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('at version 9, a doubt applies only to the device that failed the audit', (t) => {
  const { story, second } = joinedBehind(9);
  t.deepEqual(story.newest.devices, [second.device]);
  t.deepEqual(recordsWith(story.source, 'type', 'heldKeys'), []);
});

test('at version 10, an agent’s report of a wrong clock also puts in doubt the host that had the unit before the agent joined', async (t) => {
  const story = new KeyStory(10).audits(40);
  report(story, addAgent(story, 'agent'), 90, 150);
  story.audits(1).settleAll();
  t.is(await story.answerOf(103, story.tsa), 'inDoubt');
  t.is(await story.answerOf(163, story.tsa), 'yesWithoutInterlock');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a reported wrong clock also puts in doubt the holders of the device’s earlier and later keys', (t) => {
  const story = new KeyStory().audits(10);
  const agent = addAgent(story, 'agent');
  const later = story.addHost('later');
  agent.units([createUnit('Next', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 }).certificate]);
  report(story, agent, 30, 60);
  t.deepEqual(story.newest.devices, idsOf(agent, story.tsa));
  restart(story.source);
  agent.units([later.unit.certificate]);
  t.deepEqual(story.newest.devices, idsOf(agent, story.tsa, later));
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a subscriber cannot put another subscriber’s tokens in doubt by registering the old unit and reporting a wrong clock', async (t) => {
  const story = new KeyStory().audits(10).removeUnit();
  const stranger = addAgent(story, 'stranger', 's-2');
  report(story, stranger, 30, 60);
  t.deepEqual(story.newest.devices, [stranger.device]);
  t.is(await story.settleAll().answerOf(43, story.tsa), 'yesWithoutInterlock');
});

test('a doubt follows the key to another subscriber, whose doubts file and notices do not name the failed device', async (t) => {
  const { story, sound } = replacedWhileAhead(10, 's-2');
  const file = verifyDoubts(await story.source.doubtsFile(sound.device), story.source.trust, nodeVerifier);
  t.deepEqual(
    file.ok && file.doubts.map(({ devices, key, source, unit }) => [devices, key, source, unit]),
    Array(2).fill([[sound.device], null, undefined, undefined]),
  );
  const notices = recordsWith(story.source, 'kind', 'doubtRaised').map((leaf) => Buffer.from(leaf));
  const ofHeir = notices.filter((notice) => notice.includes('s-2'));
  t.is(ofHeir.length, 2);
  t.false(ofHeir.some((notice) => notice.includes(story.tsa.device)));
});

test('a host that gave up the key before a doubt begins is spared, until a correction extends the doubt to its time', (t) => {
  const story = new KeyStory().audits(10).removeUnit();
  const next = story.addHost('next');
  story.giveUnit(next).rounds(20, [next, 0]).rounds(1, [next, -60]);
  t.deepEqual(story.newest.devices, [next.device]);
  t.deepEqual(story.correct({ since: 150 }).newest.devices, idsOf(next, story.tsa));
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a token in doubt gets no final Yes from the evidence of the key’s previous host, whatever is left out', async (t) => {
  const story = new KeyStory().audits(10).removeUnit();
  const next = story.addHost('next');
  story.giveUnit(next).rounds(3, [next, 0]).rounds(1, [next, -10]).settleAll();
  const since = Number(((story.newest.since ?? 0n) - story.at(0)) / S);
  t.deepEqual(story.newest.devices, [next.device]);
  t.is(await story.answerOf(50, story.tsa), 'yesWithoutInterlock');
  t.is(await story.answerOf(since + 1, next), 'inDoubt');
  const { token, files } = await story.evidenceOf(since + 1, story.tsa);
  const earlier = (await story.evidenceOf(85, story.tsa)).files;
  for (const given of [files, earlier])
    for (const [what, rest] of [['nothing', given] as const, ...omissions(given, new Prng(1))])
      t.false(isFinalYes(askAudits(rest, { token }, story.source.trust, nodeVerifier)), `without ${what}`);
});

test('the tokens of a host that ran ahead stay in doubt when a sound host takes over its unit', async (t) => {
  const { story, sound } = replacedWhileAhead();
  t.deepEqual(story.periods, [
    [180, 220],
    [180, Infinity],
  ]);
  restart(story.source);
  story.correct({ until: 135 });
  t.deepEqual(story.periods[1], [180, 230]);
  story.settleAll();
  t.is(await story.answerOf(203, sound), 'inDoubt');
  t.is(await story.answerOf(253, sound), 'yesWithoutInterlock');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a doubt stays open until the key is removed from the last device, and ends at that time plus the clock’s error', (t) => {
  const story = new KeyStory().audits(10);
  const partner = story.addHost('partner');
  story.giveUnit(partner).audits(3, 90).removeUnit().rounds(5, [partner, 0]);
  t.deepEqual(story.periods, [[180, Infinity]]);
  t.deepEqual(story.removeUnit(partner).periods, [[180, 270]]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('the doubt about a clock that is behind lasts until the unit is removed', (t) => {
  t.deepEqual(new KeyStory().audits(10).audits(3, -60).removeUnit().periods, [[30, 130]]);
});

test('a device that is deregistered no longer keeps the doubt of its key open', (t) => {
  const story = new KeyStory().audits(10).audits(1, -60).removeUnit();
  const mistake = story.addHost('mistake');
  story.giveUnit(mistake).source.wait(20n * S);
  story.source.order({ command: 'deregisterClient', device: mistake.device, reason: 'a mistake' });
  t.deepEqual(story.periods[1], [110, 130]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a doubt about a shared key counts once, against the cap of the device that failed', (t) => {
  const { story, second } = joinedBehind();
  t.is(countOf(story.known.doubts), 1);
  t.like(doubtCapUsage(story.known.doubts).slice(1), [{ holder: second.device, used: 1 }]);
});

test('a doubt beyond the cap is proposed for all holders of the key', async (t) => {
  const story = new KeyStory().audits(10);
  const agent = addAgent(story, 'agent');
  for (let i = 0; i < 32; i++) {
    agent.wait(400n * S);
    report(story, agent, -1000 - i, -1000 - i);
  }
  agent.wait(400n * S);
  report(story, agent, 30, 60);
  t.like(story.known.proposed, [{ devices: idsOf(agent, story.tsa) }]);
  t.is(await story.answerOf(43, story.tsa), 'inDoubt');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('a change of units records a new root of the doubts only if a doubt changes', (t) => {
  const story = new KeyStory().audits(1);
  const roots = (): number => recordsWith(story.source, 'type', 'doubtRoot').length;
  const before = roots();
  story.giveUnit(story.addHost('partner'));
  t.is(roots(), before);
});

test('an auditor detects a false or missing record of which keys a device holds', (t) => {
  const { source } = replacedWhileAhead().story;
  const faultsWith = (type: string, key: string, value: CborValue): string =>
    faultsOfLog(
      source,
      source.cluster.leaves.map((leaf) => {
        const record = recordOf(leaf, type);
        return record === null ? leaf : encode(new Map([...record, [key, value]]));
      }),
    ).join();
  t.regex(faultsWith('heldKeys', 'keys', []), /misstates the keys/);
  t.regex(faultsWith('heldKeys', 'subscriber', 's-9'), /misstates the keys or the subscriber/);
  t.regex(faultsWith('heldKeys', 'type', 'logRead'), /keys of .* should have been recorded/);
  t.regex(faultsWith('failingUnits', 'keys', []), /misstates which failing units/);
  t.regex(faultsWith('failingUnits', 'type', 'logRead'), /failing units of .* should have been recorded/);
});

test('a doubt that a recovery has lost is entered again for each holder of its key', (t) => {
  const { newest } = joinedBehind().story;
  const lost = (known: (typeof newest)[]) =>
    lostReports({ doubts: [newest], keys: [] }, { doubts: known, keys: [] });
  t.like(
    lost([]),
    newest.devices.map((device) => ({ order: { command: 'addDoubt', device } })),
  );
  t.deepEqual(lost([{ ...newest, id: 1 }]), []);
});

// ---- after the raise to version 10 ---------------------------------------------------------------------------------

async function enter(story: KeyStory): Promise<void> {
  const order = await story.entering();
  if (order === null) throw new Error('nothing is missing');
  story.source.order(order);
}

test('an upgrade to version 10 extends an earlier doubt to the devices that share the key', async (t) => {
  const { story } = joinedBehind(9);
  t.is(await story.answerOf(153, story.tsa), 'provisional');
  story.source.raiseVersion(10);
  t.is(await story.answerOf(153, story.tsa), 'inDoubt');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('`doubt enter` extends a doubt that ended with the removal of a unit to the unit’s next host', async (t) => {
  const { story, sound } = replacedWhileAhead(9, 's-2');
  story.source.raiseVersion(10);
  t.deepEqual(story.periods, [
    [130, 130],
    [340, Infinity],
  ]);
  t.true(lacksClockHistory(story.known));
  restart(story.source);
  await enter(story);
  t.deepEqual(story.periods[0], [130, 430]);
  t.is(await story.answerOf(203, sound), 'inDoubt');
  t.false(lacksClockHistory(story.known));
  t.is(await story.entering(), null);
  t.deepEqual(story.correct({ until: 135 }, story.known.doubts[0]).periods[0], [130, 230]);
  t.deepEqual(faultsOfLog(story.source), []);
});

test('`doubt enter` extends a doubt past the unit’s removal by the clock’s error, unless people withdrew or ended the doubt', async (t) => {
  const periodsAfter = async (decide: (story: KeyStory) => void) => {
    const story = new KeyStory(9).audits(10).audits(1, 30).audits(2, 90).removeUnit();
    decide(story);
    story.source.raiseVersion(10);
    await enter(story);
    t.deepEqual(faultsOfLog(story.source), []);
    return story.periods;
  };
  const withdraw = ({ source, newest }: KeyStory): void =>
    source.order({ command: 'withdrawDoubt', doubt: newest.id, reason: 'nothing issued' });
  t.deepEqual(await periodsAfter(() => undefined), [[120, 220]]);
  t.deepEqual(await periodsAfter(withdraw), [[120, 130]]);
  t.deepEqual(await periodsAfter((story) => story.correct({ since: 100, until: 110 })), [[100, 110]]);
});

test('`doubt enter` extends a new doubt to a host that held the key before the upgrade', async (t) => {
  const story = new KeyStory(9).audits(20).removeUnit();
  const next = story.addHost('next');
  story.giveUnit(next).source.raiseVersion(10);
  t.false(lacksClockHistory(story.known));
  story.rounds(1, [next, -60]);
  t.true(lacksClockHistory(story.known));
  await enter(story);
  t.is(await story.answerOf(153, story.tsa), 'inDoubt');
  t.deepEqual(faultsOfLog(story.source), []);
});

test('`doubt enter` stays due until the history of keys and clocks is entered, and an auditor detects an incomplete history', async (t) => {
  const { story } = replacedWhileAhead(9);
  const { source } = story;
  source.raiseVersion(10);
  const order = { command: 'enterDoubts', doubts: [], logSize: source.cluster.leaves.length } as const;
  source.order(order);
  t.true(lacksClockHistory(story.known));
  source.order({ ...order, history: { holders: [], clocks: [] } });
  t.regex(faultsOfLog(source).join(), /lacks keys or wrong clocks/);
  await enter(story);
  t.deepEqual(faultsOfLog(source), []);
});

test('a long history of wrong clocks is entered in several orders', async (t) => {
  const story = new KeyStory(9);
  const agent = addAgent(story, 'agent');
  for (let i = 0; i < 150; i++) {
    agent.wait(400n * S);
    report(story, agent, i, i);
  }
  story.source.raiseVersion(10);
  await enter(story);
  t.true(lacksClockHistory(story.known));
  await enter(story);
  t.is(await story.entering(), null);
});
