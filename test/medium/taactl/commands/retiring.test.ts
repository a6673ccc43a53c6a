/** Tests how `taactl` shows a TSA whose retirement is pending, on a terminal of 80 columns. */

import { Readable } from 'node:stream';
import test, { type ExecutionContext } from 'ava';
import { DAY, DAY_S } from '#base/time/types.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import { lastResultsOf } from '#state-machine/audits/device-condition.js';
import { newExpiry } from '#state-machine/expiry/expiry.js';
import { widthOf } from '../../../../cmd/shared/output/text-width.js';
import { runTaactl } from '../../../../cmd/taactl/program.js';
import { AuditedDevice, LEASE } from '../../../support/evidence/audited-device.js';
import { optIn } from '../../../support/evidence/coverage.js';
import { fakeHistory } from '../../../support/reporting/history/fake-history.js';
import { taactl } from '../../../support/taactl/run.js';
import { serveCluster } from '../../../support/taactl/served-cluster.js';

const SUBSCRIBER = '株式会社タイムスタンプ';
const LONG_NAME = 'time-stamping-host-osaka-2';

async function scene(t: ExecutionContext, name: string) {
  const tsa = new AuditedDevice(undefined, LEASE, undefined, name, SUBSCRIBER);
  const { node, appoint } = await serveCluster(t, tsa.keyed);
  const flags = appoint('ann', 'admin');
  const { admin } = node.backend;
  const { clients } = admin;
  admin.clients = (id) =>
    clients(id).map((view) => ({
      ...view,
      lastAudit: tsa.cluster.stateMachine.audit(view.device.id, view.device.lastSequence) ?? null,
      lastResults: lastResultsOf(tsa.cluster.stateMachine, view.device),
      terminationProposed: tsa.cluster.stateMachine
        .waitingOrders()
        .some(({ endsDevice }) => endsDevice === view.device.id),
    }));
  const run = (line: string) =>
    taactl(
      [...line.split(' '), ...flags],
      { TAACTL_COLUMNS: '80', NO_COLOR: '1' },
      undefined,
      (options, context) =>
        runTaactl(options, {
          ...context,
          stdin: Readable.from([]),
          stdout: { write: (text) => context.stdout.write(text), isTTY: true, columns: 80 },
        }),
    );
  const screen = async (line: string): Promise<string> => {
    node.reading = tsa.cluster.now;
    const { out, err } = await run(line);
    const tooWide = out.split('\n').filter((one) => widthOf(one) > 80);
    t.deepEqual(tooWide, [], err);
    return out;
  };
  return { tsa, node, appoint, run, screen };
}

for (const name of ['tsa-1', LONG_NAME])
  test.serial(
    `the row of ${name} keeps its state, its end and its verdict until it is retired`,
    async (t) => {
      const { tsa, run, screen } = await scene(t, name);
      const row = async (): Promise<string> => (await screen('client list')).split('\n')[1] ?? '';
      t.regex(await screen('client list'), RegExp(`^TSA .*\\n${name} .*not audited yet +never`));
      tsa.audit();
      await run(`client retire ${name} --reason replaced`);
      t.regex(await row(), / active, ends 2027-02-1\d .*pass$/);
      await run(`client retire ${name} --now --reason off`);
      t.regex(await row(), / retired, ends 2027-02-1\d .*pass$/);
      tsa.wait(92n * DAY);
      tsa.cluster.propose('n1', { kind: 'checkpoint' });
      t.regex(await row(), / retired {2}.*pass$/);
      t.regex((await run('client list -o wide')).out, RegExp(`^${name} +${tsa.device} `, 'm'));
      t.like((await run('client list -o json')).json(), { clients: [{ state: 'stopped', retired: true }] });
    },
  );

test.serial(
  'expiry keeps the date and the state of every row, and says what freeing a place costs',
  async (t) => {
    const { node, screen } = await scene(t, 'tsa-1');
    const until = Math.floor(Date.now() / 1000) + 40 * DAY_S;
    node.backend.expiry.list = () => [
      newExpiry('tsa', `client/${LONG_NAME}`, { until, renewedUntil: until + 365 * DAY_S }),
      newExpiry('approvers', 'admin', { used: 2, limit: 4 }),
      newExpiry('cap', 'publicDevices', { used: 60, limit: 64 }),
    ];
    const shown = await screen('expiry');
    t.regex(
      shown,
      RegExp(`^tsa +client/${LONG_NAME} +\\d{4}-\\d\\d-\\d\\d\\s.*soon, renewal not fetched$`, 'm'),
    );
    t.regex(shown, /^cap +TSAs with public evidence +60 of 64\s.*soon$/m);
    t.regex(shown.replaceAll(/\s+/g, ' '), /but removes its public evidence; .* names the partners/);
  },
);

test.serial('a retirement that awaits approval is listed, and nobody is advised to undo it', async (t) => {
  const { tsa, appoint, run, screen } = await scene(t, 'tsa-1');
  appoint('bob', 'admin');
  const approvals = { permits: { signatures: 2, roles: ['admin'] } } as const;
  tsa.order({ command: 'setClusterPolicy', basedOn: 1, change: { audit: {}, approvals } });
  t.like(await run('client retire tsa-1 --now --reason off'), { code: 7 });
  const list = await screen('client list');
  t.regex(list, /^tsa-1 .*retirement proposed[^]*taactl approval list/m);
  t.notRegex(list, /restore-key/);
});

test.serial(
  'ending the publication of a TSA names the partners that would lose their public Yes',
  async (t) => {
    const { tsa, node, run } = await scene(t, 'tsa-1');
    const { certificate } = createUnit('Pair TSA', { notBefore: 1e9, notAfter: 4e9 });
    const [partner, unpublished] = ['partner', 'unpublished'].map(
      (name) => new AuditedDevice(undefined, LEASE, tsa.keyed, name, SUBSCRIBER),
    ) as [AuditedDevice, AuditedDevice];
    for (const one of [tsa, partner, unpublished]) one.units([certificate]);
    for (const one of [tsa, partner]) optIn(one);
    Object.assign(node.backend.history, fakeHistory(tsa.cluster.leaves));
    const disable = async (): Promise<string> => {
      const { out, err } = await run('coverage disable tsa-1 --reason retired --dry-run');
      return (err + out).replaceAll(/\s+/g, ' ');
    };
    t.regex(
      await disable(),
      /tsa-1 shares a unit with partner, whose .*remove-unit tsa-1 .*no Yes for new tokens/,
    );
    tsa.units([createUnit('Own TSA').certificate]);
    t.notRegex(await disable(), /shares/);
  },
);
