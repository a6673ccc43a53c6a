/** What a bracket proves about a moment, judged by both verifiers: the second one was written from docs/reference/formats.md. */

import { execFile, spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import test, { type ExecutionContext } from 'ava';
import { bracketFromLog } from '../../../src/auditor/evidence/bracket.js';
import { withDoubt } from '../../../src/auditor/evidence/source.js';
import { taiNs } from '../../../src/time/types.js';
import { decodeBracket } from '../../../src/verify/moment/bracket.js';
import { nodeVerifier } from '../../../src/base/crypto.js';
import { judgeMoment } from '../../../src/verify/moment/index.js';
import { S } from '../../support/authority/cluster.js';
import { reportClockFault, thefts, unitKey } from '../../support/verify/answer-stories.js';
import { unitCertificate } from '../../support/verify/token-maker.js';
import { AuditedDevice, DAY, LEASE, instant } from '../../support/verify/audited-device.js';
import { fixture } from '../../support/verify/fixtures.js';
import { betweenPasses, stealUnit, TokenStory } from '../../support/verify/token-audit-stories.js';
import { directoryFor } from '../../support/directory-for.js';

const hasPython = spawnSync('python3', ['--version']).status === 0;
const needsPython = hasPython ? test.serial : test.serial.skip;

const stories: Readonly<Record<string, (tsa: AuditedDevice) => void>> = {
  'nothing happened': (tsa) => tsa.wait(100n * S),
  'the lease ended': (tsa) => tsa.wait(LEASE + 200n * S),
  'an audit failed': (tsa) => {
    tsa.wait(50n * S);
    tsa.audit(700_000_000n);
    tsa.wait(50n * S);
  },
  'it was stopped': (tsa) => {
    const { device } = tsa;
    tsa.wait(50n * S);
    tsa.order({ command: 'stopClient', device, reason: 'drill' });
    tsa.wait(20n * S);
    tsa.order({ command: 'releaseClient', device, reason: 'over' });
    tsa.wait(30n * S);
  },
};

const lateStories: typeof stories = {
  'a stop was recorded late': (tsa) => {
    tsa.wait(20n * S);
    const record = tsa.stopUnrecorded('drill');
    tsa.wait(40n * S);
    tsa.audit();
    tsa.wait(20n * S);
    record();
    tsa.order({ command: 'releaseClient', device: tsa.device, reason: 'over' });
  },
  'a certificate came late': (tsa) => {
    tsa.wait(100n * S);
    tsa.audit(0n, 150n * S);
  },
};

const doubtStories: typeof stories = {
  'a unit was stolen, and the period corrected': (tsa) => {
    const first = tsa.cluster.now;
    tsa.units([unitCertificate(unitKey)]);
    tsa.wait(100n * S);
    thefts.unitKey(tsa, taiNs(first));
    const doubt = tsa.cluster.authority.doubts().doubts[0]?.id ?? 0;
    const period = { since: taiNs(first + 50n * S), until: taiNs(first + 100n * S) };
    tsa.order({ command: 'correctDoubt', doubt, ...period, reason: 'the logs of the HSM' });
  },
  'the clock of the node was faulty': (tsa) => {
    tsa.wait(100n * S);
    reportClockFault(tsa, 'n1');
  },
  'the cluster was recovered': (tsa) => {
    tsa.wait(50n * S);
    tsa.recover(150n * S);
  },
  'the certificate ended before the next audit': (tsa) => tsa.wait(2n * DAY),
};

for (const [title, between] of Object.entries({ ...stories, ...lateStories, ...doubtStories })) {
  needsPython(`both verifiers say the same when ${title}`, async (t) => {
    t.timeout(120_000);
    const tsa = new AuditedDevice(7);
    const first = tsa.audit();
    between(tsa);
    tsa.audit();
    tsa.wait(2n * DAY + 50n * S);
    tsa.audit();
    const moments = [-10n, 10n, 90n, 190n, 250n, 370n, 90_000n].map((seconds) => first + seconds * S);
    const [asked, doubts] = [instant(first + 10n * S), await tsa.doubtsFile()];
    const bracket = withDoubt(
      await bracketFromLog(tsa.log(), tsa.device, asked.at),
      doubts,
      asked,
      tsa.trust,
    );
    await compareVerifiers(t, tsa, [bracket, doubts], moments);
  });
}

const tokenStories: Readonly<Record<string, () => TokenStory>> = {
  ...Object.fromEntries(
    Object.entries(betweenPasses).map(([title, [happens]]) => [
      title,
      () => new TokenStory(happens).passAgain(),
    ]),
  ),
  'the unit was stolen': () => {
    const story = new TokenStory().passAgain();
    stealUnit(story);
    return story;
  },
};

for (const [title, tell] of Object.entries(tokenStories)) {
  needsPython(`both verifiers say the same of audits by token when ${title}`, async (t) => {
    t.timeout(120_000);
    const story = tell();
    const moments = [-20n, 0n, 30n, 52n, 400n].map((seconds) => story.moment + seconds * S);
    await compareVerifiers(t, story.source, await story.evidence(), moments);
  });
}

async function compareVerifiers(
  t: ExecutionContext,
  tsa: Pick<AuditedDevice, 'genesisFile' | 'trust'>,
  [bracket, doubts]: readonly [Uint8Array, Uint8Array],
  moments: readonly bigint[],
): Promise<void> {
  const directory = directoryFor(t, 'taa-second-moment-');
  const file = (name: string, bytes: Uint8Array): string => {
    writeFileSync(join(directory, name), bytes);
    return join(directory, name);
  };
  const beside = decodeBracket(bracket).doubts === undefined ? ['--doubts', file('doubts', doubts)] : [];
  const files = [file('genesis', tsa.genesisFile), file('bracket', bracket), ...beside];
  const { stdout, stderr } = await promisify(execFile)(
    'python3',
    [fixture('../second-verifier/verify_moment.py'), ...files, ...moments.map(String)],
    { env: { ...process.env, PYTHONDONTWRITEBYTECODE: '1' } },
  );
  const own = moments.map((moment) => {
    const judged = judgeMoment([bracket, doubts], instant(moment), tsa.trust, nodeVerifier);
    if (!judged.ok) throw new Error(judged.message);
    const { clock, issuing, answer } = judged;
    const settled = issuing.permitted && issuing.settled;
    return { clock: clock.vouched, issuing: issuing.permitted, settled, answer };
  });
  const second = stdout
    .trimEnd()
    .split('\n')
    .map((line): unknown => JSON.parse(line));
  t.deepEqual(second, own, stderr);
}
