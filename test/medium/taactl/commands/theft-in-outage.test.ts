/** Tests reports of a key that was stolen while cluster time was frozen, against the real state machine behind a real listener. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { taiNs } from '#base/time/types.js';
import { utc } from '#operations/operator/time-text.js';
import { encodePem } from '#platform/pki/pem.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { nodeVerifier } from '#verifier/index.js';
import { directoryFor } from '../../../support/directory-for.js';
import { made } from '../../../support/evidence/stories/answer-stories.js';
import { RecordingScene } from '../../../support/evidence/stories/recording-stories.js';
import { UNIT } from '../../../support/evidence/stories/token-stories.js';
import { fakeHistory } from '../../../support/reporting/history/fake-history.js';
import { S } from '../../../support/state-machine/cluster.js';
import { commandLineOf, serveCluster } from '../../../support/taactl/served-cluster.js';
import { askAudits } from '../../../support/evidence/asking.js';

/** Seconds from the time that the token claims. */
const at = (seconds: bigint): string => utc(taiNs(made.earliest + seconds * S));
const LISTED = 60n;
const STOLEN = 100n;

/** A list with the token bears the time `LISTED`. In an outage an earlier entry bears that time too, so the list may be the thief's. */
async function listed(t: ExecutionContext, when: 'in an outage' | 'while time ran') {
  const scene = new RecordingScene();
  const { tsa } = scene.recording().pass(-30, 30);
  if (when === 'in an outage') scene.at(Number(LISTED)).cluster.propose('n1', { kind: 'doubtRoot' });
  scene.at(Number(LISTED)).recordTokens([scene.token]);
  scene.pass(200).at(300);
  const served = await serveCluster(t, tsa.keyed);
  served.node.backend.admin.genesis = () => tsa.genesisFile;
  const bodies = tsa.log();
  served.node.backend.log.body = async (hash) => {
    const { salt, body } = await bodies.body(hash);
    return { hash, salt, bytes: body };
  };
  const directory = directoryFor(t);
  const save = (name: string, pem: string): string => {
    writeFileSync(join(directory, name), pem);
    return join(directory, name);
  };
  return {
    tsa,
    backend: served.node.backend,
    run: commandLineOf(served.appoint('ann', 'admin')),
    report: `key compromise ${save('key.pem', encodePem('PUBLIC KEY', tsa.key.spki))} --reason=stolen`,
    unitReport: `key compromise ${save('unit.pem', encodePem('CERTIFICATE', UNIT))} --reason=stolen --out=${directory}`,
    answer: async () => {
      const judged = askAudits(await scene.idle(3).files(), { token: scene.token }, tsa.trust, nodeVerifier);
      return judged.ok ? [judged.answer, judged.record?.recorded] : judged;
    },
  };
}

test.serial('a report of theft moves back to a frozen time, and so voids the thief’s list', async (t) => {
  const { run, report, answer } = await listed(t, 'in an outage');
  const { code, out } = await run(`${report} --since=${at(STOLEN)}`);
  t.is(code, 0, out);
  t.true(out.includes(`The period begins at ${at(LISTED)} instead of ${at(STOLEN)}`), out);
  t.deepEqual(await answer(), ['notShown', false]);
});

test.serial(
  'a report of theft keeps its beginning while time ran, and so spares the last honest list',
  async (t) => {
    const { run, report, answer } = await listed(t, 'while time ran');
    const reported = await run(`${report} --since=${at(STOLEN)} -o json`);
    t.like(reported.json(), { since: at(STOLEN), sinceAsGiven: at(STOLEN), sinceChecked: true });
    t.deepEqual(await answer(), ['yes', true]);
  },
);

test.serial(
  'a report goes through if the log cannot be read, and a correction then moves it back',
  async (t) => {
    const { tsa, backend, run, report, answer } = await listed(t, 'in an outage');
    const { entries } = backend.log;
    backend.log.entries = () => Promise.reject(new RpcError('LEDGER_DAMAGED'));
    const { code, out } = await run(`${report} --since=${at(STOLEN)}`);
    t.is(code, 6);
    t.regex(out, /LEFT TO DO .*taactl doubt correct \w+ --since/);
    const [doubt] = tsa.cluster.stateMachine.doubts().doubts;
    t.is(doubt?.since && utc(doubt.since), at(STOLEN));

    backend.log.entries = entries;
    const correction = `doubt correct ${doubt?.id} --since=${at(STOLEN)} --reason=outage`;
    const corrected = await run(correction);
    t.is(corrected.code, 0, corrected.err);
    t.true(corrected.err.includes(`The period begins at ${at(LISTED)}`));
    t.regex((await run(correction)).err, /has this period already/);
    t.deepEqual(await answer(), ['notShown', false]);
  },
);

test.serial(
  'a stolen unit is reported although it cannot be removed yet, and the printed command removes it later',
  async (t) => {
    const { tsa, backend, run, unitReport } = await listed(t, 'in an outage');
    const { stateMachine } = tsa.cluster;
    Object.assign(backend.history, fakeHistory(tsa.cluster.leaves));
    const { submit } = backend.admin;
    backend.admin.submit = (command, ...rest) =>
      stateMachine.commandAtStake(command.statement) === 'registerUnits'
        ? Promise.reject(new RpcError('NO_CLUSTER_TIME'))
        : submit(command, ...rest);
    const reported = await run(`${unitReport} -o json`);
    t.is(reported.code, 6, reported.err);
    t.like(reported.json(), { orders: [{ command: 'compromiseKey' }] });
    t.like(stateMachine.doubts().doubts, [{ cause: 'unitKey' }]);

    backend.admin.submit = submit;
    const [removal = ''] = reported.json()['unitsToRemove'] as string[];
    const removed = await run(`${removal.replace('taactl ', '')} -o json`);
    t.like(removed.json(), { command: 'registerUnits' });
  },
);
