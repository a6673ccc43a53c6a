/**
 * Tests that the current code replays the golden histories to the same bytes. A golden history is a file that an earlier release wrote,
 * with committed commands and the records and state that resulted. These files are never regenerated.
 *
 * A file may state the state machine version at which its cluster starts. Otherwise the cluster starts at version 5 if the history's title
 * ends in `.raised`, and else at the version in the name of the file's folder.
 */

import { orderNames } from '#state-machine/orders/index.js';
import { readFileSync } from 'node:fs';
import test from 'ava';
import { decodeCommand, encodeCommand } from '#state-machine/commands/commands.js';
import { recordCatalogue } from '#state-machine/records.js';
import { decodeSignedCommand } from '#state-machine/commands/node-signature.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { nodeCommandKinds, nodeCommands } from '#state-machine/commands/node-commands.js';
import { decode, type CborMap } from '#base/cbor.js';
import { decodeRecovery, decodeRecoveryOrder, encodeRecovery } from '#evidence/members/recovery.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { hex } from '../../support/evidence/random.js';
import { directoryOf } from '../../support/state-machine/cluster.js';
import { goldenStories, newbornOf, replay } from '../../support/state-machine/recorded-story.js';
import { releasedVersions } from '../../support/cluster/builds/released-program.js';

const stories = goldenStories(5);

for (const { title, story, version } of releasedVersions.flatMap(goldenStories)) {
  test(`at version ${version}, the history ${title} gives the records and the state of its release`, (t) => {
    const cluster = newbornOf(story, title.endsWith('.raised') ? 5 : version);
    replay(cluster, story, (entry) => {
      // A restart from an image in the middle of the story changes nothing either.
      if (entry === Math.floor(story.entries.length / 2)) cluster.restart();
    });
    const other = cluster.leaves.findIndex(
      (leaf, i) => hex(leaf) !== hex(story.records[i] ?? new Uint8Array(0)),
    );
    t.is(other, -1, `record ${other} is another`);
    t.is(cluster.leaves.length, story.records.length);
    t.is(hex(cluster.stateMachine.snapshot()), hex(story.state));
  });
}

test('golden commands decode and encode to the same bytes', (t) => {
  const kinds = new Set<string>();
  for (const {
    title,
    story: { entries },
  } of stories) {
    if (title === 'random') continue;
    for (const { payload, isConfiguration } of entries) {
      const decoded = isConfiguration ? null : decodeCommand(payload, SUPPORTED_VERSION);
      if (decoded?.ok !== true) continue;
      const { node, nonce, command, happened } = decoded.envelope;
      t.is(
        hex(encodeCommand(node, nonce, command, happened)),
        hex(decodeSignedCommand(payload).payload),
        command.kind,
      );
      kinds.add(command.kind);
    }
  }
  t.deepEqual(
    [...nodeCommandKinds, 'signed'].filter((kind) => !kinds.has(kind)),
    nodeCommandKinds.filter((kind) => nodeCommands[kind].since > 5),
  );
});

test('the golden records hold one of each of the 39 types that a cluster at version 5 records', (t) => {
  const types = new Set(
    stories.flatMap(({ story }) => story.records).map((leaf) => (decode(leaf) as CborMap).get('type')),
  );
  t.is(recordCatalogue.filter(({ type }) => types.has(type)).length, types.size, 'each is still known');
  t.is(types.size, 39);
});

test('the golden recovery file is read and encodes to the same bytes', (t) => {
  const file = readFileSync(fixture('formats/recovery.cbor'));
  const recovery = decodeRecovery(file);
  t.is(hex(encodeRecovery(recovery)), hex(file));
  const { act, cluster } = decodeRecoveryOrder(recovery.order.statement);
  t.deepEqual(
    { ...act, cluster, incarnation: hex(act.incarnation) },
    {
      command: 'recoverCluster',
      cluster: 'taa.test',
      node: 'n1',
      incarnation: hex(directoryOf('n1')),
      lastIndex: 13,
      lastTerm: 1,
      reason: 'the sites of n2 and w1 burnt down',
    },
  );
});

test('the pages about formats name every record type, command and order', (t) => {
  const evidence = ['reference/formats.md', 'reference/access.md']
    .map((page) => readFileSync(fixture(`../../docs/${page}`), 'utf8'))
    .join();
  const internal = readFileSync(fixture('../../docs/internals/node-formats.md'), 'utf8');
  for (const name of [...recordCatalogue.map(({ type }) => type), ...orderNames])
    t.true(evidence.includes(`\`${name}\``), name);
  for (const name of nodeCommandKinds) t.true(internal.includes(`\`${name}\``), name);
});
