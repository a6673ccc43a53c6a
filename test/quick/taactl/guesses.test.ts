/** Tests that `taactl` suggests the right command when a new user guesses a command or omits an argument. */

import test from 'ava';
import { withHelpFlag } from '../../../cmd/shared/help/request.js';
import { actionOf as agentAction } from '../../../cmd/taa-agent/commands.js';
import { actionOf as taadAction } from '../../../cmd/taad/commands.js';
import { taactl } from '../../support/taactl/run.js';

test('-h and help WORD show the help of that command', async (t) => {
  for (const [line, usage] of Object.entries({
    '-h': 'taactl <command>',
    help: 'taactl <command>',
    'help clients': 'taactl client <command>',
    'client help stop': 'taactl client stop <device>',
    'help tsa stop': 'taactl client stop <device>',
    'client stop tsa-1 --reason x -h': 'taactl client stop <device>',
  })) {
    const { code, out } = await taactl(line.split(' '));
    t.true(code === 0 && out.includes(`USAGE\n  ${usage} [flags]`), line);
  }
  t.deepEqual(withHelpFlag(['check', '--', '-h']), ['check', '--', '-h']);
});

test('a guess from another program, or a missing argument, is answered with what to type', async (t) => {
  for (const [line, says] of Object.entries({
    'get nodes': 'use taactl node list',
    'member list': 'use taactl node list',
    'member remove osaka': 'use taactl node remove',
    'describe tsa tsa-1': 'use taactl client show',
    'client delete tsa-1': 'use taactl client retire',
    'get pods': 'taactl client list or taactl node list',
    'help stop': 'taactl client stop',
    'endpoint health': 'taactl status',
    'snapshot save': 'taad backup',
    'client show': 'name a TSA; for example: taactl client show tsa-1',
    'client suspend-key tsa-1': '<sha256> is missing; for example: taactl client suspend-key tsa-1 3fa9',
    'client stop tsa-1': '--reason is missing; for example: taactl client stop tsa-1 --reason',
  })) {
    const { code, err } = await taactl(line.split(' '));
    t.true(code === 2 && err.includes(says), `${line}: ${err}`);
  }
});

test('taad and taa-agent accept the same requests for help, and give examples and pointers', async (t) => {
  for (const args of [['-h'], ['help', 'request'], ['request', '-h'], ['version']]) {
    await t.notThrowsAsync(taadAction(args));
    t.notThrows(() => agentAction(args));
  }
  await t.throwsAsync(taadAction(['backup']), { message: /--to DIRECTORY; for example: .*taad backup / });
  await t.throwsAsync(taadAction(['status']), { message: /taactl status/ });
  t.throws(() => agentAction(['enrol']), { message: /answer; for example: taa-agent enrol tsa-1/ });
  t.throws(() => agentAction(['status']), { message: /taa-agent check/ });
});
