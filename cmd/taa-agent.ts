#!/usr/bin/env node
/** The entry point of `taa-agent`. It checks the Node.js version before it loads ./taa-agent/main.ts, which an older Node.js may fail to parse. */

import { exitUnderOldNode } from './shared/old-node.js';

exitUnderOldNode('taa-agent');
await import('./taa-agent/main.js');
