#!/usr/bin/env node
/** The entry point of the daemon `taad`. It checks the Node.js version before it loads ./taad/main.ts, which an older Node.js may fail to parse. */

import { exitUnderOldNode } from './shared/old-node.js';

exitUnderOldNode('taad');
await import('./taad/main.js');
