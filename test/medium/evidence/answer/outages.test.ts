/** Tests that the two days within which a token must be recorded do not run while the cluster is in an outage and certifies no device. */

import test from 'ava';
import { SUPPORTED_VERSION } from '#state-machine/state.js';
import { windowStartAfter } from '#operations/auditor/evidence/lists/token-lists.js';
import { encode, type CborValue } from '#base/cbor.js';
import { DAY, HOUR, MINUTE } from '#base/time/types.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { hourOf, isHourSettled } from '#evidence/moment/list-file.js';
import { certifyingAfter, delayStart, tokenListIn, type Certifying } from '#evidence/token-lists.js';
import { S } from '../../../support/state-machine/cluster.js';
import { runs } from '../../../support/runs.js';
import { Prng } from '../../../support/simulation/prng.js';
import { AuditedDevice } from '../../../support/evidence/audited-device.js';
import { outageStories, recordedAfter } from '../../../support/evidence/stories/outage-stories.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { faultsOfLog } from '../../../support/evidence/stories/wrong-clock-story.js';

for (const [story, [answer, tell]] of Object.entries(outageStories))
  test(`a token that is recorded ${story} gets ${answer}, and its hourly file is due only if it gets none`, async (t) => {
    const scene = recordedAfter(tell);
    const { tsa } = scene;
    const index = tsa.cluster.leaves.findIndex((leaf) => recordOf(leaf, 'tokenList') !== null);
    const list = tokenListIn(recordOf(tsa.cluster.leaves[index] as Uint8Array));
    const since = await windowStartAfter(tsa.log(), tsa.genesis, tsa.device, index + 1);
    t.is(since, list?.since ?? 0n);
    t.is(isHourSettled(hourOf(scene.read), list?.time ?? 0n, since), answer !== 'yes');
    t.like((await scene.idle(3).fetch()).joint, { answer });
    t.deepEqual(faultsOfLog(tsa), []);
  });

test('an auditor finds a window that was widened although the cluster was in service', (t) => {
  const { tsa } = recordedAfter(outageStories['after two days in which another device was certified'][1]);
  const leaves = tsa.cluster.leaves.map((leaf) => {
    const list = recordOf(leaf, 'tokenList');
    return list === null
      ? leaf
      : encode(new Map<string, CborValue>([...list, ['since', tsa.cluster.now - 3n * DAY]]));
  });
  t.regex(faultsOfLog(tsa, leaves).join(), /the window of the tokenList/);
});

test('a restart keeps the outages that the cluster has had', async (t) => {
  const scene = new RecordingScene(10).recording().pass(-30);
  scene
    .at(3 * 86_400, new AuditedDevice(SUPPORTED_VERSION, undefined, scene.tsa.keyed, 'other', 's-2'))
    .audit();
  scene.tsa.cluster.restart();
  scene.tsa.wait(S);
  scene.tsa.recordTokens([scene.token]);
  t.like((await scene.idle(3).fetch()).joint, { answer: 'yes', basis: 'recorded' });
});

test('the two days are counted as by a walk back through every minute, and their start never moves back', (t) => {
  for (let seed = 1; seed <= runs(10); seed++) {
    const prng = new Prng(seed);
    const first = 100n * DAY;
    const inService = new Set<bigint>();
    let time = first;
    let start = 0n;
    let certifying = undefined as Certifying | undefined;
    for (let i = 0; i < 150; i++) {
      certifying = certifyingAfter(certifying, time);
      for (let minute = time; minute < time + HOUR; minute += MINUTE) inService.add(minute);
      time += BigInt(prng.pick([0, 1, 59, 60, 61, 200, prng.between(1, 4_000)])) * MINUTE;
      if (i % 10 !== 0) continue;
      let expected = time;
      for (let left = 2 * 24 * 60; left > 0; left -= Number(expected < first || inService.has(expected)))
        expected -= MINUTE;
      t.is(delayStart(certifying, time), expected);
      t.true(expected >= start && certifying.length <= 50);
      start = expected;
    }
  }
});
