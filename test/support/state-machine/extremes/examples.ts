/**
 * Holds an example of every kind of command that the state machine accepts, each with the earlier commands that it needs. Most examples
 * come from the golden histories (recorded command sequences of earlier releases), which are replayed at their own state machine version
 * and at the newest. Signatures are not checked here, so a test can change a command without signing it again.
 */

import { sha256 } from '#base/crypto.js';
import { generateKey, spkiOf } from '#platform/pki/signer.js';
import type { StateMachineDeps } from '#state-machine/state-machine.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import type { Command } from '#state-machine/commands/commands.js';
import { nodeCommands } from '#state-machine/commands/node-commands.js';
import { decodeSignedBatch } from '#state-machine/commands/node-signature.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { encodeDetails } from '#state-machine/subscribers/details.js';
import { taiNs } from '#base/time/types.js';
import { encodeMinutes, encodeSignedMinutes } from '#state-machine/register/ceremony.js';
import { periodToConfirm } from '#evidence/doubts/proposals.js';
import { rootKeyHash } from '#evidence/roots.js';
import { releasedVersions } from '../../cluster/builds/released-program.js';
import { born, genesisFixture } from '../../evidence/genesis-fixture.js';
import { orderWith } from '../clock-evidence-story.js';
import {
  bornAt,
  Cluster,
  clusterId,
  deps,
  genesisOf,
  keyOf,
  registration,
  runOf,
  S,
  type Step,
} from '../cluster.js';
import { filled } from '../filled-fields.js';
import { goldenStories, newbornOf, replay } from '../recorded-story.js';
import { ListingDevice, newUnit, registerUnits } from '../recording.js';
import { nameOfCommand } from './command-variants.js';

export interface Example {
  readonly name: string;
  readonly title: string;
  readonly history: Cluster;
  /** Its place in the steps of the history. */
  readonly at: number;
}

export const trusting = ({ statements }: StateMachineDeps): StateMachineDeps => ({
  statements,
  verifier: { verify: () => true },
});

/** The kinds of commands that no golden history has. A command of an open version needs its example here. */
const stories: Readonly<Record<string, () => Cluster>> = {
  'statements of nodes': () => {
    const cluster = bornAt(SUPPORTED_VERSION);
    for (const kind of ['storageDamage', 'findingDismissed'] as const)
      cluster.propose('n1', { ...filled(nodeCommands[kind].states?.fields ?? {}), kind } as Command);
    return cluster;
  },
  'a quota and a proposal': () => {
    const recording = ListingDevice.recording(bornAt(SUPPORTED_VERSION));
    const { cluster } = recording;
    cluster.order('ada', { command: 'setTokenQuota', device: recording.id, rate: 10, burst: 100 });
    recording.list();
    const other = new ListingDevice(cluster, 'other');
    const at = cluster.now;
    other.audit();
    const clock = { from: at - S, low: S, high: 2n * S };
    other.propose(
      other.signed({ report: 'wrongTokens', at, from: at - S, until: at, offset: S, count: 1, clock }),
    );
    const doubts = cluster.stateMachine.doubts();
    const doubt = doubts.proposed?.[0]?.id ?? 0;
    const { since = null, until = 0n } = periodToConfirm(doubts, doubt) ?? {};
    cluster.order('ada', {
      command: 'confirmDoubt',
      doubt,
      since: since === null ? null : taiNs(since),
      until: taiNs(until),
      reason: 'seen',
    });
    return cluster;
  },
  'an erasure': () => {
    const cluster = bornAt(SUPPORTED_VERSION);
    cluster.device('a');
    const set = { command: 'setSubscriber', subscriber: 's-1', replaces: null, again: null } as const;
    const { bodies } = orderWith(
      cluster,
      'ada',
      (details) => ({ ...set, details }),
      encodeDetails({ name: 'TSA', language: 'ja', contacts: [] }),
    );
    cluster.order('ada', { ...set, replaces: bodies[0]?.hash ?? null, details: null });
    cluster.order('ada', { command: 'eraseSubscriber', subscriber: 's-1', reason: 'asked' });
    return cluster;
  },
  'units of an earlier version': () => {
    const cluster = bornAt(7);
    const device = cluster.device('a');
    const { bodies } = registerUnits(cluster, device, [newUnit('TSU').certificate]);
    for (const { id } of cluster.genesis.members)
      cluster.propose(id, { kind: 'nodeStarted', run: runOf(id), version: '1', supports: SUPPORTED_VERSION });
    for (let version = 8; version <= SUPPORTED_VERSION; version++)
      cluster.order('ada', { command: 'raiseVersion', version });
    for (const { salt, bytes: body } of bodies)
      cluster.propose('n1', { kind: 'enterUnits', device, salt, body });
    return cluster;
  },
  'keys and roots': () => {
    const own = genesisFixture();
    const spare = genesisFixture().rootDer;
    const spki = spkiOf(generateKey('ecdsa-p256'));
    const cluster = new Cluster(
      {
        ...genesisOf(),
        members: own.genesis.members,
        trustAnchors: [own.rootDer, spare],
        stateMachineVersion: SUPPORTED_VERSION,
      },
      trusting({ ...deps, statements: statementCodec }),
    );
    cluster.order('ada', { ...registration('a'), spki });
    const identity = { clusterId, role: 'client', name: 'a' } as const;
    const certificate = own.authority.issue({
      identity,
      purpose: 'tls',
      spki,
      notBefore: born,
      notAfter: born + 86_400,
    });
    cluster.propose('n1', { kind: 'tlsCertificate', certificate, presented: true });
    cluster.order('ada', { command: 'distrustRoot', key: rootKeyHash(spare), reason: 'stolen' });
    const people = ['ada', 'olga'];
    const algorithm = 'ecdsa-p256-sha256' as const;
    const keys = [{ digest: sha256(spki), algorithm, storage: 'token', location: 'safe' }] as const;
    const body = encodeMinutes({
      act: 'generated',
      at: born,
      place: 'tokyo',
      language: 'en',
      people,
      script: undefined,
      keys,
    });
    const signatures = people.map((name) => ({ name, spki: keyOf(name), algorithm, signature: spki }));
    cluster.order('ada', { command: 'recordCeremony', minutes: encodeSignedMinutes({ body, signatures }) });
    return cluster;
  },
};

/** Longer histories mostly repeat themselves, and make each variant slow. */
const MAX_ENTRIES = 120;

function* histories(withEarlierVersions: boolean): Generator<readonly [string, Cluster]> {
  for (const [title, tell] of Object.entries(stories)) yield [title, tell()];
  for (const isNewest of withEarlierVersions ? [true, false] : [true])
    for (const { title, story, version } of releasedVersions.toReversed().flatMap(goldenStories)) {
      const newborn = newbornOf(story, version);
      const genesis = { ...newborn.genesis, ...(isNewest && { stateMachineVersion: SUPPORTED_VERSION }) };
      const cluster = new Cluster(genesis, trusting(newborn.deps));
      replay(cluster, { ...story, entries: story.entries.slice(0, MAX_ENTRIES) });
      yield [`version-${version}/${title} born at ${genesis.stateMachineVersion}`, cluster];
    }
}

const effectOf = ({ records }: Step): string =>
  [
    ...new Set(
      records.map((record) => record.get(record.get('type') === 'notice' ? 'kind' : 'type') as string),
    ),
  ]
    .sort()
    .join();

/**
 * Examples of one kind differ in the records and notices that they cause, or in the version.
 * @param most of each kind; those with the richest effect come first
 */
export function examples(most: number): readonly Example[] {
  const byName = new Map<string, Map<string, Example>>();
  for (const [title, history] of histories(most > 1))
    for (const [at, step] of history.steps.entries()) {
      // An order that only waits for approval has not been applied.
      if (
        !step.accepted ||
        decodeSignedBatch(step.payload) !== null ||
        effectOf(step).includes('orderProposed')
      )
        continue;
      const name = nameOfCommand(step.payload);
      const key = `${history.genesis.stateMachineVersion} ${effectOf(step)}`;
      const known = byName.get(name) ?? new Map<string, Example>();
      // Only a history with a device has a report.
      if ((known.get(key)?.history.stateMachine.devices().length ?? 0) === 0)
        byName.set(name, known.set(key, { name, title: `${title}, entry ${at + 1}`, history, at }));
    }
  return [...byName.values()].flatMap((known) =>
    [...known]
      .sort(([a], [b]) => parseInt(b) - parseInt(a) || b.length - a.length)
      .slice(0, most)
      .map(([, example]) => example),
  );
}
