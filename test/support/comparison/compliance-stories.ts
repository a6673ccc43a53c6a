/** Holds fixed scenarios of a TAA, from its first day to neglect, that give the rows of the compliance table their different statuses (colours). */

import { durNs, taiNs } from '#base/time/types.js';
import type { MeasurementFacts } from '#state-machine/model.js';
import { entryKindNames, entryKinds, stagesOf } from '#state-machine/register/kinds.js';
import type { Story } from '../reporting/compliance/story.js';
import { factsOf, keyOf, keysOf, MS, S, sign, signedFacts } from '../state-machine/cluster.js';

const SITES = ['fukuoka', 'osaka', 'tokyo'];

interface Audited {
  readonly timescale?: MeasurementFacts['timescale'];
  readonly offset?: bigint;
}

function audit({ cluster }: Story, device: string, { timescale = 'tai', offset = 0n }: Audited = {}): void {
  const sequence = (cluster.stateMachine.device(device)?.lastSequence ?? 0) + 1;
  const facts = { ...factsOf(device, 'tsa', sequence, offset), timescale };
  const step = cluster.measure(
    'n1',
    signedFacts(facts, (statement) => sign(keyOf('tsa'), statement)),
  );
  if (!step.accepted) throw new Error(`the audit was refused: ${step.reason}`);
  if (cluster.audit(device, sequence).outcome !== null) return;
  cluster.confirm(cluster.audit(device, sequence));
  cluster.issue(cluster.audit(device, sequence));
}

/** A TSA with a contact, and every paper and drill. @returns the TSA */
function prepareApplication(story: Story): string {
  const device = story.cluster.device('tsa');
  story.giveContact('s-1');
  story.needTwo();
  const needed = entryKindNames.filter((kind) => entryKinds[kind].needed && !kind.startsWith('drill-'));
  for (const kind of needed) {
    const entry = story.open(kind, { sites: SITES, subscribers: ['all'] });
    story.stage(entry, stagesOf(kind).at(-1) ?? '');
  }
  for (const kind of entryKindNames.filter((name) => name.startsWith('drill-'))) story.drill(kind, 'passed');
  story.send('s-1', 'delivered');
  audit(story, device);
  return device;
}

/** The nodes and the TSA do their daily work on the last of these days. */
function workAfter(story: Story, days: number, device: string, audited: Audited = {}): void {
  story.passDays(days);
  story.report();
  story.hear({ first: 5, second: 5 });
  story.backUp();
  audit(story, device, audited);
}

const inService =
  (days: number, audited: Audited = {}) =>
  (story: Story): void =>
    workAfter(story, days, prepareApplication(story), audited);

/** The state machine subtracts this from a reading in UTC. */
const TAI_MINUS_UTC = 37n * S;
const inUtc: Audited = { timescale: 'utc', offset: -TAI_MINUS_UTC };

export const complianceStories: Readonly<Record<string, (story: Story) => void>> = {
  'a new cluster': () => undefined,
  'a TSA that never started': (story) => {
    story.cluster.device('tsa');
    story.passDays(5);
  },
  'in service for 1 day': inService(1),
  'in service for 20 days': inService(20),
  'in service for 40 days': inService(40),
  'in service for 50 days': inService(50),
  'in service for 400 days': inService(400),
  'a TSA that is only measured': inService(5, inUtc),
  'a TSA that takes its time by NTP': (story) => {
    const { cluster } = story;
    const device = prepareApplication(story);
    cluster.propose('n1', { kind: 'ntpKeyIssued', device, keyId: 1234, identity: 'ada', fresh: true });
    workAfter(story, 5, device, inUtc);
    const yesterday = taiNs(cluster.now - 86_400n * S);
    const summary = { device, first: yesterday, last: yesterday, responses: 1, bound: durNs(MS) };
    cluster.propose('n1', { kind: 'ntpServed', summaries: [summary] });
  },
  'a TSA with a wrong clock': inService(5, { offset: 2n * S }),
  'a stopped TSA': (story) => {
    const device = prepareApplication(story);
    workAfter(story, 5, device);
    story.order({ command: 'stopClient', device, reason: 'a suspicion' });
    story.passDays(2);
  },
  'a stolen key, whose notice bounced': (story) => {
    workAfter(story, 5, prepareApplication(story));
    story.order({ command: 'compromiseKey', spki: keysOf('n2').issuingKey, since: null, reason: 'stolen' });
    story.send('s-1', 'refused');
  },
  'neglect for 100 days': (story) => {
    prepareApplication(story);
    story.cluster.propose('n1', { kind: 'diverged', detail: 'another root' });
    story.passDays(100);
  },
};
