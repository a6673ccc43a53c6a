#!/usr/bin/env node
/** The program beside a TSA. An older Node may be unable to parse ./taa-agent/main.ts, so that file is loaded only after the check. */

import { exitUnderOldNode } from './shared/old-node.js';

exitUnderOldNode('taa-agent');
await import('./taa-agent/main.js');
