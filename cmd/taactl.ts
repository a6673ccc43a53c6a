#!/usr/bin/env node
/** The operator's and auditor's program. An older Node may be unable to parse ./taactl/main.ts, so that file is loaded only after the check. */

import { exitUnderOldNode } from './shared/old-node.js';

exitUnderOldNode('taactl');
await import('./taactl/main.js');
