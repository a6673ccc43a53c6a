import { testUpgradeFrom } from '../../../support/cluster/upgrade.js';

testUpgradeFrom(10);
