#!/usr/bin/env node
/** The entry point of `taactl`. It checks the Node.js version before it loads ./taactl/main.ts, which an older Node.js may fail to parse. */

import { exitUnderOldNode } from './shared/old-node.js';

exitUnderOldNode('taactl');
await import('./taactl/main.js');
