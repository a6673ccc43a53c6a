import { RELEASE_0_17, LAST_RELEASED_VERSION } from '../../../support/cluster/builds/released-program.js';
import { testUpgradeFrom } from '../../../support/cluster/upgrade.js';

testUpgradeFrom(LAST_RELEASED_VERSION, RELEASE_0_17);
