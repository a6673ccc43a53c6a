/**
 * Tests that the end-to-end fault scenario (test/support/cluster/scene.ts) fails if the build lacks cosigning, the check of audit verdicts,
 * or the disk sync.
 */

import test from 'ava';
import type { ExecutionContext } from 'ava';
import {
  unsyncedJournal,
  withoutCosigning,
  withoutFailures,
} from '../../support/cluster/builds/alterations.js';
import type { Alteration } from '../../support/cluster/builds/altered-build.js';
import { complaints, play, powerTest, reason } from '../../support/cluster/scene-stage.js';

const short = { kills: 0, steps: [], pauses: false, keep: false } as const;

/** Plays the scene without a safeguard. It must fail for the reason for which the safeguard exists. */
async function failsFor(
  t: ExecutionContext,
  expected: RegExp,
  alterations: readonly Alteration[],
): Promise<void> {
  const found = complaints(await play(t, alterations, short));
  t.true(
    found.some((complaint) => expected.test(complaint)),
    `nothing like ${expected.source}, but: ${found.join('; ')}`,
  );
}

test.serial('control: without cosigning the scene fails: a certificate below the quorum', (t) =>
  failsFor(t, /VERIFICATION_FAILED: .*BELOW_QUORUM/, withoutCosigning),
);

test.serial('control: without the verdict check the scene fails: a wrong clock passes', (t) =>
  failsFor(t, /the wrong TSA was told a pass/, [withoutFailures]),
);

powerTest(`control: without the sync the scene fails: a log lost what was synced${reason}`, (t) =>
  failsFor(t, /after a restart: "code":"LOG_SUSPECT"/, [unsyncedJournal]),
);
