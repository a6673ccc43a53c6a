/** Tests the warnings of `taa-agent` about a configuration that is valid, but probably not what its writer meant. */

import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'ava';
import { agentEnvironment, agentProgram } from '../../support/agent/setup.js';
import { directoryFor } from '../../support/directory-for.js';

for (const command of ['check', 'run'])
  test(`taa-agent ${command} names the line of a comment after a full-width space`, (t) => {
    const file = join(directoryFor(t), 'agent.yaml');
    // The agent is not enrolled, so both commands end by themselves.
    writeFileSync(file, 'chrony: { configuration: none, commandPort: 0 }\ndirectory: data\u3000# 保存先\n');
    const args = [agentProgram, command, '--config', file];
    const { stdout } = spawnSync(process.execPath, args, { env: agentEnvironment, encoding: 'utf8' });
    const warning = stdout.split('\n').find((line) => line.includes('COMMENT_IN_VALUE'));
    t.true(warning?.includes(`${file}:2: `), stdout);
  });
