#!/usr/bin/env node
/** The daemon. An older Node may be unable to parse ./taad/main.ts, so that file is loaded only after the check. */

import { exitUnderOldNode } from './shared/old-node.js';

exitUnderOldNode('taad');
await import('./taad/main.js');
