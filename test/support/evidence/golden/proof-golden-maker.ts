/** Writes the golden proof file, list file and evidence file of a recording unit. It never replaces an existing file. */

import { mkdirSync, writeFileSync } from 'node:fs';
import { encodeProofFile } from '#verifier/index.js';
import { publishedEvidence } from '../coverage.js';
import { fixture } from '../fixtures.js';
import { RecordingScene } from '../stories/recording-stories.js';

const scene = new RecordingScene().recorded();
const files = {
  'tsa.evidence': await publishedEvidence(scene.tsa),
  'hour.tokens': (await scene.lists())[0] as Uint8Array,
  'token.proof': encodeProofFile([{ token: scene.read, files: await scene.files() }]),
  'genesis.cbor': scene.tsa.genesisFile,
  'token.tst': scene.token,
};
mkdirSync(fixture('formats/proof'));
for (const [name, bytes] of Object.entries(files)) writeFileSync(fixture(`formats/proof/${name}`), bytes);
