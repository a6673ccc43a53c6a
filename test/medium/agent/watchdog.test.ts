/** Tests that the agent raises an alarm on a host that cannot send its notifications to systemd. */

import { join } from 'node:path';
import test from 'ava';
import type { AgentEvent } from '#agent/log.js';
import { startWatchdog } from '#agent/outputs/watchdog.js';
import { directoryFor } from '../../support/directory-for.js';
import { setVariable } from '../../support/set-variable.js';

test.serial('an agent under systemd raises an alarm if the host has no perl', async (t) => {
  const empty = directoryFor(t);
  setVariable(t, 'PATH', empty);
  setVariable(t, 'NOTIFY_SOCKET', join(empty, 'notify'));
  const event = await new Promise<AgentEvent>((resolve) => {
    const watchdog = startWatchdog(resolve);
    t.teardown(() => watchdog?.close());
  });
  t.like(event, { severity: 'alarm', code: 'WATCHDOG_FAILED' });
  t.regex(event.message, /^perl cannot notify systemd: .*ENOENT/);
});
