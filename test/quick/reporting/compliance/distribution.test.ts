/** Tests the accreditation criterion O1.1: an audited TSA must also take its time from the TAA. */

import test from 'ava';
import { durNs, taiNs } from '#base/time/types.js';
import { factsOf, keyOf, MS, S, sign, signedFacts } from '../../../support/state-machine/cluster.js';
import { TokenAuditedDevice } from '../../../support/state-machine/token-device.js';
import { Story } from '../../../support/reporting/compliance/story.js';

const DAY = 86_400n * S;

/** The device is measured now. An agent answers in UTC, and the SDK, which takes its time over its session, in TAI. */
function measure({ cluster }: Story, device: string, timescale: 'tai' | 'utc', name = 'tsa'): void {
  const request = (cluster.stateMachine.device(device)?.lastSequence ?? 0) + 1;
  const facts = { ...factsOf(device, name, request, timescale === 'utc' ? -37n * S : 0n), timescale };
  const step = cluster.measure(
    'n1',
    signedFacts(facts, (statement) => sign(keyOf(name), statement)),
  );
  if (!step.accepted) throw new Error(`the measurement was refused: ${step.reason}`);
}

function serve({ cluster }: Story, device: string, daysAgo: bigint, node = 'n1'): void {
  const last = taiNs(cluster.now - daysAgo * DAY);
  const summary = { device, first: last, last, responses: 1, bound: durNs(MS) };
  cluster.propose(node, { kind: 'ntpServed', summaries: [summary] });
}

const issueKey = ({ cluster }: Story, device: string): unknown =>
  cluster.propose('n1', { kind: 'ntpKeyIssued', device, keyId: 7, identity: 'ada', fresh: true });

/** The finding about each TSA, as `colour basis`. */
async function distribution(story: Story): Promise<Readonly<Record<string, string>>> {
  const { findings } = await story.row('O1.1');
  const ofTsas = findings.filter(({ statement }) => statement !== undefined);
  return Object.fromEntries(
    ofTsas.map(({ statement, colour, basis }) => [statement?.subject ?? '', `${colour} ${basis}`]),
  );
}

test('each TSA is shown by NTP or by its own statement, and one that is only measured is amber', async (t) => {
  const story = new Story();
  const sdk = story.cluster.device('sdk');
  const ntp = story.cluster.device('ntp');
  const measured = story.cluster.device('measured');
  story.passDays(5);
  measure(story, sdk, 'tai', 'sdk');
  measure(story, ntp, 'utc', 'ntp');
  measure(story, measured, 'utc', 'measured');
  serve(story, ntp, 1n);
  t.deepEqual(await distribution(story), {
    [sdk]: 'green declared',
    [ntp]: 'green observed',
    [measured]: 'amber observed',
  });
  const row = await story.row('O1.1');
  t.is(row.colour, 'amber');
  t.deepEqual(
    row.findings.flatMap(({ remedy }) => remedy),
    [`taactl client ntp-keys ${measured}`],
  );
  const heading = await story.row('O1 H');
  t.false(heading.findings.some(({ colour }) => colour === 'amber'));
});

test('NTP counts for three days from the last response, however late a node records it', async (t) => {
  const story = new Story();
  const device = story.cluster.device('tsa');
  story.passDays(10);
  measure(story, device, 'utc');
  serve(story, device, 4n);
  t.is(await story.colour('O1.1'), 'amber');
  serve(story, device, 3n);
  serve(story, device, 6n, 'n2');
  t.is(await story.colour('O1.1'), 'green');
  story.passDays(400);
  measure(story, device, 'utc');
  t.is(await story.colour('O1.1'), 'amber');
});

test('a TSA has two days for its first NTP record, from its first audit if it has keys', async (t) => {
  const story = new Story();
  const early = story.cluster.device('early');
  const late = story.cluster.device('late');
  issueKey(story, early);
  issueKey(story, late);
  measure(story, early, 'utc', 'early');
  story.passDays(1);
  t.deepEqual(await distribution(story), { [early]: 'green observed' });
  story.passDays(6);
  measure(story, late, 'utc', 'late');
  t.deepEqual(await distribution(story), { [early]: 'amber observed', [late]: 'green observed' });
  story.passDays(2);
  measure(story, late, 'utc', 'late');
  t.is((await distribution(story))[late], 'amber observed');
});

test('a TSA without NTP keys is not judged in the two days after its registration', async (t) => {
  const story = new Story();
  const device = story.cluster.device('tsa');
  const colourNextDay = (): Promise<string> => {
    story.passDays(1);
    measure(story, device, 'utc');
    return story.colour('O1.1');
  };
  t.is(await colourNextDay(), 'green');
  t.is(await colourNextDay(), 'amber');
});

test('plain clocks, and TSAs that are stopped or never started, need no distribution', async (t) => {
  const story = new Story();
  const plain = story.cluster.device('plain');
  const stopped = story.cluster.device('stopped');
  story.cluster.device('spare');
  story.order({ command: 'setDevicePolicy', device: plain, policy: { lease: durNs(0n) } });
  story.passDays(5);
  measure(story, plain, 'utc', 'plain');
  measure(story, stopped, 'utc', 'stopped');
  story.order({ command: 'stopClient', device: stopped, reason: 'maintenance' });
  t.deepEqual(await distribution(story), {});
});

test('a TSA that is audited by token needs NTP too', async (t) => {
  const tsa = new TokenAuditedDevice();
  const story = Object.assign(new Story(7, false), { cluster: tsa.cluster });
  story.passDays(3);
  tsa.audit();
  t.deepEqual(Object.values(await distribution(story)), ['amber observed']);
});
