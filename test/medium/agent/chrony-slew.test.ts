/**
 * Tests an agent on a host whose chrony configuration allows too fast a slew. The gate must stay closed, and both the agent's log and
 * `taa-agent check` must name the cause.
 */

import { spawnSync } from 'node:child_process';
import { appendFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { startAgent } from '#agent/agent.js';
import { checkAll, checkHostFiles } from '#agent/check.js';
import { readAgentConfig } from '#agent/config.js';
import { TIME_NOT_AVAILABLE } from '#agent/core/tokens.js';
import type { AgentEvent } from '#agent/log.js';
import { checkNextStart } from '#agent/next-start.js';
import { HOUR, durNs } from '#base/time/types.js';
import { encodeTimeStampRequest } from '#evidence/token/request.js';
import { freePorts } from '#lab/ports.js';
import { agentProgram, post, writeAgentFiles } from '../../support/agent/setup.js';
import { until } from '../../support/cluster/until.js';
import { directoryFor } from '../../support/directory-for.js';
import { pretendUsualChronyFiles, writeDefaultChronyFile } from '../../support/sdk/host-chrony.js';
import { RealCluster, startCluster } from '../../support/sdk/real-cluster.js';

/** A host with Debian's default file in the usual place, and the files of an agent on it. */
async function prepare(t: ExecutionContext, settingsFor: (usualFile: string) => object, lab = false) {
  const file = writeDefaultChronyFile(t);
  pretendUsualChronyFiles(t, file);
  const { cluster, options } = await startCluster(t, ['n1'], new RealCluster({ lab }));
  cluster.policy = { ...cluster.policy, lease: durNs(HOUR) };
  const settings = { discover: false, chrony: undefined, ...settingsFor(file) };
  const config = readAgentConfig(writeAgentFiles(directoryFor(t), options, settings));
  /** @returns the event that ends the wait for the first audit */
  const start = async () => {
    const events: AgentEvent[] = [];
    const agent = await startAgent(config, {
      log: (event) => void events.push(event),
      fatal: (error) => t.fail(String(error)),
    });
    t.teardown(() => agent.stop());
    const outcome = () => events.findLast(({ code }) => code === 'OPEN' || code === 'CHRONY_SLEW');
    await until('a passed audit', () => outcome() !== undefined);
    return outcome();
  };
  return { file, config, start };
}

test.serial(
  'with chrony’s default file, the gate gives no token, and the log names the line to add',
  async (t) => {
    const [listen, tsa] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const { file, start } = await prepare(t, () => ({ gate: { listen, tsa: `http://${tsa}/tsa` } }));
    const event = await start();
    t.like(event, { severity: 'alarm', code: 'CHRONY_SLEW' });
    t.true(event?.message.includes(`add "maxslewrate 500" at the end of ${file}, and restart chronyd`));
    const query = encodeTimeStampRequest({ digest: new Uint8Array(32), nonce: 1n, wantsCertificate: true });
    t.deepEqual(await post(`http://${listen}/`, query), Buffer.from(TIME_NOT_AVAILABLE));
  },
);

test.serial('check names a fast slew once, although the running agent is closed for it too', async (t) => {
  const [port] = await freePorts(1);
  const { config, start } = await prepare(t, () => ({ status: `127.0.0.1:${port}` }));
  await start();
  const slews = (await checkAll(config)).filter(({ code }) => code === 'CHRONY_SLEW');
  t.deepEqual(
    slews.map(({ level }) => level),
    ['problem'],
  );
});

const hosts: readonly {
  host: string;
  lab?: boolean;
  settings: (usualFile: string) => object;
  closes: boolean;
  level: string;
}[] = [
  { host: 'has no setting for chrony', settings: () => ({}), closes: true, level: 'problem' },
  {
    host: 'states that no chronyd runs',
    settings: () => ({ chrony: { runs: false } }),
    closes: false,
    level: 'note',
  },
  { host: 'is a plain clock', settings: () => ({ plainClock: true }), closes: false, level: 'problem' },
  { host: 'belongs to a laboratory', lab: true, settings: () => ({}), closes: false, level: 'note' },
  {
    host: 'belongs to a laboratory and names the file',
    lab: true,
    settings: (file) => ({ chrony: { configuration: file } }),
    closes: true,
    level: 'problem',
  },
  {
    host: 'names another file with a slow slew',
    settings: () => ({ chrony: { configuration: 'chrony.conf' } }),
    closes: false,
    level: 'ok',
  },
  {
    host: 'cannot read an included file',
    settings: (file) => {
      appendFileSync(file, `include ${file}.missing\n`);
      return {};
    },
    closes: true,
    level: 'problem',
  },
  {
    host: 'has a comment after its maxslewrate',
    settings: (file) => {
      appendFileSync(file, 'maxslewrate 500 # TAA\n');
      return {};
    },
    closes: true,
    level: 'problem',
  },
];

for (const { host, lab, settings, closes, level } of hosts)
  test.serial(
    `beside chrony’s default file, an agent that ${host} ${closes ? 'stays closed' : 'opens'}, as the check foretells`,
    async (t) => {
      const { config, start } = await prepare(t, settings, lab);
      t.like((await checkHostFiles(config))[0], { code: 'CHRONY_SLEW', level });
      const foretold = (await checkNextStart(config)).map(({ code }) => code);
      t.deepEqual(foretold, closes ? ['CHRONY_SLEW'] : []);
      t.is((await start())?.code, closes ? 'CHRONY_SLEW' : 'OPEN');
    },
  );

test.serial('check --next-start prints only what will stop tokens, and needs no key', (t) => {
  const directory = directoryFor(t);
  const chrony = writeDefaultChronyFile(t);
  const config = join(directory, 'agent.yaml');
  const settings = { directory, passphraseFile: 'missing', chrony: { configuration: chrony } };
  writeFileSync(config, JSON.stringify(settings));
  const check = () =>
    spawnSync(process.execPath, [agentProgram, 'check', '--next-start', '--config', config], {
      encoding: 'utf8',
    });
  const closing = check();
  t.is(closing.status, 1);
  t.regex(closing.stdout, /^problem CHRONY_SLEW: the agent will stay closed after its next start: .*\n$/);
  appendFileSync(chrony, 'maxslewrate 500\n');
  t.like(check(), { status: 0, stdout: '', stderr: '' });
});
