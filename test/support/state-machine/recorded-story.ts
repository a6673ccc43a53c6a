/**
 * Encodes and replays golden histories. One file holds the committed commands, and the records and state that resulted. The replay needs
 * only that file, so the test that generated the commands may change.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeConfiguration } from '#raft/configuration.js';
import { encode } from '#base/cbor.js';
import { asBytes, decodeMap } from '#base/cbor-reader.js';
import { nodeVerifier } from '#base/crypto.js';
import { statementCodec } from '#state-machine/audits/statements.js';
import { decodeGenesis, encodeGenesis } from '#evidence/genesis.js';
import { fixture } from '../evidence/fixtures.js';
import { bornAt, Cluster } from './cluster.js';

const LIMITS = { maxBytes: 1 << 24, maxDepth: 4 };

export interface RecordedStory {
  /** The state machine version of the genesis, if the file states it. */
  readonly born: number | undefined;
  /** The genesis document of a story with real keys. */
  readonly genesis: Uint8Array | undefined;
  readonly entries: readonly {
    readonly time: bigint;
    readonly payload: Uint8Array;
    readonly isConfiguration: boolean;
  }[];
  readonly records: readonly Uint8Array[];
  readonly state: Uint8Array;
}

export const encodeStory = ({ steps, leaves, stateMachine, genesis, deps }: Cluster): Uint8Array =>
  encode({
    born: genesis.stateMachineVersion,
    genesis: deps.verifier === nodeVerifier ? encodeGenesis(genesis) : undefined,
    entries: steps.map(({ time, payload, isConfiguration }) => ({ time, payload, isConfiguration })),
    records: leaves,
    state: stateMachine.snapshot(),
  });

export const decodeStory = (file: Uint8Array): RecordedStory =>
  decodeMap(
    file,
    'story',
    (reader) => ({
      born: reader.has('born') ? reader.uint('born') : undefined,
      genesis: reader.optionalBytes('genesis'),
      entries: reader.maps(
        'entries',
        (entry) => ({
          time: entry.int64('time'),
          payload: entry.bytes('payload'),
          isConfiguration: entry.bool('isConfiguration'),
        }),
        10_000,
      ),
      records: reader.array('records', (value, path) => asBytes(value, {}, path), 100_000),
      state: reader.bytes('state'),
    }),
    LIMITS,
  );

export const goldenFolder = (version: number): string => fixture(`formats/version-${version}`);

export const goldenStories = (version: number) =>
  readdirSync(goldenFolder(version)).map((file) => ({
    title: file.replace('.cbor', ''),
    story: decodeStory(readFileSync(join(goldenFolder(version), file))),
    version,
  }));

/** The cluster with which the story begins. @param version of the genesis, unless the story states it */
export const newbornOf = ({ genesis, born }: RecordedStory, version: number): Cluster =>
  genesis === undefined
    ? bornAt(born ?? version)
    : new Cluster(decodeGenesis(genesis), { verifier: nodeVerifier, statements: statementCodec });

/** Commits to a newborn cluster what the story committed. `each` sees every entry applied. */
export function replay(
  cluster: Cluster,
  { entries }: Pick<RecordedStory, 'entries'>,
  each?: (index: number) => void,
): void {
  entries.forEach(({ time, payload, isConfiguration }, index) => {
    cluster.now = time;
    cluster.applyPayload(payload, isConfiguration ? describeConfiguration(payload) : undefined);
    each?.(index);
  });
}
