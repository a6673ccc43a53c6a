/**
 * Tests that `taa-agent close` stops the TSA by every means (output) that was configured at the agent's last start, even if the
 * configuration file has changed since.
 */

import { chownSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test, { type ExecutionContext } from 'ava';
import { closeAfterEnd, noteOutputs } from '#agent/closing.js';
import { readAgentConfig } from '#agent/config.js';
import type { AgentEvent } from '#agent/log.js';
import { SignServerStandIn } from '../../support/agent/sign-server.js';
import { directoryFor } from '../../support/directory-for.js';
import { needs } from '../../support/needs.js';

/** An agent has started with a closing command that writes the line `old`. */
async function afterStart(t: ExecutionContext, more: object = {}) {
  const directory = directoryFor(t);
  const file = join(directory, 'agent.yaml');
  const ran = join(directory, 'ran');
  const configure = (word: string): void =>
    writeFileSync(file, JSON.stringify({ onClose: ['sh', '-c', `echo ${word} >>"$0"`, ran], ...more }));
  const events: AgentEvent[] = [];
  configure('old');
  await noteOutputs(readAgentConfig(file, directory));
  return {
    directory,
    file,
    configure,
    events,
    close: () => closeAfterEnd(file, directory, (event) => events.push(event)),
    ran: () => (existsSync(ran) ? readFileSync(ran, 'utf8') : ''),
  };
}

test('every output of the last start is closed although the configuration is no longer YAML', async (t) => {
  const signServer = await SignServerStandIn.start(t);
  const { directory, file, close, ran } = await afterStart(t, {
    signServer: signServer.config,
    statusFile: 'status.json',
  });
  writeFileSync(file, 'onClose: [systemctl, stop');
  await t.throwsAsync(close(), { message: /not YAML/ });
  t.is(ran(), 'old\n');
  t.is(signServer.entries.get('TIMESOURCE0_INSYNC')?.value, 'false');
  t.regex(readFileSync(join(directory, 'status.json'), 'utf8'), /AGENT_STOPPED/);
});

test('an unchanged closing command runs once, and a changed one runs after that of the last start', async (t) => {
  const { configure, close, ran } = await afterStart(t);
  t.true(await close());
  configure('new');
  t.true(await close());
  t.is(ran(), 'old\nold\nnew\n');
});

test('a damaged list of the outputs is logged, and the configured outputs are still closed', async (t) => {
  const { directory, events, close, ran } = await afterStart(t);
  writeFileSync(join(directory, 'outputs.json'), '{"onClo');
  await close();
  t.is(ran(), 'old\n');
  t.regex(events[0]?.message ?? '', /last start are not known/);
});

(process.getuid?.() === 0 ? test : needs('the root account', test.skip))(
  'root runs no command that another account could have noted',
  async (t) => {
    for (const name of ['outputs.json', '.']) {
      const { directory, configure, close, ran } = await afterStart(t);
      chownSync(join(directory, name), 65_534, 65_534);
      configure('new');
      await close();
      t.is(ran(), 'new\n', name);
    }
  },
);
