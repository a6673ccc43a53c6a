import { readFileSync } from 'node:fs';
import test from 'ava';
import { label, posixMs } from '#console/routes/instants.js';
import { clockHistory, clocks } from '#console/view/clocks/api.js';
import { overview } from '#console/view/overview/api.js';
import * as tsas from '#console/view/tsas/api.js';
import * as evidenceApi from '#console/view/tsas/evidence-api.js';
import { DAY, HOUR, SECOND, YEAR } from '#console/view/window.js';
import { anchorRequest } from '#state-machine/anchors.js';
import { answerTimeStampRequest } from '#lab/rfc3161/responder.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { readAnchorsFile } from '#verifier/index.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { durNs } from '#base/time/types.js';
import { MS, S } from '../../support/state-machine/cluster.js';
import { comparison } from '../../support/state-machine/confirmation-story.js';
import { TwoSubscribers } from '../../support/rpc/two-subscribers.js';
import { fixture } from '../../support/evidence/fixtures.js';
import { consoleOf, nodeOf, refusalOf } from '../../support/console/world.js';

const world = new TwoSubscribers();
const { device, rivalDevice } = world;
const compare = (offset: bigint): void =>
  void world.cluster.propose('n1', { ...comparison, offset: durNs(offset) });

// A failure, and 100 days later a comparison every ten seconds, of which one is far off; then three passes.
world.audit();
world.wait(60n * S);
world.audit(700n * MS);
world.wait(100n * 86_400n * S);
const excursion = posixMs(world.cluster.now + 2_000n * S);
for (let i = 0; i < 450; i++) {
  compare(i === 200 ? 9n * MS : 1_000n);
  world.wait(10n * S);
}
for (let i = 0; i < 3; i++) {
  world.audit();
  world.wait(60n * S);
}

test.serial('an auditor sees every device, and a subscriber only its own', async (t) => {
  const node = await nodeOf(t, world);
  const auditor = await consoleOf(t, world, node, 'auditor');
  const own = await consoleOf(t, world, node, 'subscriber');
  t.like(await auditor.ask(tsas.devices, {}), [
    { name: 'tsa1', state: 'certified', certificate: { sequence: 5 } },
    { name: 'rival-tsa', state: 'new', certificate: null },
  ]);
  const [only, ...others] = await own.ask(tsas.devices, {});
  t.deepEqual([only?.id, Math.round(only?.leaseLeftS ?? 0), others], [device, 120, []]);
  t.like(await own.ask(overview, {}), {
    verdict: 'ownAttention',
    links: null,
    devices: { all: 1, issuing: 1 },
  });
  t.like(await own.ask(clocks, {}), { limits: null, nodes: [{ clock: { sources: [{ way: null }] } }] });
  const window = { span: DAY, end: 0 };
  for (const asked of [
    () => own.ask(tsas.device, { device: rivalDevice }),
    () => own.ask(tsas.deviceHistory, { ...window, device: rivalDevice, failed: false }),
    () => own.ask(evidenceApi.evidenceFile, { device: rivalDevice, at: '2026-11-24T12:00:00Z' }),
  ])
    t.is(await refusalOf(asked()), 'failed NOT_FOUND');
  t.is(await refusalOf(own.ask(clockHistory, { ...window, node: 'n1' })), 'denied ROLE_NOT_ALLOWED');
});

for (const role of ['admin', 'subscriber'] as const)
  test.serial(
    `${role}: a year of a device has its failure, and each audit leads to its evidence`,
    async (t) => {
      const { ask } = await consoleOf(t, world, await nodeOf(t, world), role);
      const year = { device, span: YEAR, end: 0 };
      const { points, audits } = await ask(tsas.deviceHistory, { ...year, failed: false });
      t.deepEqual(
        audits.map(({ sequence }) => sequence),
        [5, 4, 3, 2, 1],
      );
      t.deepEqual(
        points.filter(({ failed }) => failed > 0).map(({ found }) => (found?.high ?? 0) >= 7e8),
        [true],
      );
      const failures = (await ask(tsas.deviceHistory, { ...year, failed: true })).audits;
      t.deepEqual(
        failures.map(({ result }) => result),
        ['failed'],
      );
      t.like(await ask(evidenceApi.evidence, { device, at: audits[1]?.moment ?? '' }), {
        answer: 'provisional',
        tone: 'warn',
        before: { sequence: 4 },
        after: { sequence: 5 },
      });
      t.like(await ask(evidenceApi.evidence, { device, at: failures[0]?.moment ?? '' }), {
        answer: 'no',
        tone: 'bad',
      });
      t.regex(await refusalOf(ask(evidenceApi.evidence, { device, at: 'yesterday' })), /^failed/);
    },
  );

test.serial(
  'evidence is verified against the genesis that the person gave, not that of the node',
  async (t) => {
    const node = await nodeOf(t, world);
    const moment = { device, at: label(world.cluster.now - 90n * S) };
    const under = async (genesis: Uint8Array | null) =>
      (await consoleOf(t, world, node, 'auditor', genesis)).ask(evidenceApi.evidence, moment);
    t.like(await under(null), { isOwnGenesis: false, answer: 'provisional' });
    t.like(await under(world.genesisFile), { isOwnGenesis: true, answer: 'provisional' });
    const another = new Uint8Array(readFileSync(fixture('formats/bracket-genesis.cbor')));
    t.is(await refusalOf(under(another)), 'failed PROOF_INVALID');
  },
);

test.serial(
  'the evidence page shows and offers the anchor when TSA root certificates are configured',
  async (t) => {
    const anchored = new TwoSubscribers();
    const service = 'https://outside.example/';
    const unit = createUnit('Outside', { notBefore: 1_700_000_000, notAfter: 2_100_000_000 });
    anchored.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, anchors: [service] } });
    const moment = { device: anchored.device, at: label(anchored.audit() + S) };
    anchored.wait(60n * S);
    const { note: checkpoint } = await anchored.log().checkpoint(0);
    const request = encodeTimeStampRequest(anchorRequest(checkpoint));
    const response = answerTimeStampRequest(request, unit, anchored.cluster.now - 37n * S);
    anchored.cluster.propose('n1', { kind: 'anchor', service, checkpoint, response });
    const { ask } = await consoleOf(t, anchored, await nodeOf(t, anchored), 'subscriber', null, [unit.root]);
    const { lines, hasAnchorsFile } = await ask(evidenceApi.evidence, moment);
    t.regex(lines.at(-1)?.text.en ?? '', /^The log held audit 1 at .*Outside/);
    const { base64 } = await ask(evidenceApi.anchorsFile, moment);
    t.deepEqual([hasAnchorsFile, readAnchorsFile(Buffer.from(base64, 'base64'))?.length], [true, 1]);
  },
);

test.serial('one excursion of a clock is seen at every zoom from a year to a second', async (t) => {
  const { ask } = await consoleOf(t, world, await nodeOf(t, world), 'auditor');
  for (const [span, end, step, most] of [
    [YEAR, 0, DAY, 2],
    [DAY, 0, 300 * SECOND, 16],
    [HOUR / 2, excursion + HOUR / 4, 0, 181],
    [SECOND, excursion + 500, 0, 1],
  ] as const) {
    const past = await ask(clockHistory, { node: 'n1', span, end });
    t.is(past.step, step);
    const points = past.clocks.flatMap((clock) => clock.points);
    t.true(points.length <= most, `${points.length} points`);
    t.is(points.filter(({ highest }) => highest === 9e6).length, 1);
  }
});
