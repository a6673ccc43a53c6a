/**
 * Tests how the Python verifier handles doubts files that contradict each other, anchored token lists and gap proofs. Also tests that
 * honest simulated clusters produce no contradicting files.
 */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { posixLabel } from '#base/calendar.js';
import { HOUR, NS_PER_S, taiNs } from '#base/time/types.js';
import { encodeProofFile } from '#evidence/proof/file.js';
import { KeptEvidenceCheck } from '../../support/answers/kept-evidence/check.js';
import type * as PoolModule from '#evidence/proof/pool.js';
import { LAST_RELEASE, releasedProgram } from '../../support/cluster/builds/released-program.js';
import { directoryFor } from '../../support/directory-for.js';
import { anchor, first, hourlyFileOf, proofOf, second } from '../../support/evidence/anchoring.js';
import type { AuditedDevice } from '../../support/evidence/audited-device.js';
import { close } from '../../support/evidence/closing.js';
import { openDoubtBeforeRecovery } from '../../support/evidence/stories/outdated-doubts.js';
import { StampingTsa } from '../../support/verifier/entry/stamping-tsa.js';
import { gapProofsOf, publishedEvidence } from '../../support/evidence/coverage.js';
import {
  forked,
  forkStories,
  outsideDateStories,
  poolOf,
} from '../../support/evidence/stories/one-history-stories.js';
import { RecordingScene } from '../../support/evidence/stories/recording-stories.js';
import { hasPython, SecondVerifier, withoutPython } from '../../support/evidence/second-verifier.js';
import { askPool } from '../../support/evidence/asking.js';
import { importFrom } from '../../support/cluster/builds/other-builds.js';

const withPython = hasPython ? test.serial : test.serial.skip;
const TIMEOUT_MS = 900_000;

function pythonFor(t: ExecutionContext) {
  t.timeout(TIMEOUT_MS);
  const python = new SecondVerifier();
  const directory = directoryFor(t);
  t.teardown(() => python.close());
  /** Bytes among the arguments become files. */
  return async (
    { tsa, token }: Pick<RecordingScene, 'tsa' | 'token'>,
    ...more: readonly (string | Uint8Array)[]
  ): Promise<unknown> => {
    const now = String(tsa.cluster.now / NS_PER_S - 37n);
    const words = [tsa.genesisFile, ...more, '--token', token, '--now', now].map((word, i) => {
      if (typeof word === 'string') return word;
      writeFileSync(join(directory, String(i)), word);
      return join(directory, String(i));
    });
    return JSON.parse((await python.run('verify_moment', ...words)).out);
  };
}

withPython(
  `the Python verifier keeps the doubt of an earlier file, and names the same contradictions${withoutPython}`,
  async (t) => {
    const ask = pythonFor(t);
    for (const [title, [answer, , fork]] of Object.entries(forkStories)) {
      const { scene, proof, later } = await forked(fork);
      const contradiction = askPool(poolOf(scene, [proof, later]), scene.read)?.contradiction?.doubt;
      t.like(await ask(scene, proof, '--with', later), { answer, contradiction }, title);
    }
  },
);

withPython(
  `the Python verifier ends an open doubt, whether or not its file survived the recovery${withoutPython}`,
  async (t) => {
    const ask = pythonFor(t);
    for (const isLost of [false, true]) {
      const { scene, proof, ofFailure } = await openDoubtBeforeRecovery(Uint8Array.of(1), isLost);
      t.like(await ask(scene, proof, '--with', ofFailure), { answer: 'yes' });
    }
  },
);

withPython(
  `after a closing, the Python verifier calls a token without a record overdue${withoutPython}`,
  async (t) => {
    const scene = new StampingTsa();
    scene.stamp(Uint8Array.of(1));
    await close(scene.settle().tsa);
    t.like(await pythonFor(t)(scene, await scene.proof()), { answer: 'provisional', overdue: true });
  },
);

withPython(`the Python verifier finds the same outside dates${withoutPython}`, async (t) => {
  const ask = pythonFor(t);
  for (const [title, [answer, , tell]] of Object.entries(outsideDateStories)) {
    const scene = new RecordingScene(11);
    await tell(scene);
    const proof = await proofOf(scene);
    const date = askPool(poolOf(scene, [proof], { outsideDateRoots: [first.root] }), scene.read)?.outsideDate;
    const outsideDate = date && posixLabel(date.time);
    t.like(
      await ask(scene, proof, '--tsa-roots', first.root, '--outside-date'),
      { answer, outsideDate },
      title,
    );
  }
});

function addMember(tsa: AuditedDevice): void {
  tsa.cluster.configure(['n1', 'n2', 'n3']);
  tsa.order({ command: 'addNode', member: tsa.keyed.fixture.n4 });
  tsa.cluster.configure(['n1', 'n2', 'n3', 'n4']);
  tsa.keyed.attest(['n1', 'n2', 'n3', 'n4']);
}

function removeMember(tsa: AuditedDevice): void {
  tsa.order({ command: 'removeNode', node: 'n3', reason: 'replaced' });
  tsa.cluster.configure(['n1', 'n2', 'n4']);
  tsa.keyed.attest(['n1', 'n2', 'n4']);
}

test.serial(
  'the verifier of the last release gives unchanged answers for anchored files and gap proofs, also after changes of the members',
  async (t) => {
    t.timeout(TIMEOUT_MS);
    const { verify, directory } = await releasedProgram(LAST_RELEASE);
    const released = await importFrom<typeof PoolModule>(directory, 'src/evidence/proof/pool.js');
    for (const [before, after] of [[], [null, addMember], [addMember, removeMember]])
      for (const story of ['recorded', 'unrecorded'] as const) {
        const scene = new RecordingScene(11)[story]();
        const { tsa, read: token } = scene;
        before?.(tsa);
        await anchor(tsa, 2n * HOUR, [first, second]);
        after?.(tsa);
        const evidence = await publishedEvidence(tsa);
        const verdictOf = (...files: readonly Uint8Array[]) => {
          const trust = verify.trustOfGenesis(
            verify.verifyGenesis(tsa.genesisFile, verify.nodeVerifier).genesis,
          );
          const pool = new released.PooledEvidence(trust, verify.nodeVerifier, taiNs(tsa.cluster.now));
          for (const file of files) t.like(pool.add(file), { ok: true });
          return askPool(pool, token);
        };
        const plain = verdictOf(encodeProofFile([{ token, files: (await scene.fetch()).files }]));
        const saved = encodeProofFile([
          {
            token,
            files: poolOf(scene, [await proofOf(scene)])
              .answerToken(token, [])
              .parts(),
          },
        ]);
        const hourly = await hourlyFileOf(scene);
        t.is(plain?.answer, story === 'recorded' ? 'yes' : 'notShown');
        t.deepEqual(verdictOf(saved), plain);
        t.deepEqual(verdictOf(evidence, hourly), verdictOf(evidence, ...(await scene.lists())));
        if (story === 'unrecorded') continue;
        const { proofs } = await gapProofsOf(tsa, null);
        t.deepEqual(verdictOf(...proofs), plain);
        for (const files of [[saved], [evidence, hourly], proofs])
          t.like(askPool(poolOf(scene, files, { outsideDateRoots: [second.root] }), token), {
            answer: 'yes',
          });
      }
  },
);

test.serial(
  "in honest worlds no files contradict each other, and the final export gives the cluster's answers",
  async (t) => {
    t.timeout(TIMEOUT_MS);
    const check = new KeptEvidenceCheck();
    for (const [seed, fault] of (['recovery', 'hostClock', 'recovery'] as const).entries())
      await check.addWorld(seed + 1, { method: 'sdk', records: true, faults: [fault] });
    // A recovery that nobody reviews, and a stolen unit that was never registered.
    for (const seed of [1855, 1862]) await check.addWorld(seed, {});
    t.deepEqual(check.violations, []);
    for (const [name, count] of Object.entries(check.counts)) t.true(count > 0, name);
    t.true(check.differing.beforeReview.count > 0);
    t.is(
      check.differing.unregistered.count,
      0,
      'the theft of the unit counts in the export as in the cluster',
    );
  },
);
