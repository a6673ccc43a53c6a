/** Tests that the files which the agent has reported as stored survive a power cut. */

import { join } from 'node:path';
import test from 'ava';
import { Agent } from '#agent/agent.js';
import { noteOutputs } from '#agent/closing.js';
import { parseAgentConfig, readAgentConfig } from '#agent/config.js';
import { Inbox } from '#agent/inbox.js';
import { readTokenState, storeAnnouncedUnit } from '#agent/tokens/files.js';
import { createUnit } from '#lab/rfc3161/unit.js';
import type { Notice, Report } from '#sdk/index.js';
import { writeAgentFiles } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { startCluster } from '../../support/sdk/real-cluster.js';
import { lostInPowerCut, slowDisk } from '../../support/slow-disk.js';

const ignore = (): void => undefined;
const values = { month: '2026-11', number: '1' };
const notice: Notice = { number: 12, topic: 'reportMade', subject: 'A report', text: 'It is ready.', values };
const report = { bytes: Buffer.from('report'), receipt: Buffer.from('receipt') } as unknown as Report;

const inboxIn = (directory: string, fetch: () => Promise<Report>): Inbox =>
  new Inbox(join(directory, 'inbox'), directory, { report: fetch }, ignore);

const changes: Readonly<Record<string, (directory: string) => unknown>> = {
  'the outputs that it must close': (directory) =>
    noteOutputs(parseAgentConfig('agent.yaml', 'onClose: [stop-tsa]', directory)),
  'an announced unit': (directory) => storeAnnouncedUnit(directory, createUnit('TSU').certificate),
  // The SDK acknowledges a notice as soon as its listener returns, so the cut does not wait for the promise.
  'a notice, and the report that it must fetch': (directory) =>
    void inboxIn(directory, () => new Promise(ignore)).receive(notice),
};

for (const [what, change] of Object.entries(changes))
  test.serial(`the agent keeps ${what} through a power cut`, async (t) => {
    const directory = directoryFor(t, 'taa-agent-');
    t.deepEqual(await lostInPowerCut(t, directory, () => change(directory)), []);
  });

test.serial(
  'a power cut after a monthly report was stored can only make the agent fetch it again',
  async (t) => {
    const directory = directoryFor(t, 'taa-agent-');
    const inbox = inboxIn(directory, () => Promise.resolve(report));
    t.deepEqual(await lostInPowerCut(t, directory, () => inbox.receive(notice)), [
      'pending-reports/2026-11-1',
    ]);
  },
);

test.serial(
  'a stop of the agent waits until a slow disk has the note that the outputs were closed',
  async (t) => {
    const { options } = await startCluster(t, ['n1']);
    const directory = directoryFor(t, 'taa-agent-');
    const config = readAgentConfig(writeAgentFiles(directory, options, {}));
    const agent = new Agent(config, { log: ignore, fatal: (error) => t.fail(String(error)) });
    await until('the state of the running agent', () => readTokenState(directory) !== null);
    // Longer than the client needs to close.
    const disk = slowDisk(t, directory, 100);
    await agent.stop();
    t.like(readTokenState(disk.afterPowerCut()), { findings: null });
  },
);
