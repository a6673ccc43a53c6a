/**
 * Records new golden histories (sequences of commands with their results). ./golden-maker.ts loads this file into a test process. A test's
 * history is kept if it reaches the newest state machine version, and has a record field or a sequence of record types that the golden
 * histories of that version lack.
 */

import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { equalBytes } from '#base/bytes.js';
import { isMap } from '#base/cbor-reader.js';
import { decode, type CborMap, type CborValue } from '#base/cbor.js';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { Cluster } from '../cluster.js';
import {
  decodeStory,
  encodeStory,
  goldenFolder,
  goldenStories,
  newbornOf,
  replay,
} from '../recorded-story.js';

const MAX_ENTRIES = 400;

function fieldsIn(value: CborValue, path: string): string[] {
  if (isMap(value)) return [...value].flatMap(([key, inner]) => fieldsIn(inner, `${path}.${key}`));
  if (Array.isArray(value)) return value.flatMap((item: CborValue) => fieldsIn(item, path));
  const isChoice = typeof value === 'string' && /\.(cause|kind|verdict|code)$/.test(path);
  return [isChoice || typeof value === 'boolean' ? `${path}=${value}` : path];
}

/** Each field of each record type, and each sequence of three types. */
function traitsOf(leaves: readonly Uint8Array[]): string[] {
  const records = leaves.map((leaf) => decode(leaf) as CborMap);
  const types = records.map((record) => record.get('type') as string);
  return records.flatMap((record, at) => [
    ...fieldsIn(record, types[at] ?? ''),
    types.slice(at, at + 3).join(),
  ]);
}

/** False if the test has changed the state or the log by hand. */
function replaysAlike(file: Uint8Array): boolean {
  const story = decodeStory(file);
  const cluster = newbornOf(story, SUPPORTED_VERSION);
  replay(cluster, story);
  return (
    equalBytes(cluster.stateMachine.snapshot(), story.state) &&
    isDeepStrictEqual(Buffer.concat(cluster.leaves), Buffer.concat(story.records))
  );
}

const clusters = new Set<Cluster>();
const applyPayload = Reflect.get(Cluster.prototype, 'applyPayload');
Cluster.prototype.applyPayload = function (...given) {
  clusters.add(this);
  return applyPayload.apply(this, given);
};

process.on('exit', () => {
  const candidates = [...clusters]
    .filter(
      ({ stateMachine, steps }) =>
        stateMachine.stateMachineVersion() === SUPPORTED_VERSION && steps.length <= MAX_ENTRIES,
    )
    .sort((a, b) => a.steps.length - b.steps.length);
  if (candidates.length === 0) return;
  const folder = goldenFolder(SUPPORTED_VERSION);
  mkdirSync(folder, { recursive: true });
  const name = process.env['TAA_HISTORY_NAME'] ?? '';
  const kept = goldenStories(SUPPORTED_VERSION);
  const known = new Set(kept.flatMap(({ story }) => traitsOf(story.records)));
  let number = kept.filter(({ title }) => title.startsWith(`${name}-`)).length;
  for (const cluster of candidates) {
    const traits = traitsOf(cluster.leaves);
    const file = encodeStory(cluster);
    if (traits.every((trait) => known.has(trait)) || !replaysAlike(file)) continue;
    for (const trait of traits) known.add(trait);
    writeFileSync(join(folder, `${name}-${++number}.cbor`), file, { flag: 'wx' });
  }
});
