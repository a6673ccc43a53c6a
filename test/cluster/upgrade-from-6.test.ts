import { testUpgradeFrom } from './upgrade.js';

testUpgradeFrom(6);
